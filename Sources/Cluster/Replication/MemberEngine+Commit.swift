public import GraphModel
internal import Coordination
internal import FileSystem
internal import Storage

// Commits, from clients of this member and of the slaves.
extension MemberEngine {
    /// Orders a write set here or at the master. `done` is called once, on the thread that drives the engine: with the
    /// transaction once it is committed and readable on this member, or with an error whose code says whether anything
    /// may have been applied.
    ///
    /// `.requestCommitted` says that its request was carried out before, in a transaction that is readable here.
    ///
    /// - Parameters:
    ///   - lockSession: the transaction's, when it has explicit locks; they must have held until now.
    ///   - hasLocksHere: whether it has locks of this member's present mastership that the engine does not know of.
    public func commit(
        _ writeSet: [UInt8], lockSession: UInt64 = 0, hasLocksHere: Bool = false, now: Instant,
        done: @escaping @Sendable (Result<TransactionID, GraphError>) -> Void
    ) {
        if lockSession != 0 && !lockRequests.sessions.contains(lockSession) {
            return done(.failure(Self.lostLocks("this member follows another master, or lost touch with it")))
        }
        if core.register != nil, core.clusterVersion < 2, WriteSet.requestID(in: writeSet) != nil {
            return done(.failure(Self.requestIDUnsupported))
        }
        if let refusal = core.refusal(of: WriteSet.content(of: writeSet)), !refusal.isRetryable {
            return done(.failure(refusal))
        }
        if let epoch = core.masterEpoch {
            let hasLocks = lockSession != 0 || hasLocksHere
            let owner = CommitWaiters.Owner.local(done, lockedIn: hasLocks ? epoch : nil)
            guard staging.isWorthPreparing(writeSet, now) else { return order(.encoded(writeSet), for: owner, now) }
            return staging.prepare(writeSet, for: owner) { [unowned self] in orderOrForward($0, for: owner, $1) }
        }
        if core.expectsMaster(now: now) {
            return hold(
                now, { [unowned self] in commit(writeSet, lockSession: lockSession, now: $0, done: done) },
                orElse: { done(.failure($0)) })
        }
        guard let master = core.knownMaster(now: now) else {
            return done(.failure(GraphError(.noMaster, "there is no master now: nothing was applied, try again")))
        }
        guard core.mayForward(now: now) else {
            let message = "the master does not hear this member: nothing was applied, try another member"
            return done(.failure(GraphError(.noMaster, message)))
        }
        if let refusal = refusalForOwnDisk(now: now) { return done(.failure(refusal)) }
        forward(writeSet, lockSession: lockSession, to: master, now, done)
    }

    func order(_ writeSet: Submission, for owner: CommitWaiters.Owner, _ now: Instant) {
        if background.isSequencing {
            return background.whenSequencerIsFree(now) { [unowned self] in orderOrForward(writeSet, for: owner, $0) }
        }
        if core.isMaster && core.expectsMaster(now: now) {
            return hold(
                now, { [unowned self] in orderOrForward(writeSet, for: owner, $0) },
                orElse: { [unowned self] in reply(owner, .failure($0)) })
        }
        if !core.isMaster, case .member = owner {
            return reply(
                owner,
                .failure(
                    GraphError(
                        .masterChanged,
                        "member \(options.member.id.rawValue) is not the master any more: nothing was applied")))
        }
        if let refusal = core.refusalOfOrders(now: now) { return reply(owner, .failure(refusal)) }
        if core.refusesWrites { return refuseAsReadOnly(owner) }
        if core.refusal(of: writeSet.content) != nil {
            return orderOnceContentIsKnown(writeSet, for: owner, until: now + options.writeTimeout, now)
        }
        guard let store, let epoch = core.masterEpoch, sharedSequencer.value.withLock({ $0 != nil }) else {
            return reply(
                owner, .failure(GraphError(.noMaster, "member \(options.member.id.rawValue) is not the master")))
        }
        do throws(GraphError) { try requireRoom(for: writeSet, in: store) } catch {
            return reply(owner, .failure(error))
        }
        let (isOptimistic, commitPoint, time) = (core.isOptimistic, core.commitPoint, host.entryTimestamp())
        let ownLocks = lockSession(of: owner)
        let lockHolder = mustRespectLocks(owner, holding: ownLocks) ? store : nil
        @Sendable func validate(_ sequencer: inout Sequencer?) -> Result<LogRecord?, GraphError> {
            Result { () throws(GraphError) in
                if isOptimistic { try writeSet.requireHistory() }
                return try sequencer?.order(
                    writeSet, epoch: epoch, commitPoint: commitPoint, wallClockMilliseconds: time,
                    respecting: lockHolder, besides: ownLocks?.id)
            }
        }
        guard writeSet.byteCount > options.bulkByteCount else {
            return append(sharedSequencer.value.withLock { validate(&$0) }, store, owner, now)
        }
        background.sequence(in: epoch, validate) { [draft = writeSet.draft] engine, result, now in
            if let draft, case .success(let record?) = result { engine.staging.noteOrdered(draft, as: record) }
            engine.append(result ?? .success(nil), store, owner, now)
        }
    }

