package import RESTServer
package import QueryEngine
internal import Authentication
internal import BoltServer
public import Database
public import FileSystem
public import GraphModel
internal import Synchronization
internal import Transport

/// One server process: a database, and the front ends over it. Started once and stopped once, but it starts again
/// when it changes between primary and standby.
public final class Server: Sendable {
    /// As it was at the start.
    let configuration: Configuration
    /// As it was read last, and with what clients have changed since.
    let latestConfiguration: Mutex<(read: Configuration, changed: Configuration)>
    private let factory: DatabaseFactory
    let logger: Logger
    private let parts = Mutex<Parts?>(nil)
    private let hasConsideredRestore: Atomic<Bool> = Atomic(false)

    private struct Parts: Sendable {
        let assembly: DatabaseAssembly
        let security: ServerSecurity
        let database: Database
        let isDatabaseBorrowed: Bool
        /// Has the other databases.
        let others: (any ServerDatabases)?
        let standbys: StandbyService
        let stepDown: StepDown
        let authenticator: Authenticator?
        let http: RESTService
        let resources: ResourceWatch
        let changes: ChangeLogKeeper
        let requestLog: RotatingFile?
        var bolt: BoltService?
        var agentCheck: AgentCheck?
    }

    public init(
        _ configuration: Configuration, factory: @escaping DatabaseFactory = DatabaseFactories.configured,
        logger: Logger
    ) {
        self.configuration = configuration
        latestConfiguration = Mutex((configuration, configuration))
        self.factory = factory
        self.logger = logger
    }

    /// The database; nil while the server is not started.
    public var database: Database? { parts.withLock { $0?.database } }
    /// The port of the HTTP server; 0 while it does not listen.
    public var httpPort: Int { parts.withLock { $0?.http.port } ?? 0 }
    /// The port of HTTPS; 0 while there is none.
    public var securePort: Int { parts.withLock { $0?.http.securePort } ?? 0 }
    /// The port of Bolt; 0 while there is none.
    public var boltPort: Int { parts.withLock { $0?.bolt?.port } ?? 0 }
    /// The port of the agent check; 0 while there is none.
    public var agentCheckPort: Int { parts.withLock { $0?.agentCheck?.port } ?? 0 }

    // MARK: Starting

    /// Opens the database and listens. After a throw nothing is left open. The error names the key that has to change.
    public func start() async throws(GraphError) { try await start(Embedding()) }

    func start(_ embedding: Embedding) async throws(GraphError) {
        try await open(embedding)
        try await listen(joins: true)
    }

    /// What a program brings to a server that runs inside it.
    package struct Embedding: Sendable {
        package var extensions = ExtensionCatalog.empty
        package var routes: [CustomRoute] = []
        /// One that is open already. It keeps its options.
        package var database: Database?
        /// Whether the program closes that one, and has given it its memory budget.
        var isDatabaseBorrowed: Bool = false
        /// Has the server stopped and started again. Only a process that is nothing but this server can, and be a standby.
        var restart: (@Sendable () -> Void)?
        /// Whether this start is the result of that.
        var hasChangedSides: Bool = false

        package init() {}
    }

