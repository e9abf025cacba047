internal import FileSystem
package import GraphModel
internal import NIOCore
internal import NIOPosix
internal import Synchronization
package import Transport

/// The HTTP client for one server, with a pool of idle connections. Its calls throw `.network`, naming the server.
package final class WebClient: Sendable {
    private let origin: WebAddress
    private let tls: TLSClient?
    private let proxy: Proxy?
    /// An open connection has an entry, which is nil while a request uses it.
    private let pool = Mutex<[UInt64: ClientConnection?]>([:])
    private let lastID = Atomic<UInt64>(0)

    /// - Parameter tls: for `https://`. By default the system's CA certificates are trusted.
    package init(_ origin: WebAddress, tls: TLSClient? = nil, proxy: Proxy?) throws(GraphError) {
        var tls = origin.isSecure ? tls : nil
        if origin.isSecure, tls == nil { tls = try TLSClient(authorityPath: nil, identity: nil) }
        self.origin = origin
        self.tls = tls
        self.proxy = proxy
    }

    /// Sends a request on a new connection, whose response the caller reads at its own pace.
    package func stream(_ request: ClientRequest) -> ResponseStream {
        ResponseStream(request, on: connect(for: request), server: origin.server)
    }

    /// Sends a request on a new connection, and waits for the whole response of at most 64 MiB.
    package func send(_ request: ClientRequest) async throws(GraphError) -> ClientResponse {
        try await stream(request).next(.whole(limit: 64 << 20))
    }

    /// Sends a request on a pooled connection, and blocks until the whole response is there. The caller must be able to
    /// retry: the server may close an idle connection at any time.
    package func sendBlocking(_ request: ClientRequest, limit: Int) throws(GraphError) -> ClientResponse {
        let (id, connection) = takeIdle() ?? connectPooled(for: request)
        let response = try ResponseStream(request, on: connection, server: origin.server).wait(.whole(limit: limit))
        // After an error the server may not have read the whole request.
        if response.status < 300, response.keepsAlive { pool.withLock { $0[id]? = connection } }
        return response
    }

    private func takeIdle() -> (UInt64, ClientConnection)? {
        pool.withLock { pool in
            guard case (let id, let connection?)? = pool.first(where: { $0.value != nil }) else { return nil }
            pool[id] = .some(nil)
            return (id, connection)
        }
    }

    private func connectPooled(for request: ClientRequest) -> (UInt64, ClientConnection) {
        let (id, connection) = (lastID.add(1, ordering: .relaxed).newValue, connect(for: request))
        pool.withLock { $0[id] = .some(nil) }
        connection.whenClosed { [weak self] in _ = self?.pool.withLock { $0.removeValue(forKey: id) } }
        return (id, connection)
    }

    private func connect(for request: ClientRequest) -> ClientConnection {
        var timeout = TimeAmount.seconds(10)
        if case .total(let limit) = request.timeout { timeout = min(timeout, .milliseconds(Int64(limit.rawValue))) }
        let loop = MultiThreadedEventLoopGroup.singleton.next()
        return ClientConnection(to: origin, tls: tls, proxy: proxy, on: loop, timeout: timeout)
    }
}

/// A response that arrives part by part. Its calls throw `.network`, naming the server.
package struct ResponseStream: Sendable {
    private let connection: ClientConnection
    private let server: HostPort

    fileprivate init(_ request: ClientRequest, on connection: ClientConnection, server: HostPort) {
        (self.connection, self.server) = (connection, server)
        connection.send(request)
    }

    package func next(_ amount: ClientConnection.Amount = .part) async throws(GraphError) -> ClientResponse {
        do { return try await connection.receive(amount).get() } catch { throw failure(error) }
    }

    /// The same for a thread that may block.
    ///
    /// - Parameter checkCancellation: called every 20 ms. When it throws, the connection closes.
    package func wait(
        _ amount: ClientConnection.Amount = .part, checkCancellation: () throws(GraphError) -> Void = {}
    ) throws(GraphError) -> ClientResponse {
        let outcome = Monitor<Result<ClientResponse, any Error>?>(nil)
        connection.receive(amount).whenComplete { result in outcome.change { $0 = result } }
        while true {
            do throws(GraphError) { try checkCancellation() } catch {
                connection.close()
                throw error
            }
            if let result = outcome.wait(untilNanoseconds: monotonicNanoseconds() + 20_000_000, { $0 }) {
                return try result.mapError(failure).get()
            }
        }
    }

    private func failure(_ error: any Error) -> GraphError {
        GraphError(.network, "\(server): \(describe(networkError: error))")
    }
}
