internal import ProcedureAPI
internal import GraphModel
internal import Storage

// SHOW INDEXES and SHOW CONSTRAINTS.
extension TableCommand {
    static let showIndexes = TableCommand(
        "INDEXES", singular: "INDEX",
        gives: [
            "id": .integer, "name": .string, "state": .string, "populationPercent": .float, "type": .string,
            "entityType": .string, "labelsOrTypes": .strings, "properties": .strings, "indexProvider": .string,
            "owningConstraint": .string, "lastRead": .zonedDateTime, "readCount": .integer,
            "trackedSince*": .zonedDateTime, "options*": .map, "failureMessage*": .string, "createStatement*": .string,
        ],
        needs: .read,
        selection: { words in
            let kinds = ["FULLTEXT", "LOOKUP", "POINT", "RANGE", "TEXT", "VECTOR", "BTREE"]
            guard kinds.contains(words) else { return nil }
            return { $0["type"].map { Converting.text($0) == words } ?? false }
        },
        rows: { frame, _ in ordered(LookupIndex.listed(in: frame).map(\.row) + indexRows(frame), frame) })

    static let showConstraints = showConstraints(
        gives: [
            "id": .integer, "name": .string, "type": .string, "entityType": .string, "labelsOrTypes": .strings,
            "properties": .strings, "ownedIndex": .string, "propertyType": .string, "options*": .map,
            "createStatement*": .string,
        ], adapting: { $0 })

    /// Cypher 25 has two further columns, and other names for uniqueness.
    static let showConstraintsInCypher25: TableCommand = showConstraints(
        gives: [
            "id": .integer, "name": .string, "type": .string, "entityType": .string, "labelsOrTypes": .strings,
            "properties": .strings, "enforcedLabel": .string, "classification*": .string, "ownedIndex": .string,
            "propertyType": .string, "options*": .map, "createStatement*": .string,
        ],
        adapting: { row in
            var row = row
            row["classification"] = .string("undesignated")
            if row["kind"]?.scalarText.hasSuffix("UNIQUENESS") == true, let entity = row["entityType"] {
                row["type"] = .string(entity.scalarText + "_PROPERTY_UNIQUENESS")
            }
            return row
        })

    private static func showConstraints(
        gives fields: KeyValuePairs<String, SignatureType>, adapting adapt: @escaping @Sendable (Row) -> Row
    ) -> TableCommand {
        TableCommand(
            "CONSTRAINTS", singular: "CONSTRAINT",
            gives: fields,
            earlier: ["state": .string, "failureMessage": .string],
            needs: .read,
            selection: { words in
                guard let kinds = constraintKinds(words) else { return nil }
                return { row in kinds.contains { $0 == row["kind"].map { Converting.text($0) } } }
            },
            isHidden: { row, yielded in
                row["state"] == .string("FAILED") && !yielded.contains("state") && !yielded.contains("failureMessage")
            },
            rows: { frame, _ in ordered(constraintRows(frame, withFailed: true), frame).map(adapt) })
    }

    /// Rows come in the order of their creation. Neo4j sorts them by name.
    private static func ordered(_ rows: [Row], _ frame: Frame) -> [Row] {
        guard frame.operations?.answersAsNeo4j == true else { return rows }
        return rows.sorted { ($0["name"] ?? .null).order($1["name"] ?? .null) < 0 }
    }

    static func indexRows(_ frame: Frame) -> [Row] {
        let transaction = frame.transaction
        let keyNames = Set(Constraint.allWithFailed(in: transaction).filter(\.isKey).map(\.rule.id))
        return transaction.schemaRules.filter { $0.kind != .existence }.map { rule in
            let schema = RuleText(rule, transaction)
            let isOwned = rule.kind == .uniqueness
            let statement =
                isOwned
                ? schema.constraintCreation(keyNames.contains(rule.id) ? .key : .uniqueness) : schema.indexCreation
            return [
                "id": .integer(Int64(rule.id.rawValue)), "name": .string(rule.name),
                "state": .string(schema.state),
                "populationPercent": .float(
                    schema.isReadable
                        ? 100
                        : 100
                            * ((frame.control.surroundings as? any OperatedSurroundings)?.populatedShare(of: rule.id)
                                ?? 0)),
                "type": .string(rule.variant.indexType), "entityType": .string(schema.entityType),
                "labelsOrTypes": .strings(schema.tokens), "properties": .strings(schema.keys),
                "indexProvider": .string(schema.provider),
                "owningConstraint": isOwned ? .string(rule.name) : .null, "options": schema.options,
                "failureMessage": .string(rule.failure), "createStatement": .string(statement),
                // What version 4 of Neo4j called these.
                "uniqueness": .string(isOwned ? "UNIQUE" : "NONUNIQUE"), "provider": .string(schema.provider),
            ]
        }
    }

    /// - Parameter withFailed: only for a client that gets their state.
    static func constraintRows(_ frame: Frame, withFailed: Bool) -> [Row] {
        let transaction = frame.transaction
        let constraints = withFailed ? Constraint.allWithFailed(in: transaction) : Constraint.all(in: transaction)
        return constraints.map { constraint in
            let rule = constraint.rule
            let schema = RuleText(rule, transaction)
            let hasIndex = rule.kind != .existence
            return [
                "id": .integer(Int64(rule.id.rawValue)), "name": .string(rule.name),
                "type": .string(
                    frame.control.form == .firstRelease && constraint.typeName == "UNIQUENESS"
                        ? "NODE_UNIQUENESS" : constraint.typeName),
                "kind": .string(constraint.typeName),
                "entityType": .string(schema.entityType), "labelsOrTypes": .strings(schema.tokens),
                "properties": .strings(schema.keys), "ownedIndex": hasIndex ? .string(rule.name) : .null,
                "options": hasIndex ? schema.options : .null,
                "createStatement": .string(schema.constraintCreation(constraint.kind)),
                "propertyType": rule.variant.propertyType.map { .string($0.description) } ?? .null,
                "state": .string(constraint.state),
                "failureMessage": constraint.failure.isEmpty ? .null : .string(constraint.failure),
            ]
        }
    }

    /// The types that the words before CONSTRAINTS leave, such as NODE KEY or REL UNIQUENESS.
    private static func constraintKinds(_ words: String) -> [String]? {
        var words = words.split(separator: " ").map(String.init)
        var entities = Constraint.Entity.allCases
        if let first = words.first, let entity = Constraint.Entity(word: first) {
            entities = [entity]
            words.removeFirst()
        }
        let kind: Constraint.Kind
        switch words.joined(separator: " ") {
        case "UNIQUE", "UNIQUENESS", "PROPERTY UNIQUE", "PROPERTY UNIQUENESS": kind = .uniqueness
        case "EXIST", "EXISTENCE", "PROPERTY EXIST", "PROPERTY EXISTENCE": kind = .existence
        case "KEY": kind = .key
        case "PROPERTY TYPE": kind = .propertyType
        default: return nil
        }
        return entities.map { Constraint.typeName(kind, $0) }
    }
}
