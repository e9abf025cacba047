internal import FileSystem
internal import GraphModel
internal import Replication
public import Storage
internal import Synchronization

/// The locks of one transaction of a cluster member, as far as the master has to grant them.
final class ClusterLocks: LockAuthority {
    private struct State {
        /// Identifies the transaction at the master; 0 before it asks for anything.
        var session: UInt64 = 0
        /// The explicit locks.
        var held: [EntityID: LockMode] = [:]
        var hasBatches = false
        /// The mastership of this member under which it has locks that the engine does not know of.
        var epoch: Epoch?
        /// One of the locks that the master has granted. A transaction loses all of them at once, or none.
        var witness: ReplicationMessage.LockRequest?
        var isCommitted = false
        var wait: LockWait?
        var isFirst: Bool { held.isEmpty && !hasBatches }
    }

    private let member: ClusterMember
    private let whileBlocked: @Sendable (() -> Void) -> Void
    private let state = Mutex(State())

    /// - Parameter whileBlocked: runs a body that waits, so that others need not wait for its thread.
    init(_ member: ClusterMember, whileBlocked: @escaping @Sendable (() -> Void) -> Void) {
        self.member = member
        self.whileBlocked = whileBlocked
    }

    /// 0 while it has asked for nothing.
    var session: UInt64 { state.withLock { $0.session } }

    func acquire(_ entity: EntityID, _ mode: LockMode, timeout: Milliseconds) throws(GraphError) {
        let missing = state.withLock { state -> (session: UInt64, isFirst: Bool)? in
            if let held = state.held[entity], held == mode || held == .exclusive { return nil }
            if state.session == 0 { state.session = .random(in: 1 ... .max) }
            return (state.session, state.isFirst)
        }
        guard let missing else { return }
        var failure: GraphError?
        whileBlocked {
            failure = waitForOutcome { done in
                member.lock(
                    entity, mode, session: missing.session, isFirst: missing.isFirst, timeout: timeout, done: done)
            }
        }
        if let failure { throw failure }
        state.withLock { state in
            state.held[entity] = state.held[entity] == nil ? mode : .exclusive
            state.witness = .init(
                session: missing.session, isFirst: false, entity: entity, mode: mode, timeout: timeout)
        }
    }

    // MARK: Batches

    /// A longer batch goes in parts, so that none holds up the master's thread.
    private static let requestCountMaximum = 4096
    private static let cancellationPollNanoseconds: UInt64 = 50_000_000

    var site: MemberEngine.LockSite? { member.snapshot.withLock { $0.lockSite } }

    /// Waits for an election if there is no master.
    func awaitSite(_ cancellation: (any CancellationToken)?) throws(GraphError) -> MemberEngine.LockSite {
        if let site { return site }
        whileBlocked {
            waitForOutcome { done in
                member.waitForElection(timeout: member.configuration.replication.writeTimeout) {
                    $0.lockSite != nil || cancellation?.cancellationError != nil
                } done: {
                    done(())
                }
            }
        }
        if let site { return site }
        throw cancellation?.cancellationError
            ?? GraphError(.noMaster, "there is no master now that could grant locks: nothing was applied, try again")
    }

    /// What the master has said of the present wait.
    var wait: LockWait? { state.withLock { $0.wait } }

    /// For locks that are held in this member's table: the last transaction that may have changed what they protect. nil
    /// when the member's thread has to be asked, or that transaction is not readable yet.
    func confirmHere(_ batch: LockBatch) -> TransactionID? {
        guard let (last, epoch) = member.sequencer.lastChange(under: batch),
            let applied = try? member.readableStore().applied.transactionID, last <= applied
        else { return nil }
        state.withLock { $0.epoch = $0.epoch ?? epoch }
        return last
    }

    /// Returns the last transaction that may have changed what the locks protect, once it is readable here.
    func acquire(_ batch: LockBatch, for owner: LockSession, isHeldHere: Bool) throws(GraphError) -> TransactionID {
        if isHeldHere, batch.requests.count <= Self.requestCountMaximum, let last = confirmHere(batch) { return last }
        var last = TransactionID.zero
        for start in stride(from: 0, to: batch.requests.count, by: Self.requestCountMaximum) {
            let (session, isFirst) = state.withLock { state in
                if state.session == 0 { state.session = .random(in: 1 ... .max) }
                return (state.session, state.isFirst)
            }
            let first = batch.requests[start]
            var request = ReplicationMessage.LockRequest(
                session: session, isFirst: isFirst, entity: first.key.entity, mode: first.mode, timeout: owner.timeout)
            request.batch = LockBatch(batch.requests[start...].prefix(Self.requestCountMaximum))
            request.name = owner.name ?? owner.id.description
            last = max(last, try send(request, isHeldHere: isHeldHere, owner.cancellation))
            request.isFirst = false
            request.batch = LockBatch(batch.requests[start...].prefix(1))
            state.withLock { state in
                state.hasBatches = true
                state.wait = nil
                state.witness = request
            }
        }
        return last
    }

