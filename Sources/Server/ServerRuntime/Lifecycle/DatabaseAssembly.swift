internal import Backup
public import Database
public import FileSystem
public import GraphModel
public import RESTServer
public import Storage
internal import Transport

/// What a mode brings to a server: where commits go, and its steps in the server's life. Everything but the pipeline
/// may be left out.
public struct DatabaseAssembly: Sendable {
    public typealias Step = @Sendable () async throws(GraphError) -> Void

    public var pipeline: any CommitPipeline
    /// Whether answers carry this member's role and epoch.
    public var isClustered: Bool
    /// What operators can ask of the cluster.
    public var control: (any ClusterControl)?
    var changeCoordinator: CoordinatorChange?
    /// What the other databases of a member take part with, and what ends the process.
    var cluster: (group: MemberGroup, onFailure: @Sendable (GraphError) -> Void)?
    /// What the databases of a standby follow their primary with.
    var standby: (home: StandbyDatabase, setup: StandbyDatabases.Setup)?
    var relays: Relays?
    /// Whether the coordinator in this process takes part in its group; true without one.
    var coordinatorCounts: @Sendable () -> Bool = { true }
    var watchdog: Watchdog?
    /// Where others reach the backup service of a server that is no ordinary member.
    var backupAddress: String?
    /// Lets the backup service serve all databases.
    var offerForBackups: @Sendable (BackupService.Databases) -> Void = { _ in }
    /// The HTTP server listens at this host and port: a cluster tells its members. It answers already, with what the
    /// pipeline's status says.
    public var httpIsListening: @Sendable (_ host: String, _ port: Int) async throws(GraphError) -> Void = { _, _ in }
    /// Clients reach this server for Bolt at this address from now on; empty: not any more. A cluster tells its members.
    public var boltIsListening: @Sendable (_ address: String) -> Void = { _ in }
    /// Returns once the database serves; the `ready` line waits for it.
    public var untilServing: Step = {}
    /// Returns an error when this member must not go on, a failed sync for instance: the process ends with code 1. Nil
    /// when it never says so.
    public var untilFailure: @Sendable () async -> GraphError? = { nil }
    /// The server drains but still answers: a master hands over, so that writes under way find the new one.
    public var beforeListenerCloses: Step = {}
    /// After the pipeline is closed: the rest of what the factory started.
    public var afterClose: Step = {}

    public init(_ pipeline: any CommitPipeline, isClustered: Bool = false) {
        self.pipeline = pipeline
        self.isClustered = isClustered
    }
}

/// Opens what a configuration names. Throws with the key that has to change.
public typealias DatabaseFactory =
    @Sendable (_ configuration: Configuration, _ logger: Logger) async throws(GraphError) -> DatabaseAssembly

/// The factories by mode.
public enum DatabaseFactories {
    /// The one that `org.neo4j.server.database.mode` names.
    public static let configured: DatabaseFactory = { configuration, logger throws(GraphError) in
        if let record = try configuration.standbyRecord() { return try await standby(record, configuration, logger) }
        try completePromotion(configuration, logger)
        switch configuration.value(Settings.mode) {
        case .single: return try await single(configuration, logger)
        case .ha:
            return try await clustered(configuration, logger)
        }
    }

    /// A database that stands alone.
    public static let single: DatabaseFactory = { configuration, logger throws(GraphError) in
        var options = Store.Options(configuration)
        options.isReadOnly = configuration.value(Settings.readOnly)
        let store = try openStore(configuration, options, logger)
        let database = try SingleDatabase(store) { logger.warning($0) }
        return try await withBackups(database, configuration, logger)
    }

    /// Adds the backup service to a database that stands alone. After a throw the database is closed.
    package static func withBackups(_ pipeline: any CommitPipeline, _ configuration: Configuration, _ logger: Logger)
        async throws(GraphError) -> DatabaseAssembly
    {
        do throws(GraphError) { return try await withBackups(borrowing: pipeline, configuration, logger) } catch {
            await pipeline.close()
            throw error
        }
    }

    /// The same for a database that stays open after a throw.
    static func withBackups(borrowing pipeline: any CommitPipeline, _ configuration: Configuration, _ logger: Logger)
        async throws(GraphError) -> DatabaseAssembly
    {
        var assembly = DatabaseAssembly(pipeline)
        let backup = try await BackupAssembly.start(
            configuration, clusterName: nil, security: try PeerSecurity.ofSingleServer(configuration, logger),
            pipeline: pipeline, logger)
        guard let backup else { return assembly }
        assembly.backupAddress = backup.address
        assembly.offerForBackups = { backup.offer($0) }
        // Whoever is in the middle of a backup holds the store: it ends before the store closes.
        assembly.beforeListenerCloses = { await backup.close() }
        return assembly
    }
}

extension Store.Options {
    /// What the configuration says about the store, whatever the mode.
    public init(_ configuration: Configuration) {
        self.init()
        checkpointByteCount = min(
            Int(clamping: configuration.value(Settings.checkpointThreshold)), configuration.memoryBudget / 8)
        memory = configuration.memory
        logHolds = configuration.logHolds
        checkpointInterval = configuration.value(Settings.checkpointInterval)
        createsReferenceNode = configuration.value(Settings.referenceNode) == .true
        defersReferenceNode = configuration.value(Settings.referenceNode) == .auto
        reserveByteCount = configuration.value(Settings.diskReserve).map { Int($0) }
        scrubInterval = configuration.value(Settings.scrubInterval)
        logRotationByteCount = configuration.value(Settings.logRotation)
        logRetention = configuration.value(Settings.logRetention)
        changeRetention.age = configuration.value(Settings.changeAge)
        changeRetention.byteCount = configuration.value(Settings.changeSize)
    }
}

/// Opens the store at the configured place and logs what opening found.
public func openStore(
    _ configuration: Configuration, _ options: Store.Options, _ logger: Logger
) throws(GraphError) -> Store {
    let directory = configuration.path(Settings.location)
    let fileSystem = try configuration.storeFileSystem()
    let store: Store
    do throws(GraphError) {
        store = try Store.open(directory, fileSystem: fileSystem, options: options)
    } catch {
        throw GraphError(error.code, "\(Settings.location.name)=\(directory): \(error.message)")
    }
    if let note = store.recoveryNote { logger.warning("\(note)") }
    logger.info(
        "store open",
        metadata: [
            "directory": "\(directory)", "store_id": "\(store.storeID)",
            "tx": "\(store.applied.transactionID.rawValue)",
            "nodes": "\(store.nodeCount)", "relationships": "\(store.relationshipCount)",
        ])
    return store
}
