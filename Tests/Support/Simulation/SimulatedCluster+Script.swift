package import GraphModel
import Replication
import Storage

// Runs that follow a script instead of drawn faults. Members are numbered from 1, arbiters after them.
extension SimulatedCluster {
    /// Members, arbiters on machines of their own, clients, and no faults by chance.
    package static func scripted(
        seed: UInt64, memberCount: Int, clientCount: Int = 3, _ configure: (inout Schedule) -> Void = { _ in }
    ) -> SimulatedCluster {
        var schedule = Schedule(seed: seed)
        schedule.memberCount = memberCount
        schedule.embeddedCoordinatorCount = 0
        schedule.arbiterCount = 3
        schedule.clientCount = clientCount
        schedule.faults = []
        configure(&schedule)
        let cluster = SimulatedCluster(schedule)
        cluster.scheduleBeginning()
        return cluster
    }

    package func advance(milliseconds: UInt64) { runUntil(now + milliseconds * 1_000_000) }

    /// The member that holds a lease as master now.
    package var leader: Int? {
        members.first { $0.engine?.core.leaseEnd(now: $0.now) != nil }.map { $0.index + 1 }
    }

    /// The machine whose coordinator leads.
    package var leadingCoordinator: Int? { nodes.first { $0.coordinator?.isLeader ?? false }.map { $0.index + 1 } }

    /// Whoever believes to be master, lease or not.
    package var mastersByBelief: [Int] { members.filter { $0.engine?.core.isMaster ?? false }.map { $0.index + 1 } }

    package func syncSet(as member: Int) -> [UInt32] {
        nodes[member - 1].engine?.core.register?.syncSet.map(\.rawValue) ?? []
    }

    package func members(as member: Int) -> [UInt32] {
        nodes[member - 1].engine?.core.register?.members.map(\.id.rawValue) ?? []
    }

    package func clusterVersion(as member: Int) -> UInt16 { nodes[member - 1].engine?.core.clusterVersion ?? 0 }

    /// The newest version that all members agree to, as one of them has read it in the register.
    package func commonVersion(as member: Int) -> UInt16 { nodes[member - 1].engine?.core.register?.commonVersion ?? 0 }

    /// The last transaction that a member has made readable; 0 without a store.
    package func applied(at member: Int) -> UInt64 {
        nodes[member - 1].engine?.store?.applied.transactionID.rawValue ?? 0
    }

    package func isFollowing(_ member: Int) -> Bool { nodes[member - 1].engine?.core.followed != nil }

    /// Tells the master to take a member out.
    package func takeOut(_ member: Int, through master: Int) {
        let node = nodes[master - 1]
        node.engine?.removeMember(MemberID(UInt32(member)), now: node.now)
        settle(node)
    }

    /// An operator says that the members which do not answer this one are gone for good.
    package func takeOver(at member: Int) {
        let node = nodes[member - 1]
        node.engine?.takeOver(now: node.now)
        settle(node)
    }

    /// A client writes at a member and waits for the outcome.
    package func write(at member: Int) {
        let before = committedCount
        // The first try may lack ids for what it creates.
        for _ in 0..<1000 where committedCount == before {
            if clients[0].pendingNode == nil { ask(nodes[member - 1], for: clients[0]) }
            advance(milliseconds: 5)
        }
    }

    /// One client writes without a pause. Returns the longest time that a commit took, in microseconds.
    package func writeSteadily(at member: Int, count: Int) -> UInt64 {
        var longest: UInt64 = 0
        for _ in 0..<count {
            let before = committedCount
            let start = now
            for _ in 0..<10_000 where committedCount == before {
                if clients[0].pendingNode == nil { ask(nodes[member - 1], for: clients[0]) }
                runUntil(now + 50_000)
            }
            longest = max(longest, now - start)
        }
        return longest / 1000
    }

    /// A client with the bookmark of a transaction reads at a member. Returns how long it waited, in microseconds.
    package func awaitBookmark(_ transaction: UInt64, at member: Int) -> UInt64 {
        let node = nodes[member - 1]
        let start = now
        node.engine?.waitUntilApplied(TransactionID(transaction), deadline: node.now + 1000) { _ in }
        settle(node)
        for _ in 0..<10_000 where applied(at: member) < transaction { runUntil(now + 50_000) }
        return (now - start) / 1000
    }

    package func logSyncCount(at member: Int) -> UInt64 { nodes[member - 1].engine?.store?.logSyncCount ?? 0 }

    /// A client writes at a member and does not wait.
    package func beginWrite(at member: Int) { ask(nodes[member - 1], for: clients[0]) }

    /// Creates a node with a long string, and waits up to two minutes. Returns whether the commit was acknowledged.
    package func writeLargeValue(at member: Int, byteCount: Int) -> Bool {
        guard let write = try? beginLargeWrite(at: member, byteCount: byteCount) else { return false }
        awaitEnd(of: write)
        return write.isCommitted && violation == nil
    }

