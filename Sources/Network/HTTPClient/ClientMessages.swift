package import GraphModel
internal import JSON

package struct ClientRequest: Sendable {
    package enum Timeout: Sendable {
        /// Limits connecting, and each wait for the response.
        case total(Milliseconds)
        /// Limits the time in which no byte moves in either direction.
        case idle(Milliseconds)
        case never
    }

    let method: String
    let target: String
    let headers: [(String, String)]
    let body: [UInt8]?
    let timeout: Timeout

    /// - Parameters:
    ///   - target: the path with the query.
    ///   - headers: the client adds `Host`, `User-Agent` and `Content-Length`.
    package init(
        _ method: String = "GET", _ target: String, headers: [(String, String)] = [], body: [UInt8]? = nil,
        timeout: Timeout
    ) {
        (self.method, self.target, self.headers, self.body, self.timeout) = (method, target, headers, body, timeout)
    }
}

package struct ClientResponse: Sendable {
    package let status: Int
    /// With names in lower case.
    package let fields: [(name: String, value: String)]
    package let keepsAlive: Bool
    /// When the response is streamed, the bytes since the previous part.
    package internal(set) var body: [UInt8] = []
    package internal(set) var isComplete = false

    /// - Parameter name: in lower case.
    package func headers(_ name: String) -> [String] { fields.filter { $0.name == name }.map(\.value) }
    package func header(_ name: String) -> String? { headers(name).first }

    /// The body; nil when it is not JSON.
    package var json: Value? { try? JSONParser.parse(body) }
}

/// The value of an `Authorization` header (RFC 7617).
package func basicAuthorization(user: String, password: String) -> String {
    "Basic " + Base64.encode(Array("\(user):\(password)".utf8))
}

/// Why an exchange failed, without the server's address.
struct ExchangeFailure: Error, CustomStringConvertible {
    let description: String
    init(_ description: String) { self.description = description }
}
