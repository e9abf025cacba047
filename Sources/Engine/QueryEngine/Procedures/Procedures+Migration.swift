internal import GraphModel
internal import ProcedureAPI
internal import Security
internal import Storage

// The server's end of `martlet import --to`.
extension Procedure {
    static let migrationProcedures: [Procedure] = [
        Procedure(
            "martlet.migration.status",
            gives: [
                "phase": .string, "source": .string, "transaction": .integer, "committedAt": .zonedDateTime,
                "pendingConstraints": .strings, "step": .integer, "position": .string,
            ], "How far this database has come in taking over one of Neo4j; no row if it never has."
        ) { frame, _ in statusOfMigration(in: frame.transaction) },
        Procedure(
            "martlet.migration.abandon", gives: [:], mode: .write, needs: .operate,
            "Ends a migration without a comparison, and opens the database to writers as it is."
        ) { frame, _ throws(GraphError) in
            try MigrationWriter(in: frame.transaction).abandon()
            return []
        },
        Procedure(
            "martlet.migration.apply", [Parameter("batch", .any)],
            gives: ["isExpected": .boolean, "refusedRules": .strings], mode: .write, needs: .operate,
            "For martlet import: applies changes of Neo4j."
        ) { frame, arguments throws(GraphError) in
            var writer = MigrationWriter(in: frame.transaction)
            let isExpected = try writer.apply(batch(in: arguments))
            return [[.boolean(isExpected), texts(writer.refusedRules)]]
        },
        Procedure(
            "martlet.migration.compare", [Parameter("batch", .any)],
            gives: [
                "isExpected": .boolean, "differenceCount": .integer, "differences": .strings, "missingRules": .strings,
            ], needs: .operate, "For martlet import: compares the graph with a part of Neo4j's."
        ) { frame, arguments throws(GraphError) in
            let check = try MigrationCheck(batch(in: arguments), in: frame.transaction)
            let row: [Value] = [
                .boolean(check != nil), .integer(Int64(check?.differenceCount ?? 0)), texts(check?.differences ?? []),
                texts(check?.missingRules ?? []),
            ]
            return [row]
        },
    ]

    private static func statusOfMigration(in transaction: Transaction) -> [[Value]] {
        guard let migration = MigrationWriter(in: transaction).migration else { return [] }
        let pending = transaction.schemaRules.filter { $0.state == .populating || $0.state == .validating }
        let (seconds, milliseconds) = migration.sourceTime.quotientAndRemainder(dividingBy: 1000)
        let time = Temporal.dateTime(
            seconds: seconds, nanoseconds: Int32(milliseconds) * 1_000_000, offsetSeconds: 0, zone: nil)
        let row: [Value] = [
            .string(migration.phase.name), .string(migration.source), .integer(Int64(migration.sourceTransactionID)),
            migration.sourceTime > 0 ? TemporalValue(time).map(Value.temporal) ?? .null : .null,
            texts(pending.map(\.name)), .integer(Int64(migration.step)), .string(migration.position),
        ]
        return [row]
    }

    private static func batch(in arguments: Arguments) throws(GraphError) -> [UInt8] {
        guard case .bytes(let batch) = arguments[0] else { throw arguments.wrong(0, "a byte array", arguments[0]) }
        return batch.bytes
    }

    private static func texts(_ texts: [String]) -> Value { .list(texts.map { .string($0) }) }
}
