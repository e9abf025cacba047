import Coordination
import FileSystem
import GraphModel
import Replication
import Storage
import TestSupport

/// A whole cluster in one thread: virtual clocks, a network that loses, doubles and reorders, disks that forget what was
/// not synced. A seed replays a run exactly. Stops at the first broken invariant.
package final class SimulatedCluster {
    package let schedule: Schedule
    var random: SeededGenerator
    package private(set) var now: UInt64 = 0
    private var events = EventQueue<SimulationEvent>()
    var network = VirtualNetwork()
    var nodes: [SimulatedNode] = []
    var addresses: [String: Int] = [:]
    private(set) var coordinatorAddresses: [String] = []
    var invariants = DatabaseInvariants()
    var catalog = SimulatedCatalog()
    var clients: [SimulatedClient] = []
    let answers = Answers()
    var tellers: [Int: Teller] = [:]
    var operatorState = SimulatedOperator()
    var users = SimulatedUsers()
    var observer: SimulationObserver?
    var isCalm = false
    /// The machines that a standing fault has struck. Clients keep away from them.
    var sick: Set<Int> = []
    /// Clients ask for nothing.
    var isSilent = false
    /// The last lines of what happened, for reports.
    package private(set) var traceLines: [String] = []
    package var keepsTrace = false
    package var transcript: Transcript?
    package private(set) var eventCount = 0
    package private(set) var messageCounts: [String: Int] = [:]
    /// Those about another database than the default one.
    package private(set) var databaseFrameCount = 0
    /// How often a member was seen to rest, once in each beat.
    package internal(set) var restingBeatCount = 0
    package internal(set) var violation: String?
    /// Why processes ended that the cluster does not want.
    package internal(set) var refusals: [String] = []
    /// Marks in stores that were set aside, and whether any was given up.
    var keptMarks: Set<UInt64> = []
    /// Of what coordinators knew that have crashed since.
    var newestRegister = ClusterRegister()
    package var branchCount = 0
    var hasLostBranches = false
    /// Nodes with a unique name at the end.
    package internal(set) var namedNodeCount = 0
    package internal(set) var bankCommitCount = 0

    package init(_ schedule: Schedule) {
        self.schedule = schedule
        random = SeededGenerator(seed: schedule.seed)
        for index in 0..<schedule.memberCount {
            let isSlaveOnly = index >= schedule.memberCount - schedule.slaveOnlyCount
            nodes.append(
                SimulatedNode(
                    index: index, memberID: MemberID(UInt32(index + 1)),
                    hostsCoordinator: index < schedule.embeddedCoordinatorCount, isSlaveOnly: isSlaveOnly, cluster: self
                ))
        }
        for index in 0..<schedule.arbiterCount {
            nodes.append(
                SimulatedNode(
                    index: schedule.memberCount + index, memberID: nil, hostsCoordinator: true, isSlaveOnly: false,
                    cluster: self))
        }
        for node in nodes {
            if node.memberID == nil { node.syncTiming.minimumMicroseconds += schedule.arbiterSyncMilliseconds * 1000 }
            if let address = node.memberAddress { addresses[address] = node.index }
            if let address = node.coordinatorAddress {
                addresses[address] = node.index
                coordinatorAddresses.append(address)
            }
        }
        for index in 0..<schedule.clientCount { clients.append(SimulatedClient(index: index)) }
    }

    func trace(_ line: @autoclosure () -> String) {
        guard keepsTrace else { return }
        traceLines.append("\(now / 1_000_000)ms \(line())")
    }

    // MARK: Running

    /// Runs the schedule. Returns the violated invariant, nil when all held.
    package func run() -> String? {
        scheduleBeginning()
        events.schedule(.fault, at: 1_500_000_000 + random.below(schedule.faultIntervalMilliseconds * 1_000_000))
        runUntil(schedule.faultyMilliseconds * 1_000_000)
        if violation != nil { return violation }
        converge()
        return violation
    }

    func scheduleBeginning() {
        beginCatalog()
        if schedule.usersAgeMaximum != nil { events.schedule(.revocation, at: 1_000_000_000) }
        for node in nodes {
            let isLate = node.memberID != nil && node.index >= schedule.memberCount - schedule.lateCount
            events.schedule(
                .start(node: node.index),
                at: random.below(isLate ? schedule.faultyMilliseconds * 1_000_000 : 300_000_000))
        }
        for client in clients { events.schedule(.client(client.index), at: 800_000_000 + random.below(200_000_000)) }
    }

    func runUntil(_ end: UInt64) {
        while violation == nil, let at = events.nextAt, at <= end, let entry = events.next() {
            letObserverLook(until: entry.at)
            now = max(now, entry.at)
            eventCount += 1
            handle(entry.event)
        }
        now = max(now, end)
    }

    private func handle(_ event: SimulationEvent) {
        switch event {
        case .deliver(let frame, let address, let source): deliver(frame, to: address, from: source, event)
        case .tick(let index, let incarnation):
            let node = nodes[index]
            // Another one, sooner, took its place: it would go on beside that for ever.
            guard node.incarnation == incarnation, node.isUp, node.scheduledTickAt == now else { return }
            node.scheduledTickAt = nil
            if node.isPaused { return node.backlog.append(event) }
            if !node.isBlocked { node.engine?.tick(now: node.now) }
            node.coordinator?.tick(now: node.now)
            settle(node)
        case .beat(let index, let incarnation):
            if nodes[index].incarnation == incarnation { beat(at: nodes[index]) }
        case .watchdog(let index, let incarnation):
            if nodes[index].incarnation == incarnation { lookAsWatchdog(at: nodes[index]) }
        case .diskSynced(let index, let incarnation):
            let node = nodes[index]
            guard node.incarnation == incarnation, let store = node.engine?.store else {
                if node.incarnation == incarnation { node.isSyncScheduled = false }
                return
            }
            if postpones(event, forMemberOf: node) { return }
            node.isSyncScheduled = false
            store.flush()
            node.syncAcknowledged(now)
            node.engine?.durable(now: node.now)
            settle(node)
        case .coordinatorSynced(let write, let index, let incarnation):
            let node = nodes[index]
            guard node.incarnation == incarnation else { return }
            if node.isPaused { return node.backlog.append(event) }
            do throws(GraphError) { try write.perform() } catch { return nodeFailed(node, error) }
            node.coordinator?.finish(write, now: node.now)
            settle(node)
        case .linkDown(let index, let address):
            let node = nodes[index]
            guard node.isUp, !node.isPaused, !postpones(event, forMemberOf: node) else { return }
            noteBrokenLink(at: node, to: address)
            node.engine?.linkDown(address: address, now: node.now)
            settle(node)
        case .connectionRefused(let index, let address):
            let node = nodes[index]
            guard node.isUp, !node.isPaused, !postpones(event, forMemberOf: node) else { return }
            node.engine?.connectionRefused(address: address, now: node.now)
            settle(node)
        case .start(let index): start(nodes[index])
        case .loseCoordinatorState(let index): loseCoordinatorState(nodes[index])
        case .resume(let index): resume(nodes[index])
        case .copyStore(let index, let incarnation, let source, let setAside):
            let node = nodes[index]
            guard node.incarnation == incarnation, node.isUp else { return }
            if postpones(event, forMemberOf: node) { return }
            copyStore(of: nodes[source], to: node, setAside: setAside)
        case .processEnds(let index, let incarnation):
            guard nodes[index].incarnation == incarnation, nodes[index].isUp else { return }
            endProcess(nodes[index])
            schedule(.start(node: index), in: (20 + random.below(300)) * 1_000_000)
        case .operatorRestarts(let index, let incarnation):
            guard nodes[index].incarnation == incarnation, nodes[index].isUp else { return }
            crash(nodes[index])
            schedule(.start(node: index), in: (20 + random.below(isCalm ? 100 : schedule.downMilliseconds)) * 1_000_000)
        case .client(let index): runClient(index)
        case .catalogStep: takeCatalogStep()
        case .command: runCommand()
        case .accountWatch(let index, let incarnation):
            if nodes[index].incarnation == incarnation { runAccountWatch(at: nodes[index]) }
        case .revocation: replaceUser()
        case .fault: injectFault()
        case .heal(let kind, let index): heal(kind, index)
        }
    }

    /// Keeps an event for later if the member's thread is stopped, or waits for its disk.
    private func postpones(_ event: SimulationEvent, forMemberOf node: SimulatedNode) -> Bool {
        if node.isPaused {
            node.backlog.append(event)
        } else if node.isBlocked {
            events.schedule(event, at: node.blockedUntil)
        }
        return node.isPaused || node.isBlocked
    }

    private func deliver(_ frame: [UInt8], to address: String, from source: Int, _ event: SimulationEvent) {
        guard let index = addresses[address] else { return }
        let node = nodes[index]
        if node.isPaused { return node.backlog.append(event) }
        guard node.isUp else {
            // The machine is there and the process is not.
            guard !network.isBlocked(index, source) else { return }
            return schedule(.connectionRefused(node: source, peerAddress: address), in: 100_000 + random.below(400_000))
        }
        if AccountFrame.isMarked(frame) { return runAccountWatch(at: node, for: frame) }
        if Presence.isMarked(frame) { return deliverPresence(frame, to: node) }
        guard let decoded = try? DatabaseFrame(decoding: frame) else { return }
        if address == node.coordinatorAddress {
            node.coordinator?.receive(decoded, now: node.now)
        } else {
            if network.isLostInReset(source, index, now: now) || postpones(event, forMemberOf: node) { return }
            node.site.notice(decoded)
            if decoded.database == node.database { node.engine?.receive(decoded.content, now: node.now) }
        }
        settle(node)
    }

    private func copyStore(of source: SimulatedNode, to node: SimulatedNode, setAside: Bool) {
        let reachable =
            source.isUp && !source.isPaused && source.database == node.database
            && !network.isBlocked(source.index, node.index)
            && !network.isBlocked(node.index, source.index)
        if reachable && schedule.commitMode == .optimistic { keepMarks(of: node, setAside: setAside) }
        let copy =
            reachable ? node.copyStore(of: source) : .failure(GraphError(.network, "the source cannot be reached"))
        var former: Store?
        if case .failure = copy { former = node.openFormerStore() }
        node.engine?.storeCopied(copy, former: former, now: node.now)
        settle(node)
    }

    /// After anything happened at a node: sends what is ready, plans its next wake-ups, checks the invariants.
    func settle(_ node: SimulatedNode) {
        if !node.isBlocked {
            node.doResumedWork()
            node.engine?.flush(now: node.now)
        }
        collectAnswers(of: node)
        collectConfirmation(of: node)
        collectRevocations()
        guard node.isUp else { return }
        beginSyncs(of: node)
        var due: Instant?
        if node.isBlocked {
            due = Instant(nanoseconds: node.now.nanoseconds + node.blockedUntil - now)
        } else if let engine = node.engine, !engine.core.isResting {
            let tick = engine.nextTickAt(now: node.now)
            due = min(tick, node.offloadDueAt ?? tick)
        }
        if let coordinator = node.coordinator {
            due = due.map { min($0, coordinator.nextTickAt) } ?? coordinator.nextTickAt
        }
        if let due {
            let at = now + max(500_000, node.realDelay(until: due))
            if node.scheduledTickAt.map({ at < $0 || $0 <= now }) ?? true {
                node.scheduledTickAt = at
                events.schedule(.tick(node: node.index, incarnation: node.incarnation), at: at)
            }
        }
        if violation == nil { violation = invariants.check(node, self) }
        if let violation { trace("VIOLATION \(violation)") }
    }

    private func beginSyncs(of node: SimulatedNode) {
        if let store = node.engine?.store, store.durable != store.last, !node.isSyncScheduled {
            node.isSyncScheduled = true
            node.syncsSince = now
            let time = node.syncTiming.draw(count: 1, now: now, &random)
            wakeWatchdog(of: node, forWaitOf: time)
            schedule(.diskSynced(node: node.index, incarnation: node.incarnation), in: time)
        }
        if let write = node.coordinator?.beginWrite(now: node.now) {
            let time = node.syncTiming.draw(count: SyncTiming.replacementCount, now: now, &random)
            schedule(.coordinatorSynced(write, node: node.index, incarnation: node.incarnation), in: time)
        }
    }

    func send(_ frame: [UInt8], from source: Int, to address: String, notBefore: UInt64 = 0) {
        guard let address = reached(from: source, dialling: address), let target = addresses[address] else { return }
        if DatabaseFrame.isMarked(frame) { databaseFrameCount += 1 }
        if keepsTrace, frame.count > 5 { messageCounts["\(frame[0]).\(frame[0] == 1 ? frame[6] : 0)", default: 0] += 1 }
        if let transcript, let frame = try? ClusterFrame(decoding: frame) {
            transcript.sent(frame, from: nodes[source].name, to: nodes[target].name)
        }
        var sentAt = max(now, notBefore)
        if let bandwidth = schedule.bandwidth, source != target {
            sentAt = max(sentAt, nodes[source].sendsUntil) + UInt64(frame.count) * 1_000_000_000 / bandwidth
            nodes[source].sendsUntil = sentAt
        }
        for delay in network.delays(source, target, &random) {
            events.schedule(.deliver(frame, to: address, from: source), at: sentAt + delay)
        }
    }

    func schedule(_ event: SimulationEvent, in nanoseconds: UInt64) { events.schedule(event, at: now + nanoseconds) }

    /// A member's core and its shell disagree.
    func impossible(_ line: String) { violation = violation ?? "impossible: \(line)" }

    /// A master found that members hold different graphs.
    func graphsDiffer(_ line: String) { violation = violation ?? "5: \(line)" }

    func startCopy(to node: SimulatedNode, from member: ClusterRegister.Member, setAside: Bool) {
        guard let source = addresses[member.address] else { return }
        schedule(
            .copyStore(node: node.index, incarnation: node.incarnation, from: source, setAside: setAside),
            in: 2_000_000 + random.below(40_000_000))
    }

    /// Without those whose configuration is a copy of another's.
    var members: [SimulatedNode] { nodes.filter { $0.memberID != nil && $0.original == nil } }
}

extension SimulatedCluster {
    /// Comparisons of graphs that masters made, without what their crashes took along.
    package var comparisonCount: Int { members.count { $0.engine?.graphComparison?.duration != nil } }

    /// Requests whose outcome was unknown, and which were sent again until they were committed.
    package var settledRequestCount: Int { clients.reduce(0) { $0 + $1.settledRequests } }

    /// How much a run exercised, in one line.
    package var summary: String {
        let refused = clients.reduce(0) { $0 + $1.refusedMarks.count }
        let epochs = members.compactMap { $0.engine?.core.hard.promised.rawValue }.max() ?? 0
        return
            "\(schedule.memberCount) members (\(schedule.slaveOnlyCount) slave-only), \(schedule.commitMode), \(branchCount) branches, \(eventCount) events, \(epochs) epochs, \(committedCount) commits, \(refused) refusals"
    }
}
