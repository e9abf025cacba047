import GraphModel
import Replication
import Storage
import Synchronization

/// Four accounts, which the reference node lists. Transfers keep their sum. The first two also say whether their owner is on
/// call, and one always is: only serializable transactions keep that, since each writes one of them and reads both.
struct Bank {
    enum Statement: Equatable {
        case open
        case add(Int64, to: NodeID)
        /// Its owner leaves if the other one is on call, and comes back otherwise.
        case changeShift(of: NodeID)
    }

    private static let accountCount = 4
    private static let (accountsKey, balanceKey, onCallKey) = ("accounts", "balance", "onCall")

    let accounts: [NodeID]

    /// nil until it has been opened.
    init?(_ transaction: Transaction) {
        guard case .list(let ids)? = Self.value(Self.accountsKey, of: NodeID(0), transaction) else { return nil }
        accounts = ids.elements.compactMap { if case .integer(let id) = $0 { NodeID(UInt64(id)) } else { nil } }
    }

    static func run(_ statement: Statement, in transaction: Transaction) throws(GraphError) {
        switch statement {
        case .open: try open(transaction)
        case .add(let amount, let account):
            let balance = balance(of: account, transaction)
            try transaction.setProperty(balanceKey, to: .integer(balance + amount), ofNode: account)
        case .changeShift(let account):
            let isAnybodyOff = Bank(transaction)?.onCallCount(transaction) != 2
            try transaction.setProperty(onCallKey, to: .boolean(isAnybodyOff), ofNode: account)
        }
    }

    private static func open(_ transaction: Transaction) throws(GraphError) {
        guard Bank(transaction) == nil else { return }
        var ids: [Value] = []
        for _ in 0..<accountCount {
            let account = try transaction.createNode(properties: [
                (balanceKey, .integer(0)), (onCallKey, .boolean(true)),
            ])
            ids.append(.integer(Int64(account.rawValue)))
        }
        try transaction.setProperty(accountsKey, to: .list(ids), ofNode: NodeID(0))
    }

    /// What is wrong in a snapshot; nil when nothing is.
    func audit(_ transaction: Transaction) -> String? {
        let sum = accounts.reduce(0) { $0 + Self.balance(of: $1, transaction) }
        if sum != 0 { return "11: the accounts add up to \(sum) at \(transaction.snapshotTransactionID)" }
        return onCallCount(transaction) == 0 ? "11: nobody is on call at \(transaction.snapshotTransactionID)" : nil
    }

    private func onCallCount(_ transaction: Transaction) -> Int {
        accounts.prefix(2).count { Self.value(Self.onCallKey, of: $0, transaction) == .boolean(true) }
    }

    private static func balance(of account: NodeID, _ transaction: Transaction) -> Int64 {
        if case .integer(let balance)? = value(balanceKey, of: account, transaction) { balance } else { 0 }
    }

    private static func value(_ name: String, of node: NodeID, _ transaction: Transaction) -> Value? {
        transaction.token(.propertyKey, name).flatMap { transaction.property($0, ofNode: node) }
    }
}

/// An explicit transaction under way. It takes the steps of `StatementRunner` and `DeferredLocking`, which need threads.
final class Teller {
    enum Step { case runStatement, takeLocks, validate, takeCommitOrder, commit, takeOutcome }

    final class Inbox: Sendable {
        let answer = Mutex<Result<TransactionID, GraphError>?>(nil)
    }

    let node: SimulatedNode
    weak var store: Store?
    let incarnation: Int
    let number: UInt64
    let session: LockSession
    var transaction: Transaction
    var statements: [Bank.Statement]
    var savepoint: Savepoint
    var step = Step.runStatement
    var hasLocks = false
    let opensBank: Bool
    let holdsLocksEverywhere: Bool
    let inbox = Inbox()

    init(at node: SimulatedNode, _ store: Store, number: UInt64, isSerializable: Bool, _ statements: [Bank.Statement]) {
        (self.node, self.store, incarnation, self.number) = (node, store, node.incarnation, number)
        self.statements = statements
        opensBank = statements == [.open]
        holdsLocksEverywhere = node.engine?.options.announcesCapabilities ?? false
        session = store.locks.makeSession(.suspending, timeout: .init(.max))
        session.isolation = isSerializable ? .serializable : .snapshot
        session.deferLocks(name: "teller-\(number)")
        var options = WriteOptions()
        (options.isSerializable, options.tracksReads) = (isSerializable, true)
        transaction = store.beginWrite(node.engine?.reserve ?? IDReserve(), locks: session, options: options)
        savepoint = transaction.savepoint
    }
}

// Clients with several locks, read refresh and serializable transactions.
extension SimulatedCluster {
    /// Takes one step, if the last one has its answer.
    func runTeller(_ index: Int) {
        guard let teller = tellers[index] else { return beginTeller(index) }
        let node = teller.node
        guard node.incarnation == teller.incarnation, let engine = node.engine else { return tellers[index] = nil }
        if node.isPaused || node.isBlocked { return }
        let goesOn = engine.store != nil && engine.store === teller.store && (try? advance(teller, engine)) ?? false
        if !goesOn {
            tellers[index] = nil
            teller.session.release()
            engine.unlock(session: teller.number, now: node.now)
        }
        settle(node)
    }

