internal import Coordination
package import GraphModel
internal import Storage

// A slave whose disk is much worse than its master's sends its clients elsewhere, and keeps nobody else waiting.
extension MemberEngine {
    /// A transaction asks so often for its first locks, and gives them back, before this member counts as slow.
    private static let yieldCountMaximum: Int = 3

    /// How long the slowest operation on this member's files has been under way. Call it before each round.
    package func noteDiskHang(_ time: Milliseconds) { core.disk.conditions.hangTime = time }

    func readDiskConditions() {
        core.disk.isThrottled = store?.commitDelayNanoseconds ?? 0 > 0
        core.disk.conditions.isFull = store?.space.level == .full
        core.disk.conditions.checkpointsFail = store?.checkpointsFail ?? false
        core.disk.conditions.isSaturated = store?.isSaturated ?? false
    }

    /// What a new write or lock is refused with here, as a slave. Drivers look for another member after this code.
    func refusalForOwnDisk(now: Instant) -> GraphError? { core.obstacleOfOwnDisk(now: now)?.refusal }

    /// Throws unless the master has room for a write set: on its disk, on those of a quorum, and in memory.
    func requireRoom(for writeSet: Submission, in store: Store) throws(GraphError) {
        if core.disk.conditions.isStuck, let refusal = WriteObstacle.checkpointsFail.refusal { throw refusal }
        try store.space.admit(writeSet)
        guard core.slavesLackSpace, try writeSet.addsData(), let refusal = WriteObstacle.disksFull.refusal else {
            return
        }
        throw refusal
    }

    /// Ends the waits for this member's disk once that holds them up for long.
    func endWaitsForSickDisk(_ now: Instant) {
        yieldLocks(now)
        guard core.isHeldUpByOwnDisk(now: now) else { return }
        confirmed.tellAll()
        for wait in exchange(&waiters.applied, with: []) { wait.completion(false) }
    }

    // MARK: Locks

    /// The master has granted locks. Their transaction goes on once it can read what the last holder has left.
    func catchUp(for pending: LockRequests.Pending, through lastChange: TransactionID, _ now: Instant) {
        if let store, store.applied.transactionID >= lastChange { return pending.completion(.success(lastChange)) }
        let id = waiters.makeID()
        lockRequests.catchingUp[id] = .init(pending: pending, lastChange: lastChange, since: now)
        let resume = Confined(self)
        waitUntilApplied(lastChange, deadline: now + options.writeTimeout, isOfCommit: true) { hasArrived in
            resume.engine.endCatchingUp(id, hasArrived: hasArrived)
        }
    }

    private func endCatchingUp(_ id: UInt64, hasArrived: Bool) {
        guard let wait = lockRequests.catchingUp.removeValue(forKey: id) else { return }
        let pending = wait.pending
        let now = lastEventAt
        guard hasArrived else {
            let late = Self.lateness(of: wait.lastChange, pending.request.entity, after: options.writeTimeout)
            return pending.completion(.failure(refusalForOwnDisk(now: now) ?? late))
        }
        guard wait.hasYielded else { return pending.completion(.success(wait.lastChange)) }
        // Its transaction may have ended meanwhile.
        guard lockRequests.sessions.contains(pending.request.session), core.followed != nil else {
            return pending.completion(.failure(Self.lostLocks("this member gave them back while it caught up")))
        }
        askMaster(pending.afterYielding(), now)
    }

    /// Gives back the locks of transactions that wait for this member's disk, so that the writers of other members need not.
    ///
    /// One that has no others asks again when this member has caught up, and notices nothing. Any other has to run again, so it
    /// gets more time.
    private func yieldLocks(_ now: Instant) {
        guard !lockRequests.catchingUp.isEmpty, core.yieldsLocks, let master = core.followed, let store,
            let mastersWait = core.mastersDiskWait
        else { return }
        for (id, wait) in lockRequests.catchingUp.sorted(by: { $0.key < $1.key }) where !wait.hasYielded {
            let request = wait.pending.request
            let patience = (request.isFirst ? options.heartbeatInterval : options.leaseTime / 2) + mastersWait * 4
            let waitsForDisk = store.durable.transactionID < min(wait.lastChange, store.last.transactionID)
            guard waitsForDisk, !core.disk.isThrottled, now >= wait.since + patience else { continue }
            send(.unlock(session: request.session), to: master)
            if request.isFirst, wait.pending.yieldCount + 1 < Self.yieldCountMaximum {
                lockRequests.catchingUp[id]?.hasYielded = true
                continue
            }
            core.countAsSlow(now)
            lockRequests.catchingUp[id] = nil
            lockRequests.sessions.remove(request.session)
            wait.pending.completion(.failure(refusalForOwnDisk(now: now) ?? Self.lostLocks("its disk is slow")))
        }
    }
}

/// Lets a completion that the engine calls on its own thread refer to the engine.
private struct Confined: @unchecked Sendable {
    // Safety: the engine keeps the completion, and calls it itself.
    unowned let engine: MemberEngine

    init(_ engine: MemberEngine) { self.engine = engine }
}
