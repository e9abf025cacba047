internal import NIOCore

/// The connections with one peer, and the frames that wait to be sent to it.
struct Peer {
    struct Link {
        let channel: any Channel
        let isDialled: Bool
    }

    /// The connections, the oldest first. Only the first one is used for sending. So frames keep their order when both
    /// sides dial at the same time.
    private(set) var links: [Link] = []
    private(set) var isDialling = false
    private var mayDialAt = NIODeadline.uptimeNanoseconds(0)
    private var queue = CircularBuffer<[UInt8]>()
    private(set) var queuedByteCount = 0
    private var isFlushScheduled = false

    /// The number of bytes that a queued frame counts in addition to its own. So the limit also works for many tiny
    /// frames.
    static let overheadPerFrame = 64

    var isForgettable: Bool { links.isEmpty && !isDialling }

    enum Step {
        case none
        case flush(any Channel)
        case dial
    }

    /// Queues a frame. Drops it when there is no room, or when the peer could not be reached a moment ago. Returns what
    /// the caller must do next.
    mutating func enqueue(_ frame: [UInt8], now: NIODeadline, byteCountMaximum: Int) -> Step {
        let cost = frame.count + Self.overheadPerFrame
        if queuedByteCount + cost > byteCountMaximum && !queue.isEmpty { return .none }
        if isForgettable && mayDialAt > now { return .none }
        queue.append(frame)
        queuedByteCount += cost
        guard let link = links.first else {
            if isDialling { return .none }
            isDialling = true
            return .dial
        }
        if isFlushScheduled { return .none }
        isFlushScheduled = true
        return .flush(link.channel)
    }

    /// Removes frames of about this many bytes from the queue, but at least one. Returns none when another connection
    /// is in use, or when the socket accepts no more.
    mutating func takeBatch(for channel: any Channel, byteCount: Int) -> [[UInt8]] {
        guard let first = links.first, first.channel === channel else { return [] }
        isFlushScheduled = false
        guard channel.isWritable else { return [] }
        var batch: [[UInt8]] = []
        var taken = 0
        while taken < byteCount, let frame = queue.popFirst() {
            taken += frame.count + Self.overheadPerFrame
            batch.append(frame)
        }
        queuedByteCount -= taken
        return batch
    }

    /// Adds a connection. Returns the ones that the caller must close: when the peer dials again, it no longer has the
    /// connection that it dialled before.
    mutating func add(_ link: Link) -> [any Channel] {
        if link.isDialled { isDialling = false }
        let replaced = link.isDialled ? [] : links.filter { !$0.isDialled }.map(\.channel)
        links.append(link)
        return replaced
    }

    mutating func dialFailed(mayDialAt: NIODeadline) {
        isDialling = false
        self.mayDialAt = mayDialAt
        if links.isEmpty { dropQueue() }
    }

    /// Removes a connection. Returns whether it was the one in use. Then the peer may be gone.
    mutating func remove(_ channel: any Channel) -> Bool {
        guard let index = links.firstIndex(where: { $0.channel === channel }) else { return false }
        links.remove(at: index)
        // The flush for this connection will not run any more. So the next one must be scheduled again.
        if index == 0 { isFlushScheduled = false }
        if links.isEmpty && !isDialling { dropQueue() }
        return index == 0
    }

    private mutating func dropQueue() {
        queue.removeAll()
        queuedByteCount = 0
    }
}
