internal import ProcedureAPI
internal import GraphModel
internal import Storage

// Neo4j's procedures for names, statistics and upgrades. Scripts call them, although most have nothing to do here.
extension Procedure {
    static let maintenanceProcedures: [Procedure] = [
        creatingName("Label", .label), creatingName("Property", .propertyKey),
        creatingName("RelationshipType", .relationshipType),
        Procedure(
            "db.clearQueryCaches", gives: ["value": .string], mode: .dbms, needs: .operate,
            "Drops the cached plans of this member."
        ) { frame, _ in
            [[.string("Query caches successfully cleared of \(clearPlans(frame)) queries.")]]
        },
        Procedure(
            "db.prepareForReplanning", [.integer("timeOutSeconds", 300)], gives: [:], needs: .operate,
            "Drops the cached plans of this member."
        ) { frame, _ in
            _ = clearPlans(frame)
            return []
        },
        Procedure(
            "db.resampleIndex", [.string("indexName")], gives: [:],
            "Only checks the name: each checkpoint counts the keys of an index."
        ) { frame, arguments throws(GraphError) in
            let name = try arguments.string(0)
            if frame.transaction.schemaRule(named: name) == nil {
                throw GraphError(.schemaRuleNotFound, "there is no index with the name `\(name)`")
            }
            return []
        },
        Procedure(
            "db.resampleOutdatedIndexes", gives: [:], "Does nothing: each checkpoint counts the keys of an index."
        ) { _, _ in [] },
        Procedure(
            "dbms.upgradeStatus", gives: ["status": .string, "description": .string, "resolution": .string],
            mode: .dbms, "Always CURRENT: formats are upgraded without a command."
        ) { _, _ in
            [["CURRENT", "Formats are upgraded without a command.", "Nothing to do."].map { .string($0) }]
        },
        Procedure(
            "dbms.upgrade", gives: ["status": .string, "upgradeResult": .string], mode: .dbms,
            "Does nothing: formats are upgraded without a command."
        ) { _, _ in [[.string("CURRENT"), .string("Nothing to do.")]] },
    ]

    private static func creatingName(_ word: String, _ kind: TokenKind) -> Procedure {
        Procedure(
            "db.create\(word)", [.string("new\(word)")], gives: [:], mode: .write,
            "Stores a name, so that users who may not introduce names can use it."
        ) { frame, arguments throws(GraphError) in
            try frame.transaction.declareName(kind, arguments.string(0))
            return []
        }
    }

    private static func clearPlans(_ frame: Frame) -> Int {
        (frame.control.surroundings as? any OperatedSurroundings)?.engine.clearPlans() ?? 0
    }
}
