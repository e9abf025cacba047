import Coordination
import FileSystem
import GraphModel
import Reconciliation
import Replication
import Standby
import Storage
import TestSupport

// Clients that write wherever a member takes it, and what they must find at the end.
extension RegionWorld {
    private static let markKey = "mark"

    func beginClients() {
        after(draw(upTo: 60)) { [unowned self] in
            if hasClients, let member = random.pick(machines).answering as? RegionMember, !member.isSuperseded {
                member.process.run { [self] in
                    if happens(oneIn: 20) { administer(at: member) } else { write(at: member) }
                }
            }
            beginClients()
        }
    }

    /// Created databases have no clients in every other second, so that they rest.
    var isLull: Bool { !isCalm && now.wallClock / 1000 % 2 == 0 }

    private func write(at member: RegionMember) {
        let created = isLull ? [] : member.site.replicas.filter { member.site.serves($0.id) }
        let replica = random.pick([member.home] + created)
        guard replica.hasJoined, let store = replica.store else { return }
        let write = CommittedHistory.Write(
            mark: Int64(now.nanoseconds), store: store.storeID, timeline: Timeline(of: store.applied))
        replica.commit { transaction throws(GraphError) in
            _ = try transaction.createNode(labels: [], properties: [(Self.markKey, .integer(write.mark))])
        } done: { [history] in
            history.note($0, of: write)
        }
    }

    /// As the manual has it, a database is dropped of which a disaster has left no store.
    private func administer(at member: RegionMember) {
        let region = regions[member.process.machine.region]
        let lost = member.catalog.entries.first { entry in
            let hasStore = region.contains { Store.exists($0.layout.path(of: entry.id), fileSystem: $0.disk) }
            return entry.state == .online && !hasStore && history.lastTimeline > .first
        }
        guard var lost else { return createDatabase(at: member) }
        count("drops of databases without a store")
        lost.state = .dropped
        lost.keptUntil = .max
        member.system.commit { transaction throws(GraphError) in try CatalogWriter(transaction).set(lost) }
    }

    /// Every second one is held by only some members.
    private func createDatabase(at member: RegionMember) {
        let coordinators = regions[member.process.machine.region].compactMap { $0.process?.coordinator }
        guard coordinators.count == member.process.machine.coordinators.count, member.system.hasJoined else { return }
        let targets = member.site.cluster.members
        let drawn = Allocation.Topology(
            primaryCount: 1 + Int(random.below(2)), secondaryCount: Int(random.below(2)))
        member.system.commit { transaction throws(GraphError) in
            let writer = CatalogWriter(transaction)
            let count = writer.catalog.entries.count
            let unused = Reconciler().firstUnusedID(from: writer.catalog.nextID) { id in
                coordinators.map { $0.newest(of: id) }.max { $0.revision < $1.revision }
            }
            guard let id = unused, count < shape.createdCount, count < 2 || happens(oneIn: 30) else { return }
            var entry = DatabaseEntry(id, name: "tenant\(id.rawValue)", .creating)
            entry.createdAt = wallClock
            var allocator = Allocator(targets, writer.catalog)
            let allocation = allocator.allocate(id, shape.topology ?? drawn, from: nil)
            // A smaller region could not finish its creation.
            let fitsBothRegions = regions.allSatisfy { $0.count >= allocation.members.count }
            if count != 1, allocation.isComplete, fitsBothRegions { entry.allocation = allocation }
            try writer.set(entry)
        }
    }

    // MARK: The end

    /// Faults end. Then one region must take writes in all databases, the other one must get them, and no write may be lost.
    func finish(withPrimary primary: Int) {
        let patience: Milliseconds = 60_000
        becomeCalm()
        let known = history.acknowledged.count
        let isWritten = { [self] () -> Bool in
            let written = Set(history.acknowledged[known...].map(\.store))
            return masterStores(in: primary)?.allSatisfy { $0 == .system || written.contains($1.storeID) } ?? false
        }
        guard advance(patience, untilEvery: 500, isWritten) else {
            return report("region \(primary) does not take writes in all databases")
        }
        hasClients = false
        advance(patience, untilEvery: 500) { disorder(withPrimary: primary) == nil }
        for machine in machines {
            let followed = (machine.answering as? RegionStandby)?.status.databases ?? [:]
            for (_, database) in followed.sorted(by: { $0.key < $1.key }) {
                note("\(machine.name) ends with \(database)")
            }
        }
        report(disorder(withPrimary: primary))
        if violation == nil, let stores = masterStores(in: primary) { checkWrites(Array(stores.values)) }
    }

