public import GraphModel
internal import Replication

// What operators ask of a member, and what a server asks when it starts and stops.
extension ClusterMember {
    /// Returns once this member serves reads: it has a store and knows a master, or is it.
    public func untilServing() async {
        await wait { $0.hasJoined && !$0.isCopying && $0.hasStore }
    }

    /// Makes another member master, or, with nil, whichever is best; only the master can. Returns who it is once this
    /// member follows it.
    public func switchMaster(to target: MemberID?) async throws(GraphError) -> MemberID {
        await untilAwake()
        return try await switchMaster(to: target, isStopping: false)
    }

    /// - Parameter isStopping: this process ends in any case, and waits for no word of a cluster that ends with it.
    private func switchMaster(to target: MemberID?, isStopping: Bool) async throws(GraphError) -> MemberID {
        guard snapshot.withLock({ $0.isMaster }) else {
            throw GraphError(
                .noMaster, "this member is not the master: ask the master to hand over")
        }
        let ownID = configuration.replication.member.id
        guard target != ownID else {
            throw GraphError(.invalidRequest, "member \(ownID.rawValue) is the master already")
        }
        enqueue { engine, now in
            if isStopping { engine.handOver(to: target, now: now) } else { engine.switchOver(to: target, now: now) }
        }
        // A proposal whose outcome the coordinators do not tell leaves the mastership in the balance.
        let limit = Instant.now + Milliseconds(2 * configuration.replication.handoverTimeout.rawValue)
        let leaseTime = configuration.replication.leaseTime
        await wait(deadline: limit) { snapshot in
            !snapshot.isHandingOver && (!snapshot.isMaster || snapshot.handoverEnded)
                || isStopping && !snapshot.hearsAnybody(now: .now, within: leaseTime)
        }
        // Deposed, it hears of the new master soon, if there is one.
        let soon = Instant.now + configuration.replication.leaseTime
        await wait(deadline: min(limit, soon)) { $0.isMaster || $0.master != nil }
        guard let master = snapshot.withLock({ $0.master }), master != ownID else {
            throw GraphError(
                .unavailable,
                "no switchover took place: \(target.map { "member \($0.rawValue) is not in the sync set, or did not catch up in time" } ?? "no other member can be master")"
            )
        }
        return master
    }

    /// Lets this member, and whoever else answers it, elect a master without those who do not: they are gone for good. What
    /// only they had is lost. Returns the master. Throws `.invalidRequest` while there is a master.
    public func takeOver() async throws(GraphError) -> MemberID {
        let before = snapshot.withLock { $0 }
        // The status names the obstacle at once, and the lease counts as lost only from the next heartbeat on.
        if before.hasLostLease || before.isMaster && before.obstacle == .noQuorum {
            throw GraphError(
                .invalidRequest,
                "this member is master, and takes no writes while it hears too few others. It goes on without those that are gone once a majority of the coordinators responds"
            )
        }
        if let master = before.master {
            throw GraphError(.invalidRequest, "member \(master.rawValue) is master: there is nothing to take over")
        }
        guard before.hasStore && !before.isCopying || !before.awaitedFounders.isEmpty else {
            throw GraphError(.invalidRequest, "this member has no store of its own: ask one that has")
        }
        enqueue { engine, now in engine.takeOver(now: now) }
        await wait(deadline: .now + Milliseconds(6 * configuration.replication.leaseTime.rawValue)) { $0.master != nil }
        guard let master = snapshot.withLock({ $0.master }) else {
            throw GraphError(
                .unavailable,
                "no master came of it: a member that answers still hears one, or the coordinators have no majority. docs/operating/cluster.md says what to do then, under \"When most machines are lost\""
            )
        }
        return master
    }

