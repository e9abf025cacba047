package import GraphModel
internal import QueryEngine
package import Storage

extension Database: ChangeSource {
    package func store(reaching position: ChangePosition?) throws(GraphError) -> Store {
        if let position, try lags(behind: position) {
            try block { [self] () throws(GraphError) in try await waitUntilApplied(position.transactionID) }
        }
        return try pipeline.readableStore()
    }

    private func lags(behind position: ChangePosition) throws(GraphError) -> Bool {
        let store = try pipeline.readableStore()
        try store.requireOwn(position)
        return store.applied.transactionID < position.transactionID && status.mode == .ha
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