    /// Opens the database, with no port for clients. A member does not join its cluster yet.
    package func open(_ embedding: Embedding) async throws(GraphError) {
        for warning in configuration.warnings { logger.warning("\(warning)") }
        if configuration.value(Settings.dumpsConfiguration) {
            for line in configuration.dump.split(separator: "\n") { logger.info("\(line)") }
        }
        try configuration.prepareStart()
        if let risk = configuration.image?.risk(toStoreAt: configuration.path(Settings.location)) {
            logger.warning("\(risk)")
        }
        if embedding.restart == nil { try configuration.requireNoStandby() }
        if embedding.database == nil { try await restoreAtFirstStart() }
        let standbys = StandbyService(
            beside: configuration.path(Settings.location), keeping: configuration.value(Settings.standbyKeepSize)
        ) { [logger] in logger.note($0, $1) }
        var forStores = configuration
        forStores.logHolds = standbys.holds
        forStores.hasChangedSides = embedding.hasChangedSides
        let several = try SeveralDatabases(forStores, opensStore: embedding.database == nil, logger)
        let spill = embedding.isDatabaseBorrowed ? nil : try configuration.openSpillDirectory()
        if !embedding.isDatabaseBorrowed { MemorySetup(configuration: configuration, logger: logger).run() }
        let requestLog = try openRequestLog()
        let security: ServerSecurity
        do throws(GraphError) { security = try ServerSecurity(configuration, logger) } catch {
            requestLog?.close()
            throw error
        }
        var assembly: DatabaseAssembly
        let memory = embedding.database?.context.memory ?? MemoryBudget(limit: configuration.memoryBudget)
        forStores.memory = memory
        do throws(GraphError) { assembly = try await factory(forStores, logger) } catch {
            security.close()
            requestLog?.close()
            throw error
        }
        if let restart = embedding.restart { assembly.standby?.setup.onPromotion = restart }
        let database = makeDatabase(assembly, embedding, security, memory)
        if !embedding.isDatabaseBorrowed {
            database.context.serve(
                budget: configuration.memoryBudget, followsLimit: configuration.hasDefaultMemoryBudget, spill: spill
            ) { [logger] in logger.warning("\($0)") }
        }
        SlowQueryLog.attach(to: database, configuration, logger)
        let others: (any ServerDatabases)?
        do throws(GraphError) { others = try several.open(beside: database, assembly, standbys) } catch {
            await attempt("stopping", assembly.beforeListenerCloses)
            if !embedding.isDatabaseBorrowed { await database.close() }
            await attempt("stopping", assembly.afterClose)
            security.close()
            requestLog?.close()
            throw error
        }
        let resources = ResourceWatch(directory: configuration.path(Settings.location), logger)
        security.guardDatabases(database.context.databases, in: assembly.cluster?.group)
        let authenticator = security.makeAuthenticator(database)
        var options = httpOptions(assembly, security, authenticator, resources, requestLog)
        options.isStarting = security.isStarting(database)
        options.routes = embedding.routes
        options.standbys = standbys
        let stepDown = StepDown(
            database, in: assembly.cluster?.group, standbys, restart: embedding.restart, configuration, logger)
        stepDown.watchFormerPrimary(ownAddress: assembly.backupAddress)
        options.stepDown = { request throws(GraphError) in try await stepDown.carryOut(request) }
        let http = RESTService(
            database, options: options,
            control: assembly.control, logger: logger)
        parts.withLock {
            $0 = Parts(
                assembly: assembly, security: security, database: database,
                isDatabaseBorrowed: embedding.isDatabaseBorrowed, others: others, standbys: standbys,
                stepDown: stepDown,
                authenticator: authenticator, http: http,
                resources: resources,
                changes: ChangeLogKeeper(assembly.pipeline, logger), requestLog: requestLog)
        }
        security.recordStart()
    }

    /// Only the first call does anything.
    func restoreAtFirstStart() async throws(GraphError) {
        if hasConsideredRestore.exchange(true, ordering: .relaxed) { return }
        guard let restore = FirstRestore(configuration, logger) else { return }
        try configuration.prepareStart()
        try await restore.run()
    }

    private func makeDatabase(
        _ assembly: DatabaseAssembly, _ embedding: Embedding, _ security: ServerSecurity, _ memory: MemoryBudget
    ) -> Database {
        var options = Database.Options(configuration)
        options.operations.extensions = embedding.extensions
        let database =
            embedding.database
            ?? Database(assembly.pipeline, options: options, in: ServerContext(memory: memory, options))
        database.context.databases.nameDefault(configuration.value(Settings.databaseName))
        database.change { options in
            security.complete(&options)
            options.settings = configuration.descriptions
            if assembly.isClustered, let id = configuration.value(Settings.serverID) { options.serverName = "\(id)" }
            options.operations.changeSetting = { [weak self] key, text, client throws(GraphError) in
                try self?.changeSetting(key, to: text, for: client)
            }
        }
        return database
    }

    /// Joins the cluster before listening. The other members learn the HTTP port only if the configuration names it.
    package func join() async throws(GraphError) {
        let port = configuration.isSet(Settings.webPort) ? configuration.value(Settings.webPort) : 0
        try await parts.withLock { $0?.assembly }?.httpIsListening(configuration.value(Settings.webAddress), port)
    }

