public import GraphModel
public import Storage

/// Comparing the members' graphs: what this member has worked out, and, on the master, what it has heard.
struct GraphComparisons {
    struct Running {
        var comparison: GraphComparison
        let beganAt: Instant
        var askedAt: Instant
    }

    /// The latest checksums of this member, for a master that asks again.
    var own: [(position: LogPosition, checksum: GraphChecksum)] = []
    static let ownCountMaximum = 4
    /// What the store had applied when it was opened. No checksum is computed for entries up to there.
    var openedAt = TransactionID.zero
    /// Set from the moment this member learns that its graph is not the majority's, until a copy has replaced its store.
    var divergence: GraphError?
    var running: Running?
    /// The last one that ended here.
    var latest: GraphComparison?
    /// When the master begins the next one by itself.
    var dueAt: Instant?
    /// Time between two questions to whoever has not answered.
    static let askInterval: Milliseconds = 1000

    /// The time until the next comparison; nil for never. One that found a difference is soon repeated: that tells the
    /// member again if the message was lost, or ends the alert.
    func pause(_ interval: Milliseconds) -> Milliseconds? {
        let usual = interval > 0 ? interval : nil
        guard let latest, !latest.differing.isEmpty else { return usual }
        let soon = Milliseconds(max(60_000, 10 * (latest.duration?.rawValue ?? 0)))
        return min(usual ?? soon, soon)
    }
}

extension MemberEngine {
    /// The comparison that goes on, else the last one that this member made as a master.
    public var graphComparison: GraphComparison? { comparisons.running?.comparison ?? comparisons.latest }

    /// Has all members say what their graphs come to; only the master can. Returns where in the log, of the one that goes on
    /// already if there is one.
    public func compareGraphs(now: Instant) throws(GraphError) -> LogPosition {
        if let running = comparisons.running { return running.comparison.position }
        if let refusal = core.refusalOfOrders(now: now) { throw refusal }
        guard let store, let epoch = core.masterEpoch, let register = core.register, var sequencer else {
            throw GraphError(.noMaster, "this member is not the master: ask the master to compare graphs")
        }
        guard core.clusterVersion >= 2 else {
            throw GraphError(
                .unavailable, "not all members speak version 2 of the protocol yet: graphs cannot be compared")
        }
        let time = host.entryTimestamp()
        let record = sequencer.graphComparison(epoch, commitPoint: core.commitPoint, wallClockMilliseconds: time)
        try store.append([record])
        self.sequencer = sequencer
        comparisons.running = .init(
            comparison: GraphComparison(
                position: record.position, startedAt: time, members: register.members.map(\.id),
                master: options.member.id),
            beganAt: now, askedAt: now)
        return record.position
    }

    /// The same, after the validation of a large transaction if one is under way.
    package func compareGraphs(now: Instant, done: @escaping (Result<LogPosition, GraphError>) -> Void) {
        background.whenSequencerIsFree(now) { [unowned self] now in
            done(Result { () throws(GraphError) in try compareGraphs(now: now) })
        }
    }

    /// This member has worked out what its graph comes to at an entry that asked for it.
    public func graphSummed(_ position: LogPosition, _ checksum: GraphChecksum, now: Instant) {
        if comparisons.own.count == GraphComparisons.ownCountMaximum { comparisons.own.removeFirst() }
        comparisons.own.append((position, checksum))
        if core.isMaster { return noteGraph(position, checksum, of: options.member.id, now) }
        if let master = core.followed { send(.graphChecksum(position, checksum), to: master) }
    }

    func noteGraph(_ position: LogPosition, _ checksum: GraphChecksum, of member: MemberID, _ now: Instant) {
        if member == core.followed { return compareWithMajority(position, checksum) }
        guard comparisons.running?.comparison.position == position else { return }
        comparisons.running?.comparison.note(checksum, of: member)
        endComparisonIfDone(now)
    }

    func answerGraphQuestion(_ position: LogPosition, from sender: MemberID) {
        if let known = comparisons.own.last(where: { $0.position == position }) {
            send(.graphChecksum(position, known.checksum), to: sender)
        } else if store == nil || store?.foundDamage != nil || position.transactionID <= comparisons.openedAt {
            send(.graphChecksumFailed(position), to: sender)
        }
    }

    func noteFailedChecksum(_ position: LogPosition, of member: MemberID) {
        guard let comparison = comparisons.running?.comparison, comparison.position == position,
            comparison.missing.contains(member)
        else { return }
        comparisons.running?.comparison.failed.insert(member)
    }

    /// A graph that is not the majority's counts as damaged: the member stops serving it, and copies the master's store.
    private func compareWithMajority(_ position: LogPosition, _ majority: GraphChecksum) {
        guard position.transactionID > comparisons.openedAt, comparisons.divergence == nil,
            let own = comparisons.own.last(where: { $0.position == position }), own.checksum != majority
        else { return }
        let error = GraphError(
            .corrupt,
            "GRAPHS DIFFER at \(position.transactionID): this member has checksum \(own.checksum), the majority \(majority). It serves no queries until it has copied the store"
        )
        host.note(.error, error.message)
        comparisons.divergence = error
        store?.markDamaged(error)
    }

    /// Who is silent is not waited for, nor is anybody for ever.
    private func endComparisonIfDone(_ now: Instant) {
        guard let running = comparisons.running else { return }
        let time = now.milliseconds(since: running.beganAt)
        let peers = core.peerStatus
        let awaited = running.comparison.missing.filter { member in
            if running.comparison.failed.contains(member) { return false }
            if member == options.member.id { return true }
            let heardAt = max(peers[member]?.lastContact ?? running.beganAt, running.beganAt)
            return now.milliseconds(since: heardAt) < options.syncTimeout
        }
        // A damaged master is about to hand over.
        let isDamaged = store?.foundDamage != nil
        guard awaited.isEmpty || isDamaged || time >= options.comparisonTimeout else { return }
        var comparison = running.comparison
        if isDamaged { comparison.failed.insert(options.member.id) }
        comparison.finish(after: time)
        comparisons.running = nil
        comparisons.latest = comparison
        comparisons.dueAt = comparisons.pause(options.comparisonInterval).map { now + $0 }
        host.note(comparison.differing.isEmpty ? .info : .error, comparison.summary)
        guard let majority = comparison.majority else { return }
        compareWithMajority(comparison.position, majority)
        for member in comparison.differing where member != options.member.id {
            send(.graphChecksum(comparison.position, majority), to: member)
        }
    }

    /// Begins what is due, asks again, and gives up.
    func tickComparison(_ now: Instant) {
        guard core.isMaster else {
            comparisons.running = nil
            comparisons.dueAt = nil
            return
        }
        if let running = comparisons.running {
            endComparisonIfDone(now)
            if comparisons.running != nil && now.milliseconds(since: running.askedAt) >= GraphComparisons.askInterval {
                comparisons.running?.askedAt = now
                for member in running.comparison.missing where member != options.member.id {
                    send(.graphChecksumWanted(running.comparison.position), to: member)
                }
            }
            return
        }
        guard let pause = comparisons.pause(options.comparisonInterval) else { return }
        let dueAt = comparisons.dueAt ?? now + pause
        comparisons.dueAt = dueAt
        guard now >= dueAt, core.clusterVersion >= 2, core.refusalOfOrders(now: now) == nil, sequencer != nil else {
            return
        }
        do throws(GraphError) { _ = try compareGraphs(now: now) } catch {
            // The log takes nothing: that has its own consequences.
            comparisons.dueAt = now + pause
        }
    }
}
