internal import Coordination
internal import GraphModel

// While the quickest slaves make a quorum and answer at once, the others are spare: they are sent entries in turns a few
// milliseconds apart. That saves most of their syncs and wake-ups, and no commit waits for them. If a quick slave falters,
// the commit waits until the next turn at most. Only the time of sending changes, so safety does not depend on this.
// See decision 0046.
extension MasterReplication {
    static let spareInterval: Milliseconds = 3
    /// With slower answers, a second chance for each commit is worth more than the saved work.
    private static let quickNanoseconds: UInt64 = 1_500_000

    /// When a spare slave is sent entries again; nil if its turn has come, or it is not spare.
    func nextTurn(ofSpare id: MemberID, now: Instant) -> Instant? {
        guard let peer = peers[id], let shippedAt = peer.shippedAt, let sentThrough = peer.sentThrough else {
            return nil
        }
        let turn = shippedAt + Self.spareInterval
        let hasWaitingClient = peer.demandedThrough > sentThrough
        guard now < turn, !hasWaitingClient, isSteady, let answer = peer.answerNanoseconds else { return nil }
        let quickerCount = syncSet.count { other in
            guard let otherAnswer = quickAnswer(of: other, now: now) else { return false }
            // The order is strict, so no two slaves are spare because of each other.
            return (otherAnswer, other) < (answer, id)
        }
        invariant(peers[ownID] == nil, "the master would count among its own quick slaves")
        let neededCount = Quorum.write(syncSet.count) - 1
        return neededCount > 0 && quickerCount >= neededCount ? turn : nil
    }

    /// Whether any quorum of the sync set commits, and nothing else waits for particular slaves.
    private var isSteady: Bool {
        commitMode == .quorum && !needsTwoZones && hasCommitted && proposal == nil && handover == nil
    }

    /// The usual time for an answer of a slave that is quick at present; nil for any other.
    private func quickAnswer(of id: MemberID, now: Instant) -> UInt64? {
        guard let peer = peers[id], peer.contact == .unbroken, peer.sentThrough != nil, !slaveOnly.contains(id),
            let answer = peer.answerNanoseconds, answer < Self.quickNanoseconds
        else { return nil }
        let waitsSince = peer.oldestInFlight?.sentAt ?? now
        return now.nanoseconds < waitsSince.nanoseconds + Self.quickNanoseconds ? answer : nil
    }
}
