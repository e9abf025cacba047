internal import Synchronization
internal import FileSystem
public import GraphModel

/// Holds the locks of one transaction. When the transaction runs again after a conflict, it keeps them.
///
/// Only one thread at a time may acquire locks. Any thread may release them.
public final class LockSession: Sendable {
    /// How a transaction waits when a lock is not free.
    public enum Waiting: Sendable {
        /// Blocks its thread. For threads that belong to the caller.
        case blocking
        /// Blocks its thread as well, but the thread belongs to a pool that others need. The wait runs within the given
        /// function, which lets another thread work in its place. For transactions that cannot be run again.
        case standingIn(@Sendable (() -> Void) -> Void)
        /// Throws ``LockSession/suspended`` and blocks nothing. The caller waits without a thread by
        /// ``LockSession/whenLocked(_:)``, and then runs the transaction again. For threads of a pool.
        case suspending

        /// Runs a body that blocks.
        public func around(_ body: () -> Void) {
            if case .standingIn(let run) = self { run(body) } else { body() }
        }
    }

    /// The estimated memory of its transaction's changes, for other threads.
    package var changesByteCount: Int { transactionByteCount.load(ordering: .relaxed) }
    let transactionByteCount = Atomic(0)

    private enum Suspension {
        case none
        case waiting
        case ended(GraphError?)
        case watched(LockManager.Waker)
    }

    // The states are in a struct, because Swift wraps a function that is itself the state of a mutex anew at every
    // access.
    private struct State {
        var suspension = Suspension.none
        var atEnd: (@Sendable () -> Void)?
        /// The keys to release at the end, including one that the session still waits for.
        var held: [LockTable.Key] = []
        /// Those of them that are explicit locks.
        var explicit: Set<LockTable.Key> = []
        /// The modes in which those were granted, here and by the ``LockSession/authority``.
        var granted: [LockTable.Key: LockMode] = [:]
        /// What it has asked for in batches, here or at the master.
        var batched = IDMap<LockBatch.Request>()
        var cancellation: (any CancellationToken)?
        /// Set when it defers its locks.
        var name: String?
        var isolation = IsolationLevel.snapshot
        var isInteractive = false
    }

    public let manager: LockManager
    public let id: LockSessionID
    public let waiting: Waiting
    package let timeout: Milliseconds
    /// Must also grant explicit locks; nil when this process is the only one.
    public let authority: (any LockAuthority)?
    private let state = Mutex(State())

    init(
        _ manager: LockManager, _ id: LockSessionID, _ waiting: Waiting, _ timeout: Milliseconds,
        _ authority: (any LockAuthority)?
    ) {
        self.authority = authority
        self.manager = manager
        self.id = id
        self.waiting = waiting
        self.timeout = timeout
    }

    deinit {
        release()
        let (atEnd, name) = state.withLock { ($0.atEnd, $0.name) }
        if name != nil { manager.setDeferring(id, name: nil) }
        atEnd?()
    }

    /// Ends the session's waits, and prevents its commit.
    package var cancellation: (any CancellationToken)? {
        get { state.withLock { $0.cancellation } }
        set { state.withLock { $0.cancellation = newValue } }
    }

    /// Makes transactions that begin from now on write without locks. Their owner acquires a batch after each statement.
    ///
    /// - Parameter name: how the session is shown to those that wait for it.
    package func deferLocks(name: String) {
        state.withLock { $0.name = name }
        manager.setDeferring(id, name: name)
    }

    package var name: String? { state.withLock { $0.name } }
    package var defersLocks: Bool { name != nil }

    /// Whether a client sends the statements of the transaction one by one, and sees the outcome of each.
    package var isInteractive: Bool {
        get { state.withLock { $0.isInteractive } }
        set { state.withLock { $0.isInteractive = newValue } }
    }

    /// The level of the session's transaction, in all its tries.
    package var isolation: IsolationLevel {
        get { state.withLock { $0.isolation } }
        set { state.withLock { $0.isolation = newValue } }
    }

    /// Returns the part of a batch that the session has not asked for before. The caller must acquire it, or release all.
    package func register(_ batch: LockBatch) -> LockBatch {
        var batch = batch
        state.withLock { state in
            // A new merged pattern depends on the relationships of a node that may be locked already.
            let hasNewPredicate = batch.requests.contains { $0.key.isPredicate && !state.batched.contains($0.key.bits) }
            batch.requests.removeAll { request in
                if let known = state.batched[request.key.bits] {
                    if known.mode == .exclusive { return true }
                    if request.mode == known.mode { return !(hasNewPredicate && request.dependsOnRelationships) }
                }
                state.batched.set(request.key.bits, request)
                return false
            }
        }
        return batch
    }

    /// Takes back ``register(_:)`` for requests that were not carried out, so that they are made again.
    package func unregister(_ batch: LockBatch) {
        state.withLock { state in
            for request in batch.requests {
                if let index = state.batched.index(of: request.key.bits) { state.batched.remove(at: index) }
            }
        }
    }

    /// Calls `body` when the session is gone.
    package func atEnd(_ body: @escaping @Sendable () -> Void) { state.withLock { $0.atEnd = body } }

