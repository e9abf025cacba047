internal import GraphModel
internal import ProcedureAPI

/// Reads a map of options by the rules of Graph Data Science: keys may have any case, no value is converted, and an unknown
/// key is an error. Null counts as left out. All errors are `.argumentError`.
final class Configuration {
    private let given: [MapEntry]
    private var knownKeys: [String] = []
    private var effective: [MapEntry] = []

    /// - Parameter value: a map, or null.
    init(_ value: Value, named name: String = "configuration") throws(GraphError) {
        switch value {
        case .null: given = []
        case .map(let map): given = map.entries
        default: throw GraphError(.argumentError, "`\(name)` must be a map, not a value of type \(value.kindName)")
        }
    }

    /// What has been read, with the defaults.
    var asValue: Value { .map(MapValue(effective)) }

    /// Shows a value in ``asValue``, instead of what was given.
    func show(_ key: String, _ value: Value) {
        effective.removeAll { $0.key == key }
        effective.append((key, value))
    }

    func note(_ key: String, _ text: String) -> String {
        show(key, .string(text))
        return text
    }

    /// Throws for a key that has not been asked for.
    func finish() throws(GraphError) {
        let known = Set(knownKeys.map { $0.lowercased() })
        guard let unknown = given.first(where: { !known.contains($0.key.lowercased()) && !$0.value.isNull })?.key else {
            return
        }
        let advice = knownKeys.nearest(to: unknown).map { "Did you mean `\($0)`?" } ?? "It takes \(knownKeys.listed)"
        throw GraphError(.argumentError, "Unexpected configuration key: \(unknown.prefix(100)). \(advice)")
    }

    // MARK: Values

    func value(_ key: String) -> Value? {
        knownKeys.append(key)
        let wanted = key.lowercased()
        let value = given.first { $0.key.lowercased() == wanted }?.value ?? .null
        show(key, value)
        return value.isNull ? nil : value
    }

    func required<Option>(_ key: String, _ read: (String) throws(GraphError) -> Option?) throws(GraphError) -> Option {
        guard let option = try read(key) else {
            throw GraphError(.argumentError, "No value specified for the mandatory configuration parameter `\(key)`")
        }
        return option
    }

    func integer(_ key: String) throws(GraphError) -> Int? {
        guard let value = value(key) else { return nil }
        guard case .integer(let number) = value else { throw Self.wrong(key, "an integer", value) }
        return Int(number)
    }

    func integer(_ key: String, _ byDefault: Int, in range: ClosedRange<Int> = .min ... .max) throws(GraphError) -> Int
    {
        let number = try integer(key) ?? byDefault
        guard range.contains(number) else {
            let wanted =
                range.upperBound == .max
                ? "at least \(range.lowerBound)" : "from \(range.lowerBound) to \(range.upperBound)"
            throw GraphError(.argumentError, "\(key) must be \(wanted), not \(number)")
        }
        show(key, .count(number))
        return number
    }

    /// A random one unless it is given.
    func seed(_ key: String) throws(GraphError) -> UInt64 {
        try integer(key).map { UInt64(truncatingIfNeeded: $0) } ?? .random(in: 0 ... .max)
    }

    func number(_ key: String, _ byDefault: Double) throws(GraphError) -> Double {
        let value = value(key) ?? .float(byDefault)
        guard let number = value.asDouble else { throw Self.wrong(key, "a number", value) }
        show(key, .float(number))
        return number
    }

    func numbers(_ key: String, _ byDefault: [Double]) throws(GraphError) -> [Double] {
        let elements = value(key)?.asElements ?? byDefault.map(Value.float)
        show(key, .list(elements))
        return try Value.list(elements).asNumbers(key)
    }

    func boolean(_ key: String, _ byDefault: Bool) throws(GraphError) -> Bool {
        let value = value(key) ?? .boolean(byDefault)
        guard case .boolean(let flag) = value else { throw Self.wrong(key, "true or false", value) }
        show(key, value)
        return flag
    }

    func string(_ key: String) throws(GraphError) -> String? {
        guard let value = value(key) else { return nil }
        guard case .string(let text) = value else { throw Self.wrong(key, "a string", value) }
        return text.text
    }

