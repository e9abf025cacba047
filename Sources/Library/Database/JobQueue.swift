package import GraphModel

/// Jobs that wait for a thread. The databases take turns, and the jobs of each keep their order.
package struct JobQueue {
    package typealias Job = @Sendable () -> Void

    private var lines: [DatabaseID: Line<Job>] = [:]
    /// The databases that have jobs, each once.
    private var turns: Line<DatabaseID> = Line()
    private var ordinaryCount: Int = 0
    /// They go first, and have one thread more than the others.
    private var urgentJobs: [Job] = []
    package var isClosed = false
    /// Jobs under way.
    package var busyCount = 0
    package var long: LongQueries = LongQueries()

    package init() {}

    package var waitingCount: Int { ordinaryCount + urgentJobs.count }

    /// Jobs under way that need no core.
    var blockedCount: Int { long.total.blocked + long.total.parked }

    /// Places that it takes, those of jobs that were taken included.
    package var placeCount: Int { lines.values.reduce(0) { $0 + $1.placeCount } }

    /// Whether one more job of a database may wait.
    package func hasRoom(for database: DatabaseID, of maximum: Int) -> Bool {
        if waitingCount < maximum { return true }
        let own = lines[database]?.count ?? 0
        let otherCount = turns.count - min(own, 1)
        return EqualShare.admits(own: own, total: waitingCount, otherCount: otherCount, of: maximum)
    }

    package mutating func append(for database: DatabaseID = .default, _ job: @escaping Job) {
        if lines[database]?.count ?? 0 == 0 { turns.append(database) }
        lines[database, default: Line()].append(job)
        ordinaryCount += 1
    }

    package mutating func appendUrgent(_ job: @escaping Job) { urgentJobs.append(job) }

    var urgentCount: Int { urgentJobs.count }

    /// The next job, if as many threads work as should.
    package mutating func takeJob(threadCount: Int) -> Job? {
        if !urgentJobs.isEmpty, busyCount <= threadCount + blockedCount {
            busyCount += 1
            return urgentJobs.removeFirst()
        }
        guard busyCount < threadCount + blockedCount, let database = turns.takeFirst() else { return nil }
        let job = lines[database]?.takeFirst()
        invariant(job != nil, "database \(database.rawValue) has a turn, and no job")
        if lines[database]?.count ?? 0 > 0 {
            turns.append(database)
        } else if database != .default {
            lines[database] = nil
        }
        ordinaryCount -= 1
        busyCount += 1
        return job
    }
}

/// First in, first out. Keeps no element that was taken, whether or not it ever runs empty.
private struct Line<Element> {
    /// Those before `head` are taken, and nil.
    private var elements: [Element?] = []
    private var head: Int = 0

    var count: Int { elements.count - head }
    var placeCount: Int { elements.count }

    mutating func append(_ element: Element) { elements.append(element) }

    mutating func takeFirst() -> Element? {
        guard head < elements.count, let first = elements[head].take() else { return nil }
        head += 1
        if head == elements.count {
            elements.removeAll(keepingCapacity: true)
            head = 0
        } else if head > 1024, head * 2 > elements.count {
            elements.removeFirst(head)
            head = 0
        }
        return first
    }
}
