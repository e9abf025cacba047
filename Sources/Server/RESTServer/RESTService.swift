package import Authentication
public import Database
public import FileSystem
public import GraphModel
internal import HTTPServer
internal import NIOCore
internal import NIOPosix
package import Security
internal import QueryEngine
internal import Synchronization
public import Transport

/// The HTTP front end of a server: the REST API of the manual, status for load balancers, metrics.
///
/// A request is read, answered and written on the event loop of its connection; what touches the graph runs on the
/// database's query threads, but for one entity by its id; status is answered from memory.
public final class RESTService: Sendable {
    public struct Options: Sendable {
        public var host = "127.0.0.1"
        /// 0 is chosen by the kernel.
        public var port = 7474
        /// Longest request body.
        public var bodyByteCountMaximum = 64 << 20
        /// Connections without a request for so long are closed.
        public var idleTimeout: Milliseconds = 300_000
        /// Most jobs of one batch.
        public var batchJobCountMaximum = 100_000
        /// How long a transaction may be left open without a request, and how many may be open at once.
        public var transactionTimeout: Milliseconds = 60_000
        public var openTransactionCountMaximum = 1000
        /// Whether the API describes itself in WADL, too.
        public var generatesWADL = false
        /// Whether the Query API gives 400 to every error that is not the server's own, as Neo4j does.
        package var queryAPIHasNeo4jStatuses = false
        /// The settings of this server, for whoever asks the management; secrets left out.
        public var configuration: [(name: String, description: String, value: String?)] = []
        /// What clients may keep open of paged traversals.
        public var pagedTraversals = PagedTraversalLimits()
        /// Fetches what a script's `loadGraphML` names, or throws `.scriptFailure` when that is not allowed or not there.
        public typealias DocumentLoader = @Sendable (_ address: String) async throws(GraphError) -> [UInt8]
        /// nil: scripts may load nothing.
        public var loadDocument: DocumentLoader?
        /// Origins of web pages that may change something here, beside this server's own: `https://app.example.com`,
        /// `null` for pages without one, `*` for all.
        public var allowedOrigins: [String] = []
        /// Those whose pages may read answers, in the same form.
        package var corsOrigins: [String] = []
        /// Whether answers carry this member's role and epoch.
        public var isClustered = false
        /// Knows the users; nil while authentication is off.
        package var authenticator: Authenticator?
        package var changeCoordinator: CoordinatorChange?
        /// nil for a server that stands alone.
        package var relays: Relays?
        /// Knows the standbys that follow this server.
        package var standbys: StandbyService?
        package var stepDown: StepDownHandler?
        /// What is closed to some, whatever the users may do.
        package var rules: [AccessRule] = []
        package var audit: AuditLog?
        /// Whether other machines get only health checks over plain HTTP.
        package var requiresHTTPS: Bool = false
        /// For `/metrics`, by what the certificates are used for; called on event loops.
        package var certificateEnds: @Sendable () -> [String: CertificateEnds] = { [:] }
        package var routes: [CustomRoute] = []
        /// For each port; 0 is no limit.
        package var connectionCountMaximum = 0
        /// Gets a line for each request, in the Common Log Format; nil: nobody does.
        public var logRequest: (@Sendable (String) -> Void)?
        /// Whether these lines also have the page that led to the request, and the client's program.
        public var logsAgents = false
        /// What the process uses, for `/metrics`; called on event loops. nil where it is not known.
        public var resourceUsage: @Sendable () -> ResourceUsage? = { nil }
        /// Whether there is no user yet who could log in, or further databases have not started. Load balancers are told to
        /// send nobody then.
        package var isStarting: @Sendable () -> Bool = { false }
        /// Whether the coordinator in this process takes part in its group; true without one.
        package var coordinatorCounts: @Sendable () -> Bool = { true }
        /// The name that a load balancer's check may ask for.
        package var installation: String?
        /// Consoles of the web administration that are on.
        public var consoleEngines = ConsoleEngine.allCases
        /// Where the history of this server's activity outlasts a restart; nil: nowhere.
        public var activityFile: ActivityFile?
        public init() {}
    }

    /// A console, as the manual's configuration calls it: `shell` is that for Cypher.
    public enum ConsoleEngine: String, Sendable, CaseIterable { case gremlin, shell }

    /// A file of some tens of kilobytes. Its directory is made if it is missing.
    public struct ActivityFile: Sendable {
        let fileSystem: any FileSystem
        let path: String

        public init(_ path: String, fileSystem: any FileSystem = POSIXFileSystem()) {
            self.path = path
            self.fileSystem = fileSystem
        }
    }

    /// The default one. Paths below `/db/{name}` may name any other of its server.
    let database: Database
    let options: Options
    let logger: Logger
    let table: RouteTable
    let metrics: RequestMetrics
    let dateHeader = DateHeader()
    let originGuard: OriginGuard
    let sharing: CrossOriginSharing
    let access: RequestAccess
    let discovery: DiscoveryDocument
    private let draining: DrainingFlag
    let underWay = RequestsUnderWay()
    private let openTransactions: OpenTransactions
    private let activity: ActivityRecorder
    private let state = Mutex(State())

