internal import FileSystem
internal import GraphModel
internal import QueryEngine
internal import Synchronization

/// Threads that run queries: as many as cores, so that a long query never holds up an event loop, a heartbeat or a
/// status page.
///
/// A query that turns out to be long gives its place to another thread, so short ones never wait for long ones. What
/// goes beyond the ``AdmissionLimits`` is refused as overload, and the client may retry. Urgent jobs have a lane of their
/// own.
///
/// One database may use all of it. When others come, they get their share: the databases take turns (``JobQueue``), and their
/// long queries divide the cores (``LongQueries``).
public final class WorkerPool: Sendable {
    private let queue = Monitor(JobQueue())
    private let threads = Mutex<[DedicatedThread]>([])
    let threadCount: Int
    private let niceness: Int32
    private let limits: AdmissionLimits
    private let memory: MemoryBudget
    /// Threads that may stand in for those that wait for somebody outside, and cost next to nothing.
    private static let blockedCountMaximum = 1024

    /// - Parameter niceness: 0 to 19; with more, event loops, heartbeats and the log go before queries.
    public convenience init(threadCount: Int, niceness: Int = 0) {
        self.init(threadCount: threadCount, niceness: niceness, AdmissionLimits(), MemoryBudget())
    }

    /// - Parameter memory: while it is exhausted, no query may become long.
    init(threadCount: Int, niceness: Int, _ limits: AdmissionLimits, _ memory: MemoryBudget) {
        self.threadCount = max(1, threadCount)
        self.niceness = Int32(max(0, min(19, niceness)))
        self.limits = limits
        self.memory = memory
        threads.withLock { threads in
            for index in 0..<self.threadCount {
                threads.append(DedicatedThread(name: Self.name(index), niceness: self.niceness, makeBody()))
            }
        }
    }

    private static func name(_ index: Int) -> String { "martlet-query-\(index)" }

    /// What each thread does until the pool closes.
    private func makeBody() -> @Sendable () -> Void {
        { [queue, threadCount] in
            var hasJob = false
            while let job = queue.wait({ queue -> (@Sendable () -> Void)?? in
                if hasJob {
                    queue.busyCount -= 1
                    hasJob = false
                }
                if let job = queue.takeJob(threadCount: threadCount + queue.long.total.long) {
                    hasJob = true
                    return .some(job)
                }
                return queue.isClosed && queue.waitingCount == 0 ? .some(nil) : nil
            }) ?? nil {
                MemoryOverflow.beginJob()
                job()
            }
        }
    }

    /// Runs a job on one of the threads and returns what the job hands to `done`, there or later on any thread; it must
    /// do so exactly once.
    func start<R: Sendable>(
        for database: DatabaseID, isUrgent: Bool,
        _ job: @escaping @Sendable (_ done: @escaping @Sendable (Result<R, GraphError>) -> Void) -> Void
    ) async throws(GraphError) -> R {
        let result = await withCheckedContinuation {
            (continuation: CheckedContinuation<Result<R, GraphError>, Never>) in
            let isAccepted = enqueue(for: database, isUrgent: isUrgent) { [limits, start = monotonicNanoseconds()] in
                if limits.isOver(waitSince: start, now: monotonicNanoseconds()) {
                    return continuation.resume(returning: .failure(limits.waitedTooLong))
                }
                job { continuation.resume(returning: $0) }
            }
            if !isAccepted { continuation.resume(returning: .failure(limits.tooManyWaiting)) }
        }
        return try result.get()
    }

    private func enqueue(for database: DatabaseID, isUrgent: Bool, _ job: @escaping @Sendable () -> Void) -> Bool {
        let isAccepted = queue.withLock { queue -> Bool in
            let maximum = limits.waitingCountMaximum
            let hasRoom = isUrgent ? queue.urgentCount < maximum : queue.hasRoom(for: database, of: maximum)
            guard !queue.isClosed, hasRoom else { return false }
            if isUrgent { queue.appendUrgent(job) } else { queue.append(for: database, job) }
            return true
        }
        guard isAccepted else { return false }
        if isUrgent { addThread { _ in } } else { queue.signalOne() }
        return true
    }

    /// Runs a job whose caller bounds the number of them.
    func submit(for database: DatabaseID, _ job: @escaping @Sendable () -> Void) {
        queue.withLock { if !$0.isClosed { $0.append(for: database, job) } }
        queue.signalOne()
    }

    // MARK: Long queries

    private static let longNanoseconds: UInt64 = 20_000_000
    /// While all places are taken the cores are crowded, and only processor time tells a long query from a short one.
    private static let longProcessorNanoseconds: UInt64 = 5_000_000
    private static let pauseNanosecondsMaximum: UInt64 = 500_000_000

    /// A query within a job.
    private final class Attended: Sendable {
        let database: DatabaseID
        private let hasPlace: Atomic<Bool> = Atomic(false)

        init(in database: DatabaseID) { self.database = database }

        var isLong: Bool { hasPlace.load(ordering: .relaxed) }
        func becomeLong() { hasPlace.store(true, ordering: .relaxed) }
    }

    /// Runs a query within a job. When it turns out to be long another thread takes the job's place beside it: short
    /// queries do not wait for long ones, they share the cores with them.
    func attending<R>(
        _ control: ExecutionControl, in database: DatabaseID, _ body: () throws(GraphError) -> R
    ) throws(GraphError) -> R {
        let query = Attended(in: database)
        control.whenLong(afterNanoseconds: Self.longNanoseconds) { [self] in admitLong(control, query) }
        defer {
            control.forgetLong()
            if query.isLong { queue.withLock { $0.long.change(database) { $0.long -= 1 } } }
        }
        return try body()
    }

