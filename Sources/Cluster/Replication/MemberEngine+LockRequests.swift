public import GraphModel
public import Storage

// Locks of this member's own transactions.
extension MemberEngine {
    /// Gets a lock for a transaction of this member, which holds it here already, from the master. `done` is called once,
    /// on the thread that drives the engine: with nil when the lock is held and what its last holder did is readable here.
    ///
    /// - Parameters:
    ///   - session: identifies the transaction; not 0, never used again after ``unlock(session:now:)``.
    ///   - isFirst: the transaction has nothing from the master yet.
    ///   - timeout: longest time to wait for other holders.
    public func lock(
        _ entity: EntityID, _ mode: LockMode, session: UInt64, isFirst: Bool, timeout: Milliseconds, now: Instant,
        done: @escaping @Sendable (GraphError?) -> Void
    ) {
        let request = ReplicationMessage.LockRequest(
            session: session, isFirst: isFirst, entity: entity, mode: mode, timeout: timeout)
        lock(request, isHeldHere: true, now: now, onWait: { _ in }) { result in
            if case .failure(let error) = result { done(error) } else { done(nil) }
        }
    }

    /// Where this member's transactions acquire batches of locks.
    package enum LockSite: Sendable {
        /// This member is the master.
        case here
        case master
        /// The master is of an earlier release, so that locks hold only on this member.
        case hereOnly
    }

    /// nil without a master.
    package func lockSite(now: Instant) -> LockSite? {
        if core.isMaster { return .here }
        guard let master = core.knownMaster(now: now) else { return nil }
        return capabilities.includes(master) ? .master : capabilities.hasOldMaster(now: now) ? .hereOnly : nil
    }

    /// The same for any request. `done` gets the last transaction that may have changed what the locks protect.
    package func lock(
        _ request: ReplicationMessage.LockRequest, isHeldHere: Bool, now: Instant,
        onWait: @escaping @Sendable (LockWait) -> Void,
        done: @escaping @Sendable (Result<TransactionID, GraphError>) -> Void
    ) {
        guard request.isFirst || lockRequests.sessions.contains(request.session) else {
            return done(.failure(Self.lostLocks("this member follows another master, or lost touch with it")))
        }
        let again: (Instant) -> Void = { [unowned self] in
            lock(request, isHeldHere: isHeldHere, now: $0, onWait: onWait, done: done)
        }
        if core.expectsMaster(now: now) { return hold(now, again) { done(.failure($0)) } }
        if background.isSequencing { return background.whenSequencerIsFree(now, again) }
        if core.isMaster {
            if let refusal = core.refusalOfCommits(now: now) { return done(.failure(refusal)) }
            guard isHeldHere else { return done(.failure(Self.lostLocks("this member has become master"))) }
            lockRequests.sessions.insert(request.session)
            return finishLock(request.entity, lastChange(under: request), now, done)
        }
        guard let master = core.knownMaster(now: now) else {
            let key = LockTable.Key(request.entity)
            return done(.failure(GraphError(.noMaster, "there is no master now that could lock \(key): try again")))
        }
        if request.batch != nil, !capabilities.includes(master) {
            return done(.failure(Self.lostLocks("this member follows another master")))
        }
        if let refusal = refusalForOwnDisk(now: now) { return done(.failure(refusal)) }
        lockRequests.sessions.insert(request.session)
        // A master of the version before knows no locks of others.
        if core.clusterVersion < 2 { return done(.success(.zero)) }
        if request.batch == nil { lockRequests.explicitSessions.insert(request.session) }
        var request = request
        request.timeout = min(request.timeout, Self.lockTimeMaximum)
        askMaster(.init(request: request, completion: done, onWait: onWait, deadline: now, sentAt: now), now)
    }

    func askMaster(_ pending: LockRequests.Pending, _ now: Instant) {
        var pending = pending
        pending.deadline = now + pending.request.timeout + LockRequests.answerTime
        pending.sentAt = now
        let id = waiters.makeID()
        lockRequests.pending[id] = pending
        if let master = core.followed { send(.lock(id: id, pending.request), to: master) }
    }

