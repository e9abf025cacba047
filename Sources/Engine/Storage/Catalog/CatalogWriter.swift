package import GraphModel

/// Changes the catalog in a write transaction. As with all changes of the schema, the later of two concurrent
/// transactions loses a conflict.
package struct CatalogWriter {
    private let transaction: Transaction

    package init(_ transaction: Transaction) { self.transaction = transaction }

    package var catalog: Catalog { Catalog(of: transaction) }

    /// Adds an entry, or replaces the one with its id. In the default store, this begins the move to `system`.
    package func set(_ entry: DatabaseEntry) throws(GraphError) {
        try transaction.view.schema.schema.catalog.role.requireAdministration()
        if catalog.role == .standard { try setRole(.handingOver) }
        try carryOut(.setDatabase(entry))
    }

    package func forget(_ id: DatabaseID) throws(GraphError) { try carryOut(.forgetDatabase(id)) }

    /// With ``StoreRole/handedOver``, the store loses its users and its catalog.
    package func setRole(_ role: StoreRole) throws(GraphError) { try carryOut(.setStoreRole(role)) }

    /// The entries that the transaction has set, in that order. This is cheap enough for every commit.
    package var writtenEntries: [DatabaseEntry] {
        guard let role = transaction.writes?.schema?.catalog.role, role == .handingOver || role == .system,
            let writes = transaction.writes
        else { return [] }
        return writes.commands.decoded(0..<writes.commands.count).compactMap { command in
            if case .setDatabase(let entry) = command { entry } else { nil }
        }
    }

    private func carryOut(_ command: Command) throws(GraphError) {
        try transaction.requireWritable()
        var schema = transaction.currentSchema
        try schema.apply(command)
        try transaction.record(command)
        transaction.writes?.schema = schema
    }
}
