package import GraphModel

/// Measures how long a member's log waits for its disk, one sample at a time, to within a tick.
struct DiskWatch: Sendable {
    /// While the log stalls on purpose to let a checkpoint catch up, that says nothing about the disk.
    var isThrottled = false
    var conditions: DiskConditions = DiskConditions()
    /// Until then this member counts as much slower than its master. Each long wait moves it, so bursts count as one.
    var lagsUntil: Instant?
    private var sample: (through: TransactionID, since: Instant)?
    private var seenDurable = TransactionID.zero
    /// The last sample that has ended.
    private var lastWait: Milliseconds = 0
    private var sampledAt: Instant?
    private var mean: MeanWait = MeanWait()

    mutating func look(durable: TransactionID, last: TransactionID, now: Instant) {
        defer {
            seenDurable = durable
            mean.add(presentWait(now: now), now: now)
        }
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

    /// Of the entries that are not on the disk yet.
    func presentWait(now: Instant) -> Milliseconds { sample.map { now.milliseconds(since: $0.since) } ?? 0 }

    /// The last wait, or the present one if that is longer. A slow disk stays slow until a write shows otherwise.
    func latestWait(now: Instant) -> Milliseconds { max(lastWait, presentWait(now: now)) }

    /// What members are compared by. One quick write does not make up for the seconds before it.
    func wait(now: Instant) -> Milliseconds { max(latestWait(now: now), mean.value, conditions.hangTime) }

    /// The latest wait for an operator: 0 once nothing has been written for a minute.
    func recentWait(now: Instant) -> Milliseconds {
        let minute: Milliseconds = 60_000
        return sampledAt.map { now < $0 + minute } ?? false ? latestWait(now: now) : 0
    }

    func lags(now: Instant) -> Bool { lagsUntil.map { now < $0 } ?? false }
}

/// How long a write waits that comes at a random moment of the last seconds: an exponential moving average over time.
///
/// An average over writes would hide a disk that stalls in bursts, since nearly all writes fall between them.
private struct MeanWait: Sendable {
    private static let windowMilliseconds: Double = 5000
    /// So that a disk which has hung for minutes is forgiven as soon as one that was slow.
    private static let sampleMillisecondsMaximum: Double = 4000

    private var milliseconds: Double = 0
    private var addedAt: Instant?

    var value: Milliseconds { Milliseconds(UInt64(milliseconds)) }

    /// - Parameter age: of the present wait. At a random moment half of a wait is over.
    mutating func add(_ age: Milliseconds, now: Instant) {
        let elapsedNanoseconds = now.nanoseconds - min(now, addedAt ?? now).nanoseconds
        addedAt = now
        let weight = min(1, Double(elapsedNanoseconds) / 1e6 / Self.windowMilliseconds)
        let sample = min(2 * Double(age.rawValue), Self.sampleMillisecondsMaximum)
        milliseconds += (sample - milliseconds) * weight
    }
}

/// What a member knows of its disks beside the waits of its log.
package struct DiskConditions: Sendable {
    /// From then on an operation hangs, also one that no commit waits for.
    package static let hangTimeMinimum: Milliseconds = 4000

    /// How long the slowest operation on any of its files has been under way, beyond what its size explains.
    var hangTime: Milliseconds = 0
    var isFull: Bool = false
    var checkpointsFail: Bool = false
    /// Whether the changes in memory have reached their limit.
    var isSaturated: Bool = false

    var hangs: Bool { hangTime >= Self.hangTimeMinimum }

    /// Whether it can take no change at all.
    var isStuck: Bool { checkpointsFail && isSaturated }

    /// Why it should not be master, whatever its speed.
    var defect: WriteObstacle? { isFull ? .ownDiskFull : checkpointsFail ? .ownCheckpointsFail : nil }
}
