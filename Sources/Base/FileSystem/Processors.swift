internal import Glibc

/// The number of processors that this process may use, at least 1. It is limited by the process's affinity (`taskset`,
/// cpusets), and by the quota of its control groups (`docker run --cpus`, systemd's `CPUQuota`), rounded up.
public func processorCount() -> Int {
    let online = max(1, sysconf(Int32(_SC_NPROCESSORS_ONLN)))
    let allowed = ProcessorLimits.allowed(status: ProcessorLimits.read("/proc/self/status")) ?? online
    let quota = ProcessorLimits.quota(cgroups: ProcessorLimits.read("/proc/self/cgroup")) { ProcessorLimits.read($0) }
    return max(1, min(online, allowed, quota ?? .max))
}

/// Reads the limits for a process's use of processors from files of the kernel.
package enum ProcessorLimits {
    /// The content of a file in `/proc` or `/sys`, which reports a length of 0; empty when the file cannot be read.
    ///
    /// The memory guard comes here, so it takes only a small buffer: a large one could lie in the overflow file.
    static func read(_ path: String) -> String { String(decoding: (try? readStream(path)) ?? [], as: UTF8.self) }

    /// The number of processors in the `Cpus_allowed_list` of `/proc/self/status`, which looks like `0-3,8`. nil when
    /// the line is missing or has another form.
    package static func allowed(status: String) -> Int? {
        let name = "Cpus_allowed_list:"
        guard let line = status.split(separator: "\n").first(where: { $0.hasPrefix(name) }) else { return nil }
        var count = 0
        for range in line.dropFirst(name.count).split(whereSeparator: { ", \t".contains($0) }) {
            let ends = range.split(separator: "-").map { Int($0) }
            guard let first = ends.first ?? nil, let last = ends.last ?? nil, first <= last else { return nil }
            count += last - first + 1
        }
        return count > 0 ? count : nil
    }

    /// The smallest quota among the process's control groups and the groups above them, in processors, rounded up; nil
    /// when there is none.
    ///
    /// - Parameters:
    ///   - cgroups: the content of `/proc/self/cgroup`, one line `NUMBER:CONTROLLERS:PATH` for each hierarchy. Version
    ///     2 names no controllers.
    ///   - read: returns the content of a file, empty when there is none. A container does not see the groups above its
    ///     own.
    package static func quota(cgroups: String, _ read: (String) -> String) -> Int? {
        ControlGroup.all(cgroups, controller: "cpu", mounts: ["cpu", "cpu,cpuacct"]).compactMap { group -> Int? in
            let files = group.isVersion2 ? ["cpu.max"] : ["cpu.cfs_quota_us", "cpu.cfs_period_us"]
            let numbers = files.flatMap { read(group.path + "/" + $0).split(whereSeparator: \.isWhitespace) }.map {
                Int($0)
            }
            // "max" and -1 mean that there is no quota.
            guard numbers.count == 2, let quota = numbers[0], let period = numbers[1], quota > 0, period > 0 else {
                return nil
            }
            return (quota - 1) / period + 1
        }.min()
    }
}
