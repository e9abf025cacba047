internal import Coordination
package import GraphModel
internal import Storage

// The engine's part in the rest of an idle database, which `MemberCore+Rest.swift` explains, and in what its server tells it.
extension MemberEngine {
    /// Whether no client, no other thread and no coordinator is waited for.
    private var isIdle: Bool {
        let hasWaiters =
            !waiters.ordered.isEmpty || !waiters.forwarded.isEmpty || !waiters.forwardedReserves.isEmpty
            || !waiters.pulls.isEmpty || !waiters.held.isEmpty || !waiters.applied.isEmpty || !confirmed.isEmpty
        let hasWork =
            background.jobCount > 0 || staging.isWorking || !stagedDraft.isEmpty || comparisons.running != nil
            || addressFile.isWriting || client.isWriting
        guard !hasWaiters, !hasWork, !isHeldAwake, !hasFailed, let store, store.foundDamage == nil else { return false }
        // Locks hold only under a lease.
        return lockHolders.transactions.isEmpty && lockHolders.commits.isEmpty && lockRequests.sessions.isEmpty
            && store.locks.isEmpty
    }

    /// Whether it is master, and has ordered transactions whose outcome is open.
    package var hasOrders: Bool {
        core.isMaster && (background.isSequencing || core.commitPoint != store?.last.transactionID)
    }

    package func adopt(_ conditions: ServerConditions) {
        core.adopt(conditions)
        if !conditions.coordinators.isEmpty { client.coordinators = conditions.coordinators }
    }

    package var refusesWrites: Bool { core.refusesWrites }

    /// As the default database has last heard of them.
    package var coordinators: [String] { client.coordinators }

    func restIfQuiet(_ now: Instant) {
        guard options.restDelay != nil, !core.isResting, let store else { return }
        var sends: [MemberCore.Action] = []
        let sleeper = core.restIfQuiet(isIdle: isIdle, store, now, &sends)
        for case .send(let message, let member) in sends { send(message, to: member) }
        if let sleeper { rest(as: sleeper) }
    }

    /// A slave that cannot rest says so at once, or it would soon miss its master.
    func acceptRest(at position: RestPosition, from sender: MemberID, _ now: Instant) {
        guard let store, isIdle, let sleeper = core.rest(at: position, toldBy: sender, store, now) else {
            return send(.pull(id: 0), to: sender)
        }
        rest(as: sleeper)
    }

    private func rest(as sleeper: RestWatch.Sleeper) {
        store?.releaseLogTail()
        restWatch?.withLock { $0.add(sleeper, as: options.database) }
    }

    /// Call it before any request. Does nothing unless the database rests.
    package func wake(now: Instant) {
        guard core.isResting, let restWatch else { return }
        let (sleeper, cutOff) = restWatch.withLock { watch in
            let sleeper = watch.wake(options.database, now: now)
            return (sleeper, sleeper.map(watch.cutOffPartners) ?? [])
        }
        guard let sleeper else { return host.impossible("a database rests, and is not watched") }
        core.wake(from: sleeper, now)
        for member in cutOff { step(.linkDown(member), now) }
        if let master = core.followed { send(.pull(id: 0), to: master) }
    }

    /// Whether a frame is news for a database at rest. Others were under way when it came to rest, and are dropped.
    func disturbsRest(_ frame: ClusterFrame) -> Bool {
        switch frame {
        case .member(let message, _, _):
            switch message {
            case .profile, .capabilities, .vitals, .ping, .pong, .appendReply, .pullReply, .rest, .watermarks: false
            default: true
            }
        case .registerReply(let reply):
            switch reply.outcome {
            case .value(let register), .written(let register), .conflict(let register), .changed(let register):
                register.revision > core.register?.revision ?? 0
            case .redirect, .group, .notYet: false
            }
        case .raft, .registerRequest: false
        }
    }
}
