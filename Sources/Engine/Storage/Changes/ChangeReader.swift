internal import FileSystem
package import GraphModel

/// Reads captured changes from a store's log, in order. It holds on to neither the store nor its files, so a slow
/// client keeps nothing from being pruned.
package struct ChangeReader: Sendable {
    /// Behind everything that was read.
    package private(set) var position: ChangePosition
    private var records: ArraySlice<LogRecord> = []
    private var open: (transaction: CapturedTransaction, nextIndex: Int)?

    private static let readByteCount = 256 << 10

    /// Throws `.captureDisabled`, and `.invalidChangeID` when the store cannot give all changes behind the position.
    package init(_ store: Store, behind position: ChangePosition) throws(GraphError) {
        self.position = position
        let id = position.transactionID
        try store.requireOwn(position)
        let earliest = try store.earliestChange().transactionID
        guard id > earliest || (id == earliest && position.isBetweenTransactions) else { throw gone(from: store) }
        guard id <= store.applied.transactionID, try store.position(of: id)?.checksum == position.checksum else {
            throw otherHistory
        }
        if position.isBetweenTransactions { return }
        guard let record = try store.records(after: TransactionID(id.rawValue - 1), maximumByteCount: 0)?.first else {
            throw gone(from: store)
        }
        try begin(record, at: Int(position.sequence) + 1, store)
    }

    /// Whether all changes up to a transaction have been read.
    package func hasReached(_ last: TransactionID) -> Bool { open == nil && position.transactionID >= last }

    /// Takes a step: gives the next change, or nil for a transaction without any. Call it only while the reader has not
    /// reached a transaction that the store has applied. It may wait for the disk.
    ///
    /// Throws `.captureDisabled`, `.invalidChangeID` when the next changes are gone, `.memoryBudget` and `.corrupt`.
    package mutating func advance(in store: Store) throws(GraphError) -> Change? {
        if open == nil {
            try begin(try nextRecord(store), at: 0, store)
            records.removeFirst()
        }
        guard let (transaction, index) = open else { return nil }
        let change = transaction[index]
        open = index + 1 < transaction.count ? (transaction, index + 1) : nil
        position = open == nil ? transaction.end : change.position
        return change
    }

    private mutating func nextRecord(_ store: Store) throws(GraphError) -> LogRecord {
        if records.isEmpty {
            let state = store.state
            guard try state.requireCapture().start <= position.transactionID,
                let read = try store.records(after: position.transactionID, maximumByteCount: Self.readByteCount)
            else { throw gone(from: store) }
            // Later entries may never be committed.
            records = read.prefix { $0.position.transactionID <= state.position.transactionID }
        }
        guard let record = records.first, record.previousChecksum == position.checksum else { throw otherHistory }
        return record
    }

    private mutating func begin(_ record: LogRecord, at index: Int, _ store: Store) throws(GraphError) {
        if let transaction = try CapturedTransaction(record, store.storeID, store.state), index < transaction.count {
            open = (transaction, index)
        } else {
            position = ChangePosition(store.storeID, behind: record.position)
        }
    }

    private func gone(from store: Store) -> GraphError {
        let start = store.state.capture.start
        let cause =
            position.transactionID < start
            ? "capturing was off until \(start)"
            : "the log here begins with \(store.firstAvailable) (martlet.cdc.keep_time, martlet.cdc.keep_size)"
        return GraphError(
            .invalidChangeID, "the changes after \(position.transactionID) are gone: \(cause). \(Self.remedy)")
    }

    private var otherHistory: GraphError {
        GraphError(
            .invalidChangeID,
            "\(position.transactionID) of this id is not in the database's history, which may have been restored to an earlier point in time. \(Self.remedy)"
        )
    }

    private static let remedy = "Read the graph anew, and go on from db.cdc.current"
}
