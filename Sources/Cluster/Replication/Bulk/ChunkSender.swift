internal import GraphModel

/// Sends large frames to one member, one after the other.
///
/// A sliding window with go-back-N repairs losses. The window follows the queueing delay, as in LEDBAT (RFC 6817): it
/// grows while round trips are near the shortest one, and shrinks otherwise. A heartbeat waits behind one window at
/// most, so its delay stays near the target whatever the bandwidth is.
struct ChunkSender {
    struct Transfer {
        let id: UInt64
        let frame: LargeFrame
        /// The log entries in it, if it has some.
        var entries: (after: TransactionID, through: TransactionID)?
    }

    private let chunkByteCount: Int
    private let leaseTime: Milliseconds
    private var queue: [Transfer] = []
    /// Numbers of chunks of the first transfer.
    private var (sentCount, acknowledgedCount) = (0, 0)
    private var window = 4
    private var shortestRoundTrip = UInt64.max
    /// A chunk counts as lost half a lease after this. It is capped, since the receiver may just have stood still.
    private var latestRoundTrip: UInt64 = 0
    private var sentAt: Instant
    private(set) var progressAt: Instant
    private static let windowMaximum = 256

    init(_ options: ReplicationOptions, now: Instant) {
        (chunkByteCount, leaseTime) = (max(1, options.bulkByteCount / 2), options.leaseTime)
        (sentAt, progressAt) = (now, now)
    }

    var isIdle: Bool { queue.isEmpty }
    /// Whether the receiver has all of the first transfer, and only has to handle it.
    var hasArrived: Bool { !isIdle && acknowledgedCount == chunkCount }
    private var chunkCount: Int { queue.first.map { ($0.frame.byteCount - 1) / chunkByteCount + 1 } ?? 0 }

    mutating func add(_ transfer: Transfer, now: Instant) {
        if isIdle {
            // After a pause the window says nothing about the link.
            if now.milliseconds(since: progressAt) >= leaseTime { window = min(window, 4) }
            (sentAt, progressAt) = (now, now)
        }
        queue.append(transfer)
    }

    /// The next chunk that may leave now.
    mutating func next(now: Instant) -> Chunk? {
        guard let transfer = queue.first else { return nil }
        if now.milliseconds(since: max(sentAt, progressAt)).rawValue >= leaseTime.rawValue / 2 + latestRoundTrip {
            // The last chunk also serves to ask whether the frame is delivered.
            sentCount = min(acknowledgedCount, chunkCount - 1)
            window = 1
        }
        guard sentCount < min(chunkCount, acknowledgedCount + window) else { return nil }
        defer { (sentCount, sentAt) = (sentCount + 1, now) }
        let bytes = transfer.frame.bytes(sentCount * chunkByteCount..<(sentCount + 1) * chunkByteCount)
        return Chunk(transfer: transfer.id, index: sentCount, count: chunkCount, sentAt: now, bytes: bytes)
    }

    /// Returns the transfer once it is delivered.
    mutating func accept(_ reply: ChunkReply, now: Instant) -> Transfer? {
        guard reply.transfer == queue.first?.id, reply.receivedCount <= chunkCount else { return nil }
        if reply.isDelivered {
            (sentCount, acknowledgedCount, progressAt) = (0, 0, now)
            return queue.removeFirst()
        }
        if reply.receivedCount == chunkCount { progressAt = now }
        guard reply.receivedCount > acknowledgedCount else { return nil }
        (acknowledgedCount, sentCount, progressAt) = (reply.receivedCount, max(sentCount, reply.receivedCount), now)
        let roundTrip = now.milliseconds(since: min(now, reply.sentAt)).rawValue
        latestRoundTrip = min(roundTrip, 2 * leaseTime.rawValue)
        // A single chunk waits behind no other. If it takes longer, the link itself has become slower.
        shortestRoundTrip = window == 1 ? roundTrip : min(shortestRoundTrip, roundTrip)
        let isQueued = roundTrip - shortestRoundTrip > leaseTime.rawValue / 20
        window = max(1, min(Self.windowMaximum, window + (isQueued ? -1 : 1)))
        return nil
    }
}
