internal import GraphModel

/// What a master knows of one other member, and what it sends there.
struct Peer: Sendable {
    /// How this master reaches the member's log.
    enum Progress: Sendable {
        /// Where the two logs are equal is unknown. The member's answer to the next heartbeat tells.
        case unknown
        /// Entries leave as they come.
        case streaming(Stream)
        /// The member copies a store. It takes no entries before it has one.
        case copyingStore
    }

    /// Entries on their way to a member whose log equals this one where they begin.
    struct Stream: Sendable {
        /// Entries up to here were sent.
        var sentThrough: TransactionID
        /// Messages that the member has not acknowledged, oldest first.
        private(set) var inFlight: [(through: TransactionID, byteCount: Int, sentAt: Instant)] = []
        private(set) var inFlightByteCount = 0

        init(sentThrough: TransactionID) { self.sentThrough = sentThrough }

        mutating func sent(through transactionID: TransactionID, byteCount: Int, at now: Instant) {
            sentThrough = transactionID
            inFlight.append((transactionID, byteCount, now))
            inFlightByteCount += byteCount
        }

        mutating func acknowledged(through transactionID: TransactionID) {
            while let first = inFlight.first, first.through <= transactionID {
                inFlightByteCount -= first.byteCount
                inFlight.removeFirst()
            }
        }
    }

    /// What the transport said of the member's process since it was last heard.
    enum Contact: Sendable {
        case unbroken
        /// The connection broke.
        case cutOff
        /// Its machine refuses connections: the process is gone.
        case gone
    }

    /// When another process took the place of the member; nil: it is the same as ever.
    var beganAt: Instant?
    /// On the member's disk, and equal to this log, up to here.
    var acknowledged = TransactionID.zero
    var applied = TransactionID.zero
    private(set) var progress = Progress.unknown
    /// How many entries were sent together the last time.
    var batchCount: UInt64 = 0
    /// When entries were last sent.
    private(set) var shippedAt: Instant?
    /// The smoothed time from sending entries to their acknowledgement.
    private(set) var answerNanoseconds: UInt64?
    /// The latest heartbeat it acknowledged, by this master's clock.
    var leaseFrom: Instant?
    var contact = Contact.unbroken
    var lastContact: Instant?
    /// When this master, still a slave, last heard the member, its former master. Counts only for one that is gone.
    var heardBefore: Instant?
    /// When it last acknowledged something new, or all there was.
    var movedAt: Instant?
    /// Set while entries have lately waited long for its disk: until when that counts, and how long commits waited too.
    var slowness: (until: Instant, heldUpFor: Milliseconds)?
    var commitPointSent = TransactionID.zero
    /// When a commit point that travels with no entries is sent at the latest.
    var commitPointDueAt: Instant?
    /// When entries that wait for the answer to others are sent at the latest.
    var entriesDueAt: Instant?
    /// It asks for entries when it wants them.
    var isPolling = false
    /// Wanted at once up to here: the member asked for it, or its client waits.
    var demandedThrough = TransactionID.zero
    /// When it was last sent entries that it had demanded.
    private(set) var demandMetAt: Instant?
    /// The last mismatch that was answered, so that its echoes are not.
    private var rewound: (to: TransactionID, at: Instant)?

    /// Echoes of a mismatch come within this time. A later one only makes entries go out twice.
    private static let echoTime: Milliseconds = 50

    /// The share of a new sample in ``answerNanoseconds`` is one in so many, as in TCP (RFC 6298).
    private static let smoothingDivisor: UInt64 = 8

    init(beganAt: Instant? = nil) { self.beganAt = beganAt }

    /// Entries up to here were sent; nil while none can be.
    var sentThrough: TransactionID? {
        if case .streaming(let stream) = progress { return stream.sentThrough }
        return nil
    }

    /// Whether it has demanded entries that were not sent yet.
    var hasUnsentDemand: Bool { sentThrough.map { demandedThrough > $0 } ?? false }

    /// The oldest entries that it has not acknowledged.
    var oldestInFlight: (through: TransactionID, sentAt: Instant)? {
        guard case .streaming(let stream) = progress else { return nil }
        return stream.inFlight.first.map { ($0.through, $0.sentAt) }
    }

    var isCopyingStore: Bool {
        if case .copyingStore = progress { return true }
        return false
    }

    /// Changes the stream in place, without a copy; does nothing when there is none.
    private mutating func withStream(_ change: (inout Stream) -> Void) {
        guard case .streaming(var stream) = progress else { return }
        progress = .unknown
        change(&stream)
        progress = .streaming(stream)
    }

    mutating func sent(through transactionID: TransactionID, byteCount: Int, at now: Instant) {
        shippedAt = now
        if hasUnsentDemand { demandMetAt = now }
        if let sentThrough, sentThrough < transactionID {
            batchCount = transactionID.rawValue - sentThrough.rawValue
        }
        withStream { $0.sent(through: transactionID, byteCount: byteCount, at: now) }
    }

    mutating func demand(_ transactionID: TransactionID) { demandedThrough = max(demandedThrough, transactionID) }

    /// The log does not reach back to what the member needs next.
    mutating func lostTrack() { progress = .unknown }

    /// The member has these entries on its disk.
    mutating func accepted(through transactionID: TransactionID, at now: Instant) {
        if let oldest = oldestInFlight, oldest.through <= transactionID {
            let sample = now.nanoseconds - min(now, oldest.sentAt).nanoseconds
            let before = answerNanoseconds ?? sample
            answerNanoseconds = before - before / Self.smoothingDivisor + sample / Self.smoothingDivisor
        }
        acknowledged = max(acknowledged, transactionID)
        if sentThrough == nil { progress = .streaming(Stream(sentThrough: transactionID)) }
        let acknowledged = acknowledged
        withStream {
            $0.sentThrough = max($0.sentThrough, transactionID)
            $0.acknowledged(through: acknowledged)
        }
    }

    mutating func beganStoreCopy() {
        progress = .copyingStore
        acknowledged = .zero
    }

    mutating func endedStoreCopy() { if isCopyingStore { progress = .unknown } }

    /// Sends again from where both logs are equal. Entries that were on their way make echoes of the first mismatch.
    mutating func rewind(to transactionID: TransactionID, _ now: Instant) {
        if let rewound, rewound.to == transactionID, now.milliseconds(since: rewound.at) < Self.echoTime { return }
        rewound = (transactionID, now)
        progress = .streaming(Stream(sentThrough: transactionID))
    }
}
