internal import FileSystem
public import GraphModel
package import Security
internal import Storage
internal import Synchronization

/// Controls a running query. Another thread can cancel it, and it ends at a deadline. The limits for its memory are
/// here too. The query checks its control at least for each batch of rows.
public final class ExecutionControl: Sendable, Interruptible {
    private let cancelled = Atomic<Bool>(false)
    private let deadline: UInt64
    /// When the part of the query that runs must end; see ``finishes(withinMilliseconds:_:)``.
    private let partDeadline: Atomic<UInt64> = Atomic(.max)
    /// The memory that the query may keep at a time, in bytes. It is estimated.
    var byteCountMaximum: Int { isBrief ? min(ownByteCountMaximum, Self.briefByteCountMaximum) : ownByteCountMaximum }
    private let ownByteCountMaximum: Int
    /// How many more entities a brief run may find; negative outside of one.
    private let briefFoundLeft = Atomic(-1)
    let memory: QueryMemory
    package var budget: MemoryBudget { memory.budget }
    private let reserved = Atomic(0)
    /// What the query has of the budget.
    var reservedByteCount: Int {
        get { reserved.load(ordering: .relaxed) }
        set { reserved.store(newValue, ordering: .relaxed) }
    }
    let statementInstant: StatementInstant?
    /// Who runs the query; nil when nobody said so.
    public let origin: QueryOrigin?
    /// What the client may do in the statement's database. Programs that embed the database may do everything.
    package var access: Access { restrictedAccess ?? origin?.access ?? .unrestricted }
    private let restrictedAccess: Access?
    /// See ``Access/filter``.
    let filter: Rights?
    /// Makes hashes for statements that set passwords; nil where there are no users.
    package let passwords: (any PasswordHasher)?
    /// Which form its answers have, where there are two.
    let form: AnswerForm
    /// What commands such as SHOW DATABASES tell of; nil for an engine on its own.
    let surroundings: (any QuerySurroundings)?
    private let foundCountMaximum: Int
    private let foundMore = Atomic<Bool>(false)
    /// When the query counts as long, in nanoseconds on the monotonic clock. `.max` when nobody asked, or after the
    /// closure was called.
    private let longAt = Atomic<UInt64>(.max)
    private struct LongHook {
        var body: (@Sendable () -> Void)?
    }
    private let longHook = Mutex(LongHook())
    private struct CancelHook {
        var body: (@Sendable () -> Void)?
        /// What the query ends with, if the server has cancelled it.
        var reason: GraphError?
    }
    private let cancelHook = Mutex(CancelHook())
    private let urgent = Atomic(false)
    /// Whether its statement must get a thread even when all are taken.
    package var isUrgent: Bool {
        get { urgent.load(ordering: .relaxed) }
        set { urgent.store(newValue, ordering: .relaxed) }
    }
    private let lendsVectors: Atomic<Bool> = Atomic(false)
    /// Whether the receiver of the result keeps no batch. Its columns may then be vectors: see ``ResultBatch/vector(_:)``.
    package var takesVectors: Bool {
        get { lendsVectors.load(ordering: .relaxed) }
        set { lendsVectors.store(newValue, ordering: .relaxed) }
    }
    private let statement = Atomic<UInt64>(0)
    /// See ``RunningQueries/beginStatement(_:)``; 0 outside of one.
    var statementNumber: UInt64 {
        get { statement.load(ordering: .relaxed) }
        set { statement.store(newValue, ordering: .relaxed) }
    }

    /// - Parameters:
    ///   - deadlineNanoseconds: when the query must end, on the monotonic clock (`monotonicNanoseconds()`); nil for no
    ///     limit.
    ///   - byteCountMaximum: the memory that the query may keep at a time, in bytes; 0 for no limit.
    ///   - foundCountMaximum: the number of entities that one look-up in an index may find. The query ends when there
    ///     are more.
    ///   - origin: who runs the query.
    ///   - form: which form its answers have, where there are two.
    ///   - surroundings: what commands such as SHOW DATABASES tell of.
    public convenience init(
        deadlineNanoseconds: UInt64? = nil, byteCountMaximum: Int = 0, foundCountMaximum: Int = .max,
        origin: QueryOrigin? = nil, form: AnswerForm = .current, surroundings: (any QuerySurroundings)? = nil
    ) {
        self.init(
            deadlineNanoseconds: deadlineNanoseconds, byteCountMaximum: byteCountMaximum, statementInstant: nil,
            foundCountMaximum: foundCountMaximum, origin: origin, form: form, surroundings: surroundings)
    }