    /// What holds the locks that another member's commit has here.
    private func lockSession(of owner: CommitWaiters.Owner) -> LockSession? {
        guard case .member(let member, let id) = owner else { return nil }
        return lockHolders.commits[.init(member: member, number: id)]?.session
    }

    /// Whether a write set may change what others have locked here. A transaction of this member has locked all that it
    /// changes, and so has one that defers its locks.
    ///
    /// It does not matter whether the sender has announced its capabilities: its commit may arrive first.
    private func mustRespectLocks(_ owner: CommitWaiters.Owner, holding session: LockSession?) -> Bool {
        guard case .member = owner, session?.defersLocks != true else { return false }
        return capabilities.isEnabled && core.protectsLockHolders
    }

    /// - Parameter entry: nil when the mastership has ended during the validation.
    private func append(
        _ entry: Result<LogRecord?, GraphError>, _ store: Store, _ owner: CommitWaiters.Owner, _ now: Instant
    ) {
        do throws(GraphError) {
            guard let record = try entry.get() else { throw Self.mastershipEnded }
            try store.append([record], wakesLog: false)
            isLogToBeWoken = true
            waiters.ordered.append(
                .init(transactionID: record.position.transactionID, owner: owner, deadline: now + options.writeTimeout))
            if case .member(let origin, _) = owner { step(.ordered(record.position.transactionID, for: origin), now) }
        } catch {
            guard let first = error.committedTransaction,
                first > store.applied.transactionID || waiters.awaitsAcknowledgement(of: first)
            else { return reply(owner, .failure(Self.refusal(for: error))) }
            waiters.join(first, owner, deadline: now + options.writeTimeout, repetition: error)
        }
    }

    /// Has the cluster speak the version that knows the content of a write set, and orders it after that.
    private func orderOnceContentIsKnown(
        _ writeSet: Submission, for owner: CommitWaiters.Owner, until deadline: Instant, _ now: Instant
    ) {
        let content = writeSet.content
        guard let refusal = core.refusal(of: content) else { return orderOrForward(writeSet, for: owner, now) }
        guard refusal.isRetryable, now < deadline, core.isMaster else { return reply(owner, .failure(refusal)) }
        if core.wantedVersion < content.protocolVersion { step(.versionWanted(content.protocolVersion), now) }
        hold(
            now, { [unowned self] in orderOnceContentIsKnown(writeSet, for: owner, until: deadline, $0) },
            orElse: { [unowned self] in reply(owner, .failure($0)) })
    }

    /// A master whose disk has failed orders nothing, and is about to stop: another one will.
    package static func refusal(for error: GraphError) -> GraphError {
        guard error.code == .storageIO else { return error }
        return GraphError(
            .unavailable, "the master cannot write its log: nothing was applied, try again (\(error.message))")
    }

    static let mastershipEnded = GraphError(
        .masterChanged, "the mastership ended before the commit: nothing was applied, try again")

