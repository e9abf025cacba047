internal import FileSystem
package import GraphModel

/// The part of the log in which clients can read changes.
package struct KeptChanges: Sendable, Equatable {
    /// The size of its files.
    package var byteCount: UInt64
    /// The size of those that recovery does not need. ``ChangeRetention/byteCount`` limits it.
    package var prunableByteCount: UInt64
    /// The last transaction before it.
    package var start: TransactionID
}

extension AppliedState {
    var capture: ChangeCapture { view.schema.schema.capture }

    @discardableResult
    func requireCapture() throws(GraphError) -> ChangeCapture {
        if capture.isOn { return capture }
        throw GraphError(
            .captureDisabled,
            "this database does not capture its changes: run ALTER DATABASE neo4j SET OPTION txLogEnrichment 'DIFF'")
    }
}

extension Transaction {
    /// The position behind the last change that the snapshot shows. Throws `.captureDisabled`.
    package func currentChange() throws(GraphError) -> ChangePosition {
        try state.requireCapture()
        return ChangePosition(base.manifest.storeID, behind: state.position)
    }
}

extension Store {
    /// The position before the oldest change that the log has. Throws `.captureDisabled`.
    package func earliestChange() throws(GraphError) -> ChangePosition {
        ChangePosition(storeID, behind: try log.position(of: try state.requireCapture().start) ?? log.start)
    }

    /// Throws `.invalidChangeID` for a position of another database.
    package func requireOwn(_ position: ChangePosition) throws(GraphError) {
        guard position.storeID != storeID else { return }
        throw GraphError(
            .invalidChangeID, "the id is of a change in store \(position.storeID), this is store \(storeID)")
    }

    /// nil while the store captures nothing. Reads no file.
    package var keptChanges: KeptChanges? {
        let capture = state.capture
        guard capture.isOn else { return nil }
        let all = log.byteCount(after: capture.start)
        return KeptChanges(
            byteCount: all, prunableByteCount: all - min(all, log.byteCount(after: checkpointed.transactionID)),
            start: max(capture.start, log.start.transactionID))
    }

    /// Prunes the log as a checkpoint does, but by other limits for changes. Waits for a checkpoint that runs.
    package func pruneLog(keeping retention: ChangeRetention) throws(GraphError) {
        try checkpointing.withLock { isClosed throws(GraphError) in
            if !isClosed, !options.isReadOnly { try pruneLogWhileCheckpointing(retention) }
        }
    }

    func pruneLogWhileCheckpointing(_ retention: ChangeRetention) throws(GraphError) {
        let capture = state.capture
        let needless = checkpointed.transactionID
        let held = space.level == .ample ? options.logHolds?.earliest(in: log, of: directory) : nil
        try log.prune(
            upTo: min(needless, held ?? needless), now: wallClockMilliseconds(),
            changes: capture.isOn ? (capture.start, retention) : nil)
    }
}