    /// Opens the ports for clients. After a throw the server is stopped.
    package func listen(joins: Bool) async throws(GraphError) {
        guard let open = parts.withLock({ $0 }), open.http.port == 0 else {
            throw GraphError(.unavailable, "the database is closed, or is served already")
        }
        let (assembly, database, http) = (open.assembly, open.database, open.http)
        do throws(GraphError) {
            let port = try await listen(http)
            let host = configuration.value(Settings.webAddress)
            warnWhenOpen(host)
            HealthTool.leaveAddress(host: host, port: port, in: configuration.image)
            logger.info("HTTP listens", metadata: ["address": "\(host):\(port)"])
            let certificate = try await listenSecurely(http)
            if let certificate {
                open.security.certificates.add("clients") { certificate.certificateEnds }
                let address = configuration.announced(HostPort(host: host, port: http.securePort))
                database.change { $0.operations.httpsAddress = address.description }
            }
            let ownOfBolt = self.certificate(of: .bolt)?.server
            if let ownOfBolt { open.security.certificates.add("bolt") { ownOfBolt.certificateEnds } }
            let bolt = try await listenForBolt(
                database, http, ownOfBolt ?? certificate, open.authenticator, open.security.audit, assembly.relays)
            parts.withLock { $0?.bolt = bolt }
            if let agentPort = configuration.value(Settings.agentCheckPort) {
                try await startAgentCheck(HostPort(host: host, port: agentPort), database, http, open.security)
            }
            if joins { try await assembly.httpIsListening(host, port) }
            if let bolt {
                database.boltAddress = bolt.address
                assembly.boltIsListening(bolt.address)
            }
        } catch {
            await stop()
            throw error
        }
    }

    private func httpOptions(
        _ assembly: DatabaseAssembly, _ security: ServerSecurity, _ authenticator: Authenticator?,
        _ resources: ResourceWatch, _ requestLog: RotatingFile?
    ) -> RESTService.Options {
        var options = RESTService.Options(configuration, isClustered: assembly.isClustered)
        options.authenticator = authenticator
        options.rules = security.rules
        options.changeCoordinator = assembly.changeCoordinator
        options.relays = assembly.relays
        options.coordinatorCounts = assembly.coordinatorCounts
        options.audit = security.audit
        options.certificateEnds = { [certificates = security.certificates] in certificates.ends }
        options.resourceUsage = { resources.usage }
        if let requestLog { options.logRequest = { requestLog.write($0) } }
        options.logsAgents = configuration.value(Settings.requestLogFormat) == .combined
        return options
    }

    /// nil when requests are not logged.
    private func openRequestLog() throws(GraphError) -> RotatingFile? {
        guard configuration.value(Settings.requestLogEnabled) else { return nil }
        return try configuration.openLog(
            configuration.path(Settings.requestLogFile) ?? configuration.logDirectory + "/http.log",
            Settings.requestLogFile.name, period: configuration.value(Settings.requestLogPeriod))
    }

    /// Notes a change in the audit log.
    func recordChange(_ what: String, by client: QueryOrigin?) {
        parts.withLock { $0?.security.audit }?.record(
            .change, client?.user ?? "", client?.clientAddress ?? "", nil, what,
            impersonator: client?.access.impersonator)
    }

    /// Goes on in a new file if somebody has renamed the present one.
    func reopenRequestLog() { parts.withLock { $0?.requestLog }?.reopen() }

    private func listen(_ http: RESTService) async throws(GraphError) -> Int {
        do throws(GraphError) { return try await http.start() } catch {
            throw GraphError(error.code, "\(Settings.webAddress.name), \(Settings.webPort.name): \(error.message)")
        }
    }

    private func startAgentCheck(
        _ address: HostPort, _ database: Database, _ http: RESTService, _ security: ServerSecurity
    )
        async throws(GraphError)
    {
        let isStarting = security.isStarting(database)
        let check = try await AgentCheck.start(on: address) { [weak database, weak http] in
            guard let database, let http, !isStarting() else { return "down\n" }
            return AgentReport.line(database.status, isDraining: http.isDraining)
        }
        parts.withLock { $0?.agentCheck = check }
        logger.info("agent check listens", metadata: ["address": "\(address.host):\(check.port)"])
    }

    private func warnWhenOpen(_ host: String) {
        if configuration.value(Settings.authEnabled) { return }
        let isReachable = !["127.0.0.1", "::1", "localhost"].contains(host)
        logger.warning(
            isReachable
                ? "\(Settings.webAddress.name)=\(host): reachable from other machines, and nobody is asked for a password; \(Settings.authEnabled.name)=true changes that"
                : "nobody is asked for a password: \(Settings.authEnabled.name)=true changes that")
    }

