internal import ProcedureAPI
internal import GraphModel
internal import Storage

// apoc.meta.*, by which tools learn what a graph looks like.
enum MetaProcedures {
    static let all: [UserProcedure] = [
        UserProcedure(
            "apoc.meta.data", [Parameter("config", .map, byDefault: .noOptions)],
            gives: dataFields, "The properties and connections of labels and types, from a sample of the nodes."
        ) { context, arguments throws(GraphError) in
            let sample = try arguments.options(0, context) { options throws(GraphError) in
                try GraphSample(context, &options)
            }
            return (sample.types + sample.labels).flatMap { $0.items.all.map(row) }
        },
        UserProcedure(
            "apoc.meta.data.of", [.any("graph"), .config], gives: dataFields,
            "As `apoc.meta.data`, for what a statement reads or a value holds."
        ) { context, arguments throws(GraphError) in
            let part = try EntitySet(describedBy: arguments[0], context)
            let sample = try arguments.options(1, context) { options throws(GraphError) in
                try GraphSample(of: part, context, &options)
            }
            return (sample.types + sample.labels).flatMap { $0.items.all.map(row) }
        },
        UserProcedure(
            "apoc.meta.schema", [Parameter("config", .map, byDefault: .noOptions)], gives: ["value": .map],
            "The same as a map with an entry for each label and type."
        ) { context, arguments throws(GraphError) in
            let sample = try arguments.options(0, context) { options throws(GraphError) in
                try GraphSample(context, &options)
            }
            return [[.map(MapValue(SchemaMap(sample, context).entries))]]
        },
        UserProcedure(
            "apoc.meta.subGraph", [Parameter("config", .map)],
            gives: ["nodes": .nodes, "relationships": .relationships],
            "A node for each label, and a relationship for each type that leads from one label to another. Reads every relationship."
        ) { context, arguments throws(GraphError) in try subGraph(context, arguments) },
        UserProcedure(
            "apoc.meta.graph", [.config], gives: ["nodes": .nodes, "relationships": .relationships],
            "The same as apoc.meta.subGraph."
        ) { context, arguments throws(GraphError) in try subGraph(context, arguments) },
    ]

    private static var dataFields: KeyValuePairs<String, SignatureType> {
        [
            "label": .string, "property": .string, "count": .integer, "unique": .boolean, "index": .boolean,
            "existence": .boolean, "type": .string, "array": .boolean, "sample": .list, "left": .integer,
            "right": .integer, "other": .strings, "otherLabels": .strings, "elementType": .string,
        ]
    }

    private static func row(_ item: GraphSample.Item) -> [Value] {
        let count = max(1, item.count)
        return [
            .string(item.owner), .string(item.name), .integer(Int64(item.count)), .boolean(item.isUnique),
            .boolean(item.isIndexed), .boolean(item.isRequired), .string(item.type), .boolean(item.isList), .null,
            .integer(Int64(item.outgoingCount / count)), .integer(Int64(item.incomingCount / count)),
            .strings(item.others), .strings(item.otherLabels), .string(item.isOfNode ? "node" : "relationship"),
        ]
    }

    private static func subGraph(_ context: any ProcedureContext, _ arguments: Arguments) throws(GraphError)
        -> [[Value]]
    {
        let (labels, types, sample) = try arguments.options(0, context) { options throws(GraphError) in
            try (NameFilter.labels(&options), NameFilter.types(&options), GraphSample(context, &options))
        }
        let transaction = context.transaction
        var nodes: [CodeUnitKey: NodeID] = [:]
        var shown: [Value] = []
        for (label, _) in sample.labels where labels.admits([label]) {
            let count = transaction.token(.label, label).map { transaction.nodeCount(label: $0) } ?? 0
            let node = transaction.addVirtualNode(
                labels: [label], properties: [("name", .string(label)), ("count", .integer(Int64(count)))])
            nodes[CodeUnitKey(label)] = node
            shown.append(.node(node))
        }
        let ends = try EndLabelCounts(context)
        func count(at label: String, in counts: [(label: String, count: Int)]) -> Value {
            .count(counts.first { codeUnitsEqual($0.label, label) }?.count ?? 0)
        }
        var relationships: [Value] = []
        for (label, items) in sample.labels {
            for item in items.all where item.isConnection && types.admits([item.name]) {
                let type = transaction.token(.relationshipType, item.name)
                let typeCount = type.map { transaction.relationshipCount(type: $0) } ?? 0
                let leaving = count(at: label, in: ends.starts(of: item.name))
                let arriving = ends.ends(of: item.name)
                for other in item.others {
                    guard let from = nodes[CodeUnitKey(label)], let to = nodes[CodeUnitKey(other)] else { continue }
                    let properties: [(key: String, value: Value)] = [
                        ("type", .string(item.name)), ("count", .count(typeCount)), ("out", leaving),
                        ("in", count(at: other, in: arriving)),
                    ]
                    let id = transaction.addVirtualRelationship(
                        type: item.name, from: from, to: to, properties: properties)
                    relationships.append(.relationship(id))
                }
            }
        }
        return [[.list(shown), .list(relationships)]]
    }
}

