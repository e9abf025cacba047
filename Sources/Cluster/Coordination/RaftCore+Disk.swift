internal import GraphModel

// The disk works beside the protocol, so that heartbeats and their answers never wait for it (Ongaro 2014, section 10.2.1).
//
// A coordinator promises two things, and each only once it is on its disk: a vote, also for itself, and that it has an
// entry. All other messages may speak of a state that a crash forgets:
//
// - A leader sends its entry while it writes it. Its own copy counts once it is durable, so a majority of followers can
//   commit without it. After a crash it never leads that term again, and is a follower that lacks an entry.
// - An answer to a heartbeat says that the follower has voted in no later term. That holds for its disk too, whose term is
//   never the higher one.
extension RaftCore {
    struct Disk: Sendable {
        var durable: RaftHardState
        /// The state of the last `persist`.
        var wanted: RaftHardState

        var isBusy: Bool { durable != wanted }
    }

    private static let doublingCountMaximum = 3

    mutating func persist(_ actions: inout [Action]) {
        disk.wanted = hard
        actions.append(.persist(hard))
    }

    private var promisable: RaftHardState { options.answersBeforeSync ? hard : disk.durable }

    /// For whom the disk has a vote in the present term.
    var durableVote: String? { promisable.term == hard.term ? promisable.votedFor : nil }

    /// The index of the entry on the disk, if that is of the present term; else 0.
    var durableIndex: UInt64 { promisable.entry.term == hard.term ? promisable.entry.index : 0 }

    /// Says what had to wait for the disk.
    mutating func persisted(
        _ state: RaftHardState, after syncTime: Milliseconds, _ now: Instant, _ actions: inout [Action]
    ) {
        invariant(state.term >= disk.durable.term, "the term on the disk of \(address) went back")
        invariant(state.term <= hard.term, "the disk of \(address) has a later term than its memory")
        disk.durable = state
        switch role {
        case .leader: advanceCommit(now, &actions)
        case .candidate: if durableVote == address, votes.isEmpty { askForVotes(syncTime, now, &actions) }
        case .preCandidate: break
        case .follower:
            if let leaderAddress {
                let reply = RaftMessage.appendReply(term: hard.term, matchIndex: durableIndex, heartbeat: 0)
                actions.append(.send(reply, to: leaderAddress))
            } else if let candidate = durableVote, candidate != address {
                postponeElection(now)
                actions.append(.send(.voteReply(term: hard.term, granted: true), to: candidate))
            }
        }
    }

    /// The voters get as long for their disks as this one took, and more time after each election that has failed.
    private mutating func askForVotes(_ syncTime: Milliseconds, _ now: Instant, _ actions: inout [Action]) {
        let timeout = options.electionTimeout.doubled(candidacyCount - 1, atMost: Self.doublingCountMaximum)
        postponeElection(now + syncTime, timeout: timeout)
        let request = RaftMessage.vote(term: hard.term, lastTerm: hard.entry.term, lastIndex: hard.entry.index)
        for peer in others { actions.append(.send(request, to: peer)) }
        count(voteOf: address, now, &actions)
    }
}
