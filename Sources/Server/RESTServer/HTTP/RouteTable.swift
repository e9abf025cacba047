internal import GraphModel
internal import HTTPServer
internal import Security

/// A path with what can be done there.
struct Resource: Sendable {
    /// As in `/db/data/node/{id}`; also the label in the metrics.
    let pattern: String
    let handlers: [Route]

    /// One thing that can be done there, and what it takes. Routes that run statements need only a login: each statement
    /// has a privilege of its own.
    typealias Route = (method: HTTPRequest.Method, privilege: Privilege, handler: Handler)

    /// Text for load balancers: any `Accept` will do, and OPTIONS is answered like GET.
    var isStatus = false
    /// Whether a body of any type reaches the handler.
    var takesAnyBody = false
    /// Whether any `Accept` will do.
    var givesAnyType = false
    /// Whether it reads and writes the typed JSON of the Query API too.
    var hasTypedJSON = false
    /// Whether its address ends with a slash; who asks without one is sent there, since clients put other addresses
    /// together from the one that answered.
    var isDirectory = false
    /// For one that takes less than the server does.
    var bodyByteCountMaximum: Int = .max

    /// Whether its first parameter is the name of a database. All other resources belong to the default one.
    var namesDatabase: Bool { pattern.utf8.starts(with: "/db/{name}/".utf8) }

    /// Whether its requests have statements, the first of which may name another database than the path.
    var runsStatements: Bool {
        pattern.utf8.starts(with: "/db/{name}/tx".utf8) || pattern.utf8.starts(with: "/db/{name}/query/".utf8)
    }

    /// Whether the client takes one of the formats that it has beside JSON.
    func givesOwnType(for head: HTTPRequest) -> Bool {
        let accept = head.headerFields[.accept]
        if hasTypedJSON { return QueryFormat(accept).isTyped || QueryFormat.asksForLines(accept) }
        return runsStatements && JoltFormat(accept) != nil
    }

    /// Whether a request is work of its own, and not a question about the server or a step of an open transaction.
    var beginsWork: Bool { !isStatus && !pattern.contains("/tx/{id}") && !pattern.contains("/transaction/{id}") }

    /// As in ``pattern``, with the slash at the end where there is one.
    var address: String { isDirectory ? pattern + "/" : pattern }

    func route(_ method: HTTPRequest.Method) -> Route? {
        let wanted: HTTPRequest.Method = method == .head || (isStatus && method == .options) ? .get : method
        return handlers.first { $0.method == wanted }
    }

    /// The value of an `Allow` header.
    var allowed: String {
        var names = handlers.map(\.method.rawValue)
        if handlers.contains(where: { $0.method == .get }) { names.append("HEAD") }
        names.append("OPTIONS")
        return names.joined(separator: ", ")
    }
}

/// Finds the resource of a path. Literal segments win over `{parameters}`.
struct RouteTable: Sendable {
    private struct Node {
        var literals: [(text: String, node: Int)] = []
        var parameter: Int?
        var resource: Int?
    }
    private var nodes = [Node()]
    private(set) var resources: [Resource] = []

    mutating func add(
        _ pattern: String, isStatus: Bool = false, takesAnyBody: Bool = false, givesAnyType: Bool = false,
        hasTypedJSON: Bool = false,
        isDirectory: Bool = false, bodyByteCountMaximum: Int = .max,
        _ handlers: [Resource.Route]
    ) {
        var current = 0
        for segment in pattern.split(separator: "/") {
            if segment.hasPrefix("{") {
                if nodes[current].parameter == nil {
                    nodes[current].parameter = nodes.count
                    nodes.append(Node())
                }
                current = nodes[current].parameter ?? current
            } else if let known = nodes[current].literals.first(where: { codeUnitsEqual($0.text, String(segment)) }) {
                current = known.node
            } else {
                nodes[current].literals.append((String(segment), nodes.count))
                current = nodes.count
                nodes.append(Node())
            }
        }
        nodes[current].resource = resources.count
        resources.append(
            Resource(
                pattern: pattern, handlers: handlers, isStatus: isStatus, takesAnyBody: takesAnyBody,
                givesAnyType: givesAnyType,
                hasTypedJSON: hasTypedJSON,
                isDirectory: isDirectory, bodyByteCountMaximum: bodyByteCountMaximum))
    }

    /// The index of the resource and the values of its parameters; nil when there is none.
    func find(_ segments: [String]) -> (resource: Int, parameters: [String])? {
        var current = 0
        var parameters: [String] = []
        for segment in segments {
            if let literal = nodes[current].literals.first(where: { codeUnitsEqual($0.text, segment) }) {
                current = literal.node
            } else if let parameter = nodes[current].parameter {
                parameters.append(segment)
                current = parameter
            } else {
                return nil
            }
        }
        return nodes[current].resource.map { ($0, parameters) }
    }
}
