internal import Coordination
internal import FileSystem
internal import GraphModel

/// What a standby knows of one member of its primary, and has told it, on one connection.
struct PrimaryLink {
    private static let reportInterval: Milliseconds = 250
    /// A member that has been silent for longer gets no new subscriptions.
    private static let silenceMaximum: Milliseconds = 2000

    var profile: SourceProfile?
    /// Of all entries that have come.
    var receivedByteCount: UInt64 = 0
    private(set) var offers: [DatabaseID: Offer] = [:]
    /// The last progress, by the standby's clock and by the member's.
    private var heard: (at: Instant, wallClock: Int64)?
    private var takenByteCount: UInt64 = 0
    private var reported: [DatabaseID: TransactionID] = [:]
    private var reportedAt: Instant?

    mutating func noteProgress(_ changed: [DatabaseID: Offer], gone: [DatabaseID], wallClock: Int64, now: Instant) {
        offers.merge(changed) { $1 }
        for database in gone { offers[database] = nil }
        heard = (now, wallClock)
    }

    func isHeard(now: Instant) -> Bool { heard.map { now < $0.at + Self.silenceMaximum } ?? false }

    /// What the member's clock shows now, in ms since 1970.
    func wallClock(now: Instant) -> Int64? {
        heard.map { $0.wallClock &+ Int64(clamping: now.milliseconds(since: $0.at).rawValue) }
    }

    /// Opens the window for all that has come; nil if that is done.
    mutating func acknowledge() -> StandbyMessage? {
        guard takenByteCount < receivedByteCount else { return nil }
        takenByteCount = receivedByteCount
        return .taken(byteCount: takenByteCount)
    }

    /// Other databases wait for a new position of `system`, so that is reported at once.
    func isReportDue(users: TransactionID?, now: Instant) -> Bool {
        reported[.system] != users || reportedAt.map { now >= $0 + Self.reportInterval } ?? true
    }

    mutating func report(_ positions: [DatabaseID: TransactionID], name: String, lag: Milliseconds, now: Instant)
        -> [StandbyMessage]
    {
        let changed = Set(positions.keys).union(reported.keys).filter { positions[$0] != reported[$0] }.sorted()
        reported = positions
        reportedAt = now
        let partCount = StandbyMessage.positionCountMaximum
        let parts = stride(from: 0, to: changed.count, by: partCount).map { start in
            let part = changed[start...].prefix(partCount).map { ($0, positions[$0]) }
            return StandbyMessage.positions(Dictionary(uniqueKeysWithValues: part))
        }
        return parts + [.report(name: name, lag: lag)]
    }
}
