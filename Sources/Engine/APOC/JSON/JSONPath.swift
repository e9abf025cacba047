internal import GraphModel
internal import ProcedureAPI

/// JSONPath: `$.items[*].name`, `$["a b"][0, -1]`, `$.items[1:3]`, `$..name`, `$.items.length()`,
/// `$.items[?(@.price > 5)]`.
struct JSONPath {
    private enum Selector {
        /// With several names the result is a map of them.
        case names([String])
        case indexes([Int])
        case slice(from: Int?, to: Int?)
        case all
        case length
        /// The elements of a list that pass it, or a map that does.
        case filter(JSONFilter)
    }

    private struct Step {
        let selector: Selector
        /// Whether it follows `..`, and so applies at any depth.
        let isDeep: Bool

        /// Whether it finds one value at most.
        var isDefinite: Bool {
            switch selector {
            case .names, .length: !isDeep
            case .indexes(let indexes): !isDeep && indexes.count == 1
            case .slice, .all, .filter: false
            }
        }
    }

    private var steps: [Step] = []

    var isRoot: Bool { steps.isEmpty }

    /// From the second argument. A path without `$` is read as if `$.` stood before it, so `.name` is `$..name`.
    init(_ arguments: Arguments) throws(GraphError) {
        let text = arguments[1].isNull ? "" : try arguments.string(1).javaTrimmed
        if text.isEmpty { return }
        let hasRoot = text.unicodeScalars.first == "$"
        guard let path = JSONPath(steps: (hasRoot ? text : "$." + text).unicodeScalars.dropFirst(), depth: 0) else {
            throw arguments.invalid(
                "a path has only names, indexes, slices, filters, *, .. and length(), unlike \(text.prefix(100))")
        }
        self = path
    }

    /// nil for a malformed one.
    ///
    /// - Parameters:
    ///   - text: what follows the root.
    ///   - depth: see ``JSONFilter/depthMaximum``.
    init?(steps text: Substring.UnicodeScalarView, depth: Int) {
        var rest = text
        while !rest.isEmpty {
            let dots = rest.prefix { $0 == "." }
            rest = rest[dots.endIndex...]
            if rest.isEmpty, dots.count == 1 { break }
            let selector = rest.first == "[" ? Self.bracketed(&rest, depth: depth) : Self.dotted(&rest)
            guard dots.count <= 2, let selector else { return nil }
            steps.append(Step(selector: selector, isDeep: dots.count == 2))
        }
    }

    // MARK: Parsing

    private static func dotted(_ rest: inout Substring.UnicodeScalarView) -> Selector? {
        let word = rest.prefix { $0 != "." && $0 != "[" }
        rest = rest[word.endIndex...]
        switch String(word) {
        case "*": return .all
        case "length()", "size()": return .length
        case let name: return word.isEmpty || word.contains("(") ? nil : .names([name])
        }
    }

    private static func bracketed(_ rest: inout Substring.UnicodeScalarView, depth: Int) -> Selector? {
        rest = rest.dropFirst()
        if rest.skip("?") {
            guard rest.skip("("), let filter = JSONFilter.parse(&rest, depth: depth), rest.skip("]") else { return nil }
            return .filter(filter)
        }
        if rest.first == "'" || rest.first == "\"" { return quotedNames(&rest).map(Selector.names) }
        guard let end = rest.firstIndex(of: "]") else { return nil }
        let content = String(rest[..<end]).javaTrimmed
        rest = rest[end...].dropFirst()
        if content == "*" { return .all }
        let bounds = content.parts(separatedBy: ":", omittingEmpty: false).map(\.javaTrimmed)
        if bounds.count == 2, bounds.allSatisfy({ $0.isEmpty || Int($0) != nil }) {
            return .slice(from: Int(bounds[0]), to: Int(bounds[1]))
        }
        let items = content.parts(separatedBy: ",", omittingEmpty: false)
        let indexes = items.compactMap { Int($0.javaTrimmed) }
        if indexes.count == items.count { return .indexes(indexes) }
        let isName = !content.isEmpty && !content.unicodeScalars.contains { "?(,:".unicodeScalars.contains($0) }
        return isName ? .names([content]) : nil
    }

