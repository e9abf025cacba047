/// Decides when a database inside another program has the allocator give freed pages back to the system.
///
/// glibc keeps what each thread has freed in that thread's heap, so a process grows to several times what it uses. Trimming
/// ends that, and changes no setting of the host's allocator.
package struct HeapTrimming {
    /// The process may grow by one part in so many of the budget between two trims.
    private static let growthDivisor: Int = 8
    /// A large heap of the host takes long to trim. So each trim is followed by a pause that is so many times as long.
    private static let pauseFactor: UInt64 = 10

    /// The least that the process has had since the last trim.
    private var leastByteCount: Int = .max
    private var pauseEnd: UInt64 = 0

    package init() {}

    /// - Parameter byteCount: the memory of the process now.
    package mutating func isDue(at byteCount: Int, budget: Int, now: UInt64) -> Bool {
        leastByteCount = min(leastByteCount, byteCount)
        return byteCount - leastByteCount > budget / Self.growthDivisor && now >= pauseEnd
    }

    /// - Parameter times: the start and the end of the trim, in nanoseconds.
    package mutating func didTrim(to byteCount: Int, during times: ClosedRange<UInt64>) {
        leastByteCount = byteCount
        pauseEnd = times.upperBound + Self.pauseFactor * (times.upperBound - times.lowerBound)
    }
}
