package import FileSystem
package import GraphModel
package import Storage

/// The last transaction that a member has made readable. The log does not tell that: an entry has only the commit point
/// of the ones before it. The file has the layout and the durability of ``AcknowledgedPosition``.
package struct AppliedPosition {
    private var noted: AcknowledgedPosition
    var file: any File { noted.file }

    /// Applies what the store had applied before the process ended. Checksums are chained, so a log that has the noted
    /// position has the same history; any other log is left as it is.
    init(_ path: String, _ fileSystem: any FileSystem, restoring store: Store?) throws(GraphError) {
        noted = try translatingErrors(of: AcknowledgedPosition(path, fileSystem))
        guard let store, store.knownPosition(of: noted.latest.transactionID) == noted.latest else {
            try translatingErrors(of: noted.reset(to: .zero))
            return
        }
        // The member finds damage at its first tick, and copies the store.
        do throws(GraphError) { try store.apply(upTo: noted.latest.transactionID) } catch  where error.code == .corrupt
        {}
    }

    /// The same for a store that is read before its engine exists.
    package static func restore(_ store: Store, hardStatePath: String, _ fileSystem: any FileSystem) throws(GraphError)
    {
        let path = hardStatePath + ".applied"
        if fileSystem.exists(path) { _ = try AppliedPosition(path, fileSystem, restoring: store) }
    }

    /// Call it before the transaction becomes readable.
    mutating func note(_ transactionID: TransactionID, of store: Store) throws(GraphError) {
        guard let position = store.knownPosition(of: transactionID) else { return }
        try translatingErrors(of: noted.note(position))
    }
}
