internal import GraphModel
internal import Storage

/// A slave's part of ``CommitStaging``: it keeps its master's latest draft, and makes an entry of it when the header comes.
final class StagedDraft {
    /// A header, with the frame that has brought it.
    struct Order: Sendable {
        let draft: ChunkReceiver.Key
        let header: [UInt8]
        let envelope: ReplicationMessage.Append
        let version: UInt8
        let frame: ChunkReceiver.Key
    }

    private unowned let engine: MemberEngine
    private var held: (key: ChunkReceiver.Key, draft: DraftEntry, since: Instant)?
    /// It has come while its draft was still being read or built.
    private var waiting: Order?

    /// The word that a draft is not needed may get lost.
    private static let keepingTime: Milliseconds = 60_000

    init(_ engine: MemberEngine) { self.engine = engine }

    var isEmpty: Bool { held == nil }

    /// The frame counts as delivered once the layers are built.
    func accept(_ record: LogRecord, in frame: ChunkReceiver.Key, _ now: Instant) {
        guard engine.core.followed == frame.member, engine.bulk.isPending(frame), let store = engine.store else {
            return finish(frame, now)
        }
        held = nil
        engine.background.run {
            let draft = DraftEntry(record, for: store)
            draft?.buildLayers()
            return draft
        } then: { engine, draft, now in
            let isWanted =
                engine.bulk.isPending(frame) && engine.core.followed == frame.member && engine.store === store
            if let draft, isWanted { engine.stagedDraft.held = (frame, draft, now) }
            engine.stagedDraft.finish(frame, now)
        }
    }

    private func finish(_ frame: ChunkReceiver.Key, _ now: Instant) {
        engine.bulk.noteDelivered(frame, now)
        continueOrder(now)
    }

    func accept(_ order: Order, _ now: Instant) {
        if let overtaken = waiting { engine.bulk.noteDelivered(overtaken.frame, now) }
        waiting = order
        continueOrder(now)
    }

    private func continueOrder(_ now: Instant) {
        guard let order = waiting, !engine.bulk.isPending(order.draft) else { return }
        waiting = nil
        guard held?.key == order.draft, let draft = held.take()?.draft else {
            return engine.bulk.noteDelivered(order.frame, now)
        }
        engine.background.run {
            draft.seal(header: order.header)
        } then: { engine, record, now in
            if let record {
                var append = order.envelope
                append.records = [record]
                engine.receive(.member(.append(append), from: order.frame.member, version: order.version), now: now)
            }
            engine.bulk.noteDelivered(order.frame, now)
        }
    }

    func withdraw(_ key: ChunkReceiver.Key) {
        if held?.key == key { held = nil }
        engine.bulk.forget(key)
    }

    /// Call it when the master, the link to it or the store is another one. The entry would come whole then.
    func drop() { held = nil }

    func tick(_ now: Instant) {
        if let since = held?.since, now >= since + Self.keepingTime { drop() }
        continueOrder(now)
    }
}
