internal import GraphModel
package import Security
internal import Storage

extension Database.RequestOptions {
    /// What the sender of the request may do.
    package var access: Access { origin?.access ?? .unrestricted }
}

// A restricted user's access must be that within the transaction's database.
extension Access {
    /// Keeps the changes of a transaction within what the user's roles allow.
    func limit(_ transaction: Transaction) {
        if let byteCount = limits?.transactionByteCount { transaction.roleByteCountMaximum = byteCount }
    }

    /// Looks at what a transaction has done, whatever way it took there. Nothing of it is committed when this throws.
    func requireChanges(of transaction: Transaction) throws(GraphError) {
        if transaction.hasWrites, !isRestricted { try require(.write, at: .changes) }
        try requireDetails(of: transaction)
    }

    /// What only shows when a statement has run: the names that it introduces, and each change of a restricted user.
    func requireDetails(of transaction: Transaction, since firstChange: Int = 0, at check: AccessCheck = .names)
        throws(GraphError)
    {
        if isRestricted { return try ChangeCheck.require(of: transaction, since: firstChange, by: self) }
        if transaction.introducesNames { try require(.createNames, at: check) }
    }

    /// Throws unless the client still may do what its open transaction has done.
    func requireCommit(of transaction: Transaction) throws(GraphError) {
        try require(max(transaction.usedPrivilege, .ownPassword), or: transaction.usedNeeds, at: .commit)
        try requireDetails(of: transaction, at: .commit)
    }
}
