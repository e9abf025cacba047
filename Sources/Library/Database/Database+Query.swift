public import Cypher
internal import FileSystem
public import GraphModel
public import QueryEngine
public import Storage

/// Takes the rows of one run of a query, on the worker thread, while its transaction is open.
public protocol ResultConsumer {
    /// Told first, before ``begin(columns:in:)``: for who wants to know more of a query than its columns.
    mutating func prepare(for query: PreparedQuery)
    mutating func begin(columns: [String], in transaction: Transaction) throws(GraphError)
    mutating func rows(_ batch: ResultBatch, in transaction: Transaction) throws(GraphError)
    mutating func end(_ statistics: QueryStatistics, in transaction: Transaction) throws(GraphError)
    /// Told instead of ``end(_:in:)`` when the query fails while it runs.
    mutating func fail(_ error: GraphError)
}

extension ResultConsumer {
    public mutating func fail(_ error: GraphError) {}
    public mutating func prepare(for query: PreparedQuery) {}
}

/// One statement with everything that belongs to it.
public struct Statement: Sendable {
    public var text: String
    public var dialect: Dialect
    /// By name. Names are the same here when they look the same, however their letters are encoded, unlike all other
    /// names.
    public var parameters: [String: Value]
    public var request = Database.RequestOptions()
    /// What it is refused with when it writes; nil: it may.
    public var refusalToWrite: GraphError?
    /// Lets another thread end the query.
    public var control: ExecutionControl?
    /// What its request has of the budget, for as long as the parameters live.
    package var memory: MemoryReservation?

    public init(_ text: String, dialect: Dialect = .cypher9, parameters: [String: Value] = [:]) {
        self.text = text
        self.dialect = dialect
        self.parameters = parameters
    }

    fileprivate func requireMayWrite() throws(GraphError) {
        if let refusalToWrite { throw refusalToWrite }
    }
}

/// A statement whose bookmark is applied here, with its plan if the cache has one.
package struct ReadyStatement: Sendable {
    package let statement: Statement
    package let control: ExecutionControl
    package let plan: PreparedQuery?
}

extension Database {
    /// Runs one statement in a transaction of its own and hands its rows to a consumer made by `makeConsumer`, a new one
    /// for each try. A write's consumer is returned only once the commit is acknowledged; a read's rows may leave the
    /// server while the query runs.
    public func query<Consumer: ResultConsumer & Sendable>(
        _ statement: Statement, _ makeConsumer: @escaping @Sendable () -> Consumer
    ) async throws(GraphError) -> (consumer: Consumer, transactionID: TransactionID?) {
        try await waitUntilReady(for: statement.request)
        let control = statement.control ?? makeControl(statement.request)
        return try await query(ReadyStatement(statement: statement, control: control, plan: nil), makeConsumer)
    }

    /// Runs a statement that ``begin(_:_:)`` has not answered, on one query thread, whether it reads or writes.
    ///
    /// - Parameter begun: a brief try at a write that has not ended it.
    package func query<Consumer: ResultConsumer & Sendable>(
        _ ready: ReadyStatement, after begun: BegunWrite<Consumer>? = nil,
        _ makeConsumer: @escaping @Sendable () -> Consumer
    ) async throws(GraphError) -> (consumer: Consumer, transactionID: TransactionID?) {
        let (statement, control, engine, workers) = (ready.statement, ready.control, engine, workers)
        let number = engine.running.beginStatement(control)
        defer { engine.running.endStatement(number, control) }
        if ready.plan == nil, statement.expectsReferenceNode { await createReferenceNode() }
        let write: @Sendable (Transaction, PreparedQuery) throws(GraphError) -> Consumer = {
            [self] transaction, plan throws(GraphError) in
            try workers.attending(control) { () throws(GraphError) in
                transaction.locks?.cancellation = control
                let query = try engine.prepare(
                    statement.text, dialect: statement.dialect, control: control, over: transaction, known: plan)
                return try run(query, statement, control, makeConsumer(), in: transaction)
            }
        }
        if let plan = ready.plan, plan.isWrite {
            try statement.requireMayWrite()
            if begun == nil { await reserveIDs(for: plan) }
            let result = try await self.write(
                statement.request.requestID, statement.request.isolation, begun: begun,
                isSmall: plan.isBrief(statement.parameters)
            ) {
                transaction throws(GraphError) in
                try write(transaction, plan)
            }
            return (result.value, result.transactionID)
        }
        typealias Run = (consumer: Consumer, transactionID: TransactionID?)
        chooseLane(for: statement.text, control)
        let result = try await readOrWrite(
            statement.request.requestID, statement.request.isolation, at: statement.request.snapshot,
            isUrgent: control.isUrgent
        ) { (plan: PreparedQuery) in
            plan.isBrief(statement.parameters)
        } look: {
            [self] transaction throws(GraphError) -> FirstLook<Run, PreparedQuery> in
            try workers.attending(control) { () throws(GraphError) in
                let query = try engine.prepare(
                    statement.text, dialect: statement.dialect, control: control, over: transaction, known: ready.plan)
                if query.changesGraph { try statement.requireMayWrite() }
                if query.isWrite { return .writes(query) }
                return .read(try runAlone(query, statement, control, makeConsumer(), in: transaction))
            }
        } write: { transaction, plan throws(GraphError) -> Run in
            (try write(transaction, plan), nil)
        }
        return (result.value.consumer, result.transactionID ?? result.value.transactionID)
    }

