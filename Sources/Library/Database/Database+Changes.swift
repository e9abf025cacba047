internal import FileSystem
package import GraphModel
internal import QueryEngine
package import Storage

extension Database: ChangeSource {
    package func store(reaching position: ChangePosition?) throws(GraphError) -> Store {
        if let position, try lags(behind: position) {
            try block { [self] () throws(GraphError) in try await catchUp(to: position.transactionID) }
        }
        return try pipeline.readableStore()
    }

    /// Does not wait for a transaction that the master does not have either, as after a restore to an earlier moment.
    private func catchUp(to transactionID: TransactionID) async throws(GraphError) {
        let deadline = monotonicNanoseconds() + options.bookmarkTimeout.rawValue * 1_000_000
        // A member that has just started, or whose master changes, cannot ask at once.
        while let member = clusterMember, try pipeline.readableStore().last.transactionID < transactionID {
            if (try? await member.pullUpdates(timeout: 2000)) != nil, case let status = status,
                status.role == .slave || status.isWritableMaster
            {
                if try pipeline.readableStore().last.transactionID < transactionID { return }
            } else if monotonicNanoseconds() < deadline {
                await withCheckedContinuation { continuation in
                    member.waitUntilApplied(transactionID, timeout: 100) { _ in continuation.resume() }
                }
            } else {
                throw GraphError(
                    .bookmarkTimeout,
                    "\(transactionID) did not arrive here within \(options.bookmarkTimeout): try again or ask another member"
                )
            }
        }
        try await waitUntilApplied(transactionID)
    }

    private func lags(behind position: ChangePosition) throws(GraphError) -> Bool {
        let store = try pipeline.readableStore()
        try store.requireOwn(position)
        return store.applied.transactionID < position.transactionID && (standby != nil || status.mode == .ha)
    }

    /// Returns once a later transaction than this one is readable here, at the latest after `limit`.
    package func waitForCommit(after transactionID: TransactionID, limit: Milliseconds) async throws(GraphError) {
        let store = try pipeline.readableStore()
        let wakening = Wakening()
        let waiter = store.commitWatch.add { wakening.wake() }
        defer { store.commitWatch.remove(waiter) }
        if store.applied.transactionID > transactionID { return }
        var request = RequestOptions()
        request.timeout = limit
        await wakening.wait(makeControl(request))
    }
}
