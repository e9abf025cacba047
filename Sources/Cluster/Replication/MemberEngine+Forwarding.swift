internal import Coordination
internal import GraphModel
internal import Storage

// Being a slave: commits that the master orders.
extension MemberEngine {
    func forward(
        _ writeSet: [UInt8], lockSession: UInt64, to master: MemberID, _ now: Instant,
        _ done: @escaping CommitWaiters.Completion
    ) {
        let (id, epoch, isCapable) = (waiters.makeID(), core.followedEpoch, capabilities.understandsTags(master))
        var inquiry: CommitInquiry?
        // A client with a request id finds the outcome by sending its request again.
        if isCapable, !core.isOptimistic, core.followed == master, let epoch, let store,
            WriteSet.requestID(in: writeSet) == nil
        {
            inquiry = CommitInquiry(CommitTag(epoch: epoch, number: id), in: store)
        }
        let writeSet = core.clusterVersion >= 2 ? writeSet : WriteSet.downgraded(writeSet)
        let repetition = epoch.map { epoch in
            let dueAt = writeSet.count > options.bulkByteCount ? nil : now + repetitionDelay(after: 0)
            return CommitWaiters.Repetition(writeSet: writeSet, lockSession: lockSession, epoch: epoch, dueAt: dueAt)
        }
        waiters.forwarded[id] = .init(
            completion: done, deadline: now + options.writeTimeout, inquiry: inquiry, repetition: repetition)
        send(writeSet, tag: inquiry?.tag, to: master) { bytes in
            .commit(id: id, writeSet: bytes, lockSession: lockSession, epoch: epoch)
        }
    }

    private func send(
        _ writeSet: [UInt8], tag: CommitTag?, to master: MemberID,
        _ envelop: @escaping @Sendable ([UInt8]) -> ReplicationMessage
    ) {
        @Sendable func message() -> ReplicationMessage {
            envelop(tag.map { WriteSet.tagged(writeSet, with: $0) } ?? writeSet)
        }
        if capabilities.includes(master), writeSet.count > options.bulkByteCount {
            return bulk.send(to: master, message)
        }
        send(message(), to: master)
    }

    // MARK: Sending again

    private func repetitionDelay(after count: Int) -> Milliseconds {
        let doublingCountMaximum = 6
        return (options.leaseTime / 2).doubled(count, atMost: doublingCountMaximum)
    }

    /// A master of an earlier release would drop a repetition.
    private var mayRepeatCommits: Bool {
        guard core.sendsCommitsAgain, let master = core.followed else { return false }
        return core.health.vitals.keys.contains(master)
    }

    /// Sends the commits again that have had no answer for a while, if their master is still there.
    func repeatForwarded(_ now: Instant) {
        guard !waiters.forwarded.isEmpty, mayRepeatCommits, let master = core.knownMaster(now: now),
            capabilities.includes(master)
        else { return }
        let due = waiters.forwarded.filter { $1.repetition?.dueAt.map { now >= $0 } ?? false }
        for (id, forwarded) in due.sorted(by: { $0.key < $1.key }) {
            guard var repetition = forwarded.repetition, repetition.epoch == core.followedEpoch else { continue }
            repetition.count += 1
            let isLarge = repetition.writeSet.count > options.bulkByteCount
            repetition.dueAt = isLarge ? nil : now + repetitionDelay(after: repetition.count)
            waiters.forwarded[id]?.repetition = repetition
            send(repetition.writeSet, tag: forwarded.inquiry?.tag, to: master) { [repetition] bytes in
                .commitAgain(id: id, writeSet: bytes, lockSession: repetition.lockSession, epoch: repetition.epoch)
            }
        }
    }

    /// Any frame under way may have been lost with the connection to the master.
    func repeatForwardedAfterBreak(_ now: Instant) {
        let reason = "the connection to the master broke"
        guard mayRepeatCommits else { return failForwarded(reason) }
        for id in waiters.forwarded.keys {
            _ = waiters.doubt(id)
            waiters.forwarded[id]?.repetition?.dueAt = now
        }
        waiters.failReserves(because: reason)
    }

    // MARK: Outcomes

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
            let repetition = GraphError(.requestCommitted, message, conflictingTransaction: first)
            tellOnceApplied(first, of: core.hard.promised, waiting, .failure(repetition))
        case .failed(.unavailable, _, _) where core.modes.isReadOnly: waiting.completion(.failure(Self.readOnlyRefusal))
        case .failed(let reason, let message, let winner):
            waiting.completion(.failure(GraphError(reason.code, message, conflictingTransaction: winner)))
        case .committed(let transactionID, let epoch):
            epochs.note(transactionID, epoch)
            if let session = waiting.repetition?.lockSession { releaseExplicitLocks(of: session) }
            tellOnceApplied(transactionID, of: epoch, waiting, .success(transactionID))
        }
    }

    /// Committed for good; the client is told once it can read it here.
    func tellOnceApplied(
        _ transactionID: TransactionID, of epoch: Epoch, _ waiting: CommitWaiters.Forwarded,
        _ result: Result<TransactionID, GraphError>
    ) {
        confirmed.add(
            .init(
                transactionID: transactionID, epoch: epoch, deadline: waiting.deadline + options.writeTimeout,
                result: result, completion: waiting.completion))
    }

    /// A live old master still answers what it has: it gets the time of a lease for that.
    func shortenForwarded(_ now: Instant) {
        for id in waiters.forwarded.keys {
            waiters.forwarded[id]?.hasOutlivedMaster = true
            guard !waiters.doubt(id), let waiting = waiters.forwarded[id] else { continue }
            waiters.forwarded[id]?.deadline = min(waiting.deadline, now + options.leaseTime)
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