    private func send(
        _ request: ReplicationMessage.LockRequest, isHeldHere: Bool, _ cancellation: (any CancellationToken)?
    ) throws(GraphError) -> TransactionID {
        let reply = Monitor<Result<TransactionID, GraphError>?>(nil)
        let wait = member.waits.begin { (result: Result<TransactionID, GraphError>) in
            reply.change { $0 = result }
        } inStall: { _ in
            .failure(ClientWaits.refusal)
        }
        guard let wait else { throw ClientWaits.refusal }
        member.request { [self] engine, now in
            guard wait.take() else { return }
            engine.lock(request, isHeldHere: isHeldHere, now: now) { [self] wait in
                state.withLock { $0.wait = wait }
            } done: { [self] result in
                // A request that the engine held back may outlive its cancelled transaction.
                if session != request.session { member.unlock(session: request.session) }
                wait.end(result)
            }
        } orRefuse: { refusal in
            wait.end(.failure(refusal))
        }
        var outcome: Result<TransactionID, GraphError>?
        whileBlocked {
            while outcome == nil {
                outcome = reply.wait(untilNanoseconds: monotonicNanoseconds() + Self.cancellationPollNanoseconds) { $0 }
                if let error = cancellation?.cancellationError { outcome = .failure(error) }
            }
        }
        return try outcome?.get() ?? .zero
    }

    // MARK: The end

    /// Whether ``confirm(_:)`` waits for the member's thread.
    var needsConfirmation: Bool {
        let (hasWitness, hasLocksHere) = state.withLock { ($0.witness != nil, $0.epoch != nil) }
        return hasWitness || hasLocksHere && member.lacksLeaseForRest
    }

    /// Throws unless the locks have held until now. For a transaction without a write set, whose commit would tell.
    ///
    /// It asks for one of its locks again. Only a master with its lease grants that, and only while it has the others.
    func confirm(_ cancellation: (any CancellationToken)?) throws(GraphError) {
        let (epoch, witness) = state.withLock { ($0.epoch, $0.witness) }
        if let epoch {
            if member.lacksLeaseForRest { whileBlocked { waitForOutcome { done in member.whenAwake { done(()) } } } }
            let rulesUntil = member.snapshot.withLock { $0.epoch == epoch ? $0.answersUntil : nil }
            guard let rulesUntil, Instant.now < rulesUntil else {
                throw MemberEngine.lostLocks("this member lost the mastership of \(epoch), or its lease")
            }
        }
        guard var witness else { return }
        // Nobody else can hold it, so only the answer takes time.
        witness.timeout = member.configuration.replication.leaseTime
        _ = try send(witness, isHeldHere: true, cancellation)
    }

    /// Commits unless the locks are lost. Runs on the member's thread.
    func commit(
        _ writeSet: [UInt8], _ engine: MemberEngine, _ now: Instant,
        done: @escaping @Sendable (CommitRequest.Outcome) -> Void
    ) {
        let (session, epoch, hasBatches) = state.withLock { ($0.session, $0.epoch, $0.hasBatches) }
        if let epoch, epoch != engine.core.masterEpoch {
            return done(.failure(MemberEngine.lostLocks("this member lost the mastership of \(epoch)")))
        }
        let hasLocksHere = epoch != nil
        guard hasBatches else {
            return engine.commit(writeSet, lockSession: session, hasLocksHere: hasLocksHere, now: now, done: done)
        }
        engine.commit(writeSet, lockSession: session, hasLocksHere: hasLocksHere, now: now) { [self] outcome in
            if case .success = outcome { state.withLock { $0.isCommitted = true } }
            done(outcome)
        }
    }

    func release() {
        let (session, isCommitted) = state.withLock { state in
            defer { state = State() }
            return (state.session, state.isCommitted)
        }
        guard session != 0 else { return }
        guard isCommitted else { return member.unlock(session: session) }
        member.enqueue { engine, _ in engine.forgetLocks(session: session) }
    }
}

extension ClusterMember {
    public func makeLockAuthority(
        whileBlocked: @escaping @Sendable (() -> Void) -> Void
    ) -> (any LockAuthority)? {
        ClusterLocks(self, whileBlocked: whileBlocked)
    }

    fileprivate func lock(
        _ entity: EntityID, _ mode: LockMode, session: UInt64, isFirst: Bool, timeout: Milliseconds,
        done: @escaping @Sendable (GraphError?) -> Void
    ) {
        guard let wait = waits.begin(done, inStall: { _ in ClientWaits.refusal }) else { return }
        let accepted = enqueue { engine, now in
            guard wait.take() else { return }
            engine.lock(entity, mode, session: session, isFirst: isFirst, timeout: timeout, now: now) { wait.end($0) }
        }
        if !accepted { wait.end(Self.closed) }
    }

    fileprivate func unlock(session: UInt64) {
        enqueue { engine, now in engine.unlock(session: session, now: now) }
    }
}
