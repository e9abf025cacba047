internal import GraphModel
internal import Storage

// Being a slave: commits that the master orders.
extension MemberEngine {
    func forward(
        _ writeSet: [UInt8], lockSession: UInt64, to master: MemberID, _ now: Instant,
        _ done: @escaping CommitWaiters.Completion
    ) {
        let (id, epoch, isCapable) = (waiters.makeID(), core.followedEpoch, capabilities.includes(master))
        var inquiry: CommitInquiry?
        // A client with a request id finds the outcome by sending its request again.
        if isCapable, !core.isOptimistic, core.followed == master, let epoch, let store,
            WriteSet.requestID(in: writeSet) == nil
        {
            inquiry = CommitInquiry(CommitTag(epoch: epoch, number: id), in: store)
        }
        waiters.forwarded[id] = .init(completion: done, deadline: now + options.writeTimeout, inquiry: inquiry)
        let (writeSet, tag) = (core.clusterVersion >= 2 ? writeSet : WriteSet.downgraded(writeSet), inquiry?.tag)
        @Sendable func message() -> ReplicationMessage {
            let bytes = tag.map { WriteSet.tagged(writeSet, with: $0) } ?? writeSet
            return .commit(id: id, writeSet: bytes, lockSession: lockSession, epoch: epoch)
        }
        if isCapable, writeSet.count > options.bulkByteCount { return bulk.send(to: master, message) }
        send(message(), to: master)
    }

    /// Ends the commits in doubt whose outcome the log shows by now.
    func resolveForwarded() {
        guard waiters.hasDoubts, let store, !core.isOptimistic else { return }
        waiters.hasDoubts = false
        for id in waiters.forwarded.keys.sorted() {
            guard let inquiry = waiters.forwarded[id]?.inquiry, inquiry.isInDoubt else { continue }
            guard let outcome = inquiry.outcome(in: store) else {
                waiters.hasDoubts = true
                continue
            }
            if case .success(let transactionID) = outcome { epochs.note(transactionID, inquiry.tag.epoch) }
            waiters.forwarded.removeValue(forKey: id)?.completion(outcome)
        }
    }

    func forwardedCommitEnded(_ id: UInt64, _ outcome: ReplicationMessage.CommitOutcome) {
        if case .failed(.outcomeUnknown, _, _) = outcome, waiters.doubt(id) { return }
        guard let waiting = waiters.forwarded.removeValue(forKey: id) else { return }
        switch outcome {
        case .failed(.requestCommitted, let message, let first?):
            tellOnceApplied(
                first, waiting, .failure(GraphError(.requestCommitted, message, conflictingTransaction: first)))
        case .failed(let reason, let message, let winner):
            waiting.completion(.failure(GraphError(reason.code, message, conflictingTransaction: winner)))
        case .committed(let transactionID, let epoch):
            epochs.note(transactionID, epoch)
            tellOnceApplied(transactionID, waiting, .success(transactionID))
        }
    }

    /// Committed for good; the client is told once it can read it here.
    private func tellOnceApplied(
        _ transactionID: TransactionID, _ waiting: CommitWaiters.Forwarded, _ result: Result<TransactionID, GraphError>
    ) {
        let completion = waiting.completion
        waiters.applied.append(
            .init(transactionID: transactionID, deadline: waiting.deadline + options.writeTimeout, isOfCommit: true) {
                arrived in
                completion(
                    arrived
                        ? result
                        : .failure(
                            GraphError(
                                .outcomeUnknown,
                                "\(transactionID) is committed, but this member has not received it yet")))
            })
    }

    /// A live old master still answers what it has: it gets the time of a lease for that.
    func shortenForwarded(_ now: Instant) {
        for id in waiters.forwarded.keys {
            guard !waiters.doubt(id), let waiting = waiters.forwarded[id] else { continue }
            waiters.forwarded[id] = .init(
                completion: waiting.completion, deadline: min(waiting.deadline, now + options.leaseTime))
        }
    }

    func failForwarded(_ reason: String) {
        let doubtful = waiters.forwarded.filter { waiters.doubt($0.key) }
        for id in doubtful.keys { waiters.forwarded[id] = nil }
        defer { waiters.forwarded.merge(doubtful) { $1 } }
        waiters.failForwarded(
            GraphError(
                .outcomeUnknown, "\(reason) before it answered: the transaction may or may not have been committed"))
    }
}
