/// The lines of `/proc/self/mountinfo`, as far as they tell whether a directory outlives its container.
package struct MountTable {
    private struct Mount {
        /// The directory of its file system that is mounted.
        let source: Substring
        let point: String
    }

    /// Docker and Podman name an anonymous volume by so many hexadecimal digits.
    private static let anonymousNameLength: Int = 64

    private let mounts: [Mount]

    package init(_ text: String) {
        mounts = text.split(separator: "\n").compactMap { line in
            let fields = line.split(separator: " ")
            return fields.count > 4
                ? Mount(source: fields[3], point: fields[4].replacing("\\040", with: " ").description) : nil
        }
    }

    /// nil for a store in a named volume, or in a directory of the host.
    package func risk(toStoreAt location: String) -> String? {
        let holding = mounts.filter { (location + "/").hasPrefix($0.point + "/") }
        guard let mount = holding.reversed().max(by: { $0.point.count < $1.point.count }) else {
            return "the store \(location) is in no volume, and goes with this container: mount one above it"
        }
        let names = mount.source.split(separator: "/").suffix(2)
        guard names.last == "_data", let name = names.first, name.count == Self.anonymousNameLength,
            name.allSatisfy(\.isHexDigit)
        else { return nil }
        return
            "the store \(location) is in an anonymous volume, which a new container may not get: mount one at \(mount.point)"
    }
}
