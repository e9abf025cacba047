internal import FileSystem
internal import GraphModel
internal import ProcedureAPI
internal import Storage

/// `apoc.periodic.*`: work in batches, each a transaction. They run one after the other, whatever `parallel` says.
enum PeriodicProcedures {
    static let all = [iterate, commit].map { procedure in
        var procedure = procedure
        procedure.commitsBatches = true
        return procedure
    }

    private static let iterate =
        UserProcedure(
            "apoc.periodic.iterate", [.string("cypherIterate"), .string("cypherAction"), .map("config")],
            gives: [
                "batches": .integer, "total": .integer, "timeTaken": .integer, "committedOperations": .integer,
                "failedOperations": .integer, "failedBatches": .integer, "retries": .integer, "errorMessages": .map,
                "batch": .map, "operations": .map, "wasTerminated": .boolean, "failedParams": .map,
                "updateStatistics": .map,
            ], mode: .write,
            "Runs the second statement for batches of the first one's rows. Errors of batches are in the result."
        ) { context, arguments throws(GraphError) in
            var job = try BatchJob(context, arguments)
            try job.run(over: arguments.string(0))
            return [job.summary]
        }

    private static let commit =
        UserProcedure(
            "apoc.periodic.commit", [.string("statement"), .map("params", .noOptions)],
            gives: [
                "updates": .integer, "executions": .integer, "runtime": .integer, "batches": .integer,
                "failedBatches": .integer, "batchErrors": .map, "failedCommits": .integer, "commitErrors": .map,
                "wasTerminated": .boolean,
            ], mode: .write, "Runs a statement again and again, until it returns 0 or fails."
        ) { context, arguments throws(GraphError) in
            let (text, start) = (try arguments.string(0), monotonicNanoseconds())
            guard text.lowercased().contains("limit") else { throw arguments.invalid("the statement needs a LIMIT") }
            var (parameters, total, count, executionCount, failure) = (
                try arguments.map(1).parameters, 0, 0, 0, GraphError?.none
            )
            while true {
                (parameters["_count"], parameters["_total"]) = (.count(count), .count(total))
                failure = try context.commitBatch { inside throws(GraphError) in
                    count =
                        if case .integer(let number)? = try inside.values(of: text, parameters).first {
                            Int(number)
                        } else { 0 }
                }
                guard failure == nil, count > 0 else { break }
                (total, executionCount) = (addSaturating(total, count), executionCount + 1)
            }
            let counts = [total, executionCount, seconds(since: start), executionCount + 1, failure == nil ? 0 : 1]
            return [
                counts.map(Value.count) + [
                    failure.map { .map([$0.message: .count(1)]) } ?? .noOptions, .count(0), .noOptions, .boolean(false),
                ]
            ]
        }
}

private func seconds(since start: UInt64) -> Int { Int((monotonicNanoseconds() - start) / 1_000_000_000) }

/// One call of `apoc.periodic.iterate`.
private struct BatchJob {
    private enum Mode: String {
        /// The action runs once for a batch, behind an UNWIND of it.
        case batch = "BATCH"
        /// It runs once for a batch, which it finds in `$_batch`.
        case wholeBatch = "BATCH_SINGLE"
        case row = "SINGLE"
    }

    private struct Tally {
        var (committed, failed) = (0, 0)
        var total: Int { committed + failed }

        func value(_ errors: Value) -> Value {
            .map(["total": .count(total), "committed": .count(committed), "failed": .count(failed), "errors": errors])
        }
    }

    private let context: any ProcedureContext
    private let action: String
    private let config: MapValue
    private let parameters: [String: Value]
    private let mode: Mode
    private let batchSize: Int
    private let start = monotonicNanoseconds()
    private let earlierCounts: [(name: String, count: Int)]
    private var (batches, operations, retryCount) = (Tally(), Tally(), 0)
    private var errors: [String: Int] = [:]
    private var failedRows: [MapEntry] = []

