extension GraphDatabase {
    /// Another database of the same server, such as one that `CREATE DATABASE` has made. The server keeps it open, so
    /// `close()` does nothing there. After `STOP DATABASE` or `DROP DATABASE` its calls throw `.unavailable`.
    ///
    /// Only a database that `MartletServer` has opened, or serves, has others beside it.
    ///
    /// - Throws: `.databaseNotFound`; `.unavailable` for one that is stopped; `.semanticError` for `system`, whose commands
    ///   any database takes.
    public func database(named name: String) throws(GraphError) -> GraphDatabase {
        let named = try database.context.databases.resolve(name)
        try named.requireGraph()
        return GraphDatabase(named, host: KeptByServer())
    }

    /// Where a statement runs. Within a transaction of this thread, that is here.
    func destination(of statement: Statement) -> Database {
        let destination = database.context.databases.destination(of: statement.text, statement.parameters, in: database)
        return destination === database || database.hasTransactionOnThisThread ? database : destination
    }
}

private struct KeptByServer: DatabaseHost {
    func stop() async {}
}
