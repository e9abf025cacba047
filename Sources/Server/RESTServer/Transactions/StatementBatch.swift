internal import Cypher
internal import Database
internal import GraphModel
internal import JSON
internal import QueryEngine
internal import Storage
internal import Synchronization

/// The statements of one request, which run one after the other in one transaction until one fails.
final class StatementBatch: Sendable {
    private let statements: [StatementInput]
    private let database: Database
    private let options: Database.RequestOptions
    let control: ExecutionControl
    private let makeResult: @Sendable (StatementInput, _ byteCountMaximum: Int) -> any EncodedResult
    /// Whether statements that write are refused.
    let isReadOnly: Bool
    /// Each keeps its memory reserved.
    private let finished = Mutex<[JSONWriter]>([])
    private let remarks: Mutex<[QueryNotification]> = Mutex([])
    private static let remarkCountMaximum: Int = 100
    /// Of the statements, as far as they were looked at; nil for what is no statement.
    private let plans = Mutex<[PreparedQuery?]>([])
    private let seen = Mutex<TransactionID?>(nil)

    init(
        _ statements: [StatementInput], _ options: Database.RequestOptions, _ database: Database,
        _ control: ExecutionControl,
        isReadOnly: Bool, makeResult: @escaping @Sendable (StatementInput, Int) -> any EncodedResult
    ) {
        self.statements = statements
        self.database = database
        self.control = control
        self.makeResult = makeResult
        self.isReadOnly = isReadOnly
        self.options = options
        if statements.count == 1 { database.chooseLane(for: statements[0].text, control) }
    }

    /// The results of the last run, of a failed one those before the failure.
    var results: [[UInt8]] { finished.withLock { $0.map(\.bytes) } }

    /// The first notifications of these results.
    var notifications: [QueryNotification] { remarks.withLock { $0 } }

    /// The last transaction that the last run saw.
    var snapshot: TransactionID? { seen.withLock { $0 } }

    /// Begins, runs and commits: such a transaction can run again where another one was faster. Returns the last commit.
    func autoCommit() async throws(GraphError) -> TransactionID? {
        let result = try await database.readOrWrite(options, isUrgent: control.isUrgent) { (_: Void) in
            isSmall
        } look: {
            [self] transaction throws(GraphError) -> Database.FirstLook<TransactionID?, Void> in
            if !isReadOnly, writes(transaction) { return .writes(()) }
            return .read(try runAlone(in: transaction))
        } write: { [self] transaction, _ throws(GraphError) -> TransactionID? in
            try run(in: transaction)
            return nil
        }
        return result.transactionID ?? result.value
    }

    /// Runs the statements in an open transaction.
    func proceed(in open: DetachedTransaction) async throws(GraphError) {
        try await open.run(control) {
            true
        } _: { [self] transaction throws(GraphError) in
            try run(in: transaction)
        }
    }

    /// Whether this is one statement that commits batches of its own, and the open transaction has no changes that these
    /// would have to see.
    func canRunBeside(_ open: DetachedTransaction) async throws(GraphError) -> Bool {
        guard statements.count == 1, !isReadOnly else { return false }
        return try await open.run(control) {
            true
        } _: { [self] transaction throws(GraphError) -> Bool in
            let text = statements[0].text
            let query = try database.engine.prepare(text, dialect: .cypher9, control: control, over: transaction)
            return query.commitsParts && !transaction.hasWrites
        }
    }

    /// Runs the statements as the last ones of an open transaction.
    func commit(_ open: DetachedTransaction) async throws(GraphError) -> TransactionID? {
        try await open.commit(by: options.access, control) { [self] transaction throws(GraphError) in
            try run(in: transaction)
        }.transactionID
    }

    /// Whether any of it writes. What is no statement at all does not count: the run will come to it in its turn.
    private func writes(_ transaction: Transaction) -> Bool {
        let found = statements.map {
            try? database.engine.prepare($0.text, dialect: .cypher9, control: control, over: transaction)
        }
        plans.withLock { $0 = found }
        return found.contains { (found.count == 1 ? $0?.isWrite : $0?.changesGraph) ?? false }
    }

    /// Whether these are a few brief statements, which need not wait for the checkpoint of a large transaction.
    private var isSmall: Bool {
        let statementCountMaximum = 8
        return statements.count <= statementCountMaximum
            && zip(plans.withLock { $0 }, statements).allSatisfy { $0?.isBrief($1.parameters) == true }
    }

    /// Runs all statements over a snapshot. A single one may commit parts of its work: the last of these commits is
    /// returned.
    private func runAlone(in transaction: Transaction) throws(GraphError) -> TransactionID? {
        guard let query = plans.withLock({ $0.count == 1 ? $0[0] : nil }), query.commitsParts else {
            try run(in: transaction)
            return nil
        }
        forgetResults()
        return try database.attending(control) { () throws(GraphError) in
            let maximum = database.queryByteCountMaximum(of: control)
            var statement = Statement(statements[0].text, parameters: statements[0].parameters)
            statement.request = options
            let result = makeResult(statements[0], maximum > 0 ? maximum : .max)
            let run = try database.runAlone(query, statement, control, result, in: transaction)
            keep(run.consumer)
            return run.transactionID
        }
    }

    /// Runs all statements. May run again in another transaction.
    private func run(in transaction: Transaction) throws(GraphError) {
        forgetResults()
        seen.withLock { $0 = transaction.snapshotTransactionID }
        transaction.locks?.cancellation = control
        try database.attending(control) { () throws(GraphError) in
            let maximum = database.queryByteCountMaximum(of: control)
            var left = maximum > 0 ? maximum : .max
            let plans = plans.withLock { $0 }
            for (number, input) in statements.enumerated() {
                try control.check()
                var statement = Statement(input.text, parameters: input.parameters)
                statement.control = control
                if isReadOnly { statement.refusalToWrite = .writeInReadMode }
                let result = makeResult(input, left)
                let plan = number < plans.count ? plans[number] : nil
                let complete = try database.run(statement, plan: plan, result, in: transaction)
                left -= complete.json.byteCount
                keep(complete)
            }
        }
    }

    private func keep(_ result: any EncodedResult) {
        finished.withLock { $0.append(result.json) }
        remarks.withLock { $0 += result.notifications.prefix(Self.remarkCountMaximum - $0.count) }
    }

    private func forgetResults() {
        finished.withLock { $0 = [] }
        remarks.withLock { $0 = [] }
    }
}
