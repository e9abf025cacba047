public import GraphModel
internal import Coordination
internal import Storage

// Clients that wait until something is readable here, and the end of all waits.
extension MemberEngine {
    // MARK: Pulling

    /// Fetches what the master has committed by now; `done` gets true once that is readable here. At once on the master
    /// itself; false without a master, or when it does not answer in time.
    public func pullUpdates(deadline: Instant, now: Instant, done: @escaping @Sendable (Bool) -> Void) {
        if core.isMaster { return done(true) }
        guard let master = core.knownMaster(now: now), core.clusterVersion >= 2 else { return done(false) }
        let id = waiters.makeID()
        waiters.pulls[id] = (done, deadline)
        send(.pull(id: id), to: master)
    }

    func pullAnswered(_ id: UInt64, _ commitPoint: TransactionID) {
        guard let pull = waiters.pulls.removeValue(forKey: id) else { return }
        waiters.applied.append(.init(transactionID: commitPoint, deadline: pull.deadline, completion: pull.done))
        fulfilAppliedWaits()
    }

    // MARK: Waiting

    /// Calls `done` with true once a transaction is readable here, with false at the deadline.
    public func waitUntilApplied(
        _ transactionID: TransactionID, deadline: Instant, isOfCommit: Bool = false,
        done: @escaping @Sendable (Bool) -> Void
    ) {
        if let store, store.applied.transactionID >= transactionID { return done(true) }
        // Who polls would wait for its next turn, and the others until the master sends its commit point by itself.
        let isAskedFor = isOfCommit || waiters.applied.last.map { $0.transactionID >= transactionID } ?? false
        if core.pollsMaster || core.clusterVersion >= 2 && !isAskedFor, let master = core.followed {
            send(.pull(id: 0), to: master)
        }
        waiters.applied.append(
            .init(transactionID: transactionID, deadline: deadline, isOfCommit: isOfCommit, completion: done))
    }

    func fulfilAppliedWaits() {
        guard !waiters.applied.isEmpty || !confirmed.isEmpty, let applied = store?.applied.transactionID else { return }
        confirmed.tell(appliedThrough: applied)
        var ready: [CommitWaiters.Applied] = []
        waiters.applied.removeAll { wait in
            guard wait.transactionID <= applied else { return false }
            ready.append(wait)
            return true
        }
        for wait in ready { wait.completion(true) }
    }

    /// Once the mastership has begun, or is not to be expected any more, what waited goes on.
    func releaseHeldRequests(_ now: Instant) {
        if !waiters.held.isEmpty, !core.expectsMaster(now: now) { resumeHeldRequests(now) }
    }

    func resumeHeldRequests(_ now: Instant) {
        let held = waiters.held
        waiters.held = []
        for request in held { request.resume(now) }
    }

    func expire(_ now: Instant) {
        let time = capabilities.clock.time(now: now)
        confirmed.tellEarly(dueAt: time)
        while let first = waiters.ordered.first, first.deadline <= time {
            waiters.ordered.removeFirst()
            reply(
                first.owner,
                .failure(
                    GraphError(
                        .outcomeUnknown,
                        "no quorum acknowledged \(first.transactionID) within \(options.writeTimeout): it may or may not be committed later"
                    )))
        }
        for id in waiters.forwarded.keys.sorted() {
            guard let waiting = waiters.forwarded[id], waiting.deadline <= time else { continue }
            waiters.forwarded[id] = nil
            let reason =
                waiting.hasOutlivedMaster
                ? "the master was replaced before it answered"
                : "the master did not answer within \(options.writeTimeout)"
            waiting.completion(
                .failure(GraphError(.outcomeUnknown, "\(reason): the transaction may or may not have been committed")))
        }
        for id in waiters.forwardedReserves.keys.sorted() {
            guard let waiting = waiters.forwardedReserves[id], waiting.deadline <= time else { continue }
            waiters.forwardedReserves[id] = nil
            waiting.completion(
                GraphError(.noMaster, "the master did not answer within \(options.writeTimeout): nothing was applied"))
        }
        for id in waiters.pulls.keys.sorted() {
            guard let pull = waiters.pulls[id], pull.deadline <= now else { continue }
            waiters.pulls[id] = nil
            pull.done(false)
        }
        let stale = waiters.held.filter { $0.deadline <= now }
        waiters.held.removeAll { $0.deadline <= now }
        for request in stale {
            request.fail(
                GraphError(
                    .noQuorum, "no mastership began within \(options.writeTimeout): nothing was applied, try again"))
        }
        let isInVain = hasLackedMasterTooLong(now)
        func isLate(_ wait: CommitWaiters.Applied) -> Bool {
            wait.isOfCommit ? wait.deadline <= time : isInVain || wait.deadline <= now
        }
        let late = waiters.applied.filter(isLate)
        waiters.applied.removeAll(where: isLate)
        for wait in late { wait.completion(false) }
    }

    /// A bookmark waits for a master no longer than a write does. Another member may have one.
    private func hasLackedMasterTooLong(_ now: Instant) -> Bool {
        let obstacle = waiters.applied.isEmpty ? nil : core.obstacle(now: now)
        let lacksMaster = obstacle == .noMaster || obstacle == .noVoters || obstacle == .noQuorum
        waiters.appliedLackMasterSince = lacksMaster ? waiters.appliedLackMasterSince ?? now : nil
        return waiters.appliedLackMasterSince.map { now >= $0 + options.writeTimeout } ?? false
    }
}
