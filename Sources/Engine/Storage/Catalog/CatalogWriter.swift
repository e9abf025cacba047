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
    ///
    /// The commit waits until each is in force. An alias must be able to leave a database that does not work, so the entry
    /// of the default database stands for one of which only the aliases change.
    package var writtenEntries: [DatabaseEntry] {
        guard let role = transaction.writes?.schema?.catalog.role, role == .handingOver || role == .system,
            let writes = transaction.writes
        else { return [] }
        let before = transaction.view.schema.schema.catalog
        return writes.commands.decoded(0..<writes.commands.count).compactMap { command in
            guard case .setDatabase(let entry) = command else { return nil }
            guard var former = before[entry.id], former.aliases != entry.aliases else { return entry }
            former.aliases = entry.aliases
            return former == entry ? catalog[.default] ?? .ofDefault : entry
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
