internal import Coordination
internal import GraphModel

// Electing a master: pre-vote, prepare, compare-and-set.
extension MemberCore {
    /// Whether this member may ask for and answer elections.
    private var mayVote: Bool {
        guard let register, electorate(register).contains(id), store == .open else { return false }
        return hard.isComplete || takesWhoAnswers
    }

    /// Whether a master is elected of those who answer, however few: with optimistic commits, and when an operator has said
    /// that the others are gone for good.
    private var takesWhoAnswers: Bool { isOptimistic || takeOverUntil != nil }

    /// An operator's word: whoever does not answer now never will. What only those acknowledged is lost.
    mutating func takeOver(_ now: Instant, _ actions: inout [Action]) {
        if isMaster { return }
        if let register, !awaitedFounders(now: now).isEmpty { return foundWithoutTheSilent(register, now, &actions) }
        actions.append(
            .note(
                .warning,
                "an operator says that the members which do not answer are gone for good: elects a master without them")
        )
        // Its first member was lost before anybody had a copy. The default store still has all that it is to begin with.
        if options.database == .system, options.mayBeginEmpty, store == .missing, let register,
            register.storeID != .none
        {
            store = .founding
            actions.append(.createStore(register.storeID))
        }
        goOnWithoutTheSilent(now)
        for member in register?.members ?? [] where member.id != id { actions.append(.send(.takeOver, to: member.id)) }
    }

    /// The same at the other members that are left: one of them may have more than the one that was asked.
    mutating func goOnWithoutTheSilent(_ now: Instant) {
        guard !isMaster, now >= silentUntil else { return }
        takeOverUntil = now + Milliseconds(5 * options.leaseTime.rawValue)
        election = nil
        electionAt = now + jitter(options.heartbeatInterval)
    }

    /// Whether no master has been elected for long, because too few members answer.
    public var lacksVoters: Bool { hasToldMissingVotes }

    /// Tells the operator, once, for whom elections wait.
    private mutating func noteMissingVotes(_ election: Election, _ now: Instant, _ actions: inout [Action]) {
        guard !takesWhoAnswers, case .preVote = election.phase, let register,
            election.answered.count < Quorum.election(register.syncSet.count)
        else {
            waitsForVotesSince = nil
            return
        }
        let since = waitsForVotesSince ?? now
        waitsForVotesSince = since
        guard !hasToldMissingVotes, now.milliseconds(since: since) >= options.syncTimeout else { return }
        hasToldMissingVotes = true
        let missing = register.syncSet.filter { !election.answered.contains($0) }
        let silent = options.database == .default ? silentMembers(now: now) : server.absent
        // A take-over can give up acknowledged writes, and members that answer still have them.
        let advice =
            missing.contains(where: silent.contains)
            ? "they are down, cut off, or lack what they acknowledged. Start them. If they are gone for good: martlet cluster take-over"
            : "they run, but are overloaded, still start, or lack what they acknowledged. Their logs say which"
        let voters = "\(Quorum.election(register.syncSet.count)) of members \(register.syncSet.map(\.rawValue))"
        let names = missing.map { "\($0.rawValue)" }.joined(separator: ", ")
        actions.append(.note(.warning, "no master can be elected: \(voters) must vote, and \(names) do not: \(advice)"))
    }

    /// An election found nobody. With few voters one that has promised a later epoch must not stand in the way for ever.
    private mutating func giveUp(_ election: Election, _ now: Instant, _ actions: inout [Action]) {
        noteMissingVotes(election, now, &actions)
        if takeOverUntil != nil, election.isContested { contestedCount += 1 }
        if election.isUnderWay { patience.failedCount += 1 }
        self.election = nil
        electionAt = now + jitter(options.heartbeatInterval)
        // Perhaps only this member cannot reach the coordinators: its voters get a turn.
        if case .decided = election.phase { electionAt = electionAt + options.leaseTime * 2 }
    }

    /// A master is there.
    mutating func endElections() {
        election = nil
        patience.failedCount = 0
        patience.awaitsOutcomeUntil = nil
        takeOverUntil = nil
        contestedCount = 0
        waitsForVotesSince = nil
        hasToldMissingVotes = false
    }

