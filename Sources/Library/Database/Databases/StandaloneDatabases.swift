internal import FileSystem
package import GraphModel
package import Storage
internal import Synchronization

/// Creates, opens, closes and removes the stores of a server that stands alone, as its catalog says.
///
/// A command only commits an entry. The keeper compares the catalog with what is there, and works off the difference: after
/// such a commit, at the start, and in the background. Every step can be repeated, so a crash needs no other recovery.
///
/// | state | the keeper |
/// | --- | --- |
/// | creating | makes the store, and then commits `online`; `destroyed` if that fails |
/// | online | has the store open. If that fails, the database stays closed until a command names it |
/// | stopped | has it closed |
/// | dropped | has it closed, and commits `destroyed` when its time is over. UNDROP conflicts with that commit |
/// | destroyed | removes the files, and then has the catalog forget the entry |
///
/// No client writes to a store before `online` is committed, and no file goes before `destroyed` is.
package final class DatabaseKeeper: DatabaseKeeping {
    private struct Stores {
        var open: [DatabaseID: OfferedDatabase] = [:]
        var failures: [DatabaseID: GraphError] = [:]
    }

    private static let pauseNanoseconds: UInt64 = 1_000_000_000
    /// Between two parts of a removal, so that others get to the disk.
    private static let removalPauseNanoseconds: UInt64 = 10_000_000

    package let directories: DatabaseDirectories
    package let hosting: DatabaseHosting
    private let defaultDatabase: Database
    /// Held while stores are opened and closed. True once the keeper is closed.
    private let turn: Mutex<Bool> = Mutex(false)
    private let stores: Mutex<Stores> = Mutex(Stores())
    /// The databases whose files somebody is making. That may take long, so it needs no turn.
    private let making: Monitor<Set<DatabaseID>> = Monitor([])
    private let background: PeriodicThread = PeriodicThread(name: "martlet-catalog")
    private let isInBackground: Atomic<Bool> = Atomic(false)
    private let upkeep: BackgroundJob = BackgroundJob("changes of databases")

    private var registry: DatabaseRegistry { defaultDatabase.context.databases }

    /// Opens `system` and the databases that are online. One that cannot be opened is left closed.
    ///
    /// - Throws: what keeps `system` from being opened, and `.configuration`. Nothing is left open then.
    package init(beside defaultDatabase: Database, _ directories: DatabaseDirectories, _ hosting: DatabaseHosting)
        throws(GraphError)
    {
        self.defaultDatabase = defaultDatabase
        self.directories = directories
        self.hosting = hosting
        registry.keeper = self
        do throws(GraphError) {
            try align()
            try checkInstallation()
        } catch {
            close()
            throw error
        }
    }

    package func close() {
        turn.withLock { $0 = true }
        background.stop()
        for id in stores.withLock({ Array($0.open.keys) }) { close(id, because: .serverIsStopping) }
        registry.system?.closeBlocking()
        registry.keeper = nil
    }

    package func failure(of id: DatabaseID) -> GraphError? { stores.withLock { $0.failures[id] } }

    package func isOpen(_ id: DatabaseID) -> Bool { stores.withLock { $0.open[id] != nil } }

    // MARK: After a commit

    package func settle(_ entries: [DatabaseEntry]) throws(GraphError) {
        let wanted = entries.latest
        stores.withLock { stores in
            for entry in wanted where entry.state == .online { stores.failures[entry.id] = nil }
        }
        do throws(GraphError) {
            try align()
            for entry in wanted where entry.state == .creating { try create(entry) }
        } catch  where error.code != .databaseNotStarted {
            throw .notInForce(error.message)
        }
        for entry in wanted where entry.state == .online || entry.state == .creating {
            if let failure = failure(of: entry.id) { throw .notOpened(entry.name, failure) }
        }
    }

    // MARK: Opening and closing

    /// Makes the open databases those that the catalog has online.
    private func align() throws(GraphError) {
        try turn.withLock { isClosed throws(GraphError) in
            if isClosed { throw .serverIsStopping }
            // Also after a failure, because the background tries again.
            defer { startBackgroundIfNeeded() }
            try SystemFounding(defaultDatabase: defaultDatabase, directories: directories, note: hosting.note).proceed()
            let catalog = registry.catalog
            defaultDatabase.isAccessReadOnly = catalog[.default]?.isReadOnly ?? false
            // Closing comes first, because a name may pass to another database.
            for (id, open) in stores.withLock({ $0.open }) {
                let name = open.database.name
                if let entry = catalog[id], entry.state == .online, entry.name == name {
                    open.database.isAccessReadOnly = hosting.isReadOnly(entry)
                } else {
                    close(id, because: GraphError(.unavailable, "the database \"\(name)\" was stopped or dropped"))
                }
            }
            stores.withLock { $0.failures = $0.failures.filter { catalog[$0.key]?.state == .online } }
            for entry in catalog.entries where entry.holdsName && entry.state == .online {
                if !isOpen(entry.id), failure(of: entry.id) == nil { open(entry) }
            }
        }
    }

    private func open(_ entry: DatabaseEntry) {
        // Such a name ends the start. See ``checkInstallation()``.
        if registry.defaultNames.contains(entry.name) { return }
        let note: @Sendable (NoteLevel, String) -> Void = { [hosting] in hosting.note($0, "\(entry.name): \($1)") }
        do throws(GraphError) {
            let store = try directories.open(entry.id)
            if let line = store.recoveryNote { note(.warning, line) }
            let pipeline = try Self.pipeline(of: store) { note(.warning, $0) }
            let open = OfferedDatabase(pipeline, as: entry, beside: defaultDatabase, hosting)
            stores.withLock { $0.open[entry.id] = open }
            note(.info, "the database is online, in \(store.directory)")
        } catch {
            stores.withLock { $0.failures[entry.id] = error }
            note(.error, "the database stays offline: \(error.message)")
        }
    }

    /// After a throw the store is closed.
    private static func pipeline(of store: Store, note: @escaping @Sendable (String) -> Void) throws(GraphError)
        -> SingleDatabase
    {
        do throws(GraphError) {
            guard Catalog(of: store).role != .system else {
                throw GraphError(.foreignStore, "\(store.directory) is a store of the database system")
            }
            return try SingleDatabase(store, note: note)
        } catch {
            store.close()
            throw error
        }
    }

    private func close(_ id: DatabaseID, because reason: GraphError) {
        guard let open = stores.withLock({ $0.open[id] }) else { return }
        open.withdraw(because: reason)
        stores.withLock { $0.open[id] = nil }
        hosting.note(.info, "\(open.database.name): the database is closed")
    }

    private func checkInstallation() throws(GraphError) {
        let catalog = registry.catalog
        let standard = registry.defaultNames.standard
        guard catalog[named: standard] == nil else {
            throw GraphError(
                .configuration,
                "initial.dbms.default_database=\(standard): another database has this name; choose a free one")
        }
        for id in try directories.presentIDs() where catalog[id] == nil {
            hosting.note(
                .warning, "\(directories.path(of: id)) belongs to no database of the catalog, and is left alone")
        }
    }

    // MARK: Creating

    /// Makes the store of a new database, and opens it. Waits for another thread that is doing so.
    private func create(_ entry: DatabaseEntry) throws(GraphError) {
        _ = making.wait { $0.insert(entry.id).inserted ? true : nil }
        defer { making.change { $0.remove(entry.id) } }
        var problem = "it was dropped meanwhile, or another try has failed"
        if registry.catalog[entry.id]?.state == .creating {
            var next = DatabaseEntry.State.online
            do throws(GraphError) { try makeStore(of: entry) } catch {
                next = .destroyed
                problem = error.message
                hosting.note(.error, "\(entry.name): the database is not created: \(problem)")
            }
            try registry.system?.pipeline.change(entry.id, from: .creating, to: next)
        }
        try align()
        guard registry.catalog[entry.id]?.holdsName == true else { throw .notCreated(entry.name, problem) }
    }

    private func makeStore(of entry: DatabaseEntry) throws(GraphError) {
        if !entry.seed.isEmpty, !directories.holdsStore(entry.id) {
            try directories.makeParent()
            try hosting.copySeed(hosting.locateSeed(entry.seed), directories.path(of: entry.id))
        }
        let pipeline = try Self.pipeline(of: directories.openOrCreate(entry.id)) { _ in }
        defer { pipeline.closeBlocking() }
        try pipeline.initialize(as: entry)
    }

    // MARK: In the background

    private func startBackgroundIfNeeded() {
        let role = (try? defaultDatabase.pipeline.readableStore()).map { Catalog(of: $0).role }
        guard registry.system != nil || role == .handingOver, !directories.isReadOnly,
            !isInBackground.exchange(true, ordering: .relaxed)
        else { return }
        background.start { [self] in
            let note: (String) -> Void = { self.hosting.note(.warning, $0) }
            do throws(GraphError) {
                let hasMore = try keepUp()
                upkeep.succeeded(note)
                return hasMore ? Self.removalPauseNanoseconds : Self.pauseNanoseconds
            } catch {
                return error == .serverIsStopping ? Self.pauseNanoseconds : upkeep.failed(error, note)
            }
        }
    }

    /// Finishes what a crash or a failure has left, and takes a step in removing what is dropped. Returns whether more is due.
    package func keepUp() throws(GraphError) -> Bool {
        try align()
        let now = hosting.clock()
        let entries = registry.catalog.entries.filter { entry in !making.withLock { $0.contains(entry.id) } }
        if let entry = entries.first(where: { $0.state == .creating }) {
            do throws(GraphError) { try create(entry) } catch  where error.code == .databaseNotStarted {}
        } else if let entry = entries.first(where: { $0.state == .dropped && $0.keptUntil <= now }) {
            try registry.system?.pipeline.change(entry.id, from: .dropped, to: .destroyed) { $0.keptUntil <= now }
        } else if let entry = entries.first(where: { $0.state == .destroyed }) {
            try removeSome(of: entry)
        } else {
            return false
        }
        return true
    }

    private func removeSome(of entry: DatabaseEntry) throws(GraphError) {
        // With the turn, nobody is opening it for an earlier state of the catalog.
        let isGone = try turn.withLock { _ throws(GraphError) in
            isOpen(entry.id) ? false : try !directories.removeSome(of: entry.id)
        }
        guard isGone else { return }
        try registry.system?.pipeline.forget(entry.id)
        hosting.note(.info, "\(entry.name): the files of the dropped database are removed")
    }
}