    init(_ context: any ProcedureContext, _ arguments: Arguments) throws(GraphError) {
        let (action, config) = (try arguments.string(1), try arguments.map(2))
        (self.context, self.action, self.config, earlierCounts) = (context, action, config, context.changeCounts)
        parameters = MapValue(try context.properties(of: config["params"] ?? .null)).parameters
        // JavaScript sends every number as a float.
        guard let size = Int(exactly: (config["batchSize"] ?? .count(10_000)).asDouble ?? 0), size > 0 else {
            throw arguments.invalid("batchSize must be a whole number above 0")
        }
        guard
            let mode = Mode(
                rawValue: config.string("batchMode")?.uppercased()
                    ?? (config.boolean("iterateList") == false ? "SINGLE" : "BATCH"))
        else { throw arguments.invalid("batchMode is BATCH, BATCH_SINGLE or SINGLE") }
        (batchSize, self.mode) = (
            size, mode == .batch && action.lowercased().contains("unwind $_batch") ? .wholeBatch : mode
        )
    }

    mutating func run(over source: String) throws(GraphError) {
        var rows: [MapValue] = []
        // Within one transaction the source would see the changes of the batches, so it has to end first.
        let (context, isStreamed) = (context, context.transaction.isReadOnly)
        try context.run(source, parameters, mayWrite: !isStreamed) { row throws(GraphError) in
            try context.hold(row.byteCount)
            rows.append(row)
            if isStreamed, rows.count == batchSize { try commit(exchange(&rows, with: [])) }
        }
        for first in stride(from: 0, to: rows.count, by: batchSize) {
            try commit(Array(rows[first...].prefix(batchSize)))
        }
    }

    private mutating func commit(_ rows: [MapValue]) throws(GraphError) {
        defer { context.release(rows.reduce(0) { $0 + $1.byteCount }) }
        var triesLeft = config["retries"]?.asDouble ?? 0
        while let error = try context.commitBatch({ inside throws(GraphError) in try apply(rows, inside) }) {
            // These would be the same for every batch.
            if [.syntaxError, .procedureNotFound, .forbidden].contains(error.code) { throw error }
            guard triesLeft >= 1 else { return try record(error, rows) }
            (triesLeft, retryCount) = (triesLeft - 1, retryCount + 1)
            try context.sleep(milliseconds: 100)
        }
        batches.committed += 1
        operations.committed += rows.count
    }

    private func apply(_ rows: [MapValue], _ inside: any ProcedureContext) throws(GraphError) {
        let parameters = parameters.merging([
            "_batch": .list(rows.map { .map($0) }), "_count": .count(operations.total),
        ]) { $1 }
        // An action that declares a column itself expects it as a parameter.
        if mode == .row
            || rows[0].entries.contains(where: { action.lowercased().contains("$\($0.key.lowercased()) as ") })
        {
            for row in rows {
                try inside.run(
                    row.declaration(from: "$") + action, parameters.merging(row.parameters) { $1 }, mayWrite: true
                ) { _ in }
            }
        } else {
            try inside.run(
                (mode == .batch ? "UNWIND $_batch AS _batch " + rows[0].declaration(from: "_batch.") : "") + action,
                parameters, mayWrite: true
            ) { _ in }
        }
    }

    private mutating func record(_ error: GraphError, _ rows: [MapValue]) throws(GraphError) {
        if errors[error.message] == nil { try context.hold(error.message.utf8.count) }
        errors[error.message, default: 0] += 1
        if let limit = config.integer("failedParams"), limit >= 0 {
            let kept = Value.list(rows.prefix(addSaturating(Int(limit), 1)).map { .map($0) })
            try context.hold(kept.byteCount)
            failedRows.append((String(batches.total), kept))
        }
        batches.failed += 1
        operations.failed += rows.count
    }

    var summary: [Value] {
        let messages = Value.map(MapValue(errors.sorted(by: <).map { ($0, .count($1)) }))
        // Without the counts of indexes and constraints.
        let changes: [MapEntry] = zip(context.changeCounts, earlierCounts).dropLast(4).map {
            ($0.name, .count($0.count - $1.count))
        }
        return [
            batches.total, operations.total, seconds(since: start), operations.committed, operations.failed,
            batches.failed, retryCount,
        ].map(Value.count)
            + [
                messages, batches.value(messages), operations.value(messages), .boolean(false),
                .map(MapValue(failedRows)), .map(MapValue(changes)),
            ]
    }
}
