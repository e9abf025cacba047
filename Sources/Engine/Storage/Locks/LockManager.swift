internal import FileSystem
public import GraphModel
internal import Synchronization

/// The locks of one store. Writing transactions lock the entities that they change; reading ones never come here.
///
/// There are two levels. Nearly every lock has a single holder and nobody who waits: it is in ``UncontendedLocks``.
/// When a second transaction asks for it, it moves to the ``LockTable``, which decides who waits and finds deadlocks.
/// This class adds what the table lacks: mutexes, the clock, and waking those who wait.
///
/// The mutexes are held only for a few look-ups, never while a transaction waits for a lock.
public final class LockManager: Sendable {
    /// Called once when a wait has ended. The error is nil when the lock is held now.
    package typealias Waker = @Sendable (GraphError?) -> Void

    private struct Wait {
        let waker: Waker
        let key: LockTable.Key
        let since: UInt64
        let deadline: UInt64
        let cancellation: (any CancellationToken)?
    }

    private struct State {
        var table = LockTable()
        var waits: [LockSessionID: Wait] = [:]
    }

    private let uncontended = UncontendedLocks()
    /// Entities with explicit locks, and the number of sessions that hold or want one.
    private let explicit = BriefMutex<[LockTable.Key: Int]>([:])
    private let explicitCount = Atomic<Int>(0)
    /// Where this mutex and that of a stripe are both needed, this one is taken first.
    private let state = BriefMutex(State())
    /// Is woken when a session begins to wait, and when the store is closed.
    package let waitWatch: StoreWatch = StoreWatch()
    /// The sessions that defer their locks, with what SHOW TRANSACTIONS calls them.
    private let deferring = BriefMutex<[LockSessionID: String]>([:])
    private let hasHadDeferring = Atomic<Bool>(false)
    private let lastSession = Atomic<UInt64>(0)
    private let deadlocks = Atomic<UInt64>(0)
    private let waits = Atomic<UInt64>(0)
    private let timeouts = Atomic<UInt64>(0)
    private let waitNanoseconds = Atomic<UInt64>(0)

    package init() {}

    /// Figures about locks since the store was opened.
    public struct Statistics: Sendable, Equatable {
        /// Requests that were refused because waiting would have been a deadlock.
        public var avertedDeadlockCount: UInt64
        /// Requests that had to wait.
        public var waitCount: UInt64
        /// Requests that gave up waiting.
        public var timeoutCount: UInt64
        /// The duration of all waits that have ended, in ns.
        public var waitNanoseconds: UInt64
        /// Entities that are locked now.
        public var lockedCount: Int
        /// Transactions that wait for a lock now.
        public var waitingCount: Int
    }

    public var statistics: Statistics {
        let waiting = state.withLock { $0.waits.count }
        return Statistics(
            avertedDeadlockCount: deadlocks.load(ordering: .relaxed), waitCount: waits.load(ordering: .relaxed),
            timeoutCount: timeouts.load(ordering: .relaxed), waitNanoseconds: waitNanoseconds.load(ordering: .relaxed),
            lockedCount: uncontended.count, waitingCount: waiting)
    }

    /// A locked entity, for operators.
    package struct Lock: Sendable {
        package let entity: EntityID
        package let mode: LockMode
        package let holders: [LockSessionID]
        /// In the order of the queue, each with the time that it has waited.
        package var waiters: [(session: LockSessionID, nanoseconds: UInt64)]
    }

    /// The locks that are held now, those with the most waiters first.
    package func locks(countMaximum: Int) -> [Lock] {
        // Both levels under one mutex, or a lock that moves to the table meanwhile would be in neither list.
        let (table, starts, withoutWaiters) = state.withLock { state in
            (state.table, state.waits.mapValues(\.since), uncontended.listing(countMaximum: countMaximum))
        }
        let now = monotonicNanoseconds()
        var locks = Array(table.listing.sorted { $0.waiters.count > $1.waiters.count }.prefix(countMaximum))
        for index in locks.indices {
            locks[index].waiters = locks[index].waiters.map { ($0.session, now - starts[$0.session, default: now]) }
        }
        locks += withoutWaiters.prefix(countMaximum - locks.count)
        return locks.filter { !LockTable.Key($0.entity).isPredicate }
    }

    /// Makes a holder of locks for one transaction.
    ///
    /// - Parameters:
    ///   - waiting: what the transaction does when a lock is not free.
    ///   - timeout: the longest time that it waits for a single lock.
    ///   - authority: must also grant explicit locks; nil when this process is the only one.
    public func makeSession(
        _ waiting: LockSession.Waiting, timeout: Milliseconds, authority: (any LockAuthority)? = nil
    ) -> LockSession {
        let number = lastSession.wrappingAdd(1, ordering: .relaxed).newValue
        return LockSession(self, LockSessionID(number), waiting, timeout, authority)
    }

