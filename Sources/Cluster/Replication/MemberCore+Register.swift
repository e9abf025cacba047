internal import Coordination
package import GraphModel

// Joining and founding a cluster, and taking notice of who is master.
extension MemberCore {
    /// A value of the register that is newer than the one known, or the first.
    mutating func observe(
        _ register: ClusterRegister, _ log: any ReplicatedLog, _ now: Instant, _ actions: inout [Action]
    ) {
        if let known = self.register, register.revision <= known.revision { return }
        if register.isRetired { return actions.append(.refuse("the database has been dropped")) }
        if register.revision > 0 && register.clusterName != options.clusterName {
            actions.append(
                .refuse(
                    "the coordinators belong to cluster \"\(register.clusterName)\", ha.cluster_name says \"\(options.clusterName)\""
                ))
            return
        }
        if register.clusterVersion > options.understoodVersion {
            actions.append(
                .refuse(
                    "the cluster speaks version \(register.clusterVersion) of the protocol, this member \(options.understoodVersion): upgrade it, or raise its ha.protocol_version"
                ))
            return
        }
        if register.removed.contains(id), self.register?.member(id) != nil, assignment == nil {
            actions.append(
                .refuse(
                    "member \(id.rawValue) was taken out of the cluster by an operator; start it again to join anew"))
            return
        }
        if store == .open && register.storeID != .none && options.member.storeID != .none
            && register.storeID != options.member.storeID && announcedStoreDiffers(register)
        {
            let reason = ClusterFounding.refusal(of: options.member.storeID, endingAt: log.durable, by: register)
            return actions.append(.refuse(reason))
        }
        if holdsPlace(in: register, now, &actions) { notice(register, log, now, &actions) }
    }

    /// Goes by a register in which this process has the place of its id.
    mutating func notice(
        _ register: ClusterRegister, _ log: any ReplicatedLog, _ now: Instant, _ actions: inout [Action]
    ) {
        if let known = self.register {
            if register.epoch > known.epoch { newMasterNamedAt = now }
            endWaiting(for: register, namesNewMaster: register.epoch > known.epoch, now)
        } else if mayHaveRuled(register) {
            ruledAlready(register.epoch)
        }
        forgetBooks(of: movedMembers(in: register), now)
        self.register = register
        if modesRevision == 0 || register.modes != modes { modesRevision = register.revision }
        noteChanges(to: register.modes, &actions)
        adopt(register.modes)
        if let election, election.revision != register.revision { self.election = nil }
        recall(register, &actions)
        if isMemoryWhole { takeUp(register, log, now, &actions) }
    }

    /// Makes promises harmless that this member may have given and does not know of any more, before it gives others.
    private mutating func recall(_ register: ClusterRegister, _ actions: inout [Action]) {
        switch memory {
        case .whole: break
        case .lost:
            // It may have been master of this epoch already, and have said more than its log has left.
            if register.master == id, hard.founding != register.storeID { ruledAlready(register.epoch) }
            guard owesUnknownPromises(in: register) else { return memory = .whole }
            memory = .fencing(revision: register.revision)
            actions.append(.note(.warning, "has lost its state: voids what it may have promised under \(register)"))
            actions.append(.compareAndSet(expected: register.revision, register))
        case .fencing(let revision): if register.revision > revision { memory = .whole }
        }
    }

    /// This member never begins a mastership of that epoch.
    mutating func ruledAlready(_ epoch: Epoch) {
        hard.mastered = max(hard.mastered, epoch)
        masteredBefore = max(masteredBefore, epoch)
    }

    /// The store may have become the cluster's by a copy since this member started.
    private func announcedStoreDiffers(_ register: ClusterRegister) -> Bool {
        hard.promised == .zero || self.register?.storeID != register.storeID
    }

    mutating func takeUp(
        _ register: ClusterRegister, _ log: any ReplicatedLog, _ now: Instant, _ actions: inout [Action]
    ) {
        if let epoch = masterEpoch { return takeUp(register, asMasterOf: epoch, log, now, &actions) }
        guard register.epoch > .zero, let elected = register.master else { return }
        if case .slave(let slave) = role, slave.epoch < register.epoch { becomePending(now, &actions) }
        guard elected == id else {
            if register.epoch > hard.promised { awaitMaster(of: register, now) }
            promise(register.epoch, &actions)
            return
        }
        guard mayBeginMastership(of: register.epoch), store != .copying else { return }
        // Who has lost its state may have been master of this epoch already, and have said more than its log has left.
        guard
            hard.isComplete || hard.founding == register.storeID || register.syncSet == [id] || isOptimistic
                || takeOverUntil != nil
        else { return }
        guard store == .open else {
            if store != .founding && register.syncSet == [id] && hard.founding == register.storeID {
                store = .founding
                actions.append(.createStore(register.storeID))
            }
            return
        }
        guard log.durable >= register.startPosition else {
            actions.append(
                .note(
                    .warning,
                    "elected for \(register.epoch), but this log ends at \(log.durable), before \(register.startPosition): another election is needed"
                ))
            return
        }
        becomeMaster(register, log, now, &actions)
    }

