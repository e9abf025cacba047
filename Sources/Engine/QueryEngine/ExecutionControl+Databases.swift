internal import GraphModel
internal import Security
internal import Storage

// What a statement knows of the databases of its server. An engine outside of a database stands for a default one.
extension ExecutionControl {
    private var ownDatabase: (any OperatedSurroundings)? { surroundings as? any OperatedSurroundings }

    /// The name of the database in which the statement runs.
    var databaseName: String { ownDatabase?.name ?? DatabaseName.usual }

    var administration: (any ServerAdministration)? { ownDatabase?.administration }

    var policy: DatabasePolicy { administration?.policy ?? DatabasePolicy() }

    var accessPolicy: AccessPolicy { administration?.accessPolicy ?? AccessPolicy() }

    /// The users of the server. A transaction in the database that has them also sees its own changes.
    func accounts(in transaction: Transaction) throws(GraphError) -> Accounts {
        guard let ownDatabase else { return transaction.accounts }
        let mayChangeThem = ownDatabase.holdsAdministration && !ownDatabase.administration.isStandby
        return mayChangeThem ? transaction.accounts : try ownDatabase.administration.accounts()
    }

    /// Throws unless the statement runs in the database that has the users and the catalog.
    func requireAdministration() throws(GraphError) {
        if ownDatabase?.holdsAdministration == false { throw .outsideSystem }
    }

    /// What is around the database that a statement names. Throws `.databaseNotFound`.
    func surroundings(ofDatabase name: String) throws(GraphError) -> (any QuerySurroundings)? {
        if let ownDatabase { return try ownDatabase.database(named: name) }
        let names = DefaultDatabaseNames()
        guard names.contains(name) else { throw names.notFound(name) }
        return surroundings
    }

    /// The id of a database that is not dropped. Throws `.databaseNotFound`.
    func databaseID(named name: String, in catalog: Catalog) throws(GraphError) -> DatabaseID {
        if name.lowercased() == DatabaseName.system { return .system }
        let defaultNames = administration?.defaultNames ?? DefaultDatabaseNames()
        if defaultNames.contains(name) { return .default }
        guard let entry = catalog[named: name.lowercased()] else { throw defaultNames.notFound(name) }
        return entry.id
    }

    /// What the client may do in any database of the server.
    func access(in id: DatabaseID, named name: String) -> Access {
        administration?.access(of: access, in: id, named: name) ?? access
    }

    /// Throws unless the name means the database in which the statement runs. A transaction stays in one database.
    func requireOwnDatabase(_ name: String) throws(GraphError) {
        guard try surroundings(ofDatabase: name) === surroundings else {
            throw GraphError(
                .invalidRequest,
                "the statement names the database \"\(name)\", but runs in \"\(databaseName)\": send it in a session for \"\(name)\", or as the first statement of its transaction"
            )
        }
    }
}
