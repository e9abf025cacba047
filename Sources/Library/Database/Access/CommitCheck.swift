internal import GraphModel
internal import QueryEngine
internal import Security
internal import Storage

/// The last look at the users before a commit leaves this member. Every interface passes it.
struct CommitCheck {
    let database: Database

    /// Throws if this member's users are too old, or if the author may no longer do what the transaction has done. A statement may
    /// have run for long since its client was looked up.
    func require(_ transaction: Transaction) throws(GraphError) {
        let databases = database.context.databases
        guard databases.hasCurrentAccounts else { throw staleness }
        guard let origin = transaction.author as? QueryOrigin, origin.access.isOfUser else { return }
        let present = origin.access.renewed(from: try databases.accounts())
        if present.hasSameRights(as: origin.access) { return }
        try AuditTrail(of: database).notingRefusal(of: origin) { () throws(GraphError) in
            try database.access(of: present).requireCommit(of: transaction)
        }
    }

    /// Where the database could not commit anyway, it has the code of that cause.
    private var staleness: GraphError {
        let lacksQuorum = database.clusterMember?.snapshot.withLock { $0.obstacle == .noQuorum } ?? false
        return GraphError(
            lacksQuorum ? .noQuorum : database.hasMaster ? .unavailable : .noMaster,
            "this member has heard nothing of the users from their master within martlet.security.privileges_max_age, also not through others: nothing was applied, ask another member"
        )
    }
}
