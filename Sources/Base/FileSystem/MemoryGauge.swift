internal import CMartlet

/// Compares the real memory of this process with the limits at which the kernel or the allocator would end it.
package struct MemoryGauge: Sendable {
    package struct Reading: Sendable {
        package let byteCount: Int
        package let limit: Int

        package init(byteCount: Int, limit: Int) {
            self.byteCount = byteCount
            self.limit = limit
        }

        /// What is left before the process is too close to the limit; negative beyond that.
        package var roomByteCount: Int {
            let margin = min(limit / 7, 1 << 30)
            return limit - margin - byteCount
        }
    }

    private let residentLimit = MemoryLimits.resident
    private let dataLimit = MemoryLimits.dataSegment

    package init() {}

    /// For the limit that is closer; nil where the system does not tell.
    package func read() -> Reading? {
        guard let rough = read(reusableByteCount: 0) else { return nil }
        if rough.roomByteCount >= 0 { return rough }
        // Memory that is only kept by the allocator is no shortage, but takes a while to tell apart.
        returnFreeMemory()
        return read(reusableByteCount: Int(martlet_free_heap_bytes()))
    }

    private func read(reusableByteCount: Int) -> Reading? {
        guard let residentByteCount = processMemoryByteCount() else { return nil }
        let resident = Reading(byteCount: Int(residentByteCount), limit: residentLimit)
        guard dataLimit < .max else { return resident }
        let dataByteCount = Int(ResourceUsage.lines("/proc/self/status")["VmData"] ?? 0)
        let data = Reading(byteCount: dataByteCount - reusableByteCount, limit: dataLimit)
        return data.roomByteCount < resident.roomByteCount ? data : resident
    }
}
