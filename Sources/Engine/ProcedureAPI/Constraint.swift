internal import Cypher
package import Storage
package import GraphModel

/// A constraint as Cypher knows it: one rule of the store, or the two that make a key.
///
/// A key has a uniqueness rule and an existence rule over the same properties. The second has the name of the first with
/// `_exists` behind it. Over several properties the names do not matter: Cypher makes such existence rules only for keys.
package struct Constraint {
    package enum Kind: Sendable { case uniqueness, existence, key, propertyType }

    package enum Entity: CaseIterable, Sendable {
        case node, relationship

        /// The entity that a word of a command means.
        package init?(word: String) {
            switch word {
            case "NODE": self = .node
            case "REL", "RELATIONSHIP": self = .relationship
            default: return nil
            }
        }
    }

    /// Its name is that of the constraint.
    package let rule: SchemaRule
    /// The existence rule of a key.
    package let partner: SchemaRule?

    package var isKey: Bool { partner != nil }
    package var kind: Kind {
        isKey ? .key : rule.kind == .uniqueness ? .uniqueness : rule.variant == .plain ? .existence : .propertyType
    }
    package var rules: [SchemaRule] { [rule] + (partner.map { [$0] } ?? []) }

    /// Those that hold, or are about to. One that has failed must not be shown without its ``state``.
    package static func all(in transaction: Transaction) -> [Constraint] {
        allWithFailed(in: transaction).filter { !$0.hasFailed }
    }

    package static func allWithFailed(in transaction: Transaction) -> [Constraint] {
        let rules = transaction.schemaRules
        let keys = rules.filter { $0.kind == .uniqueness }.map { rule in
            Constraint(rule: rule, partner: rules.first { $0.isPartner(of: rule) })
        }
        let partners = Set(keys.compactMap(\.partner?.id))
        let others = rules.filter { $0.kind == .existence && !partners.contains($0.id) }
        return (keys + others.map { Constraint(rule: $0, partner: nil) }).sorted { $0.rule.id < $1.rule.id }
    }

    package var hasFailed: Bool { rules.contains { $0.state == .failed } }

    package var state: String {
        if hasFailed { return "FAILED" }
        return rules.allSatisfy { $0.state == .online } ? "ONLINE" : "POPULATING"
    }

    package var failure: String { rules.first { !$0.failure.isEmpty }?.failure ?? "" }

    package var typeName: String {
        Self.typeName(kind, rule.entity == .node ? .node : .relationship)
    }

    package static func typeName(_ kind: Kind, _ entity: Entity) -> String {
        switch (kind, entity) {
        case (.uniqueness, .node): "UNIQUENESS"
        case (.uniqueness, .relationship): "RELATIONSHIP_UNIQUENESS"
        case (.existence, .node): "NODE_PROPERTY_EXISTENCE"
        case (.existence, .relationship): "RELATIONSHIP_PROPERTY_EXISTENCE"
        case (.propertyType, .node): "NODE_PROPERTY_TYPE"
        case (.propertyType, .relationship): "RELATIONSHIP_PROPERTY_TYPE"
        case (.key, .node): "NODE_KEY"
        case (.key, .relationship): "RELATIONSHIP_KEY"
        }
    }
}

extension SchemaRule {
    /// Whether both rules make one key.
    fileprivate func isPartner(of rule: SchemaRule) -> Bool {
        kind == .existence && variant == .plain && entity == rule.entity && token == rule.token && keys == rule.keys
            && (keys.count > 1 || codeUnitsEqual(name, SchemaRule.partnerName(of: rule.name)))
    }
}

/// What people read about an index or constraint.
package struct RuleText {
    private let rule: SchemaRule
    package let tokens: [String]
    package var token: String { tokens[0] }
    package let keys: [String]
    /// Whether its index can be used.
    package let isReadable: Bool

    package var provider: String {
        let type = rule.variant.indexType.lowercased()
        return type + (type == "text" || type == "vector" ? "-2.0" : "-1.0")
    }
    package var options: Value {
        .map(["indexProvider": .string(provider), "indexConfig": .map(MapValue(rule.variant.config))])
    }

    package init(_ rule: SchemaRule, _ transaction: Transaction) {
        self.rule = rule
        let isNode = rule.entity == .node
        tokens = rule.tokens.map { transaction.name(isNode ? .label : .relationshipType, $0) }
        keys = rule.keys.map { transaction.name(.propertyKey, $0) }
        isReadable =
            rule.variant.isSearch
            ? transaction.isPopulated(rule)
            : transaction.indexVariants(rule.entity, rule.token, rule.keys).contains(rule.variant)
    }

    package var entityType: String { rule.entity == .node ? "NODE" : "RELATIONSHIP" }

    package var state: String {
        switch rule.state {
        case .failed: "FAILED"
        case .online: isReadable ? "ONLINE" : "POPULATING"
        case .populating, .validating: "POPULATING"
        }
    }

    private var variable: String { rule.entity == .node ? "n" : "r" }
    private var alternatives: String { tokens.map(\.cypherName).joined(separator: "|") }
    private var pattern: String { rule.entity == .node ? "(n:\(alternatives))" : "()-[r:\(alternatives)]-()" }
    private var properties: String { "(\(keys.map { "\(variable).\($0.cypherName)" }.joined(separator: ", ")))" }

    package var indexCreation: String {
        "CREATE \(rule.variant.indexType) INDEX \(rule.name.cypherName) FOR \(pattern) "
            + CypherWriter.script.indexSubject(variable, keys, rule.variant.indexType, rule.variant.config)
    }

    package func constraintCreation(_ kind: Constraint.Kind) -> String {
        "CREATE CONSTRAINT \(rule.name.cypherName) FOR \(pattern) REQUIRE \(properties) \(requirement(kind))"
    }

    package func requirement(_ kind: Constraint.Kind) -> String {
        switch kind {
        case .uniqueness: "IS UNIQUE"
        case .existence: "IS NOT NULL"
        case .propertyType: "IS :: \(rule.variant.propertyType?.description ?? "")"
        case .key: rule.entity == .node ? "IS NODE KEY" : "IS RELATIONSHIP KEY"
        }
    }
}