    /// Who is asked: those whose acknowledgements counted. With optimistic commits none did, and whoever is there may be all
    /// that is left.
    private func electorate(_ register: ClusterRegister) -> [MemberID] {
        takesWhoAnswers ? register.members.filter { !$0.isSlaveOnly }.map(\.id) : register.syncSet
    }

    /// Whether so many answers are enough.
    private func suffices(_ count: Int, of electorate: [MemberID], _ election: Election, _ now: Instant) -> Bool {
        if !takesWhoAnswers { return isQuorum(count, ofElectorate: electorate.count) }
        let isOver = now.milliseconds(since: election.phaseSince) >= Milliseconds(options.leaseTime.rawValue / 4)
        return count == electorate.count || isOver && !election.isContested
    }

    mutating func electionTick(_ log: any ReplicatedLog, _ now: Instant, _ actions: inout [Action]) {
        if let election, now >= election.givesUpAt {
            giveUp(election, now, &actions)
        }
        tellSilentWinner(now, &actions)
        if let limit = takeOverUntil, now >= limit { takeOverUntil = nil }
        if let askAt = election?.asksAgainAt, now >= askAt { askForPromises(now, &actions) }
        if takesWhoAnswers {
            continueAfterPreVote(log, now, &actions)
            decide(now, &actions)
        }
        guard election == nil, now >= electionAt, mayVote, let register, register.epoch > .zero else { return }
        let epoch = Epoch(max(register.epoch, hard.promised).rawValue + 1 + contestedCount)
        electionAt = now + options.heartbeatInterval + jitter(options.heartbeatInterval)
        guard now >= silentUntil, !abstains(now) else { return }
        election = Election(
            epoch: epoch, revision: register.revision, phase: .preVote(agreed: [id]), answered: [id], phaseSince: now,
            givesUpAt: now + Milliseconds(options.leaseTime.rawValue / 2))
        // Those who cannot be elected may hear a master all the same.
        let asked = takeOverUntil == nil ? electorate(register) : register.members.map(\.id)
        for member in asked where member != id {
            actions.append(.send(.preVote(epoch: epoch, revision: register.revision), to: member))
        }
        continueAfterPreVote(log, now, &actions)
    }

    /// Whether the member would answer an election now: it hears no master, and its promises allow it.
    private func wouldAgree(to epoch: Epoch, _ now: Instant) -> Bool {
        guard mayVote, let register, epoch > register.epoch, epoch > hard.promised else { return false }
        if case .master(let master) = role, master.hasLease(now: now, leaseTime: options.leaseTime) { return false }
        return now >= silentUntil && !abstains(now)
    }

    mutating func answerPreVote(
        _ epoch: Epoch, _ revision: UInt64, from sender: MemberID, _ log: any ReplicatedLog, _ now: Instant,
        _ actions: inout [Action]
    ) {
        tellRegister(to: sender, ifNewerThan: revision, &actions)
        // Who cannot vote says nothing against it either, unless it still owes a master its lease.
        if !mayVote, isOptimistic || now >= silentUntil { return }
        let agrees = wouldAgree(to: epoch, now) && !awaitsOutcome(now)
        actions.append(.send(.preVoteReply(epoch: epoch, agrees: agrees), to: sender))
    }

    private func tellRegister(to member: MemberID, ifNewerThan revision: UInt64, _ actions: inout [Action]) {
        if let register, register.revision > revision { actions.append(.send(.register(register), to: member)) }
    }

    mutating func accept(
        preVote agrees: Bool, _ epoch: Epoch, from sender: MemberID, _ log: any ReplicatedLog, _ now: Instant,
        _ actions: inout [Action]
    ) {
        guard var election, election.epoch == epoch, case .preVote(var agreed) = election.phase else { return }
        election.answered.insert(sender)
        guard agrees else {
            election.isContested = true
            self.election = election
            return
        }
        agreed.insert(sender)
        election.phase = .preVote(agreed: agreed)
        self.election = election
        continueAfterPreVote(log, now, &actions)
    }