    private struct State {
        var plain: HTTPListener?
        var secure: HTTPListener?
    }

    /// On its own so that routes can look at it without holding the service.
    private final class DrainingFlag: Sendable {
        let value = Atomic<Bool>(false)
        /// When that began, on the monotonic clock; 0 before.
        let start = Atomic<UInt64>(0)
        /// Whether the server goes as soon as nothing is under way.
        let isLast = Atomic<Bool>(false)
    }

    /// How long after the beginning of the end load balancers may still send work because they have not asked again.
    package static let noticeNanoseconds: UInt64 = 2_000_000_000

    public init(
        _ database: Database, options: Options = Options(), control: (any ClusterControl)? = nil, logger: Logger
    ) {
        self.database = database
        self.options = options
        self.logger = logger
        discovery = DiscoveryDocument(edition: database.context.databases.policy.edition.rawValue)
        sharing = CrossOriginSharing(origins: WebOrigins(options.corsOrigins))
        originGuard = OriginGuard(allowed: options.allowedOrigins)
        access = RequestAccess(
            options.authenticator, rules: options.rules, audit: options.audit, databases: database.context.databases)
        let draining = DrainingFlag()
        self.draining = draining
        let isDraining: @Sendable () -> Bool = { draining.value.load(ordering: .relaxed) }
        var table = RouteTable()
        RootRoutes(document: discovery).add(to: &table)
        NodeRoutes().add(to: &table)
        RelationshipRoutes().add(to: &table)
        PropertyRoutes().add(to: &table)
        IndexRoutes(database: database).add(to: &table)
        AutoIndexRoutes(database: database).add(to: &table)
        let cypher = CypherRoutes(database: database, loadDocument: options.loadDocument)
        cypher.add(to: &table)
        LabelRoutes(database: database).add(to: &table)
        SchemaRoutes().add(to: &table)
        TraversalRoutes(database: database).add(to: &table)
        PathRoutes(database: database).add(to: &table)
        let traversals = PagedTraversals(options.pagedTraversals, in: database.context.memory)
        PagedTraversalRoutes(database: database, traversals: traversals).add(to: &table)
        BatchRoutes(
            database: database, jobCountMaximum: options.batchJobCountMaximum, table: table, access: access
        ).add(to: &table)
        openTransactions = OpenTransactions(
            OpenTransactions.Limits(
                timeout: options.transactionTimeout, countMaximum: options.openTransactionCountMaximum))
        TransactionRoutes(open: openTransactions).add(to: &table)
        QueryRoutes(open: openTransactions, access: access, hasNeo4jStatuses: options.queryAPIHasNeo4jStatuses).add(
            to: &table)
        ExportRoutes().add(to: &table)
        ChangeRoutes(access: access, isDraining: isDraining).add(to: &table)
        UpsertRoutes().add(to: &table)
        let claims = ClaimRoutes()
        claims.add(to: &table)
        let progress = StartupProgress(
            database.context.databases, isStarting: options.isStarting, coordinatorCounts: options.coordinatorCounts)
        StatusRoutes(
            database: database, control: control, isDraining: isDraining, isStarting: options.isStarting,
            asksForLogin: options.authenticator != nil, installation: options.installation, progress: progress,
            claims: claims, standbys: options.standbys
        ).add(to: &table)
        let page = MetricsPage(
            database: database, openTransactions: openTransactions, isDraining: isDraining,
            resourceUsage: options.resourceUsage, certificateEnds: options.certificateEnds, standbys: options.standbys)
        let requests = MetricsBox()
        let metricsPage = Handler.own { _ in
            Answer(.ok, .prometheus, .bytes(Array(page.text(requests.metrics).utf8)))
        }
        let beans = ManagementBeans(
            database: database, control: control, configuration: options.configuration)
        ManagementRoutes(database: database, beans: beans).add(to: &table)
        beans.offerToQueries()
        CoordinatorRoutes(change: options.changeCoordinator).add(to: &table)
        ModeRoutes(database: database).add(to: &table)
        StandbyRoutes(database: database, service: options.standbys, stepDown: options.stepDown).add(to: &table)
        UserRoutes(database: database).add(to: &table)
        LoginRoutes(
            providers: options.authenticator?.providers ?? Providers(), isRequired: options.authenticator != nil
        )
        .add(to: &table)
        activity = ActivityRecorder(
            database: database, file: options.activityFile, logger: logger, metrics: { requests.metrics })
        ConsoleRoutes(
            database: database, engines: options.consoleEngines, cypher: cypher.query,
            gremlin: GremlinScripts(database: database, loadDocument: options.loadDocument).handler
        ).add(to: &table)
        ActivityRoutes(recorder: activity).add(to: &table)
        WebAdminRoutes().add(to: &table)
        table.add("/metrics", isStatus: true, [(.get, .anyUser, metricsPage)])
        WADL.add(to: &table, isEnabled: options.generatesWADL)
        OpenAPIDocument.add(to: &table)
        CustomRoute.add(options.routes, database, to: &table)
        self.table = table
        metrics = RequestMetrics(table)
        requests.set(metrics)
    }

