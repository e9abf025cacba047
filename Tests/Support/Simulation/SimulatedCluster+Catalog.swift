import Coordination
import FileSystem
import GraphModel
package import Replication
import Storage
import TestSupport

extension Schedule {
    /// A random schedule in which one name is moved, dropped and created again.
    package static func placing(_ seed: UInt64, brokenRules: Set<BrokenRule> = []) -> Schedule {
        var generator = SeededGenerator(seed: seed ^ 0xCA7A_1060)
        var schedule = Schedule(seed: seed)
        schedule.brokenRules = brokenRules
        schedule.memberCount = 3 + Int(generator.below(4))
        schedule.embeddedCoordinatorCount = 0
        schedule.arbiterCount = 3
        schedule.database = .firstCreated
        schedule.topology = Allocation.Topology(primaryCount: 1 + Int(generator.below(3)), secondaryCount: 0)
        schedule.commandIntervalMilliseconds = 500 + generator.below(3000)
        let kinds: [FaultKind] = [
            .crash, .kill, .powerFailure, .partition, .oneWayPartition, .pause, .badNetwork, .reset, .slowDisk,
            .stalledDisk, .switchover, .checkpoint, .clockDrift,
        ]
        schedule.faults = Set(kinds.filter { _ in generator.below(4) > 0 })
        schedule.faultIntervalMilliseconds = 700 + generator.below(3000)
        schedule.faultyMilliseconds = 30_000
        // Some outlast the lease on the catalog.
        if generator.below(4) == 0 { schedule.outageMilliseconds = 20_000 }
        if generator.below(4) == 0 { schedule.bulkByteCount = 100 }
        return schedule
    }
}

// Commands on one name, and members that follow them. Each database of that name has its own register, files and invariants.
extension SimulatedCluster {
    private static let stepNanoseconds: UInt64 = 100_000_000

    func beginCatalog() {
        guard let topology = schedule.topology else { return }
        let allocation = drawAllocation(topology, from: nil)
        catalog.history = [.init(database: schedule.database, allocation: allocation, isCreating: true)]
        schedule(.catalogStep, in: Self.stepNanoseconds)
        if schedule.commandIntervalMilliseconds > 0 { schedule(.command, in: 3_000_000_000) }
    }

    // MARK: Commands

    func runCommand() {
        guard !isCalm else { return }
        schedule(.command, in: (1 + random.below(2 * schedule.commandIntervalMilliseconds)) * 1_000_000)
        // The steward gives a new database other members while too few of them are heard.
        guard !catalog.latest.isCreating else {
            return allocate(drawAllocation(catalog.latest.allocation.topology, from: nil))
        }
        let primaryCount = 1 + Int(random.below(3))
        let topology = Allocation.Topology(
            primaryCount: primaryCount,
            secondaryCount: Int(random.below(UInt64(min(2, members.count - primaryCount) + 1))))
        let former = catalog.latest.allocation
        switch random.below(5) {
        case 0: replaceDatabase(drawAllocation(topology, from: nil))
        case 1, 2: allocate(drawAllocation(topology, from: former))
        default: allocate(drawAllocation(topology, from: nil))
        }
    }

    /// Members are in random zones, which the allocator goes by.
    private func drawAllocation(_ topology: Allocation.Topology, from former: Allocation?) -> Allocation {
        let targets = members.compactMap(\.memberID).map { id in
            var member = Allocator.Member(id)
            member.zone = "zone\(random.below(3))"
            return member
        }
        var allocator = Allocator(targets, Catalog())
        var allocation = allocator.allocate(.firstCreated, topology, from: former)
        guard former == nil else { return allocation }
        // Without other databases it would always begin with member 1.
        let (shift, count) = (UInt32(random.below(UInt64(targets.count))), UInt32(targets.count))
        allocation.primaries = allocation.primaries.map { MemberID(($0.rawValue + shift) % count + 1) }
        allocation.secondaries = allocation.secondaries.map { MemberID(($0.rawValue + shift) % count + 1) }
        return allocation
    }

    private func allocate(_ allocation: Allocation) {
        var entry = catalog.latest
        entry.allocation = allocation
        change(to: entry)
    }

