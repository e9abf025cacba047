/// The names by which clients mean the default database of a server.
package struct DefaultDatabaseNames: Sendable {
    private static let builtIn: [String] = ["data", DatabaseName.usual, "graph.db"]

    /// The one that clients are told, in lower case.
    package let standard: String

    package init(standard: String = DatabaseName.usual) { self.standard = standard }

    /// All of them, in lower case.
    package var all: [String] {
        Self.builtIn + [DatabaseName.system] + (Self.builtIn.contains(standard) ? [] : [standard])
    }

    package func contains(_ name: String) -> Bool {
        if name == standard || Self.builtIn.contains(name) { return true }
        return [standard, DatabaseName.usual, DatabaseName.system].contains(name.lowercased())
    }

    /// The error for a name that no database has.
    ///
    /// - Parameter hasOthers: whether the server has more than the default database.
    package func notFound(_ name: String, hasOthers: Bool = false) -> GraphError {
        let names = all.filter { $0 != DatabaseName.system }.joined(separator: ", ")
        let advice = hasOthers ? "SHOW DATABASES lists those that exist" : "There is one, with the names \(names)"
        return GraphError(.databaseNotFound, "Database does not exist: there is no database \"\(name)\". \(advice)")
    }
}
