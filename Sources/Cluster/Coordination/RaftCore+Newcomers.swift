internal import GraphModel

// Coordinators without a state file. They are either new or have lost it, and no one can tell which.
//
// A coordinator that has lost its state does not know for whom it voted, or what it acknowledged. So it does not count
// at first. It counts again when it has a committed entry of a leader whose election began after the coordinator had
// drawn its nonce. That election got its votes from a majority without this coordinator, and so did the commit.
// Anything that needs a promise which this coordinator may have made before also needs one of that majority, and that
// one knows better.
//
// The leader uses the nonce to prove the order of these events. It sends the nonce that it knew when its election
// began. If it hears of a nonce that it did not know then, it begins another election.
//
// A new group has only newcomers, and none of them can be elected. It begins when all of them, not only a majority, are
// newcomers at the same time. Each says which nonces it knows. When all have said the same, there was a moment at which
// no one had an entry or had promised a vote: the moment when the last nonce was drawn. From then on they are normal
// coordinators, with a register that has nothing but the members that host them.
extension RaftCore {
    /// Whether this coordinator has no state. Then it does not count.
    public var isNewcomer: Bool { hard.nonce != 0 }

    /// The nonces that this newcomer knows: its own, and those of which it has heard.
    private var knownNonces: [String: UInt64] {
        var nonces = newcomers
        nonces[address] = hard.nonce
        return nonces
    }

    mutating func introduceItself(_ now: Instant, _ actions: inout [Action]) {
        guard now >= introducesAt else { return }
        say(knownNonces, now, &actions)
        foundGroup(now, &actions)
    }

    private mutating func say(_ nonces: [String: UInt64], _ now: Instant, _ actions: inout [Action]) {
        introducesAt = now + options.heartbeatInterval
        // The leader may have joined after this one's list was written.
        for peer in Self.ordered(others + [leaderAddress].compactMap(\.self)) {
            actions.append(.send(.newcomer(nonces: nonces, host: options.host), to: peer))
        }
    }

    mutating func heard(
        _ nonces: [String: UInt64], ofNewcomer sender: String, hostedBy host: MemberID?, _ now: Instant,
        _ actions: inout [Action]
    ) {
        guard let nonce = nonces[sender], nonce != 0, receivers.contains(sender) else { return }
        let isNews = newcomers[sender] != nonce
        if isNewcomer {
            newcomers[sender] = nonce
            words[sender] = nonces
            hostsOfNewcomers[sender] = host
            if isNews { say(knownNonces, now, &actions) }
            return foundGroup(now, &actions)
        }
        if hard.founders[sender] == nonce {
            actions.append(.send(.founded(nonces: hard.founders, hosts: newest.hosts), to: sender))
            return
        }
        newcomers[sender] = nonce
        // A leader that was elected before it heard of the nonce cannot prove the right order. So it stands for
        // election again.
        if isLeader, newcomersAtElection[sender] != nonce {
            actions.append(
                .note(.info, "coordinator \(sender) has no state: elects itself anew to bring it up to date"))
            becomeFollower(now, leader: nil, &actions)
            startElection(now, &actions)
        }
    }

    private mutating func foundGroup(_ now: Instant, _ actions: inout [Action]) {
        let nonces = knownNonces
        guard others.allSatisfy({ nonces[$0] != nil && words[$0] == nonces }) else { return }
        takePart(inGroupOf: nonces, hostedBy: [], now, &actions)
        for peer in others { actions.append(.send(.founded(nonces: nonces, hosts: newest.hosts), to: peer)) }
    }

    /// Makes this newcomer count, because all coordinators were newcomers at the same time. It has an empty register
    /// and has promised nothing.
    ///
    /// - Parameter toldHosts: those that another coordinator knows. This one may have been started again since it heard them.
    mutating func takePart(
        inGroupOf nonces: [String: UInt64], hostedBy toldHosts: [MemberID], _ now: Instant, _ actions: inout [Action]
    ) {
        guard isNewcomer, nonces[address] == hard.nonce else { return }
        let knownHosts = [options.host].compactMap(\.self) + hostsOfNewcomers.values
        hard.entry.register.hosts = Set(toldHosts + knownHosts).sorted()
        hard.nonce = 0
        hard.founders = nonces
        persist(&actions)
        actions.append(.note(.info, "all \(others.count + 1) coordinators are new: they begin with an empty register"))
        postponeElection(now)
        // The coordinator with the lowest address need not wait for its election timeout.
        if others.allSatisfy({ address.utf8.lexicographicallyPrecedes($0.utf8) }) { electionAt = now }
    }

    /// Lets a newcomer learn from a message. Returns true when it counts from now on because of this message.
    mutating func recovers(
        by message: RaftMessage, _ sender: String, _ now: Instant, _ actions: inout [Action]
    ) -> Bool {
        guard case .append(let term, let entry, let commitIndex, _, let nonce) = message, term >= hard.term else {
            return false
        }
        // Requests of members are sent on to the leader.
        hard.term = term
        leaderAddress = sender
        heardLeaderAt = now
        guard nonce == hard.nonce, let entry, entry.term == term, commitIndex >= entry.index else { return false }
        hard.nonce = 0
        hard.votedFor = sender
        hard.hold(entry)
        persist(&actions)
        actions.append(
            .note(
                .info,
                "coordinator \(sender) has brought this one up to date at revision \(entry.register.revision): it counts again"
            ))
        return true
    }
}
