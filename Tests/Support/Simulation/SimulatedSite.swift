import Coordination
import FileSystem
import GraphModel
import Reconciliation
import Replication
import Storage

/// A member as the real reconciler acts on it. It has one engine, which is enough for a catalog in which one database runs.
final class SimulatedSite: DatabaseSite {
    /// The files under one id. Marking and removing them is durable at once.
    struct Copy {
        /// What their names on the node's disk begin with.
        let prefix: String
        /// What the identity file says, which is also the truth.
        let owner: StoreIdentity
        var isCondemned = false
        /// The first step of a removal has been taken.
        var isTorn = false
    }

    struct Open {
        let entry: DatabaseEntry
        let openedAt: Instant
        var startedAt: Instant?
        var assignment: Assignment?
        var isOffered = false
    }

    /// What ends with the process.
    struct Process {
        var reconciler: Reconciler
        let startedAt: Instant
        var lease = CatalogLease(leaseTime: SimulatedSite.leaseTime, isNewProcess: true)
        var open: Open?
        var passedOn: Set<DatabaseID> = []
        var retired: Set<DatabaseID> = []
        var failure: GraphError?
        /// The transaction of the catalog that it has acted on.
        var announced = TransactionID.zero
    }

    static let leaseTime: Milliseconds = 1000

    private unowned let node: SimulatedNode
    /// The catalog on its disk.
    var known = SimulatedCatalog.Version()
    var copies: [DatabaseID: Copy] = [:]
    var setAside: [Copy] = []
    var process: Process?
    /// When it was last in touch with the master of `system`.
    var inTouchAt: UInt64 = 0
    /// Whether its copy of `system` stays as it is, as while a branched one is being replaced.
    var isCatalogHeldBack = false

    init(at node: SimulatedNode) { self.node = node }

    private var cluster: SimulatedCluster { node.cluster }

    var now: Instant { node.now }

    func start() {
        process = Process(reconciler: Reconciler(brokenRules: cluster.schedule.brokenRules), startedAt: now)
    }

    /// Whether it takes the requests of clients.
    var serves: Bool { process.map { $0.open?.isOffered == true && !$0.passedOn.contains(node.database) } ?? false }

    func hasStore(_ copy: Copy) -> Bool { !copy.isTorn && node.storeDirectory(withPrefix: copy.prefix) != nil }

    // MARK: Inputs

    func notice(_ frame: DatabaseFrame) {
        if case .registerReply(let reply) = frame.content, reply.saysRetired { process?.retired.insert(frame.database) }
    }

    /// Whether a failure of its engine is one that a catalog or coordinators which have gone back explain.
    func takes(_ error: GraphError) -> Bool {
        let isExplained = cluster.catalog.destroyed.contains(node.identity) || cluster.catalog.hasLostRegisters
        guard process != nil, error.code == .foreignStore, isExplained else { return false }
        process?.failure = error
        return true
    }

    /// What it tells the other members.
    var presence: Presence? {
        guard let process, let id = node.memberID else { return nil }
        var presence = Presence(of: id)
        presence.catalogTransaction = process.announced
        if let engine = node.engine {
            var report = Presence.Report()
            report.isServing = serves && engine.store != nil
            presence.reports[node.database] = report
        }
        return presence
    }

    private func observe(_ process: Process, _ view: ClusterState) -> SiteState {
        var state = SiteState(
            known.catalog, at: known.transaction, layout: InstallationLayout(location: "graph.db"), now: now,
            wallClock: node.entryTimestamp())
        var view = view
        view.joinedSince = process.startedAt
        view.isCatalogCurrent = now < process.lease.end
        view.retired = process.retired
        state.cluster = view
        state.mayChangeCatalog = node.knowsCatalog
        if let open = process.open { state.open[open.entry.id] = describe(open) }
        for (id, copy) in copies where state.needsFiles(of: id) {
            var files = DatabaseFiles()
            files.owner = .recorded(copy.owner)
            files.isCondemned = copy.isCondemned
            files.hasStore = hasStore(copy)
            files.hasMemberState = node.disk.exists(copy.prefix + "member")
            files.hasMovedStore = copy.isTorn && !copy.isCondemned
            state.files[id] = files
        }
        return state
    }

