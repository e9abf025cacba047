internal import ProcedureAPI
internal import GraphModel
internal import Storage

// Indexes and constraints, as clients before SHOW ask for them, and waiting for them.
extension Procedure {
    static let schemaProcedures: [Procedure] = [
        Procedure(
            "db.indexes", [],
            Field.list([
                "id": .integer, "name": .string, "state": .string, "populationPercent": .float, "uniqueness": .string,
                "type": .string, "entityType": .string, "labelsOrTypes": .strings, "properties": .strings,
                "provider": .string,
            ]) + [Field(name: "owningConstraint", type: .string, visibility: .named)], .read,
            "All indexes, those of uniqueness constraints included. SHOW INDEXES says more.",
            .rows { frame, _ in values(TableCommand.indexRows(frame), "db.indexes") }),
        Procedure(
            "db.constraints",
            gives: [
                "id": .integer, "name": .string, "type": .string, "entityType": .string, "labelsOrTypes": .strings,
                "properties": .strings, "state": .string, "failureMessage": .string,
            ],
            "All constraints and how far they have come. SHOW CONSTRAINTS says more."
        ) { frame, _ in values(TableCommand.constraintRows(frame), "db.constraints") },
        Procedure(
            "db.awaitIndexes", [Parameter("timeOutSeconds", .integer, byDefault: .integer(300))], gives: [:],
            "Waits until all indexes can be used."
        ) { frame, arguments throws(GraphError) in
            try awaitIndexes(frame, named: nil, seconds: try arguments.integer(0))
        },
        Procedure(
            "db.awaitIndex",
            [Parameter("indexName", .string), Parameter("timeOutSeconds", .integer, byDefault: .integer(300))],
            gives: [:], "Waits until an index can be used."
        ) { frame, arguments throws(GraphError) in
            let name = try arguments.string(0)
            guard let rule = frame.transaction.schemaRule(named: name), rule.kind != .existence else {
                throw GraphError(.schemaRuleNotFound, "there is no index with the name `\(name)`")
            }
            return try awaitIndexes(frame, named: name, seconds: try arguments.integer(1))
        },
    ]

    /// Rows in the order of a procedure's fields.
    private static func values(_ rows: [TableCommand.Row], _ name: String) -> [[Value]] {
        guard let fields = find(name)?.fields else { return [] }
        return rows.map { row in fields.map { row[$0.name] ?? .null } }
    }

    private static func awaitIndexes(
        _ frame: Frame, named name: String?, seconds: Int64
    ) throws(GraphError) -> [[Value]] {
        guard let surroundings = frame.control.surroundings else { return [] }
        let control = frame.control.limited(toSeconds: seconds)
        try surroundings.wait(control) { transaction throws(GraphError) in
            for rule in transaction.schemaRules where rule.kind != .existence {
                if let name, !codeUnitsEqual(name, rule.name) { continue }
                if rule.state == .failed {
                    throw GraphError(
                        .constraintCreationFailed, "index `\(rule.name)` failed to come online: \(rule.failure)")
                }
                if RuleText(rule, transaction).state != "ONLINE" { return false }
            }
            return true
        }
        return []
    }
}