    private mutating func takeUp(
        _ register: ClusterRegister, asMasterOf epoch: Epoch, _ log: any ReplicatedLog, _ now: Instant,
        _ actions: inout [Action]
    ) {
        guard register.epoch == epoch else {
            guard yields(epoch, to: register.epoch) else { return }
            actions.append(.note("deposed: \(describe(register))"))
            // Its clients are told before it waits for its disk.
            becomePending(now, &actions)
            promise(register.epoch, &actions)
            return awaitMaster(of: register, now)
        }
        if hard.isOptimistic != (register.commitMode == .optimistic) {
            hard.isOptimistic = register.commitMode == .optimistic
            actions.append(.persist(hard))
        }
        withMaster { _, master in
            if master.syncSet != register.syncSet {
                actions.append(.note("sync set is now \(register.syncSet.map(\.rawValue)) (\(register.epoch))"))
            }
            master.take(register)
        }
        applyCommitted(log, now, &actions)
    }

    /// A master that this member did not know of is there, and gets the time to be heard. With optimistic commits whoever does
    /// not answer is soon taken for dead: there connections that were down get the time to come up again first. Where one
    /// member's answer elects, two that are cut off from each other would depose each other in turn: there the new master
    /// gets the time to go on without this one.
    private mutating func awaitMaster(of register: ClusterRegister, _ now: Instant) {
        let half = Milliseconds(options.leaseTime.rawValue / 2)
        var pause = isOptimistic ? Milliseconds(3 * options.leaseTime.rawValue) : half
        if !isOptimistic, register.syncSet.contains(id), Quorum.election(register.syncSet.count) == 1 {
            pause = Milliseconds(options.syncTimeout.rawValue + options.leaseTime.rawValue)
        }
        electionAt = max(electionAt, now + pause + jitter(half))
    }

    /// A master that was awaited will not come.
    mutating func awaitMasterNoLonger(_ now: Instant) {
        guard register?.epoch == hard.promised else { return }
        patience.awaitsOutcomeUntil = nil
        electionAt = min(electionAt, max(silentUntil, now + jitter(Milliseconds(options.leaseTime.rawValue / 2))))
    }

    private mutating func becomeMaster(
        _ register: ClusterRegister, _ log: any ReplicatedLog, _ now: Instant, _ actions: inout [Action]
    ) {
        hard.promised = register.epoch
        hard.mastered = register.epoch
        hard.becomeComplete()
        hard.founding = .none
        hard.isOptimistic = register.commitMode == .optimistic
        actions.append(.persist(hard))
        endElections()
        patience.awaitsOutcomeUntil = now + options.leaseTime / 2
        var master = MasterReplication(
            epoch: register.epoch, ownID: id, startedAt: now, startPosition: register.startPosition.transactionID,
            syncSet: register.syncSet,
            commitPoint: log.applied.transactionID,
            acknowledgedToClients: log.applied.transactionID, ownDurable: log.durable.transactionID,
            ownMovedAt: now, nextHeartbeatAt: now)
        for member in register.members where member.id != id { master.peers[member.id] = Peer() }
        if let lastHeardMaster { master.peers[lastHeardMaster]?.heardBefore = lastHeardMasterAt }
        master.slaveOnly = register.members.filter(\.isSlaveOnly).map(\.id)
        master.commitMode = register.commitMode
        master.brokenRules = options.brokenRules
        master.placement = placement
        role = .master(master)
        actions.append(
            .note("master of \(register.epoch) from \(log.last), sync set \(register.syncSet.map(\.rawValue))"))
        actions.append(.becameMaster(register.epoch, commitPoint: log.applied.transactionID))
    }

    func describe(_ register: ClusterRegister) -> String {
        "\(register.epoch) belongs to member \(register.master?.rawValue ?? 0)"
    }