    private static let requestIDUnsupported = GraphError(
        .requestIDUnsupported,
        "not all members speak version 2 of the protocol yet, so a request id cannot be kept: upgrade them, or send the request without X-Request-Id"
    )

    /// After a wait: this member may have become master, or ceased to be.
    private func orderOrForward(_ writeSet: Submission, for owner: CommitWaiters.Owner, _ now: Instant) {
        guard case .local(let completion, let lockEpoch) = owner else { return order(writeSet, for: owner, now) }
        if let lockEpoch, !core.hasKeptLocks(of: lockEpoch) {
            return completion(.failure(Self.lostLocks("this member lost the mastership of \(lockEpoch)")))
        }
        if core.isMaster { return order(writeSet, for: owner, now) }
        guard case .encoded(let bytes) = writeSet else { return completion(.failure(Self.mastershipEnded)) }
        commit(bytes, now: now, done: completion)
    }

    func hold(
        _ now: Instant, _ resume: @escaping (Instant) -> Void, orElse fail: @escaping (GraphError) -> Void
    ) {
        waiters.held.append(.init(deadline: now + options.writeTimeout, resume: resume, fail: fail))
    }

    func reply(_ owner: CommitWaiters.Owner, _ result: Result<TransactionID, GraphError>) {
        reply(owner, result, in: core.masterEpoch)
    }

    func reply(_ owner: CommitWaiters.Owner, _ result: Result<TransactionID, GraphError>, in epoch: Epoch?) {
        switch owner {
        case .local(let completion, _):
            if case .success(let transactionID) = result, let epoch { epochs.note(transactionID, epoch) }
            completion(result)
        case .member(let member, let id):
            let isMaybeOrdered = !maybeOrdered.isEmpty && maybeOrdered.remove(.init(member: member, number: id)) != nil
            let outcome: ReplicationMessage.CommitOutcome =
                switch result {
                case .failure(let error) where isMaybeOrdered && error.committedTransaction == nil:
                    .failed(
                        .outcomeUnknown,
                        message:
                            "member \(options.member.id.rawValue) was started again and may have ordered the transaction before: it may or may not have been committed",
                        winner: nil)
                case .success(let transactionID): .committed(transactionID, epoch ?? .zero)
                case .failure(let error):
                    .failed(
                        .init(error.code, in: core.clusterVersion), message: error.message,
                        winner: error.conflictingTransaction)
                }
            recentRequests.answer(id, of: member, outcome)
            send(.commitReply(id: id, outcome), to: member)
            let key = LockHolders.Key(member: member, number: id)
            // The member sends no unlock after a commit.
            if case .success = result, let holder = lockHolders.commits[key]?.holder,
                lockHolders.transactions[holder]?.session.defersLocks == true
            {
                releaseLocks(ofTransaction: holder)
            }
            lockHolders.commitEnded(key)
        }
    }

    // MARK: From other members

    func acceptCommit(
        _ id: UInt64, _ writeSet: [UInt8], lockSession: UInt64, epoch: Epoch?, from sender: MemberID, _ now: Instant
    ) {
        guard recentRequests.begin(id, from: sender) || !core.ordersOnce else { return }
        if core.mayHaveOrdered(in: epoch, now: now) { maybeOrdered.insert(.init(member: sender, number: id)) }
        guard staging.isWorthPreparing(writeSet, now) else {
            return orderForwarded(.encoded(writeSet), lockSession: lockSession, from: sender, id: id, now)
        }
        // Before its locks are looked at: nobody may get one between that and the order.
        staging.prepare(writeSet, for: .member(sender, id: id)) { [unowned self] in
            orderForwarded($0, lockSession: lockSession, from: sender, id: id, $1)
        }
    }

    /// A commit that is sent again is ordered only if it is certain that it has not come before.
    func acceptRepeatedCommit(
        _ id: UInt64, _ writeSet: [UInt8], lockSession: UInt64, epoch: Epoch, from sender: MemberID, _ now: Instant
    ) {
        switch recentRequests.knowledge(of: id, from: sender) {
        case .underWay: break
        case .answered(let outcome): send(.commitReply(id: id, outcome), to: sender)
        case .new where !core.mayHaveOrdered(in: epoch, now: now):
            acceptCommit(id, writeSet, lockSession: lockSession, epoch: epoch, from: sender, now)
        case .new, .forgotten:
            let message =
                "member \(options.member.id.rawValue) no longer knows whether it has had the transaction before: it may or may not have been committed"
            send(.commitReply(id: id, .failed(.outcomeUnknown, message: message, winner: nil)), to: sender)
        }
    }

