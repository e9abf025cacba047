package import Database
public import GraphModel
internal import HTTPServer
internal import JSON
internal import QueryEngine
package import Security

/// A request for a route of the program that embeds the server.
public struct RouteRequest: Sendable {
    fileprivate let call: Call
    /// The values of the path's `{parameters}`, decoded.
    public let parameters: [String: String]

    public var body: [UInt8] { call.body }
    /// Who has logged in; empty for nobody.
    public var user: String { call.options.origin?.user ?? "" }

    public func header(_ name: String) -> String? { call.head.headerFields[.init(name)] }
    /// A parameter of the query string.
    public func query(_ name: String) throws(GraphError) -> String? { try call.target.parameter(name) }
    /// The body as JSON. Throws an error with the status 400.
    public func json() throws(GraphError) -> Value { try ClientJSON.parse(body) }
}

/// The response of such a route.
public struct RouteResponse: Sendable {
    public var status: Int
    public var headers: [String: String]
    public var body: [UInt8]

    public init(status: Int = 200, headers: [String: String] = [:], body: [UInt8] = []) {
        (self.status, self.headers, self.body) = (status, headers, body)
    }

    public static func text(_ text: String, status: Int = 200) -> RouteResponse {
        RouteResponse(status: status, headers: ["Content-Type": ContentType.text.rawValue], body: Array(text.utf8))
    }

    public static func json(_ value: Value, status: Int = 200) -> RouteResponse {
        var json = JSONWriter(.compact)
        json.plainValue(value)
        return RouteResponse(status: status, headers: ["Content-Type": ContentType.json.rawValue], body: json.bytes)
    }

    fileprivate func answer() throws(GraphError) -> Answer {
        guard (200...599).contains(status) else {
            throw GraphError(.general, "a route gave the status \(status): use 200 to 599")
        }
        var answer = Answer(
            .init(code: status), nil, body.isEmpty || [204, 304].contains(status) ? .none : .bytes(body))
        for (name, value) in headers where !["content-length", "transfer-encoding"].contains(name.lowercased()) {
            guard !name.isEmpty, name.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "-") }) else {
                throw GraphError(.general, "a route gave the header \"\(name)\": use letters, digits and hyphens")
            }
            answer.headers.append(HTTPField(name: .init(name), value: value))
        }
        return answer
    }
}

package struct CustomRoute: Sendable {
    package typealias Body = @concurrent @Sendable (RouteRequest, Database) async throws -> RouteResponse

    private let method: HTTPRequest.Method
    private let segments: [Substring]
    private let privilege: Privilege
    private let body: Body

    private static let reservedRoots: Set<Substring> = [
        "", "db", "user", "browser", "webadmin", "hastatus", "health", "metrics", "openapi.json", "application.wadl",
        "favicon.ico",
    ]

    package init(_ methodName: String, _ path: String, _ privilege: Privilege, _ body: @escaping Body)
        throws(GraphError)
    {
        guard let method = [HTTPRequest.Method.get, .post, .put, .delete].first(where: { $0.rawValue == methodName })
        else {
            throw GraphError(.argumentError, "\(methodName) \(path): a route takes GET, POST, PUT or DELETE")
        }
        (self.method, segments, self.privilege, self.body) = (method, path.split(separator: "/"), privilege, body)
        if case let root = segments.first ?? "", Self.reservedRoots.contains(root) || root.hasPrefix("{") {
            throw GraphError(
                .argumentError, "\(path) could hide a route of the server: begin it with a name such as /app")
        }
    }

    static func add(_ routes: [CustomRoute], _ database: Database, to table: inout RouteTable) {
        for same in Dictionary(grouping: routes, by: { $0.segments.map { $0.hasPrefix("{") ? "{" : $0 } }).values {
            table.add(
                "/" + same[0].segments.joined(separator: "/"), takesAnyBody: true, givesAnyType: true,
                same.map { ($0.method, $0.privilege, $0.handler(database)) })
        }
    }

    private func handler(_ database: Database) -> Handler {
        let names = segments.filter { $0.hasPrefix("{") }.map { String($0.dropFirst().dropLast()) }
        return .own { call throws(GraphError) in
            try await database.waitUntilReady(for: call.options)
            let request = RouteRequest(
                call: call, parameters: Dictionary(zip(names, call.parameters)) { first, _ in first })
            do {
                // The program's code must not hold up an event loop, which also carries heartbeats.
                return try await withTaskExecutorPreference(globalConcurrentExecutor) {
                    try await body(request, database)
                }.answer()
            } catch { throw error as? GraphError ?? GraphError(.general, "the route failed: \(error)") }
        }
    }
}
