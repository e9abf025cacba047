internal import GraphModel
internal import Replication
internal import Storage

/// Decides which created databases a server has open, and which of them clients can name.
///
/// | state in the catalog | here |
/// | --- | --- |
/// | creating | is open, on its seed or on an empty store |
/// | online | is open, and offered to clients. Without a store a member copies its master's, and a single server fails |
/// | any other | is closed |
///
/// A database that is allocated to other members is opened only if it has files here, and closed once its engine has left.
/// A standby opens every database that is online, and none before that.
struct Hosting {
    private let brokenRules: Set<BrokenRule>
    private var copies: [DatabaseID: HeldCopy] = [:]
    /// Since when a database has not been opened because the catalog is not known to be current.
    private var awaitsCatalogSince: Instant?

    init(brokenRules: Set<BrokenRule>) { self.brokenRules = brokenRules }

    // MARK: Closing

    /// Returns the databases that stay open.
    func planClosing(_ state: SiteState, _ retention: inout FileRetention, _ plan: inout ReconcilerPlan)
        -> [DatabaseID: OpenDatabase]
    {
        var staying = state.open
        for (id, open) in state.open.sorted(by: { $0.key < $1.key }) {
            let reason: String
            if let entry = state.catalog[open.identity], entry.isRunning, entry.name == open.name {
                let hasSeedToBring = state.files[id]?.hasSeed == true && !open.hasStore && !open.isCopying
                if open.assignment != nil, open.hasLeft {
                    retention.noteMoved(id)
                    reason = "has moved: try again"
                } else if entry.state == .creating, hasSeedToBring {
                    reason = "is being created: try again"
                } else {
                    continue
                }
            } else {
                reason = "was stopped or dropped"
            }
            plan.add(.close(id, because: GraphError(.unavailable, "the database \"\(open.name)\" \(reason)")))
            plan.hasMore = true
            staying[id] = nil
        }
        return staying
    }

    // MARK: Opening

    /// Whether this server is to have a database open.
    static func holds(_ entry: DatabaseEntry, _ state: SiteState) -> Bool {
        guard entry.isRunning else { return false }
        if state.isStandby { return entry.state == .online }
        guard let cluster = state.cluster, let allocation = entry.allocation else { return true }
        return allocation.contains(cluster.ownID) || state.files[entry.id]?.hasOnlyKeptStores == false
    }

    /// Opens what may be opened now, and takes all open databases a step further.
    ///
    /// - Parameters:
    ///   - closed: databases that this server holds, and whose files are theirs.
    ///   - staying: those that are open.
    mutating func plan(
        opening closed: [DatabaseEntry], beside staying: [DatabaseID: OpenDatabase], _ state: SiteState,
        _ plan: inout ReconcilerPlan
    ) {
        copies = copies.filter { staying[$0.key] != nil }
        var admission = Admission(staying.values, state)
        var open = staying
        var awaitsCatalog = false
        // Clients wait for the new ones.
        for entry in closed.filter({ $0.state == .creating }) + closed.filter({ $0.state == .online }) {
            switch obstacle(toOpening: entry, state, &admission) {
            case nil:
                planOpening(entry, state, &plan)
                open[entry.id] = OpenDatabase(entry, openedAt: state.now)
            case .seed: planSeed(entry, state, &plan)
            case .catalog: awaitsCatalog = true
            case .turn: plan.noteUnstarted()
            }
        }
        noteWait(forCatalog: awaitsCatalog, state, &plan)
        if admission.isCopying { plan.isStarting = true }
        let running = open.keys.sorted().compactMap { state.catalog[$0] }
        if let cluster = state.cluster { planAssignments(running, open, cluster, state.now, &plan) }
        for entry in running {
            guard let database = open[entry.id] else { continue }
            let isUrgent = staying[entry.id] == nil || database.isAskedFor
            if database.startedAt == nil {
                let hasJoined = state.cluster.map { $0.joinedSince != nil } ?? true
                guard hasJoined, admission.admitStart(isUrgent: isUrgent) else {
                    plan.noteUnstarted()
                    continue
                }
                plan.add(.start(entry.id), for: entry.id, isEssential: true)
            }
            if entry.state == .online, !database.isOffered { plan.add(.offer(entry), for: entry.id) }
        }
    }

    private enum Obstacle {
        case seed
        case catalog
        case turn
    }

    private func obstacle(toOpening entry: DatabaseEntry, _ state: SiteState, _ admission: inout Admission) -> Obstacle?
    {
        if state.files[entry.id]?.hasStore == true { return nil }
        if state.isAlone { return entry.state == .creating && !entry.seed.isEmpty ? .seed : nil }
        // It would take the store of whichever database has this id now.
        guard state.isCatalogCurrent || brokenRules.contains(.copiesWithoutCatalog) else { return .catalog }
        return entry.state == .creating || admission.admitCopy() ? nil : .turn
    }

    private func planOpening(_ entry: DatabaseEntry, _ state: SiteState, _ plan: inout ReconcilerPlan) {
        // A member that has not joined yet opens all its stores, so that the others do not meet it without them.
        let canWait = entry.state == .online && state.cluster?.joinedSince != nil
        let willHaveFiles = entry.state == .creating || !state.isAlone || state.isStandby
        if state.files[entry.id] == nil, willHaveFiles {
            plan.add(.claim(entry.identity), for: entry.id, isEssential: true, canWait: canWait)
        }
        plan.add(.open(entry), for: entry.id, isEssential: true, canWait: canWait)
        plan.hasMore = true
    }

    /// In a cluster only the member that got the command has the seed, and copies it as a part of the command.
    private func planSeed(_ entry: DatabaseEntry, _ state: SiteState, _ plan: inout ReconcilerPlan) {
        if state.files[entry.id] == nil { plan.add(.claim(entry.identity), for: entry.id, isEssential: true) }
        plan.add(.fetchSeed(entry), for: entry.id)
    }

    /// A member that has just started learns within a moment that its catalog is current, unless `system` has no master.
    private mutating func noteWait(forCatalog isWaiting: Bool, _ state: SiteState, _ plan: inout ReconcilerPlan) {
        awaitsCatalogSince = isWaiting ? awaitsCatalogSince ?? state.now : nil
        if let since = awaitsCatalogSince, state.now < since + Admission.youth { plan.noteUnstarted() }
    }

    // MARK: Allocations

    /// Tells the engines where their databases should be, and the site which ones take no requests here.
    private mutating func planAssignments(
        _ entries: [DatabaseEntry], _ open: [DatabaseID: OpenDatabase], _ cluster: ClusterState, _ now: Instant,
        _ plan: inout ReconcilerPlan
    ) {
        var passedOn: Set<DatabaseID> = []
        for entry in entries {
            guard let database = open[entry.id] else { continue }
            var copy = copies[entry.id] ?? HeldCopy()
            copy.follow(entry.allocation, of: database, in: cluster, now: now)
            copies[entry.id] = copy
            if copy.assignment != database.assignment { plan.add(.assign(entry.id, copy.assignment), for: entry.id) }
            if copy.passesOn { passedOn.insert(entry.id) }
            if copy.passesOn || entry.allocation?.contains(cluster.ownID) == false { plan.isWaiting = true }
        }
        plan.add(.passOn(passedOn))
    }
}

extension ReconcilerPlan {
    /// A database is left for the next pass.
    mutating func noteUnstarted() {
        hasMore = true
        isStarting = true
    }
}
