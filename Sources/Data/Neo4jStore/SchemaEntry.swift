package import GraphModel
/// An index or a constraint of a Neo4j database, from its files or from SHOW.
package struct SchemaEntry: Sendable {
    package enum Kind: Sendable, Equatable {
        case index
        case uniqueness
        case existence
        /// Both uniqueness and existence.
        case key
        /// What Martlet does not have, in Neo4j's words: `NODE_LABEL_EXISTENCE constraint`.
        case other(String)
    }

    package var kind: Kind
    /// Rules before Neo4j 4 mostly have none.
    package var name: String?
    package var isOfNodes: Bool
    /// Labels or types; several only in full-text indexes.
    package var tokens: [String]
    package var keys: [String]
    package private(set) var variant = SchemaVariant.plain

    package init(_ kind: Kind, name: String?, isOfNodes: Bool, tokens: [String], keys: [String]) {
        (self.kind, self.name, self.isOfNodes, self.tokens, self.keys) = (kind, name, isOfNodes, tokens, keys)
    }

    /// The same as an index of a type of Neo4j 4 and later; nil for the look-up of labels, which needs no index here.
    ///
    /// - Parameter config: what only tunes Neo4j's implementation is dropped.
    package func asIndex(ofType type: String, config: [(key: String, value: Value)] = []) -> SchemaEntry? {
        var entry = self
        let known = config.filter { (try? SchemaVariant(indexType: type, config: [$0])) != nil }
        if let variant = try? SchemaVariant(indexType: type, config: known) {
            entry.variant = variant
        } else {
            entry.kind = .other("\(type) index")
        }
        return type == "LOOKUP" ? nil : entry
    }

    /// The same as a constraint on the type of a property.
    ///
    /// - Parameter names: those of the allowed types, as SHOW CONSTRAINTS has them: `LIST<STRING NOT NULL>`.
    package func asConstraint(onTypes names: [String]) -> SchemaEntry {
        let singles = (0..<UInt32.bitWidth).map { GraphModel.PropertyType(rawValue: 1 << $0) }
        let known = names.compactMap { name in singles.first { !name.isEmpty && $0.description == name } }
        var entry = self
        if known.isEmpty || known.count < names.count {
            entry.kind = .other("constraint of the type \(names.joined(separator: " | "))")
        } else {
            entry.kind = .existence
            entry.variant = .propertyType(GraphModel.PropertyType(rawValue: known.reduce(0) { $0 | $1.rawValue }))
        }
        return entry
    }

    /// For people: `uniqueness constraint name on :Person(id)`.
    package var description: String {
        let what =
            switch kind {
            case .index: variant == .plain ? "index" : "\(variant.indexType) index"
            case .uniqueness: "uniqueness constraint"
            case .existence: variant == .plain ? "existence constraint" : "type constraint"
            case .key: "key constraint"
            case .other(let words): words
            }
        let subject = tokens.isEmpty ? "" : " on :\(tokens.joined(separator: "|"))(\(keys.joined(separator: ", ")))"
        return what + (name.map { " " + $0 } ?? "") + subject
    }
}

/// Something that an import does not take over.
package struct Omission: Sendable, Hashable {
    package let what: String
    package let why: String

    package init(_ what: String, why: String) { (self.what, self.why) = (what, why) }
}
