internal import FileSystem
internal import GraphModel
internal import Replication

/// Tells the ``WakeGate`` how long the rounds of a database wait for the processor, and holds its ticks back as that says.
struct RoundPacing {
    /// Shorter waits are not worth the gate's lock.
    private static let delayMinimum: Milliseconds = 10

    private let gate: WakeGate
    /// nil before the first round.
    private var endedAt: Instant?
    var tickedAt: Instant = Instant(nanoseconds: 0)

    init(_ gate: WakeGate) { self.gate = gate }

    /// The time of the last round does not count, because that may have waited for a disk.
    func begin(dueAt: Instant, now: Instant) {
        guard let endedAt, dueAt < now else { return }
        let delay = now.milliseconds(since: max(dueAt, endedAt))
        if delay >= Self.delayMinimum { gate.note(delay: delay) }
    }

    mutating func end(now: Instant) { endedAt = now }

    /// Before this the engine is not to tick; nil where it need not wait.
    func pauseEnd(of engine: MemberEngine, now: Instant) -> Instant? {
        let pause = gate.electionPause
        return pause > 0 && engine.core.knownMaster(now: now) == nil ? tickedAt + pause : nil
    }
}
