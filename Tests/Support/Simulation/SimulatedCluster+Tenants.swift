import Coordination
import FileSystem
import GraphModel
import Reconciliation
import Replication
import Storage

// The invariants that keep databases apart, and their data alive.
extension SimulatedCluster {
    func report(_ problem: String) { violation = violation ?? problem }

    // MARK: Throughout a run

    /// A DROP returns once each member has closed the database, or has been out of touch for longer than its lease.
    func noteDropsInForce() {
        let silence = CatalogLease(leaseTime: SimulatedSite.leaseTime).silenceMinimum.rawValue * 1_000_000
        let running = catalog.running?.identity
        for dropped in catalog.everOnline where dropped != running && catalog.droppedAt[dropped] == nil {
            let isInForce = members.allSatisfy { node in
                let isClosed = node.site.process?.open?.entry.identity != dropped
                return isClosed && node.site.known.catalog[dropped]?.isRunning != true
                    || now >= node.site.inTouchAt + silence
            }
            if isInForce { catalog.droppedAt[dropped] = now }
        }
    }

    /// Invariant 15: a dropped database acknowledges no write that was sent after its DROP had returned.
    func checkCatalog(acknowledged mark: UInt64) -> String? {
        guard let (database, sentAt) = catalog.writes[mark], let droppedAt = catalog.droppedAt[database],
            sentAt > droppedAt
        else { return nil }
        return "15: \(database) has acknowledged a write that was sent after it was dropped"
    }

    /// Invariant 15: no store is offered as two databases.
    func checkOffer(at node: SimulatedNode) {
        guard node.site.process?.open?.isOffered == true, let store = node.engine?.store else { return }
        let owner = catalog.owners[store.storeID] ?? node.identity
        catalog.owners[store.storeID] = owner
        if owner != node.identity { report("15: member \(node.name) offers a store of \(owner) as \(node.identity)") }
    }

    /// Invariant 17: the last store of a database goes only after its end was committed.
    func checkRemoval(of database: StoreIdentity, at node: SimulatedNode) {
        guard catalog.everOnline.contains(database), !catalog.destroyed.contains(database) else { return }
        if stores(of: database).allSatisfy({ $0.node === node }) {
            report("17: member \(node.name) removes the last store of \(database)")
        }
    }

    private func stores(of database: StoreIdentity) -> [(node: SimulatedNode, copy: SimulatedSite.Copy)] {
        members.flatMap { node in
            let copies = node.site.setAside + [node.site.copies[database.id]].compactMap(\.self)
            return copies.filter { $0.owner == database && node.site.hasStore($0) }.map { (node, $0) }
        }
    }

    // MARK: The end

    /// Runs the faults and commands of the schedule, and then ``finishWithCatalog()``.
    package func runWithCatalog() -> String? {
        scheduleBeginning()
        schedule(.fault, in: 1_500_000_000)
        advance(milliseconds: schedule.faultyMilliseconds)
        return finishWithCatalog()
    }

    /// Each database that the catalog still has is brought back in turn, as by UNDROP. It must come to be held by its members
    /// and no others, and have all the writes that it has acknowledged and no other database's. The writes of one that the
    /// catalog has lost must be on some disk, and the files of a destroyed one on none.
    package func finishWithCatalog() -> String? {
        if violation != nil { return violation }
        becomeCalm()
        stopClients()
        // If a take-over has undone its end, the register is retired all the same, and the operator has to drop it again.
        if let running = catalog.running, catalog.destroyed.contains(running.identity) {
            replaceDatabase(primaries: [1])
        }
        checkRunningDatabase()
        for entry in catalog.latest.catalog.entries where violation == nil && isKeptForGood(entry) {
            var undropped = entry
            undropped.state = .online
            commit(dropping(keepTime: Self.keepTimes.endless) + [.set(undropped)])
            checkRunningDatabase()
        }
        expectEventually(invariant: 17) { leftover }
        for database in catalog.everOnline where catalog.latest.catalog[database] == nil { checkLost(database) }
        return violation
    }

