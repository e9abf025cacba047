internal import Cypher
internal import FileSystem
internal import GraphModel
internal import ProcedureAPI
internal import Storage

/// One call of `apoc.periodic.iterate`, or of a procedure that works in the same way.
struct BatchJob {
    private struct Tally {
        var committed = 0
        var failed = 0
        var total: Int { committed + failed }

        func value(_ errors: Value) -> Value {
            .map(["total": .count(total), "committed": .count(committed), "failed": .count(failed), "errors": errors])
        }
    }

    private static let defaultBatchSize = 10_000
    private static let retryPauseMilliseconds = 100
    /// Errors that would be the same for every batch.
    private static let fatalErrors: [ErrorCode] = [.syntaxError, .procedureNotFound]
    /// APOC's `updateStatistics` lack these.
    private static let schemaCounts = ["indexesAdded", "indexesRemoved", "constraintsAdded", "constraintsRemoved"]

    private let context: any ProcedureContext
    private let actionText: String
    private let parameters: [String: Value]
    private let mode: BatchAction.Mode
    private let batchSize: Int
    private let retryCountMaximum: Int
    /// The index of the last row of a failed batch that the result shows; negative for none.
    private let lastFailedRowIndex: Int
    private let start = monotonicNanoseconds()
    private let earlierCounts: [(name: String, count: Int)]

    /// Made for the first batch, which tells the columns.
    private var action: BatchAction?
    private var batches = Tally()
    private var operations = Tally()
    private var retryCount = 0
    private var errors: [String: Int] = [:]
    private var failedRows: [MapEntry] = []

    /// - Parameter given: the parameters of both statements; nil to take them from the option `params`.
    init(
        _ action: String, given: [String: Value]? = nil, _ context: any ProcedureContext,
        _ options: inout ProcedureOptions
    ) throws(GraphError) {
        self.context = context
        actionText = action
        earlierCounts = context.changeCounts
        parameters =
            if let given { given } else {
                MapValue(try context.properties(of: options.value("params") ?? .null)).parameters
            }
        batchSize = try options.integer("batchSize") ?? Self.defaultBatchSize
        guard batchSize > 0 else { throw options.invalid("batchSize", "must be 1 or more, not \(batchSize)") }
        let iteratesList = try options.boolean("iterateList") ?? true
        mode = try options.choice("batchMode") ?? (iteratesList ? .batch : .row)
        retryCountMaximum = try options.integer("retries") ?? 0
        lastFailedRowIndex = try options.integer("failedParams") ?? -1
        options.accept("parallel", ifEqualTo: .boolean(false))
        options.accept("concurrency", ifEqualTo: .integer(1))
        options.accept("planner", ifEqualTo: .string("DEFAULT"))
    }

    mutating func run(over source: ComposedStatement) throws(GraphError) {
        var rows: [MapValue] = []
        let context = context
        // Within one transaction the source would see the changes of the batches, so it has to end first.
        let isStreamed = context.transaction.isReadOnly
        try context.run(source, parameters, mayWrite: !isStreamed) { row throws(GraphError) in
            try context.hold(row.byteCount)
            rows.append(row)
            if isStreamed, rows.count == batchSize { try commit(exchange(&rows, with: [])) }
        }
        for first in stride(from: 0, to: rows.count, by: batchSize) {
            try commit(Array(rows[first...].prefix(batchSize)))
        }
        // APOC commits an empty batch when there are no rows.
        if batches.total == 0, context.answersAsNeo4j { batches.committed = 1 }
    }

    private mutating func commit(_ rows: [MapValue]) throws(GraphError) {
        defer { context.release(rows.reduce(0) { $0 + $1.byteCount }) }
        let action = if let action { action } else { try BatchAction(actionText, mode, columns: rows[0].keys, context) }
        self.action = action
        let parameters = parameters.merging(["_count": .count(operations.total)]) { $1 }
        var retriesLeft = retryCountMaximum
        while let error = try context.commitBatch({ inside throws(GraphError) in
            try action.apply(to: rows, parameters, inside)
        }) {
            if Self.fatalErrors.contains(error.code) { throw error }
            guard retriesLeft > 0 else { return try record(error, rows) }
            retriesLeft -= 1
            retryCount += 1
            try context.sleep(milliseconds: Self.retryPauseMilliseconds)
        }
        batches.committed += 1
        operations.committed += rows.count
    }

    private mutating func record(_ error: GraphError, _ rows: [MapValue]) throws(GraphError) {
        if errors[error.message] == nil { try context.hold(error.message.utf8.count) }
        errors[error.message, default: 0] += 1
        if lastFailedRowIndex >= 0 {
            let kept = Value.list(rows.prefix(addSaturating(lastFailedRowIndex, 1)).map { .map($0) })
            try context.hold(kept.byteCount)
            failedRows.append((String(batches.total), kept))
        }
        batches.failed += 1
        operations.failed += rows.count
    }

    /// The columns that all such procedures have first.
    static let outcomeFields = Field.list([
        "batches": .integer, "total": .integer, "timeTaken": .integer, "committedOperations": .integer,
        "failedOperations": .integer, "failedBatches": .integer, "retries": .integer, "errorMessages": .map,
        "batch": .map, "operations": .map,
    ])

    /// The values of ``outcomeFields``.
    var outcome: [Value] {
        let messages = Value.map(MapValue(errors.sorted(by: <).map { ($0, .count($1)) }))
        let counts = [
            batches.total, operations.total, PeriodicProcedures.seconds(since: start), operations.committed,
            operations.failed, batches.failed, retryCount,
        ]
        return counts.map(Value.count) + [messages, batches.value(messages), operations.value(messages)]
    }

    /// The row of `apoc.periodic.iterate`.
    var summary: [Value] {
        let changes = context.changes(since: earlierCounts).filter { !Self.schemaCounts.contains($0.key) }
        return outcome + [.boolean(false), .map(MapValue(failedRows)), .map(MapValue(changes))]
    }
}

extension ProcedureContext {
    /// What the statement has changed since it had these ``changeCounts``.
    func changes(since earlier: [(name: String, count: Int)]) -> [MapEntry] {
        zip(changeCounts, earlier).map { now, before in (now.name, .count(now.count - before.count)) }
    }
}
