internal import CMartlet

/// Compares the real memory of this process with the limits at which the kernel or the allocator would end it.
///
/// It has the limits of the moment at which it was made. They can change while a process runs.
package struct MemoryGauge: Sendable {
    package struct Reading: Sendable {
        /// What counts against the limit. For a control group that includes its other members and their files on a tmpfs.
        package let byteCount: Int
        package let limit: Int
        package var overflow: MemoryOverflow.Usage = MemoryOverflow.Usage()

        package init(byteCount: Int, limit: Int) {
            self.byteCount = byteCount
            self.limit = limit
        }

        /// With what has gone to the overflow file.
        package var totalByteCount: Int { byteCount + overflow.usedByteCount }

        /// What is left before the process is too close to the limit; negative beyond that.
        package var roomByteCount: Int { refusalThreshold - totalByteCount }

        /// From here on work is refused.
        var refusalThreshold: Int {
            let margin = min(limit / 7, 1 << 30)
            return limit - margin
        }

        /// From here on the allocator uses the overflow file. Its margin is the smaller one, so work is refused first.
        var overflowThreshold: Int {
            let margin = min(limit / 10, 700 << 20)
            return limit - margin
        }
    }

    private let groups: [MemoryGroup] = MemoryLimits.groups
    private let machineLimit: Int = MemoryLimits.machine
    private let dataLimit: Int = MemoryLimits.dataSegment
    /// The least of all limits.
    package let limit: Int

    package init() { limit = MemoryLimits.least(with: groups) }

    /// For the limit that is closest; nil where the system does not tell.
    package func read() -> Reading? {
        guard let rough = read(reusableByteCount: 0) else { return nil }
        if rough.roomByteCount >= 0 { return rough }
        // Memory that is only kept by the allocator is no shortage, but takes a while to tell apart.
        returnFreeMemory()
        return read(reusableByteCount: Int(martlet_free_heap_bytes()))
    }

    private func read(reusableByteCount: Int) -> Reading? {
        guard let ownByteCount = processMemoryByteCount().map({ Int($0) }) else { return nil }
        var readings = [Reading(byteCount: ownByteCount, limit: machineLimit)]
        for group in groups {
            // The kernel brings a group's figures up to date only now and then.
            let byteCount = max(ownByteCount, group.pinnedByteCount(ProcessorLimits.read))
            readings.append(Reading(byteCount: byteCount, limit: group.limit))
        }
        if dataLimit < .max {
            let dataByteCount = Int(ResourceUsage.lines("/proc/self/status")["VmData"] ?? 0)
            readings.append(Reading(byteCount: dataByteCount - reusableByteCount, limit: dataLimit))
        }
        var closest = readings.min { $0.roomByteCount < $1.roomByteCount }
        closest?.overflow = MemoryOverflow.usage
        return closest
    }
}
