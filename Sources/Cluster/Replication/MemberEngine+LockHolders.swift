internal import Coordination
internal import GraphModel
internal import Storage

// Being master: the locks of transactions of other members.
extension MemberEngine {
    // MARK: Requests

    func answerLock(
        _ id: UInt64, _ request: ReplicationMessage.LockRequest, from sender: MemberID, _ now: Instant
    ) {
        let key = LockHolders.Key(member: sender, number: request.session)
        func refuse(_ error: GraphError) { replyToLock(id, key, .failure(error)) }
        if core.isMaster && core.expectsMaster(now: now) {
            return hold(now, { [unowned self] in answerLock(id, request, from: sender, $0) }, orElse: refuse)
        }
        if let refusal = core.refusalOfCommits(now: now) { return refuse(refusal) }
        guard let store else {
            return refuse(GraphError(.noMaster, "member \(options.member.id.rawValue) is not the master"))
        }
        if lockHolders.transactions[key] == nil {
            // A request that was carried out before belongs to locks that are gone.
            guard request.isFirst, recentRequests.insert(id, from: sender) else {
                return refuse(Self.lostLocks("the master has released them"))
            }
            guard
                lockHolders.transactions.keys.count(where: { $0.member == sender })
                    < LockHolders.transactionCountMaximum
            else {
                return refuse(
                    GraphError(
                        .overloaded,
                        "\(LockHolders.transactionCountMaximum) transactions of member \(sender.rawValue) have explicit locks: try again later"
                    ))
            }
            lockHolders.transactions[key] = .init(
                session: store.locks.makeSession(.suspending, timeout: .endless), touchedAt: now, checkedAt: now)
        }
        lockHolders.transactions[key]?.touchedAt = now
        guard let holder = lockHolders.transactions[key], holder.lockCount < LockHolders.lockCountMaximum else {
            return refuse(
                GraphError(
                    .overloaded,
                    "one transaction cannot have more than \(LockHolders.lockCountMaximum) explicit locks in a cluster")
            )
        }
        // The same question again.
        if holder.waiting?.id == id {
            guard request.batch != nil, var wait = store.locks.wait(of: holder.session.id) else { return }
            wait.holders = wait.holders.map { $0.contains(" on member ") ? $0 : Self.name($0, on: options.member.id) }
            return send(.lockWaiting(id: id, wait), to: sender)
        }
        if holder.session.isSuspended { return refuse(Self.busy) }
        if request.batch != nil { holder.session.deferLocks(name: Self.name(request.name, on: sender)) }
        let deadline = now + min(request.timeout, Self.lockWaitMaximum)
        acquire(.init(id: id, request: request, deadline: deadline), key, holder.session, now)
    }

    private static func name(_ transaction: String, on member: MemberID) -> String {
        "\(transaction) on member \(member.rawValue)"
    }

    /// Acquires the remaining locks of a request, until one has to be waited for.
    private func acquire(_ wait: LockHolders.Wait, _ key: LockHolders.Key, _ session: LockSession, _ now: Instant) {
        var wait = wait
        let (id, request) = (wait.id, wait.request)
        do throws(GraphError) {
            for lock in request.batch?.requests[wait.acquiredCount...] ?? [] {
                wait.acquiredCount += 1
                try session.acquire(lock.key, lock.mode)
            }
            if request.batch == nil { try session.acquireExplicitly(LockTable.Key(request.entity), request.mode) }
        } catch {
            guard session.isSuspended else { return replyToLock(id, key, .failure(error)) }
            lockHolders.transactions[key]?.waiting = wait
            let resume = host.resume
            return session.whenLocked { error in
                resume { engine, now in engine.lockWaitEnded(id, key, error, now) }
            }
        }
        lockHolders.transactions[key]?.lockCount += 1
        background.whenSequencerIsFree(now) { [unowned self] now in
            guard sequencer != nil else {
                return replyToLock(id, key, .failure(Self.lostLocks("the mastership has ended")))
            }
            let lastChange = lastChange(under: request)
            if lastChange > core.commitPoint { step(.awaited(lastChange, by: key.member), now) }
            replyToLock(id, key, .success(lastChange))
        }
    }

    static let busy = GraphError(.invalidRequest, "the transaction waits for another lock already")
    private static let lockWaitMaximum: Milliseconds = 86_400_000