    /// Gives a query a place among the long ones, lets it wait for one, or cancels it. Called on its thread.
    ///
    /// - Parameter since: the thread's processor time when it first found no place.
    private func admitLong(_ control: ExecutionControl, _ query: Attended, since: UInt64? = nil) {
        if memory.isExhausted, !control.isUrgent { return control.cancel(because: memory.refuseWhileExhausted()) }
        defer { if query.isLong { pace(control, in: query.database, since: threadProcessorNanoseconds()) } }
        if takeLongPlace(query) { return }
        let now = threadProcessorNanoseconds()
        let since = since ?? now
        if now - since < Self.longProcessorNanoseconds {
            return control.whenLong(afterNanoseconds: Self.longProcessorNanoseconds) { [self] in
                admitLong(control, query, since: since)
            }
        }
        waitForLongPlace(control, query)
        if !query.isLong, !control.isOver { control.cancel(because: limits.tooManyLong) }
    }

    /// Makes the long queries of a database pause, so that together they keep to its share of the cores. Otherwise a short job,
    /// or the one query of another database, would get a core's share among dozens.
    ///
    /// - Parameter since: the thread's processor time at the last call.
    private func pace(_ control: ExecutionControl, in database: DatabaseID, since: UInt64) {
        let now = threadProcessorNanoseconds()
        let slowdown = queue.withLock {
            $0.long.slowdown(of: database, coreCount: threadCount, isContended: $0.waitingCount > 0)
        }
        if slowdown > 1 {
            let owed = Double(now - since) * (slowdown - 1)
            pauseThread(nanoseconds: UInt64(min(owed, Double(Self.pauseNanosecondsMaximum))))
        }
        control.whenLong(afterNanoseconds: Self.longProcessorNanoseconds) { [self] in
            pace(control, in: database, since: now)
        }
    }

    private func takeLongPlace(_ query: Attended) -> Bool {
        addThread { queue in
            guard queue.long.hasPlace(for: query.database, of: limits.longCountMaximum) else { return }
            queue.long.change(query.database) { $0.long += 1 }
            query.becomeLong()
        }
        return query.isLong
    }

    private func waitForLongPlace(_ control: ExecutionControl, _ query: Attended) {
        var isParked = false
        addThread { queue in
            guard queue.long.mayPark(query.database, of: limits.longCountMaximum) else { return }
            queue.long.change(query.database) { $0.parked += 1 }
            isParked = true
        }
        guard isParked else { return }
        let start = monotonicNanoseconds()
        while !control.isOver, !limits.isOver(waitSince: start, now: monotonicNanoseconds()), !takeLongPlace(query) {
            pauseThread(nanoseconds: Self.longNanoseconds)
        }
        queue.withLock { $0.long.change(query.database) { $0.parked -= 1 } }
    }

    /// - Parameter count: the cores that the long queries of a database may keep busy; nil for all.
    func limit(_ database: DatabaseID, toCoreCount count: Int?) {
        queue.withLock { $0.long.coreLimits[database] = count }
    }

    func coreCount(of database: DatabaseID) -> Int {
        min(threadCount, queue.withLock { $0.long.coreLimits[database] } ?? threadCount)
    }

    // MARK: Threads

    /// The number of cores for queries that no job uses or waits for; negative when there are more jobs.
    var idleCoreCount: Int {
        queue.withLock { $0.isClosed ? -1 : threadCount - ($0.busyCount - $0.blockedCount) - $0.waitingCount }
    }

    /// Calls `work` until it returns false, or other jobs need the core. It counts as a long job from the start, so no
    /// other job waits for it.
    func help(_ database: DatabaseID, _ work: @escaping @Sendable () -> Bool) {
        addThread { queue in
            if queue.isClosed { return }
            queue.long.change(database) { $0.long += 1 }
            queue.append(for: database) { [self] in
                while mayGoOnHelping(database), work() {}
                self.queue.withLock { $0.long.change(database) { $0.long -= 1 } }
            }
        }
    }

    private func mayGoOnHelping(_ database: DatabaseID) -> Bool {
        let isWithinShare = queue.withLock {
            $0.long.slowdown(of: database, coreCount: threadCount, isContended: false) <= 1
        }
        return isWithinShare && idleCoreCount >= 0
    }

    /// Called within a job that is about to wait for somebody outside, a slow client for instance: another thread takes
    /// its place for that time, up to a number of them.
    func whileBlocked(in database: DatabaseID, _ body: () -> Void) {
        addThread { $0.long.change(database) { $0.blocked += 1 } }
        body()
        queue.withLock { $0.long.change(database) { $0.blocked -= 1 } }
    }

    private func addThread(_ change: (inout JobQueue) -> Void) {
        var hasJobs = false
        let wantedCount = queue.withLock { queue in
            change(&queue)
            hasJobs = queue.waitingCount > 0
            let laneCount = 1
            return threadCount + laneCount + queue.long.total.long + min(queue.blockedCount, Self.blockedCountMaximum)
        }
        threads.withLock { threads in
            // Without it others wait a little longer.
            while threads.count < wantedCount,
                let spare = DedicatedThread(ifPossible: Self.name(threads.count), niceness: niceness, makeBody())
            {
                threads.append(spare)
            }
        }
        if hasJobs { queue.signalOne() }
    }

    /// Lets what is queued finish and ends the threads.
    public func close() {
        queue.withLock { $0.isClosed = true }
        queue.signal()
        let all = threads.withLock { threads in
            defer { threads = [] }
            return threads
        }
        for thread in all { thread.join() }
    }
}
