package import Database
internal import FileSystem
package import GraphModel
internal import QueryEngine
internal import Storage
internal import Synchronization

/// A database that stands alone inside another program, with a server's settings and memory budget.
///
/// Until it serves it has no port, and no file beside its store. It outlives a server that fails to start.
package final class EmbeddedHost: Sendable {
    /// 0 for a service that is off.
    package struct Ports: Sendable {
        package let bolt: Int
        package let http: Int
    }

    private struct Serving {
        var isClaimed: Bool = false
        var server: Server?
    }

    package let database: Database
    private let settings: [(key: String, value: String)]
    private let configuration: Configuration
    private let log: ProcessLog
    /// Works until a server takes over with its own.
    private let changes: ChangeLogKeeper
    /// For a store in memory: takes the files of its server.
    private let scratchPath: Mutex<String?> = Mutex(nil)
    private let isInMemory: Bool
    private let serving: Mutex<Serving> = Mutex(Serving())

    /// Where a program differs from a server, unless it says otherwise.
    private static let defaults: [(key: String, value: String)] = [
        (Settings.backupEnabled.name, "false"), (Settings.secureEnabled.name, "false"),
    ]

    /// A program that asks for no log gets only warnings.
    private static func quietness(_ configuration: Configuration) -> [(key: String, value: String)] {
        let wantsLog =
            configuration.isSet(Settings.logLevel) || configuration.value(Settings.logFile) != nil
            || configuration.isSet(Settings.slowQueryThreshold)
        return wantsLog ? [] : [(Settings.logLevel.name, "warning")]
    }

    /// - Parameter path: nil for a store in memory.
    package init(path: String?, _ own: [(key: String, value: String)]) throws(GraphError) {
        isInMemory = path == nil
        let location = path.map(Configuration.normalized) ?? "memory"
        settings = Self.defaults + Self.quietness(try Self.configuration(own, at: location)) + own
        configuration = try Self.configuration(settings, at: location)
        log = try ProcessLog(configuration, otherwise: .error)
        do throws(GraphError) { database = try Self.open(configuration, isInMemory, log.logger("database")) } catch {
            log.close()
            throw error
        }
        database.context.databases.nameDefault(configuration.value(Settings.databaseName))
        SlowQueryLog.attach(to: database, configuration, log.logger("database"))
        changes = ChangeLogKeeper(database.pipeline, log.logger("database"))
    }

    private static func configuration(_ settings: [(key: String, value: String)], at location: String)
        throws(GraphError) -> Configuration
    {
        if settings.contains(where: { $0.key == Settings.location.name }) {
            throw GraphError(.configuration, "\(Settings.location.name) does not apply here: pass the path instead")
        }
        let overrides = settings + [(Settings.location.name, location)]
        let configuration = try Configuration(file: nil, environment: [:], overrides: overrides)
        guard configuration.value(Settings.mode) == .single else {
            throw GraphError(
                .configuration, "an embedded database cannot join a cluster: run `martlet server`, and connect to it")
        }
        if configuration.value(Settings.standbyOf) != nil { try configuration.requireNoStandby() }
        return configuration
    }

    private static func open(_ configuration: Configuration, _ isInMemory: Bool, _ logger: Logger) throws(GraphError)
        -> Database
    {
        for warning in configuration.warnings { logger.warning("\(warning)") }
        try configuration.prepareStart()
        let memory = MemoryBudget(limit: configuration.memoryBudget)
        var options = Store.Options(configuration)
        options.memory = memory
        options.isReadOnly = configuration.value(Settings.readOnly)
        if isInMemory { options.logRetention = .none }
        let location = configuration.path(Settings.location)
        if !isInMemory, !options.isReadOnly { try Configuration.requireNoMember(at: location) }
        let fileSystem: any FileSystem = isInMemory ? MemoryFileSystem() : try configuration.storeFileSystem()
        let store = try Store.open(isInMemory ? "memory" : location, fileSystem: fileSystem, options: options)
        if let note = store.recoveryNote { logger.info("\(note)") }
        let maySpill = !isInMemory || configuration.value(Settings.spillDirectory) != nil
        let spill: SpillDirectory?
        do throws(GraphError) { spill = maySpill ? try configuration.openSpillDirectory() : nil } catch {
            store.close()
            throw error
        }
        let databaseOptions = Database.Options(configuration)
        let context = ServerContext(memory: memory, databaseOptions)
        let database = Database(try SingleDatabase(store) { logger.warning($0) }, options: databaseOptions, in: context)
        context.serve(budget: memory.limit, followsLimit: configuration.hasDefaultMemoryBudget, spill: spill) {
            logger.warning("\($0)")
        }
        return database
    }

    /// Whether the settings ask for something that is written at the start.
    package var needsPreparation: Bool {
        !database.isReadOnly && (wantsReferenceNode || !AutoIndexSettings(configuration).isEmpty)
    }

    private var wantsReferenceNode: Bool {
        configuration.value(Settings.referenceNode) == .true && database.reservesReferenceNode
    }

    /// After a throw the database is closed.
    @Sendable
    package func prepare() async throws(GraphError) {
        if wantsReferenceNode { await database.createReferenceNode() }
        let indexing = AutoIndexSettings(configuration)
        if indexing.isEmpty { return }
        do throws(GraphError) { try await indexing.apply(to: database) } catch {
            await close()
            throw error
        }
    }

    /// Opens the ports for clients, until ``close()``.
    ///
    /// - Parameter more: settings of the server. The database keeps those with which it was opened.
    package func serve(_ more: [(key: String, value: String)]) async throws(GraphError) -> Ports {
        guard !serving.withLock({ exchange(&$0.isClaimed, with: true) }) else {
            throw GraphError(.configuration, "the database is served already, until it is closed")
        }
        do throws(GraphError) {
            let server = try await startServer(try Self.configuration(settings + more, at: try serverLocation()))
            serving.withLock { $0.server = server }
            changes.close()
            return Ports(bolt: server.boltPort, http: server.httpPort)
        } catch {
            serving.withLock { $0.isClaimed = false }
            throw error
        }
    }

    private func serverLocation() throws(GraphError) -> String {
        guard isInMemory else { return configuration.path(Settings.location) }
        if let known = scratchPath.withLock({ $0 }) { return known + "/graph.db" }
        let made = try translatingErrors(of: ScratchDirectory(for: "server")).path
        scratchPath.withLock { $0 = made }
        return made + "/graph.db"
    }

    private func startServer(_ configuration: Configuration) async throws(GraphError) -> Server {
        let factory: DatabaseFactory = { [pipeline = database.pipeline] configuration, logger throws(GraphError) in
            try await DatabaseFactories.withBackups(borrowing: pipeline, configuration, logger)
        }
        let server = Server(configuration, factory: factory, logger: log.logger("server"))
        var embedding = Server.Embedding()
        embedding.database = database
        embedding.isDatabaseBorrowed = true
        try await server.open(embedding)
        try await server.listen(joins: false)
        do throws(GraphError) { try await server.untilServing() } catch {
            await server.stop()
            throw error
        }
        return server
    }

    /// Call it once, when no other call runs.
    package func close() async {
        await serving.withLock { $0.server.take() }?.stop()
        changes.close()
        await database.close()
        if let path = scratchPath.withLock({ $0 }) { try? POSIXFileSystem().removeTree(path) }
        log.close()
        returnFreeMemory()
    }
}
