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
    private var pingedAt: Instant?
    /// The master, if it has not announced itself since its connection broke.
    private var unconfirmedMaster: MemberID?
    /// The master, and since when this member hears it without an announcement.
    private var silentMaster: (member: MemberID, since: Instant)?
    private(set) var clock = TimeoutClock()
    /// When a member that commits here wait for last said that it is busy.
    private var othersBusyAt: Instant?
    /// Where the log's disk stands, and until when the write from there may take.
    private var write: (after: TransactionID, dueAt: Instant)?

    /// A disk that takes a large write more slowly, in bytes a second, counts as standing still.
    private static let writeRateMinimum: UInt64 = 1 << 20

    init(_ engine: MemberEngine) { self.engine = engine }

    var isEnabled: Bool {
        engine.options.announcesCapabilities && engine.options.member.protocolVersion >= 4
            && engine.core.clusterVersion >= 2
    }

    func includes(_ member: MemberID) -> Bool { capable[member] != nil }
    /// Every release that speaks this version of the protocol understands commit tags.
    private static let versionWithTags: UInt16 = 5

    /// A member that has just started may forward a commit before it has its master's announcement.
    func understandsTags(_ master: MemberID) -> Bool {
        includes(master) || isEnabled && engine.core.clusterVersion >= Self.versionWithTags
    }

    private func forget(_ member: MemberID) { capable[member] = nil }

    /// The member may come back as another release. But a master that goes on in its epoch is the same process.
    func linkBroke(to member: MemberID) {
        if engine.core.followed == member { unconfirmedMaster = member } else { forget(member) }
    }

    func masterChanged() { unconfirmedMaster.take().map(forget) }

    /// Whether the master is of an earlier release. A later one would have announced itself by now.
    func hasOldMaster(now: Instant) -> Bool {
        silentMaster.map { now >= $0.since + Milliseconds(5 * engine.options.heartbeatInterval.rawValue) } ?? false
    }

    func accept(isBusy: Bool, from member: MemberID, _ now: Instant) {
        guard isEnabled, let address = engine.core.register?.member(member)?.address else { return }
        if unconfirmedMaster == member { unconfirmedMaster = nil }
        if capable.updateValue(address, forKey: member) == nil { engine.send(.capabilities(isBusy: false), to: member) }
        guard isBusy, engine.core.waits(for: member) else { return }
        othersBusyAt = now
        clock.pause(now: now, engine.options)
    }

    /// Whether the log is writing large entries. A sync shows no progress before its end, so their size bounds its time.
    private func isWritingLarge(_ now: Instant) -> Bool {
        guard engine.background.hasBacklog, let store = engine.store, case let durable = store.durable,
            durable < store.last
        else {
            write = nil
            return false
        }
        if write?.after != durable.transactionID {
            let writeTime = Milliseconds(UInt64(store.unappliedByteCount) * 1000 / Self.writeRateMinimum)
            write = (durable.transactionID, now + engine.options.writeTimeout + writeTime)
        }
        return write.map { now < $0.dueAt } ?? false
    }

    func tick(_ now: Instant) {
        let master = engine.core.knownMaster(now: now).flatMap { includes($0) || engine.core.isMaster ? nil : $0 }
        if master != silentMaster?.member { silentMaster = master.map { ($0, now) } }
        let isSending = engine.bulk.isMoving(now: now) { engine.core.waits(for: $0) }
        let isWorking = isWritingLarge(now) || isSending || engine.background.jobCount > 0 || engine.staging.isWorking
        let isBusy = clock.observe(isWorking: isWorking, now: now, engine.options)
        if isBusy { clock.pause(now: now, engine.options) }
        let interval = max(engine.options.heartbeatInterval, engine.core.beatInterval(now))
        guard announcedAt.map({ now >= $0 + interval }) ?? true else { return }
        announcedAt = now
        // The commits of slaves wait for whatever their master waits for.
        let isWaiting = othersBusyAt.map { now < $0 + interval * 3 } ?? false
        let announcesBusy = isBusy || isWaiting && engine.core.isMaster
        let vitals = engine.core.vitals(now: now)
        for member in engine.core.register?.members ?? [] where member.id != engine.options.member.id {
            let profile = engine.core.placement[engine.options.member.id]
            if engine.options.announcesCapabilities || profile != MemberProfile() {
                engine.send(.profile(profile), to: member.id)
            }
            guard isEnabled else { continue }
            if capable[member.id] != member.address { forget(member.id) }
            engine.send(.capabilities(isBusy: announcesBusy), to: member.id)
            if engine.core.isMaster || engine.core.followed == member.id { engine.send(.vitals(vitals), to: member.id) }
        }
        // Without the register it knows only its master, which then tells it of the cluster's modes.
        if isEnabled, engine.core.register == nil, let master = engine.core.followed {
            engine.send(.vitals(vitals), to: master)
        }
        ping(now)
    }

    /// Measures the links within the sync set, and exchanges watermarks with all members, twice in a lease.
    private func ping(_ now: Instant) {
        guard isEnabled, pingedAt.map({ now >= $0 + engine.options.leaseTime / 2 }) ?? true else { return }
        pingedAt = now
        for member in engine.core.register?.syncSet ?? [] where member != engine.options.member.id {
            engine.send(.ping(sentAt: now), to: member)
        }
        for member in engine.core.register?.members ?? [] where member.id != engine.options.member.id {
            engine.watermarks.send(to: member.id)
        }
    }
}
