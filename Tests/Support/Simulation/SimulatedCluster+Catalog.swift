import Coordination
import FileSystem
import GraphModel
import Reconciliation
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
        schedule.losesCatalogEnds = generator.below(2) == 0
        return schedule
    }
}

// Commands on one name, take-overs that undo some of them, and members that follow the catalog by the real reconciler.
extension SimulatedCluster {
    private static let stepNanoseconds: UInt64 = 100_000_000
    /// For how long a dropped database is kept, in milliseconds.
    static let keepTimes: (none: Int64, brief: Int64, endless: Int64) = (0, 2000, 1 << 50)

    func beginCatalog() {
        guard let topology = schedule.topology else { return }
        commit([.set(newEntry(schedule.database, drawAllocation(topology, from: nil)))])
        // So that no take-over goes back to a catalog without any database.
        for node in members { node.site.known = catalog.latest }
        schedule(.catalogStep, in: Self.stepNanoseconds)
        if schedule.commandIntervalMilliseconds > 0 { schedule(.command, in: 3_000_000_000) }
    }

    func commit(_ changes: [CatalogEdit.Change]) {
        if !changes.isEmpty { trace("CATALOG \(catalog.latest.serial + 1): \(changes)") }
        do throws(GraphError) { try catalog.commit(changes) } catch { impossible(error.message) }
    }

    // MARK: Commands

