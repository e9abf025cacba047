package import GraphModel
package import NIOCore
internal import Synchronization

/// Accepts connections on one address and answers their requests, until it is stopped.
package final class HTTPListener: Sendable {
    /// The port on which it listens. If 0 was given, the kernel has chosen it.
    package let port: Int
    private let channel: any Channel
    private let connections: OpenConnections
    private let addHandlers: @Sendable (any Channel, RelayedClient?) throws -> Void

    /// Begins to listen. Throws `.network` when that is not possible on this address.
    ///
    /// - Parameters:
    ///   - prepare: adds TLS to a new connection.
    ///   - isDraining: whether connections must end with their next answer.
    package init(
        host: String, port: Int, limits: HTTPLimits, prepare: (@Sendable (any Channel) throws -> Void)? = nil,
        isDraining: @escaping @Sendable () -> Bool, responder: @escaping HTTPConnection.Responder
    ) async throws(GraphError) {
        let connections = OpenConnections(countMaximum: limits.connectionCountMaximum)
        let addHandlers: @Sendable (any Channel, RelayedClient?) throws -> Void = { channel, relayed in
            let connection = HTTPConnection(channel.eventLoop, limits) { isDraining() || connections.isStopping }
            connection.relayed = relayed
            let pipeline = channel.pipeline.syncOperations
            try pipeline.addHandler(RepeatedHeaders(connection))
            try pipeline.addHandler(ByteToMessageHandler(RequestDecoder(connection)))
            try pipeline.addHandler(HTTPConnectionHandler(connection) { connections.serve($0, responder) })
        }
        // A client may close its side of the connection and wait for the answer.
        channel = try await listen(host: host, port: port, [.allowsHalfClosure]) { channel in
            try addHandlers(channel, nil)
            try prepare?(channel)
        }
        self.addHandlers = addHandlers
        self.port = channel.localAddress?.port ?? 0
        self.connections = connections
    }

    /// Serves a channel that is active already, on which another server passes on a client's requests. Call it on the
    /// channel's event loop.
    package func adopt(_ channel: any Channel, for client: RelayedClient) throws { try addHandlers(channel, client) }

    /// Stops listening, and gives running requests at most `limit` to finish. Closes all connections, and returns when
    /// the last request has ended.
    ///
    /// - Parameter whenLate: called when requests still run after `limit`, before their connections are closed.
    package func stop(limit: Milliseconds, whenLate: @escaping @Sendable () -> Void) async {
        try? await channel.close().get()
        connections.stop()
        let watchdog = channel.eventLoop.scheduleTask(in: .milliseconds(Int64(clamping: limit.rawValue))) {
            [connections] in
            whenLate()
            connections.close()
        }
        await connections.untilNone()
        watchdog.cancel()
    }
}

/// The connections of a listener, and the tasks that answer their requests.
private final class OpenConnections: Sendable {
    private struct State {
        var connections: [ObjectIdentifier: (connection: HTTPConnection, task: Task<Void, Never>)] = [:]
        var waiting: CheckedContinuation<Void, Never>?

        /// The caller that waits for the end, if that has come.
        mutating func takeWaiting() -> CheckedContinuation<Void, Never>? { connections.isEmpty ? waiting.take() : nil }
    }
    private let state = Mutex(State())
    private let hasStopBegun = Atomic(false)
    private let countMaximum: Int

    /// - Parameter countMaximum: 0 is no limit.
    init(countMaximum: Int) { self.countMaximum = countMaximum > 0 ? countMaximum : .max }

    /// True for all connections at the same moment, although their event loops are told one after the other.
    var isStopping: Bool { hasStopBegun.load(ordering: .acquiring) }

    /// Answers the requests of a new connection until it is closed. Called on its event loop.
    func serve(_ connection: HTTPConnection, _ responder: @escaping HTTPConnection.Responder) {
        state.withLock { state in
            if isStopping || state.connections.count >= countMaximum { return connection.close() }
            // The task only begins when the event loop has nothing else to do. By then it is in the list.
            let task = Task(executorPreference: connection.executor) {
                await connection.serve(responder)
                self.remove(connection)
            }
            state.connections[ObjectIdentifier(connection)] = (connection, task)
        }
    }

    private func remove(_ connection: HTTPConnection) {
        let waiting = state.withLock { state in
            state.connections[ObjectIdentifier(connection)] = nil
            return state.takeWaiting()
        }
        waiting?.resume()
    }

    /// Ends each connection after its current request.
    func stop() {
        let open = state.withLock { state in
            hasStopBegun.store(true, ordering: .releasing)
            return Array(state.connections.values)
        }
        for (connection, _) in open { connection.eventLoop.execute { connection.stop() } }
    }

    /// Closes each connection at once.
    func close() {
        for (connection, task) in state.withLock({ Array($0.connections.values) }) {
            task.cancel()
            connection.eventLoop.execute { connection.close() }
        }
    }

    func untilNone() async {
        await withCheckedContinuation { continuation in
            let isOver = state.withLock { state in
                state.waiting = continuation
                return state.takeWaiting()
            }
            isOver?.resume()
        }
    }
}