    /// Whether no lock is held at all.
    package var isEmpty: Bool { uncontended.isEmpty }

    // MARK: Deferred locks

    var hasDeferringSessions: Bool { deferring.withLock { !$0.isEmpty } }

    /// Only sessions that defer their locks need protection by predicate locks. Until there is one, nobody pays for them.
    var usesPredicateLocks: Bool { hasHadDeferring.load(ordering: .relaxed) }

    /// - Parameter name: nil when the session has ended.
    func setDeferring(_ session: LockSessionID, name: String?) {
        deferring.withLock { $0[session] = name }
        hasHadDeferring.store(true, ordering: .relaxed)
    }

    func isBlocked(_ key: LockTable.Key, _ mode: LockMode, for session: LockSessionID?) -> Bool {
        uncontended.isBlocked(key, mode, for: session) ?? state.withLock { $0.table.isBlocked(key, mode, for: session) }
    }

    /// What a session waits for; nil when it does not wait.
    package func wait(of session: LockSessionID) -> LockWait? {
        guard let (key, holders) = state.withLock({ $0.table.wait(of: session) }) else { return nil }
        let names = deferring.withLock { names in holders.map { names[$0] ?? $0.description } }
        return LockWait(resource: key.description, holders: names)
    }

    // MARK: Explicit locks

    /// Whether any session holds or waits for an explicit lock.
    package var hasExplicitLocks: Bool { explicitCount.load(ordering: .sequentiallyConsistent) > 0 }

    /// Whether this session can be sure that no other one has an explicit lock on an entity.
    package func isFreeOfExplicitLocks(_ key: LockTable.Key, for session: LockSession) -> Bool {
        if explicit.withLock({ $0[key] == nil }) { return true }
        return uncontended.isFree(key, for: session.id)
    }

    /// Records that a session is going to ask for an explicit lock. Called before the lock is acquired, so that a
    /// commit which looks afterwards waits for it.
    func recordExplicit(_ key: LockTable.Key) {
        explicit.withLock { $0[key, default: 0] += 1 }
        explicitCount.add(1, ordering: .sequentiallyConsistent)
    }

    func forgetExplicit(_ keys: Set<LockTable.Key>) {
        explicit.withLock { explicit in
            for key in keys {
                let count = explicit[key] ?? 0
                explicit[key] = count > 1 ? count - 1 : nil
            }
        }
        explicitCount.subtract(keys.count, ordering: .sequentiallyConsistent)
    }

    /// Asks for a lock. When the outcome is `.waits`, the waker is called exactly once, later, on the thread that ends
    /// the wait.
    ///
    /// - Parameter held: the key is appended when the session must release it at its end and did not have it before.
    func acquire(
        _ key: LockTable.Key, _ mode: LockMode, for session: LockSessionID, timeout: Milliseconds,
        cancellation: (any CancellationToken)?, held: inout [LockTable.Key], makeWaker: () -> Waker
    ) -> LockTable.Outcome {
        switch uncontended.claim(key, mode, for: session) {
        case .isNew:
            held.append(key)
            return .granted
        case .isHeld: return .granted
        case .isContended: break
        }
        let outcome = state.withLock { state -> LockTable.Outcome in
            if let holder = uncontended.mark(key) { _ = state.table.acquire(key, holder.mode, for: holder.session) }
            let isHeld = state.table.mode(of: key, heldBy: session) != nil
            let outcome = state.table.acquire(key, mode, for: session)
            if outcome == .waits {
                let now = monotonicNanoseconds()
                let (limit, overflows) = timeout.rawValue.multipliedReportingOverflow(by: 1_000_000)
                let (deadline, overflowsToo) = now.addingReportingOverflow(limit)
                state.waits[session] = Wait(
                    waker: makeWaker(), key: key, since: now, deadline: overflows || overflowsToo ? .max : deadline,
                    cancellation: cancellation)
            }
            switch outcome {
            case .granted, .waits: if !isHeld { held.append(key) }
            case .deadlock: break
            }
            return outcome
        }
        switch outcome {
        case .granted: break
        case .waits:
            waits.add(1, ordering: .relaxed)
            waitWatch.wake()
        case .deadlock: deadlocks.add(1, ordering: .relaxed)
        }
        return outcome
    }