    /// Takes a member out of the cluster for good; only the master can. Returns once the register says so. A process that
    /// still runs as that member ends; started again it joins anew.
    public func removeMember(_ target: MemberID) async throws(GraphError) {
        let before = snapshot.withLock { $0 }
        guard before.isMaster else {
            throw GraphError(.noMaster, "this member is not the master: ask the master to take a member out")
        }
        guard target != configuration.replication.member.id else {
            throw GraphError(.invalidRequest, "member \(target.rawValue) is the master: switch to another one first")
        }
        guard before.members.contains(where: { $0.id == target }) else {
            let known = before.members.map { "\($0.id.rawValue)" }.joined(separator: ", ")
            throw GraphError(.invalidRequest, "there is no member \(target.rawValue); there are \(known)")
        }
        enqueue { engine, now in engine.removeMember(target, now: now) }
        let limit = Instant.now + Milliseconds(2 * configuration.replication.handoverTimeout.rawValue)
        await wait(deadline: limit) { snapshot in !snapshot.members.contains { $0.id == target } || !snapshot.isMaster }
        guard snapshot.withLock({ snapshot in !snapshot.members.contains { $0.id == target } }) else {
            throw GraphError(
                .unavailable,
                "member \(target.rawValue) is still there: the other members have not everything that it acknowledged, or the coordinators do not answer"
            )
        }
    }

    /// Fetches what the master has committed by now; returns once that is readable here. The manual's explicit update of a
    /// slave (25.4); only of use with `ha.pull_interval`.
    public func pullUpdates(timeout: Milliseconds) async throws(GraphError) {
        let arrived = await withCheckedContinuation { continuation in
            pullUpdates(timeout: timeout) { continuation.resume(returning: $0) }
        }
        if !arrived {
            throw GraphError(.unavailable, "no master sent its updates within \(timeout): try again")
        }
    }

    /// The same for a caller that blocks. `done` is told whether the updates have arrived.
    func pullUpdates(timeout: Milliseconds, done: @escaping @Sendable (Bool) -> Void) {
        guard let wait = waits.begin(done, inStall: { _ in false }) else { return }
        let accepted = enqueue { engine, now in engine.pullUpdates(deadline: now + timeout, now: now) { wait.end($0) } }
        if !accepted { wait.end(false) }
    }

    /// Has all members say what their graphs come to at one moment; only the master can. Returns the transaction that asks
    /// for it, of the comparison that goes on already if there is one. What comes of it is in the status.
    public func compareGraphs() async throws(GraphError) -> TransactionID {
        await untilAwake()
        let result = await withCheckedContinuation {
            (continuation: CheckedContinuation<Result<TransactionID, GraphError>, Never>) in
            let accepted = enqueue { engine, now in
                engine.compareGraphs(now: now) { continuation.resume(returning: $0.map(\.transactionID)) }
            }
            if !accepted { continuation.resume(returning: .failure(Self.closed)) }
        }
        let transaction = try result.get()
        // Whoever looks at the status next is to find it there.
        await wait { !$0.isMaster || $0.graphComparison.map { $0.position.transactionID >= transaction } ?? false }
        return transaction
    }

    /// Returns once no comparison of graphs goes on here, after `limit` in any case.
    public func untilCompared(limit: Milliseconds) async {
        await wait(deadline: .now + limit) { !$0.isMaster || $0.graphComparison.map { $0.duration != nil } ?? true }
    }

    /// The stores that this member has set aside, the oldest first.
    public func branchedStores() throws(GraphError) -> [BranchedStore] {
        try BranchedStore.list(beside: configuration.directory)
    }

    /// Lets another member take over while this one still serves; at once when it is not master or nobody can.
    public func handOver() async {
        guard snapshot.withLock({ $0.isMaster && !$0.hasFailed && $0.syncSet.count > 1 }),
            openStore.withLock({ $0?.failure == nil })
        else { return }
        do throws(GraphError) {
            note(.info, "member \(try await switchMaster(to: nil, isStopping: true).rawValue) is master now")
        } catch {
            note(.warning, "stops without a switchover: \(error.message)")
        }
    }
}
