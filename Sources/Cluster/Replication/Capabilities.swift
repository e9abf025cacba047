internal import Coordination
internal import GraphModel
internal import Storage

/// Knows which members understand chunks, lock batches and commit tags, and which are busy with a large transaction.
///
/// These change nothing that is stored. So two members agree on them without a new cluster version, and an upgrade can be
/// undone. A member announces itself regularly, and is forgotten when its connection breaks.
final class Capabilities {
    private unowned let engine: MemberEngine
    /// With the addresses at which they have announced it.
    private var capable: [MemberID: String] = [:]
    private var announcedAt: Instant?
    /// The master, and since when this member hears it without an announcement.
    private var silentMaster: (member: MemberID, since: Instant)?
    private(set) var clock = TimeoutClock()

    init(_ engine: MemberEngine) { self.engine = engine }

    private var isEnabled: Bool {
        engine.options.announcesCapabilities && engine.options.member.protocolVersion >= 4
            && engine.core.clusterVersion >= 2
    }

    func includes(_ member: MemberID) -> Bool { capable[member] != nil }
    func forget(_ member: MemberID) { capable[member] = nil }

    /// Whether the master is of an earlier release. A later one would have announced itself by now.
    func hasOldMaster(now: Instant) -> Bool {
        silentMaster.map { now >= $0.since + Milliseconds(5 * engine.options.heartbeatInterval.rawValue) } ?? false
    }

    func accept(isBusy: Bool, from member: MemberID, _ now: Instant) {
        guard isEnabled, let address = engine.core.register?.member(member)?.address else { return }
        if capable.updateValue(address, forKey: member) == nil { engine.send(.capabilities(isBusy: false), to: member) }
        if isBusy { clock.pause(now: now, engine.options) }
    }

    func tick(_ now: Instant) {
        let master = engine.core.knownMaster(now: now).flatMap { includes($0) || engine.core.isMaster ? nil : $0 }
        if master != silentMaster?.member { silentMaster = master.map { ($0, now) } }
        let isWriting = engine.background.hasBacklog && engine.store.map { $0.durable < $0.last } ?? false
        let isWorking = engine.background.jobCount > 0 || isWriting || engine.bulk.isMoving(now: now)
        let isBusy = clock.observe(isWorking: isWorking, now: now, engine.options)
        if isBusy { clock.pause(now: now, engine.options) }
        guard announcedAt.map({ now >= $0 + engine.options.heartbeatInterval }) ?? true else { return }
        announcedAt = now
        for member in engine.core.register?.members ?? [] where member.id != engine.options.member.id {
            let profile = engine.core.placement[engine.options.member.id]
            if isEnabled || profile != MemberProfile() { engine.send(.profile(profile), to: member.id) }
            guard isEnabled else { continue }
            if capable[member.id] != member.address { forget(member.id) }
            engine.send(.capabilities(isBusy: isBusy), to: member.id)
        }
    }
}
