internal import Synchronization

/// A number that many threads add to.
package final class SharedCounter: Sendable {
    private let count = Atomic<UInt64>(0)

    package init() {}

    package var value: UInt64 { count.load(ordering: .relaxed) }
    package func add(_ amount: UInt64 = 1) { count.wrappingAdd(amount, ordering: .relaxed) }
    package func subtract(_ amount: UInt64 = 1) { count.wrappingSubtract(amount, ordering: .relaxed) }
}

/// How long requests or statements have taken. Many threads add to it.
package struct DurationHistogram: Sendable {
    /// The upper bounds of the buckets.
    package static let boundsMicroseconds: [UInt64] = [
        50, 100, 250, 500, 1_000, 2_500, 5_000, 10_000, 25_000, 50_000, 100_000, 250_000, 500_000, 1_000_000, 5_000_000,
        30_000_000,
    ]

    private let buckets = (0...boundsMicroseconds.count).map { _ in SharedCounter() }
    private let sum = SharedCounter()

    package init() {}

    /// One for each bound, and a last one for what took longer. Not cumulative.
    package var counts: [UInt64] { buckets.map(\.value) }
    package var sumNanoseconds: UInt64 { sum.value }

    package func record(nanoseconds: UInt64) {
        let microseconds = nanoseconds / 1000
        let bucket = Self.boundsMicroseconds.firstIndex { microseconds <= $0 } ?? Self.boundsMicroseconds.count
        buckets[bucket].add()
        sum.add(nanoseconds)
    }
}
