public import GraphModel

/// One coordinator. It follows Raft (Ongaro, "Consensus: Bridging Theory and Practice", 2014), with the pre-vote of
/// section 9.6 and with check-quorum.
///
/// Its log is always compacted to the last entry. That is correct because an entry has all registers, and because
/// the leader makes each new entry from the one before it. A new leader first writes its entry again under its own
/// term. So everything that it sends replaces what the receivers have.
///
/// This is a value without a clock, I/O or threads. ``step(_:now:into:)`` takes an event and the time, and appends
/// actions. Nothing waits for a `persist`: the caller reports it with ``Event/persisted(_:after:)``, and
/// `RaftCore+Disk.swift` says what depends on that.
public struct RaftCore: Sendable {
    public struct Options: Sendable {
        public var heartbeatInterval: Milliseconds = 75
        /// An election begins after the leader was silent for this long. A random part of up to the same length is
        /// added.
        public var electionTimeout: Milliseconds = 400
        /// The member in whose process this coordinator runs. A new cluster is not founded before that has announced itself.
        package var host: MemberID?
        /// Whether all coordinators of the group start at about this moment. Then none waits long for a leader at first.
        package var startsWithOthers = false
        /// Lets tests break a rule: a coordinator without a state file counts at once.
        package var countsWithoutState = false
        /// Another one: it votes and acknowledges before its disk has that.
        package var answersBeforeSync = false
        public init() {}
    }

    public enum Event: Sendable {
        case tick
        case received(RaftMessage, from: String)
        case request(RegisterRequest, from: String)
        /// The state of a `persist` is on disk, which took so long. Earlier ones may be left out.
        case persisted(RaftHardState, after: Milliseconds)
    }

    public enum Action: Sendable, Equatable {
        case persist(RaftHardState)
        case send(RaftMessage, to: String)
        case reply(RegisterReply, to: String)
        /// The register has this value, and keeps it until the next change. Only the leader reports this.
        case committed(ClusterRegister)
        /// A line for the operator.
        case note(NoteLevel, String)
    }

    enum Role: Sendable {
        case follower
        case preCandidate(granted: Set<String>)
        case candidate
        case leader(Leader)
    }

    struct Leader: Sendable {
        struct Peer: Sendable {
            var matchIndex: UInt64 = 0
            var heartbeat: UInt64 = 0
            var lastContact: Instant
            /// The entry that it was sent last, and when.
            var sent: (index: UInt64, at: Instant)?
        }
        struct Waiting: Sendable {
            let request: RegisterRequest
            let client: String
        }
        var peers: [String: Peer]
        var heartbeat: UInt64 = 0
        var nextHeartbeatAt: Instant
        /// Those whose changes are in the entry which is being replicated, each for another database.
        var writers: [Waiting] = []
        var waitingWrites: [Waiting] = []
        var waitingReads: [(heartbeat: UInt64, read: Waiting)] = []
        /// The coordinators that have said that they can keep a ``RegisterTable``.
        var tableKeepers: Set<String> = []
        /// When the others were first asked that.
        var askedForTablesAt: Instant?
        var hasToldOfOldCoordinator: Bool = false
    }

    public let address: String
    /// The coordinators that the configuration names, in ascending order.
    let configured: [String]
    var group = Group()
    let options: Options
    private var generator: SplitMix
    var hard: RaftHardState
    var disk: Disk
    /// Who has voted for this coordinator in the present term. A vote counts even if it comes after the election timeout.
    var votes: Set<String> = []
    /// The elections that this coordinator has begun since it last knew a leader.
    var candidacyCount = 0
    var role = Role.follower
    package internal(set) var leaderAddress: String?
    var electionAt: Instant
    private let startedAt: Instant
    var heardLeaderAt: Instant?
    /// The latest nonce of each coordinator that has said that it does not count.
    var newcomers: [String: UInt64] = [:]
    /// The nonces that were known when this coordinator's latest election began.
    var newcomersAtElection: [String: UInt64] = [:]
    /// While this coordinator does not count: the nonces that each of the others has said it knows.
    var words: [String: [String: UInt64]] = [:]
    /// While this coordinator does not count: the member that hosts each of the others, if one does.
    var hostsOfNewcomers: [String: MemberID] = [:]
    /// When this newcomer next tells the others which nonces it knows.
    var introducesAt: Instant
    /// The last one known to be committed.
    package internal(set) var committedEntry: RaftEntry = RaftEntry()
    var commitIndex: UInt64 = 0

    public init(
        address: String, coordinators: [String], hardState: RaftHardState, options: Options = Options(), seed: UInt64,
        now: Instant
    ) {
        self.address = address
        configured = Self.ordered(coordinators + [address])
        self.options = options
        generator = SplitMix(seed: seed)
        hard = hardState
        disk = Disk(durable: hardState, wanted: hardState)
        electionAt = now
        introducesAt = now
        startedAt = now
        postponeElection(now, timeout: preVoteTimeout(now))
    }

