internal import GraphModel

/// Who waits for what on a member: for the quorum of a transaction ordered here, for the master's word on one sent
/// there, for a transaction to become readable. Every wait ends: by the event, by a deadline, or by a change of master.
struct CommitWaiters {
    typealias Completion = @Sendable (Result<TransactionID, GraphError>) -> Void

    /// Who asked for a transaction.
    enum Owner {
        /// `lockedIn`: the mastership of this member under which the transaction has locks; nil when it has none.
        case local(Completion, lockedIn: Epoch?)
        case member(MemberID, id: UInt64)
    }

    struct Ordered {
        let transactionID: TransactionID
        let owner: Owner
        let deadline: Instant
        /// For who sent the transaction's request once more: what to say when it is committed.
        var repetition: GraphError?

        var result: Result<TransactionID, GraphError> { repetition.map { .failure($0) } ?? .success(transactionID) }
    }
    struct Forwarded {
        let completion: Completion
        var deadline: Instant
        var inquiry: CommitInquiry?
        var repetition: Repetition?
        /// Whether another master has come since it was sent.
        var hasOutlivedMaster: Bool = false
    }
    /// What it takes to send a forwarded commit again.
    struct Repetition: Sendable {
        let writeSet: [UInt8]
        let lockSession: UInt64
        let epoch: Epoch
        /// nil for a large one: it is sent again only when the connection has broken.
        var dueAt: Instant?
        var count = 0
    }
    /// A request that waits for a mastership to begin.
    struct Held {
        let deadline: Instant
        let resume: (Instant) -> Void
        let fail: (GraphError) -> Void
    }
    struct Applied {
        let transactionID: TransactionID
        let deadline: Instant
        /// Whether the deadline is one of the ``TimeoutClock``, and not a client's.
        var isOfCommit = false
        let completion: @Sendable (Bool) -> Void
    }

    /// Ordered here, ascending, waiting for a quorum.
    var ordered: ArraySlice<Ordered> = []
    /// Sent to the master.
    var forwarded: [UInt64: Forwarded] = [:]
    var forwardedReserves: [UInt64: (completion: @Sendable (GraphError?) -> Void, deadline: Instant)] = [:]
    /// Asked of the master: how far it has committed.
    var pulls: [UInt64: (done: @Sendable (Bool) -> Void, deadline: Instant)] = [:]
    var held: [Held] = []
    var applied: [Applied] = []
    /// Since when some of those have waited while no master could bring their transactions.
    var appliedLackMasterSince: Instant?
    /// Whether any forwarded commit may be in doubt.
    var hasDoubts = false
    private var lastID: UInt64

    /// - Parameter firstID: differs per start of the process, so that the master never takes a new request for an old one.
    init(firstID: UInt64) { lastID = firstID }

    mutating func makeID() -> UInt64 {
        lastID &+= 1
        return lastID
    }

    /// No commit with an earlier id is sent again. Ids wrap around.
    var oldestOpenID: UInt64 { forwarded.keys.max { lastID &- $0 < lastID &- $1 } ?? lastID &+ 1 }

    /// Lets the log decide a forwarded commit. Returns false when it cannot.
    mutating func doubt(_ id: UInt64) -> Bool {
        guard let inquiry = forwarded[id]?.inquiry else { return false }
        (inquiry.isInDoubt, hasDoubts) = (true, true)
        return true
    }

    /// Whether clients have still to be told of a transaction, or of an earlier one.
    func awaitsAcknowledgement(of transactionID: TransactionID) -> Bool {
        ordered.first.map { $0.transactionID <= transactionID } ?? false
    }

    /// Waits for a transaction that somebody else had ordered.
    mutating func join(_ transactionID: TransactionID, _ owner: Owner, deadline: Instant, repetition: GraphError) {
        let index = ordered.firstIndex { $0.transactionID > transactionID } ?? ordered.endIndex
        // They expire in their order.
        let deadline = index < ordered.endIndex ? min(deadline, ordered[index].deadline) : deadline
        ordered.insert(
            Ordered(transactionID: transactionID, owner: owner, deadline: deadline, repetition: repetition), at: index)
    }

    mutating func committed(
        upTo transactionID: TransactionID, _ reply: (Owner, Result<TransactionID, GraphError>) -> Void
    ) {
        while let first = ordered.first, first.transactionID <= transactionID {
            ordered.removeFirst()
            reply(first.owner, first.result)
        }
        // A slice keeps what was taken from it, and with that the locks and the sessions of finished commits.
        if ordered.startIndex >= max(1, ordered.count) {
            var rest: ArraySlice<Ordered> = []
            rest.reserveCapacity(min(ordered.endIndex, 64) + ordered.count)
            rest += ordered
            ordered = rest
        }
    }

    mutating func takeOrdered(upTo transactionID: TransactionID) -> ArraySlice<Ordered> {
        let taken = ordered.prefix { $0.transactionID <= transactionID }
        ordered.removeFirst(taken.count)
        return taken
    }

    mutating func failOrdered(_ error: GraphError, _ reply: (Owner, Result<TransactionID, GraphError>) -> Void) {
        let all = ordered
        ordered = []
        for waiter in all { reply(waiter.owner, .failure(error)) }
    }

    mutating func failForwarded(_ error: GraphError) {
        let commits = exchange(&forwarded, with: [:])
        for id in commits.keys.sorted() { commits[id]?.completion(.failure(error)) }
        failReserves(because: error.message)
    }

    mutating func failReserves(because reason: String) {
        let reserves = exchange(&forwardedReserves, with: [:])
        for id in reserves.keys.sorted() {
            reserves[id]?.completion(GraphError(.masterChanged, "no ids could be reserved: \(reason)"))
        }
    }

    mutating func failAll(_ error: GraphError, _ reply: (Owner, Result<TransactionID, GraphError>) -> Void) {
        failOrdered(error, reply)
        failForwarded(error)
        let waiting = held
        held = []
        for request in waiting { request.fail(GraphError(.unavailable, "nothing was applied: \(error.message)")) }
        let reads = applied
        applied = []
        let asked = pulls
        pulls = [:]
        for id in asked.keys.sorted() { asked[id]?.done(false) }
        for wait in reads { wait.completion(false) }
    }
}