    /// The transaction is committed. Its client waits until it can read that here, and others need not wait so long.
    func releaseExplicitLocks(of session: UInt64) {
        guard lockRequests.explicitSessions.remove(session) != nil, let master = core.followed else { return }
        send(.unlock(session: session), to: master)
    }

    /// The transaction has ended: what it has from the master is released.
    public func unlock(session: UInt64, now: Instant) {
        forgetLocks(session: session)
        for pending in lockRequests.removePending(where: { $0.request.session == session }) {
            pending.completion(
                .failure(GraphError(.transactionClosed, "the transaction ended while it waited for a lock")))
        }
        // Where this gets lost the master asks.
        if !core.isMaster, core.clusterVersion >= 2, let master = core.knownMaster(now: now) {
            send(.unlock(session: session), to: master)
        }
    }

    /// The same after the commit of a transaction with batches, whose locks the master has released by itself.
    package func forgetLocks(session: UInt64) {
        lockRequests.sessions.remove(session)
        lockRequests.explicitSessions.remove(session)
    }

    private static let lockTimeMaximum: Milliseconds = 86_400_000

    func lockAnswered(
        _ id: UInt64, _ session: UInt64, _ outcome: ReplicationMessage.LockOutcome, from sender: MemberID,
        _ now: Instant
    ) {
        guard let pending = lockRequests.pending.removeValue(forKey: id) else {
            return answerLockCheck([session], from: sender)
        }
        switch outcome {
        case .granted(let lastChange): catchUp(for: pending, through: lastChange, now)
        case .failed(let reason, let message):
            pending.completion(.failure(GraphError(reason.code.fromPresumedMaster, message)))
        }
    }

    func answerLockCheck(_ sessions: [UInt64], from sender: MemberID) {
        for session in sessions where !lockRequests.sessions.contains(session) {
            send(.unlock(session: session), to: sender)
        }
    }

    private func finishLock(
        _ entity: EntityID, _ lastChange: TransactionID, _ now: Instant,
        _ done: @escaping @Sendable (Result<TransactionID, GraphError>) -> Void
    ) {
        let timeout = options.writeTimeout
        waitUntilApplied(lastChange, deadline: now + timeout, isOfCommit: true) { arrived in
            done(arrived ? .success(lastChange) : .failure(Self.lateness(of: lastChange, entity, after: timeout)))
        }
    }

    static func lateness(of lastChange: TransactionID, _ entity: EntityID, after timeout: Milliseconds) -> GraphError {
        GraphError(
            .lockTimeout,
            "\(lastChange), which changed \(LockTable.Key(entity)) last, did not become readable here within \(timeout): try again"
        )
    }

    /// The mastership under which transactions of this member have locks is over.
    func loseLocks(_ reason: String) {
        if lockRequests.sessions.isEmpty { return }
        lockRequests.sessions = []
        lockRequests.explicitSessions = []
        for pending in lockRequests.removePending(where: { _ in true }) {
            pending.completion(.failure(Self.lostLocks(reason)))
        }
    }

    package static func lostLocks(_ reason: String) -> GraphError {
        GraphError(
            .masterChanged,
            "the locks of this transaction are gone: \(reason). Nothing was applied, run it again")
    }

    func expireLockRequests(_ now: Instant) {
        if lockRequests.pending.isEmpty { return }
        let time = capabilities.clock.time(now: now)
        for pending in lockRequests.removePending(where: { $0.deadline <= time }) {
            let key = LockTable.Key(pending.request.entity)
            pending.completion(
                .failure(
                    GraphError(.lockTimeout, "the master did not answer a request for the lock of \(key): try again")))
        }
        guard !core.isMaster, let master = core.knownMaster(now: now) else { return }
        for id in lockRequests.pending.keys.sorted() {
            guard let pending = lockRequests.pending[id],
                now.milliseconds(since: pending.sentAt) >= LockRequests.resendInterval
            else { continue }
            lockRequests.pending[id]?.sentAt = now
            send(.lock(id: id, pending.request), to: master)
        }
    }
}
