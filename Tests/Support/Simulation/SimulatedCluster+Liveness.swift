import Coordination
import FileSystem
import GraphModel
import Replication
import TestSupport

/// A fault that does not end. It spares a quorum of the members and a majority of the coordinators.
package enum StandingFault: CaseIterable, Sendable {
    /// Every sync takes 100 to 300 ms, everywhere. That must cause no election.
    case slowDisks
    /// Some machines are gone, and the others have such disks or quick ones.
    case death
    /// The syncs of some machines take 3 s to a minute. None of them may stay master.
    case slowMinority
    /// Any links to and from some machines lose all messages.
    case brokenLinks
    /// All messages to and from some machines take 300 to 700 ms. None of them may stay master.
    case slowLinks
    /// Connections to the master are reset again and again. No outcome may be unknown.
    case resets
}

// Liveness, as TigerBeetle's simulator checks it. A fault that heals hides whatever stands still during it. So here one stays,
// and the healthy members must commit all the same, and keep the master that they have found.
extension SimulatedCluster {
    /// The longest time without a commit. After it no other master may come.
    ///
    /// A member with broken links may win an election and find no quorum. Each further one of them may cost another round.
    private var recoveryMilliseconds: UInt64 {
        10_000 + 4000 * UInt64(max(0, sick.count { nodes[$0].memberID != nil } - 1))
    }
    /// How long the cluster is watched after that.
    private static let steadyMilliseconds: UInt64 = 6000
    private static let stepMilliseconds: UInt64 = 50
    private static let probeMilliseconds: UInt64 = 2000

    /// Lets a cluster that is in order run under a standing fault. Returns the violated invariant, nil when all held.
    ///
    /// - Parameter chosen: nil draws one that this cluster must bear.
    package func endure(_ chosen: StandingFault? = nil) -> String? {
        endOtherTrouble()
        let fault = chosen ?? random.pick(StandingFault.allCases.filter(mustBear))
        trace("standing fault: \(fault)")
        begin(fault)
        let probes = addProbes()
        let unknownCountBefore = unknownOutcomeCount
        var settledEpoch = knownRegister.epoch
        // A switchover that has begun in time may end later: the successor needs all entries first, and over a slow link
        // large ones take several round trips.
        var isSickMasterLeaving = false
        var truth = TruthChecker(self)
        var lastCommit = (count: committedCount, at: now)
        for elapsed in stride(
            from: 0, to: recoveryMilliseconds + Self.steadyMilliseconds, by: Int(Self.stepMilliseconds))
        {
            if fault == .resets { resetDuringACommit() }
            if elapsed.isMultiple(of: Self.probeMilliseconds) {
                for (node, client) in probes where client.pendingNode == nil { ask(node, for: client) }
            }
            advance(milliseconds: Self.stepMilliseconds)
            if let violation = violation ?? truth.check(self) { return violation }
            if committedCount > lastCommit.count { lastCommit = (committedCount, now) }
            if now - lastCommit.at > recoveryMilliseconds * 1_000_000 {
                return "8: nothing was committed for \(recoveryMilliseconds) ms under \(fault)"
            }
            if !sick.isEmpty, elapsed < recoveryMilliseconds || isSickMasterLeaving {
                settledEpoch = knownRegister.epoch
                isSickMasterLeaving = sick.contains { nodes[$0].engine?.core.isHandingOver ?? false }
            }
            if knownRegister.epoch != settledEpoch { return "8: another master came after \(elapsed) ms of \(fault)" }
        }
        if fault == .slowMinority || fault == .slowLinks, let leader, sick.contains(leader - 1) {
            return "8: member \(leader) is still master under \(fault)"
        }
        if fault == .resets, unknownOutcomeCount > unknownCountBefore {
            return "9: a broken connection has left an outcome unknown"
        }
        return nil
    }

    /// A sync that is still to fail, or a failback that is due, would be a second event beside the standing fault.
    private func endOtherTrouble() {
        becomeCalm()
        for node in nodes where node.hasFailingDisk { try? node.disk.replace("scratch", with: []) }
        guard let highest = schedule.priorities.max(), let preferred = schedule.priorities.firstIndex(of: highest)
        else {
            return
        }
        let patienceSeconds = 60
        for _ in 0..<patienceSeconds where leader != preferred + 1 && knownRegister.modes.chosenMaster == nil {
            advance(milliseconds: 1000)
        }
        advance(milliseconds: 2000)
    }

    /// A client for each healthy member. The others choose by chance, and may all be waiting at a slave that the master does
    /// not hear, while it commits with the rest.
    private func addProbes() -> [(node: SimulatedNode, client: SimulatedClient)] {
        members.filter { !sick.contains($0.index) }.map { node in
            let client = SimulatedClient(index: clients.count)
            clients.append(client)
            return (node, client)
        }
    }

    /// Whether all members talk as the present release does.
    var isNewest: Bool {
        schedule.bulkByteCount != nil && members.allSatisfy { $0.engine?.options.member.protocolVersion ?? 0 >= 4 }
    }

    private func mustBear(_ fault: StandingFault) -> Bool {
        switch fault {
        case .slowDisks, .death: true
        case .slowMinority, .slowLinks, .resets: isNewest
        // With optimistic commits each side of a broken link may have its master. With a short `syncTimeout` a master drops
        // the members that it does not hear before they elect another.
        case .brokenLinks:
            isNewest && schedule.commitMode == .quorum && schedule.syncTimeout == Schedule.defaultSyncTimeout
        }
    }

    private func begin(_ fault: StandingFault) {
        if fault != .slowDisks, fault != .resets { chooseTheSick() }
        keepClientsAway(from: sick.map { $0 + 1 })
        if fault == .slowDisks || fault == .death && random.below(2) == 0 {
            slowDisks(of: 1...nodes.count, milliseconds: 100 + random.below(201))
        }
        for index in sick.sorted() {
            switch fault {
            case .slowDisks, .resets: break
            case .death: retire(nodes[index])
            case .slowMinority: slowDisks(of: [index + 1], milliseconds: random.pick([3000, 8000, 60_000]))
            case .slowLinks: network.distances[index] = (300 + random.below(401)) * 1_000_000
            case .brokenLinks:
                for other in nodes.indices where other != index {
                    if random.below(2) == 0 { network.block(index, other) }
                    if random.below(2) == 0 { network.block(other, index) }
                }
            }
        }
    }

    /// As many machines as the cluster can spare, mostly with the master's among them.
    private func chooseTheSick() {
        let register = knownRegister
        var candidates = nodes.filter { !$0.isRetired }.shuffled(using: &random)
        if let leader, random.below(4) > 0 { candidates.insert(nodes[leader - 1], at: 0) }
        for candidate in candidates {
            let healthy = nodes.filter { $0.isUp && !sick.contains($0.index) && $0 !== candidate }
            let voterCount = healthy.count { node in register.syncSet.contains { $0 == node.memberID } }
            let hasQuorum = voterCount >= Quorum.write(register.syncSet.count)
            if hasQuorum, healthy.count(where: \.hasCountingCoordinator) > coordinatorAddresses.count / 2 {
                sick.insert(candidate.index)
            }
        }
        trace("sick: nodes \(sick.sorted())")
    }

    /// By chance a reset would rarely meet a frame of a commit.
    private func resetDuringACommit() {
        guard random.below(6) == 0, let leader, let client = clients.first(where: { $0.pendingNode == nil }) else {
            return
        }
        let node = random.pick(members)
        ask(node, for: client)
        runUntil(now + random.below(3_000_000))
        reset(node, nodes[leader - 1])
    }
}
