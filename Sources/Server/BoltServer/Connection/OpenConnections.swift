internal import NIOCore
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

    func nextName() -> String {
        let number = state.withLock { state in
            state.lastNumber += 1
            return state.lastNumber
        }
        return "bolt-\(number)"
    }

    func add(_ connection: BoltConnection, until closed: EventLoopFuture<Void>) {
        let isDraining = state.withLock { state in
            state.connections[ObjectIdentifier(connection)] = connection
            return state.isDraining
        }
        closed.whenComplete { [self] _ in remove(connection) }
        if isDraining { connection.drain() }
    }

    private func remove(_ connection: BoltConnection) {
        let waiting = state.withLock { state in
            state.connections[ObjectIdentifier(connection)] = nil
            return state.takeWaiting()
        }
        for continuation in waiting { continuation.resume() }
    }

    func drain() {
        let all = state.withLock { state in
            state.isDraining = true
            return Array(state.connections.values)
        }
        for connection in all { connection.eventLoop.execute { connection.drain() } }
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
