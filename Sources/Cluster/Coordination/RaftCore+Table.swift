internal import GraphModel

// The first entry with the registers of several databases.
//
// A coordinator of an earlier release drops such an entry, and counts as absent from then on. If a majority did so, nothing
// could be committed any more, not even an election of the default database. So the leader asks first.
extension RaftCore {
    /// Whether a majority can keep a table, and no coordinator that answers cannot. If not, the others are asked.
    func mayBeginTable(_ leader: inout Leader, _ now: Instant, _ actions: inout [Action]) -> Bool {
        let unconfirmed = others.filter { !leader.tableKeepers.contains($0) }
        let answering = unconfirmed.filter { other in leader.peers[other].map { isRecent($0, now) } ?? false }
        if answering.isEmpty, voters.count - unconfirmed.count >= majority { return true }

        for other in unconfirmed { actions.append(.send(.tableQuestion, to: other)) }
        let askedAt = leader.askedForTablesAt ?? now
        leader.askedForTablesAt = askedAt
        if let old = answering.first, now >= askedAt + Group.lifetime, !leader.hasToldOfOldCoordinator {
            leader.hasToldOfOldCoordinator = true
            actions.append(
                .note(.warning, "coordinator \(old) runs an earlier release: a second database waits for its upgrade"))
        }
        return false
    }

    mutating func noteTableKeeper(_ coordinator: String, _ now: Instant, _ actions: inout [Action]) {
        guard case .leader(var leader) = role, leader.tableKeepers.insert(coordinator).inserted else { return }
        role = .leader(leader)
        beginWrites(now, &actions)
    }
}
