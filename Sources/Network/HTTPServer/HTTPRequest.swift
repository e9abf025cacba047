internal import NIOHTTP1

/// A request of a client, without its body.
package struct HTTPRequest: Sendable {
    package enum Method: Sendable, Equatable {
        case get, head, post, put, delete, options
        case other(String)

        package var rawValue: String {
            switch self {
            case .get: "GET"
            case .head: "HEAD"
            case .post: "POST"
            case .put: "PUT"
            case .delete: "DELETE"
            case .options: "OPTIONS"
            case .other(let name): name
            }
        }

        init(_ method: HTTPMethod) {
            switch method {
            case .GET: self = .get
            case .HEAD: self = .head
            case .POST: self = .post
            case .PUT: self = .put
            case .DELETE: self = .delete
            case .OPTIONS: self = .options
            default: self = .other(method.rawValue)
            }
        }
    }

    package let method: Method
    /// The path with the query, as it came, undecoded. If a proxy has sent the whole address, its origin is left out.
    package let path: String
    package let headerFields: HTTPFields

    /// The host that the client has addressed, with the port if there is one.
    package var authority: String? { headerFields[.host] }

    init(_ head: HTTPRequestHead) {
        method = Method(head.method)
        path = head.uri.utf8.first == UInt8(ascii: "/") ? head.uri : Self.withoutOrigin(head.uri)
        headerFields = HTTPFields(head.headers)
    }

    private static func withoutOrigin(_ uri: String) -> String {
        guard let colon = uri.firstRange(of: "://") else { return uri }
        let rest = uri[colon.upperBound...]
        guard let end = rest.firstIndex(where: { $0 == "/" || $0 == "?" || $0 == "#" }), rest[end] != "#" else {
            return "/"
        }
        return rest[end] == "/" ? String(rest[end...]) : "/\(rest[end...])"
    }
}