    /// Returns once the database serves.
    public func untilServing() async throws(GraphError) {
        guard let parts = parts.withLock({ $0 }) else { return }
        try await parts.assembly.untilServing()
        let databases = parts.database.context.databases
        await databases.ofMember?.untilStarted()
        while databases.awaitsAccounts, !Task.isCancelled { try? await Task.sleep(nanoseconds: 10_000_000) }
        // A standby has the users of its primary.
        if configuration.value(Settings.authEnabled), databases.ofStandby == nil { try await makeFirstUser(parts) }
        if let warning = databases.accessWarning { logger.warning("\(warning)") }
        let settings = AutoIndexSettings(configuration)
        if settings.isEmpty || parts.database.isReadOnly { return }
        do throws(GraphError) { try await settings.apply(to: parts.database) } catch {
            // Alone nobody else can be the reason. In a cluster the master may be on its way, or read-only.
            guard error.isRetryable || error.code == .readOnly, parts.assembly.isClustered else { throw error }
            logger.warning("automatic indexes stay as they are in the database until the next start: \(error.message)")
        }
    }

    /// In a cluster this may have to wait for the master.
    private func makeFirstUser(_ parts: Parts) async throws(GraphError) {
        while true {
            do throws(GraphError) {
                return try await FirstUser.make(
                    in: parts.database.context.databases.administering(), configuration, parts.security.passwords,
                    logger)
            } catch {
                guard error.isRetryable, parts.assembly.isClustered, !Task.isCancelled else { throw error }
                logger.warning("there is no user yet, and nobody can log in: \(error.message)")
            }
            try? await Task.sleep(nanoseconds: 1_000_000_000)
        }
    }

    /// Returns when the database cannot go on and the process should end; nil when it never says so.
    package func untilFailure() async -> GraphError? {
        guard let parts = parts.withLock({ $0 }) else { return nil }
        return await parts.assembly.untilFailure()
    }

    /// nil unless it is a member.
    var watchdog: Watchdog? { parts.withLock { $0?.assembly.watchdog } }

    func logStopping(_ signal: String) { logger.info("stopping", metadata: ["signal": "\(signal)"]) }

    /// `ready http://127.0.0.1:7474/ mode=SINGLE store=/var/lib/martlet/graph.db`: what scripts wait for.
    public var readyLine: String {
        let host = configuration.value(Settings.webAddress)
        let bracketed = host.contains(":") ? "[\(host)]" : host
        let mode = configuration.value(Settings.mode).rawValue
        return "ready http://\(bracketed):\(httpPort)/ mode=\(mode) store=\(configuration.path(Settings.location))"
    }

    // MARK: Stopping

    /// Drains, finishes what is under way, closes. Status says that this server is not available from the first moment
    /// on. Safe to call more than once.
    public func stop() async { await stop(waitsForLoadBalancers: true) }

    /// - Parameter waitsForLoadBalancers: false where all servers of a side start again at once, so that there is no other.
    func stop(waitsForLoadBalancers: Bool) async {
        let taken = parts.withLock { parts in
            defer { parts = nil }
            return parts
        }
        guard let taken else { return }
        taken.stepDown.close()
        taken.http.drain()
        taken.assembly.boltIsListening("")
        taken.bolt?.drain()
        let delay = configuration.value(Settings.drainDelay)
        if waitsForLoadBalancers, delay.rawValue > 0, taken.http.port != 0 {
            logger.info("draining", metadata: ["delay": "\(delay)"])
            try? await Task.sleep(nanoseconds: delay.rawValue * 1_000_000)
        }
        await attempt("handing over", taken.assembly.beforeListenerCloses)
        let limit = configuration.value(Settings.stopLimit)
        async let boltStops: Void? = taken.bolt?.stop(limit: limit)
        await taken.http.stop(limit: limit)
        await boltStops
        await taken.agentCheck?.close()
        taken.standbys.close()
        taken.others?.close()
        if !taken.isDatabaseBorrowed { await taken.database.close() }
        taken.changes.close()
        await attempt("stopping", taken.assembly.afterClose)
        taken.security.close()
        taken.resources.close()
        taken.requestLog?.close()
        logger.info("stopped")
    }

    private func attempt(_ what: String, _ step: DatabaseAssembly.Step) async {
        do throws(GraphError) { try await step() } catch { logger.error("\(what): \(error.message)") }
    }
}
