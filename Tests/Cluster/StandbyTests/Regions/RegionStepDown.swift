import Coordination
import FileSystem
import GraphModel
import Replication
import Standby
import Storage

/// How a ``RegionMember`` stops writing and becomes a standby, and how it has a former primary do so.
final class RegionStepDown {
    typealias Done = (GraphError?) -> Void

    private static let patience: Milliseconds = 10_000
    private static let resendInterval: Milliseconds = 250
    private static let callInterval: Milliseconds = 1000

    private unowned let member: RegionMember
    /// The reads of the standby's register that are under way, by the ids of their requests.
    private var reads: [UInt64: (StandbyRegister) -> Void] = [:]
    private var isFollowingCluster = false
    private var isGivingWay = false
    private(set) var isSuperseded = false

    init(of member: RegionMember) { self.member = member }

    private var process: RegionProcess { member.process }
    private var machine: RegionMachine { process.machine }
    private var world: RegionWorld { process.world }
    private var hasSteppedDown: Bool { member.home.engine?.core.modes.hasSteppedDown == true }

    // MARK: Modes

    private func change(_ change: ClusterModes.Change, done: @escaping Done) {
        let refusal = GraphError(.noMaster, "this member is not the master")
        guard let engine = member.home.engine, engine.core.isMaster else { return done(refusal) }
        engine.change(change, now: process.now)
        let outcome = { [process] () -> Result<Void, GraphError>? in
            guard let modes = engine.modesInForce(now: process.now) else {
                return engine.core.isMaster ? nil : .failure(refusal)
            }
            var changed = modes
            changed.apply(change)
            return changed == modes ? .success(()) : nil
        }
        process.wait(Self.patience, for: outcome, then: done)
    }

    func setReadOnly(_ isOn: Bool, done: @escaping Done) {
        change(.readOnly(isOn)) { [self] error in
            if let error { return done(error) }
            let outcome = { self.confirmation.confirms(isReadOnly: isOn) ? Result<Void, GraphError>.success(()) : nil }
            process.wait(Self.patience, for: outcome, then: done)
        }
    }

    private var confirmation: ReadOnlyConfirmation {
        let presences = member.presences
        var confirmation = ReadOnlyConfirmation(at: machine.id, presences)
        confirmation.masters = member.others.compactMap(member.master)
        let silenceMinimum = member.catalogLease.silenceMinimum
        let startedAt = member.home.engine?.core.startedAt ?? process.now
        let mayHaveOldCatalog = member.members.contains {
            presences[$0.id] == nil && process.now < (member.heardAt[$0.id] ?? startedAt) + silenceMinimum
        }
        confirmation.mayHaveUnknownMaster = member.catalog.hasAllocations && mayHaveOldCatalog
        return confirmation
    }

    // MARK: The standby's register

    func receive(_ reply: RegisterReply) {
        guard case .value(let value) = reply.outcome else { return }
        reads.removeValue(forKey: reply.id)?(StandbyRegister(value))
    }

    /// nil if no coordinator has answered by the deadline.
    private func read(until deadline: Instant, then take: @escaping (StandbyRegister?) -> Void) {
        guard process.now < deadline else { return take(nil) }
        let id = world.random.next()
        reads[id] = take
        process.ask(RegisterRequest(id: id, operation: .read), about: StandbyRegister.id, at: machine.coordinators)
        process.later(Self.resendInterval) { [self] in
            if reads.removeValue(forKey: id) != nil { read(until: deadline, then: take) }
        }
    }

    private func record(_ succession: Succession, as drawn: StandbyID, until deadline: Instant, done: @escaping Done) {
        read(until: deadline) { [self] register in
            guard let register else { return done(GraphError(.unavailable, "the coordinators do not answer")) }
            if register.standbyID == drawn { return done(nil) }
            do throws(GraphError) {
                let next = try register.steppingDown(
                    succession, as: drawn, ofCluster: machine.clusterName, member.members, leader: machine.id
                ).stored
                let write = RegisterRequest(id: 0, operation: .compareAndSet(expected: next.revision, next))
                process.ask(write, about: StandbyRegister.id, at: machine.coordinators)
            } catch {
                return done(error)
            }
            process.later(world.draw(upTo: 20)) { [self] in record(succession, as: drawn, until: deadline, done: done) }
        }
    }

    // MARK: Stepping down

    func check(_ succession: Succession) throws(GraphError) {
        try member.catalog.requireAllOnline()
        let answering = succession.addresses.compactMap(world.machine).filter { world.connects(machine, $0) }
        guard answering.contains(where: { $0.answering?.asSource.profile.standbyID == succession.successor }) else {
            throw GraphError(.invalidRequest, "this server could not follow the standby")
        }
    }

    func stepDown(for succession: Succession, done: @escaping Done) {
        if hasSteppedDown { return done(nil) }
        guard member.home.engine?.modesInForce(now: process.now)?.isReadOnly == true else {
            return done(GraphError(.unavailable, "only the master of a read-only cluster can have it step down"))
        }
        record(succession, as: StandbyID(world.random.next() | 1), until: process.now + Self.patience) { [self] error in
            if let error { return done(error) }
            change(.stepDown) { [self] in done(hasSteppedDown ? nil : $0) }
        }
    }

    /// For a member that has learnt that its cluster has stepped down.
    func followCluster() {
        if exchange(&isFollowingCluster, with: true) { return }
        read(until: process.now + Self.patience) { [self] register in
            guard let succession = register?.succession else {
                return process.later(Self.callInterval) { [self] in isFollowingCluster = false }
            }
            process.attempt {
                var record = try machine.newRecord()
                record.stepDown(for: succession, isMember: true, configured: machine.configuredPrimary)
                try machine.write(record)
            }
            process.later(world.draw(upTo: 30)) { [machine] in machine.restart() }
        }
    }

    // MARK: After a disaster

    func take(_ supersession: Supersession) {
        guard let store = member.home.store, supersession.concerns(store.storeID, at: store.applied) else { return }
        isSuperseded = true
        guard member.home.engine?.core.isMaster == true, !hasSteppedDown, !isGivingWay else { return }
        isGivingWay = true
        world.count("fencings")
        change(.readOnly(true)) { [self] error in
            guard error == nil else { return isGivingWay = false }
            stepDown(for: supersession.succession) { [self] _ in isGivingWay = false }
        }
    }

    func watchFormerPrimary() {
        guard machine.record?.timelineToTell != nil else { return }
        process.every(Self.callInterval) { [self] in
            for address in machine.record?.addresses(configured: machine.configuredPrimary) ?? [] { call(address) }
        }
    }

    private func call(_ address: String) {
        guard !isFollowingCluster, var record = machine.record, let timeline = record.timelineToTell,
            let store = member.home.store, let former = world.machine(at: address), world.connects(machine, former),
            let profile = former.answering?.asSource.profile, let called = former.process
        else { return }
        let addresses = member.members.map(\.backupAddress)
        switch FencingStep(meeting: profile, by: timeline, of: store.storeID, at: store.applied, addresses: addresses) {
        case .wait: break
        case .tell(let supersession): called.later(world.shape.distance) { called.server?.take(supersession) }
        case .end:
            record.isFormerPrimaryFenced = true
            process.attempt { try machine.write(record) }
        }
    }
}
