internal import Coordination
internal import GraphModel

// Being master: shipping, committing, keeping the lease.
extension MemberCore {
    /// So long a commit point waits for entries to travel with, unless a slave's client waits for it. A lone writer's next
    /// entry comes earlier, so no timer fires for it.
    static let commitPointDelay: Milliseconds = 5

    /// So long a few entries wait for the answer to those that are under way.
    static let shipDelay: Milliseconds = 1

    /// This many entries are sent at once.
    static let shipAtOnceCount: UInt64 = 64

    /// How long entries wait for more, while they are fewer than half of the last batch: the clients that wrote that one have
    /// been answered, and write again.
    static let gatheringNanoseconds: UInt64 = 200_000

    /// Bytes of entries per message.
    static let shipByteCountMaximum = 1 << 20

    mutating func masterTick(_ log: any ReplicatedLog, _ now: Instant, _ actions: inout [Action]) {
        // A master whose disk hangs acknowledges nothing, and its heartbeats keep the others from doing better.
        if let stuck = epochWithoutDisk(log, now) {
            actions.append(
                .note(.warning, "its disk has taken nothing since \(log.durable.transactionID): gives up \(stuck)"))
            return becomePending(now, &actions)
        }
        // Ticks come more often than heartbeats under load. The rest happens once per heartbeat, except a proposal that waits to
        // be sent.
        let isBeat = withMaster { core, master in
            for member in core.register?.members ?? [] where member.id != core.id && master.peers[member.id] == nil {
                master.peers[member.id] = Peer()
            }
            let isBeat = now >= master.nextHeartbeatAt
            if isBeat {
                master.nextHeartbeatAt = now + core.beatInterval(now)
                core.noteLease(&master, now, &actions)
                for peer in core.heartbeatReceivers(&master, now) {
                    core.sendHeartbeat(to: peer, &master, log, now, &actions)
                }
            }
            core.endVainHandover(&master, now, &actions)
            return isBeat
        }
        let isDue = isBeat ?? false
        if isDue, !hasProposal, !isHandingOver { announce(log, now, &actions) }
        if isDue {
            followRemovals(&actions)
            removeSilentSurplus(now, &actions)
            resignAsSlaveOnly(now, &actions)
            watchProgress(log, now)
            watchSlavesDisks(now)
            leaveIfSlow(now, &actions)
            leaveIfFull(now, &actions)
            leaveIfFar(now, &actions)
            failBack(now, &actions)
        }
        if isDue || hasProposalToSend { changeSyncSet(now, &actions) }
        applyCommitted(log, now, &actions)
        continueHandover(log, now, &actions)
    }

    /// The epoch of a master whose disk has taken nothing for too long, while others could do better.
    private mutating func epochWithoutDisk(_ log: any ReplicatedLog, _ now: Instant) -> Epoch? {
        let limit = Milliseconds(options.syncTimeout.rawValue * 3)
        let durable = log.durable.transactionID
        return withMaster { _, master in
            if durable > master.ownDurable || durable >= log.last.transactionID { master.ownMovedAt = now }
            let isStuck = master.syncSet.count > 1 && now.milliseconds(since: master.ownMovedAt) >= limit
            return isStuck ? master.epoch : nil
        } ?? nil
    }

    /// Tells the operator when the lease goes and comes back.
    private func noteLease(_ master: inout MasterReplication, _ now: Instant, _ actions: inout [Action]) {
        guard mayRule(master, now) else {
            guard master.hasHadLease, master.leaseLostAt == nil else { return }
            master.leaseLostAt = now
            actions.append(
                .note(
                    .warning,
                    "has lost its lease of \(master.epoch): fewer than \(Quorum.write(master.syncSet.count)) of \(master.syncSet.map(\.rawValue)) answer, so it takes no writes"
                ))
            return
        }
        master.hasHadLease = true
        if let lostAt = master.leaseLostAt {
            master.leaseLostAt = nil
            actions.append(
                .note(.info, "has its lease of \(master.epoch) again, after \(now.milliseconds(since: lostAt))"))
        }
    }

    /// While it is unknown where the member's log ends, the heartbeat names the end of this one, and the answer tells.
    private func sendHeartbeat(
        to peer: MemberID, _ master: inout MasterReplication, _ log: any ReplicatedLog, _ now: Instant,
        _ actions: inout [Action]
    ) {
        let through = master.peers[peer]?.sentThrough ?? log.last.transactionID
        let previous = log.knownPosition(of: through) ?? log.last
        master.peers[peer]?.commitPointSent = master.commitPoint
        master.peers[peer]?.commitPointDueAt = nil
        actions.append(
            .send(
                .append(
                    .init(
                        epoch: master.epoch, previous: previous, records: [], commitPoint: master.commitPoint,
                        sentAt: now)),
                to: peer))
    }

