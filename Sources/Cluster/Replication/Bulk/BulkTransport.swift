internal import GraphModel
internal import Storage

/// Carries a member's large frames: it encodes and decodes them on other threads, and sends them in chunks.
final class BulkTransport {
    private unowned let engine: MemberEngine
    private var senders: [MemberID: ChunkSender] = [:]
    private var receiver = ChunkReceiver()
    /// Frames that are being encoded, with their receivers.
    private var encoding: [UInt64: MemberID] = [:]
    /// The slaves to which entries are on their way here. They are sent no others meanwhile.
    private(set) var shippingTargets: Set<MemberID> = []

    /// A transfer waits for its delivery, so it carries more than a plain message.
    private static let batchByteCount = 8 << 20
    /// A member that has so much left to apply takes no further frame.
    private static let backlogByteCountMaximum = 64 << 20

    init(_ engine: MemberEngine) { self.engine = engine }

    /// Whether a transfer to one of these members makes progress.
    func isMoving(now: Instant, to isAwaited: (MemberID) -> Bool) -> Bool {
        senders.contains { member, sender in
            !sender.isIdle && now < sender.progressAt + engine.options.leaseTime && isAwaited(member)
        }
    }

    // MARK: Sending

    /// Ships the entries after `envelope.previous`. The core hears of them only when they are delivered, so heartbeats
    /// that overtake them still fit the slave's log.
    func ship(_ envelope: ReplicationMessage.Append, from store: Store, to member: MemberID) {
        shippingTargets.insert(member)
        if let message = engine.staging.takeMessage(envelope, for: member) { return send(to: member) { message } }
        let staged = engine.staging.entry(heldBy: member)
        send(to: member) {
            let after = envelope.previous.transactionID
            guard let records = try? store.records(after: after, maximumByteCount: Self.batchByteCount) else {
                return nil
            }
            var append = envelope
            append.records = Array(records.prefix { $0.position.transactionID != staged })
            return .append(append)
        }
    }

    /// - Parameter make: runs on another thread; nil when the log lacks the entries.
    func send(to member: MemberID, _ make: @escaping @Sendable () -> ReplicationMessage?) {
        let (id, sender, version) = (engine.waiters.makeID(), engine.options.member.id, engine.spokenVersion)
        let bulkByteCount = engine.options.bulkByteCount
        encoding[id] = member
        engine.background.run {
            make().map { message in
                let frame = LargeFrame(message, from: sender, version: version, sharedByteCountMinimum: bulkByteCount)
                var transfer = ChunkSender.Transfer(id: id, frame: frame)
                if case .append(let append) = message {
                    let after = append.previous.transactionID
                    transfer.entries = (after, append.records.last?.position.transactionID ?? after)
                } else if case .appendStaged(_, _, let envelope) = message {
                    transfer.entries = (envelope.previous.transactionID, envelope.previous.transactionID.next)
                }
                return transfer
            }
        } then: { engine, transfer, now in
            engine.bulk.encoded(id, transfer, now)
        }
    }

    private func encoded(_ id: UInt64, _ transfer: ChunkSender.Transfer?, _ now: Instant) {
        guard let member = encoding.removeValue(forKey: id) else { return }
        guard let transfer else {
            shippingTargets.remove(member)
            return engine.step(.shipImpossible(to: member), now)
        }
        senders[member, default: ChunkSender(engine.options, now: now)].add(transfer, now: now)
        pump(member, now)
    }

    private func pump(_ member: MemberID, _ now: Instant) {
        while let chunk = senders[member]?.next(now: now) { engine.send(.chunk(chunk), to: member) }
    }

    func accept(_ reply: ChunkReply, from member: MemberID, _ now: Instant) {
        if engine.staging.accept(reply, from: member, now) { return }
        let delivered = senders[member]?.accept(reply, now: now)
        if shippingTargets.contains(member) { engine.step(.transferAdvanced(to: member), now) }
        if let delivered, let (after, through) = delivered.entries {
            shippingTargets.remove(member)
            // The slave may have acknowledged or refused them already.
            if engine.core.sentThrough(to: member) == after {
                engine.step(.shipped(to: member, through: through, byteCount: delivered.frame.byteCount), now)
            }
        }
        pump(member, now)
    }

    /// Gives up the frames for a member, as if the network had lost them.
    func cancel(to member: MemberID) {
        senders[member] = nil
        encoding = encoding.filter { $0.value != member }
        shippingTargets.remove(member)
    }

    func cancelAll() { (senders, encoding, shippingTargets) = ([:], [:], []) }

    func tick(_ now: Instant) {
        let timeout = engine.options.syncTimeout
        for (member, sender) in senders.sorted(by: { $0.key < $1.key }) where !sender.isIdle {
            if now < sender.progressAt + timeout { pump(member, now) } else { cancel(to: member) }
        }
        receiver.forget(silentFor: Milliseconds(2 * timeout.rawValue), now: now)
        decodeFrames()
    }

    // MARK: Receiving

    func accept(_ chunk: Chunk, from member: MemberID, _ now: Instant) {
        engine.send(.chunkReply(receiver.accept(chunk, from: member, now: now)), to: member)
        decodeFrames()
    }

    private func decodeFrames() {
        if engine.background.isApplying, engine.store?.unappliedByteCount ?? 0 > Self.backlogByteCountMaximum { return }
        while let (key, bytes) = receiver.takeFrame() {
            engine.background.run {
                try? ClusterFrame(decoding: bytes)
            } then: { engine, frame, now in
                engine.bulk.handle(frame, key, now)
            }
        }
    }

    private func handle(_ frame: ClusterFrame?, _ key: ChunkReceiver.Key, _ now: Instant) {
        switch frame {
        case .member(.stage(_, let draft), _, _): engine.stagedDraft.accept(draft, in: key, now)
        case .member(.appendStaged(let id, let header, let envelope), _, let version):
            let draft = ChunkReceiver.Key(member: key.member, transfer: id)
            engine.stagedDraft.accept(
                .init(draft: draft, header: header, envelope: envelope, version: version, frame: key), now)
        default:
            if let frame { engine.receive(frame, now: now) }
            noteDelivered(key, now)
        }
    }

    func noteDelivered(_ key: ChunkReceiver.Key, _ now: Instant) {
        engine.send(.chunkReply(receiver.markDelivered(key, now: now)), to: key.member)
    }

    /// See ``ChunkReceiver/isPending(_:)``.
    func isPending(_ key: ChunkReceiver.Key) -> Bool { receiver.isPending(key) }

    /// Drops what has come of a frame.
    func forget(_ key: ChunkReceiver.Key) { receiver.forget(key) }
}
