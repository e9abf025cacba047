internal import FileSystem
internal import Glibc

/// The directories of Martlet's container image, which are those of Neo4j's.
struct ContainerImage: Sendable {
    /// The Dockerfile sets it to `/`. Tests without a container name a directory that stands for the root.
    static let variable = "MARTLET_IMAGE_ROOT"
    static let listenAddress = "0.0.0.0"

    /// Whether it is the Dockerfile's target `neo4j`, which has that image's defaults where Martlet's own differ.
    let followsNeo4j: Bool

    /// Without a slash at its end.
    private let root: String
    private let configurationDirectory: String?

    /// nil outside the image.
    init?(_ environment: [String: String]) {
        guard let root = environment[Self.variable], !root.isEmpty else { return nil }
        self.root = root.hasSuffix("/") ? String(root.dropLast()) : root
        configurationDirectory = environment["NEO4J_CONF"]
        followsNeo4j = environment["MARTLET_IMAGE_TARGET"] == "neo4j"
    }

    /// Where Neo4j's relative paths start.
    var home: String { root + "/var/lib/neo4j" }
    var importDirectory: String { root + "/import" }

    /// Where Neo4j's image takes `certificates` from.
    var certificateDirectory: String {
        POSIXFileSystem().exists(root + "/ssl") ? root + "/ssl" : home + "/certificates"
    }

    /// Where the server leaves its address for the health check, which does not have its command line. Containers may share the
    /// directory, but not their namespace of processes.
    var addressFile: String {
        var status = stat()
        return root + "/dev/shm/martlet.\(stat("/proc/self/ns/pid", &status) == 0 ? status.st_ino : 0).address"
    }

    /// Why a store at this place may go with its container; nil if it lies in a volume that somebody has asked for.
    func risk(toStoreAt location: String) -> String? {
        guard root.isEmpty, let table = try? readStream("/proc/self/mountinfo") else { return nil }
        return MountTable(String(decoding: table, as: UTF8.self)).risk(toStoreAt: location)
    }

    /// nil where the HTTP log stays beside the store: in a volume that has it there, or if `/logs` cannot be written.
    var logDirectory: String? {
        let directory = root + "/logs"
        return !POSIXFileSystem().exists(root + "/data/log") && isWritable(directory) ? directory : nil
    }

    /// The `neo4j.conf` that was mounted, if any.
    var configurationFile: String? {
        [configurationDirectory, root + "/conf", home + "/conf"].compactMap { $0.map { $0 + "/neo4j.conf" } }
            .first(where: POSIXFileSystem().exists)
    }

    /// The two names of Neo4j's data directory, the one for new data first.
    ///
    /// In Neo4j's image one is a link to the other. Here it cannot be: a volume at the link would hide the anonymous
    /// volume at `/data`, in which earlier releases have kept the store.
    var dataDirectories: [String] {
        let usual = root + "/data"
        let inHome = home + "/data"
        let hasVolume = [home, inHome, inHome + "/databases"].contains(where: POSIXFileSystem().isMountPoint)
        return hasVolume ? [inHome, usual] : [usual, inHome]
    }

    private func isWritable(_ path: String) -> Bool { access(path, W_OK) == 0 }
}
