internal import GraphModel
internal import ProcedureAPI
internal import Storage

extension Procedure {
    private static let countsSection = "GRAPH COUNTS"
    private static let tokensSection: String = "TOKENS"

    private static func tokens(_ frame: Frame) -> Value {
        let keys = frame.transaction.names(.propertyKey).filter { frame.transaction.token(.propertyKey, $0) != nil }
        return .map([
            "labels": .strings(labelsInUse(frame)), "relationshipTypes": .strings(typesInUse(frame)),
            "propertyKeys": .strings(keys),
        ])
    }

    static let graphCounts = Procedure(
        "db.stats.retrieve", [.string("section"), .config], gives: ["section": .string, "data": .map],
        "For the section GRAPH COUNTS: the numbers of entities, and the schema, for which it reads every relationship. For TOKENS: the labels, types and keys."
    ) { frame, arguments throws(GraphError) in
        let section = try arguments.string(0)
        if section.uppercased() == tokensSection { return [[.string(tokensSection), tokens(frame)]] }
        guard section.uppercased() == countsSection else {
            throw arguments.invalid(
                "the sections are '\(countsSection)' and '\(tokensSection)', not '\(section.prefix(60))'. For queries call martlet.slowQueries"
            )
        }
        try arguments.options(1, frame) { _ in }
        return [[.string(countsSection), try GraphCounts(frame).value]]
    }
}

/// What a graph holds, in the form of Neo4j's `db.stats.retrieve`.
private struct GraphCounts {
    private let frame: Frame
    private var transaction: Transaction { frame.transaction }

    init(_ frame: Frame) { self.frame = frame }

    var value: Value {
        get throws(GraphError) {
            .map([
                "nodes": .list(nodes), "relationships": .list(try relationships), "indexes": .list(indexes),
                "constraints": .list(constraints),
            ])
        }
    }

    private var nodes: [Value] {
        [.map(["count": .count(transaction.nodeCount())])]
            + frame.counts(.label).map { .map(["count": .count($0.count), "label": .string($0.name)]) }
    }

    private var relationships: [Value] {
        get throws(GraphError) {
            let ends = try EndLabelCounts(frame)
            var entries: [Value] = [.map(["count": .count(transaction.relationshipCount())])]
            for (type, count) in frame.counts(.relationshipType) {
                entries.append(.map(["count": .count(count), "relationshipType": .string(type)]))
                for (label, count) in ends.starts(of: type) {
                    entries.append(
                        .map(["count": .count(count), "relationshipType": .string(type), "startLabel": .string(label)]))
                }
                for (label, count) in ends.ends(of: type) {
                    entries.append(
                        .map(["count": .count(count), "relationshipType": .string(type), "endLabel": .string(label)]))
                }
            }
            return entries
        }
    }

    /// Sizes are null while an index is populated, and for the kinds that search.
    private var indexes: [Value] {
        transaction.schemaRules.filter { $0.kind != .existence }.map { rule in
            let text = RuleText(rule, transaction)
            let hasSizes = text.isReadable && !["FULLTEXT", "VECTOR"].contains(rule.variant.indexType)
            let sizes = hasSizes ? transaction.statistics(rule.id) : nil
            let entries: [MapEntry] = [
                (rule.entity == .node ? "labels" : "relationshipTypes", .strings(text.tokens)),
                ("properties", .strings(text.keys)),
                ("indexType", .string(rule.variant.indexType)),
                ("indexProvider", .string(text.provider)),
                ("totalSize", sizes.map { .count($0.entryCount) } ?? .null),
                ("estimatedUniqueSize", sizes.map { .count($0.distinctKeyCount) } ?? .null),
            ]
            return .map(MapValue(entries))
        }
    }

    private var constraints: [Value] {
        Constraint.all(in: transaction).map { constraint in
            let text = RuleText(constraint.rule, transaction)
            let type =
                switch constraint.kind {
                case .uniqueness: "Uniqueness constraint"
                case .existence: "Existence constraint"
                case .key: "Node Key"
                case .propertyType: "Property type constraint"
                }
            let entries: [MapEntry] = [
                (constraint.rule.entity == .node ? "label" : "relationshipType", .string(text.tokens.first ?? "")),
                ("properties", .strings(text.keys)),
                ("type", .string(type)),
            ]
            return .map(MapValue(entries))
        }
    }
}
