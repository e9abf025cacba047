internal import Coordination
internal import GraphModel

// The rules that keep a cluster from losing a commit, from applying one twice, from having two masters, and from standing still. Each is a function
// that says it in its comment. Tests break them one at a time (`BrokenRule`), here and nowhere else, and the simulator has to
// notice each.

extension MemberCore {
    private func breaks(_ rule: BrokenRule) -> Bool { options.brokenRules.contains(rule) }

    // MARK: After a start

    /// A member that starts keeps the promises of its state file, and the silence that it may owe a master.
    var keepsPromisesOfBefore: Bool { !breaks(.forgetsPromise) }

    /// A member counts in elections only if its log has all that it acknowledged.
    func mayCount(_ hasAllItAcknowledged: Bool) -> Bool { hasAllItAcknowledged || breaks(.votesWithoutCatchingUp) }

    /// Nor does one count whose log lacks what others know that it had. With optimistic commits, or an operator's word, entries
    /// may be lost.
    var believesOthersMemory: Bool {
        !isOptimistic && !hasOperatorsWord && !mayCount(false) && !breaks(.votesFromSnapshot)
    }

    /// A member that finds itself named master when it starts may have ruled that epoch, whatever its files say: they can be a
    /// snapshot. A founder has its own word for it.
    func mayHaveRuled(_ first: ClusterRegister) -> Bool {
        first.master == id && hard.founding != first.storeID && !breaks(.votesFromSnapshot)
    }

    /// A member without its state may have promised its vote: it has the register void that before it gives another.
    func owesUnknownPromises(in register: ClusterRegister) -> Bool {
        register.storeID != .none && register.syncSet.contains(id) && !breaks(.forgetsFencing)
    }

    /// Nobody founds a cluster before each member that hosts a coordinator has said what it holds.
    func hasHeardAllHosts(in register: ClusterRegister) -> Bool {
        register.unannouncedHosts.isEmpty || breaks(.foundsWithoutHosts)
    }

    /// A mastership that ended with its process does not begin again: that process may have told clients of more than this log has.
    func mayBeginMastership(of epoch: Epoch) -> Bool {
        (epoch > hard.mastered || breaks(.resumesMastership)) && epoch >= hard.promised
    }

    /// Whether this member may have ordered a request that arrives now, meant for the master of an epoch, before it was
    /// started: messages come twice, and it remembers no requests of then. Without the epoch only time tells.
    func mayHaveOrdered(in epoch: Epoch?, now: Instant) -> Bool {
        if isMemoryLost { return true }
        guard masteredBefore > .zero, !breaks(.forgetsOrders) else { return false }
        return epoch.map { $0 <= masteredBefore } ?? (now.milliseconds(since: startedAt) < options.writeTimeout)
    }

    /// An id belongs to one process. Another one that has it is not taken for the member.
    var asksForNamesakes: Bool { !breaks(.admitsNamesakes) }

    // MARK: Elections

    /// A member that acknowledges a heartbeat neither begins nor answers an election until the master's lease has run out.
    mutating func keepSilence(_ now: Instant) {
        electionAt = now + options.leaseTime + jitter(Milliseconds(options.leaseTime.rawValue / 2))
        silentUntil = max(silentUntil, now + options.leaseTime)
        guard breaks(.ignoresLease) else { return }
        silentUntil = now
        electionAt = now + Milliseconds(options.leaseTime.rawValue / 4)
    }

    /// An election needs so many answers that one of them has every commit.
    func isQuorum(_ count: Int, ofElectorate size: Int) -> Bool {
        count >= Quorum.election(size) || breaks(.electsWithoutQuorum)
    }