    /// Requests ids and a lock from the master, without waiting. Calls `failed` for each refusal.
    package func requestIDsAndLock(at member: Int, failed: @escaping @Sendable (GraphError) -> Void) {
        let node = nodes[member - 1]
        node.engine?.reserveIDs(nodes: 1, relationships: 1, now: node.now) { $0.map(failed) }
        let request = ReplicationMessage.LockRequest(
            session: random.next() | 1, isFirst: true, entity: .node(NodeID(1 << 30)), mode: .shared, timeout: 2000)
        node.engine?.lock(request, isHeldHere: true, now: node.now, onWait: { _ in }) { result in
            if case .failure(let error) = result { failed(error) }
        }
        settle(node)
    }

    /// How often a client was told that the outcome of its write is unknown.
    package var unknownOutcomeCount: Int { clients.reduce(0) { $0 + $1.unknownOutcomeCount } }

    /// Every message and every sync takes as long as any other.
    package func useConstantDelays() {
        network.delayMaximumMicroseconds = 1
        for node in nodes { node.syncTiming.spreadMicroseconds = 1 }
    }

    /// An operator asks the master for another one.
    package func switchOver(from master: Int, to member: Int) {
        let node = nodes[master - 1]
        node.engine?.switchOver(to: MemberID(UInt32(member)), now: node.now)
        settle(node)
    }

    /// As a load balancer would. Who waits at one of these members gives up.
    package func keepClientsAway(from members: [Int]) {
        sick = Set(members.map { $0 - 1 })
        for client in clients where client.pendingNode.map(sick.contains) ?? false { finish(client, .unknown) }
    }

    package func stopClients() { isSilent = true }
    package func startClients() { isSilent = false }

    package func promisedEpoch(of member: Int) -> UInt64 {
        nodes[member - 1].engine?.core.hard.promised.rawValue ?? 0
    }

    /// Writes that clients were told are committed.
    package var committedCount: Int { clients.reduce(0) { $0 + $1.committedMarks.count + $1.committedIncrements } }

    /// Starts a new machine with a copy of a member's configuration; returns its number.
    package func startNamesake(of member: Int) -> Int {
        let namesake = addNamesake(of: nodes[member - 1])
        start(namesake)
        return namesake.index + 1
    }

    /// The operator takes such a machine away.
    package func removeNamesake(_ number: Int) { retire(nodes[number - 1]) }

    package func crashForGood(_ member: Int) { crash(nodes[member - 1]) }

    package func restart(_ member: Int) { start(nodes[member - 1]) }

    /// The operator restarts a member with `ha.slave_only=true`.
    package func restartAsSlaveOnly(_ member: Int) {
        endProcess(nodes[member - 1])
        nodes[member - 1].isSlaveOnly = true
        start(nodes[member - 1])
    }

    package func loseDisk(_ member: Int) { wipe(nodes[member - 1]) }

    /// Stops a member and takes away what it must not forget; its store stays.
    package func loseState(_ member: Int) {
        crash(nodes[member - 1])
        _ = try? nodes[member - 1].disk.remove("member")
        invariants.forget(nodes[member - 1], disk: true)
    }

    package func setSyncDelay(_ member: Int, milliseconds: UInt64) {
        nodes[member - 1].syncTiming.spreadMicroseconds = milliseconds * 1000
    }

    /// Every sync of these machines takes so long, where ``setSyncDelay(_:milliseconds:)`` gives a longest time.
    package func slowDisks(of machines: some Sequence<Int>, milliseconds: UInt64) {
        for machine in machines { nodes[machine - 1].syncTiming.minimumMicroseconds = milliseconds * 1000 }
    }

    /// Whether the client of ``beginWrite(at:)`` has had no answer yet.
    package var isWriteUnderWay: Bool { clients[0].pendingNode != nil }

    package func setNetworkDelay(milliseconds: UInt64) { network.delayMaximumMicroseconds = milliseconds * 1000 }

    /// Every message to or from a machine takes so much longer.
    package func slowLinks(of machine: Int, milliseconds: UInt64) {
        network.distances[machine - 1] = milliseconds * 1_000_000
    }

    /// Cuts the connections between two groups of nodes.
    package func cut(_ some: [Int], from others: [Int]) {
        for a in some {
            for b in others {
                network.block(a - 1, b - 1)
                network.block(b - 1, a - 1)
            }
        }
    }

    /// What the first group says does not reach the second.
    package func mute(_ some: [Int], towards others: [Int]) {
        for a in some {
            for b in others { network.block(a - 1, b - 1) }
        }
    }

    package func mend(_ some: [Int], with others: [Int]) {
        for a in some {
            for b in others {
                network.unblock(a - 1, b - 1)
                network.unblock(b - 1, a - 1)
            }
        }
    }

    /// Ends the run: everything is mended and must converge. Returns the violated invariant, nil when all held.
    package func finish() -> String? {
        if violation != nil { return violation }
        converge()
        return violation
    }
}
