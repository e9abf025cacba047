import Coordination
import FileSystem
import GraphModel
import Replication
import Storage
import TestSupport

extension Schedule {
    /// A random schedule for a created database. Its clients pause for seconds, so that faults meet it at rest.
    package static func resting(_ seed: UInt64) -> Schedule {
        var schedule = Schedule.random(seed)
        schedule.database = DatabaseID(DatabaseID.firstCreated.rawValue + seed % 12)
        // Earlier releases have one database.
        schedule.oldVersionCount = 0
        schedule.leavesVersionUnset = false
        schedule.bulkByteCount = schedule.bulkByteCount ?? 100
        // These never let it rest.
        schedule.comparisonInterval = 0
        schedule.runsBank = false
        schedule.faults.subtract([.maintenance, .namesake])
        schedule.faultIntervalMilliseconds *= 6
        schedule.faultyMilliseconds = 24_000
        return schedule
    }
}

// A database beside the default one: its register is in the coordinators' table, and it rests when it is idle. The part of
// `MemberGroup` is played here.
extension SimulatedCluster {
    private static let beatNanoseconds: UInt64 = 100_000_000

    /// Clients work for one second in four.
    var isInLull: Bool {
        schedule.database != .default && !isCalm && !schedule.faults.isEmpty && now / 1_000_000_000 % 4 != 1
    }

    func beginBeats(at node: SimulatedNode) {
        guard let engine = node.engine else { return }
        var watch = RestWatch(leaseTime: engine.options.leaseTime)
        watch.isBlind = schedule.breaksRestWatch
        engine.restWatch = SharedRestWatch(watch)
        engine.adopt(conditions(at: node))
        schedule(.beat(node: node.index, incarnation: node.incarnation), in: random.below(Self.beatNanoseconds))
    }

    private func conditions(at node: SimulatedNode) -> ServerConditions {
        var conditions = ServerConditions()
        conditions.membership.electable = members.filter { !$0.isSlaveOnly }.compactMap(\.memberID)
        conditions.knowsCatalog = node.knowsCatalog
        return conditions
    }

    func beat(at node: SimulatedNode) {
        guard let engine = node.engine, let watch = engine.restWatch, let id = node.memberID else { return }
        schedule(.beat(node: node.index, incarnation: node.incarnation), in: Self.beatNanoseconds)
        if node.isPaused { return }
        var report = Presence.Report()
        report.restingAt = watch.withLock { $0.position(of: node.database) }
        if report.restingAt != nil { restingBeatCount += 1 }
        var presence = Presence(of: id)
        presence.reports[node.database] = report
        for address in members.filter({ $0 !== node }).compactMap(\.memberAddress) {
            send(presence.encode(), from: node.index, to: address)
        }
        guard !node.isBlocked else { return }
        engine.adopt(conditions(at: node))
        if watch.withLock({ $0.due(now: node.now) != ([], []) }) {
            trace("node \(node.index) wakes")
            engine.wake(now: node.now)
            settle(node)
        }
    }

    func deliverPresence(_ frame: [UInt8], to node: SimulatedNode) {
        guard let presence = try? Presence(decoding: frame) else { return }
        node.engine?.restWatch?.withLock { $0.received(presence, now: node.now) }
    }

    func noteBrokenLink(at node: SimulatedNode, to address: String) {
        guard let peer = addresses[address].flatMap({ nodes[$0].memberID }) else { return }
        node.engine?.restWatch?.withLock { $0.linkBroke(to: peer, now: node.now) }
    }

    // MARK: For tests

    package var restingMembers: [Int] { members.filter { $0.engine?.core.isResting ?? false }.map { $0.index + 1 } }

    package var refusalCount: Int { clients.reduce(0) { $0 + $1.refusedMarks.count } }

    /// As a request would that needs no other member.
    package func wake(_ member: Int) {
        if nodes[member - 1].awakeEngine != nil { settle(nodes[member - 1]) }
    }

    package func setKnowsCatalog(_ knows: Bool, at member: Int) { nodes[member - 1].knowsCatalog = knows }

    /// The member that should be master while all are there.
    package var favourite: Int {
        Int(conditions(at: nodes[0]).favourites(for: schedule.database).first?.rawValue ?? 0)
    }

    /// Runs the faults of the schedule. Then the database must come into order and to rest without any client, and serve
    /// them again afterwards. Returns the violated invariant, nil when all held.
    package func runAndRest() -> String? {
        scheduleBeginning()
        schedule(.fault, in: 1_500_000_000)
        advance(milliseconds: schedule.faultyMilliseconds)
        if violation != nil { return violation }
        becomeCalm()
        stopClients()
        // A failback that has failed several times waits for so long.
        let patienceSeconds = 150
        for _ in 0..<patienceSeconds where violation == nil && disorderAtRest != nil { advance(milliseconds: 1000) }
        if let problem = violation ?? disorderAtRest.map({ "14: \($0)" }) { return problem }
        startClients()
        return finish()
    }

    private var disorderAtRest: String? {
        guard restingMembers.count == members.count else { return "only members \(restingMembers) rest" }
        guard mastersByBelief.count == 1 else { return "members \(mastersByBelief) rest as masters" }
        let electable = conditions(at: nodes[0]).membership.electable
        guard knownRegister.syncSet == electable else { return "it rests with the sync set \(knownRegister.syncSet)" }
        guard members.allSatisfy({ $0.engine?.core.register == knownRegister }) else {
            return "a member rests with an old register"
        }
        let positions = Set(members.map { $0.engine?.store?.applied.transactionID })
        return positions.count == 1 ? nil : "members rest with different transactions"
    }
}
