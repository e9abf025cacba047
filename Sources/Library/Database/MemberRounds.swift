internal import FileSystem
internal import GraphModel
internal import Replication

/// Drives a member's engine on its thread, in rounds. A round takes all jobs that wait, ticks if that is due, and flushes.
/// So the commits of a round share their frames and their sync, and whoever waits for them is woken once, at its end.
final class MemberRounds: @unchecked Sendable {
    // Safety: the variables are set by `start`, before the first round, and then used only by the member's thread.

    typealias Job = @Sendable (MemberEngine, Instant) -> Void

    private struct Queue {
        var jobs: [Job] = []
        /// Bytes of frames among them.
        var frameByteCount = 0
        /// Whether the log has been synced since the last round, and whether that is worth a round.
        var isSynced = false
        var awaitsSync = true
        /// Whether a job among them needs the database awake.
        var wakes: Bool = false
        var hasStarted = false
        /// Whether the thread has been asked for a round that has not taken the jobs yet.
        var isRoundAsked = false
        /// When that was, where there is a gate.
        var askedAt: Instant?
        /// How many rounds have ended, and whether another one has begun.
        var endedCount: UInt64 = 0
        var isRunning: Bool = false
        var isClosed = false
        var hasEnded = false
    }

    /// Bytes of frames that may wait for the member's thread.
    private static let frameByteCountMaximum = 64 << 20

    private let queue = Monitor(Queue())
    private let thread: any MemberThread
    private let isPaced: Bool
    private var engine: MemberEngine?
    private var beforeRound: ((MemberEngine) -> Void)?
    private var afterRound: ((MemberEngine, Instant, _ isLast: Bool) -> Void)?
    /// The memory of the last round's jobs, for the next but one.
    private var spareJobs: [Job] = []
    private var tickAt = Instant(nanoseconds: 0)
    private var alarmAt: Instant?
    private var pacing: RoundPacing?

    /// - Parameter gate: for a database that takes turns with others.
    init(on thread: any MemberThread, gate: WakeGate?) {
        self.thread = thread
        pacing = gate.map(RoundPacing.init)
        isPaced = gate != nil
    }

    /// Jobs that came before wait for this.
    ///
    /// The closures are called on the member's thread, and released after the last round.
    func start(
        _ engine: MemberEngine, beforeRound: @escaping (MemberEngine) -> Void,
        afterRound: @escaping (MemberEngine, Instant, _ isLast: Bool) -> Void
    ) {
        self.engine = engine
        self.beforeRound = beforeRound
        self.afterRound = afterRound
        change { $0.hasStarted = true }
    }

    /// Gives a job to the member's thread; false when it has ended.
    func enqueue(_ job: @escaping Job) -> Bool {
        change { queue in
            queue.jobs.append(job)
            queue.wakes = true
        }
    }

    /// The same for news that a database at rest does without.
    func notify(_ job: @escaping Job) { change { if $0.hasStarted { $0.jobs.append(job) } } }

    /// The number of the round that is due or under way; nil if there is none.
    var roundUnderWay: UInt64? { queue.withLock { $0.isRunning || $0.isRoundAsked ? $0.endedCount : nil } }

    var hasWaitingJobs: Bool { queue.withLock { !$0.jobs.isEmpty } }

    /// The same for a frame. A member that is held up drops what it cannot get to; the protocols send again.
    func receive(_ frame: ClusterFrame, byteCount: Int) {
        change { queue in
            guard queue.frameByteCount <= Self.frameByteCountMaximum else { return }
            queue.frameByteCount += byteCount + 256
            queue.jobs.append { engine, now in engine.receive(frame, now: now) }
        }
    }

    /// The log has been synced. A master's sync mostly ends before a slave answers, and need not wake its thread then.
    func noteSync() {
        let isAwaited = queue.withLock { queue in
            queue.isSynced = true
            return queue.awaitsSync
        }
        if isAwaited { change { _ in } }
    }