    /// The last value known to be committed.
    public var committed: ClusterRegister { committedEntry.register }

    /// The register that this coordinator has, whether it is committed or not.
    public var newest: ClusterRegister { hard.entry.register }
    package var newestEntry: RaftEntry { hard.entry }

    public var isLeader: Bool {
        if case .leader = role { return true }
        return false
    }
    public var term: UInt64 { hard.term }
    public var leader: String? { isLeader ? address : leaderAddress }
    var majority: Int { voters.count / 2 + 1 }

    /// When ``step(_:now:into:)`` must be called with `.tick` at the latest.
    public var nextTickAt: Instant {
        if case .leader(let leader) = role { return leader.nextHeartbeatAt }
        return isNewcomer ? introducesAt : electionAt
    }

    mutating func postponeElection(_ now: Instant, timeout: Milliseconds? = nil) {
        let timeout = (timeout ?? options.electionTimeout).rawValue
        electionAt = now + Milliseconds(timeout + generator.next() % (timeout + 1))
    }

    /// An early pre-vote does no harm: whoever hears a leader refuses it.
    private func preVoteTimeout(_ now: Instant) -> Milliseconds {
        let haste: UInt64 = 10
        let isEarly = options.startsWithOthers && heardLeaderAt == nil && now < startedAt + options.electionTimeout * 2
        return isEarly ? options.electionTimeout / haste : options.electionTimeout
    }

    public mutating func step(_ event: Event, now: Instant, into actions: inout [Action]) {
        let before = checksInvariants ? hard : nil
        let firstAction = actions.count
        defer {
            if let before {
                invariant(hard.term >= before.term, "the term of \(address) went back")
                let isPersisted = actions[firstAction...].contains(.persist(hard))
                // A newcomer promises nothing.
                invariant(
                    hard == before || isPersisted || isNewcomer,
                    "\(address) changed its hard state without persisting it")
            }
        }
        // Before any other message, so that a coordinator with another list does not heed that.
        tellGroup(now, &actions)
        switch event {
        case .tick: tick(now, &actions)
        case .received(let message, let sender): received(message, sender, now, &actions)
        case .request(let request, let client): handle(request, client, now, &actions)
        case .persisted(let state, let syncTime): persisted(state, after: syncTime, now, &actions)
        }
    }

    private mutating func tick(_ now: Instant, _ actions: inout [Action]) {
        if isNewcomer {
            introduceItself(now, &actions)
        } else if case .leader(let leader) = role {
            // This is check-quorum: a leader that cannot reach a majority must not look like one.
            if !hasMajority(leader, where: { isRecent($0, now) }) { return becomeFollower(now, leader: nil, &actions) }
            if now >= leader.nextHeartbeatAt { broadcast(now, &actions) }
        } else if now >= electionAt {
            postponeElection(now, timeout: preVoteTimeout(now))
            leaderAddress = nil
            guard !disk.isBusy, voters.contains(address), group.abstainsUntil.map({ now >= $0 }) ?? true else { return }
            role = .preCandidate(granted: [address])
            if majority == 1 { return startElection(now, &actions) }
            for peer in others {
                actions.append(
                    .send(
                        .preVote(term: hard.term + 1, lastTerm: hard.entry.term, lastIndex: hard.entry.index), to: peer)
                )
            }
        }
    }

    mutating func becomeFollower(_ now: Instant, leader: String?, _ actions: inout [Action]) {
        if case .leader(let old) = role {
            for waiting in old.waitingWrites + old.waitingReads.map(\.read) {
                actions.append(.reply(waiting.request.reply(.redirect(leader)), to: waiting.client))
            }
        }
        role = .follower
        votes = []
        leaderAddress = leader
        postponeElection(now)
    }

    mutating func startElection(_ now: Instant, _ actions: inout [Action]) {
        newcomersAtElection = newcomers
        hard.term += 1
        hard.votedFor = address
        persist(&actions)
        role = .candidate
        votes = []
        candidacyCount += 1
    }

    /// Counts a vote for this coordinator. Its own is the first.
    mutating func count(voteOf voter: String, _ now: Instant, _ actions: inout [Action]) {
        votes.insert(voter)
        if votes.count >= majority { becomeLeader(now, &actions) }
    }

    private mutating func becomeLeader(_ now: Instant, _ actions: inout [Action]) {
        invariant(durableVote == address, "\(address) leads a term that its disk does not have")
        votes = []
        candidacyCount = 0
        var peers: [String: Leader.Peer] = [:]
        for peer in receivers { peers[peer] = Leader.Peer(lastContact: now) }
        role = .leader(Leader(peers: peers, nextHeartbeatAt: now))
        leaderAddress = nil
        // Nothing earlier counts as committed before an entry of this term is.
        (hard.entry.index, hard.entry.term) = (hard.entry.index + 1, hard.term)
        persist(&actions)
        broadcast(now, &actions)
        advanceCommit(now, &actions)
    }

