internal import FileSystem
internal import Glibc
internal import Storage

/// Finds the store where Neo4j's image or settings may have put it.
///
/// An existing store always wins, wherever the settings would put a new one: an upgrade must not come up with an empty
/// graph. Between two stores nothing chooses.
struct StoreSearch {
    private static let storeName = "graph.db"

    /// Where a store is created if there is none.
    let preferred: String
    /// The stores that exist, each directory once.
    let found: [String]
    /// A data directory with a database of Neo4j, and that database's name.
    let neo4jStore: (dataDirectory: String, name: String)?

    /// - Parameters:
    ///   - named: a store directory that the settings name.
    ///   - dataDirectories: those that may hold a store; the first is for a new one.
    ///   - earlier: where an earlier release with these settings has its store.
    init(named: String?, dataDirectories: [String], earlier: String, databaseName: String) {
        let fileSystem = POSIXFileSystem()
        // A volume may be mounted at any of these levels. The deepest one is that which outlives the container.
        func levels(_ data: String) -> [String] {
            ["\(data)/databases/\(databaseName)"] + Self.onlyVolume(below: data + "/databases") + [
                data + "/databases", data,
            ]
        }
        let volume = dataDirectories.first.map { levels($0).first(where: fileSystem.isMountPoint) ?? $0 }
        preferred = named ?? volume.map { $0 + "/" + Self.storeName } ?? earlier

        let places = [preferred, earlier] + dataDirectories.flatMap(levels).map { $0 + "/" + Self.storeName }
        var seen: Set<[String]> = []
        found = places.filter { Self.holdsStore($0) && seen.insert(Self.identity(of: $0)).inserted }
        neo4jStore =
            dataDirectories.lazy.compactMap { data in
                Self.neo4jDatabase(in: data, preferring: databaseName).map { (data, $0) }
            }.first
    }

    /// Such as `graph.db`, where Neo4j 3 has its store. Among several, none is chosen.
    private static func onlyVolume(below directory: String) -> [String] {
        let fileSystem = POSIXFileSystem()
        let names = ((try? fileSystem.list(directory)) ?? []).filter { $0 != "system" }
        let volumes = names.map { directory + "/" + $0 }.filter(fileSystem.isMountPoint)
        let inUse = volumes.filter { holdsStore($0 + "/" + storeName) }
        return volumes.count == 1 ? volumes : inUse
    }

    /// A member that has lost its store, and a coordinator, have their state beside that place.
    static func holdsStore(_ path: String) -> Bool {
        Store.exists(path) || [".member", ".coordinator"].contains { POSIXFileSystem().exists(path + $0) }
    }

    /// The same for two paths to one directory, as when a volume is mounted twice.
    private static func identity(of path: String) -> [String] {
        var status = stat()
        guard stat(parentDirectory(path), &status) == 0 else { return [path] }
        return ["\(status.st_dev)", "\(status.st_ino)", lastPathComponent(of: path)]
    }

    private static func neo4jDatabase(in dataDirectory: String, preferring name: String) -> String? {
        func list(_ path: String) -> [String] { (try? POSIXFileSystem().list(path)) ?? [] }
        let databases = dataDirectory + "/databases"
        // The name is tried first, also where the directory above cannot be listed.
        return ([name] + list(databases).filter { $0 != "system" }).first { database in
            list(databases + "/" + database).contains { $0 == "neostore" || $0.hasPrefix("block.") }
        }
    }
}
