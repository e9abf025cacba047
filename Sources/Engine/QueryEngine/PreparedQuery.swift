internal import Cypher
internal import FileSystem
public import GraphModel
package import Security
public import Storage
internal import Synchronization

/// A query that has been checked and planned. ``QueryEngine`` makes and keeps them. Any number of threads may run one
/// at the same time.
public final class PreparedQuery: Sendable {
    private let plan: Plan
    /// The same query planned without assumptions; nil when the plan makes none.
    private let general: PreparedQuery?
    private let variants: PlanVariants?
    private let allowance: IdleAllowance
    private let idle: IdleExecutions
    private let running: RunningQueries
    private let statistics: GraphStatistics
    /// The names in its USE clauses.
    private let usedDatabases: [String]
    /// As clients are shown it: without passwords.
    package let text: String
    private let hasFoundMany = Atomic<Bool>(false)
    private let briefTries = BriefTries()
    /// The number of nodes when the query was planned. When it has changed much, the engine plans the query again.
    let plannedNodeCount: Int
    /// The same for the labels and types that the planner has asked about.
    let plannedCounts: [PlannedCount]
    /// Roughly the memory that it keeps.
    let byteCount: Int
    /// Counts the plan of a long text, which no cache keeps.
    let reservation = AtomicLazyReference<MemoryReservation>()
    /// How often each rule has changed the plan. Empty unless rules are traced.
    package var firedRules: [PlanRule: Int] { plan.firedRules }
    /// The version of the indexes with which the query was planned.
    let plannedIndexesVersion: UInt64
    public let isExplain: Bool
    /// The names of the result's columns exactly as typed; empty when the query returns nothing.
    public let columns: [String]

    /// What a query may do, whether or not it is only explained.
    public enum Kind: Sendable {
        case reads, writes, readsAndWrites, changesSchema
    }

    public var kind: Kind {
        if !plan.isWrite { return .reads }
        if plan.changesSchema { return .changesSchema }
        return plan.columns.isEmpty ? .writes : .readsAndWrites
    }

    /// The kind as Neo4j's clients know it: `r`, `w`, `rw` or `s`. In Neo4j, what concerns the whole server is `s` too.
    package var queryType: String {
        if changesSystem || plan.asksServer { return "s" }
        return switch kind {
        case .reads: "r"
        case .writes: "w"
        case .readsAndWrites: "rw"
        case .changesSchema: "s"
        }
    }

    /// See ``ServerOperations/answersAsNeo4j``.
    package var answersAsNeo4j: Bool { plan.answersAsNeo4j }

    /// Whether the plan may be kept for the next time. One with a password may not, nor one that a server may refuse to plan.
    var isCacheable: Bool { !changesSystem }

    /// Whether it changes users or the schema.
    package var changesAdministration: Bool { (plan.changesAccounts || plan.changesSchema) && !isExplain }
    /// Whether it may change a user, a role or the catalog.
    package var changesSystem: Bool {
        plan.changesAccounts || plan.databaseCommand?.changesCatalog == true || plan.recreatesDatabase
    }
    /// Whether it writes the graph or its schema, or has a clause that reads them.
    package var usesGraph: Bool { plan.usesGraph }
    /// Whether a USE clause names `system`.
    package var usesSystem: Bool { usedDatabases.contains { $0.lowercased() == DatabaseName.system } }

    /// What a client needs to run the query. New names, which it may introduce, come on top of that.
    package var privilege: Privilege { plan.privilege }
    /// The same for a restricted user, whose changes are also checked one by one.
    package var needs: [Need] { plan.needs }

    /// The remarks that held when the query was planned. The graph may have got the missing names since.
    package var notifications: [QueryNotification] { plan.notifications }

    /// Whether its statistics say what each operator did.
    public var isProfile: Bool { plan.profiledCount > 0 }

    /// The names of what it would return, if it is only explained; else the same as ``columns``.
    public var returnedColumns: [String] { isExplain ? plan.columns.map(\.name) : columns }

    /// Whether it must run in a write transaction.
    public var isWrite: Bool { changesGraph && !plan.commitsParts }

    /// Whether running it changes the graph, in whichever transaction.
    public var changesGraph: Bool { plan.isWrite && !isExplain }

    /// Whether it commits parts of its work itself. It then runs in a read transaction, and not in one that is open.
    public var commitsParts: Bool { plan.commitsParts && !isExplain }

    /// Whether it cannot do without such commits. The batches of a procedure may also be part of an open transaction.
    package var needsCommits: Bool { plan.needsCommits }

