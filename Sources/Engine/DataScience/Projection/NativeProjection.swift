internal import GraphModel
internal import ProcedureAPI

enum Orientation: String, CaseIterable, Sendable {
    case natural = "NATURAL"
    case reverse = "REVERSE"
    case undirected = "UNDIRECTED"
}

/// Which labels, types and properties of the database make a graph.
struct NativeProjection {
    struct Property {
        let name: String
        /// In the database. For a relationship, `*` is 1 everywhere.
        let key: String
        let byDefault: Value
        /// Whether it has the key `default`, which GDS passes over.
        let hasMisnamedDefault: Bool
        let aggregation: Aggregation
    }

    struct Label {
        let name: String
        /// nil for all nodes.
        let stored: String?
        let properties: [Property]
    }

    struct RelationshipType {
        let name: String
        /// nil for all relationships.
        let stored: String?
        let orientation: Orientation
        let aggregation: Aggregation
        let indexesInverse: Bool
        let properties: [Property]
    }

    let labels: [Label]
    let types: [RelationshipType]
    /// Whether a relationship to a node that is left out is an error.
    let validatesRelationships: Bool

    init(nodes: Value, relationships: Value, _ options: Configuration) throws(GraphError) {
        let nodeProperties = options.value("nodeProperties") ?? .null
        let relationshipProperties = options.value("relationshipProperties") ?? .null
        validatesRelationships = try options.boolean("validateRelationships", false)
        labels = try nodes.asNamedEntries("nodeProjection", mayRepeat: true).map { name, details throws(GraphError) in
            let options = try Self.options(details, of: name, withShortFormOf: "label")
            let stored = try options.string("label") ?? name
            let properties = try Self.properties(options, and: nodeProperties, aggregation: nil)
            try options.finish()
            return Label(name: Self.shown(name), stored: stored == "*" ? nil : stored, properties: properties)
        }
        types = try relationships.asNamedEntries("relationshipProjection", mayRepeat: true).map {
            name, details throws(GraphError) in
            let options = try Self.options(details, of: name, withShortFormOf: "type")
            let stored = try options.string("type") ?? name
            let aggregation = try options.choice("aggregation", Aggregation.default)
            let type = RelationshipType(
                name: Self.shown(name), stored: stored == "*" ? nil : stored,
                orientation: try options.choice("orientation", Orientation.natural), aggregation: aggregation,
                indexesInverse: try options.boolean("indexInverse", false),
                properties: try Self.properties(options, and: relationshipProperties, aggregation: aggregation))
            try options.finish()
            try type.requireOneWayToMerge()
            return type
        }
        guard !labels.isEmpty else {
            throw GraphError(.argumentError, "nodeProjection is empty: name a label, or '*' for all nodes")
        }
        // Two spellings of the wildcard would give two parts of one name.
        _ = try Value.strings(labels.map(\.name)).asNamedEntries("nodeProjection")
        _ = try Value.strings(types.map(\.name)).asNamedEntries("relationshipProjection")
        options.show("nodeProjection", nodeDescription)
        options.show("relationshipProjection", relationshipDescription)
    }

    var properties: [Property] { labels.flatMap(\.properties) + types.flatMap(\.properties) }

    private static func shown(_ name: String) -> String { name == "*" ? GraphManifest.noName : name }

    /// A string stands for a map with that one key.
    private static func options(_ details: Value, of name: String, withShortFormOf key: String) throws(GraphError)
        -> Configuration
    {
        if case .string = details { return try Configuration(.map(MapValue([(key, details)]))) }
        return try Configuration(details, named: name)
    }

    /// - Parameter aggregation: that of the relationships; nil for nodes.
    private static func properties(_ owner: Configuration, and common: Value, aggregation: Aggregation?)
        throws(GraphError) -> [Property]
    {
        let given = [owner.value("properties") ?? .null, common].filter { !$0.isNull }.flatMap(\.asElements)
        return try Value.list(given).asNamedEntries("properties").map { name, details throws(GraphError) in
            let options = try options(details, of: name, withShortFormOf: "property")
            let own = aggregation == nil ? .default : try options.choice("aggregation", Aggregation.default)
            let property = Property(
                name: name, key: try options.string("property") ?? name,
                byDefault: options.value("defaultValue") ?? .null, hasMisnamedDefault: options.value("default") != nil,
                aggregation: own == .default ? aggregation ?? .default : own)
            try options.finish()
            return property
        }
    }

    // MARK: As results show it

    var nodeDescription: Value {
        let entries: [MapEntry] = labels.map { label in
            let properties = Self.describe(label.properties, withAggregation: false)
            return (label.name, .map(["label": .string(label.stored ?? "*"), "properties": properties]))
        }
        return .map(MapValue(entries))
    }

    var relationshipDescription: Value {
        let entries: [MapEntry] = types.map { type in
            let details: Value = .map([
                "type": .string(type.stored ?? "*"), "orientation": .string(type.orientation.rawValue),
                "aggregation": .string(type.aggregation.rawValue), "indexInverse": .boolean(type.indexesInverse),
                "properties": Self.describe(type.properties, withAggregation: true),
            ])
            return (type.name, details)
        }
        return .map(MapValue(entries))
    }

    private static func describe(_ properties: [Property], withAggregation: Bool) -> Value {
        let entries: [MapEntry] = properties.map { property in
            var details: [MapEntry] = [("property", .string(property.key)), ("defaultValue", property.byDefault)]
            if withAggregation { details.append(("aggregation", .string(property.aggregation.rawValue))) }
            return (property.name, .map(MapValue(details)))
        }
        return .map(MapValue(entries))
    }
}

extension NativeProjection.RelationshipType {
    var mergesParallels: Bool { aggregation.merges || properties.contains(where: \.aggregation.merges) }

    fileprivate func requireOneWayToMerge() throws(GraphError) {
        guard mergesParallels, let kept = properties.first(where: { $0.aggregation == Aggregation.none }) else {
            return
        }
        throw GraphError(
            .argumentError,
            "the relationships of `\(name)` are merged, so `\(kept.name)` cannot have the aggregation NONE: choose another"
        )
    }
}