    func runCommand() {
        guard !isCalm else { return }
        schedule(.command, in: (1 + random.below(2 * schedule.commandIntervalMilliseconds)) * 1_000_000)
        if schedule.losesCatalogEnds, random.below(5) == 0 {
            let positions = members.map { ($0.site.known.transaction, $0.index) }
            return loseCatalogEnd(survivor: (positions.min { $0 < $1 }?.1 ?? 0) + 1)
        }
        guard let entry = catalog.running, entry.state == .online else { return }
        let primaryCount = 1 + Int(random.below(3))
        let topology = Allocation.Topology(
            primaryCount: primaryCount,
            secondaryCount: Int(random.below(UInt64(min(2, members.count - primaryCount) + 1))))
        let keepTime = random.pick([Self.keepTimes.none, Self.keepTimes.brief, Self.keepTimes.endless])
        switch random.below(5) {
        case 0, 1: _ = replaceDatabase(drawAllocation(topology, from: nil), keepTime: keepTime)
        case 2, 3: allocate(drawAllocation(topology, from: entry.allocation))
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
        guard var entry = catalog.running else { return }
        entry.allocation = allocation
        commit([.set(entry)])
    }

    private func newEntry(_ id: DatabaseID, _ allocation: Allocation) -> DatabaseEntry {
        var entry = DatabaseEntry(id, name: "tenant", .creating)
        entry.createdAt = nodes[0].entryTimestamp() + Int64(catalog.latest.serial)
        entry.allocation = allocation
        return entry
    }

    /// DROP DATABASE, for the one that runs.
    func dropping(keepTime: Int64) -> [CatalogEdit.Change] {
        guard var entry = catalog.running else { return [] }
        entry.state = keepTime > 0 && entry.state == .online ? .dropped : .destroyed
        entry.keptUntil = nodes[0].entryTimestamp() + keepTime
        return [.set(entry)]
    }

    /// CREATE OR REPLACE DATABASE. Returns false if the coordinators have no majority.
    private func replaceDatabase(_ allocation: Allocation, keepTime: Int64) -> Bool {
        let coordinators = nodes.compactMap(\.coordinator)
        let reconciler = Reconciler(brokenRules: schedule.brokenRules)
        let id = reconciler.firstUnusedID(from: catalog.latest.catalog.nextID) { id in
            guard coordinators.count >= Quorum.write(coordinatorAddresses.count) else { return nil }
            return coordinators.map { $0.newest(of: id) }.max { $0.revision < $1.revision }
        }
        guard let id else { return false }
        commit(dropping(keepTime: keepTime) + [.set(newEntry(id, allocation))])
        return true
    }

    /// The members that have more of the catalog than the survivor die, and an operator has it take over. They come back later.
    package func loseCatalogEnd(survivor: Int) {
        let version = nodes[survivor - 1].site.known
        // One with the catalog of an ended history has a branched store, and cannot take over.
        guard version.serial != catalog.latest.serial, !catalog.givenUp.contains(survivor - 1) else { return }
        trace("CATALOG goes back to \(version.serial) at member \(survivor)")
        for node in members where node.site.known.serial > version.serial {
            catalog.givenUp.insert(node.index)
            guard node.isUp else { continue }
            crash(node)
            if schedule.losesCatalogEnds {
                schedule(.start(node: node.index), in: (20 + random.below(5000)) * 1_000_000)
            }
        }
        catalog.goBack(to: version)
    }

    // MARK: Members

    func takeCatalogStep() {
        schedule(.catalogStep, in: Self.stepNanoseconds)
        for node in members where node.isUp && !node.isPaused && !node.isBlocked { follow(at: node) }
        noteDropsInForce()
    }

    private func reached(from node: SimulatedNode) -> [SimulatedNode] {
        members.filter { other in
            other.isUp && !other.isPaused && !network.isBlocked(node.index, other.index)
                && !network.isBlocked(other.index, node.index)
        }
    }

    private func follow(at node: SimulatedNode) {
        guard let id = node.memberID else { return }
        let reached = reached(from: node)
        let reachedVoterCount = reached.count { !catalog.givenUp.contains($0.index) }
        let isInTouch = reachedVoterCount >= Quorum.write(members.count - catalog.givenUp.count)
        node.knowsCatalog = isInTouch && !node.site.isCatalogHeldBack
        if node.knowsCatalog {
            node.site.inTouchAt = now
            if random.below(3) == 0 {
                node.site.known = catalog.latest
                catalog.givenUp.remove(node.index)
            }
        }
        var view = ClusterState(ownID: id, leaseTime: SimulatedSite.leaseTime)
        view.heard = Set(reached.compactMap(\.memberID))
        view.members = members.compactMap(\.memberID).map { id in
            var member = Allocator.Member(id)
            member.takesCopies = view.heard.contains(id)
            return member
        }
        for presence in reached.compactMap(\.site.presence) { view.presences[presence.sender] = presence }
        view.isCatalogMaster = node === reached.first { !catalog.givenUp.contains($0.index) }
        node.site.runPass(view)
        settle(node)
        checkOffer(at: node)
    }

    // MARK: For tests

    /// How many databases have been online, copies were given up, and ends of the catalog were lost.
    package var catalogCounts: (databases: Int, departures: Int, lostEnds: Int) {
        (catalog.everOnline.count, catalog.departureCount, catalog.lostEndCount)
    }

    /// The members that have files of the database that runs.
    package var holders: [Int] {
        guard let identity = catalog.running?.identity else { return [] }
        return members.filter { $0.site.copies[identity.id]?.owner == identity }.map { $0.index + 1 }
    }

    /// How many stores a member keeps for its operator.
    package func strayCount(at member: Int) -> Int {
        let site = nodes[member - 1].site
        return (site.process?.reconciler.strays.count ?? 0) + site.setAside.count(where: site.hasStore)
    }

    /// How many destroyed databases the catalog still has.
    package var unforgottenCount: Int { catalog.latest.catalog.entries.count { $0.state == .destroyed } }

    package func allocate(primaries: [Int], secondaries: [Int] = []) {
        allocate(Self.allocation(primaries, secondaries))
    }

    /// CREATE OR REPLACE DATABASE, as soon as the coordinators are there.
    package func replaceDatabase(primaries: [Int], destroys: Bool = false) {
        let keepTime = destroys ? Self.keepTimes.none : Self.keepTimes.endless
        for _ in 0..<100 {
            if replaceDatabase(Self.allocation(primaries, []), keepTime: keepTime) { return }
            advance(milliseconds: 100)
        }
        impossible("the coordinators have no majority")
    }

    /// All coordinators begin again without their files.
    package func loseRegisters() {
        for node in nodes where node.coordinatorAddress != nil {
            wipe(node)
            schedule(.start(node: node.index), in: 1)
        }
        catalog.hasLostRegisters = true
        invariants.forgetRegisters()
    }

    /// Of a member that is down.
    package func loseStores(at member: Int) {
        let site = nodes[member - 1].site
        for id in site.copies.keys { _ = site.takeCopy(id) }
    }

    package func holdCatalogBack(_ isHeldBack: Bool, at member: Int) {
        nodes[member - 1].site.isCatalogHeldBack = isHeldBack
    }

    private static func allocation(_ primaries: [Int], _ secondaries: [Int]) -> Allocation {
        Allocation(
            Allocation.Topology(primaryCount: primaries.count, secondaryCount: secondaries.count),
            primaries: primaries.map { MemberID(UInt32($0)) }, secondaries: secondaries.map { MemberID(UInt32($0)) })
    }
}
