/// The names that the one database has.
package enum DatabaseName {
    /// The one that clients are told.
    package static let standard = "neo4j"
    private static let all = ["data", standard, "graph.db"]
    /// Clients ask it for what there is; here it is the same database.
    package static let system = "system"

    /// Throws `.databaseNotFound` for any other.
    package static func require(_ name: String) throws(GraphError) {
        let isKnown = name == standard || all.contains(name) || [standard, system].contains(name.lowercased())
        guard isKnown else {
            throw GraphError(
                .databaseNotFound,
                "Database does not exist: there is no database \"\(name)\". There is one, with the names \(all.joined(separator: ", "))"
            )
        }
    }
}
