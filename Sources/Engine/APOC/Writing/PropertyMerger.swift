internal import GraphModel
internal import MartletText
internal import ProcedureAPI

/// Gives the properties of one entity to another, by the option `properties` of `apoc.refactor.merge*`.
///
/// Without that option, the properties of nodes are overwritten and those of relationships are combined.
struct PropertyMerger {
    /// What happens to a property that both entities have.
    private enum Rule: String { case discard, overwrite, override, combine }

    private struct KeyRule {
        let pattern: String
        let expression: RegularExpression
        let rule: Rule
    }

    private static let allKeys = ".*"

    private let context: any ProcedureContext
    private let keepsSingleElementInList: Bool
    private var keyRules: [KeyRule] = []
    /// For keys that no other rule is about; nil without the option.
    private var generalRule: Rule?

    init(_ context: any ProcedureContext, _ options: inout ProcedureOptions) throws(GraphError) {
        self.context = context
        keepsSingleElementInList = try options.boolean("singleElementAsArray") ?? false
        guard let option = options.value("properties") else { return }
        generalRule = .overwrite
        let entries: [MapEntry] = if case .map(let map) = option { map.entries } else { [(Self.allKeys, option)] }
        for (pattern, name) in entries {
            guard let rule = Rule(rawValue: name.scalarText.lowercased()) else {
                throw options.invalid(
                    "properties", "has the rules discard, overwrite and combine, not \(name.javaText)")
            }
            if pattern == Self.allKeys {
                generalRule = rule
            } else {
                keyRules.append(KeyRule(pattern: pattern, expression: try RegularExpression(pattern), rule: rule))
            }
        }
    }

    /// Deletes an entity and gives its properties to another.
    func absorb(_ source: Value, into target: Value) throws(GraphError) {
        for entity in [source, target] { try context.requireAllProperties(of: entity) }
        let changes = try changes(of: MapValue(context.properties(of: target)), absorbing: source)
        try context.delete(source)
        for (key, value) in changes { try context.set(key, value, of: target) }
    }

    /// What is set among some properties when those of an entity join them.
    func changes(of own: MapValue, absorbing source: Value) throws(GraphError) -> [MapEntry] {
        let byDefault: Rule = if case .node = source { .overwrite } else { .combine }
        var changes: [MapEntry] = []
        for (key, value) in try context.properties(of: source) {
            switch (own[key], try rule(for: key) ?? byDefault) {
            case (nil, _), (_, .overwrite), (_, .override): changes.append((key, value))
            case (_, .discard): break
            case (let old?, .combine): changes.append((key, combined(old, value)))
            }
        }
        return changes
    }

    private func rule(for key: String) throws(GraphError) -> Rule? {
        for keyRule in keyRules where try keyRule.expression.matchesAll(of: key, context) { return keyRule.rule }
        return keyRules.first { codeUnitsEqual($0.pattern, key) }?.rule ?? generalRule
    }

    /// The distinct values of both. A property cannot hold a list of different types, so these become strings.
    private func combined(_ old: Value, _ new: Value) -> Value {
        let values = (old.asList + new.asList).distinct
        if values.count == 1, !keepsSingleElementInList { return values[0] }
        let isMixed = Set(values.map(GraphSample.typeName)).count > 1
        return isMixed ? .strings(values.map(\.javaText)) : .list(values)
    }
}
