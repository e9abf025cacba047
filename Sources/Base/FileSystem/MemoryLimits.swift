internal import Glibc

/// How much memory the system lets this process have.
package enum MemoryLimits {
    /// The least of the machine's memory, the limits of the control groups, and the resource limits, in bytes.
    package static var current: Int { min(resident, dataSegment, limit(of: RLIMIT_AS)) }

    /// The limit of the pages that the process has touched: that of the machine or of a control group.
    static var resident: Int {
        let machine = sysconf(Int32(_SC_PHYS_PAGES)) * sysconf(Int32(_SC_PAGESIZE))
        let groups = least(cgroups: ProcessorLimits.read("/proc/self/cgroup"), ProcessorLimits.read)
        return min(machine, groups ?? .max)
    }

    /// The limit of its private, writable mappings, touched or not: `ulimit -d`.
    static var dataSegment: Int { limit(of: RLIMIT_DATA) }

    /// Whether a limit counts mappings, and not the pages in use.
    static var countsMappings: Bool { min(dataSegment, limit(of: RLIMIT_AS)) < .max }

    private static func limit(of resource: __rlimit_resource) -> Int {
        var limit = rlimit()
        let isKnown = getrlimit(__rlimit_resource_t(resource.rawValue), &limit) == 0 && limit.rlim_cur > 0
        return isKnown ? Int(clamping: limit.rlim_cur) : .max
    }

    /// The least limit of the control groups; nil when there is none. Arguments as for ``ProcessorLimits/quota(cgroups:_:)``.
    package static func least(cgroups: String, _ read: (String) -> String) -> Int? {
        ControlGroup.all(cgroups, controller: "memory", mounts: ["memory"]).flatMap { group in
            (group.isVersion2 ? ["memory.max", "memory.high"] : ["memory.limit_in_bytes"]).compactMap {
                Int(read(group.path + "/" + $0).prefix { !$0.isWhitespace })
            }
        }.min()
    }
}
