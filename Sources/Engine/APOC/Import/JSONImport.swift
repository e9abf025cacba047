internal import Cypher
internal import GraphModel
internal import ProcedureAPI
internal import Storage

/// Reads what `apoc.export.json` writes as JSON Lines or as one array.
///
/// A relationship finds its nodes among those of the document, or else by the property in which an earlier import has kept
/// their ids. APOC needs a uniqueness constraint on that property; here an index only speeds up the second way.
struct JSONImport {
    /// The options for nodes by their labels, or for relationships by their types.
    private struct PropertyRules {
        private let types: MapValue
        private let omitted: MapValue

        /// The key of `omitted` for the labels or types that it does not name.
        private static let wildcard = "_all"

        init(_ prefix: String, _ options: inout ProcedureOptions, _ context: any ProcedureContext) throws(GraphError) {
            types = MapValue(try context.properties(of: options.value(prefix + "PropertyMappings") ?? .null))
            omitted = MapValue(try context.properties(of: options.value(prefix + "PropFilter") ?? .null))
        }

        func type(of key: String, _ names: [String]) -> String? {
            for case .map(let byKey)? in names.map({ types[$0] }) {
                if let type = byKey[key] { return type.scalarText }
            }
            return nil
        }

        func omits(_ key: String, _ names: [String]) -> Bool {
            names.contains { (omitted[$0] ?? omitted[Self.wildcard])?.asList.contains(.string(key)) ?? false }
        }
    }

    let batchSize: Int
    private let idKey: String
    private let keepsIDs: Bool
    private let nodeRules: PropertyRules
    private let relationshipRules: PropertyRules
    private let texts = ImportTextReader()
    private let context: any ProcedureContext

    /// Java's names of types, as a header of an import has them.
    private static let columnTypes = [
        "localdate": "date", "localtime": "localtime", "localdatetime": "localdatetime", "duration": "duration",
        "offsettime": "time", "zoneddatetime": "datetime", "point": "point",
    ]

    init(_ options: inout ProcedureOptions, _ context: any ProcedureContext) throws(GraphError) {
        self.context = context
        batchSize = min(try options.integer("txBatchSize") ?? 5000, try options.integer("unwindBatchSize") ?? .max)
        idKey = try options.string("importIdName") ?? "neo4jImportId"
        keepsIDs = try options.boolean("cleanup") != true
        nodeRules = try PropertyRules("node", &options, context)
        relationshipRules = try PropertyRules("rel", &options, context)
        options.acceptCompression()
    }