    private func replaceDatabase(_ allocation: Allocation) {
        let last = catalog.history.map(\.database.rawValue).max() ?? 0
        change(to: .init(database: DatabaseID(last + 1), allocation: allocation, isCreating: true))
    }

    private func change(to entry: SimulatedCatalog.Entry) {
        trace("CATALOG \(catalog.history.count): \(entry)")
        catalog.history.append(entry)
        catalog.droppedAt[entry.database] = nil
    }

    // MARK: Members

    func takeCatalogStep() {
        schedule(.catalogStep, in: Self.stepNanoseconds)
        for node in members where node.isUp && !node.isPaused && !node.isBlocked { keep(node) }
        let silence = CatalogLease(leaseTime: 1000).silenceMinimum.rawValue * 1_000_000
        for dropped in Set(catalog.history.map(\.database)).subtracting([catalog.latest.database]) {
            let isInForce = members.allSatisfy { node in
                catalog.history[node.keeper.version].database != dropped && node.database != dropped
                    && !catalog.history[node.keeper.version...].contains { $0.database == dropped }
                    || now >= node.keeper.inTouchAt + silence
            }
            if isInForce, catalog.droppedAt[dropped] == nil { catalog.droppedAt[dropped] = now }
        }
    }

    private func reachesMajority(_ node: SimulatedNode) -> Bool {
        let reachedCount = members.count { other in
            other.isUp && !other.isPaused && !network.isBlocked(node.index, other.index)
                && !network.isBlocked(other.index, node.index)
        }
        return reachedCount >= Quorum.write(members.count)
    }

    private func keep(_ node: SimulatedNode) {
        let newest = catalog.history.count - 1
        node.knowsCatalog = reachesMajority(node)
        if node.knowsCatalog {
            node.keeper.inTouchAt = now
            if random.below(3) == 0 { node.keeper.version = newest }
        }
        node.keeper.lease.note(isInTouch: node.knowsCatalog, isCurrent: node.keeper.version == newest, now: node.now)
        let entry = catalog.history[node.keeper.version]
        if node.engine?.core.hasLeft == true {
            trace("node \(node.index) removes its files of \(node.database)")
            invariants.forget(node, disk: true)
            node.keeper.withFiles.remove(node.database)
            node.keeper.removalCounts[node.database, default: 0] += 1
            catalog.departureCount += 1
            node.closeDatabase()
        }
        if node.database != entry.database {
            node.closeDatabase()
            node.database = entry.database
        }
        do throws(GraphError) { try node.openDatabaseIfConcerned() } catch { return nodeFailed(node, error) }
        assign(node, entry)
        if node.keeper.version == newest, entry.isCreating, node.knowsCatalog, isReplicated(at: node, entry) {
            change(to: .init(database: entry.database, allocation: entry.allocation, isCreating: false))
        }
        settle(node)
    }

    /// Its clients are done after a few steps.
    func assign(_ node: SimulatedNode, _ entry: SimulatedCatalog.Entry) {
        guard let engine = node.engine, let id = node.memberID else { return }
        engine.noteCatalogLease(until: node.keeper.lease.end)
        let wasVacated = node.assignment?.isVacated ?? false
        let isVacated = !entry.allocation.contains(id) && (wasVacated || random.below(4) == 0)
        let assignment = Assignment(entry.allocation, isVacated: isVacated)
        guard assignment != node.assignment else { return }
        node.assignment = assignment
        engine.assign(assignment)
        engine.wake(now: node.now)
    }

    private func isReplicated(at node: SimulatedNode, _ entry: SimulatedCatalog.Entry) -> Bool {
        guard let engine = node.engine, engine.core.isMaster, engine.core.obstacle(now: node.now) == nil else {
            return false
        }
        return engine.core.register?.syncSet.count ?? 0 >= Quorum.write(entry.allocation.primaries.count)
    }

    // MARK: Clients

    /// Whether clients can name the database that a member has open.
    func isOffered(at node: SimulatedNode) -> Bool {
        schedule.topology == nil || !catalog.history[node.keeper.version].isCreating
    }