/// The map that apoc.meta.schema gives.
private struct SchemaMap {
    /// One relationship type at a label.
    private struct Connection {
        let direction: String
        var count: Int
        var labels: [String]
    }
    private(set) var entries: [(key: String, value: Value)] = []

    init(_ sample: GraphSample, _ context: any ProcedureContext) {
        let transaction = context.transaction
        var typeProperties: [CodeUnitKey: Value] = [:]
        var types: [(key: String, value: Value)] = []
        for (type, items) in sample.types {
            let properties = items.all.filter { !$0.isConnection }.map { item in
                (
                    item.name,
                    Value.map([
                        "type": .string(item.type), "array": .boolean(item.isList),
                        "existence": .boolean(item.isRequired), "indexed": .boolean(item.isIndexed),
                    ])
                )
            }
            typeProperties[CodeUnitKey(type)] = .map(MapValue(properties))
            let count = transaction.token(.relationshipType, type).map { transaction.relationshipCount(type: $0) } ?? 0
            // A label may have the same name.
            let name = sample.labels.contains { codeUnitsEqual($0.name, type) } ? "\(type) (RELATIONSHIP)" : type
            types.append(
                (
                    name,
                    .map([
                        "type": .string("relationship"), "count": .integer(Int64(count)),
                        "properties": .map(MapValue(properties)),
                    ])
                ))
        }
        let connections = Self.connections(sample)
        for (label, items) in sample.labels {
            let properties = items.all.filter { !$0.isConnection }
            let described = properties.map { item in
                (
                    item.name,
                    Value.map([
                        "type": .string(item.type), "indexed": .boolean(item.isIndexed),
                        "unique": .boolean(item.isUnique), "existence": .boolean(item.isRequired),
                    ])
                )
            }
            let related = (connections[CodeUnitKey(label)] ?? []).map { type, connection in
                (
                    type,
                    Value.map([
                        "direction": .string(connection.direction), "count": .integer(Int64(connection.count)),
                        "labels": .strings(connection.labels),
                        "properties": typeProperties[CodeUnitKey(type)] ?? .noOptions,
                    ])
                )
            }
            let count = transaction.token(.label, label).map { transaction.nodeCount(label: $0) } ?? 0
            entries.append(
                (
                    label,
                    .map([
                        "type": .string("node"), "count": .integer(Int64(count)),
                        "labels": .strings(properties.last { $0.isUnique }?.otherLabels ?? []),
                        "properties": .map(MapValue(described)), "relationships": .map(MapValue(related)),
                    ])
                ))
        }
        entries += types
    }

    /// By label, in order: what leaves its nodes, and what only arrives there.
    private static func connections(_ sample: GraphSample) -> [CodeUnitKey: [(type: String, connection: Connection)]] {
        var result: [CodeUnitKey: [(type: String, connection: Connection)]] = [:]
        for (label, items) in sample.labels {
            for item in items.all where item.isConnection {
                result[CodeUnitKey(label), default: []].append(
                    (item.name, Connection(direction: "out", count: item.incomingCount, labels: item.others)))
            }
        }
        for (label, items) in sample.labels {
            for item in items.all where item.isConnection {
                for other in item.others.map(CodeUnitKey.init) {
                    if let place = result[other]?.firstIndex(where: { codeUnitsEqual($0.type, item.name) }) {
                        guard result[other]?[place].connection.direction == "in" else { continue }
                        result[other]?[place].connection.labels.append(label)
                    } else {
                        result[other, default: []].append(
                            (item.name, Connection(direction: "in", count: item.outgoingCount, labels: [label])))
                    }
                }
            }
        }
        return result
    }
}