    /// Of the members that answered, the one whose log ends at the highest (epoch, transaction id) becomes master. Of
    /// equals it is the one with the highest priority and id, and one that has become slave-only last.
    func winner(of answers: [(id: MemberID, position: LogPosition)]) -> (id: MemberID, position: LogPosition)? {
        if breaks(.electionIgnoresPositions), let own = answers.first(where: { $0.id == id }) { return own }
        func rank(_ id: MemberID) -> UInt64 {
            register?.member(id)?.isSlaveOnly ?? false
                ? 0 : UInt64(placement.preference(of: id) + 2) << 32 | UInt64(id.rawValue)
        }
        return answers.max { ($0.position, rank($0.id)) < ($1.position, rank($1.id)) }
    }

    /// A master gives up its epoch once it hears of a later one.
    func yields(_ epoch: Epoch, to later: Epoch) -> Bool { later > epoch && !breaks(.ignoresDeposition) }

    // MARK: Following a master

    /// A member takes nothing from the master of an epoch older than the one that it promised.
    func takesEntries(of epoch: Epoch) -> Bool { epoch >= hard.promised || breaks(.acceptsOlderEpoch) }

    /// What a slave says that it promised, so that an old master learns of a later epoch.
    var promisedAsTold: Epoch {
        if breaks(.acceptsOlderEpoch), case .slave(let slave) = role { return slave.epoch }
        return hard.promised
    }

    /// A slave appends only what continues its own log.
    func continues(_ log: any ReplicatedLog, _ previous: LogPosition) -> Bool {
        previous.transactionID <= log.last.transactionID
            && log.knownPosition(of: previous.transactionID)?.checksum == previous.checksum || breaks(.skipsLogCheck)
    }

    /// A store that has applied what the cluster has not is replaced.
    var replacesBranchedStore: Bool { !breaks(.keepsBranchedData) }

    /// A slave acknowledges what is on its disk and equals the master's log.
    func mayBeAcknowledged(durable: TransactionID, _ slave: SlaveReplication) -> TransactionID {
        breaks(.acknowledgesBeforeSync) ? slave.verified : min(durable, slave.verified)
    }

    /// A slave makes readable what is committed and on its own disk.
    func mayBeApplied(durable: TransactionID, _ slave: SlaveReplication) -> TransactionID {
        let safe = min(durable, slave.verified)
        if breaks(.appliesBeforeCommitPoint) { return safe }
        return min(slave.commitPoint, breaks(.appliesBeforeSync) ? slave.verified : safe)
    }

    // MARK: Being master

    /// A master orders and answers while it has its lease; with optimistic commits until it hears of another one.
    func mayRule(_ master: MasterReplication, _ now: Instant) -> Bool {
        master.commitMode == .optimistic || master.hasLease(now: now, leaseTime: options.leaseTime)
    }

    func mayOrder(_ master: MasterReplication, _ now: Instant) -> Bool {
        mayRule(master, now) || breaks(.ordersWithoutLease)
    }

    /// A master that slept through its lease tells clients nothing before it has heard that it still is the master.
    func mayAcknowledge(_ master: MasterReplication, _ now: Instant) -> Bool {
        mayOrder(master, now) || breaks(.acknowledgesBeforeQuorum)
    }

    /// Until when a master may answer as one. The caller has checked that it may order.
    func leaseEnd(_ master: MasterReplication, _ now: Instant) -> Instant? {
        if breaks(.ordersWithoutLease) { return now + options.leaseTime }
        return master.leaseEnd(now: now, leaseTime: options.leaseTime)
    }

    /// The outcome of what a master had ordered when it lost its epoch is unknown: the next master may have it.
    var codeOfLostOrders: ErrorCode { breaks(.callsUnknownNotApplied) ? .noMaster : .outcomeUnknown }

    /// A request that arrives twice is ordered once.
    var ordersOnce: Bool { !breaks(.ordersTwice) }

    /// A new master knows from its log which requests were ordered before it.
    var remembersRequests: Bool { !breaks(.forgetsRequests) }

    /// Locks end with the mastership that has granted them. A commit that has waited beyond it is not passed on.
    func hasKeptLocks(of epoch: Epoch) -> Bool { epoch == masterEpoch || breaks(.forwardsLockedCommits) }

    /// No write set overtakes a transaction that has all its locks.
    var protectsLockHolders: Bool { !breaks(.overtakesLockHolders) }

