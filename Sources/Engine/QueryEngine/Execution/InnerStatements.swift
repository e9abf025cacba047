internal import Cypher
internal import GraphModel
internal import Security
internal import Storage

/// Statements that procedures run on behalf of the one that calls them, with their plans.
struct InnerStatements {
    private var plans: [CodeUnitKey: PreparedQuery] = [:]
    private let allowance = IdleAllowance(countMaximum: 64)
    /// How many statements are around this one.
    var depth = 0

    /// A statement may run one that runs itself.
    static let depthMaximum = 16
    private static let planCountMaximum = 256

    mutating func removeAll() { if !plans.isEmpty { plans.removeAll() } }

    mutating func plan(
        _ statement: ComposedStatement, over transaction: Transaction, _ running: RunningQueries,
        _ extensions: ExtensionCatalog, _ operations: ServerOperations?
    ) throws(GraphError) -> PreparedQuery {
        if let known = plans[CodeUnitKey(statement.key)] { return known }
        guard depth < Self.depthMaximum else {
            throw GraphError(
                .argumentError, "statements run each other more than \(Self.depthMaximum) deep: does one run itself?")
        }
        var options = QueryEngine.Options()
        options.extensions = extensions
        options.answersAsNeo4j = operations?.answersAsNeo4j ?? false
        let plan = try PreparedQuery(
            try statement.makeQuery(), over: transaction, options, running, allowance)
        if plans.count >= Self.planCountMaximum { plans.removeAll() }
        plans[CodeUnitKey(statement.key)] = plan
        return plan
    }
}

extension Frame {
    /// Runs a statement in the transaction of this one. It goes through the same operators, its changes count as changes
    /// of this statement, and what ends this one ends it.
    ///
    /// - Throws: also `.accessMode`, for a statement that writes where this one only reads, and `.forbidden`.
    func run(
        _ statement: ComposedStatement, _ parameters: [String: Value], mayWrite: Bool,
        take: (MapValue) throws(GraphError) -> Void
    ) throws(GraphError) {
        let plan = try innerStatements.plan(statement, over: transaction, running, extensions, operations)
        try control.access.require(plan.privilege, or: plan.needs, at: .innerStatement)
        // The text around it would show the password, and the audit log would miss the change.
        guard plan.isCacheable else {
            throw GraphError(.argumentError, "a procedure cannot change users or databases: send the command by itself")
        }
        if plan.changesGraph {
            guard mayWrite, !transaction.isReadOnly else { throw .writeWithinReading }
            transaction.usedPrivilege = max(transaction.usedPrivilege, plan.privilege)
        }
        let changes = try plan.run(within: self, parameters) { batch throws(GraphError) in
            for row in 0..<batch.rowCount {
                try take(MapValue(plan.columns.enumerated().map { ($1, batch.value(row: row, column: $0)) }))
            }
        }
        statistics.add(changes)
    }
}

extension GraphError {
    /// Not `.readOnly`: drivers take that for a member that is no longer the master, and try elsewhere.
    static let writeWithinReading = GraphError(
        .accessMode,
        "a statement that writes cannot run where a procedure only reads: use one that may write, such as apoc.cypher.doIt, or the second statement of apoc.periodic.iterate"
    )
}