    /// Whether the query only looks up given values in an index, and has never found many entities.
    public var isPointRead: Bool { plan.isPointRead && !hasFoundMany.load(ordering: .relaxed) }

    /// Records that the query may find many entities.
    public func recordMany() { hasFoundMany.store(true, ordering: .relaxed) }

    /// nil unless the plan is brief, and so is whatever may run in its place.
    package var brevity: Brevity? {
        variants == nil && (general?.brevity != nil || general == nil) ? plan.brevity : nil
    }

    /// Whether a run with these parameters is likely to be brief.
    package func isBrief(_ parameters: [String: Value]) -> Bool {
        guard brevity != nil, !hasFoundMany.load(ordering: .relaxed) else { return false }
        let byteCount = parameters.values.reduce(0) { addSaturating($0, $1.byteCount) }
        return byteCount <= ExecutionControl.briefByteCountMaximum / 2
    }

    /// Whether to try this run briefly. The caller tells by ``noteBriefTry(isMiss:)`` how that went.
    package func takesBriefTurn(_ parameters: [String: Value]) -> Bool { isBrief(parameters) && briefTries.takeTurn() }

    package func noteBriefTry(isMiss: Bool) { briefTries.note(isMiss: isMiss) }

    init(
        _ query: Query, over transaction: Transaction, _ options: QueryEngine.Options, _ running: RunningQueries,
        _ allowance: IdleAllowance
    ) throws(GraphError) {
        self.running = running
        statistics = options.statistics
        usedDatabases = query.usedDatabases
        idle = IdleExecutions(allowance)
        text = String(decoding: query.source, as: UTF8.self)
        self.allowance = allowance
        // All users share plans and statistics.
        let context = transaction.unfiltered { PlanContext(query, transaction, options, mode: query.mode) }
        plan = try transaction.unfiltered { () throws(GraphError) in
            try transaction.untracked { () throws(GraphError) in try Plan(Planner.plan(context)) }
        }
        variants = PlanVariants(query, options, context)
        var plain = options
        plain.nullParameters = options.nullParameters ?? [:]
        plain.makesAssumptions = false
        general =
            plan.assumptions.isEmpty ? nil : try PreparedQuery(query, over: transaction, plain, running, allowance)
        isExplain = query.mode == .explain
        columns = isExplain ? ["plan"] : plan.columns.map(\.name)
        plannedNodeCount = transaction.estimatedNodeCount
        plannedCounts = context.estimator.plannedCounts
        byteCount = context.planByteCount + 64 * query.source.count + (general?.byteCount ?? 0)
        plannedIndexesVersion = transaction.readableIndexesVersion
    }

    /// The number of executions that wait for the next run. Each of them keeps some memory.
    package var idleExecutionCount: Int { substitutes.reduce(idle.count) { $0 + $1.idleExecutionCount } }

    func dropIdleExecutions() {
        idle.dropAll()
        for other in substitutes { other.dropIdleExecutions() }
    }

    private var substitutes: [PreparedQuery] { [general].compactMap { $0 } + (variants?.all ?? []) }

    /// What runs in this one's place: a better plan for these parameters, or one without this one's assumptions.
    private func substitute(in transaction: Transaction, _ parameters: [String: Value], _ control: ExecutionControl)
        -> PreparedQuery?
    {
        let variant = variants?.variant(for: parameters) { query, options in
            try? PreparedQuery(query, over: transaction, options, running, allowance)
        }
        if let variant { return variant }
        guard let general else { return nil }
        // A plan that is shown would tell what holds for the hidden part of the graph.
        if control.filter != nil, isExplain || isProfile { return general }
        transaction.restrict(to: control.filter)
        return plan.assumptions.allSatisfy { $0.holds(in: transaction, statistics) } ? nil : general
    }

    /// Runs the query on the caller's thread, and hands out batches of rows in order.
    ///
    /// - Throws:
    ///   - errors in the query that only show when it runs, such as `.typeError`, `.propertyNotFound` and
    ///     `.entityNotFound`
    ///   - `.parameterMissing`
    ///   - `.executionLimit` when `control` ends the query
    ///   - `.readOnly` when a query that writes gets a read transaction
    ///   - any error of `onBatch`
    ///
    /// A write transaction may then have only a part of the changes, and must be given up.
    public func run(
        in transaction: Transaction, parameters: [String: Value], control: ExecutionControl,
        onBatch: (ResultBatch) throws(GraphError) -> Void
    ) throws(GraphError) -> QueryStatistics {
        try run(in: transaction, parameters: parameters, control: control, commits: nil) {
            batch, _ throws(GraphError) in try onBatch(batch)
        }
    }

