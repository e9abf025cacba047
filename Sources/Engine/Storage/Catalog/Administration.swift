internal import FileSystem
package import GraphModel
package import Security

/// The users and the catalog of a store as of one transaction. They can follow entries that the store has not applied.
package struct Administration: Sendable, Equatable {
    private var schema: Schema = Schema()
    package private(set) var transaction: TransactionID

    /// As the store has applied them.
    package init(of store: Store) {
        let state = store.state
        schema.accounts = state.view.schema.schema.accounts
        schema.catalog = state.view.schema.schema.catalog
        transaction = state.position.transactionID
    }

    package var accounts: Accounts { schema.accounts }
    package var catalog: Catalog { schema.catalog }

    /// Takes the next entry, and ignores one that it has had. Throws `.corrupt`, and changes nothing, if the entry does not fit.
    package mutating func apply(_ record: LogRecord) throws(GraphError) {
        guard record.position.transactionID > transaction else { return }
        invariant(record.position.transactionID == transaction.next, "no entry is left out")
        var changed = schema
        do {
            for command in try record.validated().commands.otherCommands where command.changesAdministration {
                try changed.apply(command)
            }
        } catch {
            throw GraphError(.corrupt, "\(record.position) does not fit the users and the catalog: \(error)")
        }
        schema = changed
        transaction = record.position.transactionID
    }
}

extension Command {
    fileprivate var changesAdministration: Bool {
        switch self {
        case .setAccount, .dropAccount, .setRole, .dropRole, .setDatabase, .forgetDatabase, .setStoreRole: true
        case .createSchemaRule, .dropSchemaRule, .setSchemaRuleState, .createManualIndex, .dropManualIndex,
            .setAutoIndexing, .setCaptureMode, .createToken, .createNode, .deleteNode, .createRelationship,
            .deleteRelationship, .setNodeProperty, .setRelationshipProperty, .addLabel, .removeLabel, .addToManualIndex,
            .removeFromManualIndex, .noteRequest, .compareGraphs, .noteChanges, .setMigration:
            false
        }
    }
}