    // MARK: Joining and founding

    /// Puts this member into the register's table, and founds the cluster when nobody has.
    mutating func announce(_ log: any ReplicatedLog, _ now: Instant, _ actions: inout [Action]) {
        guard let register, !leave(&actions) else { return }
        var own = options.member
        own.isSlaveOnly = standsAsSlaveOnly
        own.protocolVersion = agreedVersion(in: register)
        if register.storeID == .none {
            guard mayFoundByCatalog(now) else { return }
            if store != .open { own.storeID = .none }
            own.position = log.durable
        } else {
            // The store matters for founding only; later it stays as it is.
            if let known = register.member(id) { own.storeID = known.storeID }
            own.identity = hard.identity
        }
        if register.member(id) != own {
            guard announcedRevision != register.revision else { return }
            announcedRevision = register.revision
            var next = register
            next.clusterName = options.clusterName
            next.setMember(own)
            actions.append(.compareAndSet(expected: register.revision, next))
            return
        }
        if register.storeID == .none { found(register, log, now, &actions) }
    }

    private func foundsCluster(_ register: ClusterRegister, after waited: Milliseconds) -> Bool {
        guard hasHeardAllHosts(in: register), let founder = ClusterFounding.founder(in: register) else { return false }
        guard founder.storeID != .none else { return founder.id == id && waited >= options.foundingDelay }
        return founder.id == id && (options.areFoundersNamed || waited >= options.foundingDelay / 3)
    }

    /// The members without which the cluster is not founded.
    package func awaitedFounders(now: Instant) -> [MemberID] {
        guard options.database == .default, let register, register.storeID == .none else { return [] }
        return ClusterFounding.awaited(in: register, silent: silentMembers(now: now)).filter { $0 != id }
    }

    private mutating func noteAwaitedFounders(_ now: Instant, _ actions: inout [Action]) {
        let awaited = awaitedFounders(now: now)
        guard exchange(&founding.toldAwaited, with: awaited) != awaited, !awaited.isEmpty else { return }
        let wait = FoundingWait(for: awaited)
        actions.append(.note(.warning, "\(wait.description): \(wait.nextStep)"))
    }

    /// An operator's word, before there is a cluster.
    mutating func foundWithoutTheSilent(_ register: ClusterRegister, _ now: Instant, _ actions: inout [Action]) {
        let awaited = FoundingWait(for: awaitedFounders(now: now)).members
        actions.append(.note(.warning, "an operator says to found the cluster without \(awaited)"))
        let next = ClusterFounding.register(register, without: silentMembers(now: now))
        actions.append(.compareAndSet(expected: register.revision, next))
    }

    private mutating func found(
        _ register: ClusterRegister, _ log: any ReplicatedLog, _ now: Instant, _ actions: inout [Action]
    ) {
        let since = founding.since ?? now
        founding.since = since
        let waited = now.milliseconds(since: since)
        if waited >= options.foundingDelay {
            noteAwaitedFounders(now, &actions)
            if !options.waitsForFounders, !awaitedFounders(now: now).isEmpty, announcedRevision != register.revision {
                announcedRevision = register.revision
                return foundWithoutTheSilent(register, now, &actions)
            }
        }
        let isOwnTurn =
            options.database == .default
            ? foundsCluster(register, after: waited) : foundsDatabase(register, after: waited)
        guard isOwnTurn, announcedRevision != register.revision else { return }
        announcedRevision = register.revision
        guard options.mayFound else {
            return actions.append(
                .note("there is no cluster, and ha.allow_init_cluster=false keeps this member from founding one"))
        }
        var next = register
        if store == .open {
            next.storeID = options.member.storeID
        } else {
            var drawn = StoreID.none
            while drawn == .none { drawn = StoreID(generator.next()) }
            next.storeID = drawn
        }
        hard.founding = next.storeID
        actions.append(.persist(hard))
        next.begin(max(hard.promised, log.last.epoch, options.epochBeforeFounding).next, master: id, at: log.durable)
        next.syncSet = [id]
        next.clusterVersion = versionAtFounding(register)
        if next.clusterVersion >= 2 { next.commitMode = options.commitMode }
        if options.foundsWithDatabases, isBornWithDatabases(register) { next.modes.isBornWithDatabases = true }
        actions.append(.note("founding cluster \"\(options.clusterName)\" with store \(next.storeID)"))
        actions.append(.compareAndSet(expected: register.revision, next))
    }
}
