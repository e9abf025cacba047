import Coordination
import Database
import FileSystem
import GraphModel
import Replication
import Simulation
import Standby
import Storage

/// One database at a member of a primary: the host of its engine.
final class RegionReplica: MemberHost {
    /// So long a member that has been one before waits for a master, until it serves reads without one.
    private static let loneReadDelay: Milliseconds = 5000

    let id: DatabaseID
    /// nil until it takes part in its cluster.
    private(set) var engine: MemberEngine?
    private(set) var hasJoined = false
    private let process: RegionProcess
    private let options: ReplicationOptions
    private let mailbox = Mailbox()
    /// The open store. The engine lets go of it for a copy, and leaves the closing to its host.
    private var current: Store?
    private var isSyncing = false
    private var isClosed = false
    /// Up to here the history knows what this store has applied.
    private var checked: (store: Store, transaction: TransactionID)?

    init(_ options: ReplicationOptions, in process: RegionProcess) throws(GraphError) {
        id = options.database
        self.options = options
        self.process = process
        var storeOptions = storeOptions
        let wasMember =
            machine.disk.exists(statePath) || MemberEngine.hasTraces(hardStatePath: statePath, machine.disk)
        storeOptions.appliesWholeLog = !wasMember
        current = try machine.openStore(of: id, storeOptions)
        if let current { try AppliedPosition.restore(current, hardStatePath: statePath, machine.disk) }
    }

    private var machine: RegionMachine { process.machine }
    private var world: RegionWorld { process.world }
    private var statePath: String { machine.layout.path(of: id) + ".member" }

    private var storeOptions: Store.Options {
        var options = machine.options(of: id)
        options.isClustered = true
        options.appliesWholeLog = false
        return options
    }

    /// nil while it cannot be read.
    var store: Store? { current.flatMap { $0.isBelowReadFloor ? nil : $0 } }

    /// Whether it is master, and takes writes. One that rests would wake for a request.
    var commitsNow: Bool {
        guard let engine, engine.core.isMaster, !engine.refusesWrites else { return false }
        return engine.core.isResting || engine.core.obstacle(now: process.now) == nil
    }

    func start(_ watch: SharedRestWatch?) throws(GraphError) {
        engine = try MemberEngine(
            options: options, coordinators: machine.coordinators, store: current, hardStatePath: statePath,
            fileSystem: machine.disk, seed: world.random.next(), now: process.now, host: self)
        engine?.restWatch = watch
    }

    func close() {
        isClosed = true
        engine?.close()
        current?.flush()
        current.take()?.close()
        engine = nil
    }

    func settle() {
        guard let engine else { return }
        let now = process.now
        if now >= engine.nextTickAt(now: now) { engine.tick(now: now) }
        for work in mailbox.take() { work(engine, now) }
        engine.flush(now: now)
        if !hasJoined { hasJoined = joins(engine) }
        guard let store = engine.store else { return }
        if store.durable != store.last, !isSyncing { beginSync() }
        let known = checked?.store === store ? checked?.transaction : nil
        guard store.applied.transactionID != known else { return }
        world.report(world.history.noteCommitted(in: store, after: known ?? .zero, by: machine.name))
        checked = (store, store.applied.transactionID)
    }

    private func joins(_ engine: MemberEngine) -> Bool {
        if engine.core.lastHeardMasterAt != nil || engine.core.claimEnd(now: process.now) != nil { return true }
        let hasWaited = process.now >= engine.core.startedAt + Self.loneReadDelay
        return engine.store != nil && engine.core.hard.promised > .zero && hasWaited
    }

    private func beginSync() {
        isSyncing = true
        process.later(world.draw(upTo: 3)) { [self] in
            isSyncing = false
            engine?.store?.flush()
            engine?.durable(now: process.now)
        }
    }

    /// A transaction of a client, or of the server. It is left out while the member has no ids for it.
    func commit(
        _ body: (Transaction) throws(GraphError) -> Void,
        done: @escaping @Sendable (Result<TransactionID, GraphError>) -> Void = { _ in }
    ) {
        guard let engine, let store else { return }
        engine.wake(now: process.now)
        let transaction = store.beginWrite(engine.reserve)
        defer { transaction.close() }
        do throws(GraphError) {
            try body(transaction)
            if transaction.hasWrites { engine.commit(try transaction.finish(), now: process.now, done: done) }
        } catch {
            if transaction.missingIDs.nodes > 0 {
                engine.reserveIDs(nodes: 64, relationships: 0, now: process.now) { _ in }
            }
        }
    }

    // MARK: MemberHost

    var resume: @Sendable (@escaping Mailbox.Work) -> Void { mailbox.put }

    func send(_ frame: [UInt8], to address: String) { world.send(frame, from: machine, to: address) }
    func entryTimestamp() -> Int64 { world.wallClock }
    func note(_ level: NoteLevel, _ line: String) { process.note("db\(id.rawValue) \(line)") }
    func impossible(_ what: String) { world.report("\(machine.name), \(id): impossible: \(what)") }
    func offload(_ work: @escaping @Sendable () -> Void) { process.later(world.draw(upTo: 5), work) }

    /// A database that was being created at a disaster begins anew, on another store. After a further disaster, members of one
    /// region may have either. The error tells the operator to move one away.
    func failed(_ error: GraphError) {
        guard error.code == .foreignStore, id >= .firstCreated, world.history.lastTimeline > Timeline(1) else {
            return world.report("\(machine.name), \(id) has failed: \(error)")
        }
        world.count("stores moved by the operator")
        process.later(1) { [self] in
            machine.kill()
            let path = machine.layout.path(of: id)
            process.attempt { try machine.disk.rename(path, to: "\(path).foreign-\(world.wallClock)") }
            for suffix in ["", ".acknowledged", ".applied"] { try? machine.disk.remove(statePath + suffix) }
            world.after(100) { [machine] in machine.start() }
        }
    }

    func waitForDisk(_ work: () throws(FileError) -> Void) throws(FileError) -> Milliseconds {
        try work()
        return 0
    }

    func createStore(_ storeID: StoreID) throws(GraphError) -> Store {
        var options = storeOptions
        options.storeID = storeID
        let store = try Store.open(machine.layout.path(of: id), fileSystem: machine.disk, options: options)
        current = store
        return store
    }

    func startStoreCopy(from member: ClusterRegister.Member, storeID: StoreID, setAside: Bool) {
        current?.flush()
        current.take()?.close()
        process.later(world.draw(upTo: 100)) { [self] in
            if isClosed { return }
            let result = Result { () throws(GraphError) in try install(from: member.address, setAside: setAside) }
            let former = (try? result.get()) == nil ? machine.directory(of: id).openFormer(storeOptions) : nil
            current = (try? result.get()) ?? former
            engine?.storeCopied(result, former: former, now: process.now)
        }
    }

    private func install(from address: String, setAside: Bool) throws(GraphError) -> Store {
        try machine.fetchCopy(of: id, from: address)
        let path = machine.layout.path(of: id)
        try machine.directory(of: id).install(keepingAs: setAside ? "\(path).branched-\(world.wallClock)" : nil)
        if setAside { world.count("branches of members") }
        var options = storeOptions
        options.appliesWholeLog = true
        return try Store.open(path, fileSystem: machine.disk, options: options)
    }
}
