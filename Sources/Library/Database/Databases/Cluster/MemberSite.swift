internal import FileSystem
internal import GraphModel
internal import QueryEngine
internal import Reconciliation
internal import Replication
internal import Storage

/// The created databases of one member. Tells the ``Reconciler`` what is here, and carries out what that says. Used by one
/// thread at a time.
final class MemberSite: DatabaseSite {
    private struct Open {
        let member: ClusterMember
        let entry: DatabaseEntry
        let openedAt: Instant = .now
        var startedAt: Instant?
        /// nil until clients can name it.
        var offered: OfferedDatabase?
    }

    private let group: MemberGroup
    private let directories: DatabaseDirectories
    private let hosting: DatabaseHosting
    private let defaultDatabase: Database
    private let reportFailure: @Sendable (DatabaseEntry, GraphError) -> Void
    private var open: [DatabaseID: Open] = [:]
    /// Closed ones whose copy of a store has not ended yet.
    private var lingering: [DatabaseID: ClusterMember] = [:]
    private var passedOn: Set<DatabaseID> = []
    /// Those of the present pass.
    private(set) var catalog: Catalog = Catalog()
    private(set) var catalogPosition: LogPosition = .zero

    /// - Parameter reportFailure: is called on any thread when the engine of a database has failed.
    init(
        in group: MemberGroup, _ directories: DatabaseDirectories, _ hosting: DatabaseHosting,
        beside defaultDatabase: Database, reportFailure: @escaping @Sendable (DatabaseEntry, GraphError) -> Void
    ) {
        self.group = group
        self.directories = directories
        self.hosting = hosting
        self.defaultDatabase = defaultDatabase
        self.reportFailure = reportFailure
    }

    private var registry: DatabaseRegistry { defaultDatabase.context.databases }

    var now: Instant { .now }

    func isOpen(_ identity: StoreIdentity) -> Bool { open[identity.id]?.entry.identity == identity }

    /// Those that take requests here.
    var serving: Set<DatabaseID> { Set(open.lazy.filter { $0.value.offered != nil }.map(\.key)).subtracting(passedOn) }

    // MARK: What is here

    /// Begins a pass. The files are left to the caller.
    func observe(_ system: ClusterMember, _ store: Store) -> SiteState {
        // In this order, so that the lease is not one of a later catalog, and the catalog is at least as new as its transaction.
        let isCatalogCurrent = .now < group.shared.catalogLeaseEnd
        catalogPosition = store.applied
        catalog = Catalog(of: store)
        lingering = lingering.filter { $0.value.upkeep.isCopying }
        var state = SiteState(
            catalog, at: catalogPosition.transactionID, layout: directories.layout, now: now, wallClock: hosting.clock()
        )
        state.defaultNames = registry.defaultNames
        state.copyingInto = Set(lingering.keys)
        state.open = open.mapValues(describe)
        state.mayChangeCatalog = system.current.obstacle == nil && !group.shared.isReadOnly
        var cluster = group.clusterState(retiring: catalog)
        // A store of `system` that is being founded has no catalog yet.
        cluster.isCatalogCurrent = isCatalogCurrent && catalog.role == .system
        cluster.isCatalogMaster = system.commitsNow
        state.cluster = cluster
        return state
    }

    private func describe(_ open: Open) -> OpenDatabase {
        let member = open.member
        var database = OpenDatabase(open.entry, openedAt: open.openedAt)
        database.startedAt = open.startedAt
        database.isOffered = open.offered != nil
        database.hasClients = open.offered?.database.engine.running.isEmpty == false
        database.commitsNow = open.offered == nil && member.commitsNow
        database.isAskedFor = open.startedAt == nil && member.isAskedFor
        database.assignment = member.assignment.withLock { $0 }
        member.snapshot.withLock { snapshot in
            database.hasStore = snapshot.hasStore
            database.isCopying = snapshot.isCopying
            database.hasJoined = snapshot.hasJoined
            database.hasMaster = snapshot.master != nil
            database.isResting = snapshot.isResting
            database.hasLeft = snapshot.hasLeft
            database.syncSet = snapshot.syncSet
        }
        // The snapshot tells of the store only after the start.
        if !database.hasStore { database.hasStore = member.openStore.withLock { $0 != nil } }
        return database
    }