    /// Acquires a lock. Returns whether the session had to wait for it.
    ///
    /// - Throws: `.deadlock`, naming the cycle; `.lockTimeout`; and ``suspended`` when the caller does the waiting.
    /// - Parameter way: how to wait this time; nil for ``waiting``.
    @discardableResult
    package func acquire(_ key: LockTable.Key, _ mode: LockMode, _ way: Waiting? = nil) throws(GraphError) -> Bool {
        var thread: BlockedThread?
        let outcome = state.withLock { state in
            manager.acquire(key, mode, for: id, timeout: timeout, cancellation: state.cancellation, held: &state.held) {
                if case .suspending = way ?? waiting {
                    state.suspension = .waiting
                    return { [weak self] in self?.endWait($0) }
                }
                let blocked = BlockedThread()
                thread = blocked
                return { blocked.wake($0) }
            }
        }
        switch outcome {
        case .granted: return false
        case .deadlock(let cycle):
            throw GraphError(
                .deadlock,
                "\(id) cannot wait for the lock of \(key), all would wait for ever: \(cycle). This transaction is to be rolled back; run it again"
            )
        case .waits:
            guard let thread else { throw Self.suspended }
            var failure: GraphError?
            (way ?? waiting).around { failure = thread.wait(timeout, expire: { manager.expireWait(of: id) }) }
            if let failure { throw failure }
            return true
        }
    }

    /// Acquires a lock if that needs no wait.
    package func acquireAtOnce(_ key: LockTable.Key, _ mode: LockMode) -> Bool {
        state.withLock { manager.acquireAtOnce(key, mode, for: id, held: &$0.held) }
    }

    /// Acquires locks in their order, up to the first that another session has or wants. Returns whether it has them all.
    func acquireUncontended(_ keys: [LockTable.Key], _ mode: LockMode) -> Bool {
        state.withLock { manager.acquireUncontended(keys, mode, for: id, held: &$0.held) }
    }

    /// Acquires an explicit lock, first in this process, then from the ``authority``.
    ///
    /// - Throws: what ``acquire(_:_:)`` and ``LockAuthority/acquire(_:_:timeout:)`` throw.
    package func acquireExplicitly(_ key: LockTable.Key, _ mode: LockMode) throws(GraphError) {
        if state.withLock({ $0.explicit.insert(key).inserted }) { manager.recordExplicit(key) }
        try acquire(key, mode)
        try authority?.acquire(key.entity, mode, timeout: timeout)
        state.withLock { $0.granted[key] = $0.granted[key]?.joined(with: mode) ?? mode }
    }

    /// Whether the session has an explicit lock in this mode, or in a stronger one.
    func holdsExplicitly(_ key: LockTable.Key, _ mode: LockMode) -> Bool {
        state.withLock { $0.granted[key] }.map { $0.joined(with: mode) == $0 } ?? false
    }

    /// Ends the session's wait early, with `.lockTimeout`. Does nothing when it does not wait.
    package func giveUpWaiting() { manager.expireWait(of: id) }

    /// Releases all locks. Sessions that wait for them go on.
    public func release() {
        var (held, explicit): ([LockTable.Key], Set<LockTable.Key>) = ([], [])
        var batched = IDMap<LockBatch.Request>()
        state.withLock { state in
            swap(&batched, &state.batched)
            swap(&held, &state.held)
            swap(&explicit, &state.explicit)
            state.granted = [:]
        }
        if held.isEmpty && explicit.isEmpty && batched.isEmpty { return }
        authority?.release()
        manager.release(held, of: id)
        if !explicit.isEmpty { manager.forgetExplicit(explicit) }
        state.withLock { $0.suspension = .none }
    }

    // MARK: Waiting without a thread

    /// Thrown through the body of a transaction to the code that runs it, which then waits and runs the body again.
    /// Clients never see it.
    static let suspended = GraphError(.conflict, "the transaction waits for a lock and is run again when it has it")

    /// Whether the transaction ended early because it has to wait for a lock.
    public var isSuspended: Bool {
        state.withLock { if case .none = $0.suspension { false } else { true } }
    }

    /// Calls `body` once the wait has ended. The error is nil when the session now has the lock.
    public func whenLocked(_ body: @escaping @Sendable (GraphError?) -> Void) {
        let ended = state.withLock { state -> GraphError?? in
            if case .ended(let error) = state.suspension {
                state.suspension = .none
                return .some(error)
            }
            state.suspension = .watched(body)
            return nil
        }
        if let ended { body(ended) }
    }

    private func endWait(_ error: GraphError?) {
        let watcher = state.withLock { state -> LockManager.Waker? in
            if case .watched(let watcher) = state.suspension {
                state.suspension = .none
                return watcher
            }
            state.suspension = .ended(error)
            return nil
        }
        watcher?(error)
    }
}

/// A thread that sleeps until another thread reports how its wait ended.
private final class BlockedThread: Sendable {
    private let outcome = Monitor<GraphError??>(nil)

    func wake(_ error: GraphError?) {
        outcome.withLock { $0 = .some(error) }
        outcome.signal()
    }

    /// Sleeps until ``wake(_:)`` is called. When the time is over, it calls `expire`, which must cause that call.
    func wait(_ timeout: Milliseconds, expire: () -> Void) -> GraphError? {
        let (limit, overflows) = timeout.rawValue.multipliedReportingOverflow(by: 1_000_000)
        let (deadline, overflowsToo) = monotonicNanoseconds().addingReportingOverflow(limit)
        let isEndless = overflows || overflowsToo
        if let ended = outcome.wait(untilNanoseconds: isEndless ? nil : deadline, { $0 }) { return ended }
        expire()
        return outcome.wait { $0 } ?? nil
    }
}