    /// Ships what is new, and the commit point where it moved.
    mutating func flush(_ log: any ReplicatedLog, _ now: Instant, _ actions: inout [Action]) {
        withMaster { core, master in
            for id in master.peers.keys.sorted() { core.sendNews(to: id, &master, log, now, &actions) }
        }
    }

    private func sendNews(
        to id: MemberID, _ master: inout MasterReplication, _ log: any ReplicatedLog, _ now: Instant,
        _ actions: inout [Action]
    ) {
        guard let peer = master.peers[id], case .streaming(let stream) = peer.progress else { return }
        let wanted =
            peer.isPolling && !master.isPushedTo(id, now: now, options) ? peer.demandedThrough : log.last.transactionID
        if stream.sentThrough >= wanted, peer.entriesDueAt != nil { master.peers[id]?.entriesDueAt = nil }
        let unsentCount = wanted.rawValue - min(wanted, stream.sentThrough).rawValue
        let mayShip =
            unsentCount > 0 && stream.inFlightByteCount < options.windowByteCount
            && !backlog.shippingTargets.contains(id)
        // A client of that member waits for the commit point.
        let isWaitedFor = peer.demandedThrough > peer.commitPointSent && peer.demandedThrough <= master.commitPoint
        if mayShip, unsentCount < Self.shipAtOnceCount, !isWaitedFor, let end = master.endOfWait(ofSpare: id, now: now)
        {
            // The commit point travels with the entries of its next turn.
            master.peers[id]?.entriesDueAt = end
            master.peers[id]?.commitPointDueAt = nil
        } else if mayShip, !holdsBack(unsentCount, from: id, stream, &master, now) {
            master.peers[id]?.entriesDueAt = nil
            master.peers[id]?.commitPointSent = master.commitPoint
            master.peers[id]?.commitPointDueAt = nil
            actions.append(
                .ship(
                    to: id, after: stream.sentThrough,
                    .init(
                        epoch: master.epoch, previous: .zero, records: [], commitPoint: master.commitPoint,
                        sentAt: now),
                    maximumByteCount: Self.shipByteCountMaximum))
        } else if peer.commitPointSent < master.commitPoint {
            if isWaitedFor || peer.commitPointDueAt.map({ now >= $0 }) ?? false {
                sendHeartbeat(to: id, &master, log, now, &actions)
            } else if peer.commitPointDueAt == nil {
                master.peers[id]?.commitPointDueAt = now + Self.commitPointDelay
            }
        }
    }

    /// Whether a few new entries wait for the answer to those under way, so that the slave's disk and every thread on the
    /// way handle them together. A slave that is slower than that is sent them all the same.
    private func holdsBack(
        _ count: UInt64, from peer: MemberID, _ stream: Peer.Stream, _ master: inout MasterReplication, _ now: Instant
    ) -> Bool {
        guard count < Self.shipAtOnceCount, let state = master.peers[peer] else { return false }
        let limit: Instant
        if !stream.inFlight.isEmpty {
            limit = now + Self.shipDelay
        } else if count < state.batchCount / 2 {
            limit = Instant(nanoseconds: now.nanoseconds + Self.gatheringNanoseconds)
        } else {
            return false
        }
        let dueAt = min(state.entriesDueAt ?? limit, limit)
        if dueAt != state.entriesDueAt { master.peers[peer]?.entriesDueAt = dueAt }
        return now < dueAt
    }

    func sentThrough(to member: MemberID) -> TransactionID? { stream(to: member)?.sentThrough }
    func inFlightByteCount(to member: MemberID) -> Int { stream(to: member)?.inFlightByteCount ?? 0 }

    private func stream(to member: MemberID) -> Peer.Stream? {
        guard case .master(let master) = role, case .streaming(let stream)? = master.peers[member]?.progress else {
            return nil
        }
        return stream
    }

    mutating func shipped(_ member: MemberID, _ through: TransactionID, _ byteCount: Int, _ now: Instant) {
        withMaster { _, master in master.peers[member]?.sent(through: through, byteCount: byteCount, at: now) }
    }

    mutating func shipImpossible(_ member: MemberID, _ actions: inout [Action]) {
        withMaster { _, master in
            guard master.peers[member] != nil else { return }
            master.peers[member]?.lostTrack()
            actions.append(.send(.storeCopyNeeded(epoch: master.epoch, isDiverged: false), to: member))
        }
    }

