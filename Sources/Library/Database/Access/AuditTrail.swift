package import GraphModel
package import QueryEngine
internal import Security
internal import Storage

/// One thing that a database has to tell the audit log. Its text holds no password.
package struct AuditNote: Sendable {
    package enum Kind: Sendable {
        /// A change of users or the schema has run, or anything was refused.
        case request
        /// A commit has changed this.
        case effect
    }

    package let kind: Kind
    package let text: String
    package let database: String
    package let origin: QueryOrigin?
    package let error: GraphError?
}

/// Tells the audit log what clients have asked of a database, and what came of it.
package struct AuditTrail {
    private let database: Database

    package init(of database: Database) { self.database = database }

    package func note(_ text: String, of origin: QueryOrigin?, _ error: GraphError?) {
        database.sharedOptions.all.audit?(
            AuditNote(kind: .request, text: text, database: database.name, origin: origin, error: error))
    }

    /// Records a refusal of a transaction's changes.
    func notingRefusal(of origin: QueryOrigin?, _ check: () throws(GraphError) -> Void) throws(GraphError) {
        do throws(GraphError) { try check() } catch {
            note("a commit", of: origin, error)
            throw error
        }
    }

    /// What records a transaction's changes of users, roles, databases and the schema, once it is given the outcome of the
    /// commit; nil if there are none.
    func recorder(of transaction: Transaction) -> (@Sendable (GraphError?) -> Void)? {
        guard let audit = database.sharedOptions.all.audit else { return nil }
        let mayChangeSchema = transaction.hasHiddenSchemaChanges || transaction.usedPrivilege >= .changeSchema
        let ofSchema = mayChangeSchema ? SchemaChangeList(of: transaction).descriptions : []
        let effects = AccountChangeList(of: transaction, database.context.databases.defaultNames).commands + ofSchema
        if effects.isEmpty { return nil }
        // No statement's text has shown these.
        let hidden = transaction.hasHiddenSchemaChanges ? ofSchema : []
        let (name, origin) = (database.name, transaction.author as? QueryOrigin)
        return { error in
            guard error == nil || error?.code == .outcomeUnknown else { return }
            for (kind, texts) in [(AuditNote.Kind.request, hidden), (.effect, effects)] {
                for text in texts {
                    audit(AuditNote(kind: kind, text: text, database: name, origin: origin, error: error))
                }
            }
        }
    }
}
