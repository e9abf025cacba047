internal import FileSystem
internal import GraphModel

/// Reads the real memory of a server for its guard, and follows a limit that changes.
struct MemoryWatch {
    private static let renewalNanoseconds: UInt64 = 2_000_000_000

    private let memory: MemoryBudget
    private let budgetFollowsLimit: Bool
    private var gauge: MemoryGauge = MemoryGauge()
    private var renewedAt: UInt64 = 0
    /// nil in the martlet program, whose allocator gives pages back by itself.
    private var trimming: HeapTrimming? = MemoryOverflow.isSupported ? nil : HeapTrimming()

    /// - Parameter budgetFollowsLimit: whether the budget is the default share of the limit, and no setting.
    init(_ memory: MemoryBudget, budgetFollowsLimit: Bool) {
        self.memory = memory
        self.budgetFollowsLimit = budgetFollowsLimit
    }

    /// nil where the system does not tell.
    mutating func read(now: UInt64, note: (String) -> Void) -> MemoryGauge.Reading? {
        let isRenewalDue = now - renewedAt >= Self.renewalNanoseconds
        if isRenewalDue {
            renewedAt = now
            renewLimits(note)
        }
        trimIfDue()
        guard let reading = gauge.read() else { return nil }
        // That measures the heap, which is not worth it each time while the limit is far.
        if isRenewalDue || reading.byteCount > reading.limit / 2 { MemoryOverflow.follow(reading) }
        return reading
    }

    private mutating func trimIfDue() {
        guard trimming != nil, let before = processMemoryByteCount() else { return }
        let start = monotonicNanoseconds()
        guard trimming?.isDue(at: Int(before), budget: memory.limit, now: start) == true else { return }
        returnFreeMemory()
        trimming?.didTrim(to: Int(processMemoryByteCount() ?? before), during: start...monotonicNanoseconds())
    }

    private mutating func renewLimits(_ note: (String) -> Void) {
        let old = exchange(&gauge, with: MemoryGauge()).limit
        if budgetFollowsLimit { memory.limit = MemoryBudget.defaultLimit(under: gauge.limit) }
        guard gauge.limit != old else { return }
        note(
            "the memory limit has changed from \(old >> 20) to \(gauge.limit >> 20) MiB; the budget is \(memory.limit >> 20) MiB"
        )
    }
}
