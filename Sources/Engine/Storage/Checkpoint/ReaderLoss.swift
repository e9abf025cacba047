internal import GraphModel
internal import Synchronization

/// Estimates how much time readers have lost because changes lie in overlays and not in their base. A checkpoint makes a
/// new base, so the loss begins at zero again.
final class ReaderLoss: Sendable {
    /// What it takes to read an entity from an overlay, beyond what it takes in a segment.
    private static let nanosecondsPerRead: UInt64 = 100

    private let readCount = Atomic<UInt64>(0)

    var time: Milliseconds { Milliseconds(readCount.load(ordering: .relaxed) / (1_000_000 / Self.nanosecondsPerRead)) }

    /// Counts the reads of one transaction. It reports them in portions, so threads seldom write to the same memory. A
    /// transaction that never fills a portion has lost less than a request takes.
    struct Counter {
        private static var portionSize: Int { 256 }
        private var count = 0

        @inline(__always)
        mutating func add(_ readCount: Int, in base: Base) {
            count &+= readCount
            guard count >= Self.portionSize else { return }
            base.readerLoss.readCount.wrappingAdd(UInt64(count), ordering: .relaxed)
            count = 0
        }
    }
}