    func lastChange(under request: ReplicationMessage.LockRequest) -> TransactionID {
        // An explicit lock may protect any part of the graph.
        if request.batch == nil { return sequencer?.position.transactionID ?? .zero }
        return request.batch.flatMap { sharedSequencer.lastChange(under: $0)?.transaction } ?? sequencer?.lastChange(
            of: request.entity) ?? .zero
    }

    private func lockWaitEnded(_ id: UInt64, _ key: LockHolders.Key, _ error: GraphError?, _ now: Instant) {
        guard let holder = lockHolders.transactions[key], let waiting = holder.waiting, waiting.id == id else { return }
        lockHolders.transactions[key]?.waiting = nil
        if let error { replyToLock(id, key, .failure(error)) } else { acquire(waiting, key, holder.session, now) }
    }

    private func replyToLock(_ id: UInt64, _ key: LockHolders.Key, _ result: Result<TransactionID, GraphError>) {
        let outcome: ReplicationMessage.LockOutcome =
            switch result {
            case .success(let lastChange): .granted(lastChange: lastChange)
            case .failure(let error): .failed(.init(error.code), message: error.message)
            }
        send(.lockReply(id: id, session: key.number, outcome), to: key.member)
    }

    func releaseLocks(ofTransaction key: LockHolders.Key) {
        lockHolders.transactions.removeValue(forKey: key)?.session.release()
    }

    // MARK: Their end

    /// The member is gone, or its connection is: nobody would release them.
    func releaseLocks(of member: MemberID) {
        for key in lockHolders.transactions.keys.sorted() where key.member == member {
            releaseLocks(ofTransaction: key)
        }
        for key in lockHolders.commits.keys.sorted()
        where key.member == member && lockHolders.commits[key]?.isWaiting ?? false {
            reply(.member(member, id: key.number), .failure(Self.lostLocks("the connection to the master broke")))
        }
    }

    /// This member is not master any more.
    func releaseAllLocks() {
        for key in lockHolders.commits.keys.sorted() {
            if lockHolders.commits[key]?.isWaiting ?? false {
                reply(.member(key.member, id: key.number), .failure(Self.lostLocks("the mastership has ended")))
            } else {
                lockHolders.commitEnded(key)
            }
        }
        let transactions = lockHolders.transactions
        lockHolders.transactions = [:]
        for key in transactions.keys.sorted() {
            guard let holder = transactions[key] else { continue }
            if let waiting = holder.waiting {
                replyToLock(waiting.id, key, .failure(Self.lostLocks("the mastership has ended")))
            }
            holder.session.release()
        }
    }

    func expireLocks(_ now: Instant) {
        expireLockRequests(now)
        if lockHolders.transactions.isEmpty && lockHolders.commits.isEmpty { return }
        for key in lockHolders.transactions.keys.sorted() {
            guard let holder = lockHolders.transactions[key], let waiting = holder.waiting, waiting.deadline <= now
            else {
                continue
            }
            holder.session.giveUpWaiting()
        }
        for key in lockHolders.commits.keys.sorted() {
            guard let commit = lockHolders.commits[key], commit.isWaiting, commit.deadline <= now else { continue }
            commit.session.giveUpWaiting()
        }
        checkLocks(now)
    }

    /// Whoever is cut off, or has ended, without a word keeps nobody waiting for ever.
    private func checkLocks(_ now: Instant) {
        let peers = core.peerStatus
        var questions: [MemberID: [UInt64]] = [:]
        for key in lockHolders.transactions.keys.sorted() {
            guard let holder = lockHolders.transactions[key] else { continue }
            let heardAt = max(holder.touchedAt, peers[key.member]?.lastContact ?? holder.touchedAt)
            if now.milliseconds(since: heardAt) >= options.syncTimeout {
                host.note(
                    .warning,
                    "releases locks of member \(key.member.rawValue), which has said nothing for \(options.syncTimeout)"
                )
                releaseLocks(of: key.member)
            } else if now.milliseconds(since: max(holder.touchedAt, holder.checkedAt)) >= LockHolders.checkInterval {
                lockHolders.transactions[key]?.checkedAt = now
                questions[key.member, default: []].append(key.number)
            }
        }
        for member in questions.keys.sorted() { send(.lockCheck(sessions: questions[member] ?? []), to: member) }
    }
}

extension MemberEngine {
    /// Transactions of other members that have locks here, and write sets that wait for locks.
    package var lockHolderCount: Int { lockHolders.transactions.count + lockHolders.commits.count }
}

extension Milliseconds {
    /// The engine looks at its own clock.
    static let endless = Milliseconds(.max)
}
