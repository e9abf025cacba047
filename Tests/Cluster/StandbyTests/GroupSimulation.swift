import Coordination
import FileSystem
import GraphModel
import Security
import Standby
import Storage
import TestSupport

/// A standby of three members, each with the real `StandbyGroup`. The primary is one server, and the coordinators are one table
/// whose messages are late or lost.
final class GroupSimulation {
    final class Member {
        let id: MemberID
        let standby: SimulatedStandby
        var group: StandbyGroup
        var downUntil = Instant(nanoseconds: 0)
        /// Until then it does not reach these.
        var cuts: [String: Instant] = [:]
        /// Then it takes no steps, but still answers the others.
        var hasHungDisk = false
        /// Then it takes no steps, answers nobody, and its messages wait.
        var isFrozen = false
        /// It has ended as a standby.
        var isPromoted = false

        init(_ id: MemberID, seed: UInt64) {
            self.id = id
            standby = SimulatedStandby(of: GroupSimulation.databases, memberCount: 1, seed: seed, id: id)
            group = StandbyGroup(id, clusterName: "far", coordinators: ["c"], seed: seed, now: standby.now)
        }

        var address: String { "far:\(id.rawValue)" }
        var positions: [DatabaseID: LogPosition] { standby.stores.mapValues(\.applied) }
    }

    static let databases: [DatabaseID] = [.default, .system, .firstCreated]
    private static let others = databases.filter { $0 != .default }
    static let primary = "member:0"
    static let coordinators = "c"
    private static let tick: Milliseconds = 25

    let members: [Member]
    var hasFaults = true
    var commitsData = true
    private(set) var registers: [DatabaseID: ClusterRegister] = [:]
    private(set) var leaderChangeCount = 0
    private(set) var now = Instant(nanoseconds: 1 << 40)

    /// The members that the founding has waited for; nil before a promotion.
    private(set) var founders: [MemberID]?
    private var isFounded: Bool { founders != nil }
    private var random: SeededGenerator
    private var histories: [DatabaseID: History] = [:]
    private var requests: [(due: Instant, request: RegisterRequest, from: Member)] = []
    private var replies: [(due: Instant, reply: RegisterReply, to: Member)] = []

    init(seed: UInt64) throws {
        random = SeededGenerator(seed: seed)
        members = (1...3).map { Member(MemberID($0), seed: 10 * seed + UInt64($0)) }
        for id in Self.databases { histories[id] = try History(hasSimulatedTimes: true) }
        for member in members {
            member.standby.check = { [unowned self, unowned member] in try check($0, at: $1, member) }
        }
    }

    var leader: Member? { members.first { $0.id == registers[StandbyRegister.id]?.master } }
    var running: [Member] { members.filter { now >= $0.downUntil && !$0.isPromoted && !$0.isFrozen } }
    var commitCount: Int { histories.values.reduce(0) { $0 + $1.commits.count } }
    var hasCaughtUp: Bool {
        running.allSatisfy { $0.hasHungDisk || $0.positions == histories.mapValues(\.store.applied) }
    }

    func count(of event: String) -> Int { members.reduce(0) { $0 + $1.standby.counts[event, default: 0] } }

    func run(seconds: UInt64, until isDone: () -> Bool = { false }) throws {
        for _ in 0..<(seconds * 1000 / Self.tick.rawValue) {
            if isDone() { return }
            now = now + Self.tick
            for member in members { member.standby.now = now }
            if commitsData { try commit() }
            if hasFaults { try injectFault() }
            for member in running where !member.hasHungDisk { try step(member) }
            try stepCoordinators()
        }
    }

    private func happens(oneIn count: Int) -> Bool { Int.random(in: 0..<count, using: &random) == 0 }
    private func later(upTo limit: UInt64) -> Instant { now + Milliseconds(.random(in: 1...limit, using: &random)) }

    private func commit() throws {
        if happens(oneIn: 40) { try histories[.system]?.changePassword(now: now) }
        for id in Self.databases where id != .system && happens(oneIn: 8) {
            try histories[id]?.commit(now: now, users: histories[.system]?.last ?? .zero)
        }
    }

    // MARK: As a primary

    /// Gives each database a register with a master.
    private func setMasters(_ modes: ClusterModes = ClusterModes()) {
        for id in Self.databases {
            var register = registers[id] ?? ClusterRegister()
            register.revision += 1
            register.storeID = StoreID(1)
            for member in members { register.setMember(ClusterRegister.Member(id: member.id, address: member.address)) }
            register.begin(Epoch(1), master: members[0].id, at: .zero)
            register.modes = modes
            registers[id] = register
        }
    }

    private func found() throws {
        if isFounded { return }
        if let used = Self.databases.first(where: { registers[$0]?.storeID ?? .none != .none }) {
            throw Violation(description: "the standby is promoted, and \(used) still has its old register")
        }
        founders = registers[.default]?.hosts ?? []
        setMasters()
    }

