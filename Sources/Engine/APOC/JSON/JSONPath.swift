internal import GraphModel
internal import ProcedureAPI

/// JSONPath without filters: `$.items[*].name`, `$["a b"][0, -1]`, `$.items[1:3]`, `$..name`, `$.items.length()`.
struct JSONPath {
    private enum Selector {
        /// With several names the result is a map of them.
        case names([String])
        case indexes([Int])
        case slice(from: Int?, to: Int?)
        case all
        case length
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
            case .slice, .all: false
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
        var rest = (hasRoot ? text : "$." + text).unicodeScalars.dropFirst()
        while !rest.isEmpty {
            let dots = rest.prefix { $0 == "." }
            rest = rest[dots.endIndex...]
            if rest.isEmpty, dots.count == 1 { break }
            guard dots.count <= 2, let selector = rest.first == "[" ? Self.bracketed(&rest) : Self.dotted(&rest) else {
                throw arguments.invalid(
                    "a path has only names, indexes, slices, *, .. and length(), unlike \(text.prefix(100)): filter with WHERE"
                )
            }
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

    private static func bracketed(_ rest: inout Substring.UnicodeScalarView) -> Selector? {
        rest = rest.dropFirst().drop { $0 == " " }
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
    func select(in root: Value, asList: Bool = false, _ context: any ProcedureContext) throws(GraphError) -> Value {
        var found = [root]
        for (index, step) in steps.enumerated() {
            var next: [Value] = []
            for value in found { try apply(step, to: value, isLast: index == steps.count - 1, into: &next, context) }
            found = next
        }
        return asList && !isRoot || !steps.allSatisfy(\.isDefinite) ? .list(found) : found.first ?? .null
    }

    private func apply(
        _ step: Step, to value: Value, isLast: Bool, into found: inout [Value], _ context: any ProcedureContext
    ) throws(GraphError) {
        let own = Self.matches(of: step.selector, in: value, missing: isLast && !step.isDeep ? .null : nil)
        found += own
        try context.step(1 + own.count)
        try context.requireRoom(forValueOf: found.count * MemoryLayout<Value>.stride)
        guard step.isDeep else { return }
        for child in Self.matches(of: .all, in: value, missing: nil) {
            try apply(step, to: child, isLast: isLast, into: &found, context)
        }
    }

    /// - Parameter missing: what a map gives for a name that it lacks.
    private static func matches(of selector: Selector, in value: Value, missing: Value?) -> [Value] {
        switch (selector, value) {
        case (.all, .map(let map)): return map.entries.map(\.value)
        case (.all, .list(let list)): return list.elements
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