    /// The same for a session that does not wait. Returns whether it has the lock.
    func acquireAtOnce(
        _ key: LockTable.Key, _ mode: LockMode, for session: LockSessionID, held: inout [LockTable.Key]
    ) -> Bool {
        let claim = uncontended.claim(key, mode, for: session)
        if claim == .isNew { held.append(key) }
        guard claim == .isContended else { return true }
        return state.withLock { state in
            if let holder = uncontended.mark(key) { _ = state.table.acquire(key, holder.mode, for: holder.session) }
            if state.table.isBlocked(key, mode, for: session) { return false }
            if state.table.mode(of: key, heldBy: session) == nil { held.append(key) }
            let outcome = state.table.acquire(key, mode, for: session)
            invariant(outcome == .granted, "\(session) waits for \(key), which was not blocked")
            return true
        }
    }

    /// See ``LockSession/acquireUncontended(_:_:)``.
    func acquireUncontended(
        _ keys: [LockTable.Key], _ mode: LockMode, for session: LockSessionID, held: inout [LockTable.Key]
    ) -> Bool {
        uncontended.claim(keys, mode, for: session, held: &held)
    }

    /// Releases all locks of a session. `held` must contain every key that it holds or waits for. If it still waits,
    /// the wait ends with an error.
    func release(_ held: [LockTable.Key], of session: LockSessionID) {
        let contended = uncontended.release(held, of: session)
        if contended.isEmpty { return }
        finish { state in
            let own = state.waits.removeValue(forKey: session)
            let granted = state.table.release(session)
            for key in contended where !state.table.isLocked(key) { uncontended.unmark(key) }
            return (granted, own.map { [($0, Self.given(up: session))] } ?? [])
        }
    }

    /// Whether a session waits for a lock.
    package var hasWaits: Bool { state.withLock { !$0.waits.isEmpty } }

    /// Ends all waits that are cancelled or late. Sessions that wait without a thread depend on it, so call it
    /// regularly. Blocked threads watch the clock themselves.
    public func expireWaits() {
        let now = monotonicNanoseconds()
        expire(now) { $0.value.deadline <= now || $0.value.cancellation?.cancellationError != nil }
    }

    /// Ends the wait of one session, if it still waits.
    func expireWait(of session: LockSessionID) { expire(monotonicNanoseconds()) { $0.key == session } }

    /// Ends every wait with an error.
    package func endWaits(with error: GraphError) { expire(monotonicNanoseconds(), with: error) { _ in true } }

    private func expire(
        _ now: UInt64, with error: GraphError? = nil, _ isLate: ((key: LockSessionID, value: Wait)) -> Bool
    ) {
        finish { state in
            if state.waits.isEmpty { return ([], []) }
            var granted: [LockSessionID] = []
            var expired: [(Wait, GraphError?)] = []
            for (session, wait) in state.waits.filter(isLate).sorted(by: { $0.key < $1.key }) {
                // A wait that ended before in this loop may have given this session its lock.
                if granted.contains(session) { continue }
                granted += state.table.cancelWait(session)
                state.waits[session] = nil
                let cancellation = error ?? wait.cancellation?.cancellationError
                if cancellation == nil { timeouts.add(1, ordering: .relaxed) }
                expired.append((wait, cancellation ?? Self.timedOut(session, wait.key, now &- wait.since)))
            }
            return (granted, expired)
        }
    }

    /// Changes the table. Then, outside the mutex, calls the wakers of all sessions whose wait has ended.
    private func finish(_ change: (inout State) -> (granted: [LockSessionID], failed: [(Wait, GraphError?)])) {
        let ended = state.withLock { state in
            let (granted, failed) = change(&state)
            if granted.isEmpty { return failed }
            return failed
                + granted.compactMap { session in
                    state.waits.removeValue(forKey: session).map { ($0, nil) }
                }
        }
        if ended.isEmpty { return }
        let now = monotonicNanoseconds()
        for (wait, error) in ended {
            waitNanoseconds.add(now &- wait.since, ordering: .relaxed)
            wait.waker(error)
        }
    }

    private static func given(up session: LockSessionID) -> GraphError {
        GraphError(.transactionClosed, "the transaction of \(session) ended while it waited for a lock")
    }

    private static func timedOut(_ session: LockSessionID, _ key: LockTable.Key, _ nanoseconds: UInt64) -> GraphError {
        GraphError(
            .lockTimeout,
            "\(session) waited \(nanoseconds / 1_000_000) ms for the lock of \(key), which another transaction still holds: try again"
        )
    }
}

/// Why a transaction is blocked, in words for an operator.
public struct LockWait: Sendable, Equatable {
    public var resource: String
    /// The transactions that hold the lock.
    public var holders: [String]

    package init(resource: String, holders: [String]) { (self.resource, self.holders) = (resource, holders) }
}
