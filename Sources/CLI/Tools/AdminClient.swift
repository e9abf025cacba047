internal import FileSystem
package import GraphModel
internal import HTTPClient
internal import Transport

/// How commands reach the HTTP API of a server or of a cluster's members.
///
/// An address is `host:port` or a URL. Only URLs go through the environment's proxy. The user is the one in
/// `NEO4J_USERNAME` and `NEO4J_PASSWORD`, as for Neo4j's own tools.
package struct AdminClient: Sendable {
    /// The addresses that the user gave, without paths.
    package private(set) var addresses: [String] = []
    private(set) var fallbacks: [String] = []
    private var tls: TLSClient?
    /// Every request gets at least this long.
    var timeoutMinimum: Milliseconds = 0

    /// For addresses that are known later, without TLS.
    init() {}

    /// Throws `.configuration`.
    ///
    /// - Parameter caPath: a file with the CA certificates to trust. With it, `host:port` means HTTPS.
    package init(_ given: [String], caPath: String? = nil) throws(GraphError) {
        for address in given.map({ $0.filter { !$0.isWhitespace } }) {
            let origin = try Self.origin(address)
            if caPath != nil, address.hasPrefix("http://") {
                throw GraphError(.configuration, "--tls-ca needs HTTPS, but the address is \(address): use https://")
            }
            let scheme = origin.isSecure || caPath != nil ? "https://" : address.hasPrefix("http://") ? "http://" : ""
            addresses.append(scheme + origin.authority)
        }
        if addresses.isEmpty { throw GraphError(.configuration, "the address is empty: expected host:port or a URL") }
        if addresses.contains(where: { $0.hasPrefix("https://") }) {
            tls = try TLSClient(authorityPath: caPath, identity: .ofCommands)
        }
    }

    /// The same with further addresses, which are asked when the user's do not answer.
    func including(_ further: [String]) -> AdminClient {
        var client = self
        client.fallbacks = further.filter { !addresses.contains($0) }
        return client
    }

    static func origin(_ address: String) throws(GraphError) -> WebAddress {
        let isURL = address.contains("://")
        guard let origin = try? WebAddress(isURL ? address : "http://" + address),
            isURL || HostPort(origin.authority) != nil
        else {
            throw GraphError(.configuration, "\(address): expected host:port, http://host:port or https://host:port")
        }
        return origin
    }

    /// Sends one request on a new connection. Throws `.network`.
    ///
    /// - Parameters:
    ///   - bookmark: the server responds once it has applied this transaction.
    ///   - requestID: makes the request idempotent.
    func request(
        _ method: String, _ address: String, _ path: String, body: [UInt8]? = nil,
        contentType: String = "application/json", bookmark: UInt64? = nil, requestID: String? = nil,
        timeout: Milliseconds = 2000
    ) async throws(GraphError) -> ClientResponse {
        var headers = Self.commonHeaders
        if body != nil { headers.append(("Content-Type", contentType)) }
        if let bookmark { headers.append(("X-HA-Tx", String(bookmark))) }
        if let requestID { headers.append(("X-Request-Id", requestID)) }
        let timeout = max(timeout, timeoutMinimum)
        let request = ClientRequest(method, path, headers: headers, body: body, timeout: .total(timeout))
        return try await client(address).send(request)
    }

    /// Streams a long response from the first address that serves it.
    ///
    /// - Throws: `.network` when the response breaks off, `.unavailable` when no member serves it within `retryFor`,
    ///   `.general` for an error response, and what `consume` throws.
    func download(
        _ path: String, retryFor: Milliseconds, warn: (String) -> Void, _ consume: ([UInt8]) throws(GraphError) -> Void
    ) async throws(GraphError) {
        let start = monotonicNanoseconds()
        for attempt in 0... {
            var hasBegun = false
            do throws(GraphError) {
                return try await download(path, from: addresses[attempt % addresses.count]) {
                    chunk throws(GraphError) in
                    hasBegun = true
                    try consume(chunk)
                }
            } catch {
                guard !hasBegun, error.code == .network || error.code == .unavailable else { throw error }
                guard monotonicNanoseconds() - start < retryFor.rawValue * 1_000_000 else {
                    throw GraphError(.unavailable, "no member answered for \(retryFor): \(error.message)")
                }
                if attempt == 0 { warn("\(error.message); tries again") }
            }
            if (attempt + 1) % addresses.count == 0 { try? await Task.sleep(for: .milliseconds(500)) }
        }
    }

    private func download(
        _ path: String, from address: String, _ consume: ([UInt8]) throws(GraphError) -> Void
    ) async throws(GraphError) {
        let stream = try client(address).stream(
            ClientRequest("GET", path, headers: Self.commonHeaders, timeout: .idle(120_000)))
        var part = try await stream.next()
        guard part.status == 200 else {
            let rest = try await stream.next(.whole(limit: 1 << 16))
            let message = String(decoding: part.body + rest.body, as: UTF8.self).filter { !$0.isNewline }
            throw GraphError(
                part.status == 503 ? .unavailable : .general, "\(address) answered \(part.status): \(message)")
        }
        while true {
            if !part.body.isEmpty { try consume(part.body) }
            if part.isComplete { return }
            part = try await stream.next()
        }
    }

    private func client(_ address: String) throws(GraphError) -> WebClient {
        let origin = try Self.origin(address)
        return try WebClient(origin, tls: tls, proxy: address.contains("://") ? Proxy(for: origin) : nil)
    }

    private static let commonHeaders: [(String, String)] = {
        let environment = processEnvironment()
        var headers = [("Accept", "application/json"), ("Connection", "close")]
        if let password = environment["NEO4J_PASSWORD"] {
            let user = environment["NEO4J_USERNAME"] ?? "neo4j"
            headers.append(("Authorization", basicAuthorization(user: user, password: password)))
        }
        return headers
    }()
}