    /// The same for a caller that also lets the query commit parts of its work.
    ///
    /// - Parameter onBatch: gets the transaction in which the rows are to be read.
    package func run(
        in transaction: Transaction, parameters: [String: Value], control: ExecutionControl,
        commits: (any PartialCommits)?, onBatch: (ResultBatch, Transaction) throws(GraphError) -> Void
    ) throws(GraphError) -> QueryStatistics {
        if plan.databaseCommand?.changesCatalog == true { try control.policy.requireCommands() }
        for name in usedDatabases where !changesSystem { try control.requireOwnDatabase(name) }
        if let other = substitute(in: transaction, parameters, control) {
            return try other.run(
                in: transaction, parameters: parameters, control: control, commits: commits, onBatch: onBatch)
        }
        if isExplain {
            var statistics = QueryStatistics()
            let description = PlanDescription(plan, hidesEstimates: control.filter != nil)
            statistics.plan = description
            statistics.missingParameters = plan.references.parameters.filter { parameters[$0] == nil }
            try onBatch(ResultBatch([.string(description.text)]), transaction)
            return statistics
        }
        if isWrite && transaction.isReadOnly {
            throw GraphError(.readOnly, "this query writes, it cannot run in a read transaction")
        }
        if commitsParts, commits == nil, plan.needsCommits || transaction.isReadOnly { throw .needsImplicitTransaction }
        var heldByteCount = 0
        // Memory that was freed in many small pieces goes back to the system only on request.
        defer { if heldByteCount > Self.greatByteCount { returnFreeMemory() } }
        return try execute(transaction, parameters, control, commits, &heldByteCount, onBatch)
    }

    /// Runs the query as a part of another one.
    func run(
        within frame: Frame, _ parameters: [String: Value], onBatch: (ResultBatch) throws(GraphError) -> Void
    ) throws(GraphError) -> QueryStatistics {
        for name in usedDatabases { try frame.control.requireOwnDatabase(name) }
        if isExplain { return QueryStatistics() }
        if let other = substitute(in: frame.transaction, parameters, frame.control) {
            return try other.run(within: frame, parameters, onBatch: onBatch)
        }
        let start = monotonicNanoseconds()
        let execution = execution(for: frame.control)
        let statistics = try execution.run(
            in: frame.transaction, parameters: parameters, control: frame.control,
            depth: frame.innerStatements.depth + 1
        ) { batch, _ throws(GraphError) in try onBatch(batch) }
        keep(execution, startedAt: start)
        return statistics
    }

    private func execution(for control: ExecutionControl) -> Execution {
        (plan.isReusable ? idle.take(for: control.filter) : nil) ?? Execution(plan, running, filter: control.filter)
    }

    private func keep(_ execution: Execution, startedAt start: UInt64) {
        guard plan.isReusable else { return }
        execution.reset()
        idle.put(execution, after: monotonicNanoseconds() - start)
    }

    private static let greatByteCount = 64 << 20

    private func execute(
        _ transaction: Transaction, _ parameters: [String: Value], _ control: ExecutionControl,
        _ commits: (any PartialCommits)?, _ heldByteCount: inout Int,
        _ onBatch: (ResultBatch, Transaction) throws(GraphError) -> Void
    ) throws(GraphError) -> QueryStatistics {
        let start = monotonicNanoseconds()
        defer {
            running.slow.end(start) { nanoseconds in
                SlowQueries.Report(
                    text: text, dialect: plan.dialect, parameters: plan.changesAccounts ? [:] : parameters,
                    nanoseconds: nanoseconds,
                    origin: control.origin)
            }
        }
        let execution = execution(for: control)
        // An execution that throws is not used again, because its operators stopped half-way.
        let statistics: QueryStatistics
        do throws(GraphError) {
            statistics = try running.tracking(text, control, reading: Snapshot(of: transaction)) {
                () throws(GraphError) in
                defer { heldByteCount = execution.heldByteCount }
                return try execution.run(
                    in: transaction, parameters: parameters, control: control, commits: commits, onBatch: onBatch)
            }
        } catch {
            var error = error
            error.endedStream = plan.isStreamed
            throw error
        }
        keep(execution, startedAt: start)
        return statistics
    }
}

extension GraphError {
    /// Whether an expression has failed on the values of one row.
    package var isEvaluationError: Bool { code == .arithmeticError || code == .typeError || code == .argumentError }
}