    /// Invariant 15: a dropped database acknowledges no write that was sent after its DROP had returned.
    func checkCatalog(acknowledged mark: UInt64) -> String? {
        guard let (database, sentAt) = catalog.writes[mark], let droppedAt = catalog.droppedAt[database],
            sentAt > droppedAt
        else { return nil }
        return "15: \(database) has acknowledged a write that was sent after it was dropped"
    }

    // MARK: The end

    /// Runs the faults and commands of the schedule. Then each database is brought back in turn, as by UNDROP. It must come to be
    /// held by its members and no others, and have all the writes that it has acknowledged and no other database's.
    package func runWithCatalog() -> String? {
        scheduleBeginning()
        schedule(.fault, in: 1_500_000_000)
        advance(milliseconds: schedule.faultyMilliseconds)
        return finishWithCatalog()
    }

    package func finishWithCatalog() -> String? {
        if violation != nil { return violation }
        becomeCalm()
        stopClients()
        awaitAllocation()
        for entry in catalog.databases where violation == nil {
            change(to: entry)
            awaitAllocation()
            violation = violation ?? checkWrites(of: entry.database)
        }
        return violation
    }

    private func awaitAllocation() {
        let patienceSeconds = 90
        for _ in 0..<patienceSeconds where violation == nil && misplacement != nil { advance(milliseconds: 1000) }
        violation = violation ?? misplacement.map { "16: \($0)" }
    }

    /// nil when the database rests at exactly the members that it is allocated to, each in its role.
    private var misplacement: String? {
        let entry = catalog.latest
        guard !entry.isCreating, members.allSatisfy({ $0.keeper.version == catalog.history.count - 1 }) else {
            return "\(entry.database) is not online at all members"
        }
        let allocated = entry.allocation.members.sorted()
        let holders = members.filter { $0.keeper.withFiles.contains(entry.database) }
        guard holders.compactMap(\.memberID) == allocated else { return "\(holders.map(\.name)) hold \(entry)" }
        for node in holders {
            guard node.engine?.core.isResting == true, let register = node.engine?.core.register else {
                return "member \(node.name) does not rest in \(entry)"
            }
            guard register.members.map(\.id) == allocated, register.syncSet == entry.allocation.primaries.sorted()
            else {
                return "member \(node.name) has \(register) of \(register.members.map(\.id.rawValue)) for \(entry)"
            }
        }
        return Set(holders.map { $0.engine?.store?.applied.transactionID }).count == 1 ? nil : "the holders differ"
    }

    private func checkWrites(of database: DatabaseID) -> String? {
        for node in members where node.database == database {
            guard let store = node.engine?.store else { continue }
            var doubled: UInt64?
            let found = marks(in: store.beginRead(), doubled: &doubled)
            let acknowledged = clients.flatMap(\.committedMarks).filter { catalog.writes[$0]?.database == database }
            if let problem = invariants.checkGraph(node) { return problem }
            if doubled != nil { return "2: \(database) has a write twice" }
            if !found.isSuperset(of: acknowledged) { return "2: \(database) has lost an acknowledged write" }
            if !found.isDisjoint(with: clients.flatMap(\.refusedMarks)) { return "2: \(database) has a refused write" }
            if found.contains(where: { catalog.writes[$0]?.database != database }) {
                return "15: \(database) has a write of another database"
            }
        }
        return nil
    }

    // MARK: For tests

    /// How many databases have been online, and how many copies were given up.
    package var catalogCounts: (databases: Int, departures: Int) { (catalog.databases.count, catalog.departureCount) }

    /// The members that have files of the present database.
    package var holders: [Int] {
        members.filter { $0.keeper.withFiles.contains(catalog.latest.database) }.map { $0.index + 1 }
    }

    package func allocate(primaries: [Int], secondaries: [Int] = []) {
        allocate(Self.allocation(primaries, secondaries))
    }

    /// CREATE OR REPLACE DATABASE.
    package func replaceDatabase(primaries: [Int]) { replaceDatabase(Self.allocation(primaries, [])) }

    private static func allocation(_ primaries: [Int], _ secondaries: [Int]) -> Allocation {
        Allocation(
            Allocation.Topology(primaryCount: primaries.count, secondaryCount: secondaries.count),
            primaries: primaries.map { MemberID(UInt32($0)) }, secondaries: secondaries.map { MemberID(UInt32($0)) })
    }
}
