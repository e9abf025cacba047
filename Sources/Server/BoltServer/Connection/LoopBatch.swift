internal import Database
internal import FileSystem
internal import NIOCore
internal import Synchronization

/// The brief writes of one event loop. Once the loop has read all its sockets, they run one after the other, and their commits
/// leave as one job for each database. Their outcomes come back together, too. A lone client waits for nobody.
///
/// The loop works in phases: it reads all sockets, handles all requests, and then writes all sockets. A system call between
/// two statements would leave the second one with cold caches.
///
/// Each connection has at most one write here, which bounds the queues.
final class LoopBatch: @unchecked Sendable {
    // Safety: the variables, and the batches of commits, are used on `eventLoop` only.

    private struct Outcomes {
        var handlers: [@Sendable () -> Void] = []
    }

    private let eventLoop: any EventLoop
    private let defaultCommits: CommitBatch
    /// For the other databases that this turn writes to.
    private var otherCommits: [ObjectIdentifier: CommitBatch] = [:]
    /// The connections whose statements wait for their turn.
    private var waiting: [BoltConnection] = []
    /// Those with requests that are read and not handled.
    private var unhandled: [BoltConnection] = []
    /// Those with answers; nil outside of a phase that handles requests or outcomes.
    private var unflushed: [BoltConnection]?
    private var isEndScheduled = false
    private let outcomes = BriefMutex(Outcomes())

    fileprivate init(_ eventLoop: any EventLoop, _ defaultDatabase: Database) {
        self.eventLoop = eventLoop
        defaultCommits = CommitBatch(defaultDatabase)
    }

    /// Gives a connection a turn. By then the PULL behind its statement has been read.
    func add(_ connection: BoltConnection) {
        waiting.append(connection)
        scheduleEnd()
    }

    /// Lets a connection handle its requests once all sockets have been read.
    func addRequests(of connection: BoltConnection) {
        unhandled.append(connection)
        scheduleEnd()
    }

    /// Sends the answers of a connection: at the end of the phase, if this is one.
    func flush(_ connection: BoltConnection) {
        if unflushed == nil { connection.flush() } else { unflushed?.append(connection) }
    }

    private func flushingAfterwards(_ phase: () -> Void) {
        unflushed = []
        phase()
        for connection in unflushed.take() ?? [] { connection.flush() }
    }

    /// For a commit that is ready now.
    func openCommits(to database: Database) -> CommitBatch {
        scheduleEnd()
        return commits(to: database)
    }

    /// For a connection that has its turn.
    func commits(to database: Database) -> CommitBatch {
        if database === defaultCommits.database { return defaultCommits }
        let key = ObjectIdentifier(database)
        let commits = otherCommits[key] ?? CommitBatch(database)
        otherCommits[key] = commits
        return commits
    }

    private func scheduleEnd() {
        if isEndScheduled { return }
        isEndScheduled = true
        // Tasks run after the sockets that were ready have been read.
        eventLoop.execute { [self] in
            flushingAfterwards {
                while !unhandled.isEmpty {
                    for connection in exchange(&unhandled, with: []) { connection.handleDeferredRequests() }
                }
                isEndScheduled = false
                for connection in exchange(&waiting, with: []) { connection.takeTurn() }
                defaultCommits.submit()
                for commits in exchange(&otherCommits, with: [:]).values { commits.submit() }
            }
        }
    }

    /// Runs the handler of an outcome on the event loop. Any thread may call it.
    func deliver(_ handler: @escaping @Sendable () -> Void) {
        let isFirst = outcomes.withLock { outcomes in
            outcomes.handlers.append(handler)
            return outcomes.handlers.count == 1
        }
        guard isFirst else { return }
        Wakeups.post { [self] in
            eventLoop.execute { [self] in
                let handlers = outcomes.withLock { exchange(&$0.handlers, with: []) }
                flushingAfterwards { for handler in handlers { handler() } }
            }
        }
    }
}

/// The ``LoopBatch`` of each event loop.
final class LoopBatches: Sendable {
    private let batches = Mutex<[ObjectIdentifier: LoopBatch]>([:])

    func batch(of eventLoop: any EventLoop, _ defaultDatabase: Database) -> LoopBatch {
        batches.withLock { batches in
            if let known = batches[ObjectIdentifier(eventLoop)] { return known }
            let batch = LoopBatch(eventLoop, defaultDatabase)
            batches[ObjectIdentifier(eventLoop)] = batch
            return batch
        }
    }
}