    /// Entities that a look-up on the caller's thread may find.
    private static let pointReadCountMaximum = 16

    /// Waits for the statement's bookmark and looks up its plan.
    ///
    /// A read with a known plan that is brief, such as a look-up by an index, runs at once, on the caller's thread: two
    /// changes of thread would take several times as long.
    ///
    /// - Returns: the result of such a statement; of any other the input of ``query(_:_:)``.
    package func begin<Consumer: ResultConsumer>(
        _ statement: Statement, _ makeConsumer: () -> Consumer
    ) async throws(GraphError) -> Beginning<Consumer> {
        try await waitUntilReady(for: statement.request)
        return try beginAtOnce(statement, makeConsumer)
    }

    /// The same for a request that ``isReady(for:)``, without a task.
    package func beginAtOnce<Consumer: ResultConsumer>(
        _ statement: Statement, _ makeConsumer: () -> Consumer
    ) throws(GraphError) -> Beginning<Consumer> {
        func ready(_ plan: PreparedQuery?) -> ReadyStatement {
            ReadyStatement(
                statement: statement, control: statement.control ?? makeControl(statement.request), plan: plan)
        }
        return try Self.read(
            try pipeline.readableStore(), at: statement.request.snapshot
        ) { transaction throws(GraphError) in
            let plan = engine.prepared(statement.text, dialect: statement.dialect, over: transaction)
            guard let plan, plan.isPointRead else {
                return readBriefly(ready(plan), makeConsumer, in: transaction)
            }
            let control = makeControl(statement.request, foundCountMaximum: Self.pointReadCountMaximum)
            do throws(GraphError) {
                return .answered(try run(plan, statement, control, makeConsumer(), in: transaction))
            } catch {
                // The query thread also delivers the rows before the error.
                if error.isEvaluationError { return .ready(ready(plan)) }
                guard control.hasFoundMore else { throw error }
                plan.recordMany()
                return .ready(ready(plan))
            }
        }
    }

    private func readBriefly<Consumer: ResultConsumer>(
        _ ready: ReadyStatement, _ makeConsumer: () -> Consumer, in transaction: Transaction
    ) -> Beginning<Consumer> {
        guard let plan = ready.plan, !plan.changesGraph, plan.takesBriefTurn(ready.statement.parameters)
        else { return .ready(ready) }
        let consumer = try? ready.control.briefly { () throws(GraphError) in
            try run(plan, ready.statement, ready.control, makeConsumer(), in: transaction)
        }
        plan.noteBriefTry(isMiss: consumer == nil)
        guard let consumer else { return .ready(ready) }
        return .answered(consumer)
    }

    package enum Beginning<Consumer> {
        case answered(Consumer)
        case ready(ReadyStatement)
    }

