internal import Coordination
internal import GraphModel

// Thrifty replication with hedging (decision 0048).
//
// 1. The quickest slaves that make a quorum are sent entries as they come.
// 2. The others are spare: they are sent entries in turns. That saves most of their syncs and wake-ups.
// 3. Once the answer of a quick slave is overdue, it no longer counts as quick. A spare one takes its place at once.
//
// Only the time of sending changes, so safety does not depend on this.
extension MasterReplication {
    /// The time between two turns of a spare slave.
    static let spareInterval: Milliseconds = 20
    /// A slave is not spare for so long after a client has waited there: more are likely to come.
    private static let demandMemory: Milliseconds = 1000
    /// With slower answers, a second chance for each commit is worth more than the saved work.
    private static let quickNanoseconds: UInt64 = 5_000_000
    /// An answer is overdue after so many times the slave's usual time.
    private static let overdueFactor: UInt64 = 3
    /// But never before this time, which a busy machine may need to schedule a thread.
    private static let overdueNanosecondsMinimum: UInt64 = 3_000_000

    /// Until when a spare slave's entries wait, unless the quick ones answer meanwhile; nil if its turn has come, or it is
    /// not spare.
    func endOfWait(ofSpare id: MemberID, now: Instant) -> Instant? {
        guard let peer = peers[id], let shippedAt = peer.shippedAt, let answer = peer.answerNanoseconds else {
            return nil
        }
        var end = shippedAt + Self.spareInterval
        guard now < end, !hasWaitingClients(peer, now: now), isSteady else { return nil }
        invariant(peers[ownID] == nil, "the master would count among its own quick slaves")
        var quickerCount = 0
        for other in syncSet {
            guard let quick = quickAnswer(of: other, now: now) else { continue }
            // The order is strict, so no two slaves are spare because of each other.
            guard (quick.nanoseconds, other) < (answer, id) else { continue }
            quickerCount += 1
            end = min(end, quick.overdueAt)
        }
        let neededCount = Quorum.write(syncSet.count) - 1
        return neededCount > 0 && quickerCount >= neededCount ? end : nil
    }

    private func hasWaitingClients(_ peer: Peer, now: Instant) -> Bool {
        if peer.hasUnsentDemand { return true }
        return peer.demandMetAt.map { now < $0 + Self.demandMemory } ?? false
    }

    /// Whether any quorum of the sync set commits, and nothing else waits for particular slaves.
    private var isSteady: Bool {
        commitMode == .quorum && !needsTwoZones && hasCommitted && proposal == nil && handover == nil
    }

    /// The usual time for an answer of a slave that is quick at present, and when its next one is overdue; nil for any other.
    private func quickAnswer(of id: MemberID, now: Instant) -> (nanoseconds: UInt64, overdueAt: Instant)? {
        guard let peer = peers[id], peer.contact == .unbroken, peer.sentThrough != nil, !slaveOnly.contains(id),
            let answer = peer.answerNanoseconds, answer < Self.quickNanoseconds
        else { return nil }
        let askedAt = peer.oldestInFlight?.sentAt ?? now
        let patience = max(answer * Self.overdueFactor, Self.overdueNanosecondsMinimum)
        let overdueAt = Instant(nanoseconds: askedAt.nanoseconds + patience)
        return now < overdueAt ? (answer, overdueAt) : nil
    }
}
