import Coordination
import Database
import FileSystem
import GraphModel
import Reconciliation
import Replication
import Standby
import Storage

/// A process of the side that follows. It plays the parts of `FollowerLoop` and `GroupDriver`.
final class RegionStandby: RegionServer {
    private struct Dialling {
        var link: RegionLink?
        var dueAt = Instant(nanoseconds: 0)
        var pause: Milliseconds = 100
    }

    private static let roundInterval: Milliseconds = 25
    private static let requestTime: Milliseconds = 8000
    private static let promotionTime: Milliseconds = 40_000

    private(set) var status = FollowerStatus()
    private let process: RegionProcess
    private let stores: RegionStandbyStores
    private var record: StandbyRecord
    private var follower: Follower
    private var group: StandbyGroup
    private var sources: [Int: Dialling] = [:]

    init(_ record: StandbyRecord, in process: RegionProcess) throws {
        self.record = record
        self.process = process
        let machine = process.machine
        if let succession = record.succession {
            let afterDisaster = succession.timeline != nil && machine.world.shape.brokenRule != .cutsLogsAfterDisaster
            try MemberRemains(beside: machine.layout.location, machine.disk, machine.options(of: .default))
                .settle(afterDisaster: afterDisaster, note: process.note)
        }
        stores = try RegionStandbyStores(in: process)
        var options = Follower.Options(
            name: machine.clusterName, addresses: record.addresses(configured: machine.configuredPrimary),
            protocolVersion: UInt16(ReplicationMessage.protocolVersion))
        options.memberID = machine.id
        follower = Follower(options, unproven: record.unproven)
        group = StandbyGroup(
            machine.id, clusterName: machine.clusterName, coordinators: machine.coordinators,
            seed: machine.world.random.next(), now: process.now)
        plan()
        process.every(Self.roundInterval) { [unowned self] in round() }
    }

    private var now: Instant { process.now }
    private var machine: RegionMachine { process.machine }
    private var world: RegionWorld { process.world }

    private func round() {
        if record.isPromoted { return }
        process.attempt { for source in sources.keys.sorted() { try read(source) } }
        plan()
    }

    private func plan() {
        follower.choose(group.sources)
        act { status = follower.plan(stores.held, now: now, wallClock: world.wallClock, into: &$0) }
        keepLinks()
        let own = ClusterRegister.Member(id: machine.id, address: machine.address, backupAddress: machine.backupAddress)
        actInGroup { $0.plan(as: own, status, databases: stores.databases, now: now, into: &$1) }
        status.take(group)
    }

    // MARK: Links

    private func keepLinks() {
        let wanted = follower.links
        for source in sources.keys.sorted() where !wanted.contains(where: { $0.source == source }) {
            disconnect(source)
            sources[source] = nil
        }
        for link in wanted where sources[link.source]?.link == nil {
            guard now >= sources[link.source, default: Dialling()].dueAt else { continue }
            guard let target = world.machine(at: link.address), world.connects(machine, target),
                target.answering != nil, let server = target.process
            else {
                disconnect(link.source)
                continue
            }
            sources[link.source] = Dialling(link: RegionLink(from: process, to: server))
            follower.connected(to: link.source)
        }
    }

    private func disconnect(_ source: Int) {
        let last = sources[source, default: Dialling()]
        last.link?.hangUp()
        sources[source] = Dialling(dueAt: now + last.pause, pause: min(last.pause * 2, 1000))
        follower.disconnected(from: source, reason: "the link is cut")
    }

    private func read(_ source: Int) throws {
        guard let link = sources[source]?.link else { return }
        guard let messages = try link.read() else { return disconnect(source) }
        for message in messages { act { follower.receive(message, from: source, now: now, into: &$0) } }
    }

    // MARK: Actions

    private func act(_ decide: (inout [FollowerAction]) -> Void) {
        var actions: [FollowerAction] = []
        decide(&actions)
        process.attempt { for action in actions { try perform(action) } }
    }

    private func perform(_ action: FollowerAction) throws {
        switch action {
        case .send(let message, let source): sources[source]?.link?.send(message)
        case .append(let records, let id): try stores.append(records, to: id)
        case .copy(let id, let source):
            let address = follower.links.first { $0.source == source }?.address ?? ""
            let identity = stores.identity(of: id)
            process.later(world.draw(upTo: 400)) { [self] in
                if !record.isPromoted { copy(id, of: identity, from: address) }
            }
        case .install(let id, let keepsFormer):
            guard Store.exists(machine.directory(of: id).copyPath, fileSystem: machine.disk) else {
                return act { follower.failed(id, GraphError(.unavailable, "the copy is gone"), now: now, into: &$0) }
            }
            try stores.installCopy(of: id, keepsFormer: keepsFormer)
            act { follower.installed(id, into: &$0) }
        case .recordUnproven(let ids):
            record.unproven = ids
            try machine.write(record)
        case .note(_, let line): process.note(line)
        }
    }

