internal import FileSystem
public import GraphModel
internal import Synchronization

extension Store {
    /// Around the commit of an entry of this size, memory that was freed goes back to the system at once.
    package static let greatEntryByteCount = 48 << 20

    /// Makes the changes of log entries readable, in order, up to and including a transaction. Call it only for entries
    /// that are committed.
    ///
    /// The result depends only on the store and the entries, so it is the same on every member. Throws `.corrupt` when
    /// an entry does not fit this store. The store must stop then: a transaction is never applied in part.
    public func apply(upTo transactionID: TransactionID) throws(GraphError) {
        var areGreat = false
        // The checkpoint that follows runs on another thread, and cannot use the memory of the entries.
        defer { if areGreat { returnFreeMemory() } }
        try applying.withLock { _ throws(GraphError) in
            let records = takeUnapplied(upTo: transactionID)
            if records.isEmpty { return }
            areGreat = records.contains { $0.bytes.count >= Self.greatEntryByteCount }
            // Nor can this thread use that of the write set or the frames.
            let hasLayers = !waitingLayers.isEmpty
            if areGreat, !hasLayers { returnFreeMemory() }
            let before = state
            var application = Application(before, in: before.view)
            for record in records {
                do throws(GraphError) {
                    let isSpliced = hasLayers ? try splice(record, in: &application) : false
                    if !isSpliced { try application.apply(record) }
                } catch {
                    // A damaged segment reads as if it were empty. So a damaged file is reported as the cause, not what
                    // followed from it.
                    try damage.requireNone()
                    throw error
                }
                guard application.asksForComparison else { continue }
                // The comparison needs the graph right after this entry, not after the whole batch.
                let here = publish(application)
                hooks.onGraphComparison?(MarkedGraph(here))
                application = Application(here, in: here.view)
            }
            let after = publish(application)
            if after.view.schema !== before.view.schema { schemaWatch.wake() }
            commitWatch.wake()
            measureOverlay()
        }
    }

    /// Returns whether the entry was applied by its prepared layers. Those that do not fit are freed before it returns.
    private func splice(_ record: LogRecord, in application: inout Application) throws(GraphError) -> Bool {
        guard let layers = waitingLayers.take(for: record.position), try application.splice(layers, of: record) else {
            return false
        }
        waitingLayers.noteSpliced()
        return true
    }

    @discardableResult
    private func publish(_ application: Application) -> AppliedState {
        let after = application.finish()
        for (tag, transaction) in application.tags { commitTags.note(tag, in: transaction) }
        current.withLock { $0 = after }
        // After the new state is in force, so that a client that hears of its committed request can also read it.
        if !application.requests.isEmpty { requests.add(application.requests) }
        return after
    }

    private func takeUnapplied(upTo transactionID: TransactionID) -> [LogRecord] {
        unapplied.withLock { unapplied in
            var records: [LogRecord] = []
            while let record = unapplied.first, record.position.transactionID <= transactionID {
                records.append(record)
                unapplied.removeFirst()
                unappliedSize.subtract(record.bytes.count, ordering: .relaxed)
            }
            return records
        }
    }
}
