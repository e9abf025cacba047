package import FileSystem
package import GraphModel
package import Storage

/// The last transaction that a member has made readable. The log does not tell that: an entry has only the commit point
/// of the ones before it. The file has the layout and the durability of ``AcknowledgedPosition``.
package struct AppliedPosition {
    private var noted: AcknowledgedPosition
    var file: any File { noted.file }

    /// Applies what the store had applied before the process ended, as far as its log still has that.
    init(_ path: String, _ fileSystem: any FileSystem, restoring store: Store?) throws(GraphError) {
        noted = try translatingErrors(of: AcknowledgedPosition(path, fileSystem))
        let committed = store.flatMap { Self.committedEnd(of: $0, noted: noted.latest) }
        try translatingErrors(of: noted.reset(to: committed ?? .zero))
        guard let store, let committed else { return }
        // The member finds damage at its first tick, and copies the store.
        do throws(GraphError) { try store.apply(upTo: committed.transactionID) } catch  where error.code == .corrupt {}
    }

    /// How far a log is known to be committed; nil if it may have another history than the noted position.
    ///
    /// Checksums are chained, so a log that has the position has the same history. A log that ends before it, in the same epoch,
    /// has lost its end. One master wrote all entries of that epoch, so the rest precedes a committed entry.
    private static func committedEnd(of store: Store, noted: LogPosition) -> LogPosition? {
        let last = store.last
        if last.epoch == noted.epoch, last.transactionID < noted.transactionID { return last }
        return store.knownPosition(of: noted.transactionID) == noted ? noted : nil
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