    private func copy(_ id: DatabaseID, of identity: StoreIdentity?, from address: String) {
        do throws(GraphError) {
            guard stores.identity(of: id) == identity else { throw GraphError(.unavailable, "it was closed") }
            follower.copied(id, upTo: try machine.fetchCopy(of: id, from: address))
        } catch {
            act { follower.failed(id, error, now: now, into: &$0) }
        }
    }

    private func actInGroup(_ decide: (inout StandbyGroup, inout [StandbyGroup.Action]) -> Void) {
        var actions: [StandbyGroup.Action] = []
        decide(&group, &actions)
        for action in actions {
            switch action {
            case .send(let request, let database, let address): process.ask(request, about: database, at: [address])
            case .promote: process.attempt { try promote() }
            case .note(_, let line): process.note(line)
            }
        }
    }

    private func promote() throws {
        if record.isPromoted { return }
        try record.apply(group.register?.timeline.map(SideChange.begin) ?? .promote)
        try machine.write(record)
        process.note("is promoted at \(status.positions.sorted { $0.key < $1.key }.map(\.value.rawValue))")
        act { follower.leave(into: &$0) }
        process.later(20 + world.draw(upTo: 30)) { [machine] in machine.restart() }
    }

    // MARK: RegionServer

    var asSource: ModelMember {
        var source = ModelMember(stores.all)
        source.now = now
        source.hasSimulatedClock = true
        status.complete(&source.profile, now: now)
        source.users = stores[.system].map { .inSystem($0.applied.transactionID, asOf: now) } ?? .unknown
        for (id, store) in stores.all {
            let applied = store.applied.transactionID
            source.databases[id]?.age = status.age(of: id, now: now)
            source.databases[id]?.lagTransactions = max(status.committed(of: id), applied).rawValue - applied.rawValue
        }
        return source
    }

    var view: SwitchMember {
        var following = SwitchMember.Following()
        following.id = status.id
        following.backupAddress = machine.backupAddress
        following.isLeader = status.leader == machine.id
        following.lag = status.lag(at: now)
        following.successor = status.succession?.successor ?? .none
        following.hasGivenWay = status.succession?.isGiven == true
        following.positions = status.positions
        var view = SwitchMember(name: machine.name, address: machine.address)
        view.answers = true
        view.isInCluster = true
        view.isReadOnly = true
        view.following = following
        let problems = status.databases.sorted { $0.key < $1.key }.compactMap(\.value.problem)
        view.problem = group.obstacle ?? (status.isInSwitch ? "a switch is under way" : problems.first)
        return view
    }

    var listed: [String] { group.register?.members.map(\.address) ?? [] }

    func store(of database: DatabaseID) -> Store? { stores[database] }

    func receive(_ frame: [UInt8]) {
        guard let decoded = try? DatabaseFrame(decoding: frame), case .registerReply(let reply) = decoded.content else {
            return
        }
        let addressed = RegisterReply(id: reply.id, outcome: reply.outcome, about: decoded.database)
        actInGroup { $0.receive(addressed, now: now, into: &$1) }
    }

    func take(_ supersession: Supersession) {
        guard let store = stores[.default], supersession.concerns(store.storeID, at: store.applied),
            status.succession?.isGiven == false
        else { return }
        try? request(.yield(to: supersession.timeline)) { _ in }
    }

    func carryOut(_ request: SwitchRequest, done: @escaping (GraphError?) -> Void) throws(GraphError) {
        switch request {
        case .checkStepDown, .stopWrites, .confirm, .stepDown:
            throw GraphError(.invalidRequest, "this is a standby already")
        case .giveWay(let successor):
            try stores.catalog.requireAllOnline()
            try self.request(.give(to: successor), done: done)
        case .promote(let occasion):
            guard let home = stores[.default], stores[.system] != nil else {
                throw GraphError(.invalidRequest, "it has no whole copy yet")
            }
            var status = status
            if world.shape.brokenRule == .forgetsLaterTimeline { status.succession?.timeline = nil }
            let change = try occasion.change(of: status, at: machine.id, in: Timeline(of: home.applied))
            try self.request(change) { [self] error in
                if let error { return done(error) }
                process.wait(Self.promotionTime, for: { self.record.isPromoted ? .success(()) : nil }, then: done)
            }
        }
    }

    private func request(_ change: SideChange, done: @escaping (GraphError?) -> Void) throws(GraphError) {
        try group.request(.side(change), status)
        let outcome = { self.group.outcome(of: .side(change)) }
        process.wait(Self.requestTime, for: outcome) { [self] error in
            group.withdraw(.side(change))
            done(error)
        }
    }

    func linkDown(_ address: String) {}
    func connectionRefused(_ address: String) {}
    func settle() {}
    func close() { for store in stores.all.values { store.close() } }
}