    /// Orders a write set of another member's transaction once nobody else has an explicit lock on what it changes. What
    /// others have locked by writing is left to the check of the sequencer: to wait for it would be to lose for sure.
    private func orderForwarded(
        _ writeSet: Submission, lockSession: UInt64, from sender: MemberID, id: UInt64, _ now: Instant
    ) {
        let owner = CommitWaiters.Owner.member(sender, id: id)
        if core.isMaster && core.expectsMaster(now: now) {
            return hold(
                now, { [unowned self] in orderForwarded(writeSet, lockSession: lockSession, from: sender, id: id, $0) },
                orElse: { [unowned self] in reply(owner, .failure($0)) })
        }
        // What cannot be ordered is refused there.
        guard core.refusalOfCommits(now: now) == nil, core.clusterVersion >= 2, let store else {
            return order(writeSet, for: owner, now)
        }
        let session: LockSession
        if lockSession != 0 {
            guard let holder = lockHolders.transactions[.init(member: sender, number: lockSession)] else {
                return reply(owner, .failure(Self.lostLocks("the master has released them")))
            }
            if holder.session.isSuspended { return reply(owner, .failure(Self.busy)) }
            session = holder.session
        } else {
            if !store.locks.hasExplicitLocks { return order(writeSet, for: owner, now) }
            session = store.locks.makeSession(.suspending, timeout: .endless)
        }
        // A transaction that defers its locks has all of them by now.
        guard let needed = session.defersLocks ? [] : store.locksNeeded(by: writeSet) else {
            return order(writeSet, for: owner, now)
        }
        let key = LockHolders.Key(member: sender, number: id)
        lockHolders.commits[key] = .init(
            writeSet: writeSet, session: session,
            holder: lockSession == 0 ? nil : .init(member: sender, number: lockSession), needed: needed,
            // Its member waits longer for the answer, and knows then that nothing was applied.
            deadline: now + Milliseconds(options.writeTimeout.rawValue * 4 / 5))
        continueCommit(key, now)
    }

    /// Waits for one lock after the other. What was free may have been taken meanwhile: after a wait all are looked at
    /// again, until none has to be waited for.
    private func continueCommit(_ key: LockHolders.Key, _ now: Instant) {
        guard var commit = lockHolders.commits[key] else { return }
        let owner = CommitWaiters.Owner.member(key.member, id: key.number)
        while commit.next < commit.needed.count {
            let (lock, mode) = commit.needed[commit.next]
            if !commit.session.manager.isFreeOfExplicitLocks(lock, for: commit.session) {
                do throws(GraphError) { try commit.session.acquire(lock, mode) } catch {
                    guard commit.session.isSuspended else { return reply(owner, .failure(error)) }
                    commit.isWaiting = true
                    commit.hasWaited = true
                    lockHolders.commits[key] = commit
                    let resume = host.resume
                    return commit.session.whenLocked { error in
                        resume { engine, now in engine.commitWaitEnded(key, error, now) }
                    }
                }
            }
            commit.next += 1
            if commit.next == commit.needed.count && commit.hasWaited {
                commit.hasWaited = false
                commit.next = 0
            }
        }
        let writeSet = commit.writeSet
        order(writeSet, for: owner, now)
    }

    private func commitWaitEnded(_ key: LockHolders.Key, _ error: GraphError?, _ now: Instant) {
        guard lockHolders.commits[key]?.isWaiting ?? false else { return }
        lockHolders.commits[key]?.isWaiting = false
        if let error { return reply(.member(key.member, id: key.number), .failure(error)) }
        lockHolders.commits[key]?.next = 0
        continueCommit(key, now)
    }
}
