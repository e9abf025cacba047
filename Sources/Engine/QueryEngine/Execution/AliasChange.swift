internal import GraphModel
internal import Storage

/// What CREATE, ALTER and DROP ALIAS do to the catalog. An alias is a further name in the entry of its database, so one that
/// moves changes two entries in one commit.
struct AliasChange {
    /// Each server keeps the whole catalog in memory, and an entry is written as a whole.
    private static let countMaximumOfDatabase: Int = 100

    let writer: CatalogWriter
    let defaultNames: DefaultDatabaseNames

    func create(_ text: String, for target: String, ifNotExists: Bool, replaces: Bool) throws(GraphError) {
        let name = try DatabaseName.checked(text)
        let isAlias = owner(of: name) != nil
        let isTaken = writer.catalog[named: name] != nil || defaultNames.contains(name)
        if isTaken, ifNotExists { return }
        guard !isTaken || isAlias && replaces else {
            throw GraphError(
                .databaseExists,
                "Failed to create the specified database alias '\(name)': Database name or alias already exists. ALTER ALIAS moves an alias"
            )
        }
        try point(name, at: target)
    }

    func alter(_ text: String, to target: String, ifExists: Bool) throws(GraphError) {
        let name = text.lowercased()
        if owner(of: name) != nil { return try point(name, at: target) }
        if !ifExists { throw Self.notFound(text) }
    }

    func drop(_ text: String, ifExists: Bool) throws(GraphError) {
        let name = text.lowercased()
        if owner(of: name) != nil { return try remove(name) }
        if !ifExists { throw Self.notFound(text) }
    }

    private func point(_ alias: String, at target: String) throws(GraphError) {
        let id = try entry(named: target).id
        try remove(alias)
        var entry = writer.catalog[id] ?? .ofDefault
        guard entry.aliases.count < Self.countMaximumOfDatabase else {
            throw GraphError(
                .databaseLimit, "\"\(target)\" has \(entry.aliases.count) aliases, and can have no more: drop one")
        }
        entry.aliases = (entry.aliases + [alias]).sorted()
        try writer.set(entry)
    }

    private func remove(_ alias: String) throws(GraphError) {
        guard var entry = owner(of: alias) else { return }
        entry.aliases.removeAll { $0 == alias }
        try writer.set(entry)
    }

    private func owner(of alias: String) -> DatabaseEntry? {
        writer.catalog[named: alias].flatMap { $0.aliases.contains(alias) ? $0 : nil }
    }

    private func entry(named target: String) throws(GraphError) -> DatabaseEntry {
        let name = target.lowercased()
        if name == DatabaseName.system {
            throw GraphError(.argumentError, "the database system can have no alias: name another one")
        }
        if defaultNames.contains(name) { return .ofDefault }
        guard let entry = writer.catalog[named: name] else { throw defaultNames.notFound(target, hasOthers: true) }
        guard entry.name == name else {
            throw GraphError(.argumentError, "\"\(name)\" is an alias itself: name the database that it stands for")
        }
        return entry
    }

    private static func notFound(_ alias: String) -> GraphError {
        GraphError(.databaseNotFound, "there is no alias \"\(alias)\": SHOW ALIASES FOR DATABASES lists those that are")
    }
}
