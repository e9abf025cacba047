internal import GraphModel

// What a statement knows of the databases of its server. An engine outside of a database stands for a default one.
extension ExecutionControl {
    private var ownDatabase: (any OperatedSurroundings)? { surroundings as? any OperatedSurroundings }

    /// The name of the database in which the statement runs.
    var databaseName: String { ownDatabase?.name ?? DatabaseName.usual }

    /// The default one comes first.
    var databases: [any OperatedSurroundings] { ownDatabase?.databasesOfServer ?? [] }

    /// What is around the database that a statement names. Throws `.databaseNotFound`.
    func surroundings(ofDatabase name: String) throws(GraphError) -> (any QuerySurroundings)? {
        if let ownDatabase { return try ownDatabase.database(named: name) }
        let names = DefaultDatabaseNames()
        guard names.contains(name) else { throw names.notFound(name) }
        return surroundings
    }

    /// Throws unless the name means the database in which the statement runs. A transaction stays in one database.
    func requireOwnDatabase(_ name: String) throws(GraphError) {
        guard try surroundings(ofDatabase: name) === surroundings else {
            throw GraphError(
                .invalidRequest,
                "the statement names the database \"\(name)\", but runs in \"\(databaseName)\": send it in a session for \"\(name)\""
            )
        }
    }
}
