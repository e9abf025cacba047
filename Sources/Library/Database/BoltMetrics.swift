internal import Synchronization

/// What a server counts about its Bolt clients. The Bolt front end writes it, and the HTTP front end shows it.
package final class BoltMetrics: Sendable {
    package let openConnections = SharedCounter()
    package let acceptedConnections = SharedCounter()
    package let statements = DurationHistogram()
    private let errors = Mutex<[String: UInt64]>([:])

    package var errorCounts: [String: UInt64] { errors.withLock { $0 } }

    package func connectionOpened() {
        openConnections.add()
        acceptedConnections.add()
    }

    package func connectionClosed() { openConnections.subtract() }

    package func failed(with code: String) { errors.withLock { $0[code, default: 0] += 1 } }
}
