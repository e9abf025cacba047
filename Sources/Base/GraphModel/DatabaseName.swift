internal import Synchronization

/// The names that the one database has.
package enum DatabaseName {
    /// Clients ask it for what there is; here it is the same database.
    package static let system = "system"
    private static let usual = "neo4j"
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
