internal import GraphModel

// What the leader does: replicate its entry, and answer requests.
extension RaftCore {
    mutating func broadcast(_ now: Instant, _ actions: inout [Action]) {
        guard case .leader(var leader) = role else { return }
        leader.heartbeat += 1
        leader.nextHeartbeatAt = now + options.heartbeatInterval
        role = .leader(leader)
        for peer in receivers {
            let isBehind = (leader.peers[peer]?.matchIndex ?? 0) < hard.entry.index
            actions.append(
                .send(
                    .append(
                        term: hard.term, entry: isBehind ? hard.entry : nil, commitIndex: commitIndex,
                        heartbeat: leader.heartbeat, nonce: newcomersAtElection[peer] ?? 0), to: peer))
        }
    }

    mutating func advanceCommit(_ now: Instant, _ actions: inout [Action]) {
        guard case .leader(var leader) = role, commitIndex < hard.entry.index else { return }
        let holderCount = voters.count { voter in
            let index = voter == address ? durableIndex : leader.peers[voter]?.matchIndex ?? 0
            return index >= hard.entry.index
        }
        guard holderCount >= majority else { return }
        commitIndex = hard.entry.index
        committed = hard.entry.register
        if let writer = leader.writer {
            actions.append(.reply(RegisterReply(id: writer.id, outcome: .written(committed)), to: writer.client))
            leader.writer = nil
        }
        actions.append(.committed(committed))
        let waiting = leader.waitingWrites
        leader.waitingWrites = []
        role = .leader(leader)
        answerReads(&actions)
        for (request, client) in waiting { handle(request, client, now, &actions) }
    }

    mutating func answerReads(_ actions: inout [Action]) {
        guard case .leader(var leader) = role, commitIndex == hard.entry.index || committedInTerm else { return }
        leader.waitingReads.removeAll { [leader] waiting in
            guard hasMajority(leader, where: { $0.heartbeat >= waiting.heartbeat }) else { return false }
            if let voters = hard.entry.voters, commitIndex == hard.entry.index {
                actions.append(.reply(RegisterReply(id: 0, outcome: .group(voters)), to: waiting.client))
            }
            actions.append(.reply(RegisterReply(id: waiting.id, outcome: .value(committed)), to: waiting.client))
            return true
        }
        role = .leader(leader)
    }

    /// Whether this leader has committed an entry of its own term. Only then does it know what is committed.
    private var committedInTerm: Bool {
        commitIndex > 0 && (commitIndex == hard.entry.index || hard.entry.index == commitIndex + 1 && hasWriter)
    }

    private var hasWriter: Bool {
        if case .leader(let leader) = role { return leader.writer != nil }
        return false
    }

    mutating func handle(
        _ request: RegisterRequest, _ client: String, _ now: Instant, _ actions: inout [Action]
    ) {
        guard case .leader(var leader) = role,
            leader.waitingReads.count + leader.waitingWrites.count < Self.waitingRequestCountMaximum
        else {
            actions.append(.reply(RegisterReply(id: request.id, outcome: .redirect(leaderAddress)), to: client))
            return
        }
        switch request.operation {
        case .change(let change):
            let outcome = advance(change, leader, now, &actions)
            actions.append(.reply(RegisterReply(id: request.id, outcome: outcome), to: client))
        case .read:
            leader.waitingReads.append((leader.heartbeat + 1, request.id, client))
            role = .leader(leader)
            broadcast(now, &actions)
            answerReads(&actions)
        case .compareAndSet(let expected, let register):
            // Only one change at a time, because the next one is compared with the result of this one.
            guard commitIndex == hard.entry.index else {
                leader.waitingWrites.append((request, client))
                role = .leader(leader)
                return
            }
            guard expected == hard.entry.register.revision else {
                actions.append(.reply(RegisterReply(id: request.id, outcome: .conflict(committed)), to: client))
                return
            }
            var next = register
            next.revision = expected + 1
            leader.writer = (request.id, client)
            role = .leader(leader)
            replicate(next, voters: hard.entry.voters, now, &actions)
        }
    }

    /// Makes the next entry. The present one must be committed.
    mutating func replicate(_ register: ClusterRegister, voters: [String]?, _ now: Instant, _ actions: inout [Action]) {
        hard.hold(RaftEntry(index: hard.entry.index + 1, term: hard.term, register: register, voters: voters))
        persist(&actions)
        broadcast(now, &actions)
        advanceCommit(now, &actions)
    }

    /// Whether the leader and the voters that pass a test are a majority.
    func hasMajority(_ leader: Leader, of group: [String]? = nil, where test: (Leader.Peer) -> Bool) -> Bool {
        let voters = group ?? voters
        return voters.count { $0 == address || leader.peers[$0].map(test) ?? false } > voters.count / 2
    }

    func isRecent(_ peer: Leader.Peer, _ now: Instant) -> Bool {
        now.milliseconds(since: peer.lastContact) < options.electionTimeout
    }
}