    private func describe(_ open: Open) -> OpenDatabase {
        var database = OpenDatabase(open.entry, openedAt: open.openedAt)
        database.startedAt = open.startedAt
        database.isOffered = open.isOffered
        database.assignment = open.assignment
        database.hasClients = cluster.clients.contains { $0.pendingNode == node.index }
        guard let engine = node.engine else { return database }
        database.hasStore = engine.store != nil
        // As in a server, a master that rests counts as one that commits: a request would wake it.
        database.commitsNow = engine.core.isMaster && (engine.core.isResting || engine.core.obstacle(now: now) == nil)
        database.isCopying = engine.core.isCopyingStore
        database.hasMaster = engine.core.isMaster || engine.core.followed != nil
        database.hasJoined = engine.core.hard.promised > .zero
        database.isResting = engine.core.isResting
        database.hasLeft = engine.core.hasLeft
        database.syncSet = engine.core.register?.syncSet ?? []
        return database
    }

    /// - Parameter view: what the other members and the network contribute.
    func runPass(_ view: ClusterState) {
        guard let before = process else { return }
        var reconciler = before.reconciler
        if let error = before.failure, let entry = before.open?.entry {
            takeOffline(entry, because: error, isAlone: false, &reconciler)
        }
        guard let current = process else { return }
        let state = observe(current, view)
        if let error = runPass(of: &reconciler, on: state, .all).error {
            cluster.impossible("member \(node.name): \(error)")
        }
        process?.reconciler = reconciler
        process?.announced = state.confirmedTransaction
        let isCurrent = known.serial == cluster.catalog.latest.serial
        process?.lease.note(isInTouch: node.knowsCatalog, isCurrent: isCurrent, now: node.now)
        if let lease = process?.lease { node.engine?.noteCatalogLease(until: lease.end) }
    }

    // MARK: Actions

    func perform(_ action: ReconcilerAction) throws(GraphError) {
        switch action {
        case .close(let id, _): close(id)
        case .claim(let identity), .adopt(let identity):
            copies[identity.id] = Copy(prefix: "\(identity.id.rawValue).\(cluster.now).", owner: identity)
        case .open(let entry): open(entry)
        case .assign(_, let assignment):
            process?.open?.assignment = assignment
            node.engine?.assign(assignment)
            node.engine?.wake(now: now)
        case .start: startEngine()
        case .passOn(let databases): process?.passedOn = databases
        case .offer: process?.open?.isOffered = true
        case .commit(let edit): cluster.commit(edit.changes(to: cluster.catalog.latest.catalog))
        case .retire(let id): retire(id)
        case .setAside(let id): if let copy = takeCopy(id) { setAside.append(copy) }
        case .condemn(let id): copies[id]?.isCondemned = true
        case .removeSome(let id), .discardSome(let id): removeSome(of: id)
        case .note(_, let line): cluster.trace("m\(node.name) \(line)")
        case .confirmCatalog, .fetchSeed, .initialize: break
        }
    }

    private func open(_ entry: DatabaseEntry) {
        guard process?.open == nil, let copy = copies[entry.id], !copy.isTorn else {
            return cluster.impossible("member \(node.name) opens \(entry) beside another one, or on no files")
        }
        if copy.owner != entry.identity {
            cluster.report("15: member \(node.name) opens the files of \(copy.owner) as \(entry.identity)")
        }
        cluster.trace("m\(node.name) opens \(entry.identity)")
        node.identity = entry.identity
        process?.open = Open(entry: entry, openedAt: node.now)
    }

    private func startEngine() {
        guard let process else { return }
        self.process?.open?.startedAt = node.now
        do throws(GraphError) { try node.openDatabase() } catch { return cluster.nodeFailed(node, error) }
        node.engine?.noteCatalogLease(until: process.lease.end)
        node.engine?.assign(process.open?.assignment)
    }

    private func close(_ id: DatabaseID) {
        guard process?.open?.entry.id == id else { return }
        cluster.trace("m\(node.name) closes \(node.identity)")
        process?.open = nil
        process?.failure = nil
        node.closeDatabase()
    }

    private func retire(_ id: DatabaseID) {
        let request = RegisterRequest(id: 0, operation: .retire)
        let frame = DatabaseFrame(.registerRequest(request, from: node.memberAddress ?? ""), for: id).encode()
        for coordinator in cluster.coordinatorAddresses { node.send(frame, to: coordinator) }
    }

    func takeCopy(_ id: DatabaseID) -> Copy? {
        guard let copy = copies.removeValue(forKey: id) else { return nil }
        cluster.invariants.forgetFiles(of: copy.owner, at: node)
        return copy
    }

    /// In two steps, so that a crash can come between.
    private func removeSome(of id: DatabaseID) {
        guard let copy = copies[id] else { return }
        if copy.isTorn { return _ = takeCopy(id) }
        cluster.trace("m\(node.name) removes its files of \(copy.owner)")
        if hasStore(copy) { cluster.checkRemoval(of: copy.owner, at: node) }
        if !copy.isCondemned { cluster.catalog.departureCount += 1 }
        copies[id]?.isTorn = true
    }
}