    private func isKeptForGood(_ entry: DatabaseEntry) -> Bool {
        entry.state == .dropped && entry.keptUntil > Self.keepTimes.endless
            && !catalog.destroyed.contains(entry.identity)
    }

    private func expectEventually(invariant: Int, _ problem: () -> String?) {
        let patienceSeconds = 90
        for _ in 0..<patienceSeconds where violation == nil && problem() != nil { advance(milliseconds: 1000) }
        if let problem = problem() { report("\(invariant): \(problem)") }
    }

    private func checkRunningDatabase() {
        expectEventually(invariant: 16) { misplacement }
        guard violation == nil, let database = catalog.running?.identity else { return }
        for node in members where node.identity == database {
            guard let store = node.engine?.store else { continue }
            if let problem = invariants.checkGraph(node) ?? checkWrites(of: database, in: store) { report(problem) }
        }
    }

    /// nil when the database rests at exactly the members that it is allocated to, each in its role.
    private var misplacement: String? {
        guard let entry = catalog.running, let allocation = entry.allocation, entry.state == .online,
            members.allSatisfy({ $0.site.known.serial == catalog.latest.serial })
        else { return "\(String(describing: catalog.running)) is not online at all members" }
        let allocated = allocation.members.sorted()
        let holders = holders.map { nodes[$0 - 1] }
        guard holders.compactMap(\.memberID) == allocated else { return "\(holders.map(\.name)) hold \(entry)" }
        for node in holders {
            guard node.identity == entry.identity, node.engine?.core.isResting == true, node.site.serves,
                let register = node.engine?.core.register
            else { return "member \(node.name) does not rest in \(entry)" }
            guard register.members.map(\.id) == allocated, register.syncSet == allocation.primaries.sorted() else {
                return "member \(node.name) has \(register) of \(register.members.map(\.id.rawValue)) for \(entry)"
            }
        }
        return Set(holders.map { $0.engine?.store?.applied.transactionID }).count == 1 ? nil : "the holders differ"
    }

    /// nil when all that is destroyed is gone. Where an end of the catalog was lost, members may rightly keep files.
    private var leftover: String? {
        if unforgottenCount > 0 { return "the catalog has not forgotten a destroyed database" }
        guard catalog.lostEndCount == 0 else { return nil }
        let keeping = members.first { $0.site.copies.values.contains { catalog.destroyed.contains($0.owner) } }
        return keeping.map { "member \($0.name) keeps the files of a destroyed database" }
    }

    private func checkLost(_ database: StoreIdentity) {
        guard !catalog.destroyed.contains(database) else { return }
        let acknowledged = acknowledgedMarks(of: database)
        let isKept = stores(of: database).contains { node, copy in
            guard let store = node.openSeparately(withPrefix: copy.prefix) else { return false }
            defer { store.close() }
            var doubled: UInt64?
            return marks(in: store.beginRead(), doubled: &doubled).isSuperset(of: acknowledged)
        }
        if !isKept { report("17: no store has all that \(database) has acknowledged") }
    }

    private func acknowledgedMarks(of database: StoreIdentity) -> [UInt64] {
        clients.flatMap(\.committedMarks).filter { catalog.writes[$0]?.database == database }
    }

    private func checkWrites(of database: StoreIdentity, in store: Store) -> String? {
        var doubled: UInt64?
        let found = marks(in: store.beginRead(), doubled: &doubled)
        if doubled != nil { return "2: \(database) has a write twice" }
        if !found.isSuperset(of: acknowledgedMarks(of: database)) {
            return "2: \(database) has lost an acknowledged write"
        }
        if !found.isDisjoint(with: clients.flatMap(\.refusedMarks)) { return "2: \(database) has a refused write" }
        let hasForeignWrite = found.contains { catalog.writes[$0]?.database != database }
        return hasForeignWrite ? "15: \(database) has a write of another database" : nil
    }
}
