internal import ProcedureAPI
internal import GraphModel

// Procedures about the product, its functions and procedures, and the running queries.
extension Procedure {
    static let serverProcedures: [Procedure] = [
        Procedure("db.ping", gives: ["success": .boolean], needs: .anyUser, "Answers.") { _, _ in [[.boolean(true)]] },
        // Clients choose by it what they ask for, and some want exactly this name, and one row.
        Procedure(
            "dbms.components", gives: ["name": .string, "versions": .strings, "edition": .string], mode: .dbms,
            "What clients may take this server for."
        ) { frame, _ in
            [[.string("Neo4j Kernel"), .strings([neo4jVersion]), .string(frame.control.policy.edition.rawValue)]]
        },
        Procedure(
            "dbms.procedures",
            gives: ["name": .string, "description": .string, "mode": .string, "signature": .string], mode: .dbms,
            "All procedures. SHOW PROCEDURES says more."
        ) { _, _ in
            all.map {
                [.string($0.name), .string($0.summary), .string($0.mode.rawValue), .string($0.signature)]
            }
        },
        Procedure(
            "dbms.functions",
            gives: [
                "name": .string, "category": .string, "description": .string, "signature": .string,
                "aggregating": .boolean,
            ], mode: .dbms, "All functions, aggregates included. SHOW FUNCTIONS says more."
        ) { _, _ in
            FunctionDescription.all.map { function in
                let texts = [function.name, function.category, function.summary, function.signature]
                return texts.map { .string($0) } + [.boolean(function.isAggregating)]
            }
        },
        Procedure(
            "dbms.listTransactions", [Parameter("names", .any, byDefault: .null)],
            gives: [
                "transactionId": .string, "currentQuery": .string, "elapsedTimeMillis": .integer, "status": .string,
            ], mode: .dbms, "The queries that run now. SHOW TRANSACTIONS says more."
        ) { frame, arguments throws(GraphError) in
            let names = arguments[0].isNull ? nil : try TableCommand.names(arguments[0], .showTransactions)
            return try TableCommand.showTransactions.rows(frame, names).map { row in
                ["transactionId", "currentQuery", "elapsedTimeMillis", "status"].map { row[$0] ?? .null }
            }
        },
        Procedure(
            "dbms.terminateTransactions", [Parameter("names", .any)],
            gives: ["transactionId": .string, "message": .string], mode: .dbms,
            "Ends queries by the names that SHOW TRANSACTIONS gives them. Nothing of what they wrote remains."
        ) { frame, arguments throws(GraphError) in
            let names = try TableCommand.names(arguments[0], .terminateTransactions)
            return try TableCommand.terminateTransactions.rows(frame, names).map { row in
                ["transactionId", "message"].map { row[$0] ?? .null }
            }
        },
        Procedure(
            "martlet.slowQueries",
            gives: [
                "query": .string, "elapsedTimeMillis": .integer, "endTime": .string, "username": .string,
                "clientAddress": .string,
            ], mode: .dbms,
            "The last 50 queries on this member that took a second, or as long as martlet.query.log_threshold says."
        ) { frame, _ in
            frame.running.slow.latest(for: frame.control.access).map { entry in
                [
                    .string(entry.text), .integer(Int64(entry.nanoseconds / 1_000_000)),
                    .instantText(milliseconds: entry.end), .string(entry.user), .string(entry.clientAddress),
                ]
            }
        },
    ]
}
