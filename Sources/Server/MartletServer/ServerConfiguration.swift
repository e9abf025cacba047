internal import FileSystem
public import Logging
public import Martlet
public import RESTServer
internal import ServerRuntime

/// The settings of `martlet server`, and what a program adds to it.
public struct ServerConfiguration: Sendable {
    /// A properties file.
    public var file: String?
    /// By their documented keys. They override the file and the environment.
    public var settings: [String: String]
    /// `MARTLET_*` and `NEO4J_*` variables. Those of the process count only if they are put here.
    public var environment: [String: String] = [:]
    /// For `GraphDatabase.open`. A database that is open already keeps its own.
    public var extensions = CypherExtensions()
    public var logger = Logging.Logger(label: "martlet")
    private(set) var routes: [CustomRoute] = []

    public init(file: String? = nil, _ settings: [String: String] = [:]) {
        (self.file, self.settings) = (file, settings)
    }

    /// Adds an HTTP route, such as `GET /app/people/{name}`. Once the client has the permission, the handler may do anything.
    ///
    /// A `GraphError` from the handler gets its usual status; any other error gets 500.
    public mutating func addRoute(
        _ method: String, _ path: String, needs permission: Permission,
        _ handler: @escaping @Sendable (RouteRequest, GraphDatabase) async throws -> RouteResponse
    ) throws(GraphError) {
        routes.append(try CustomRoute(method, path, permission.privilege) { try await handler($0, GraphDatabase($1)) })
    }

    func makeServer(_ factory: @escaping DatabaseFactory) throws(GraphError) -> Server {
        let output = LogOutput(forwardingTo: { [logger] level, _, message, metadata in
            logger.log(
                level: .init(rawValue: level.rawValue) ?? .info, "\(message)",
                metadata: metadata.mapValues { .string($0) })
        })
        let configuration = try Configuration(
            file: file, environment: environment, overrides: settings.sorted { $0.key < $1.key })
        return Server(configuration, factory: factory, logger: .init(label: "server", output: output))
    }
}
