internal import FileSystem
internal import GraphModel

/// The labels, relationship types and property keys of a database.
package struct Names {
    package private(set) var labels: Tokens
    package private(set) var types: Tokens
    package private(set) var propertyKeys: Tokens

    /// The files that they are read from.
    static let files: [StoreFile] = [.labels, .labelNames, .types, .typeNames, .keys, .keyNames]
    private static let fieldPrefix: String = "__org.neo4j.SchemaRule."

    init(_ records: Records) throws(GraphError) {
        labels = try Tokens(.labels, names: .labelNames, records)
        types = try Tokens(.types, names: .typeNames, records)
        propertyKeys = try Tokens(.keys, names: .keyNames, records)
    }

    /// - Parameter file: that of the tokens.
    mutating func set(_ name: String, at number: Int, in file: StoreFile) {
        switch file {
        case .labels: labels.set(name, at: number)
        case .types: types.set(name, at: number)
        default: propertyKeys.set(name, at: number)
        }
    }

    // MARK: Indexes and constraints

    func entry(
        _ kind: SchemaEntry.Kind, name: String? = nil, isOfNodes: Bool = true, tokens: [Int], keys: [Int]
    ) throws(MalformedBytes) -> SchemaEntry {
        func names(_ numbers: [Int], _ table: Tokens) throws(MalformedBytes) -> [String] {
            try numbers.map { number throws(MalformedBytes) in
                guard let name = table[number] else { throw MalformedBytes("a rule names the unknown token \(number)") }
                return name
            }
        }
        return try SchemaEntry(
            kind, name: name, isOfNodes: isOfNodes, tokens: names(tokens, isOfNodes ? labels : types),
            keys: names(keys, propertyKeys))
    }

    /// A rule of Neo4j 4 or later; nil for the index that a constraint owns, and for the look-up of labels.
    func rule(withFields fields: [String: Value]) throws(MalformedBytes) -> SchemaEntry? {
        func text(_ name: String) -> String? {
            if case .string(let text)? = fields[Self.fieldPrefix + name] { text.text } else { nil }
        }
        func numbers(_ name: String) -> [Int] {
            guard case .list(let list)? = fields[Self.fieldPrefix + name] else { return [] }
            return list.elements.map { if case .integer(let number) = $0 { Int(number) } else { -1 } }
        }
        let kind: SchemaEntry.Kind?
        if text("schemaRuleType") == "INDEX" {
            kind = text("indexRuleType") == "UNIQUE" ? nil : .index
        } else {
            let type = text("constraintRuleType") ?? "unknown"
            kind =
                ["UNIQUE": .uniqueness, "EXISTS": .existence, "UNIQUE_EXISTS": .key][type]
                ?? .other("\(type) constraint")
        }
        guard let kind else { return nil }
        let entry = try entry(
            kind, name: text("name"), isOfNodes: text("schemaEntityType") != "RELATIONSHIP",
            tokens: numbers("schemaEntityIds"), keys: numbers("schemaPropertyIds"))
        if case .list(let types)? = fields[Self.fieldPrefix + "propertyType"] {
            return entry.asConstraint(onTypes: types.elements.map(Self.typeName))
        }
        let prefix = Self.fieldPrefix + "IndexConfig."
        let config = fields.filter { $0.key.hasPrefix(prefix) }.map {
            (key: String($0.dropFirst(prefix.count)), value: $1)
        }
        return kind == .index ? entry.asIndex(ofType: text("indexType") ?? "BTREE", config: config) : entry
    }

    /// Makes `LIST<LOCAL TIME NOT NULL>` of `LIST_LOCAL_TIME`.
    private static func typeName(_ stored: Value) -> String {
        guard case .string(let name) = stored else { return "" }
        let words = name.text.split(separator: "_")
        guard words.first == "LIST" else { return words.joined(separator: " ") }
        return "LIST<\(words.dropFirst().joined(separator: " ")) NOT NULL>"
    }
}
