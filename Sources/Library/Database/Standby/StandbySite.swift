internal import FileSystem
internal import GraphModel
internal import Reconciliation
internal import Standby
internal import Storage

/// The databases of a standby, as the primary's catalog names them. Carries out what the ``Reconciler`` says. Used by one thread
/// at a time.
final class StandbySite: DatabaseSite {
    private struct Open {
        let pipeline: StandbyDatabase
        let entry: DatabaseEntry
        /// See ``NewestAdministration/upcoming(after:)``. Clients cannot name it.
        let isUpcoming: Bool
        let openedAt: Instant = .now
        var offered: OfferedDatabase?
    }

    /// No command can ask a standby to open a database again that has failed.
    private static let retryInterval: Milliseconds = 60_000

    private let defaultDatabase: Database
    private let home: StandbyDatabase
    /// It has no store as long as the primary has only one database.
    private let system: StandbyDatabase
    private let primary: PrimaryReference
    private let directories: DatabaseDirectories
    private let hosting: DatabaseHosting
    private var open: [DatabaseID: Open] = [:]
    private var reconciler: Reconciler = Reconciler()
    private var foreignStores: [String] = []
    private var retriedAt: Instant = .now
    /// That of `system`, at a standby with a delay.
    var newest: NewestAdministration?
    /// Is called before a database closes.
    var willClose: (DatabaseID) -> Void = { _ in }

    /// Opens the store of `system`, if there is one.
    init(
        beside defaultDatabase: Database, _ home: StandbyDatabase, of primary: PrimaryReference,
        _ directories: DatabaseDirectories, _ hosting: DatabaseHosting
    ) throws(GraphError) {
        self.defaultDatabase = defaultDatabase
        self.home = home
        self.primary = primary
        self.directories = directories
        self.hosting = hosting
        system = try Self.open(.system, named: DatabaseName.system, of: primary, directories, hosting)
    }

    private static func open(
        _ id: DatabaseID, named name: String, of primary: PrimaryReference, _ directories: DatabaseDirectories,
        _ hosting: DatabaseHosting
    ) throws(GraphError) -> StandbyDatabase {
        try directories.makeParent()
        return try StandbyDatabase(
            at: directories.path(of: id), directories.fileSystem, directories.options(of: id), of: primary
        ) {
            hosting.note(.warning, "\(name): \($0)")
        }
    }

    private var registry: DatabaseRegistry { defaultDatabase.context.databases }

    var now: Instant { .now }

    var catalog: Catalog { registry.catalog }

    var openIDs: Set<DatabaseID> { Set(open.keys) }

    subscript(id: DatabaseID) -> StandbyDatabase? {
        id == .default ? home : id == .system ? system : open[id]?.pipeline
    }

    /// All that are to follow the primary.
    var followed: [(id: DatabaseID, name: String, pipeline: StandbyDatabase)] {
        let created = open.map { (id: $0.key, name: $0.value.entry.name, pipeline: $0.value.pipeline) }
        return [(.default, defaultDatabase.name, home), (.system, DatabaseName.system, system)] + created
    }

    /// Whether clients can name it.
    func serves(_ id: DatabaseID) -> Bool { open[id]?.isUpcoming != true }

    /// Makes passes until the databases are as the catalog says. With `.all` it makes one, which also removes some files.
    func reconcile(_ scope: Reconciler.Scope) -> (report: DatabaseReport, error: GraphError?) {
        if registry.system == nil, system.store != nil { _ = Database(system, beside: defaultDatabase, as: .system) }
        if now >= retriedAt + Self.retryInterval {
            for id in reconciler.errors.keys { reconciler.retry(id) }
            retriedAt = now
        }
        // To close, to set files aside, to open, and to find nothing more.
        var remainingCount = scope == .all ? 1 : 4
        while true {
            let state = observe()
            var reconciler = reconciler
            let result = runPass(of: &reconciler, on: state, scope)
            self.reconciler = reconciler
            remainingCount -= 1
            if remainingCount == 0 || !result.plan.hasMore { return (report(after: state), result.error) }
        }
    }

    private func observe() -> SiteState {
        // The catalog is empty until `system` is here.
        var catalog = registry.catalog
        // No database of the catalog can have the name of an upcoming one.
        for entry in newest?.upcoming(after: catalog) ?? [] { try? catalog.set(entry) }
        var state = SiteState(catalog, at: .zero, layout: directories.layout, now: now, wallClock: hosting.clock())
        state.defaultNames = registry.defaultNames
        state.mayChangeCatalog = false
        state.isStandby = true
        state.open = open.mapValues { open in
            var database = OpenDatabase(open.entry, openedAt: open.openedAt)
            database.startedAt = open.openedAt
            database.isOffered = open.offered != nil || open.isUpcoming
            database.hasStore = open.pipeline.store != nil
            return database
        }
        foreignStores = InstallationFiles(directories).complete(&state) ?? foreignStores
        return state
    }

    private func report(after state: SiteState) -> DatabaseReport {
        var report = DatabaseReport(of: reconciler, after: state, foreignStores: foreignStores) { open[$0] != nil }
        report.problems = report.failures.keys.sorted().compactMap { state.catalog[$0] }.map {
            "\($0.name) is not open here"
        }
        let missing = state.catalog.entries.filter { $0.state == .stopped && !directories.holdsStore($0.id) }
        report.warn("this standby has no copy of these stopped databases", missing.map(\.name))
        return report
    }

    func perform(_ action: ReconcilerAction) throws(GraphError) {
        switch action {
        case .close(let id, let reason): close(id, because: reason)
        case .open(let entry):
            let pipeline = try Self.open(entry.id, named: entry.name, of: primary, directories, hosting)
            let isUpcoming = registry.catalog[entry.id]?.state != .online
            open[entry.id] = Open(pipeline: pipeline, entry: entry, isUpcoming: isUpcoming)
        case .offer(let entry):
            guard let pipeline = open[entry.id]?.pipeline, serves(entry.id) else { return }
            open[entry.id]?.offered = OfferedDatabase(pipeline, as: entry, beside: defaultDatabase, hosting)
        case .confirmCatalog: setAccess()
        case .note(let level, let line): hosting.note(level, line)
        case .claim, .adopt, .setAside, .condemn, .removeSome, .discardSome:
            try InstallationFiles(directories).perform(action, note: hosting.note)
        // These are for whoever creates databases, and for members.
        case .fetchSeed, .initialize, .commit, .assign, .start, .passOn, .retire: break
        }
    }

    private func setAccess() {
        let catalog = registry.catalog
        defaultDatabase.isAccessReadOnly = catalog[.default]?.isReadOnly ?? false
        for (id, open) in open {
            if let entry = catalog[id] { open.offered?.database.isAccessReadOnly = hosting.isReadOnly(entry) }
        }
    }

    private func close(_ id: DatabaseID, because reason: GraphError) {
        guard let closing = open.removeValue(forKey: id) else { return }
        willClose(id)
        if let offered = closing.offered { offered.withdraw(because: reason) } else { closing.pipeline.closeBlocking() }
        hosting.note(.info, "\(closing.entry.name): the database is closed")
    }

    /// All but the default database.
    func closeAll() {
        for id in open.keys { close(id, because: .serverIsStopping) }
        if let offered = registry.system { offered.closeBlocking() } else { system.closeBlocking() }
    }
}
