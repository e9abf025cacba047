internal import GraphModel

/// The time against which the deadlines of commits are tested. It stands still while a large transaction makes progress,
/// so that neither this one nor those behind it time out.
struct TimeoutClock {
    /// Since when this member has had bulk work without a break.
    private var workingSince: Instant?
    private var pause: Range<Instant>?
    private static let pauseMaximum: Milliseconds = 600_000

    /// Returns whether the work has lasted long enough to delay others.
    mutating func observe(isWorking: Bool, now: Instant, _ options: ReplicationOptions) -> Bool {
        workingSince = isWorking ? workingSince ?? now : nil
        return workingSince.map { now.milliseconds(since: $0).rawValue >= options.writeTimeout.rawValue / 10 } ?? false
    }

    mutating func pause(now: Instant, _ options: ReplicationOptions) {
        let start = pause.flatMap { now < $0.upperBound ? min(now, $0.lowerBound) : nil } ?? now
        pause = start..<now + options.writeTimeout
    }

    func time(now: Instant) -> Instant {
        guard let pause, pause.contains(now) else { return now }
        if now < pause.lowerBound + Self.pauseMaximum { return pause.lowerBound }
        return Instant(nanoseconds: now.nanoseconds - Self.pauseMaximum.rawValue * 1_000_000)
    }
}