    private func beginTeller(_ index: Int) {
        let node = random.pick(members.filter { !sick.contains($0.index) })
        // Members of the first version know no claims, and so no serializable transactions.
        guard !isCalm, !isSilent, let engine = node.engine, let store = engine.store, engine.core.clusterVersion >= 2
        else { return }
        var statements: [Bank.Statement] = [.open]
        var isSerializable = false
        if let bank = Bank(store.beginRead()) {
            violation = violation ?? bank.audit(store.beginRead())
            let accounts = bank.accounts.shuffled(using: &random)
            isSerializable = random.below(2) == 0
            statements =
                isSerializable
                ? [.changeShift(of: random.pick(Array(bank.accounts.prefix(2))))]
                : [.add(-2, to: accounts[0]), .add(1, to: accounts[1]), .add(1, to: accounts[2])]
        }
        tellers[index] = Teller(
            at: node, store, number: random.next() | 1, isSerializable: isSerializable, statements)
    }

    /// Returns whether the transaction goes on.
    private func advance(_ teller: Teller, _ engine: MemberEngine) throws(GraphError) -> Bool {
        let transaction = teller.transaction
        switch teller.step {
        case .runStatement:
            teller.savepoint = transaction.savepoint
            try Bank.run(teller.statements[0], in: transaction)
            teller.step = .takeLocks
            try request(transaction.locksNeeded(since: teller.savepoint), for: teller, engine)
        case .takeLocks:
            guard let lastChange = try teller.inbox.answer.withLock({ $0.take() })?.get() else { return true }
            if lastChange > transaction.snapshotTransactionID {
                guard let refreshed = try transaction.refreshed(rollingBackTo: teller.savepoint) else { return false }
                teller.transaction = refreshed
            } else {
                transaction.finishStatement()
                teller.statements.removeFirst()
            }
            let end: Teller.Step = teller.session.isolation == .serializable ? .validate : .commit
            teller.step = teller.statements.isEmpty ? end : .runStatement
        case .validate:
            teller.step = .takeCommitOrder
            try request(LockBatch(exclusive: .serializableCommit), for: teller, engine)
        case .takeCommitOrder:
            guard try teller.inbox.answer.withLock({ $0.take() })?.get() != nil else { return true }
            if transaction.hasOldSnapshot {
                guard let refreshed = try transaction.refreshed(rollingBackTo: transaction.savepoint) else {
                    return false
                }
                teller.transaction = refreshed
            }
            teller.step = .commit
        case .commit:
            guard teller.hasLocks else { return false }
            teller.step = .takeOutcome
            engine.commit(try transaction.finish(), lockSession: teller.number, now: teller.node.now) {
                [inbox = teller.inbox] outcome in inbox.answer.withLock { $0 = outcome }
            }
        case .takeOutcome:
            guard let outcome = teller.inbox.answer.withLock({ $0.take() }) else { return true }
            check(outcome, of: teller)
            return false
        }
        return true
    }

    /// Who would have to wait for another transaction of its own member gives up.
    private func request(_ batch: LockBatch, for teller: Teller, _ engine: MemberEngine) throws(GraphError) {
        let missing = teller.session.register(batch)
        guard let first = missing.requests.first else {
            return teller.inbox.answer.withLock { $0 = .success(.zero) }
        }
        let now = teller.node.now
        guard let site = engine.lockSite(now: now), site != .hereOnly else {
            throw GraphError(.noMaster, "no master grants batches of locks")
        }
        if site == .here { for lock in missing.requests { try teller.session.acquire(lock.key, lock.mode) } }
        var request = ReplicationMessage.LockRequest(
            session: teller.number, isFirst: !teller.hasLocks, entity: first.key.entity, mode: first.mode,
            timeout: 2000)
        (request.batch, request.name) = (missing, teller.session.name ?? "")
        teller.hasLocks = true
        engine.lock(request, isHeldHere: site == .here, now: now, onWait: { _ in }) { [inbox = teller.inbox] result in
            inbox.answer.withLock { $0 = result }
        }
    }

    private func check(_ outcome: Result<TransactionID, GraphError>, of teller: Teller) {
        switch outcome {
        case .success: bankCommitCount += 1
        case .failure(let error):
            // Other clients write to the reference node without locks, so the transaction that opens the bank may lose.
            guard error.code == .conflict, error.conflictingTransaction != nil, !teller.opensBank else { return }
            // In the releases without capabilities, locks hold only on their own member.
            guard teller.holdsLocksEverywhere else { return }
            violation = violation ?? "11: a transaction that had all its locks was overtaken: \(error.message)"
        }
    }
}