    /// What a master must have applied before it answers a linearizable read. Slaves show a commit, and confirm it to
    /// their clients, while the master's own disk may still be writing it.
    var readIndex: TransactionID { breaks(.readsBehindCommits) ? .zero : commitPoint }

    // MARK: Handing over

    /// While a master hands over, nothing new gets into its log.
    var mayOrderNow: Bool { !isHandingOver || breaks(.ordersDuringHandover) }

    /// A master names another one only after everything in its log is committed. Optimistic commits rest on the successor alone.
    /// So does the log of a master that leaves a sync set of two: the successor has all of it, and is the whole set then.
    func mayNameSuccessor(_ master: MasterReplication, _ log: any ReplicatedLog) -> Bool {
        master.commitPoint == log.last.transactionID || master.commitMode == .optimistic || leavesPair(master)
            || breaks(.handsOverTooEarly)
    }

    func leavesPair(_ master: MasterReplication) -> Bool {
        master.handover?.awaitsOwnDiskUntil != nil && maySplitPair(master)
    }

    /// The next master has all that this one has.
    func hasEverything(_ member: MemberID, _ master: MasterReplication, _ last: LogPosition) -> Bool {
        master.acknowledged(member) == last.transactionID || breaks(.handsOverTooEarly)
    }

    /// Where the next master's epoch begins.
    func startPosition(
        of next: MemberID, _ master: MasterReplication, _ log: any ReplicatedLog
    ) -> LogPosition {
        guard breaks(.handsOverTooEarly) else { return log.last }
        return log.knownPosition(of: master.acknowledged(next)) ?? log.last
    }

    // MARK: What operators decide

    /// In read-only mode a master orders no client's transaction, whichever member it comes from.
    var refusesWrites: Bool { (modes.isReadOnly || server.isReadOnly) && !breaks(.ordersWhileReadOnly) }

    /// A master that has lost touch with the catalog does not go on without its slaves: they may have dropped its database.
    var mayNarrowSyncSet: Bool { server.knowsCatalog || options.database == .system }

    /// Nor does it commit to a database that only some members hold.
    var needsCatalogLease: Bool { !breaks(.commitsWithoutCatalog) }

    /// Nor does it take part in founding a created database. The id may be another one's by now, which would get its store.
    func mayFoundByCatalog(_ now: Instant) -> Bool {
        guard options.database >= .firstCreated, let catalogLeaseEnd else { return true }
        return now < catalogLeaseEnd || breaks(.foundsWithoutCatalog)
    }

    /// A member gives up its copy only once no commit rests on it.
    func mayLeave(_ register: ClusterRegister, as entry: ClusterRegister.Member) -> Bool {
        entry.isSlaveOnly && !register.syncSet.contains(id) && register.master != id || breaks(.leavesSyncSet)
    }

    /// A master that an operator has chosen does not fail back.
    var keepsOperatorsChoice: Bool { modes.chosenMaster == id && !breaks(.undoesSwitchover) }

    // MARK: Going on during a fault

    /// An election gets the time that its disks need: `MemberCore+Patience.swift`.
    var waitsForDisks: Bool { !breaks(.electsInFixedTime) }

    /// A winner that stays silent is told of its election.
    var tellsWinners: Bool { !breaks(.leavesWinnerUntold) }

    /// A master whose disk is much slower than a quorum's hands over.
    var leavesWhenSlow: Bool { !breaks(.keepsSlowMaster) }

    /// So does one whose disk is full, or whose checkpoints fail, if a quorum has room.
    var leavesWhenFull: Bool { !breaks(.keepsFullMaster) }

    /// A slave whose disk is much slower than its master's takes no writes, and holds no lock while it waits for that.
    var yieldsLocks: Bool { !breaks(.waitsForOwnDisk) }