    // MARK: Actions

    func perform(_ action: ReconcilerAction) throws(GraphError) {
        switch action {
        case .close(let id, let reason): close(id, because: reason)
        case .confirmCatalog: confirmCatalog()
        case .open(let entry): open[entry.id] = Open(member: try openMember(of: entry), entry: entry)
        case .assign(let id, let assignment): assign(assignment, to: id)
        case .start(let id):
            guard let member = open[id]?.member else { return }
            open[id]?.startedAt = now
            try group.start(member)
        case .passOn(let databases):
            passedOn = databases
            registry.passOn(databases)
        case .offer(let entry): offer(entry)
        case .initialize(let entry): try open[entry.id]?.member.initialize(as: entry)
        case .commit(let edit): try group.member(of: .system)?.commit(edit)
        case .retire(let id): group.retire(id)
        case .note(let level, let line): hosting.note(level, line)
        case .claim, .adopt, .setAside, .condemn, .removeSome, .discardSome:
            try InstallationFiles(directories).perform(action, note: hosting.note)
        // The command does that, at the member that has the seed.
        case .fetchSeed: break
        }
    }

    func closeAll(because reason: GraphError) { for id in open.keys { close(id, because: reason) } }

    private func close(_ id: DatabaseID, because reason: GraphError) {
        guard let closing = open.removeValue(forKey: id) else { return }
        closing.offered?.withdraw(because: reason)
        group.close(id)
        lingering[id] = closing.member
        hosting.note(.info, "\(closing.entry.name): the database is closed")
    }

    private func confirmCatalog() {
        registry.knownCatalog = catalog
        defaultDatabase.isAccessReadOnly = catalog[.default]?.isReadOnly ?? false
        for (id, open) in open {
            if let entry = catalog[id] { open.offered?.database.isAccessReadOnly = hosting.isReadOnly(entry) }
        }
        group.noteClosed(through: catalogPosition)
    }

    private func openMember(of entry: DatabaseEntry) throws(GraphError) -> ClusterMember {
        if entry.state == .creating { try InstallationFiles(directories).takeSeed(of: entry.id) }
        return try group.open(
            entry.id, in: directories, mayBeginEmpty: entry.mayBeginEmpty,
            note: { [hosting] in hosting.note($0, "\(entry.name): \($1)") },
            onFailure: { [reportFailure] in reportFailure(entry, $0) })
    }

    private func assign(_ assignment: Assignment?, to id: DatabaseID) {
        guard let open = open[id] else { return }
        open.member.assignment.withLock { $0 = assignment }
        // It may rest.
        if open.startedAt != nil { open.member.enqueue { _, _ in } }
    }

    private func offer(_ entry: DatabaseEntry) {
        guard let member = open[entry.id]?.member else { return }
        open[entry.id]?.offered = OfferedDatabase(member, as: entry, beside: defaultDatabase, hosting)
        hosting.note(.info, "\(entry.name): the database is online, in \(directories.path(of: entry.id))")
    }
}

extension MemberGroup {
    /// The members that a change of the catalog waits for: those that the default database hears.
    var expected: [MemberID] {
        home.snapshot.withLock { cluster in cluster.members.map(\.id).filter { !cluster.silentMembers.contains($0) } }
    }

    /// All but what is about `system`.
    fileprivate func clusterState(retiring catalog: Catalog) -> ClusterState {
        var cluster = ClusterState(ownID: home.id, leaseTime: options.leaseTime)
        cluster.members = allocationTargets
        cluster.heard = Set(expected)
        cluster.presences = presences
        for member in cluster.members { cluster.lastHeardAt[member.id] = lastPresence(of: member.id)?.at }
        home.snapshot.withLock { snapshot in
            cluster.syncSetCount = snapshot.syncSet.count
            cluster.joinedSince = snapshot.hasJoined ? snapshot.startedAt : nil
        }
        cluster.retired = retired { catalog[$0]?.state == .destroyed }
        return cluster
    }
}

extension ClusterMember {
    /// Whether it is master, and takes writes.
    var commitsNow: Bool {
        let snapshot = current
        return snapshot.isMaster && snapshot.obstacle == nil && !isReadOnly
    }
}
