internal import Cypher
internal import GraphModel
internal import ProcedureAPI

/// `apoc.cypher.*`, `apoc.do.*` and their read-only forms: statements that are given as strings.
enum CypherProcedures {
    private static let statement: [Parameter] = [.string("statement"), .map("params")]
    private static let otherwise: [Parameter] = [.string("elseQuery", ""), .map("params", .noOptions)]

    static let all =
        [running("run", .read), running("doIt", .write), running("runWrite", .write), running("runSchema", .schema)]
        + conditional("", .read) + conditional("do.", .write) + [timeboxed]

    static let functions = [
        firstValue, firstColumn,
        UserFunction(
            "apoc.cypher.runFirstColumn", statement + [.boolean("expectMultipleValues", true)], .any,
            traits: [.searchesGraph, .volatile],
            "The first column that a statement returns, or its first value, as in APOC 4."
        ) { context, arguments throws(GraphError) in
            try (arguments.boolean(2) ? firstColumn : firstValue).body(context, arguments)
        },
    ]

    private static let firstValue =
        UserFunction(
            "apoc.cypher.runFirstColumnSingle", statement, .any, traits: [.searchesGraph, .volatile],
            "The first value that a statement returns."
        ) { context, arguments throws(GraphError) in
            let call = try Call(arguments.string(0), arguments.map(1))
            var first = Value.null
            try context.read(call.statement, call.parameters) { row in
                first = row.entries.first?.value ?? .null
                return false
            }
            return first
        }

    private static let firstColumn =
        UserFunction(
            "apoc.cypher.runFirstColumnMany", statement, .list, traits: [.searchesGraph, .volatile],
            "The first column that a statement returns."
        ) { context, arguments throws(GraphError) in
            let call = try Call(arguments.string(0), arguments.map(1))
            return .list(try context.values(of: call.statement, call.parameters, mayWrite: false))
        }

    private static let timeboxed: UserProcedure = UserProcedure(
        "apoc.cypher.runTimeboxed", statement + [.integer("timeout")], gives: ["value": .map],
        "The rows that a statement reads within so many milliseconds. A notification says if there would be more."
    ) { context, arguments throws(GraphError) in
        if arguments[0].isNull { return [] }
        let call = try Call(arguments.string(0), arguments.map(1), declaresVariables: false)
        let milliseconds = try arguments.count(2)
        var rows: [[Value]] = []
        var byteCount = 0
        defer { context.release(byteCount) }
        let isComplete = try context.finishes(withinMilliseconds: milliseconds) { () throws(GraphError) in
            try context.run(call.statement, call.parameters, mayWrite: false) { row throws(GraphError) in
                byteCount += row.byteCount
                try context.hold(row.byteCount)
                rows.append([.map(row)])
            }
        }
        if !isComplete {
            context.warn("\(arguments.name) has ended its statement after \(milliseconds) ms: rows may be missing.")
        }
        return rows
    }

    /// A statement, and a map whose entries are both its parameters and its first variables.
    private struct Call {
        let text: String
        let values: MapValue
        let variables: [String]

        init(_ text: String, _ values: MapValue, declaresVariables: Bool = true) {
            self.text = text
            self.values = values
            variables = declaresVariables ? values.keys : []
        }

        var statement: ComposedStatement { .written(text, declaring: variables) }
        var parameters: [String: Value] { values.parametersAndVariables }
    }

    private static func running(_ name: String, _ mode: ProcedureMode) -> UserProcedure {
        procedure("apoc.cypher.\(name)", statement, mode, "Runs a statement, and gives a map for each of its rows.") {
            arguments throws(GraphError) in
            try Call(arguments.string(0), arguments.map(1), declaresVariables: mode != .schema)
        }
    }

    private static func conditional(_ prefix: String, _ mode: ProcedureMode) -> [UserProcedure] {
        [
            procedure(
                "apoc.\(prefix)when", [.boolean("condition"), .string("ifQuery")] + otherwise, mode,
                "Runs one of two statements, and gives a map for each of its rows."
            ) { arguments throws(GraphError) in
                let holds = arguments[0].isNull ? false : try arguments.boolean(0)
                return try Call(arguments.string(holds ? 1 : 2), arguments.map(3))
            },
            procedure(
                "apoc.\(prefix)case", [.list("conditionals")] + otherwise, mode,
                "Runs the first of several statements whose condition is true, and gives a map for each of its rows."
            ) { arguments throws(GraphError) in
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
                return Call(text.text, try arguments.map(2))
            },
        ]
    }

    /// A statement that reads streams its rows. One that writes runs to its end before later clauses get them.
    private static func procedure(
        _ name: String, _ parameters: [Parameter], _ mode: ProcedureMode, _ summary: String,
        choose: @escaping @Sendable (Arguments) throws(GraphError) -> Call
    ) -> UserProcedure {
        let body: UserProcedure.Body =
            if mode == .read {
                .stream { context, arguments, emit throws(GraphError) in try stream(choose(arguments), context, emit) }
            } else {
                .rows { context, arguments throws(GraphError) in try rows(choose(arguments), context) }
            }
        return UserProcedure(name, parameters, Field.list(["value": .map]), mode, summary, body)
    }

    private static func stream(
        _ call: Call, _ context: any ProcedureContext, _ emit: ([Value]) throws(GraphError) -> Bool
    ) throws(GraphError) {
        if call.text.isEmpty {
            _ = try emit([.noOptions])
            return
        }
        try context.read(call.statement, call.parameters) { row throws(GraphError) in try emit([.map(row)]) }
    }

    private static func rows(_ call: Call, _ context: any ProcedureContext) throws(GraphError) -> [[Value]] {
        if call.text.isEmpty { return [[.noOptions]] }
        var rows: [[Value]] = []
        var byteCount = 0
        defer { context.release(byteCount) }
        try context.run(call.statement, call.parameters, mayWrite: true) { row throws(GraphError) in
            byteCount += row.byteCount
            try context.hold(row.byteCount)
            rows.append([.map(row)])
        }
        return rows
    }
}
