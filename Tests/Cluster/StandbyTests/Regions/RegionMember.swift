import Coordination
import FileSystem
import GraphModel
import Replication
import Standby
import Storage

/// A process of the side that takes writes. It plays the part of `MemberGroup`.
final class RegionMember: RegionServer {
    private static let beatInterval: Milliseconds = 100
    private static let syncInterval: Milliseconds = 1000

    let process: RegionProcess
    let options: ReplicationOptions
    let home: RegionReplica
    let system: RegionReplica
    private(set) var conditions = ServerConditions()
    private(set) var catalogLease: CatalogLease
    private(set) var heardAt: [MemberID: Instant] = [:]
    private(set) lazy var site = RegionSite(of: self)
    private lazy var sideChange = RegionStepDown(of: self)
    private let watch: SharedRestWatch
    private var lastPresences: [MemberID: Presence] = [:]

    init(in process: RegionProcess) throws {
        self.process = process
        let machine = process.machine
        var own = ClusterRegister.Member(id: machine.id, address: machine.address, backupAddress: machine.backupAddress)
        own.protocolVersion = UInt16(ReplicationMessage.protocolVersion)
        var options = ReplicationOptions(member: own, clusterName: machine.clusterName)
        options.epochBeforeFounding = machine.record?.timeline?.baseEpoch ?? .zero
        options.areFoundersNamed = process.hasChangedSides
        self.options = options
        catalogLease = CatalogLease(leaseTime: options.leaseTime, isNewProcess: true)
        watch = SharedRestWatch(RestWatch(leaseTime: options.leaseTime))
        home = try RegionReplica(options, in: process)
        options.serve(.system, mayBeginEmpty: false)
        system = try RegionReplica(options, in: process)
        try home.start(nil)
        process.every(Self.beatInterval) { [unowned self] in beat() }
        process.every(Self.syncInterval) { [unowned self] in syncPositions() }
        site.begin()
        sideChange.watchFormerPrimary()
    }

    private var now: Instant { process.now }
    private var machine: RegionMachine { process.machine }

    /// All but the default one.
    var others: [RegionReplica] { [system] + site.replicas }
    var members: [ClusterRegister.Member] { home.engine?.core.register?.members ?? [] }
    var catalog: Catalog { system.store.map(Catalog.init(of:)) ?? Catalog() }

    /// Of each process that has been heard within a lease, this one too.
    var presences: [MemberID: Presence] {
        lastPresences.filter { id, _ in heardAt[id].map { now < $0 + options.leaseTime } ?? false }
    }

    func replica(of id: DatabaseID) -> RegionReplica? { id == .default ? home : others.first { $0.id == id } }

    func start(_ replica: RegionReplica) throws(GraphError) {
        updateConditions()
        try replica.start(watch)
        replica.engine?.adopt(conditions)
        replica.engine?.noteCatalogLease(until: catalogLease.end)
    }

    func close(_ replica: RegionReplica) {
        replica.close()
        watch.withLock { $0.forget(replica.id) }
    }

    /// The master as the replica knows it, or as the presences confirm it while it rests.
    func master(of replica: RegionReplica) -> MemberID? {
        guard let engine = replica.engine else { return nil }
        guard engine.core.isResting else { return engine.core.knownMaster(now: now) }
        let confirmedAt = watch.withLock { $0.confirmation(of: replica.id, now: now) } ?? now
        return now < confirmedAt + options.leaseTime ? engine.core.register?.master : nil
    }

    private func isInTouch(_ replica: RegionReplica) -> Bool {
        guard let engine = replica.engine, replica.hasJoined, master(of: replica) != nil else { return false }
        return engine.core.isResting || engine.core.obstacle(now: now)?.isLossOfTouch != true
    }

    /// Makes durable how far each database has acknowledged and applied.
    func syncPositions() {
        process.attempt { for replica in [home] + others { try replica.engine?.syncAcknowledged() } }
    }

    // MARK: Beats

    private func beat() {
        guard system.engine != nil else { return }
        let membership = conditions.membership
        updateConditions()
        tell()
        let due = watch.withLock { $0.due(now: now) }
        for replica in others {
            replica.engine?.adopt(conditions)
            replica.engine?.noteCatalogLease(until: catalogLease.end)
            let isDue = due.slaves.contains(replica.id) || due.masters.contains(replica.id)
            if isDue || membership != conditions.membership { replica.engine?.wake(now: now) }
        }
    }

    private func updateConditions() {
        guard let engine = home.engine else { return }
        conditions = ServerConditions()
        for member in members { conditions.membership.profiles[member.id] = engine.core.placement[member.id] }
        conditions.membership.electable = members.map(\.id)
        conditions.clusterVersion = engine.core.clusterVersion
        conditions.absent = engine.core.silentMembers(now: now)
        conditions.isReadOnly = engine.core.modes.isReadOnly
        conditions.knowsCatalog = isInTouch(system)
        let applied = system.store?.applied
        let hasAll = system.engine.map {
            $0.core.hasMastersLog && $0.core.commitPoint <= applied?.transactionID ?? .zero
        }
        let isCurrent = hasAll == true && site.confirmedPosition == applied
        catalogLease.note(isInTouch: conditions.knowsCatalog, isCurrent: isCurrent, now: now)
    }

