internal import Database
internal import GraphModel
internal import QueryEngine

// Writes that run on the event loop, without a task or a pipe. Whatever is not a plain success goes on as any other
// statement does.
extension BoltConnection {
    // MARK: Outside of a transaction

    func awaitTurn(_ ready: ReadyStatement) {
        awaited = .briefWrite(ready)
        joinsBatches = true
        batch.add(self)
    }

    func takeTurn() {
        guard case .briefWrite(let ready)? = awaited else { return }
        // A write is not committed before its client has asked for the result.
        guard hasPipelinedDemand, !ready.control.isCancelled else { return continueElsewhere(ready, after: nil) }
        let commits = batch.commits(to: database)
        database.writeBriefly(ready, keepingEncoder(keepsWritten: true), in: commits) { [self] begun in
            batch.deliver { [self] in answer(begun) }
        }
    }

    private func answer(_ begun: BegunWrite<RecordEncoder>?) {
        // The client has gone.
        guard case .briefWrite(let ready)? = awaited else { return }
        guard let (encoder, transactionID) = begun.flatMap(database.acknowledged) else {
            return continueElsewhere(ready, after: begun)
        }
        awaited = nil
        answerRun(with: encoder, transactionID, queryID: nil)
        ended(.done)
    }

    private func continueElsewhere(_ ready: ReadyStatement, after begun: BegunWrite<RecordEncoder>?) {
        let ending = startAlone(ready, after: begun)
        if ready.control.isCancelled { interrupt() }
        if let ending { ended(ending) }
    }

    // MARK: Within a transaction

    /// Returns whether the statement has run.
    func runBriefly(
        _ statement: Statement, _ control: ExecutionControl, in detached: DetachedTransaction, queryID: Int?
    ) throws(GraphError) -> Bool {
        // An earlier statement may still run.
        guard lastStep == nil else { return false }
        let encoder = try database.runBriefly(statement, control, in: detached) {
            keepingEncoder(keepsWritten: false)
        }
        if let encoder { answerRun(with: encoder, nil, queryID: queryID) }
        return encoder != nil
    }

    /// Returns whether the commit is under way.
    func commitBriefly(_ detached: DetachedTransaction, snapshot: TransactionID?) -> Bool {
        guard lastStep == nil else { return false }
        joinsBatches = true
        return detached.commitBriefly(by: identity.access, in: batch.openCommits(to: database)) { [self] begun in
            batch.deliver { [self] in answerCommit(of: detached, begun, snapshot: snapshot) }
        }
    }

    private func answerCommit(of detached: DetachedTransaction, _ begun: BegunWrite<Void>, snapshot: TransactionID?) {
        if let transactionID = detached.acknowledged(begun) {
            answerCommit(transactionID)
            return ended(.done)
        }
        Task(executorPreference: executor) { [self] in
            do throws(GraphError) {
                answerCommit(try await detached.commit(after: begun) ?? snapshot)
                ended(.done)
            } catch {
                ended(.failed(error))
            }
        }
    }

    private func keepingEncoder(keepsWritten: Bool) -> RecordEncoder {
        RecordEncoder(form, nil, keepsWritten: keepsWritten, byteCountMaximum: ExecutionControl.briefByteCountMaximum)
    }
}
