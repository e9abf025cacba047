internal import Backup
internal import Database
internal import FileSystem
internal import GraphModel
internal import QueryEngine
internal import Storage

/// Sets a server up for databases beside its default one, as its configuration says.
struct SeveralDatabases {
    private let configuration: Configuration
    private let logger: Logger
    private let layout: InstallationLayout
    private let disk: POSIXFileSystem = POSIXFileSystem()
    /// Whether this start creates the default store.
    private let isNew: Bool

    /// Call it before the default store is opened. Throws `.configuration` after a restore that has not ended.
    ///
    /// - Parameter opensStore: false where a program has opened the store by itself.
    init(_ configuration: Configuration, opensStore: Bool, _ logger: Logger) throws(GraphError) {
        self.configuration = configuration
        self.logger = logger
        layout = InstallationLayout(location: configuration.path(Settings.location))
        isNew = opensStore && !StoreSearch.holdsStore(layout.location)
        guard disk.exists(layout.restoringDirectory) else { return }
        throw GraphError(
            .configuration,
            "\(layout.restoringDirectory) is there: a restore of all databases runs, or was interrupted. Let it end, or repeat it with --force"
        )
    }

    /// Opens the other databases. Returns nil for a cluster that a program has put together by itself.
    ///
    /// - Parameter standbys: serves the standbys of this server from now on.
    func open(beside database: Database, _ assembly: DatabaseAssembly, _ standbys: StandbyService) throws(GraphError)
        -> (any ServerDatabases)?
    {
        let registry = database.context.databases
        var others: (any ServerDatabases)?
        var isBornAlone = false
        var policy = DatabasePolicy()
        policy.edition = configuration.value(Settings.edition)
        policy.countMaximum = configuration.value(Settings.databaseLimit)
        policy.keepTime = configuration.value(Settings.droppedKeepTime)
        if let cluster = assembly.cluster {
            policy.primaryCount = configuration.value(Settings.primaryCount)
            policy.secondaryCount = configuration.value(Settings.secondaryCount)
            policy.primaryCountMinimum = max(
                configuration.value(Settings.syncSetMinimum), configuration.value(Settings.commitZones))
            policy.refusal = refusal(hasBegunWithCommands: false)
            if refusal(hasBegunWithCommands: true) == nil { registry.allowCommandsInNewCluster() }
            others = try MemberDatabases(
                beside: database, in: cluster.group, directories(beside: database, isReadOnly: false), hosting,
                onFailure: cluster.onFailure)
        } else if let (home, setup) = assembly.standby {
            // Its commands are refused as any write is, with the address of the primary.
            policy.refusal = nil
            others = try StandbyDatabases(
                beside: database, home, setup, directories(beside: database, isReadOnly: false), hosting)
        } else if !assembly.isClustered {
            let store = try database.pipeline.readableStore()
            if isNew {
                try translatingErrors(of: layout.allowDatabases(beside: store.storeID, alsoInCluster: false, disk))
            }
            isBornAlone = layout.storeThatAllowsDatabases(inCluster: false, disk) == store.storeID
            policy.refusal = refusal(hasBegunWithCommands: isBornAlone)
            others = try StandaloneDatabases(
                beside: database, directories(beside: database, isReadOnly: store.options.isReadOnly), hosting)
        }
        registry.policy = policy
        var offered = Self.forBackups(registry)
        offered.hasBegunWithDatabases = { [isBornAlone] in
            isBornAlone || registry.ofMember?.allowsCommands == true
                || registry.ofStandby?.status.primary?.allowsDatabases == true
        }
        standbys.serve(
            database, asksForLogin: configuration.value(Settings.authEnabled),
            allowsDatabases: offered.hasBegunWithDatabases)
        offered.acceptStandby = { channel throws(GraphError) in try standbys.accept(channel) }
        assembly.offerForBackups(offered)
        return others
    }

    private func directories(beside database: Database, isReadOnly: Bool) throws(GraphError) -> DatabaseDirectories {
        var options = Store.Options(configuration)
        options.memory = database.context.memory
        options.isReadOnly = isReadOnly
        return DatabaseDirectories(
            beside: layout.location, fileSystem: try configuration.storeFileSystem(), options: options)
    }

    // MARK: Who may create databases

    private func refusal(hasBegunWithCommands: Bool) -> String? {
        let key = Settings.databaseCommands.name
        let isAllowed = configuration.value(Settings.databaseCommands)
        if isAllowed == false { return "\(key)=false keeps the databases of this server as they are" }
        if Store.exists(layout.path(of: .system)) { return nil }
        if disk.isMountPoint(layout.location) {
            return
                "\(layout.location) is a mount point, and other databases would lie outside of its volume. Mount that one directory higher"
        }
        if isAllowed == true || hasBegunWithCommands { return nil }
        return
            "this installation has begun with one database. Some applications keep their data there because of this refusal, and would miss it. If yours do not, set \(key)=true and restart"
    }

    // MARK: For opening and closing

    private var hosting: DatabaseHosting {
        var hosting = DatabaseHosting()
        hosting.note = { [logger] in logger.note($0, $1) }
        hosting.attend = { [logger] pipeline in
            let changes = ChangeLogKeeper(pipeline, logger)
            return { changes.close() }
        }
        hosting.isReadOnlyBySetting = { [closed = configuration.readOnlyDatabases] in closed.contains($0) }
        let seeds = Seeds(importDirectory: configuration.path(Settings.importDirectory), logger: logger)
        hosting.locateSeed = { address throws(GraphError) in try seeds.locate(address) }
        hosting.verifySeed = { source throws(GraphError) in try seeds.verify(source) }
        hosting.copySeed = { source, target throws(GraphError) in try seeds.copy(source, to: target) }
        return hosting
    }

    // MARK: For backups

    private static func forBackups(_ registry: DatabaseRegistry) -> BackupService.Databases {
        BackupService.Databases { id in
            guard registry.ofMember?.hasStore(of: id) == false, let entry = registry.catalog[id], entry.holdsName
            else { return nil }
            return registry.holder(of: entry.name)
        } member: { id in
            if registry.ofStandby != nil, let followed = registry.all.first(where: { $0.id == id }) {
                return BackupService.Member(followed.pipeline.status)
            }
            guard let member = registry.ofMember else { return BackupService.Member(role: .master) }
            return member.status(of: id).map { BackupService.Member($0) } ?? BackupService.Member(role: .pending)
        } list: {
            let named = registry.listed.map(\.entry).filter { entry in
                entry.id == .system ? registry.system != nil : entry.id == .default || entry.holdsName
            }
            return named.filter { $0.state != .creating }.map { ServedDatabase($0.id, name: $0.name) }
        } store: { id throws(GraphError) in
            if let store = try registry.ofMember?.store(of: id) { return store }
            let entry = registry.catalog[id].flatMap { $0.holdsName ? $0 : nil }
            guard let name = id == .system ? DatabaseName.system : entry?.name,
                case let database = try registry.resolve(name),
                database.id == id
            else { throw GraphError(.databaseNotFound, "the server has no database with the id \(id.rawValue)") }
            return try database.pipeline.readableStore()
        }
    }
}
