internal import Synchronization

/// What a server counts about its Bolt clients. The Bolt front end writes it, and the HTTP front end shows it.
package final class BoltMetrics: Sendable {
    package struct Reading: Sendable {
        package let openConnectionCount: UInt64
        package let acceptedConnectionCount: UInt64
        /// One for each of ``boundsMicroseconds``, and a last one for longer statements. Not cumulative.
        package let statementCounts: [UInt64]
        package let statementNanoseconds: UInt64
        package let errorCounts: [String: UInt64]
    }

    /// Upper bounds of the buckets for statements.
    package static let boundsMicroseconds: [UInt64] = [
        100, 250, 500, 1_000, 2_500, 5_000, 10_000, 25_000, 50_000, 100_000, 250_000, 500_000, 1_000_000, 5_000_000,
        30_000_000,
    ]

    private final class Counter: Sendable {
        private let count = Atomic<UInt64>(0)
        var value: UInt64 { count.load(ordering: .relaxed) }
        func add(_ amount: UInt64) { count.wrappingAdd(amount, ordering: .relaxed) }
    }

    private let connections = Mutex<(open: UInt64, accepted: UInt64)>((0, 0))
    private let buckets = (0...BoltMetrics.boundsMicroseconds.count).map { _ in Counter() }
    private let nanoseconds = Counter()
    private let errors = Mutex<[String: UInt64]>([:])

    package func connectionOpened() { connections.withLock { $0 = ($0.open + 1, $0.accepted + 1) } }

    package func connectionClosed() { connections.withLock { $0.open -= 1 } }

    package func statementEnded(after duration: UInt64) {
        let bucket = Self.boundsMicroseconds.firstIndex { duration / 1000 <= $0 } ?? Self.boundsMicroseconds.count
        buckets[bucket].add(1)
        nanoseconds.add(duration)
    }

    package func failed(with code: String) { errors.withLock { $0[code, default: 0] += 1 } }

    package var reading: Reading {
        let connections = connections.withLock { $0 }
        return Reading(
            openConnectionCount: connections.open, acceptedConnectionCount: connections.accepted,
            statementCounts: buckets.map(\.value), statementNanoseconds: nanoseconds.value,
            errorCounts: errors.withLock { $0 })
    }
}