    /// Where each commit needs both members, the one with the much slower disk leaves the sync set like a silent one.
    func maySplitPair(_ master: MasterReplication) -> Bool {
        master.syncSet.count == 2 && options.syncSetMinimum < 2 && !master.needsTwoZones && mayNarrowSyncSet
            && master.commitMode == .quorum && !breaks(.keepsSlowPartner)
    }

    /// So does one whose links are much slower than another member's.
    var leavesWhenFar: Bool { !breaks(.keepsFarMaster) }

    /// A master whose commits stand still says so.
    var reportsStalls: Bool { !breaks(.hidesStalls) }

    /// A commit that cannot reach the master is refused, since its outcome would stay unknown.
    func mayForward(now: Instant) -> Bool { !isUnheard(now: now) || breaks(.forwardsUnheard) }

    /// A master that no quorum answers does not keep the others from electing.
    var fallsSilentWithoutQuorum: Bool { !breaks(.rulesWithoutQuorum) }

    /// Nor does it win the next elections.
    var standsBackAfterFailing: Bool { !breaks(.winsAgainWithoutQuorum) }

    /// The mastership fails back only to a member that can keep it, and more rarely after it could not.
    var choosesFitSuccessors: Bool { !breaks(.failsBackBlindly) }

    /// A commit without an answer is sent again.
    var sendsCommitsAgain: Bool { !breaks(.sendsCommitsOnce) }

    /// Whether commits here wait for the work of a member. Only then may that work stop their time limits.
    func waits(for member: MemberID) -> Bool {
        if breaks(.waitsForEveryMember) { return true }
        guard case .master(let master) = role else { return followed == member }
        return master.sets.contains { $0.contains(member) }
    }
}

extension MasterReplication {
    /// Between the proposal of another sync set and the register's word either may be in force: commits need the quorum of both.
    var sets: [[MemberID]] {
        guard let proposal, !brokenRules.contains(.ignoresJointQuorum) else { return [syncSet] }
        return [syncSet, proposal.syncSet]
    }

    /// What a quorum of every set in force has on its disks. Slave-only members do not count.
    var reachedByQuorum: TransactionID {
        if brokenRules.contains(.acknowledgesBeforeQuorum) { return ownDurable }
        let reached = sets.map { Quorum.reached(in: $0, acknowledged, atLeast: .zero) }.min() ?? .zero
        guard brokenRules.contains(.countsSlaveOnlyMembers) else { return reached }
        return max(reached, (syncSet + slaveOnly).map(acknowledged).sorted(by: >)[Quorum.write(syncSet.count) - 1])
    }

    var needsTwoZones: Bool { placement.needsTwoZones && !brokenRules.contains(.ignoresZones) }

    /// On request a commit must be in two zones, at members that can be elected. They need not be in the sync set, since a
    /// take-over asks all of them.
    func limitedByZones(_ reached: TransactionID) -> TransactionID {
        needsTwoZones
            ? min(reached, placement.reachedByTwoZones { slaveOnly.contains($0) ? .zero : acknowledged($0) }) : reached
    }

    /// Whether commits would wait in vain for a second zone.
    func lacksZones(now: Instant, leaseTime: Milliseconds) -> Bool {
        needsTwoZones
            && !peers.contains { id, peer in
                !placement[id].zone.isEmpty && placement[id].zone != placement[ownID].zone && !slaveOnly.contains(id)
                    && peer.lastContact.map { now.milliseconds(since: $0) < leaseTime } ?? false
            }
    }

    /// A sync set is proposed once a quorum of it has everything that is committed. Optimistic commits are promised by their
    /// master alone.
    func isSafe(_ set: [MemberID]) -> Bool {
        commitMode == .optimistic || brokenRules.contains(.proposesUnsafeSyncSet)
            || Quorum.reached(in: set, acknowledged, atLeast: .zero) >= neededBySyncSet
    }

    /// A sync set replaces the former one when the register has it, not when it is proposed.
    mutating func awaitRegister() {
        proposal?.isSent = true
        guard let proposal, brokenRules.contains(.changesSyncSetAtOnce) else { return }
        syncSet = proposal.syncSet
        self.proposal = nil
    }
}
