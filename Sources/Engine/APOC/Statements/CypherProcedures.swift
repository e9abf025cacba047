internal import Cypher
internal import GraphModel
internal import ProcedureAPI

/// `apoc.cypher.*`, `apoc.do.*` and their read-only forms: statements that are given as strings.
enum CypherProcedures {
    private static let statement: [Parameter] = [.string("statement"), .map("params")]
    private static let otherwise: [Parameter] = [.string("elseQuery", ""), .map("params", .noOptions)]

    static let all =
        [running("run", .read), running("doIt", .write), running("runWrite", .write), running("runSchema", .schema)]
        + conditional("", .read) + conditional("do.", .write)

    static let functions = [
        UserFunction(
            "apoc.cypher.runFirstColumnSingle", statement, .any, traits: [.searchesGraph, .volatile],
            "The first value that a statement returns."
        ) { context, arguments throws(GraphError) in try firstColumn(context, arguments).first ?? .null },
        UserFunction(
            "apoc.cypher.runFirstColumnMany", statement, .list, traits: [.searchesGraph, .volatile],
            "The first column that a statement returns."
        ) { context, arguments throws(GraphError) in .list(try firstColumn(context, arguments)) },
    ]

    private static func running(_ name: String, _ mode: ProcedureMode) -> UserProcedure {
        UserProcedure(
            "apoc.cypher.\(name)", statement, gives: ["value": .map], mode: mode,
            "Runs a statement, and gives a map for each of its rows."
        ) { context, arguments throws(GraphError) in try rows(arguments.string(0), arguments.map(1), mode, context) }
    }

    private static func conditional(_ prefix: String, _ mode: ProcedureMode) -> [UserProcedure] {
        [
            UserProcedure(
                "apoc.\(prefix)when", [.boolean("condition"), .string("ifQuery")] + otherwise, gives: ["value": .map],
                mode: mode, "Runs one of two statements, and gives a map for each of its rows."
            ) { context, arguments throws(GraphError) in
                try rows(
                    arguments.string(arguments[0].isNull ? 2 : arguments.boolean(0) ? 1 : 2), arguments.map(3), mode,
                    context)
            },
            UserProcedure(
                "apoc.\(prefix)case", [.list("conditionals")] + otherwise, gives: ["value": .map], mode: mode,
                "Runs the first of several statements whose condition is true, and gives a map for each of its rows."
            ) { context, arguments throws(GraphError) in
                let cases = try arguments.list(0)
                guard cases.count.isMultiple(of: 2) else {
                    throw GraphError(.argumentError, "\(arguments.name) takes conditions and statements in turn")
                }
                let chosen =
                    stride(from: 0, to: cases.count, by: 2).first { cases[$0] == .boolean(true) }.map { cases[$0 + 1] }
                    ?? arguments[1]
                guard case .string(let text) = chosen else {
                    throw GraphError(
                        .typeError, "\(arguments.name) takes a statement as a string, not \(chosen.kindName)")
                }
                return try rows(text.text, arguments.map(2), mode, context)
            },
        ]
    }

    private static func rows(
        _ text: String, _ parameters: MapValue, _ mode: ProcedureMode, _ context: any ProcedureContext
    ) throws(GraphError) -> [[Value]] {
        if text.isEmpty { return [[.noOptions]] }
        var (rows, byteCount) = ([[Value]](), 0)
        defer { context.release(byteCount) }
        try context.run(
            mode == .schema ? text : parameters.declaration(from: "$") + text, parameters.parameters,
            mayWrite: mode != .read
        ) { row throws(GraphError) in
            byteCount += row.byteCount
            try context.hold(row.byteCount)
            rows.append([.map(row)])
        }
        return rows
    }

    private static func firstColumn(_ context: any ProcedureContext, _ arguments: Arguments) throws(GraphError)
        -> [Value]
    {
        try context.values(
            of: arguments.map(1).declaration(from: "$") + arguments.string(0), arguments.map(1).parameters,
            mayWrite: false)
    }
}

extension MapValue {
    /// A WITH that makes a variable of each key.
    ///
    /// - Parameter source: what stands before a key to read its value.
    func declaration(from source: String) -> String {
        entries.isEmpty
            ? ""
            : "WITH \(entries.map { "\(source)\($0.key.cypherName) AS \($0.key.cypherName)" }.joined(separator: ", ")) "
    }
}