    /// Runs a statement on the caller's thread if ``begin(_:_:)`` can answer it; else returns nil and changes nothing.
    public func queryHere<Consumer: ResultConsumer>(
        _ statement: Statement, _ makeConsumer: () -> Consumer
    ) async throws(GraphError) -> Consumer? {
        if case .answered(let consumer) = try await begin(statement, makeConsumer) { consumer } else { nil }
    }

    /// Runs one statement as part of an open transaction, on the thread of that. What the statement asks beside its work
    /// (``Statement/request``) does not count but for its time limit. When it throws, the transaction may hold half of
    /// what the statement does: it is for the caller to roll it back.
    public func run<Consumer: ResultConsumer>(
        _ statement: Statement, _ consumer: Consumer, in transaction: Transaction
    ) throws(GraphError) -> Consumer {
        try run(statement, plan: nil, consumer, in: transaction)
    }

    /// - Parameter plan: the statement's plan, if the caller has it.
    package func run<Consumer: ResultConsumer>(
        _ statement: Statement, plan: PreparedQuery?, _ consumer: Consumer, in transaction: Transaction
    ) throws(GraphError) -> Consumer {
        let control = statement.control ?? makeControl(statement.request)
        let query = try engine.prepare(
            statement.text, dialect: statement.dialect, control: control, over: transaction, known: plan)
        if query.changesGraph {
            try statement.requireMayWrite()
            if transaction.locks?.isInteractive == true { try requireNotReadOnly() }
        }
        return try runWithin(query, statement, control, consumer, in: transaction)
    }

    /// The same for a statement that the server has put together.
    package func run<Consumer: ResultConsumer>(
        _ composed: ComposedStatement, _ parameters: [String: Value], _ control: ExecutionControl, _ consumer: Consumer,
        in transaction: Transaction
    ) throws(GraphError) -> Consumer {
        let query = try engine.prepare(composed, over: transaction)
        return try run(query, Statement(query.text, parameters: parameters), control, consumer, in: transaction)
    }

    /// The plan of a query as it would run now, see ``PlanDescription/text``. Plans again, on the caller's thread.
    public func plan(of text: String, dialect: Dialect) throws(GraphError) -> String {
        try Self.read(try pipeline.readableStore()) { transaction throws(GraphError) -> String in
            let query = try engine.prepare("EXPLAIN " + text, dialect: dialect, over: transaction)
            let statistics = try query.run(in: transaction, parameters: [:], control: ExecutionControl()) { _ in }
            return statistics.plan?.text ?? ""
        }
    }

    /// A control with the time limits that apply to a request, for a caller that wants to end the query itself.
    public func makeControl(_ request: RequestOptions) -> ExecutionControl {
        makeControl(request, foundCountMaximum: .max)
    }

    /// The end of a time that begins now, on the monotonic clock; nil where that is beyond it.
    private static func deadline(after limit: Milliseconds) -> UInt64? {
        let (nanoseconds, isBeyond) = limit.rawValue.multipliedReportingOverflow(by: 1_000_000)
        let (deadline, isBeyondToo) = monotonicNanoseconds().addingReportingOverflow(nanoseconds)
        return isBeyond || isBeyondToo ? nil : deadline
    }

    /// - Parameter none: the amount that means no limit.
    private static func tighter<Amount: Comparable>(_ one: Amount, _ other: Amount?, none: Amount) -> Amount {
        guard let other, other != none else { return one }
        return one == none ? other : min(one, other)
    }

    /// The memory for what a front end keeps of a query; 0 is no limit.
    package func queryByteCountMaximum(of control: ExecutionControl) -> Int {
        Self.tighter(sharedOptions.all.queryByteCountMaximum, control.origin?.access.limits?.queryByteCount, none: 0)
    }

    private func makeControl(_ request: RequestOptions, foundCountMaximum: Int) -> ExecutionControl {
        let options = sharedOptions
        let limits = request.origin?.access.limits
        var limit = Self.tighter(options.all.queryTimeout, request.timeout, none: 0)
        limit = Self.tighter(limit, limits?.queryTimeout, none: 0)
        if !options.all.limitsByName.isEmpty { limit = Self.tighter(limit, self.limits.queryTimeout, none: 0) }
        return ExecutionControl(
            deadlineNanoseconds: limit.rawValue == 0 ? nil : Self.deadline(after: limit),
            byteCountMaximum: Self.tighter(options.all.queryByteCountMaximum, limits?.queryByteCount, none: 0),
            statementInstant: nil,
            foundCountMaximum: foundCountMaximum, origin: request.origin, passwords: options.all.passwords,
            form: request.form, surroundings: self, memory: QueryMemory(budget: memory, spill: context.spill))
    }

