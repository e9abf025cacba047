internal import Synchronization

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

/// The names that the one database has.
package enum DatabaseName {
    /// Clients ask it for what there is; here it is the same database.
    package static let system = "system"
    package static let usual = "neo4j"
    private static let builtIn = ["data", usual, "graph.db"]
    private static let configured = AtomicLazyReference<StringValue>()

    /// The one that clients are told.
    package static var standard: String { configured.load()?.text ?? usual }

    /// All of them, in lower case.
    package static var all: [String] { builtIn + [system] + (builtIn.contains(standard) ? [] : [standard]) }

    /// Gives the databases of this process another standard name. The built-in names stay valid.
    ///
    /// - Parameter name: in lower case.
    /// - Throws: `.configuration` if another name was given before.
    package static func setStandard(_ name: String) throws(GraphError) {
        guard name != usual else { return }
        let taken = configured.storeIfNil(StringValue(name)).text
        guard taken == name else {
            throw GraphError(
                .configuration,
                "a database of this process is named \(taken) already: give all of them that name, or run \(name) in a process of its own"
            )
        }
    }

    /// Whether a client means the database by this name.
    package static func isKnown(_ name: String) -> Bool {
        name == standard || builtIn.contains(name) || [standard, usual, system].contains(name.lowercased())
    }

    /// Throws `.databaseNotFound` for any other.
    package static func require(_ name: String) throws(GraphError) {
        guard isKnown(name) else {
            let names = all.filter { $0 != system }.joined(separator: ", ")
            throw GraphError(
                .databaseNotFound,
                "Database does not exist: there is no database \"\(name)\". There is one, with the names \(names)")
        }
    }
}
