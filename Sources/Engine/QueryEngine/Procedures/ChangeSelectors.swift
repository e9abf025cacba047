internal import ProcedureAPI
package import GraphModel
package import Storage

/// Says which changes a client wants, by Neo4j's selectors. A change must meet all fields of one selector.
package struct ChangeSelectors: Sendable {
    private typealias Condition<Subject> = @Sendable (Subject) -> Bool

    private var selectors: [[Condition<Change>]] = []

    /// No selectors select everything. Throws `.invalidRequest` for one that is no map, or has a wrong field.
    package init(_ values: [Value]) throws(GraphError) {
        for value in values {
            let selector = try SelectorField("selectors", value).map()
            let kind = try SelectorField("select", selector["select"] ?? .null).string(among: ["e", "n", "r"])
            selectors.append(
                try SelectorField.all(of: selector).map { field throws(GraphError) in try Self.condition(field, kind) })
        }
    }

    package func match(_ change: Change) -> Bool {
        selectors.isEmpty || selectors.contains { $0.allSatisfy { $0(change) } }
    }

    private static func condition(_ field: SelectorField, _ kind: String) throws(GraphError) -> Condition<Change> {
        switch (field.name, kind) {
        case ("select", _): return { kind == "e" || (kind == "n") == ($0.ends == nil) }
        case ("operation", _):
            let operation = Change.Operation(rawValue: try field.string(among: ["c", "u", "d"]))
            return { $0.operation == operation }
        case ("changesTo", _):
            let names = try field.strings()
            return { $0.changedProperties.has(all: names) }
        case ("authenticatedUser", _), ("executingUser", _):
            let user = try field.string()
            return { codeUnitsEqual($0.origin.user, user) }
        case ("txMetadata", _):
            let wanted = try field.map()
            return {
                if case .map(let map) = $0.origin.metadata { [map].has(all: wanted) } else { wanted.entries.isEmpty }
            }
        case ("labels", "n"), ("type", "r"):
            let names = try kind == "n" ? field.strings() : [field.string()]
            return { ($0.entity.labels + ($0.after?.labels ?? [])).has(all: names) }
        case ("elementId", "n"), ("elementId", "r"), ("key", "n"), ("key", "r"):
            let holds = try identityCondition(field, of: kind == "n" ? .node : .relationship)
            return { holds($0.entity) }
        case ("start", "r"), ("end", "r"):
            let conditions = try SelectorField.all(of: field.map()).map { field throws(GraphError) in
                try identityCondition(field, of: .node)
            }
            return { change in
                guard let node = field.name == "start" ? change.ends?.start : change.ends?.end else { return false }
                return conditions.allSatisfy { $0(node) }
            }
        default:
            let own = ["n": "elementId, key, labels, ", "r": "elementId, key, type, start, end, "][kind] ?? ""
            throw field.unknown(among: own + "operation, changesTo, authenticatedUser, executingUser, txMetadata")
        }
    }

    private static func identityCondition(_ field: SelectorField, of kind: ElementID.Kind) throws(GraphError)
        -> Condition<Change.Identity>
    {
        switch field.name {
        case "select":
            _ = try field.string(among: ["n"])
            return { _ in true }
        case "elementId":
            let id = ElementID.number(in: try field.string(), kind).map { Value.string(ElementID.text($0, kind)) }
            return { $0.elementID(kind) == id }
        case "key":
            let wanted = try field.map()
            return { $0.keys.map(\.values).has(all: wanted) }
        case "labels":
            let names = try field.strings()
            return { ($0.labels + $0.finalLabels).has(all: names) }
        default: throw field.unknown(among: "elementId, key, labels")
        }
    }
}

/// One field of a selector, which is read as the type that it must have.
private struct SelectorField {
    let name: String
    private let value: Value

    init(_ name: String, _ value: Value) { (self.name, self.value) = (name, value) }

    /// A field that is null counts as left out.
    static func all(of selector: MapValue) -> [Self] {
        selector.entries.filter { !$0.value.isNull }.map { Self($0.key, $0.value) }
    }

    func string() throws(GraphError) -> String {
        guard case .string(let text) = value else { throw wrong("a string") }
        return text.text
    }

    func string(among allowed: [String]) throws(GraphError) -> String {
        guard let text = try? string(), allowed.contains(text) else {
            throw wrong(allowed.map { "\"\($0)\"" }.joined(separator: " or "))
        }
        return text
    }

    func strings() throws(GraphError) -> [String] {
        guard case .list(let list) = value else { throw wrong("a list of strings") }
        return try list.elements.map { element throws(GraphError) in try Self(name, element).string() }
    }

    func map() throws(GraphError) -> MapValue {
        guard case .map(let map) = value else { throw wrong("a map") }
        return map
    }

    func unknown(among known: String) -> GraphError {
        GraphError(.invalidRequest, "this selector has no field `\(name)`; it has \(known)")
    }

    private func wrong(_ wanted: String) -> GraphError {
        let given =
            if case .string(let text) = value { "\"\(text.text)\"" } else { "a value of type \(value.kindName)" }
        return GraphError(.invalidRequest, "a selector needs \(wanted) in `\(name)`, not \(given)")
    }
}

extension [String] {
    fileprivate func has(all names: [String]) -> Bool {
        names.allSatisfy { name in contains { codeUnitsEqual($0, name) } }
    }
}

extension [MapValue] {
    fileprivate func has(all wanted: MapValue) -> Bool {
        wanted.entries.allSatisfy { key, value in contains { $0[key] == value } }
    }
}