    /// Reads `'a', "b"]`.
    private static func quotedNames(_ rest: inout Substring.UnicodeScalarView) -> [String]? {
        var names: [String] = []
        while let quote = rest.popFirst(), quote == "'" || quote == "\"" {
            var name = ""
            while let scalar = rest.popFirst(), scalar != quote {
                name.unicodeScalars.append(scalar == "\\" ? rest.popFirst() ?? scalar : scalar)
            }
            names.append(name)
            rest = rest.drop { $0 == " " }
            let separator = rest.popFirst()
            guard separator == "," else { return separator == "]" ? names : nil }
            rest = rest.drop { $0 == " " }
        }
        return nil
    }

    // MARK: Selecting

    /// A path that can find several values gives a list of them; any other one its value, or null.
    ///
    /// - Parameter leavesAreNull: whether a map gives null for a last name that it lacks.
    func select(in root: Value, asList: Bool = false, leavesAreNull: Bool = true, _ context: any ProcedureContext)
        throws(GraphError) -> Value
    {
        let found = try findAll(in: root, root: root, leaf: leavesAreNull ? .null : nil, context)
        return asList && !isRoot || !steps.allSatisfy(\.isDefinite) ? .list(found) : found.first ?? .null
    }

    /// The same for an operand of a filter; nil where there is no value.
    func find(in start: Value, root: Value, _ context: any ProcedureContext) throws(GraphError) -> Value? {
        let found = try findAll(in: start, root: root, leaf: nil, context)
        return steps.allSatisfy(\.isDefinite) || found.isEmpty ? found.first : .list(found)
    }

    private func findAll(in start: Value, root: Value, leaf: Value?, _ context: any ProcedureContext) throws(GraphError)
        -> [Value]
    {
        var found = [start]
        for (index, step) in steps.enumerated() {
            let missing = index == steps.count - 1 && !step.isDeep ? leaf : nil
            var next: [Value] = []
            for value in found { try apply(step, to: value, root: root, missing: missing, into: &next, context) }
            found = next
        }
        return found
    }

    private func apply(
        _ step: Step, to value: Value, root: Value, missing: Value?, into found: inout [Value],
        _ context: any ProcedureContext
    ) throws(GraphError) {
        var own = Self.matches(of: step.selector, in: value, missing: missing)
        if case .filter(let filter) = step.selector {
            // A deep step comes to each map by itself, so it takes none as the element of a list.
            for candidate in exchange(&own, with: []) where !step.isDeep || candidate.isMap == value.isMap {
                if try filter.holds(for: candidate, in: root, context) { own.append(candidate) }
            }
        }
        found += own
        try context.step(1 + own.count)
        try context.requireRoom(forValueOf: found.count * MemoryLayout<Value>.stride)
        guard step.isDeep else { return }
        for child in Self.matches(of: .all, in: value, missing: nil) {
            try apply(step, to: child, root: root, missing: missing, into: &found, context)
        }
    }

    /// - Parameter missing: what a map gives for a name that it lacks.
    private static func matches(of selector: Selector, in value: Value, missing: Value?) -> [Value] {
        switch (selector, value) {
        case (.all, .map(let map)): return map.entries.map(\.value)
        case (.all, .list(let list)), (.filter, .list(let list)): return list.elements
        case (.filter, .map): return [value]
        case (.length, .map(let map)): return [.count(map.entries.count)]
        case (.length, .list(let list)): return [.count(list.elements.count)]
        case (.names(let names), .map(let map)):
            let entries: [MapEntry] = names.compactMap { name in (map[name] ?? missing).map { (name, $0) } }
            return names.count == 1 || entries.isEmpty ? entries.map(\.value) : [.merged(entries)]
        // `$.items.0`, and `$[2020]` for a key that is a number.
        case (.names(let names), .list):
            return matches(of: .indexes(names.compactMap { Int($0) }), in: value, missing: nil)
        case (.indexes(let indexes), .map):
            return matches(of: .names(indexes.map(String.init)), in: value, missing: missing)
        case (.indexes(let indexes), .list(let list)):
            let positions = indexes.map { $0 < 0 ? $0 + list.elements.count : $0 }
            return positions.filter(list.elements.indices.contains).map { list.elements[$0] }
        case (.slice(let from, let to), .list(let list)):
            func position(_ index: Int) -> Int { max(0, index < 0 ? index + list.elements.count : index) }
            return Array(list.elements.prefix(position(to ?? .max)).dropFirst(position(from ?? 0)))
        default: return []
        }
    }
}
