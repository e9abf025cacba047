import Coordination
import Database
import FileSystem
import GraphModel
import Reconciliation
import Replication
import Storage

/// The created databases of a ``RegionMember``, as the reconciler acts on them.
final class RegionSite: DatabaseSite {
    private struct Open {
        let replica: RegionReplica
        let entry: DatabaseEntry
        let openedAt: Instant
        var startedAt: Instant?
        var assignment: Assignment?
        var isOffered = false
    }

    private static let busyPause: Milliseconds = 20
    private static let usualPause: Milliseconds = 250

    private unowned let member: RegionMember
    private var reconciler = Reconciler()
    private var open: [DatabaseID: Open] = [:]
    private var passedOn: Set<DatabaseID> = []
    /// That of `system` in the present pass.
    private var position = LogPosition.zero
    /// By id.
    private(set) var replicas: [RegionReplica] = []
    private(set) var confirmedPosition: LogPosition?
    private(set) var announcedTransaction = TransactionID.zero

    init(of member: RegionMember) { self.member = member }

    private var process: RegionProcess { member.process }
    var now: Instant { process.now }

    func isOffered(_ id: DatabaseID) -> Bool { open[id]?.isOffered == true }
    func serves(_ id: DatabaseID) -> Bool { id == .system || isOffered(id) && !passedOn.contains(id) }

    /// Makes a pass now, and from then on.
    func begin() {
        let hasMore = pass()
        process.later(hasMore ? Self.busyPause : Self.usualPause) { [unowned self] in begin() }
    }

    private func pass() -> Bool {
        guard let store = member.system.store else { return true }
        position = store.applied
        var state = SiteState(
            Catalog(of: store), at: position.transactionID, layout: process.machine.layout, now: now,
            wallClock: process.world.wallClock)
        state.open = open.mapValues(describe)
        state.mayChangeCatalog =
            member.system.engine.map { $0.core.obstacle(now: now) == nil && !member.conditions.isReadOnly } ?? false
        state.cluster = cluster
        _ = process.machine.files.complete(&state)
        var reconciler = reconciler
        let result = runPass(of: &reconciler, on: state, member.system.engine == nil ? .databases : .all)
        self.reconciler = reconciler
        announcedTransaction = state.confirmedTransaction
        if let error = result.error ?? reconciler.errors.values.first {
            process.world.report("\(process.machine.name) cannot reconcile: \(error)")
        }
        return result.plan.hasMore
    }

    var cluster: ClusterState {
        var cluster = ClusterState(ownID: process.machine.id, leaseTime: member.options.leaseTime)
        let silent = member.home.engine?.core.silentMembers(now: now) ?? []
        cluster.heard = Set(member.members.map(\.id)).subtracting(silent)
        cluster.members = member.members.map { listed in
            var target = Allocator.Member(listed.id)
            target.takesCopies = !silent.contains(listed.id)
            return target
        }
        cluster.presences = member.presences
        cluster.lastHeardAt = member.heardAt
        cluster.syncSetCount = member.home.engine?.core.register?.syncSet.count ?? 0
        cluster.joinedSince = member.home.hasJoined ? member.home.engine?.core.startedAt : nil
        cluster.isCatalogCurrent = now < member.catalogLease.end
        cluster.isCatalogMaster = member.system.commitsNow
        return cluster
    }

    private func describe(_ open: Open) -> OpenDatabase {
        var database = OpenDatabase(open.entry, openedAt: open.openedAt)
        database.startedAt = open.startedAt
        database.isOffered = open.isOffered
        database.assignment = open.assignment
        database.hasStore = open.replica.store != nil
        database.hasJoined = open.replica.hasJoined
        database.commitsNow = !open.isOffered && open.replica.commitsNow
        database.hasMaster = member.master(of: open.replica) != nil
        guard let engine = open.replica.engine else { return database }
        database.isCopying = engine.core.isCopyingStore
        database.isResting = engine.core.isResting
        database.hasLeft = engine.core.hasLeft
        database.syncSet = engine.core.register?.syncSet ?? []
        return database
    }

    func perform(_ action: ReconcilerAction) throws(GraphError) {
        switch action {
        case .close(let id, _):
            if let closing = open.removeValue(forKey: id) { member.close(closing.replica) }
            replicas.removeAll { $0.id == id }
        case .confirmCatalog: confirmedPosition = position
        case .open(let entry):
            var options = member.options
            options.serve(entry.id, mayBeginEmpty: entry.mayBeginEmpty)
            let replica = try RegionReplica(options, in: process)
            open[entry.id] = Open(replica: replica, entry: entry, openedAt: now)
            replicas = (replicas + [replica]).sorted { $0.id < $1.id }
        case .assign(let id, let assignment):
            open[id]?.assignment = assignment
            open[id]?.replica.engine?.assign(assignment)
            open[id]?.replica.engine?.wake(now: now)
        case .start(let id):
            guard let replica = open[id]?.replica else { return }
            open[id]?.startedAt = now
            try member.start(replica)
            replica.engine?.assign(open[id]?.assignment)
        case .passOn(let databases): passedOn = databases
        case .offer(let entry): open[entry.id]?.isOffered = true
        case .commit(let edit): commit(edit)
        case .note(_, let line): process.note(line)
        case .claim, .adopt, .setAside, .condemn, .removeSome, .discardSome:
            try process.machine.files.perform(action) { process.note($1) }
        // No database has a seed here, and none is dropped.
        case .fetchSeed, .initialize, .retire: break
        }
    }

    private func commit(_ edit: CatalogEdit) {
        member.system.commit { transaction throws(GraphError) in
            let writer = CatalogWriter(transaction)
            for case .set(let entry) in edit.changes(to: writer.catalog) { try writer.set(entry) }
        }
    }
}