    func load(_ document: Document, into loader: inout GraphLoader) throws(GraphError) {
        var values = JSONSequence(read: document.read, name: document.name, splitsArray: true, context: context)
        while let value = try values.next() {
            // An empty array is the export of an empty graph.
            if value == .list([]) { continue }
            let entity = value.asMap
            switch entity["type"]?.scalarText {
            case "node": try addNode(entity, values, &loader)
            case "relationship": try addRelationship(entity, values, &loader)
            default: throw values.malformed(#"expected an object whose "type" is "node" or "relationship""#)
            }
        }
    }

    private func addNode(_ node: MapValue, _ values: JSONSequence, _ loader: inout GraphLoader) throws(GraphError) {
        let labels = Self.labels(of: node)
        var properties = try properties(of: node, labels, nodeRules, values)
        let id = Self.id(of: node)
        if let id, loader.place(of: id) != nil {
            throw values.malformed("the node \(id.text.text.prefix(60)) is there twice")
        }
        // A graph that was imported before has the property already, with the ids of that document.
        if keepsIDs, let given = node["id"] { properties = Value.merged(properties + [(idKey, given)]).asMap.entries }
        try loader.addNode(id, labels: labels, properties: properties)
    }

    private func addRelationship(_ relationship: MapValue, _ values: JSONSequence, _ loader: inout GraphLoader)
        throws(GraphError)
    {
        guard case .string(let type)? = relationship["label"] else {
            throw values.malformed(#"a relationship needs a "label""#)
        }
        func place(of end: String) throws(GraphError) -> GraphLoader.Place {
            let node = relationship[end]?.asMap ?? MapValue([])
            guard let id = Self.id(of: node) else {
                throw values.malformed(#"a relationship needs "\#(end)" with an "id""#)
            }
            if let place = loader.place(of: id) { return place }
            if let place = try importedEarlier(node) { return place }
            throw values.malformed(
                "the relationship's \(end), node \(id.text.text.prefix(60)), has not been imported before it")
        }
        try loader.addRelationship(
            type.text, from: place(of: "start"), to: place(of: "end"),
            properties: properties(of: relationship, [type.text], relationshipRules, values))
    }

    private func importedEarlier(_ node: MapValue) throws(GraphError) -> GraphLoader.Place? {
        guard let label = Self.labels(of: node).first, let id = node["id"] else { return nil }
        let found = try context.values(of: .findNodes(label: label, key: idKey), ["value": id], mayWrite: false)
        guard found.count <= 1 else {
            throw GraphError(
                .externalResource,
                "\(found.count) nodes :\(label) have \(idKey) = \(id.scalarText.prefix(60)): give each import its own importIdName"
            )
        }
        return try context.nodes(.list(found)).first.map(GraphLoader.Place.stored)
    }

    /// The entries of an inner map get keys with dots, unless the options say that it is a point.
    private func properties(of entity: MapValue, _ names: [String], _ rules: PropertyRules, _ values: JSONSequence)
        throws(GraphError) -> [MapEntry]
    {
        func flattened(_ key: String, _ value: Value) throws(GraphError) -> [MapEntry] {
            if let type = rules.type(of: key, names), !value.isNull {
                return [(key, try converted(value, to: type, key, values))]
            }
            guard case .map(let inner) = value else { return value.isNull ? [] : [(key, value)] }
            return try inner.entries.map { entry throws(GraphError) in try flattened(key + "." + entry.key, entry.value)
            }.flatMap(\.self)
        }
        let kept = (entity["properties"]?.asMap.entries ?? []).filter { !rules.omits($0.key, names) }
        return try kept.map { entry throws(GraphError) in try flattened(entry.key, entry.value) }.flatMap(\.self)
    }

    private func converted(_ value: Value, to type: String, _ key: String, _ values: JSONSequence) throws(GraphError)
        -> Value
    {
        guard let columnType = Self.columnTypes[type.lowercased()] else {
            let known = Self.columnTypes.keys.sorted().joined(separator: ", ")
            throw GraphError(
                .argumentError, "apoc.import.json: the type of `\(key)` is one of \(known), not '\(type.prefix(60))'")
        }
        if case .list(let list) = value {
            return .list(
                try list.elements.map { element throws(GraphError) in try converted(element, to: type, key, values) })
        }
        var text = value.scalarText
        if case .map(let point) = value {
            text =
                "{"
                + point.entries.filter { !$0.value.isNull }.map { "\($0.key): \($0.value.scalarText)" }.joined(
                    separator: ", ") + "}"
        }
        let column = try texts.column("value:" + columnType, file: key)
        do throws(BadField) { return try texts.value(of: text, in: column) ?? .null } catch {
            throw values.malformed("the property `\(key)`: \(error.text)")
        }
    }

    private static func labels(of node: MapValue) -> [String] {
        (node["labels"]?.asList ?? []).filter { !$0.isNull }.map(\.scalarText)
    }

    private static func id(of node: MapValue) -> GraphLoader.DocumentID? {
        node["id"].flatMap { $0.isNull ? nil : GraphLoader.DocumentID(text: CodeUnitKey($0.scalarText)) }
    }
}

extension Value {
    /// The entries of a map; none for other values.
    fileprivate var asMap: MapValue { if case .map(let map) = self { map } else { MapValue([]) } }
}
