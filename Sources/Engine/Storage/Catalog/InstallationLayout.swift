package import FileSystem
package import GraphModel

/// Where the stores of a server lie, beside that of its default database.
package struct InstallationLayout: Sendable {
    /// Follows the path of a created database's store in the name of the file that says whose that is. It begins like a
    /// member's state, so that 0.4.0 removes it, and sets it aside, with that.
    package static let identitySuffix: String = ".member.identity"

    /// The directory of the default database, such as `data/graph.db`.
    package let location: String

    package init(location: String) {
        var location = location
        while location.count > 1, location.hasSuffix("/") { location.removeLast() }
        self.location = location
    }

    /// Has the directories of `system` and of the created databases.
    package var directory: String { location + Self.directorySuffix }
    private static let directorySuffix: String = ".databases"

    package static func isOfCreatedDatabase(_ path: String) -> Bool { parentDirectory(path).hasSuffix(directorySuffix) }

    /// Takes the place of ``directory`` at the end of a restore of all databases.
    package var restoringDirectory: String { directory + ".restoring" }

    package func path(of id: DatabaseID) -> String { id == .default ? location : directory + "/" + Self.name(of: id) }

    /// The name within ``directory``.
    package static func name(of id: DatabaseID) -> String { id == .system ? DatabaseName.system : String(id.rawValue) }

    /// `system`, the default database, and each created one that has any file, whether or not the catalog knows it.
    package func databasesWithFiles(_ fileSystem: any FileSystem) throws(GraphError) -> [DatabaseID] {
        let names = fileSystem.exists(directory) ? try translatingErrors(of: fileSystem.list(directory)) : []
        let numbers = names.compactMap { UInt32($0.prefix { $0 != "." }) }
        let created = Set(numbers.map { DatabaseID(UInt64($0)) }).filter { $0 >= .firstCreated }
        return [.default, .system] + created.sorted()
    }

    package func databasesWithStores(_ fileSystem: any FileSystem) throws(GraphError) -> [DatabaseID] {
        try databasesWithFiles(fileSystem).filter { Store.exists(path(of: $0), fileSystem: fileSystem) }
    }

    // MARK: Whether CREATE DATABASE is allowed without a setting

    /// Has the id of a store that has begun with the commands allowed. So it does not count for another store in its place.
    private var allowancePath: String { location + ".several" }

    private static let clusterLine: String = "So does a cluster that is founded on it.\n"

    /// - Parameter alsoInCluster: for a restored store. That of a single server founds a cluster which earlier releases can join.
    package func allowDatabases(beside store: StoreID, alsoInCluster: Bool, _ fileSystem: any FileSystem)
        throws(FileError)
    {
        let text = "Store \(store) allows CREATE DATABASE, unless martlet.databases.allow_commands=false.\n"
        try fileSystem.replace(allowancePath, with: Array((alsoInCluster ? text + Self.clusterLine : text).utf8))
    }

    package func storeThatAllowsDatabases(inCluster: Bool, _ fileSystem: any FileSystem) -> StoreID? {
        guard let bytes = try? fileSystem.readAll(allowancePath) else { return nil }
        let text = String(decoding: bytes, as: UTF8.self)
        if inCluster, !text.hasSuffix(Self.clusterLine) { return nil }
        let words = text.split(separator: " ")
        guard words.count > 2, words[0] == "Store", words[2] == "allows" else { return nil }
        return UInt64(words[1], radix: 16).map { StoreID($0) }
    }
}