    mutating func accept(
        _ reply: ReplicationMessage.AppendReply, from sender: MemberID, _ log: any ReplicatedLog, _ now: Instant,
        _ actions: inout [Action]
    ) {
        guard let epoch = masterEpoch else { return }
        if reply.promised > epoch {
            guard yields(epoch, to: reply.promised) else { return }
            // It will never follow this epoch again: only a newer one reaches it.
            actions.append(.note("member \(sender.rawValue) has promised \(reply.promised): gives up \(epoch)"))
            promise(reply.promised, &actions)
            becomePending(now, &actions)
            return
        }
        guard reply.promised == epoch, reply.status != .stale else { return }
        withMaster { core, master in
            guard let index = master.peers.index(forKey: sender) else { return }
            core.note(reply, of: &master.peers.values[index], sender, log, now, epoch, &actions)
            master.ownDurable = log.durable.transactionID
            master.advanceCommitPoint()
        }
        applyCommitted(log, now, &actions)
        continueHandover(log, now, &actions)
    }

    /// Another process, or another disk, is at work under these ids. What the former one acknowledged stays committed.
    mutating func forgetBooks(of members: [MemberID], _ now: Instant) {
        if members.isEmpty { return }
        withMaster { _, master in
            for member in members where master.peers[member] != nil { master.peers[member] = Peer(beganAt: now) }
            master.nextHeartbeatAt = now
        }
    }

    private func note(
        _ reply: ReplicationMessage.AppendReply, of peer: inout Peer, _ sender: MemberID,
        _ log: any ReplicatedLog, _ now: Instant, _ epoch: Epoch, _ actions: inout [Action]
    ) {
        // An answer of the process that had the id before.
        if let beganAt = peer.beganAt, reply.sentAt <= beganAt { return }
        peer.lastContact = now
        peer.contact = .unbroken
        peer.applied = reply.applied.transactionID
        peer.leaseFrom = max(peer.leaseFrom ?? reply.sentAt, reply.sentAt)
        peer.isPolling = reply.isPolling
        if reply.status != .copying { peer.endedStoreCopy() }
        switch reply.status {
        case .accepted:
            if reply.acknowledged > peer.acknowledged || reply.acknowledged >= log.last.transactionID {
                peer.movedAt = now
            }
            peer.accepted(through: reply.acknowledged, at: now)
        case .mismatch: rewind(&peer, sender, reply, log, now, epoch, &actions)
        case .copying: peer.beganStoreCopy()
        case .stale: break
        }
    }

    /// Goes back to where both logs are the same, or offers a store copy when this log does not reach so far back.
    private func rewind(
        _ peer: inout Peer, _ member: MemberID, _ reply: ReplicationMessage.AppendReply,
        _ log: any ReplicatedLog, _ now: Instant, _ epoch: Epoch, _ actions: inout [Action]
    ) {
        func isShared(_ position: LogPosition) -> Bool {
            position.transactionID <= log.last.transactionID
                && log.knownPosition(of: position.transactionID)?.checksum == position.checksum
        }
        let target: TransactionID
        if isShared(reply.last) {
            target = reply.last.transactionID
        } else if isShared(reply.applied) {
            target = reply.applied.transactionID
        } else {
            let applied = reply.applied.transactionID
            let isDiverged = applied > log.last.transactionID || log.knownPosition(of: applied) != nil
            actions.append(.send(.storeCopyNeeded(epoch: epoch, isDiverged: isDiverged), to: member))
            return
        }
        peer.rewind(to: target, now)
    }

    /// Makes committed entries readable here, and then tells clients.
    mutating func applyCommitted(_ log: any ReplicatedLog, _ now: Instant, _ actions: inout [Action]) {
        withMaster { core, master in
            // What is applied may be in a checkpoint before it is in the log on disk: so never beyond that.
            let committed = min(master.commitPoint, master.ownDurable)
            if committed > log.applied.transactionID { actions.append(.apply(upTo: committed)) }
            let ready = core.backlog.readable(of: committed)
            guard ready > master.acknowledgedToClients, core.mayAcknowledge(master, now) else { return }
            let told = master.commitMode == .optimistic ? master.pushed(through: ready, now: now, core.options) : ready
            guard told > master.acknowledgedToClients else { return }
            core.noteAcknowledged(log.durable, &actions)
            master.acknowledgedToClients = told
            master.stall = nil
            actions.append(.acknowledge(upTo: told))
        }
    }

    mutating func noteOrigin(_ member: MemberID, of transactionID: TransactionID) {
        withMaster { _, master in
            master.peers[member]?.demandedThrough = transactionID
            if master.commitMode == .optimistic { master.origins[transactionID] = member }
        }
    }

    mutating func answerPull(
        _ id: UInt64, from sender: MemberID, _ log: any ReplicatedLog, _ actions: inout [Action]
    ) {
        withMaster { _, master in
            master.peers[sender]?.demandedThrough = log.last.transactionID
            actions.append(.send(.pullReply(id: id, commitPoint: master.commitPoint), to: sender))
        }
    }
}
