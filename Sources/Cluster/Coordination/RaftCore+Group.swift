internal import GraphModel

// Who the coordinators are, and how that changes (Ongaro 2014, chapter 4).
//
// The configuration names them until an operator makes the first change. From then on the entry does, and each coordinator
// goes by its own entry, committed or not. One change adds or removes one coordinator, so any majority before it overlaps
// any majority after it. A leader makes a change only when its present entry, which is of its own term, is committed.
extension RaftCore {
    struct Group: Sendable {
        /// What each coordinator has said lately.
        var lists: [String: (list: GroupList, at: Instant)] = [:]
        var toldAt: Instant?
        /// The agreed list of which the operator has been told.
        var noted: [String]?
        /// Gets the leader's entries before it is added, so that it counts at once.
        var learner: String?
        /// A leader that is to be removed lets another one be elected.
        var abstainsUntil: Instant?

        static let interval: Milliseconds = 300
        static let lifetime: Milliseconds = 3000
        static let listCountMaximum = 64
    }

    /// The coordinators that count, in ascending order.
    public var voters: [String] { hard.entry.voters ?? configured }
    var others: [String] { voters.filter { $0 != address } }
    /// Those to which a leader sends its entry.
    var receivers: [String] { others + [group.learner].compactMap(\.self).filter { !voters.contains($0) } }

    static func ordered(_ addresses: [String]) -> [String] {
        Set(addresses).sorted { $0.utf8.lexicographicallyPrecedes($1.utf8) }
    }

    // MARK: Comparing lists

    mutating func tellGroup(_ now: Instant, _ actions: inout [Action]) {
        guard group.toldAt.map({ now >= $0 + Group.interval }) ?? true else { return }
        group.toldAt = now
        group.lists = group.lists.filter { now < $0.value.at + Group.lifetime }
        if let learner = group.learner, group.lists[learner] == nil { group.learner = nil }
        let list = GroupList(voters: voters, isAgreed: hard.entry.voters != nil, isNewcomer: isNewcomer)
        for peer in receivers { actions.append(.send(.group(list), to: peer)) }
        if voters != configured, voters != group.noted, voters.contains(address) {
            group.noted = voters
            actions.append(
                .note(.warning, "the coordinators have changed: write ha.coordinators=\(list) into every configuration")
            )
        }
    }

    mutating func heard(_ list: GroupList, from sender: String, _ now: Instant, _ actions: inout [Action]) {
        guard group.lists.count < Group.listCountMaximum || group.lists[sender] != nil else { return }
        let wasHeeded = heeds(sender)
        group.lists[sender] = (list, now)
        guard wasHeeded, !heeds(sender), others.contains(sender) else { return }
        let own = configured.joined(separator: ",")
        actions.append(
            .note(
                .warning, "coordinator \(sender) is refused: its ha.coordinators is \(list), and this one's is \(own)"))
    }

    /// Two configurations with different lists could give two majorities. Agreed lists differ only while one lags, and then
    /// that one must listen to a leader that it does not know yet.
    func heeds(_ sender: String) -> Bool {
        if let list = group.lists[sender]?.list {
            if list.isAgreed, list.voters.contains(address) { return true }
            if !list.isAgreed, hard.entry.voters == nil, list.voters != configured { return false }
        }
        return voters.contains(sender) && sender != address || sender == group.learner
    }

    // MARK: Changing the list

    /// Takes the next step towards a change. The client asks again until the answer is the new group.
    mutating func advance(
        _ change: GroupChange, _ leader: Leader, _ now: Instant, _ actions: inout [Action]
    ) -> RegisterReply.Outcome {
        let underWay = RegisterReply.Outcome.notYet("a majority of the coordinators has not confirmed it yet")
        guard commitIndex == hard.entry.index else { return underWay }
        let wanted = change.applied(to: voters)
        if wanted == voters { return .group(voters) }
        if let obstacle = obstacle(to: change, leader, now) { return .notYet(obstacle) }
        var leader = leader
        switch change {
        case .remove(address):
            group.abstainsUntil = now + Milliseconds(5 * options.electionTimeout.rawValue)
            becomeFollower(now, leader: nil, &actions)
        // A learner must not go by its configuration, which names itself.
        case .add where hard.entry.voters == nil: replicate(voters: voters, now, &actions)
        case .add(let new) where group.learner != new || leader.peers[new]?.matchIndex != hard.entry.index:
            if group.learner != new { leader.peers[new] = Leader.Peer(lastContact: now) }
            (group.learner, role) = (new, .leader(leader))
            return .notYet("\(new) has not taken the register from \(address): see that each reaches the other")
        case .add, .remove:
            group.learner = nil
            replicate(voters: wanted, now, &actions)
        }
        return underWay
    }

    private mutating func replicate(voters: [String], _ now: Instant, _ actions: inout [Action]) {
        var next = hard.entry
        next.voters = voters
        replicate(next, now, &actions)
    }

    private func obstacle(to change: GroupChange, _ leader: Leader, _ now: Instant) -> String? {
        let answers = { (peer: Leader.Peer) in peer.matchIndex > 0 && isRecent(peer, now) }
        if let old = others.first(where: { group.lists[$0] == nil && leader.peers[$0].map(answers) ?? false }) {
            return "coordinator \(old) runs an earlier release: upgrade it first"
        }
        let wanted = change.applied(to: voters)
        guard case .add(let new) = change else {
            return hasMajority(leader, of: wanted, where: answers)
                ? nil : "no majority of the remaining coordinators answers"
        }
        guard let list = group.lists[new]?.list else {
            return "\(new) is not heard: start it with ha.coordinators=\(wanted.joined(separator: ","))"
        }
        return list.isNewcomer || list.isAgreed && list.voters == voters
            ? nil : "\(new) has an earlier state: stop it, remove its .coordinator file, and start it again"
    }
}