    private func tell() {
        var presence = Presence(of: machine.id)
        presence.catalogTransaction = site.announcedTransaction
        presence.isReadOnly = conditions.isReadOnly
        for replica in others {
            guard let engine = replica.engine else { continue }
            var report = Presence.Report()
            report.restingAt = watch.withLock { $0.position(of: replica.id) }
            report.isServing = replica.hasJoined && engine.store != nil && site.serves(replica.id)
            report.isMaster = engine.core.isMaster
            report.isCopying = engine.core.isCopyingStore || engine.store == nil
            let mayCommit = engine.core.isMaster && (!engine.refusesWrites || engine.hasOrders)
            report.hasOrders = mayCommit && report.restingAt == nil
            presence.reports[replica.id] = report
        }
        lastPresences[machine.id] = presence
        heardAt[machine.id] = now
        for peer in members where peer.id != machine.id {
            process.world.send(presence.encode(), from: machine, to: peer.address)
        }
    }

    // MARK: RegionServer

    private var offered: [RegionReplica] { [home, system] + site.replicas.filter { site.isOffered($0.id) } }

    var asSource: ModelMember {
        var source = ModelMember([:])
        source.now = now
        source.hasSimulatedClock = true
        source.profile.storeID = home.engine?.store?.storeID ?? home.engine?.core.register?.storeID ?? .none
        for replica in offered {
            guard let store = replica.store else { continue }
            let applied = store.applied.transactionID
            var database = SourceDatabase(store)
            database.lagTransactions =
                max(replica.engine?.core.commitPoint ?? .zero, applied).rawValue - applied.rawValue
            database.age = isInTouch(replica) ? 0 : nil
            source.databases[replica.id] = database
        }
        let users = isInTouch(system) ? system.store?.applied.transactionID : nil
        source.users = users.map { .inSystem($0, asOf: now) } ?? .unknown
        return source
    }

    var view: SwitchMember {
        var view = SwitchMember(name: machine.name, address: machine.address)
        view.answers = true
        view.isInCluster = true
        view.isMaster = home.engine?.core.claimEnd(now: now) != nil
        view.isReadOnly = home.engine?.core.modes.isReadOnly == true
        return view
    }

    /// Whether its status says that it can be read, and that each database has a master.
    var seesAllMasters: Bool {
        let online = [.system] + catalog.entries.filter { $0.state == .online }.map(\.id)
        let presences = presences.values
        let hasMasters = online.allSatisfy { id in presences.contains { $0.reports[id]?.isMaster == true } }
        return home.hasJoined && home.store != nil && master(of: home) != nil && hasMasters
    }

    var listed: [String] { members.map(\.address) }

    func store(of database: DatabaseID) -> Store? { replica(of: database)?.store }

    func receive(_ frame: [UInt8]) {
        if Presence.isMarked(frame), let presence = try? Presence(decoding: frame) {
            watch.withLock { $0.received(presence, now: now) }
            lastPresences[presence.sender] = presence
            heardAt[presence.sender] = now
        } else if let decoded = try? DatabaseFrame(decoding: frame) {
            if case .registerReply(let reply) = decoded.content, decoded.database == StandbyRegister.id {
                sideChange.receive(reply)
            }
            replica(of: decoded.database)?.engine?.receive(decoded.content, now: now)
        }
    }

    func linkDown(_ address: String) {
        if let peer = members.first(where: { $0.address == address }) {
            watch.withLock { $0.linkBroke(to: peer.id, now: now) }
        }
        for replica in [home] + others { replica.engine?.linkDown(address: address, now: now) }
    }

    func connectionRefused(_ address: String) {
        for replica in [home] + others { replica.engine?.connectionRefused(address: address, now: now) }
    }

    func take(_ supersession: Supersession) { sideChange.take(supersession) }

    func carryOut(_ request: SwitchRequest, done: @escaping (GraphError?) -> Void) throws(GraphError) {
        switch request {
        case .checkStepDown(let succession):
            try sideChange.check(succession)
            done(nil)
        case .stopWrites: sideChange.setReadOnly(true, done: done)
        case .confirm(let positions):
            try confirm(positions)
            done(nil)
        case .stepDown(let succession):
            try sideChange.check(succession)
            sideChange.stepDown(for: succession, done: done)
        case .giveWay, .promote: throw GraphError(.invalidRequest, "this server is no standby")
        }
    }

    private func confirm(_ positions: FinalPositions) throws(GraphError) {
        let replicas = Dictionary(uniqueKeysWithValues: ([home] + others).map { ($0.id, $0) })
        try positions.require(replicas.compactMapValues { $0.store?.applied.transactionID })
        if process.world.shape.brokenRule != .confirmsWithoutSync { syncPositions() }
    }

    func endReadOnlyMode(done: @escaping (GraphError?) -> Void) { sideChange.setReadOnly(false, done: done) }

    /// Whether a later timeline has stopped its clients' writes.
    var isSuperseded: Bool { sideChange.isSuperseded }

    func settle() {
        home.settle()
        if system.engine == nil, home.hasJoined { process.attempt { try start(system) } }
        for replica in others { replica.settle() }
        if home.engine?.core.modes.hasSteppedDown == true { sideChange.followCluster() }
    }

    func close() { for replica in [home] + others { replica.close() } }
}