    /// As if the members had been a primary until now, and started again.
    func stepDown(for succession: Succession) throws {
        var modes = ClusterModes()
        for change in [.readOnly(true), .stepDown] as [ClusterModes.Change] { modes.apply(change) }
        setMasters(modes)
        let listed = members.map { ClusterRegister.Member(id: $0.id, address: $0.address, backupAddress: $0.address) }
        var stored = try StandbyRegister(ClusterRegister())
            .steppingDown(succession, as: StandbyID(1), ofCluster: "far", listed, leader: members[0].id).stored
        stored.revision = (registers[StandbyRegister.id]?.revision ?? 0) + 1
        registers[StandbyRegister.id] = stored
        (requests, replies) = ([], [])
        for member in members { try crash(member, until: later(upTo: 500)) }
    }

    // MARK: Faults

    private func injectFault() throws {
        let member = members[Int.random(in: members.indices, using: &random)]
        let others = [Self.primary, Self.coordinators] + members.map(\.address)
        if happens(oneIn: 100), let other = others.randomElement(using: &random) {
            member.cuts[other] = later(upTo: 8000)
        }
        if happens(oneIn: 250), !member.isPromoted { try crash(member, until: later(upTo: 8000)) }
    }

    func crash(_ member: Member, until end: Instant) throws {
        try member.standby.crash()
        member.downUntil = end
        member.group = StandbyGroup(member.id, clusterName: "far", coordinators: ["c"], seed: random.next(), now: now)
    }

    private func reaches(_ member: Member, _ address: String) -> Bool { member.cuts[address].map { now >= $0 } ?? true }

    // MARK: Steps

    private func site(at address: String) -> ModelMember? {
        guard address == Self.primary else { return running.first { $0.address == address }?.standby.asSource }
        var site = ModelMember(histories.mapValues(\.store))
        site.now = now
        site.hasSimulatedClock = true
        site.users = .inSystem(histories[.system]?.last ?? .zero, asOf: now)
        for id in Self.databases { site.databases[id]?.age = 0 }
        return site
    }

    private func step(_ member: Member) throws {
        for link in try member.standby.choose(member.group.sources) {
            if reaches(member, link.address), let site = site(at: link.address) {
                try member.standby.step(member: link.source, site)
            } else {
                try member.standby.disconnect(from: link.source)
            }
        }
        try member.standby.step()
        let own = ClusterRegister.Member(id: member.id, address: member.address, backupAddress: member.address)
        act(member) { $0.plan(as: own, member.standby.status, databases: Self.others, now: now, into: &$1) }
        try checkLag(of: member)
    }

    private func act(_ member: Member, _ decide: (inout StandbyGroup, inout [StandbyGroup.Action]) -> Void) {
        var actions: [StandbyGroup.Action] = []
        decide(&member.group, &actions)
        for action in actions {
            switch action {
            case .send(var request, let database, _):
                request.database = database
                if reaches(member, Self.coordinators) { requests.append((later(upTo: 60), request, member)) }
            case .promote: member.isPromoted = true
            case .note: break
            }
        }
    }

    private func stepCoordinators() throws {
        let arrived = requests.filter { $0.due <= now }
        requests.removeAll { $0.due <= now }
        for (_, request, member) in arrived {
            let before = registers[request.database] ?? ClusterRegister()
            var outcome: RegisterReply.Outcome = request.operation == .read ? .value(before) : .conflict(before)
            if let after = request.change(of: before) {
                if isFounded, request.database != StandbyRegister.id {
                    throw Violation(
                        description: "\(member.id) changes the register of \(request.database), which is in use")
                }
                registers[request.database] = after
                if request.database == StandbyRegister.id, StandbyRegister(after).phase == .promoted { try found() }
                if after.master != before.master { leaderChangeCount += 1 }
                outcome = .written(after)
            }
            if hasFaults, happens(oneIn: 20) { continue }
            replies.append((later(upTo: 60), request.reply(outcome), member))
        }
        let answered = replies.filter { $0.due <= now && !$0.to.isFrozen }
        replies.removeAll { $0.due <= now && !$0.to.isFrozen }
        for (_, reply, member) in answered where running.contains(where: { $0 === member }) {
            act(member) { $0.receive(reply, now: now, into: &$1) }
        }
    }

    // MARK: What must hold

    private func check(_ id: DatabaseID, at position: LogPosition, _ member: Member) throws {
        guard let commit = histories[id]?[position.transactionID], commit.record.position == position else {
            throw Violation(description: "\(id) at \(position) is no prefix of the primary's history")
        }
        guard try id == .system || commit.users <= member.standby.accounts().witnessed else {
            throw Violation(description: "\(member.id) serves \(id) at \(position) before the users of \(commit.users)")
        }
    }

    /// The lag is never told shorter than it is, but for the ways of messages: from the primary, the leader and another member.
    private func checkLag(of member: Member) throws {
        let slack = 3 * (SimulatedStandby.delayMaximum + 2 * Self.tick.rawValue)
        for (id, database) in member.standby.status.databases {
            guard let received = database.received, received > .zero, let lacked = histories[id]?[received.next] else {
                continue
            }
            let told = database.lag.value(at: now).rawValue
            guard told + slack < now.milliseconds(since: lacked.time).rawValue else { continue }
            throw Violation(description: "\(member.id) tells a lag of \(told) ms at \(now), and lacks \(lacked.time)")
        }
    }
}
