internal import FileSystem
internal import GraphModel
internal import Reconciliation
internal import Storage

/// The created databases of a server that stands alone. Carries out what the ``Reconciler`` says. Used by one thread at a time.
final class StandaloneSite: DatabaseSite {
    private struct Open {
        let pipeline: SingleDatabase
        let entry: DatabaseEntry
        let openedAt: Instant = .now
        /// nil until clients can name it.
        var offered: OfferedDatabase?
    }

    private let defaultDatabase: Database
    private let directories: DatabaseDirectories
    private let hosting: DatabaseHosting
    private var open: [DatabaseID: Open] = [:]
    /// That of the present pass.
    private var catalog: Catalog = Catalog()
    /// The seeds that the last pass has asked for.
    private(set) var dueSeeds: [DatabaseEntry] = []
    /// Why creations were given up, until their commands have been told.
    var abandoned: [DatabaseID: GraphError] = [:]

    init(beside defaultDatabase: Database, _ directories: DatabaseDirectories, _ hosting: DatabaseHosting) {
        self.defaultDatabase = defaultDatabase
        self.directories = directories
        self.hosting = hosting
    }

    private var registry: DatabaseRegistry { defaultDatabase.context.databases }

    var now: Instant { .now }

    var openIDs: Set<DatabaseID> { Set(open.keys) }

    /// Begins a pass. The files are left to the caller.
    func observe() -> SiteState {
        catalog = registry.catalog
        dueSeeds = []
        var state = SiteState(catalog, at: .zero, layout: directories.layout, now: now, wallClock: hosting.clock())
        state.defaultNames = registry.defaultNames
        state.mayChangeFiles = !directories.isReadOnly
        state.mayChangeCatalog = !directories.isReadOnly && registry.system != nil
        state.open = open.mapValues { open in
            var database = OpenDatabase(open.entry, openedAt: open.openedAt)
            database.startedAt = open.openedAt
            database.isOffered = open.offered != nil
            database.hasStore = true
            database.commitsNow = true
            return database
        }
        return state
    }

    func perform(_ action: ReconcilerAction) throws(GraphError) {
        switch action {
        case .close(let id, let reason): close(id, because: reason)
        case .confirmCatalog: setAccess()
        case .fetchSeed(let entry): dueSeeds.append(entry)
        case .open(let entry): open[entry.id] = Open(pipeline: try openStore(of: entry), entry: entry)
        case .offer(let entry): offer(entry)
        case .initialize(let entry): try open[entry.id]?.pipeline.initialize(as: entry)
        case .commit(let edit):
            if case .abandonCreation(let identity, let error) = edit { abandoned[identity.id] = error }
            try registry.system?.pipeline.commit(edit)
        case .note(let level, let line): hosting.note(level, line)
        case .claim, .adopt, .setAside, .condemn, .removeSome, .discardSome:
            try InstallationFiles(directories).perform(action, note: hosting.note)
        // These are about other members.
        case .assign, .start, .passOn, .retire: break
        }
    }

    func closeAll(because reason: GraphError) { for id in open.keys { close(id, because: reason) } }

    private func close(_ id: DatabaseID, because reason: GraphError) {
        guard let closing = open.removeValue(forKey: id) else { return }
        guard let offered = closing.offered else { return closing.pipeline.closeBlocking() }
        offered.withdraw(because: reason)
        hosting.note(.info, "\(closing.entry.name): the database is closed")
    }

    private func setAccess() {
        defaultDatabase.isAccessReadOnly = catalog[.default]?.isReadOnly ?? false
        for (id, open) in open {
            if let entry = catalog[id] { open.offered?.database.isAccessReadOnly = hosting.isReadOnly(entry) }
        }
    }

    private func openStore(of entry: DatabaseEntry) throws(GraphError) -> SingleDatabase {
        let warn: @Sendable (String) -> Void = { [hosting] in hosting.note(.warning, "\(entry.name): \($0)") }
        let store = entry.mayBeginEmpty ? try directories.openOrCreate(entry.id) : try directories.open(entry.id)
        if let line = store.recoveryNote { warn(line) }
        do throws(GraphError) {
            guard Catalog(of: store).role != .system else {
                throw GraphError(.foreignStore, "\(store.directory) is a store of the database system")
            }
            return try SingleDatabase(store, note: warn)
        } catch {
            store.close()
            throw error
        }
    }

    private func offer(_ entry: DatabaseEntry) {
        guard let pipeline = open[entry.id]?.pipeline else { return }
        open[entry.id]?.offered = OfferedDatabase(pipeline, as: entry, beside: defaultDatabase, hosting)
        hosting.note(.info, "\(entry.name): the database is online, in \(directories.path(of: entry.id))")
    }
}