    /// Every statement of a client comes here: this is where it is refused what its sender may not do.
    func run<Consumer: ResultConsumer>(
        _ query: PreparedQuery, _ statement: Statement, _ control: ExecutionControl, _ consumer: consuming Consumer,
        in transaction: Transaction, _ parts: StatementParts? = nil
    ) throws(GraphError) -> Consumer {
        do throws(GraphError) {
            let access = control.access
            try access.require(query.privilege, or: query.needs, at: .statement)
            if query.changesSystem { try access.requireOwnName() }
            access.limit(transaction)
            // Locks, replays and events between the statements see the whole store.
            defer { transaction.restrict(to: nil) }
            try requireGraph(for: query, from: control.origin)
            var consumer = consume consumer
            if let session = transaction.locks { writingTransactions.note(query.text, of: control.origin, in: session) }
            consumer.prepare(for: query)
            try consumer.begin(columns: query.columns, in: transaction)
            let firstChange = transaction.changeCount
            let statistics: QueryStatistics
            do throws(GraphError) {
                statistics = try query.run(
                    in: transaction, parameters: statement.parameters, control: control, commits: parts
                ) { batch, transaction throws(GraphError) in try consumer.rows(batch, in: transaction) }
            } catch {
                consumer.fail(error)
                throw error
            }
            try transaction.requireIntact()
            if query.changesGraph, !transaction.isReadOnly {
                try access.requireDetails(of: transaction, since: firstChange)
                // Before its locks are taken, which would hold the migration up.
                try MigrationFence.requirePassage(of: transaction)
                if query.changesAdministration { transaction.usedNeeds += query.needs }
                transaction.usedPrivilege = max(transaction.usedPrivilege, query.privilege)
            }
            if !query.changesAdministration, !SchemaChangeList(of: transaction, since: firstChange).descriptions.isEmpty
            {
                transaction.hasHiddenSchemaChanges = true
            }
            if !transaction.isReadOnly { transaction.author = control.origin }
            // Drivers and mappers expect a duplicate key to fail its statement, not the commit.
            if transaction.locks?.isInteractive == true { try transaction.checkUniqueness(since: firstChange) }
            try consumer.end(statistics, in: transaction)
            note(query, control, nil)
            return consumer
        } catch {
            note(query, control, error)
            throw error
        }
    }

    private func note(_ query: PreparedQuery, _ control: ExecutionControl, _ error: GraphError?) {
        // Any other run that fails may have sent rows.
        let isFailedTry = error != nil && (control.isBrief || control.hasFoundMore)
        if !isFailedTry, !query.changesAdministration {
            sharedOptions.all.noteDataStatement?(query, name, control.origin, error)
        }
        // What failed for a moment, or in a brief try, runs again.
        guard !control.isBrief, query.changesAdministration || error?.code == .forbidden, !(error?.isRetryable ?? false)
        else { return }
        AuditTrail(of: self).note(query.changesAdministration ? query.text : "a statement", of: control.origin, error)
    }
}

/// Collects every row in memory.
public struct RowCollector: ResultConsumer, Sendable {
    public private(set) var columns: [String] = []
    public private(set) var rows: [[Value]] = []
    public private(set) var statistics: QueryStatistics?

    public init() {}

    public mutating func begin(columns: [String], in transaction: Transaction) { self.columns = columns }
    public mutating func rows(_ batch: ResultBatch, in transaction: Transaction) {
        for row in 0..<batch.rowCount {
            rows.append((0..<batch.columnCount).map { batch.value(row: row, column: $0) })
        }
    }
    public mutating func end(_ statistics: QueryStatistics, in transaction: Transaction) {
        self.statistics = statistics
    }
}