    /// All that can be asked, with the privilege that it takes.
    package var requests: [(method: String, path: String, privilege: Privilege)] {
        table.resources.flatMap { resource in
            resource.handlers.map { method, privilege, _ in
                (method: method.rawValue, path: resource.pattern, privilege: privilege)
            }
        }
    }

    /// The port it listens on in the clear; 0 while it does not.
    public var port: Int { state.withLock { $0.plain?.port ?? 0 } }

    /// The port it listens on for HTTPS; 0 while it does not.
    public var securePort: Int { state.withLock { $0.secure?.port ?? 0 } }

    /// Methods and paths that the API's description lacks, or has in vain.
    package var undescribedOperations: [String] { OpenAPIDocument.differences(from: table) }

    /// Whether it wants no new work; see ``drain()``.
    package var isDraining: Bool { draining.value.load(ordering: .relaxed) }

    // MARK: Life

    private static let relayKinds: [RelayGreeting.Kind] = [.http, .https]

    /// Listens, and returns the port. Throws `.network` when the address cannot be listened on.
    public func start() async throws(GraphError) -> Int {
        let listener = try await listen(on: options.port, nil)
        state.withLock { $0.plain = listener }
        for kind in Self.relayKinds {
            options.relays?.offer(kind) { channel, greeting in
                let client = RelayedClient(
                    address: greeting.clientAddress, isSecure: kind == .https, hopCount: greeting.hopCount)
                try listener.adopt(channel, for: client)
            }
        }
        openTransactions.expireRegularly(on: MultiThreadedEventLoopGroup.singleton.next())
        activity.begin()
        return listener.port
    }

    /// Listens for HTTPS beside that, and returns the port. Throws `.network` when the address cannot be listened on.
    /// - Parameter port: 0 is chosen by the kernel.
    public func startSecure(on port: Int, _ security: TLSServer) async throws(GraphError) -> Int {
        let listener = try await listen(on: port, security)
        state.withLock { $0.secure = listener }
        return listener.port
    }

    private func listen(on port: Int, _ security: TLSServer?) async throws(GraphError) -> HTTPListener {
        var limits = HTTPLimits()
        limits.idleTimeout = options.idleTimeout
        limits.connectionCountMaximum = options.connectionCountMaximum
        let isSecure = security != nil
        let draining = draining
        return try await HTTPListener(
            host: options.host, port: port, limits: limits, prepare: security?.secure,
            isDraining: { draining.value.load(ordering: .relaxed) }
        ) { [weak self] request, connection in
            guard let self else { throw ConnectionEnds() }
            try await self.respond(to: request, connection, isSecure: connection.relayed?.isSecure ?? isSecure)
        }
    }

    /// From now on status endpoints say that this server wants no work; what comes all the same is still answered.
    /// Connections end with their next answer.
    public func drain() {
        _ = draining.start.compareExchange(expected: 0, desired: monotonicNanoseconds(), ordering: .relaxed)
        draining.value.store(true, ordering: .relaxed)
    }

    /// Lets requests under way finish for at most `limit`; then stops listening and closes all connections.
    ///
    /// Until then it says whoever asks that it wants no work: a load balancer that finds nobody listening takes the
    /// server for dead, and cuts off what it still does. What comes before load balancers have noticed is carried out,
    /// too.
    public func stop(limit: Milliseconds = 30_000) async {
        drain()
        draining.isLast.store(true, ordering: .relaxed)
        let start = monotonicNanoseconds()
        if port != 0 || securePort != 0 { await underWay.untilNone(limit: limit) }
        let spent = (monotonicNanoseconds() - start) / 1_000_000
        // Connections that nobody uses need a moment to close, whatever the limit.
        let rest = Milliseconds(max(limit.rawValue > spent ? limit.rawValue - spent : 0, 100))
        for kind in Self.relayKinds { options.relays?.offer(kind, nil) }
        let listeners = state.withLock { state in
            defer { state = State() }
            return [state.plain, state.secure].compactMap(\.self)
        }
        await withTaskGroup { group in
            for listener in listeners {
                group.addTask { [logger] in
                    await listener.stop(limit: rest) {
                        logger.warning("requests still run after \(limit): their connections are closed")
                    }
                }
            }
        }
        openTransactions.close()
        activity.end()
    }

    /// Why work that comes now is not begun any more; nil while it is.
    var refusalOfWork: GraphError? {
        guard draining.isLast.load(ordering: .relaxed),
            monotonicNanoseconds() - draining.start.load(ordering: .relaxed) > Self.noticeNanoseconds
        else { return nil }
        return GraphError(
            .unavailable, "this server is stopping: nothing was done, send the request to another one or try again")
    }
}

/// Lets the metrics page know the metrics, which are made from the table that the page's own route is in.
private final class MetricsBox: Sendable {
    private let box = BriefMutex<RequestMetrics?>(nil)
    func set(_ metrics: RequestMetrics) { box.withLock { $0 = metrics } }
    var metrics: RequestMetrics { box.withLock { $0 } ?? RequestMetrics(RouteTable()) }
}