    /// For something that the call is to make.
    func newName(_ key: String, _ byDefault: String? = nil) throws(GraphError) -> String {
        let name = try required(key) { key throws(GraphError) in try string(key) ?? byDefault }
        show(key, .string(name))
        try GraphManifest.requireRoom(forName: name)
        return name
    }

    func strings(_ key: String, _ byDefault: [String]) throws(GraphError) -> [String] {
        let strings = try value(key)?.asStrings(key) ?? byDefault
        show(key, .strings(strings))
        return strings
    }

    /// Those of a statement or a condition. The graph keeps only their names.
    func parameters() throws(GraphError) -> MapValue {
        let given = value("parameters") ?? .noOptions
        guard case .map(let map) = given else { throw Self.wrong("parameters", "a map", given) }
        show("parameters", .strings(map.entries.map(\.key)))
        return map
    }

    /// Nodes or their ids. A single one stands for a list of it.
    func nodes(_ key: String) throws(GraphError) -> [Value]? {
        guard let nodes = value(key)?.asElements else { return nil }
        show(key, .list(nodes.map { $0.nodeNumber.map(Value.integer) ?? $0 }))
        return nodes
    }

    func node(_ key: String) -> Value? {
        guard let node = value(key) else { return nil }
        show(key, node.nodeNumber.map(Value.integer) ?? node)
        return node
    }

    func choice<Choice: CaseIterable & RawRepresentable<String>>(_ key: String, _ byDefault: Choice) throws(GraphError)
        -> Choice
    {
        let choice = try string(key).map { name throws(GraphError) in try Choice(named: name, in: key) } ?? byDefault
        show(key, .string(choice.rawValue))
        return choice
    }

    static func wrong(_ key: String, _ wanted: String, _ value: Value) -> GraphError {
        GraphError(.argumentError, "`\(key)` must be \(wanted), not a value of type \(value.kindName)")
    }
}

extension CaseIterable where Self: RawRepresentable<String> {
    /// The case of a name in any case, with or without underscores.
    init(named name: String, in key: String) throws(GraphError) {
        func plain(_ text: String) -> String { text.uppercased().filter { $0 != "_" } }
        guard let choice = Self.allCases.first(where: { plain($0.rawValue) == plain(name) }) else {
            throw GraphError(
                .argumentError,
                "`\(key)` must be one of \(Self.allCases.map(\.rawValue).listed), not `\(name.prefix(60))`")
        }
        self = choice
    }
}

extension Value {
    /// Another value than a list stands for a list of it.
    var asElements: [Value] { if case .list(let list) = self { list.elements } else { [self] } }

    func asNumbers(_ key: String) throws(GraphError) -> [Double] {
        try asElements.map { element throws(GraphError) in
            guard let number = element.asDouble else { throw Configuration.wrong(key, "a list of numbers", element) }
            return number
        }
    }

    func asStrings(_ key: String) throws(GraphError) -> [String] {
        try asElements.map { element throws(GraphError) in
            guard case .string(let text) = element else {
                throw Configuration.wrong(key, "a string or a list of them", element)
            }
            return text.text
        }
    }

    /// The entries of a name, of a map by names, or of a list of both. A name alone has null.
    ///
    /// - Parameter mayRepeat: whether a name alone may be there again, and then counts once.
    func asNamedEntries(_ key: String, mayRepeat: Bool = false) throws(GraphError) -> [MapEntry] {
        var entries: [MapEntry] = []
        var plainNames: Set<CodeUnitKey> = []
        for element in isNull ? [] : asElements {
            switch element {
            case .string(let text):
                if plainNames.insert(CodeUnitKey(text.text)).inserted || !mayRepeat {
                    entries.append((text.text, .null))
                }
            case .map(let map): entries += map.entries
            default: throw Configuration.wrong(key, "a string, a map, or a list of these", element)
            }
        }
        var names: Set<CodeUnitKey> = []
        for (name, _) in entries {
            try GraphManifest.requireRoom(forName: name, after: names.count)
            guard names.insert(CodeUnitKey(name)).inserted else {
                throw GraphError(.argumentError, "`\(key)` has `\(name)` twice: leave one out")
            }
        }
        return entries
    }
}