    /// - Parameters:
    ///   - statementInstant: the time that the query takes as the current one, for tests; nil for the time of the clock.
    ///   - passwords: makes hashes for statements that set passwords.
    package init(
        deadlineNanoseconds: UInt64? = nil, byteCountMaximum: Int = 0, statementInstant: StatementInstant?,
        foundCountMaximum: Int = .max, origin: QueryOrigin? = nil, passwords: (any PasswordHasher)? = nil,
        form: AnswerForm = .current, surroundings: (any QuerySurroundings)? = nil, memory: QueryMemory = QueryMemory()
    ) {
        self.memory = memory
        self.origin = origin
        if let origin, origin.access.isRestricted {
            let database = surroundings as? any OperatedSurroundings
            restrictedAccess = database?.access(of: origin.access) ?? origin.access.within(.default, isHome: true)
        } else {
            restrictedAccess = nil
        }
        filter = restrictedAccess?.filter
        self.passwords = passwords
        self.form = form
        self.surroundings = surroundings
        self.foundCountMaximum = foundCountMaximum
        deadline = deadlineNanoseconds ?? .max
        ownByteCountMaximum = min(byteCountMaximum > 0 ? byteCountMaximum : .max, memory.byteCountMaximum)
        self.statementInstant = statementInstant
    }

    /// Makes the query end with `.executionLimit` at its next check. Can be called on any thread.
    public func cancel() {
        cancelled.store(true, ordering: .relaxed)
        cancelHook.withLock { $0.body }?()
    }

    /// The same with another error. The first cancellation counts.
    package func cancel(because reason: GraphError) {
        cancelHook.withLock { if !isCancelled { $0.reason = reason } }
        cancel()
    }

    public var isCancelled: Bool { cancelled.load(ordering: .relaxed) }

    /// Calls `body` when the query is cancelled, on the thread that does so; at once if it is already. For whoever waits
    /// on the query's behalf; nil when that is over.
    public func whenCancelled(_ body: (@Sendable () -> Void)?) {
        cancelHook.withLock { $0.body = body }
        if isCancelled { body?() }
    }

    /// A control for a wait within the query. It ends with the query, or after so many seconds.
    func limited(toSeconds seconds: Int64) -> ExecutionControl {
        let limit = UInt64(clamping: min(seconds, 1 << 31)) * 1_000_000_000
        let control = ExecutionControl(deadlineNanoseconds: min(deadline, monotonicNanoseconds() + limit))
        whenCancelled { [weak control] in control?.cancel() }
        return control
    }

    /// A control for threads that help with the query. It has the same limits, but is cancelled on its own.
    func forHelpers() -> ExecutionControl {
        ExecutionControl(
            deadlineNanoseconds: deadline, byteCountMaximum: byteCountMaximum, statementInstant: statementInstant,
            origin: origin, form: form, surroundings: surroundings, memory: memory.forHelpers)
    }

    /// When the query must end, on the monotonic clock; nil for no limit.
    public var deadlineNanoseconds: UInt64? { deadline == .max ? nil : deadline }

    /// Calls `body` once, on the query's thread, if the query still runs after this time.
    public func whenLong(afterNanoseconds delay: UInt64, _ body: @escaping @Sendable () -> Void) {
        longHook.withLock { $0.body = body }
        longAt.store(monotonicNanoseconds() + delay, ordering: .relaxed)
    }

    /// Forgets the closure of ``whenLong(afterNanoseconds:_:)``. Called when the query has ended.
    public func forgetLong() {
        longAt.store(.max, ordering: .relaxed)
        longHook.withLock { $0.body = nil }
    }

    private func checkLong() {
        let at = longAt.load(ordering: .relaxed)
        guard at != .max, monotonicNanoseconds() >= at else { return }
        longAt.store(.max, ordering: .relaxed)
        let body = longHook.withLock { $0.body }
        body?()
    }

    /// Whether the query ended because an index found more than `foundCountMaximum` entities.
    public var hasFoundMore: Bool { foundMore.load(ordering: .relaxed) }