    /// Returns after the last round.
    func close() {
        change { $0.isClosed = true }
        _ = queue.wait { $0.hasEnded || !$0.hasStarted ? true : nil }
    }

    /// Changes the queue, unless it is closed, and sees to it that a round follows.
    @discardableResult
    private func change(_ body: (inout Queue) -> Void) -> Bool {
        var asksForRound = false
        let isOpen = queue.withLock { queue in
            if queue.isClosed { return false }
            body(&queue)
            asksForRound = queue.hasStarted && !queue.isRoundAsked
            if asksForRound { queue.isRoundAsked = true }
            if asksForRound, isPaced { queue.askedAt = .now }
            return true
        }
        if asksForRound { thread.execute { [self] in runRound(isAsked: true) } }
        return isOpen
    }

    private func runRound(isAsked: Bool) {
        guard let engine else { return }
        var jobs = exchange(&spareJobs, with: [])
        var dueAt = tickAt
        let (isSynced, wakes, isLast) = queue.withLock { queue in
            if let askedAt = queue.askedAt.take() { dueAt = min(dueAt, askedAt) }
            swap(&jobs, &queue.jobs)
            queue.frameByteCount = 0
            queue.isRunning = true
            if isAsked { queue.isRoundAsked = false }
            return (exchange(&queue.isSynced, with: false), exchange(&queue.wakes, with: false), queue.isClosed)
        }
        let now = Instant.now
        if isAsked || isSynced || !jobs.isEmpty || now >= tickAt || isLast {
            pacing?.begin(dueAt: dueAt, now: now)
            Wakeups.gathering {
                if wakes { engine.wake(now: now) }
                beforeRound?(engine)
                if isSynced { engine.durable(now: now) }
                for job in jobs { job(engine, now) }
                // A frame among them may have let it rest again.
                if wakes { engine.wake(now: now) }
                jobs.removeAll(keepingCapacity: true)
                tickIfDue(engine, now)
                engine.flush(now: .now)
                Wakeups.release()
                afterRound?(engine, now, isLast)
            }
            tickAt = engine.nextTickAt(now: .now)
            if let pauseEnd = pacing?.pauseEnd(of: engine, now: now), !engine.core.isResting {
                tickAt = max(tickAt, pauseEnd)
            }
            pacing?.end(now: .now)
            setAwaitsSync(engine.awaitsOwnDisk)
        }
        spareJobs = jobs
        queue.withLock { queue in
            queue.isRunning = false
            queue.endedCount += 1
        }
        if isLast {
            end()
        } else if engine.core.isResting {
            alarmAt = nil
            thread.cancelAlarm()
        } else {
            keepAlarm()
        }
    }

    private func tickIfDue(_ engine: MemberEngine, _ roundStart: Instant) {
        let now = Instant.now
        guard now >= min(tickAt, engine.nextTickAt(now: roundStart)) else { return }
        if let pauseEnd = pacing?.pauseEnd(of: engine, now: now), now < pauseEnd { return }
        engine.tick(now: now)
        pacing?.tickedAt = now
    }

    /// A sync that has ended during the round went by the old value.
    private func setAwaitsSync(_ awaitsSync: Bool) {
        let isMissed = queue.withLock { queue in
            queue.awaitsSync = awaitsSync
            return awaitsSync && queue.isSynced
        }
        if isMissed { change { _ in } }
    }

    /// An alarm that is too early stays: most rounds move the next tick further away, and setting one takes a system call.
    private func keepAlarm() {
        if let alarmAt, alarmAt <= tickAt { return }
        alarmAt = tickAt
        thread.setAlarm(inNanoseconds: tickAt.nanoseconds - min(tickAt, .now).nanoseconds) { [self] in
            alarmAt = nil
            runRound(isAsked: false)
        }
    }

    private func end() {
        engine = nil
        beforeRound = nil
        afterRound = nil
        thread.cancelAlarm()
        queue.change { $0.hasEnded = true }
    }
}
