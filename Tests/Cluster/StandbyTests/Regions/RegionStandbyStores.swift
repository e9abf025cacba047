import Database
import FileSystem
import GraphModel
import Reconciliation
import Standby
import Storage

/// The stores of a ``RegionStandby``, as the reconciler acts on them. Each position that one of them serves is checked.
final class RegionStandbyStores: DatabaseSite {
    private static let upkeepInterval: Milliseconds = 500

    private(set) var all: [DatabaseID: Store] = [:]
    private let process: RegionProcess
    private var open: [DatabaseID: OpenDatabase] = [:]
    private var reconciler = Reconciler()

    init(in process: RegionProcess) throws {
        self.process = process
        for id in [DatabaseID.default, .system] { try openStore(of: id) }
        reconcile()
        process.every(Self.upkeepInterval) { [unowned self] in reconcile() }
    }

    private var machine: RegionMachine { process.machine }
    private var world: RegionWorld { process.world }
    var now: Instant { process.now }
    var catalog: Catalog { all[.system].map(Catalog.init(of:)) ?? Catalog() }

    /// `system` and all of the catalog.
    var databases: [DatabaseID] { [.system] + catalog.entries.map(\.id).filter { $0 != .default } }

    subscript(id: DatabaseID) -> Store? { all[id] }

    func identity(of id: DatabaseID) -> StoreIdentity? { open[id]?.identity }

    var held: [DatabaseID: HeldDatabase] {
        var held: [DatabaseID: HeldDatabase] = [:]
        for id in [.default, .system] + open.keys {
            var database = HeldDatabase(name: "db\(id.rawValue)")
            database.storeID = all[id]?.storeID ?? .none
            database.position = all[id]?.applied ?? .zero
            database.orderedAt = all[id]?.appliedWallClockMilliseconds ?? 0
            held[id] = database
        }
        return held
    }

    func append(_ records: [LogRecord], to id: DatabaseID) throws {
        let before = catalog
        try all[id]?.take(records)
        check(id)
        if id == .system, catalog != before { reconcile() }
    }

    func installCopy(of id: DatabaseID, keepsFormer: Bool) throws {
        let former = all.removeValue(forKey: id)
        let served = former?.applied
        former?.close()
        let aside = keepsFormer ? "\(machine.layout.path(of: id)).before-copy-\(world.wallClock)" : nil
        try machine.directory(of: id).install(keepingAs: aside)
        try openStore(of: id)
        world.count(former == nil ? "first copies" : keepsFormer ? "stores set aside" : "later copies")
        process.note("db\(id.rawValue) serves a copy at \(all[id]?.applied ?? .zero), aside: \(keepsFormer)")
        if let served, let copy = all[id]?.applied, Timeline(of: copy) <= Timeline(of: served),
            copy.transactionID < served.transactionID
        {
            world.report("\(machine.name) goes back in \(id) from \(served) to \(copy)")
        }
        if id == .system { reconcile() }
    }

    private func openStore(of id: DatabaseID) throws(GraphError) {
        all[id] = try machine.openStore(of: id, machine.options(of: id))
        check(id)
    }

    private func check(_ id: DatabaseID) {
        guard let store = all[id], !world.history.has(store) else { return }
        world.report("the standby \(machine.name) serves \(id) at \(store.applied), which no primary has committed")
    }

    private func reconcile() {
        // To close, to set files aside, to open, and to find nothing more.
        for _ in 0..<4 {
            var state = SiteState(catalog, at: .zero, layout: machine.layout, now: now, wallClock: world.wallClock)
            state.mayChangeCatalog = false
            state.isStandby = true
            for id in open.keys { open[id]?.hasStore = all[id] != nil }
            state.open = open
            _ = machine.files.complete(&state)
            var reconciler = reconciler
            let result = runPass(of: &reconciler, on: state, .all)
            self.reconciler = reconciler
            if let error = result.error ?? reconciler.errors.values.first {
                world.report("\(machine.name) cannot reconcile: \(error)")
            }
            if !result.plan.hasMore { return }
        }
    }

    func perform(_ action: ReconcilerAction) throws(GraphError) {
        switch action {
        case .close(let id, _):
            open[id] = nil
            all.removeValue(forKey: id)?.close()
        case .open(let entry):
            try openStore(of: entry.id)
            open[entry.id] = OpenDatabase(entry, openedAt: now)
            open[entry.id]?.startedAt = now
        case .offer(let entry): open[entry.id]?.isOffered = true
        case .note(_, let line): process.note(line)
        default: try machine.files.perform(action) { process.note($1) }
        }
    }
}
