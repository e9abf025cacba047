internal import NIOCore
internal import QueryEngine
internal import Synchronization

/// The connections of a listener.
final class OpenConnections: Sendable {
    private struct State {
        var connections: [ObjectIdentifier: BoltConnection] = [:]
        var lastNumber = 0
        var isDraining = false
        var waiting: [CheckedContinuation<Void, Never>] = []

        /// Whoever waits for the end, if that has come.
        mutating func takeWaiting() -> [CheckedContinuation<Void, Never>] {
            guard connections.isEmpty else { return [] }
            defer { waiting = [] }
            return waiting
        }
    }
    private let state = Mutex(State())

    var listed: [ListedConnection] {
        state.withLock { Array($0.connections.values) }.map { connection in connection.listing.withLock { $0 } }
    }

    func nextName() -> String {
        let number = state.withLock { state in
            state.lastNumber += 1
            return state.lastNumber
        }
        return "bolt-\(number)"
    }

    /// Returns false when `limit` connections are open; 0 is no limit.
    func add(_ connection: BoltConnection, until closed: EventLoopFuture<Void>, limit: Int) -> Bool {
        let isDraining = state.withLock { state -> Bool? in
            if limit > 0, state.connections.count >= limit { return nil }
            state.connections[ObjectIdentifier(connection)] = connection
            return state.isDraining
        }
        guard let isDraining else { return false }
        closed.whenComplete { [self] _ in remove(connection) }
        if isDraining { connection.drain(isLast: false) }
        return true
    }

    private func remove(_ connection: BoltConnection) {
        let waiting = state.withLock { state in
            state.connections[ObjectIdentifier(connection)] = nil
            return state.takeWaiting()
        }
        for continuation in waiting { continuation.resume() }
    }

    func drain(isLast: Bool) {
        let all = state.withLock { state in
            state.isDraining = true
            return Array(state.connections.values)
        }
        for connection in all { connection.eventLoop.execute { connection.drain(isLast: isLast) } }
    }

    func close() {
        for connection in state.withLock({ Array($0.connections.values) }) {
            connection.eventLoop.execute { connection.close() }
        }
    }

    func untilNone() async {
        await withCheckedContinuation { continuation in
            let ready = state.withLock { state in
                state.waiting.append(continuation)
                return state.takeWaiting()
            }
            for continuation in ready { continuation.resume() }
        }
    }
}
