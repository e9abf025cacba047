internal import GraphModel

// What the leader does: replicate its entry, and answer requests.
extension RaftCore {
    /// The most requests that may wait at the leader, for the default database and for all others together. Further ones
    /// are sent away, and the members ask again.
    private static let waitingCountMaximum: (ofDefault: Int, ofOthers: Int) = (256, 8192)

    /// So long the reads of other databases gather before a heartbeat confirms them.
    private static let readDelay: Milliseconds = 2

    mutating func broadcast(_ now: Instant, _ actions: inout [Action]) {
        guard case .leader(var leader) = role else { return }
        leader.heartbeat += 1
        leader.nextHeartbeatAt = now + options.heartbeatInterval
        for peer in receivers {
            let entry = needsEntry(leader.peers[peer], now) ? hard.entry : nil
            if entry != nil { leader.peers[peer]?.sent = (hard.entry.index, now) }
            actions.append(
                .send(
                    .append(
                        term: hard.term, entry: entry, commitIndex: commitIndex, heartbeat: leader.heartbeat,
                        nonce: newcomersAtElection[peer] ?? 0), to: peer))
        }
        role = .leader(leader)
    }

    /// An entry with a table may be large, and reads bring many heartbeats. So it is repeated only once in an interval.
    private func needsEntry(_ peer: Leader.Peer?, _ now: Instant) -> Bool {
        guard peer?.matchIndex ?? 0 < hard.entry.index else { return false }
        guard !hard.entry.table.isEmpty, let sent = peer?.sent, sent.index == hard.entry.index else { return true }
        return now >= sent.at + options.heartbeatInterval
    }

    mutating func advanceCommit(_ now: Instant, _ actions: inout [Action]) {
        guard case .leader(var leader) = role, commitIndex < hard.entry.index else { return }
        let holderCount = voters.count { voter in
            let index = voter == address ? durableIndex : leader.peers[voter]?.matchIndex ?? 0
            return index >= hard.entry.index
        }
        guard holderCount >= majority else { return }
        commitIndex = hard.entry.index
        committedEntry = hard.entry
        let writers = exchange(&leader.writers, with: [])
        role = .leader(leader)
        for writer in writers { tell(writer, &actions) }
        if writers.isEmpty || writers.contains(where: { $0.request.database == .default }) {
            actions.append(.committed(committed))
        }
        answerReads(&actions)
        beginWrites(now, &actions)
    }

    /// Answers a change that is committed. The members of the default database hear of it by ``Action/committed(_:)``.
    private func tell(_ writer: Leader.Waiting, _ actions: inout [Action]) {
        let database = writer.request.database
        let register = committedEntry[database]
        actions.append(.reply(writer.request.reply(.written(register)), to: writer.client))
        guard database != .default else { return }
        let news = RegisterReply(id: 0, outcome: .changed(register), about: database)
        for member in register.members where member.address != writer.client {
            actions.append(.reply(news, to: member.address))
        }
    }

    mutating func answerReads(_ actions: inout [Action]) {
        guard case .leader(var leader) = role, commitIndex == hard.entry.index || committedInTerm else { return }
        let answered = leader.waitingReads.prefix { waiting in
            hasMajority(leader) { $0.heartbeat >= waiting.heartbeat }
        }
        if answered.isEmpty { return }
        for (_, read) in answered {
            if let voters = hard.entry.voters, commitIndex == hard.entry.index, read.request.database == .default {
                actions.append(.reply(RegisterReply(id: 0, outcome: .group(voters)), to: read.client))
            }
            actions.append(.reply(read.request.reply(.value(committedEntry[read.request.database])), to: read.client))
        }
        leader.waitingReads.removeFirst(answered.count)
        role = .leader(leader)
    }

    /// Whether this leader has committed an entry of its own term. Only then does it know what is committed.
    private var committedInTerm: Bool {
        commitIndex > 0 && (commitIndex == hard.entry.index || hard.entry.index == commitIndex + 1 && hasWriter)
    }

    private var hasWriter: Bool {
        if case .leader(let leader) = role { return !leader.writers.isEmpty }
        return false
    }

    mutating func handle(
        _ request: RegisterRequest, _ client: String, _ now: Instant, _ actions: inout [Action]
    ) {
        guard case .leader(var leader) = role, hasRoom(for: request.database, leader) else {
            actions.append(.reply(request.reply(.redirect(leaderAddress)), to: client))
            return
        }
        if case .change(let change) = request.operation {
            let outcome = advance(change, leader, now, &actions)
            return actions.append(.reply(request.reply(outcome), to: client))
        }
        // So the queues grow in place.
        role = .follower
        let waiting = Leader.Waiting(request: request, client: client)
        guard request.operation == .read else {
            leader.waitingWrites.append(waiting)
            role = .leader(leader)
            return beginWrites(now, &actions)
        }
        leader.waitingReads.append((leader.heartbeat + 1, waiting))
        leader.nextHeartbeatAt = min(leader.nextHeartbeatAt, now + Self.readDelay)
        role = .leader(leader)
        if request.database == .default { broadcast(now, &actions) }
        answerReads(&actions)
    }

    private func hasRoom(for database: DatabaseID, _ leader: Leader) -> Bool {
        let waitingCount = leader.waitingReads.count + leader.waitingWrites.count
        guard database == .default else { return waitingCount < Self.waitingCountMaximum.ofOthers }
        if waitingCount < Self.waitingCountMaximum.ofDefault { return true }
        let waiting = leader.waitingWrites + leader.waitingReads.map(\.read)
        return waiting.count { $0.request.database == .default } < Self.waitingCountMaximum.ofDefault
    }

    /// Takes the waiting changes into one new entry, once the present one is committed. A second change of a register waits
    /// for the next entry, because it is compared with the result of the first.
    mutating func beginWrites(_ now: Instant, _ actions: inout [Action]) {
        guard commitIndex == hard.entry.index, case .leader(var leader) = role else { return }
        invariant(leader.writers.isEmpty, "a committed entry has writers that were not answered")
        var next = hard.entry
        var changed: Set<DatabaseID> = []
        let hasOtherDatabases = leader.waitingWrites.contains { $0.request.database != .default }
        let takesOthers = !next.table.isEmpty || hasOtherDatabases && mayBeginTable(&leader, now, &actions)
        for waiting in exchange(&leader.waitingWrites, with: []) {
            let database = waiting.request.database
            if database != .default, !takesOthers {
                // One is enough to go on with when the others have answered. The members repeat the rest.
                if changed.insert(database).inserted { leader.waitingWrites.append(waiting) }
            } else if changed.contains(database) {
                leader.waitingWrites.append(waiting)
            } else if let register = waiting.request.change(of: next[database]) {
                next[database] = register
                changed.insert(database)
                leader.writers.append(waiting)
            } else {
                actions.append(.reply(waiting.request.reply(.conflict(next[database])), to: waiting.client))
            }
        }
        role = .leader(leader)
        invariant(
            Set(leader.writers.map(\.request.database)).count == leader.writers.count,
            "an entry has two changes of one register")
        if !leader.writers.isEmpty { replicate(next, now, &actions) }
    }

    /// Makes the next entry, with the content of `next`. The present one must be committed.
    mutating func replicate(_ next: RaftEntry, _ now: Instant, _ actions: inout [Action]) {
        var entry = next
        entry.index = hard.entry.index + 1
        entry.term = hard.term
        hard.hold(entry)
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