    /// Throws `.executionLimit` when an index has found more entities than the query may go on with.
    ///
    /// - Parameter count: nil when the index no longer exists.
    func checkFound(_ count: Int?) throws(GraphError) {
        try spendBriefly(count ?? .max)
        guard count ?? .max > foundCountMaximum else { return }
        foundMore.store(true, ordering: .relaxed)
        throw GraphError(.executionLimit, "an index has found more than \(foundCountMaximum) entities")
    }

    // MARK: Brief runs

    /// The most memory for the values of a brief run, and for its changes.
    package static let briefByteCountMaximum = 64 << 10
    /// The most entities that all its look-ups together may find.
    private static let briefFoundCountMaximum = 64

    /// Runs a plan with ``Brevity`` under limits that keep it brief. When it throws, the statement may still succeed without
    /// them.
    package func briefly<R>(_ body: () throws(GraphError) -> R) throws(GraphError) -> R {
        briefFoundLeft.store(Self.briefFoundCountMaximum, ordering: .relaxed)
        defer { briefFoundLeft.store(-1, ordering: .relaxed) }
        return try body()
    }

    package var isBrief: Bool { briefFoundLeft.load(ordering: .relaxed) >= 0 }

    /// Counts entities that a brief run has found, or work that takes as long. Throws when they are too many.
    func spendBriefly(_ count: Int) throws(GraphError) {
        let left = briefFoundLeft.load(ordering: .relaxed)
        if left < 0 { return }
        guard count <= left else { throw GraphError(.executionLimit, "the statement finds too much to be brief") }
        briefFoundLeft.store(left - count, ordering: .relaxed)
    }

    // MARK: Ending

    /// Whether the query must end.
    package var isOver: Bool { isCancelled || deadline != .max && monotonicNanoseconds() >= deadline }

    /// Throws `.executionLimit` when the query must end.
    package func check() throws(GraphError) {
        // First, because whoever hears that the query is long may cancel it.
        checkLong()
        if let error = cancellationError { throw error }
        let end = partDeadline.load(ordering: .relaxed)
        if end != .max, monotonicNanoseconds() >= end { throw Self.partIsLate }
    }

    private static let partIsLate: GraphError = GraphError(.executionLimit, "the time for this part of the query is up")

    /// Runs a part of the query under a time limit of its own. Returns false when that has ended it.
    func finishes(withinMilliseconds milliseconds: Int, _ body: () throws(GraphError) -> Void) throws(GraphError)
        -> Bool
    {
        let nanosecondsPerMillisecond: UInt64 = 1_000_000
        // About 35 years, so that the sum cannot overflow.
        let millisecondsMaximum = 1 << 40
        let end =
            monotonicNanoseconds() + UInt64(clamping: min(milliseconds, millisecondsMaximum))
            * nanosecondsPerMillisecond
        let outerEnd = partDeadline.load(ordering: .relaxed)
        partDeadline.store(min(end, outerEnd), ordering: .relaxed)
        defer { partDeadline.store(outerEnd, ordering: .relaxed) }
        do throws(GraphError) { try body() } catch {
            guard error == Self.partIsLate, end <= outerEnd else { throw error }
            return false
        }
        return true
    }
}

extension ExecutionControl: CancellationToken {
    package var cancellationError: GraphError? {
        guard isOver else { return nil }
        if let reason = cancelHook.withLock({ $0.reason }) { return reason }
        return GraphError(
            .executionLimit, isCancelled ? "the query was cancelled" : "the query did not end within its time limit")
    }
}

/// The time that a statement takes as the current one.
package struct StatementInstant: Sendable {
    /// Seconds since 1970-01-01 in UTC.
    package let seconds: Int64
    /// The part below a second.
    package let nanoseconds: Int32

    package init(seconds: Int64, nanoseconds: Int32) {
        self.seconds = seconds
        self.nanoseconds = nanoseconds
    }

    /// The time of the machine's clock, in whole milliseconds as in Neo4j: .NET cannot hold nanoseconds.
    static var current: StatementInstant {
        let (seconds, nanoseconds) = wallClockInstant()
        return StatementInstant(seconds: seconds, nanoseconds: nanoseconds - nanoseconds % 1_000_000)
    }
}
