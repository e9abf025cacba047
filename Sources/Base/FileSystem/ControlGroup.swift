/// A directory in which the kernel may have limits for this process.
struct ControlGroup {
    let path: String
    let isVersion2: Bool

    /// The groups of the process, and all above them.
    ///
    /// - Parameters:
    ///   - cgroups: the content of `/proc/self/cgroup`.
    ///   - mounts: where version 1 may have the controller.
    static func all(_ cgroups: String, controller: Substring, mounts: [String]) -> [ControlGroup] {
        cgroups.split(separator: "\n").flatMap { line -> [ControlGroup] in
            let fields = line.split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false)
            guard fields.count == 3, fields[1].isEmpty || fields[1].split(separator: ",").contains(controller) else {
                return []
            }
            let roots = fields[1].isEmpty ? ["", "/unified"] : mounts.map { "/" + $0 }
            let names = fields[2].split(separator: "/").map { "/\($0)" }
            return (0...names.count).flatMap { depth in
                roots.map {
                    ControlGroup(path: "/sys/fs/cgroup\($0)\(names[..<depth].joined())", isVersion2: fields[1].isEmpty)
                }
            }
        }
    }
}
