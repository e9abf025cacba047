internal import Coordination
internal import FileSystem
package import GraphModel
internal import Replication
package import Storage
internal import Synchronization

/// Keeps the databases of one member of a cluster as the catalog says.
///
/// One thread works in *passes*: after each change of the catalog, and a few times a second while anything else changes. A pass
///
/// 1. opens `system` once the default store has handed over, or is about to, and offers it once it has the catalog;
/// 2. closes, opens and offers the created databases (``HostedDatabases``), and tells the other members;
/// 3. makes the commits that fall to this member (``CatalogSteward``);
/// 4. removes a part of what is destroyed, or has moved to other members (``DroppedFiles``).
///
/// A pass depends on nothing but the catalog and the files, so a crash needs no other recovery.
package final class ClusterKeeper: DatabaseKeeping {
    /// What other threads want of the next pass.
    private struct Requests {
        var isDue: Bool = false
        var isClosed: Bool = false
        var failed: [(id: DatabaseID, error: GraphError)] = []
    }

    /// What a pass leaves for other threads.
    struct Outcome {
        var failures: [DatabaseID: GraphError] = [:]
        /// Whether this member has once taken part in all databases that it can open.
        var hasStarted: Bool = false
        var problem: String?
        var warning: String?
    }

    private final class Work: @unchecked Sendable {
        // Safety: used by `init`, then only by the thread `martlet-catalog`, and by `close` once it has joined that.

        let databases: HostedDatabases
        var droppedFiles: DroppedFiles
        var system: (member: ClusterMember, hasStarted: Bool)?
        var watching: (watch: StoreWatch, number: Int)?
        /// Until when the next step of a command is likely to come soon.
        var hurriesUntil: Instant = .now
        /// Until when no pass is needed, unless ``SharedConditions/changeCount`` moves.
        var settled: (changeCount: UInt64, until: Instant)?
        var catalog: Catalog = Catalog()
        /// The transaction of `system` that the catalog is of.
        var catalogTransaction: TransactionID = .zero

        init(_ databases: HostedDatabases, _ droppedFiles: DroppedFiles) {
            self.databases = databases
            self.droppedFiles = droppedFiles
        }
    }

    private enum Pause {
        static let hurried: Milliseconds = 3
        static let busy: Milliseconds = 20
        static let usual: Milliseconds = 250
        /// While no engine has news, and nothing is under way.
        static let settled: Milliseconds = 5000
    }

    private static let hurryTime: Milliseconds = 2000

    package let directories: DatabaseDirectories
    package let hosting: DatabaseHosting
    let group: MemberGroup
    let defaultDatabase: Database
    let outcome: Mutex<Outcome> = Mutex(Outcome())
    /// The databases whose seeds are being copied.
    let seeding: Monitor<Set<DatabaseID>> = Monitor([])
    private let onFailure: @Sendable (GraphError) -> Void
    private let requests: Monitor<Requests>
    private let work: Work
    private let thread: Mutex<DedicatedThread?> = Mutex(nil)
    private let upkeep: BackgroundJob = BackgroundJob("changes of databases")

    var registry: DatabaseRegistry { defaultDatabase.context.databases }

    /// Opens the stores that this member has. They take part in the cluster once the default database does.
    ///
    /// - Parameter onFailure: called when `system` has failed, without which the process cannot go on.
    /// - Throws: what keeps `system` from being opened, and `.configuration`. Nothing is left open then.
    package init(
        beside defaultDatabase: Database, in group: MemberGroup, _ directories: DatabaseDirectories,
        _ hosting: DatabaseHosting, onFailure: @escaping @Sendable (GraphError) -> Void
    ) throws(GraphError) {
        self.defaultDatabase = defaultDatabase
        self.group = group
        self.directories = directories
        self.hosting = hosting
        self.onFailure = onFailure
        let requests = Monitor(Requests())
        self.requests = requests
        let databases = try HostedDatabases(in: group, directories, hosting, beside: defaultDatabase) { id, error in
            requests.change { $0.failed.append((id, error)) }
        }
        work = Work(databases, try DroppedFiles(in: directories, note: hosting.note))
        registry.keeper = self
        do throws(GraphError) {
            try founding.requireNoSystemStore(as: defaultRole ?? .standard)
            try keepSystem()
            _ = align(isFirst: true)
        } catch {
            close()
            throw error
        }
        thread.withLock { $0 = DedicatedThread(name: "martlet-catalog") { [self] in run() } }
    }

    package func close() {
        requests.change { $0.isClosed = true }
        thread.withLock { $0.take() }?.join()
        stopWatching()
        work.databases.closeAll(because: .serverIsStopping)
        registry.system?.closeBlocking()
        group.close(.system)
        group.stop()
        registry.keeper = nil
    }

    var isClosed: Bool { requests.withLock { $0.isClosed } }

    package func failure(of id: DatabaseID) -> GraphError? { outcome.withLock { $0.failures[id] } }

    package func isOpen(_ id: DatabaseID) -> Bool { group.member(of: id) != nil }

    /// Also of a database that clients cannot name yet, because other members copy it.
    package func store(of id: DatabaseID) throws(GraphError) -> Store? { try group.member(of: id)?.readableStore() }

    /// As this member sees a database, also one that clients cannot name yet; nil if it is not open here.
    package func status(of id: DatabaseID) -> DatabaseStatus? { group.member(of: id)?.status }

    package func hasStore(of id: DatabaseID) -> Bool { (try? store(of: id)) != nil }

    /// Whether this member has further databases, and has not yet taken part in all that it can open.
    package var isStarting: Bool {
        if outcome.withLock({ $0.hasStarted }) { return false }
        return isOpen(.system) || defaultRole ?? .standard != .standard
    }

    /// Whether the cluster has several databases, or was founded with the commands allowed.
    var allowsCommands: Bool {
        isOpen(.system) || group.home.snapshot.withLock { $0.modes.isBornWithDatabases }
    }

    /// Has a pass begin at once.
    func nudge() { requests.change { $0.isDue = true } }

    // MARK: Passes

    private func run() {
        var pause: Milliseconds = 0
        while true {
            _ = requests.wait(untilNanoseconds: (Instant.now + pause).nanoseconds) {
                $0.isDue || $0.isClosed || !$0.failed.isEmpty ? true : nil
            }
            let taken = requests.withLock { exchange(&$0, with: Requests(isClosed: $0.isClosed)) }
            if taken.isClosed { return }
            for (id, error) in taken.failed { work.databases.fail(id, error) }
            let isSettled = work.settled.map { $0.changeCount == group.shared.changeCount && .now < $0.until } ?? false
            if taken.isDue || !isSettled { pause = pass() }
        }
    }

    /// Returns the pause until the next one.
    private func pass() -> Milliseconds {
        watchCatalog()
        work.settled = nil
        let changeCount = group.shared.changeCount
        var isBusy = false
        let note: (String) -> Void = { [hosting] in hosting.note(.warning, $0) }
        do throws(GraphError) {
            try keepSystem()
            isBusy = align(isFirst: false)
            if try keepUp() { isBusy = true }
            upkeep.succeeded(note)
        } catch {
            // Changes of master are usual, and the next pass tries again.
            if !error.isRetryable, error.code != .outcomeUnknown { _ = upkeep.failed(error, note) }
            return Pause.usual
        }
        if .now < work.hurriesUntil { return Pause.hurried }
        if isBusy { return Pause.busy }
        if isNothingUnderWay { work.settled = (changeCount, .now + Pause.settled) }
        return Pause.usual
    }

    private var isNothingUnderWay: Bool {
        registry.system != nil && defaultRole == .handedOver && work.databases.failures.isEmpty
            && !work.databases.hasMovingCopies
            && !work.catalog.entries.contains { $0.state == .creating || $0.state == .destroyed }
    }

    private func watchCatalog() {
        stopWatching()
        let holder = registry.system == nil ? group.home : work.system?.member
        guard let watch = (try? holder?.readableStore())?.schemaWatch else { return }
        work.watching = (watch, watch.add { [weak self] in self?.nudge() })
    }

    private func stopWatching() { if let (watch, number) = work.watching.take() { watch.remove(number) } }

    // MARK: The database system

    private var founding: SystemFounding {
        SystemFounding(defaultDatabase: defaultDatabase, directories: directories, note: hosting.note)
    }

    /// nil while there is no default store to read.
    private var defaultRole: StoreRole? { (try? group.home.readableStore()).map { Catalog(of: $0).role } }

    private func keepSystem() throws(GraphError) {
        let role = defaultRole
        if work.system != nil, role == .standard, !directories.holdsStore(.system) {
            // The default store goes on alone.
            work.system = nil
            return group.close(.system)
        }
        if work.system == nil {
            guard role ?? .standard != .standard || directories.holdsStore(.system) else { return }
            let note: @Sendable (NoteLevel, String) -> Void = { [hosting] in hosting.note($0, "system: \($1)") }
            let member = try group.open(
                .system, in: directories, mayBeginEmpty: role == .handingOver, note: note, onFailure: onFailure)
            work.system = (member, false)
            if role == .handingOver { work.hurriesUntil = .now + Self.hurryTime }
        }
        guard let (member, hasStarted) = work.system else { return }
        if !hasStarted, group.mayStartOthers {
            work.system?.hasStarted = true
            do throws(GraphError) { try group.start(member) } catch {
                onFailure(error)
                throw error
            }
        }
        if registry.system == nil, let store = try? member.readableStore(), Catalog(of: store).role == .system {
            _ = Database(member, beside: defaultDatabase, as: .system)
        }
    }

    // MARK: The created databases

    /// Returns whether it has left work for the next pass.
    private func align(isFirst: Bool) -> Bool {
        guard let system = work.system else {
            let hasOneDatabase = defaultRole == .standard
            outcome.withLock { $0 = Outcome(hasStarted: $0.hasStarted || hasOneDatabase) }
            return false
        }
        guard registry.system != nil, let store = try? system.member.readableStore() else {
            if registry.system == nil, let store = try? group.home.readableStore() {
                registry.knownCatalog = Catalog(of: store)
            }
            publish(isComplete: false)
            return true
        }
        // In this order, so that the catalog is at least as new.
        let transaction = store.applied.transactionID
        let catalog = Catalog(of: store)
        if transaction != work.catalogTransaction {
            // A command may have been repeated for one of them.
            work.databases.forgetFailures()
            work.catalogTransaction = transaction
            let isCreating = catalog.entries.contains { $0.state == .creating }
            work.hurriesUntil = isCreating ? .now + Self.hurryTime : .now
            work.catalog = catalog
            registry.knownCatalog = catalog
        }
        defaultDatabase.isAccessReadOnly = catalog[.default]?.isReadOnly ?? false
        // Closing comes first, because a name may pass to another database.
        work.databases.closeSurplus(by: catalog)
        group.noteClosed(through: transaction)
        for id in work.databases.closeMoved() { work.droppedFiles.discard(id) }
        let hasUnopened = work.databases.openMissing(by: catalog, isFirst: isFirst, except: work.droppedFiles.discarded)
        let hasUnstarted = work.databases.startSome()
        work.databases.followAllocations(by: catalog)
        work.databases.offerOnline(by: catalog)
        let hasLeftSome = hasUnopened || hasUnstarted
        publish(isComplete: system.hasStarted && !hasLeftSome && !work.databases.isFetchingStores)
        return hasLeftSome
    }

    private func publish(isComplete: Bool) {
        let hosted = work.databases.hosted
        let failures = work.databases.failures.filter { hosted[$0.key] == nil }.mapValues(\.error)
        var next = Outcome(
            failures: failures, problem: problem(with: work.catalog), warning: warning(about: work.catalog))
        outcome.withLock { outcome in
            next.hasStarted = outcome.hasStarted || isComplete
            outcome = next
        }
        var progress = MemberGroup.Progress(catalogTransaction: work.catalogTransaction, failed: failures.keys.sorted())
        progress.offered = Set(hosted.lazy.filter { $0.value.offered != nil && !$0.value.copy.passesOn }.map(\.key))
        progress.hasAllocations = work.catalog.hasAllocations
        if registry.system != nil { progress.offered.insert(.system) }
        if work.system?.hasStarted == true { group.announce(progress) }
    }

    /// Makes this member's commits, and removes files. Returns whether more is due.
    private func keepUp() throws(GraphError) -> Bool {
        guard let system = work.system, system.hasStarted else { return false }
        let steward = CatalogSteward(group: group, founding: founding, system: system.member, hosting: hosting)
        let isOffered = registry.system != nil
        var hasMoreFiles = false
        if isOffered {
            hasMoreFiles = try work.droppedFiles.removeSome(by: work.catalog) { [databases = work.databases] id in
                databases.usesFiles(of: id) || seeding.withLock { $0.contains(id) }
            }
            try steward.advance(work.catalog, work.databases.hosted)
        }
        try steward.moveAdministration(isSystemOffered: isOffered)
        return hasMoreFiles || defaultRole == .handingOver
    }
}
