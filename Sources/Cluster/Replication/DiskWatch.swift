internal import GraphModel

/// Measures how long a member's log waits for its disk, one sample at a time, to within a tick.
struct DiskWatch: Sendable {
    /// While the log stalls on purpose to let a checkpoint catch up, that says nothing about the disk.
    var isThrottled = false
    private var sample: (through: TransactionID, since: Instant)?
    private var seenDurable = TransactionID.zero
    /// The last sample that has ended.
    private var lastWait: Milliseconds = 0
    private var sampledAt: Instant?

    mutating func look(durable: TransactionID, last: TransactionID, now: Instant) {
        defer { seenDurable = durable }
        if isThrottled {
            sample = nil
            lastWait = 0
            return
        }
        if let sample {
            sampledAt = now
            // The log may have been cut meanwhile.
            guard durable >= min(sample.through, last) else { return }
            lastWait = now.milliseconds(since: sample.since)
        } else if durable > seenDurable {
            lastWait = 0
        }
        sample = durable < last ? (last, now) : nil
    }

    /// The last wait, or the present one if that is longer. A slow disk stays slow until a write shows otherwise.
    func wait(now: Instant) -> Milliseconds { max(lastWait, sample.map { now.milliseconds(since: $0.since) } ?? 0) }

    /// The same for an operator: 0 once nothing has been written for a minute.
    func recentWait(now: Instant) -> Milliseconds {
        let minute: Milliseconds = 60_000
        return sampledAt.map { now < $0 + minute } ?? false ? wait(now: now) : 0
    }
}
