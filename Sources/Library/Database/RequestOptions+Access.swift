package import GraphModel
package import Security
package import Storage

extension Database.RequestOptions {
    /// What the sender of the request may do.
    package var access: Access { origin?.access ?? .unrestricted }
}

extension Access {
    /// Looks at what a transaction has done, whatever way it took there. Nothing of it is committed when this throws.
    func requireChanges(of transaction: Transaction) throws(GraphError) {
        if transaction.hasWrites { try require(.write, at: .changes) }
        try requireNames(of: transaction)
    }

    /// The same for statements, whose other privileges are known before they run.
    func requireNames(of transaction: Transaction, at check: AccessCheck = .names) throws(GraphError) {
        if transaction.introducesNames { try require(.createNames, at: check) }
    }

    /// Throws unless the client still may do what its open transaction has done.
    package func requireCommit(of transaction: Transaction) throws(GraphError) {
        try require(transaction.usedPrivilege, at: .commit)
        try requireNames(of: transaction, at: .commit)
    }
}