    private mutating func received(_ message: RaftMessage, _ sender: String, _ now: Instant, _ actions: inout [Action])
    {
        if case .group(let list) = message { return heard(list, from: sender, now, &actions) }
        guard heeds(sender) else { return }
        switch message {
        case .newcomer(let nonces, let host): return heard(nonces, ofNewcomer: sender, hostedBy: host, now, &actions)
        case .founded(let nonces, let hosts): return takePart(inGroupOf: nonces, hostedBy: hosts, now, &actions)
        case .tableQuestion: return actions.append(.send(.tableAnswer, to: sender))
        case .tableAnswer: return noteTableKeeper(sender, now, &actions)
        default: if isNewcomer && !recovers(by: message, sender, now, &actions) { return }
        }
        if case .preVote(let term, let lastTerm, let lastIndex) = message {
            let hearsLeader =
                isLeader || heardLeaderAt.map { now.milliseconds(since: $0) < options.electionTimeout } ?? false
            // While its disk is busy it cannot vote, and the election that it is writing down may still succeed.
            let granted = !hearsLeader && !disk.isBusy && term > hard.term && mayVote(lastTerm, lastIndex)
            actions.append(.send(.preVoteReply(term: granted ? term : hard.term, granted: granted), to: sender))
            return
        }
        if case .preVoteReply(let term, true) = message {
            guard case .preCandidate(var granted) = role, term == hard.term + 1, voters.contains(sender) else { return }
            granted.insert(sender)
            role = .preCandidate(granted: granted)
            if granted.count >= majority { startElection(now, &actions) }
            return
        }
        if message.term > hard.term {
            hard.term = message.term
            hard.votedFor = nil
            persist(&actions)
            becomeFollower(now, leader: nil, &actions)
        }
        guard message.term == hard.term else {
            // Tells a sender with an earlier term what the term is now.
            if case .append(_, _, _, let heartbeat, _) = message {
                actions.append(.send(.appendReply(term: hard.term, matchIndex: 0, heartbeat: heartbeat), to: sender))
            } else if case .vote = message {
                actions.append(.send(.voteReply(term: hard.term, granted: false), to: sender))
            }
            return
        }
        switch message {
        case .preVote, .preVoteReply, .newcomer, .founded, .group, .tableQuestion, .tableAnswer: break
        case .vote(_, let lastTerm, let lastIndex):
            let granted = (hard.votedFor == nil || hard.votedFor == sender) && mayVote(lastTerm, lastIndex)
            if granted && hard.votedFor == nil {
                hard.votedFor = sender
                persist(&actions)
            }
            if granted { postponeElection(now) }
            // Otherwise the answer leaves when the vote is on disk.
            if !granted || durableVote == sender {
                actions.append(.send(.voteReply(term: hard.term, granted: granted), to: sender))
            }
        case .voteReply(_, let isGranted):
            guard isGranted, voters.contains(sender), votes.contains(address) else { return }
            count(voteOf: sender, now, &actions)
        case .append(_, let entry, let commitIndex, let heartbeat, _):
            accept(entry, commitIndex, heartbeat, from: sender, now, &actions)
        case .appendReply(_, let matchIndex, let heartbeat):
            guard case .leader(var leader) = role, var peer = leader.peers[sender] else { return }
            peer.matchIndex = max(peer.matchIndex, matchIndex)
            peer.heartbeat = max(peer.heartbeat, heartbeat)
            peer.lastContact = now
            leader.peers[sender] = peer
            role = .leader(leader)
            advanceCommit(now, &actions)
            answerReads(&actions)
        }
    }

    /// Whether this coordinator may vote for a candidate whose entry has this term and index.
    private func mayVote(_ lastTerm: UInt64, _ lastIndex: UInt64) -> Bool {
        (lastTerm, lastIndex) >= (hard.entry.term, hard.entry.index)
    }

    private mutating func accept(
        _ entry: RaftEntry?, _ commitIndex: UInt64, _ heartbeat: UInt64, from sender: String, _ now: Instant,
        _ actions: inout [Action]
    ) {
        becomeFollower(now, leader: sender, &actions)
        heardLeaderAt = now
        candidacyCount = 0
        if let entry, (entry.term, entry.index) > (hard.entry.term, hard.entry.index) {
            hard.hold(entry)
            persist(&actions)
        }
        let matches = hard.entry.term == hard.term
        if matches && commitIndex >= hard.entry.index {
            self.commitIndex = hard.entry.index
            committedEntry = hard.entry
        }
        actions.append(.send(.appendReply(term: hard.term, matchIndex: durableIndex, heartbeat: heartbeat), to: sender))
    }
}
