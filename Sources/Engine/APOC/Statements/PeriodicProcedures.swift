internal import Cypher
internal import FileSystem
internal import GraphModel
internal import ProcedureAPI

/// `apoc.periodic.*`: work in batches, each a transaction. They run one after the other, whatever `parallel` says.
enum PeriodicProcedures {
    static let all = [iterate.committingBatches, commit.committingBatches]

    private static let iterate =
        UserProcedure(
            "apoc.periodic.iterate", [.string("cypherIterate"), .string("cypherAction"), .map("config")],
            BatchJob.outcomeFields
                + Field.list(["wasTerminated": .boolean, "failedParams": .map, "updateStatistics": .map]),
            .write,
            "Runs the second statement for batches of the first one's rows. Errors of batches are in the result.",
            .rows { context, arguments throws(GraphError) in
                let action = try arguments.string(1)
                var job = try arguments.options(2, context) { options throws(GraphError) in
                    try BatchJob(action, context, &options)
                }
                try job.run(over: .written(arguments.string(0)))
                return [job.summary]
            })

    private static let commit =
        UserProcedure(
            "apoc.periodic.commit", [.string("statement"), .map("params", .noOptions)],
            gives: [
                "updates": .integer, "executions": .integer, "runtime": .integer, "batches": .integer,
                "failedBatches": .integer, "batchErrors": .map, "failedCommits": .integer, "commitErrors": .map,
                "wasTerminated": .boolean,
            ], mode: .write, "Runs a statement again and again, until it returns 0 or fails."
        ) { context, arguments throws(GraphError) in
            let text = try arguments.string(0)
            guard try context.outline(of: text).mayLimitRows else {
                throw arguments.invalid("the statement needs a LIMIT")
            }
            return [try repeatUntilDone(.written(text), arguments.map(1).parameters, context)]
        }

    /// Returns the row of `apoc.periodic.commit`.
    private static func repeatUntilDone(
        _ statement: ComposedStatement, _ given: [String: Value], _ context: any ProcedureContext
    ) throws(GraphError) -> [Value] {
        let start = monotonicNanoseconds()
        var parameters = given
        var total = 0
        var count = 0
        var executionCount = 0
        var failure: GraphError?
        while true {
            parameters["_count"] = .count(count)
            parameters["_total"] = .count(total)
            failure = try context.commitBatch { inside throws(GraphError) in
                count = try updateCount(of: statement, parameters, inside)
            }
            guard failure == nil, count > 0 else { break }
            total = addSaturating(total, count)
            executionCount += 1
        }
        let batchCount = executionCount + 1
        let failedBatchCount = failure == nil ? 0 : 1
        let batchErrors: Value = failure.map { .map(MapValue([($0.message, .count(1))])) } ?? .noOptions
        let counts = [total, executionCount, seconds(since: start), batchCount, failedBatchCount]
        return counts.map(Value.count) + [batchErrors, .count(0), .noOptions, .boolean(false)]
    }

    /// The sum of the integers in the first column.
    private static func updateCount(
        of statement: ComposedStatement, _ parameters: [String: Value], _ context: any ProcedureContext
    ) throws(GraphError) -> Int {
        var sum: Int128 = 0
        try context.run(statement, parameters, mayWrite: true) { row in
            if case .integer(let number)? = row.entries.first?.value { sum += Int128(number) }
        }
        return Int(clamping: sum)
    }

    /// - Parameter start: on the monotonic clock.
    static func seconds(since start: UInt64) -> Int { Int((monotonicNanoseconds() - start) / 1_000_000_000) }
}
