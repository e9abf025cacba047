internal import Coordination
internal import GraphModel
internal import Storage

/// Prepares a master's large commits, one after the other, while small ones go on. See decision 0047.
///
/// 1. Another thread makes the draft of the entry.
/// 2. The draft is *staged*: it travels to the slaves, beside the log. They and the master build its layers.
/// 3. The commit takes the way of any other: locks, the sequencer, the log.
/// 4. A slave that has the draft is shipped only the entry's header.
///
/// None of this decides anything. A slave hands the core an ordinary, verified entry. If it has lost the draft, the message
/// is lost too, and the core ships the entry again: whole, because a header is sent only once.
final class CommitStaging {
    private struct Client {
        let owner: CommitWaiters.Owner
        let proceed: (Submission, Instant) -> Void
    }

    /// The commit in steps 1 and 2.
    private struct Preparation {
        let id: UInt64
        let client: Client
        /// Set once the master has its layers.
        var submission: Submission?
        var transfers: DraftTransfers?
    }

    /// The commit in steps 3 and 4.
    private struct Staged {
        let id: UInt64
        /// Goes when the commit is refused, wherever that happens.
        weak var draft: DraftEntry?
        var holders: Set<MemberID>
        var entry: (transactionID: TransactionID, header: [UInt8])?
    }

    private unowned let engine: MemberEngine
    /// Their clients wait for them, and have reserved their memory.
    private var queue: [(writeSet: [UInt8], client: Client)] = []
    private var preparation: Preparation?
    private var staged: Staged?

    init(_ engine: MemberEngine) { self.engine = engine }

    var isWorking: Bool { preparation != nil }

    /// Whether a write set gains from ``prepare(_:for:then:)``.
    func isWorthPreparing(_ writeSet: [UInt8], _ now: Instant) -> Bool {
        guard writeSet.count > engine.options.bulkByteCount, let store = engine.store else { return false }
        return writeSet.count >= store.options.preparedByteCountMinimum && !engine.hasFailed
            && !engine.core.refusesWrites
            && engine.core.refusalOfOrders(now: now) == nil
    }

    /// Calls `proceed` after step 2. If the mastership ends before, it answers the owner instead.
    func prepare(
        _ writeSet: [UInt8], for owner: CommitWaiters.Owner, then proceed: @escaping (Submission, Instant) -> Void
    ) {
        queue.append((writeSet, Client(owner: owner, proceed: proceed)))
    }

    /// Does what is due.
    func advance(_ now: Instant) {
        if staged != nil, staged?.draft == nil, staged?.entry == nil { withdrawStaged() }
        if preparation != nil { continuePreparation(now) }
        // The slaves keep one draft. The header of the last one should reach them first.
        if preparation == nil, !queue.isEmpty, !engine.background.isSequencing { beginNext() }
    }

    func endMastership() {
        let clients = (preparation.map { [$0.client] } ?? []) + queue.map(\.client)
        preparation = nil
        queue = []
        staged = nil
        for client in clients { engine.reply(client.owner, .failure(MemberEngine.mastershipEnded)) }
    }

    func linkBroke(to member: MemberID) {
        preparation?.transfers?.remove(member)
        staged?.holders.remove(member)
    }

    // MARK: Preparing

    private func beginNext() {
        guard let store = engine.store else { return }
        let (writeSet, client) = queue.removeFirst()
        let id = engine.waiters.makeID()
        preparation = Preparation(id: id, client: client)
        engine.background.run {
            Submission(preparing: writeSet, for: store)
        } then: { engine, submission, now in
            if engine.staging.preparation?.id == id { engine.staging.stage(submission, id, now) }
        }
    }

    private func stage(_ submission: Submission, _ id: UInt64, _ now: Instant) {
        if let draft = submission.draft?.record {
            withdrawStaged()
            let frame = LargeFrame(
                .stage(id: id, draft: draft), from: engine.options.member.id, version: engine.spokenVersion,
                sharedByteCountMinimum: 0)
            preparation?.transfers = DraftTransfers(
                .init(id: id, frame: frame), to: receivers, engine.options, now: now)
        }
        engine.background.run {
            submission.draft?.buildLayers()
        } then: { engine, _, _ in
            if engine.staging.preparation?.id == id { engine.staging.preparation?.submission = submission }
        }
    }

    /// The slaves that get entries as they come, and know drafts.
    private var receivers: [MemberID] {
        guard case .master(let master) = engine.core.role else { return [] }
        return master.peers.compactMap { member, peer in
            let knowsDrafts = engine.capabilities.includes(member) && engine.core.health.vitals[member] != nil
            return knowsDrafts && !peer.isPolling && engine.core.sentThrough(to: member) != nil ? member : nil
        }
    }

    /// Returns whether the reply was about the draft.
    func accept(_ reply: ChunkReply, from member: MemberID, _ now: Instant) -> Bool {
        guard reply.transfer == preparation?.id else { return false }
        preparation?.transfers?.accept(reply, from: member, now: now)
        return true
    }

    private func continuePreparation(_ now: Instant) {
        for (member, chunk) in preparation?.transfers?.takeChunks(now: now) ?? [] {
            engine.send(.chunk(chunk), to: member)
        }
        guard let submission = preparation?.submission, let proceed = preparation?.client.proceed else { return }
        let syncSet = engine.core.register?.syncSet ?? []
        let voters = syncSet.filter { $0 != engine.options.member.id }
        let neededCount = engine.core.isOptimistic ? 0 : Quorum.write(syncSet.count) - 1
        if preparation?.transfers?.isWorthWaiting(for: neededCount, of: voters, now: now) == true { return }
        endTransfers(of: submission.draft)
        proceed(submission, now)
    }

    /// Not inlined, so that the frames are gone before the draft is sealed.
    @inline(never)
    private func endTransfers(of draft: DraftEntry?) {
        guard let ended = preparation.take(), let transfers = ended.transfers else { return }
        for member in transfers.stragglers { engine.send(.unstage(id: ended.id), to: member) }
        staged = Staged(id: ended.id, draft: draft, holders: transfers.holders)
    }

    // MARK: Shipping

    /// Call it when the commit of a draft is in the log.
    func noteOrdered(_ draft: DraftEntry, as record: LogRecord) {
        guard staged?.draft === draft else { return }
        guard draft.isSealed else { return withdrawStaged() }
        staged?.entry = (record.position.transactionID, Array(record.bytes.prefix(LogEntryHeader.byteCount)))
    }

    /// The entry of which a slave has the draft.
    func entry(heldBy member: MemberID) -> TransactionID? {
        staged?.holders.contains(member) == true ? staged?.entry?.transactionID : nil
    }

    /// What ships the entry after `envelope.previous` to a slave that has its draft; nil for any other, and the next time.
    func takeMessage(_ envelope: ReplicationMessage.Append, for member: MemberID) -> ReplicationMessage? {
        guard entry(heldBy: member) == envelope.previous.transactionID.next, let id = staged?.id,
            let header = staged?.entry?.header
        else { return nil }
        staged?.holders.remove(member)
        return .appendStaged(id: id, header: header, envelope: envelope)
    }

    private func withdrawStaged() {
        guard let withdrawn = staged.take() else { return }
        for member in withdrawn.holders.sorted() { engine.send(.unstage(id: withdrawn.id), to: member) }
    }
}
