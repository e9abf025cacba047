internal import Cypher
internal import FileSystem
internal import GraphModel
internal import ProcedureAPI

/// `apoc.cypher.runMany` and `apoc.help`.
enum ScriptProcedures {
    static let all = [runMany("runMany", .write), runMany("runManyReadOnly", .read), help]

    /// The number of the row with the counts of a statement.
    private static let statisticsRow = -1

    private static func runMany(_ name: String, _ mode: ProcedureMode) -> UserProcedure {
        UserProcedure(
            "apoc.cypher.\(name)", [.string("statement"), .map("params"), .config],
            gives: ["row": .integer, "result": .map],
            mode: mode,
            "Runs statements that semicolons separate. Behind the rows of each comes row -1, with its counts."
        ) { context, arguments throws(GraphError) in
            let hasStatistics = try arguments.options(2, context) { options throws(GraphError) in
                try options.boolean("statistics") ?? true
            }
            let script = try arguments.string(0)
            try context.reserve(scratchByteCount: Parser.byteCountMaximum(forTextOf: script.utf8.count))
            var rows: [[Value]] = []
            var byteCount = 0
            defer { context.release(byteCount) }
            for statement in try StatementOutline.statements(in: script) {
                let start = monotonicNanoseconds()
                let earlierCounts = context.changeCounts
                let firstRow = rows.count
                try context.run(statement, arguments.map(1).parameters, mayWrite: mode == .write) {
                    row throws(GraphError) in
                    byteCount += row.byteCount
                    try context.hold(row.byteCount)
                    rows.append([.count(rows.count - firstRow), .map(row)])
                }
                guard hasStatistics else { continue }
                let milliseconds = Int((monotonicNanoseconds() - start) / 1_000_000)
                let work: [MapEntry] = [("rows", .count(rows.count - firstRow)), ("time", .count(milliseconds))]
                rows.append([.count(statisticsRow), .map(MapValue(work + context.changes(since: earlierCounts)))])
            }
            return rows
        }
    }

    private static let help = UserProcedure(
        "apoc.help", [.string("proc")],
        gives: [
            "type": .string, "name": .string, "text": .string, "signature": .string, "roles": .strings,
            "writes": .boolean,
            "core": .boolean, "isDeprecated": .boolean,
        ],
        "The procedures and functions of APOC with a text in their names; with `+` behind it, also in their descriptions."
    ) { context, arguments throws(GraphError) in
        let given = arguments[0].isNull ? "" : try arguments.string(0).javaTrimmed.lowercased()
        let searchesText = given.hasSuffix("+")
        let parameters: [String: Value] = [
            "wanted": .string(searchesText ? String(given.dropLast()) : given), "searchesText": .boolean(searchesText),
        ]
        var rows: [[Value]] = []
        for (type, writes) in [("procedure", "mode IN ['WRITE', 'SCHEMA']"), ("function", "null")] {
            let statement = """
                SHOW \(type) YIELD * WHERE name STARTS WITH 'apoc.'
                  AND (toLower(name) CONTAINS $wanted OR $searchesText AND toLower(description) CONTAINS $wanted)
                RETURN '\(type)' AS type, name, description, signature, null AS roles, \(writes) AS writes, true, false
                """
            try context.run(statement, parameters, mayWrite: false) { rows.append($0.entries.map(\.value)) }
        }
        return rows
    }
}
