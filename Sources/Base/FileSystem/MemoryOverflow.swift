internal import CMartlet
internal import Synchronization

/// The file from which the allocator takes memory when the process is close to its limit. It is the last defence, for
/// memory that no budget has counted. `CAllocator/overflow.c` has the mechanism.
///
/// A large allocation of any thread may go there. A small one only goes there in background work, and in a job that has
/// allocated much. So heartbeats, logins and short statements take nothing from it.
package enum MemoryOverflow {
    package struct Usage: Sendable, Equatable {
        /// The size of the file; 0 without one.
        package var byteCount: Int = 0
        package var usedByteCount: Int = 0
        /// The allocations that have gone there so far.
        package var allocationCount: Int = 0

        package init() {}
    }

    private static let exemptByteCountOfJob: Int = 1 << 20
    private static let file: AtomicLazyReference<ScratchMapping> = AtomicLazyReference()
    /// How much the process may grow between the first refusal and the first use of the file.
    private static let warningByteCount: Atomic<Int> = Atomic(0)

    /// False inside another program, whose allocator stays as it is, and under `ulimit -v`, which counts mapped files too.
    package static var isSupported: Bool { martlet_overflow_is_supported() && MemoryLimits.addressSpace == .max }

    package static var usage: Usage {
        var usage = Usage()
        usage.byteCount = file.load()?.bytes.count ?? 0
        usage.usedByteCount = martlet_overflow_used_bytes()
        usage.allocationCount = martlet_overflow_count()
        return usage
    }

    /// Gives the process a file of up to this size, until it ends. Does nothing if it has one.
    package static func open(in directory: String, byteCount: Int) throws(FileError) {
        guard file.load() == nil else { return }
        let mapping = try ScratchMapping(in: directory, byteCount: martlet_overflow_usable_size(byteCount))
        guard martlet_overflow_open(mapping.bytes.baseAddress, mapping.bytes.count) else {
            throw FileError(.other, operation: "use a file in", path: directory, detail: "jemalloc refuses it")
        }
        _ = file.storeIfNil(mapping)
        if let reading = MemoryGauge().read() { follow(reading) }
    }

    /// Tells the allocator how much of the limit is left for its heap. Call it often when the limit is near.
    package static func follow(_ reading: MemoryGauge.Reading) {
        guard file.load() != nil else { return }
        let besideHeap = max(0, reading.byteCount - martlet_overflow_heap_bytes())
        martlet_overflow_set_heap_limit(max(0, reading.overflowThreshold - besideHeap))
        warningByteCount.store(reading.overflowThreshold - reading.refusalThreshold, ordering: .relaxed)
    }

    /// Whether the process, with so many more bytes, is so large that work must be refused, or the file will soon be needed.
    /// The allocator knows that at once, where a thread that watches the process may be late.
    package static func isNear(adding byteCount: Int) -> Bool {
        file.load() != nil && !martlet_overflow_has_room(byteCount + warningByteCount.load(ordering: .relaxed))
    }

    /// Call it on a thread that runs clients' work, before each job.
    package static func beginJob() { martlet_overflow_allow_small_after(exemptByteCountOfJob) }

    /// For a thread that may wait for the disk from now on.
    static func beginBackgroundWork() { martlet_overflow_allow_small_after(0) }
}
