internal import Glibc

/// How much memory the system lets this process have.
package enum MemoryLimits {
    /// The least of the machine's memory, the limits of the control groups, and the resource limits, in bytes.
    package static var current: Int { least(with: groups) }

    static func least(with groups: [MemoryGroup]) -> Int {
        min(machine, groups.map(\.limit).min() ?? .max, dataSegment, addressSpace)
    }

    static var machine: Int { sysconf(Int32(_SC_PHYS_PAGES)) * sysconf(Int32(_SC_PAGESIZE)) }

    /// The control groups that allow less than the machine has.
    static var groups: [MemoryGroup] {
        let all = MemoryGroup.all(cgroups: ProcessorLimits.read("/proc/self/cgroup"), ProcessorLimits.read)
        return all.filter { $0.limit < machine }
    }

    /// The limit of its private, writable mappings, touched or not: `ulimit -d`.
    static var dataSegment: Int { limit(of: RLIMIT_DATA) }

    /// The limit of all its mappings: `ulimit -v`.
    static var addressSpace: Int { limit(of: RLIMIT_AS) }

    /// Whether a limit counts mappings, and not the pages in use.
    static var countsMappings: Bool { min(dataSegment, addressSpace) < .max }

    private static func limit(of resource: __rlimit_resource) -> Int {
        var limit = rlimit()
        let isKnown = getrlimit(__rlimit_resource_t(resource.rawValue), &limit) == 0 && limit.rlim_cur > 0
        return isKnown ? Int(clamping: limit.rlim_cur) : .max
    }
}
