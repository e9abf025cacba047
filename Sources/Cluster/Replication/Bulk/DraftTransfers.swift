internal import Coordination
internal import GraphModel

/// One draft on its way to the slaves, and how long its commit waits for them. It has senders of its own, so that no entry
/// queues behind it.
struct DraftTransfers {
    /// An idle sender's slave has built its layers.
    private var senders: [(member: MemberID, sender: ChunkSender)]
    private let leaseTime: Milliseconds
    private let beganAt: Instant
    /// Set once waiting gains nothing for the quorum.
    private var deadline: Instant?

    init(_ transfer: ChunkSender.Transfer, to members: [MemberID], _ options: ReplicationOptions, now: Instant) {
        var sender = ChunkSender(options, now: now)
        sender.add(transfer, now: now)
        senders = members.sorted().map { ($0, sender) }
        leaseTime = options.leaseTime
        beganAt = now
    }

    /// The slaves that have all of the draft.
    var holders: Set<MemberID> { Set(senders.filter { $0.sender.isIdle || $0.sender.hasArrived }.map(\.member)) }

    /// The others, in ascending order.
    var stragglers: [MemberID] { Set(senders.map(\.member)).subtracting(holders).sorted() }

    mutating func remove(_ member: MemberID) { senders.removeAll { $0.member == member } }

    mutating func accept(_ reply: ChunkReply, from member: MemberID, now: Instant) {
        guard let index = senders.firstIndex(where: { $0.member == member }) else { return }
        _ = senders[index].sender.accept(reply, now: now)
    }

    /// The chunks that may leave now.
    mutating func takeChunks(now: Instant) -> [(member: MemberID, chunk: Chunk)] {
        var chunks: [(member: MemberID, chunk: Chunk)] = []
        for index in senders.indices {
            while let chunk = senders[index].sender.next(now: now) { chunks.append((senders[index].member, chunk)) }
        }
        return chunks
    }

    /// A commit waits for the slaves of a quorum as long as they answer: once it is ordered, all later ones would wait for
    /// them. Other slaves get half as long again, since they would have to begin anew.
    mutating func isWorthWaiting(for neededCount: Int, of voters: [MemberID], now: Instant) -> Bool {
        let working = senders.filter { !$0.sender.isIdle && now < $0.sender.progressAt + leaseTime * 2 }
        if working.isEmpty { return false }
        let readyCount = senders.count { $0.sender.isIdle && voters.contains($0.member) }
        if readyCount < neededCount, working.contains(where: { voters.contains($0.member) }) { return true }
        let end = deadline ?? now + now.milliseconds(since: beganAt) / 2
        deadline = end
        return now < end
    }
}
