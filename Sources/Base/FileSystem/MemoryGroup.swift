/// A control group that limits the memory of this process, together with that of its other members.
package struct MemoryGroup: Sendable {
    private let statisticsPath: String
    private let isVersion2: Bool
    package let limit: Int

    /// What the kernel cannot take back without swap, by the names in `memory.stat`. Shared memory includes files on a tmpfs.
    private static let pinnedInVersion1: [String] = ["total_rss", "total_shmem"]
    private static let pinnedInVersion2: [String] = [
        "anon", "shmem", "sock", "kernel_stack", "pagetables", "slab_unreclaimable",
    ]

    /// Those of the process and above it that have a limit. Arguments as for ``ProcessorLimits/quota(cgroups:_:)``.
    package static func all(cgroups: String, _ read: (String) -> String) -> [MemoryGroup] {
        ControlGroup.all(cgroups, controller: "memory", mounts: ["memory"]).compactMap { group in
            let statisticsPath = group.path + "/memory.stat"
            let names = group.isVersion2 ? ["memory.max", "memory.high"] : ["memory.limit_in_bytes"]
            var limits = names.compactMap { Int(read(group.path + "/" + $0).prefix { !$0.isWhitespace }) }
            // Version 1 also tells the limit of parents that a container does not see.
            if !group.isVersion2 { limits += numbers(["hierarchical_memory_limit"], in: read(statisticsPath)) }
            return limits.min().map {
                MemoryGroup(statisticsPath: statisticsPath, isVersion2: group.isVersion2, limit: $0)
            }
        }
    }

    /// The memory of all its members that the kernel cannot take back.
    package func pinnedByteCount(_ read: (String) -> String) -> Int {
        let names = isVersion2 ? Self.pinnedInVersion2 : Self.pinnedInVersion1
        return Self.numbers(names, in: read(statisticsPath)).reduce(0, &+)
    }

    /// The numbers in those lines of the form `name 123` that have one of the names.
    private static func numbers(_ names: [String], in text: String) -> [Int] {
        // By bytes, not by characters: the memory guard comes here a hundred times a second.
        text.utf8.split(separator: UInt8(ascii: "\n")).compactMap { line in
            let name = line.prefix { $0 != UInt8(ascii: " ") }
            guard names.contains(where: { $0.utf8.elementsEqual(name) }) else { return nil }
            return Int(String(decoding: line.dropFirst(name.count + 1), as: UTF8.self))
        }
    }
}
