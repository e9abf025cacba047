internal import FileSystem
package import GraphModel

/// What lies beside a store in Neo4j's directory `data`: the other databases, and the users.
package struct Installation {
    package struct User {
        package var name: String
        /// The hash of the password, `SHA-256,HASH,SALT,1024`; nil where it is not known.
        package var credentials: String?
        package var isSuspended: Bool = false
        package var mustChangePassword: Bool = false
        /// As in Neo4j Community, which has no roles.
        package var mayDoEverything: Bool = false
    }

    private static let systemName: String = "system"

    /// The directory `databases`.
    private let databases: StorePlace
    private let ownName: String

    /// nil for a store that lies alone.
    package init?(around storeDirectory: String) {
        let names = absolutePath(storeDirectory).split(separator: "/").filter { $0 != "." }
        guard names.dropLast().last == "databases" else { return nil }
        databases = StorePlace(storeDirectory + "/..")
        ownName = StorePlace(storeDirectory).databaseName
    }

    /// Without `system`.
    package func otherDatabaseNames() throws(GraphError) -> [String] {
        var names: [String] = []
        for name in try databases.list() where name != ownName && name != Self.systemName {
            let files = try databases.list(name)
            if files.contains(where: { $0 == StoreFile.metadataName || $0.hasPrefix("block.") }) { names.append(name) }
        }
        return names
    }

    /// From Neo4j 4 on they are in the database `system`, and before in the file `dbms/auth`, a line each.
    ///
    /// - Parameter scratch: as for ``Neo4jStore``.
    /// - Returns: sorted by name.
    package func users(scratch: String, whileRunning: Bool) throws(GraphError) -> [User] {
        if ownName == Self.systemName { return [] }
        if databases.has(Self.systemName + "/") { return try usersOfSystem(scratch, whileRunning) }
        let file = "../dbms/auth"
        guard databases.has(file) else { return [] }
        let lines = String(decoding: try databases.read(file), as: UTF8.self).split(whereSeparator: \.isNewline)
        return lines.map { User(name: String($0.prefix { $0 != ":" })) }.sorted { $0.name < $1.name }
    }

    private func usersOfSystem(_ scratch: String, _ whileRunning: Bool) throws(GraphError) -> [User] {
        let system = try Neo4jStore(
            databases.directory + "/" + Self.systemName, database: nil, scratch: scratch, whileRunning: whileRunning,
            zonedTime: { _, _, _ in nil }, onProgress: { _, _ in })
        var users: [User] = []
        var hasRoles = false
        try system.readNodes { node in
            let labels = node.tokens.map { system.labels[$0] }
            if labels.contains("Role") { hasRoles = true }
            guard labels.contains("User") else { return }
            var user = User(name: "")
            for (key, value) in node.properties {
                switch (system.propertyKeys[key], value) {
                case ("name", .string(let name)): user.name = name.text
                case ("credentials", .string(let hash)): user.credentials = hash.text
                case ("suspended", .boolean(let flag)): user.isSuspended = flag
                case ("passwordChangeRequired", .boolean(let flag)): user.mustChangePassword = flag
                default: break
                }
            }
            users.append(user)
        }
        for place in users.indices { users[place].mayDoEverything = !hasRoles }
        return users.sorted { $0.name < $1.name }
    }
}