    @discardableResult
    func advance(_ time: Milliseconds, untilEvery interval: Milliseconds, _ isDone: () -> Bool) -> Bool {
        let end = now + time
        repeat { advance(interval) } while now < end && !isDone()
        return isDone()
    }

    /// nil unless each database is online, and has a master.
    func masterStores(in region: Int) -> [DatabaseID: Store]? {
        let members = regions[region].compactMap { $0.answering as? RegionMember }
        guard let catalog = members.first(where: \.system.commitsNow)?.catalog else { return nil }
        var stores: [DatabaseID: Store] = [:]
        for id in [.default, .system] + catalog.entries.filter(\.holdsName).map(\.id) {
            let master = members.compactMap { $0.replica(of: id) }.first(where: \.commitsNow)
            guard let store = master?.store, catalog[id]?.state ?? .online == .online else { return nil }
            stores[id] = store
        }
        return stores
    }

    func disorder(withPrimary primary: Int) -> String? {
        guard let stores = masterStores(in: primary) else {
            return "not all databases of region \(primary) have a master"
        }
        for machine in regions[primary] {
            guard let member = machine.answering as? RegionMember else { return "\(machine.name) is no primary" }
            for (id, store) in stores.sorted(by: { $0.key < $1.key }) {
                let isHolder = member.catalog[id]?.allocation?.contains(machine.id) ?? true
                guard isHolder, member.store(of: id)?.applied != store.applied else { continue }
                return "\(machine.name) has not caught up in \(id)"
            }
        }
        for machine in regions[1 - primary] {
            guard let standby = machine.answering as? RegionStandby else { return "\(machine.name) is no standby" }
            if let problem = standby.view.problem { return "the standby \(machine.name): \(problem)" }
            let behind = stores.keys.sorted().first { standby.store(of: $0)?.applied != stores[$0]?.applied }
            if let behind { return "the standby \(machine.name) has not caught up in \(behind)" }
        }
        return nil
    }

    /// A write that is missing must be of a timeline that a disaster has ended, and lie in a store that was set aside.
    private func checkWrites(_ stores: [Store]) {
        let present = Set(stores.flatMap(Self.marks))
        if let write = history.refused.first(where: { present.contains($0.mark) }) {
            return report("a client was told that \(write) was not applied, and it is there")
        }
        let missing = history.acknowledged.filter { !present.contains($0.mark) }
        if missing.isEmpty { return }
        count("runs with writes set aside")
        let last = stores.map { Timeline(of: $0.applied) }.max() ?? .first
        let kept = Set(machines.flatMap(Self.marksOnDisk))
        if let write = missing.first(where: { $0.timeline >= last || !kept.contains($0.mark) }) {
            report("a client was told that \(write) is committed, and it is lost")
        }
    }

    private static func marks(in store: Store) -> [Int64] {
        let transaction = store.beginRead()
        guard let key = transaction.token(.propertyKey, markKey) else { return [] }
        var cursor: UInt64 = 0
        var ids: ContiguousArray<UInt64> = []
        while transaction.scanNodes(label: nil, cursor: &cursor, limit: 1000, into: &ids) {}
        return ids.compactMap {
            if case .integer(let mark)? = transaction.property(key, ofNode: NodeID($0)) { mark } else { nil }
        }
    }

    /// In all stores but those that are about to be removed.
    private static func marksOnDisk(of machine: RegionMachine) -> [Int64] {
        machine.kill()
        let parents = [parentDirectory(machine.layout.location), machine.layout.directory]
        let paths = parents.flatMap { parent in ((try? machine.disk.list(parent)) ?? []).map { "\(parent)/\($0)" } }
        return paths.filter { !$0.contains(".discarded-") && Store.exists($0, fileSystem: machine.disk) }.flatMap {
            (try? Store.open($0, fileSystem: machine.disk, options: RegionMachine.storeOptions)).map(marks) ?? []
        }
    }
}
