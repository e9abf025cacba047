internal import FileSystem
internal import GraphModel
internal import QueryEngine
internal import Replication
internal import Storage

/// Says what follows a try of a write that has not committed. It waits for nothing: a task and a thread carry its steps out
/// in their own ways, and an event loop hands its try over to a task.
struct WriteTries {
    /// What another try consists of.
    enum Repetition {
        /// The whole transaction, on a new snapshot.
        case transaction
        /// Only the commit, because the client has seen the results of the statements.
        case commit
        case nothing
    }

    /// What has to happen before the next try.
    enum Step {
        case none
        /// The session is queued for a lock.
        case awaitLock
        case awaitIndex(PopulationWait)
        /// The next snapshot must contain the transaction that has won.
        case awaitWinner(TransactionID)
    }

    private let database: Database
    private let repetition: Repetition
    private let requestID: RequestID?
    private(set) var session: LockSession
    /// Ends the waits of a repeated commit, whose session is between two statements.
    private let control: ExecutionControl?
    /// No conflict is tried again after this time, in nanoseconds of the monotonic clock.
    private var deadline: UInt64

    /// - Parameter deadline: that of a try which was made elsewhere.
    init(
        repeating repetition: Repetition, in database: Database, _ session: LockSession, requestID: RequestID?,
        control: ExecutionControl? = nil, deadline: UInt64? = nil
    ) {
        self.database = database
        self.repetition = repetition
        self.requestID = requestID
        self.session = session
        self.control = control
        self.deadline = deadline ?? database.retryDeadline()
    }

    /// Call it before each try.
    mutating func prepare() throws(GraphError) {
        guard repetition == .transaction else { return }
        // A member may have replaced its store.
        if try database.pipeline.readableStore().locks !== session.manager {
            session = try database.makeSession(session.waiting, session.isolation)
        }
        try database.requireNew(requestID)
    }

    /// Call it when the index of ``Step/awaitIndex(_:)`` is there. That wait has a limit of its own.
    mutating func noteIndex() { deadline = database.retryDeadline() }

    /// Throws the outcome of the write if there is to be no other try.
    func step(after failure: TryFailure) throws(GraphError) -> Step {
        switch failure {
        case .runsAgain where repetition == .transaction: return .none
        case .waitsForLock where repetition == .transaction: return .awaitLock
        case .runsAgain, .waitsForLock: throw GraphError(.conflict, "the transaction has to be run again")
        case .failed(let error): return try step(after: error)
        }
    }

    private func step(after error: GraphError) throws(GraphError) -> Step {
        // It may have failed on what the same request did before.
        try database.requireNew(requestID)
        if repetition == .nothing { throw error }
        if let wait = PopulationWait(after: error, database, control ?? session.cancellation) {
            if repetition == .transaction { session.release() }
            return .awaitIndex(wait)
        }
        let isWorthAnotherTry = repetition == .transaction ? prepareLocks(after: error) : mayCommitAgain(after: error)
        guard isWorthAnotherTry else { throw error }
        return error.conflictingTransaction.map(Step.awaitWinner) ?? .none
    }

    /// Locks do not prevent every conflict: a new constraint is one. A newer snapshot resolves those that no read sees.
    private func mayCommitAgain(after error: GraphError) -> Bool {
        error.code == .conflict && error.conflictingTransaction != nil && monotonicNanoseconds() < deadline
    }

    /// Does to the locks what another run of the transaction needs. Returns false if that would be in vain.
    private func prepareLocks(after error: GraphError) -> Bool {
        if error == DeferredLocking.staleStatement { return true }
        // The first try is optimistic between members. The next one has locks that all of them respect.
        if error.code == .conflict, !session.defersLocks, let site = (session.authority as? ClusterLocks)?.site,
            site == .master || site == .here && error.conflictingTransaction != nil
        {
            session.deferLocks(name: session.id.description)
            return true
        }
        guard monotonicNanoseconds() < deadline else { return false }
        // The others in the cycle wait for what this one holds; and what another master granted is worth nothing.
        if error.code == .deadlock || error.code == .masterChanged { session.release() }
        return error.code == .deadlock || error.code == .conflict || error.code == .masterChanged
    }
}

/// Why a try of a transaction came to nothing.
enum TryFailure: Error {
    /// It was not brief, or the master changed between two of its ids. It has left nothing behind.
    case runsAgain
    /// Its session is queued for a lock, and has given its thread back.
    case waitsForLock
    case failed(GraphError)
}

/// What a client is owed between the commit of its transaction and the answer.
enum StepAfterCommit {
    case tellHandlers(PendingEvents)
    case putIntoForce([DatabaseEntry])
    case awaitConstraints(ConstraintWait)

    /// In their order. Most commits have none.
    static func all(_ events: PendingEvents?, _ constraints: ConstraintWait?) -> [StepAfterCommit] {
        var steps: [StepAfterCommit] = []
        if let events { steps.append(.tellHandlers(events)) }
        if let entries = events?.catalogEntries, !entries.isEmpty { steps.append(.putIntoForce(entries)) }
        if let constraints { steps.append(.awaitConstraints(constraints)) }
        return steps
    }
}
