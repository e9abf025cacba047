internal import Cypher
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
        ) { frame, _ in values(TableCommand.constraintRows(frame, withFailed: true), "db.constraints") },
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
        creating(.index, "db.createIndex", as: "CREATE INDEX", status: "index created"),
        creating(
            .unique, "db.createUniquePropertyConstraint", as: "CREATE CONSTRAINT … IS UNIQUE",
            status: "uniqueness constraint online"),
        creating(.key, "db.createNodeKey", as: "CREATE CONSTRAINT … IS NODE KEY", status: "node key constraint online"),
    ]

    /// The default providers of Neo4j 4 and 5. They mean the only kind of index that these procedures make.
    private static let plainProviders = ["", "native-btree-1.0", "range-1.0"]

    /// A procedure of Neo4j 4 that makes an index or a constraint for nodes.
    private static func creating(_ rule: SchemaCommand.Rule, _ name: String, as command: String, status: String)
        -> Procedure
    {
        Procedure(
            name,
            [
                .string(rule == .index ? "indexName" : "constraintName"), .strings("labels"), .strings("properties"),
                .string("providerName"), .config,
            ],
            gives: [
                "name": .string, "labels": .strings, "properties": .strings, "providerName": .string, "status": .string,
            ],
            mode: .schema, "Neo4j 4's form of \(command)."
        ) { frame, arguments throws(GraphError) in
            let labels = try arguments.strings(1)
            let keys = try arguments.strings(2)
            guard labels.count == 1, !keys.isEmpty else {
                throw arguments.invalid("it takes one label, and one or more properties")
            }
            let provider = arguments[3].isNull ? "" : try arguments.string(3)
            if !plainProviders.contains(provider) {
                frame.warn("\(name) ignores the provider `\(provider.prefix(100))`: the index is a RANGE index.")
            }
            try arguments.options(4, frame) { _ in }
            let ruleName = arguments[0].isNull ? nil : try arguments.string(0)
            try frame.values(of: .create(rule, name: ruleName, label: labels[0], keys: keys))
            return [[arguments[0], arguments[1], arguments[2], arguments[3], .string(status)]]
        }
    }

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