    private mutating func continueAfterPreVote(_ log: any ReplicatedLog, _ now: Instant, _ actions: inout [Action]) {
        guard var election, case .preVote(let agreed) = election.phase, let register,
            register.revision == election.revision
        else { return }
        let electorate = electorate(register)
        guard suffices(electorate.count(where: agreed.contains), of: electorate, election, now), now >= silentUntil
        else {
            return
        }
        if case .slave = role { becomePendingForElection(now) }
        election.phase = .prepare(positions: [id: log.durable])
        election.phaseSince = now
        election.givesUpAt = deadline(of: election, after: options.leaseTime / 2, now)
        self.election = election
        actions.append(.note("no master heard: electing one for \(election.epoch)"))
        // A question promises nothing, so the voters' disks may work while this one does.
        askForPromises(now, &actions)
        // This member's own answer: from here on it refuses older epochs too.
        promise(election.epoch, &actions)
        decide(now, &actions)
    }

    /// Asking again for the same epoch costs a voter no further sync.
    private mutating func askForPromises(_ now: Instant, _ actions: inout [Action]) {
        guard let election, case .prepare(let positions) = election.phase, let register else { return }
        self.election?.asksAgainAt = now + options.heartbeatInterval * 2
        for member in electorate(register) where positions[member] == nil {
            actions.append(.send(.prepare(epoch: election.epoch, revision: election.revision), to: member))
        }
    }

    private mutating func becomePendingForElection(_ now: Instant) {
        let current = election
        role = .pending
        election = current
    }

    mutating func answerPrepare(
        _ epoch: Epoch, _ revision: UInt64, from sender: MemberID, _ log: any ReplicatedLog, _ now: Instant,
        _ actions: inout [Action]
    ) {
        tellRegister(to: sender, ifNewerThan: revision, &actions)
        // The same epoch may be promised to several candidates: the register lets one of them win.
        let isSameAgain =
            epoch == hard.promised && mayVote && epoch > (register?.epoch ?? .zero) && !isMaster
            && !isFollowing(epoch) && now >= silentUntil
        guard wouldAgree(to: epoch, now) || isSameAgain else {
            actions.append(.send(.prepareReply(epoch: epoch, outcome: .refused(promised: hard.promised)), to: sender))
            return
        }
        if !isSameAgain {
            if case .master(let master) = role {
                actions.append(
                    .note("gives up \(master.epoch): member \(sender.rawValue) elects a master for \(epoch)"))
            }
            let ongoing = election
            becomePending(now, &actions)
            if ongoing?.epoch == epoch { election = ongoing }
            electionAt = now + options.leaseTime + jitter(options.leaseTime)
            patience.awaitsOutcomeUntil = now + options.leaseTime
        }
        promise(epoch, &actions)
        actions.append(.send(.prepareReply(epoch: epoch, outcome: .promised(durable: log.durable)), to: sender))
    }

    private func isFollowing(_ epoch: Epoch) -> Bool {
        if case .slave(let slave) = role { return slave.epoch >= epoch }
        return false
    }

    mutating func accept(
        _ outcome: ReplicationMessage.PrepareOutcome, _ epoch: Epoch, from sender: MemberID, _ now: Instant,
        _ actions: inout [Action]
    ) {
        guard var election, election.epoch == epoch, case .prepare(var positions) = election.phase else { return }
        switch outcome {
        case .refused(let promised):
            if promised > election.epoch {
                // Somebody else is further: start again above that.
                promise(promised, &actions)
                self.election = nil
                electionAt = now + jitter(options.heartbeatInterval)
            }
        case .promised(let durable):
            positions[sender] = durable
            election.phase = .prepare(positions: positions)
            self.election = election
            decide(now, &actions)
        }
    }

    /// With enough answers the one with the highest position becomes master, if the register still says what it said.
    private mutating func decide(_ now: Instant, _ actions: inout [Action]) {
        guard var election, case .prepare(let positions) = election.phase, let register,
            register.revision == election.revision
        else { return }
        let electorate = electorate(register)
        let answers = electorate.compactMap { id in positions[id].map { (id: id, position: $0) } }
        guard suffices(answers.count, of: electorate, election, now),
            let winner = winner(of: answers)
        else { return }
        election.phase = .decided
        // The coordinators may have to elect a leader first.
        election.givesUpAt = deadline(of: election, after: options.leaseTime + patience.syncTime * 2, now)
        self.election = election
        var next = register
        next.begin(election.epoch, master: winner.id, at: winner.position)
        if takesWhoAnswers { next.syncSet = answers.map(\.id).sorted() }
        actions.append(
            .note(
                "member \(winner.id.rawValue) wins among \(answers.count) answers: its log ends at \(winner.position)"))
        actions.append(.compareAndSet(expected: register.revision, next))
    }
}
