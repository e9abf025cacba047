internal import GraphAlgorithms
internal import GraphModel
internal import ProcedureAPI

/// Streams, writes, drops and converts the relationships of a named graph. An undirected one counts in both directions.
enum RelationshipProcedures {
    static let all: [GraphProcedure] = [
        stream, streamProperties(isSingle: true), streamProperties(isSingle: false), write(isSingle: true),
        write(isSingle: false), drop, toUndirected, indexInverse,
    ]

    private static let ends: [Field] = Field.list([
        "sourceNodeId": .integer, "targetNodeId": .integer, "relationshipType": .string,
    ])

    private static func columns(_ names: [String], of type: PartForm, _ use: GraphUse) throws(GraphError) -> [Buffer<
        Double
    >] {
        try names.map { name throws(GraphError) in
            if let values = use.graph.relationships(of: type).values(of: name) { return values }
            throw GraphError(
                .argumentError,
                "the relationship type `\(type.name)` has no property `\(name)`: it has \(type.relatedNames.listed)")
        }
    }

    // MARK: Streaming

    private static let stream: GraphProcedure = GraphProcedure(
        "gds.graph.relationships.stream", [.graphName, .allByDefault("relationshipTypes"), .configuration], ends, .read,
        "The relationships of a named graph.",
        .stream { call, arguments, emit throws(GraphError) in
            let use = try GraphUse(arguments, try Configuration(arguments[2]), call)
            try use.job.begin("Streaming", stepCount: use.manifest.relationshipCount)
            for type in try use.manifest.parts(.relationships, named: try arguments.namesOrAll(1, "relationshipTypes"))
            {
                let name = Value.string(type.name)
                let wantsMore = try use.graph.relationships(of: type).forEachDirection(use.job) {
                    source, target, _ throws(GraphError) in
                    try emit([use.id(source), use.id(target), name])
                }
                guard wantsMore else { return }
            }
        })

    private static func streamProperties(isSingle: Bool) -> GraphProcedure {
        let noun = isSingle ? "relationshipProperty" : "relationshipProperties"
        let named = isSingle ? [] : Field.list(["relationshipProperty": .string])
        return GraphProcedure(
            "gds.graph.\(noun).stream",
            [.graphName, isSingle ? .string(noun) : .any(noun), .allByDefault("relationshipTypes"), .configuration],
            ends + named + Field.list(["propertyValue": .float]), .read,
            "The values of \(isSingle ? "a relationship property" : "some relationship properties") in a named graph.",
            .stream { call, arguments, emit throws(GraphError) in
                let use = try GraphUse(arguments, try Configuration(arguments[3]), call)
                let names = isSingle ? [try arguments.string(1)] : try arguments[1].asStrings(noun)
                let typeNames = try arguments.namesOrAll(2, "relationshipTypes")
                let chosen = try use.manifest.parts(.relationships, named: typeNames)
                // With `*`, each type gives those of the properties that it has.
                let isLenient = typeNames.contains("*") && names.allSatisfy(chosen.flatMap(\.relatedNames).has)
                let allNames = chosen.map { isLenient ? names.filter($0.relatedNames.has) : names }
                let allColumns = try zip(chosen, allNames).map { type, names throws(GraphError) in
                    try columns(names, of: type, use)
                }
                try use.job.begin("Streaming", stepCount: use.manifest.relationshipCount)
                for (type, (names, columns)) in zip(chosen, zip(allNames, allColumns)) where !names.isEmpty {
                    let keys = names.map { isSingle ? [] : [Value.string($0)] }
                    let name = Value.string(type.name)
                    let set = use.graph.relationships(of: type)
                    let wantsMore = try set.forEachDirection(use.job) { source, target, place throws(GraphError) in
                        for (key, values) in zip(keys, columns) {
                            guard try emit([use.id(source), use.id(target), name] + key + [.float(values[place])])
                            else { return false }
                        }
                        return true
                    }
                    guard wantsMore else { return }
                }
            })
    }

    // MARK: Writing

    private static func write(isSingle: Bool) -> GraphProcedure {
        let noun = isSingle ? "relationshipProperty" : "relationshipProperties"
        return GraphProcedure(
            "gds.graph.\(isSingle ? "relationship" : noun).write",
            [.graphName, .string("relationshipType"), isSingle ? .string(noun, "") : .strings(noun), .configuration],
            gives: [
                "writeMillis": .integer, "graphName": .string, "relationshipType": .string,
                noun: isSingle ? .string : .strings,
                "relationshipsWritten": .integer, "propertiesWritten": .integer, "configuration": .map,
            ], mode: .write,
            "Creates the relationships of one type of a named graph in the database, with \(isSingle ? "one property or none" : "some properties")."
        ) { call, arguments throws(GraphError) in
            let options = try Configuration(arguments[3])
            try options.takeWriteConcurrency()
            let use = try GraphUse(arguments, options, call)
            let type = try use.manifest.part(.relationships, named: try arguments.string(1))
            let names = arguments[2].isNull ? [] : try arguments[2].asStrings(noun).filter { !$0.isEmpty }
            let columns = try columns(names, of: type, use)
            let writer = try StoreWriter(.relationships(type: type.name), for: use.manifest, call)
            try use.job.begin("Writing", stepCount: type.relationshipCount)
            _ = try use.graph.relationships(of: type).forEachDirection(use.job) {
                source, target, place throws(GraphError) in
                let properties: [MapEntry] = zip(names, columns).filter { !$1[place].isNaN }.map {
                    ($0, .float($1[place]))
                }
                try writer.add(properties, of: use.graph.nodes.ids[source], to: use.graph.nodes.ids[target])
                return true
            }
            try writer.flush()
            let written: Value = isSingle ? names.first.map { .string($0) } ?? .null : .strings(names)
            return [
                [
                    .count(use.stopwatch.milliseconds), arguments[0], arguments[1], written, .count(writer.entityCount),
                    .count(writer.propertyCount), options.asValue,
                ]
            ]
        }.committingBatches
    }

    // MARK: Changing the named graph

    private static let drop: GraphProcedure = GraphProcedure(
        "gds.graph.relationships.drop", [.graphName, .string("relationshipType")],
        gives: [
            "graphName": .string, "relationshipType": .string, "deletedRelationships": .integer,
            "deletedProperties": .map,
        ],
        "Takes the relationships of one type out of a named graph."
    ) { call, arguments throws(GraphError) in
        let manifest = try call.manifest(try arguments.string(0))
        let type = try manifest.part(.relationships, named: try arguments.string(1))
        try call.catalog.remove([type], from: manifest, call.control)
        let count = Value.count(type.relationshipCount)
        return [[arguments[0], arguments[1], count, .map(MapValue(type.relatedNames.map { ($0, count) }))]]
    }

    private static let changeFields: [Field] = Field.list([
        "inputRelationships": .integer, "preProcessingMillis": .integer, "computeMillis": .integer,
        "postProcessingMillis": .integer, "mutateMillis": .integer, "configuration": .map,
    ])

    private static func changeRow(inputCount: Int, _ use: GraphUse) -> [Value] {
        [.count(inputCount), .count(0), .count(use.stopwatch.milliseconds), .count(0), .count(0), use.options.asValue]
    }

    private static let toUndirected: GraphProcedure = GraphProcedure(
        "gds.graph.relationships.toUndirected", [.graphName, .configuration],
        Field.list(["relationshipsWritten": .integer]) + changeFields, .read,
        "Adds an undirected type to a named graph, with the relationships of a directed one.",
        .rows { call, arguments throws(GraphError) in
            let options = try Configuration(arguments[1])
            let typeName = try options.required("relationshipType", options.string)
            let newName = try options.newName("mutateRelationshipType")
            let given = options.value("aggregation") ?? .string(Aggregation.none.rawValue)
            let use = try GraphUse(arguments, options, call)
            let type = try use.manifest.part(.relationships, named: typeName)
            try use.manifest.requireNone(.relationships, named: newName)
            var set = use.graph.relationships(of: type)
            guard !exchange(&set.isUndirected, with: true) else {
                throw GraphError(.argumentError, "the relationship type `\(typeName)` is undirected already")
            }
            if let aggregations = try aggregations(given, of: type) {
                set = try set.merged(by: aggregations, nodeCount: type.nodeCount, use.job)
            }
            let part = Part(.relationships(set), named: newName, nodeCount: type.nodeCount)
            try call.add(part, to: use.manifest, use.job)
            return [[.count(part.form.relationshipCount)] + changeRow(inputCount: type.relationshipCount, use)]
        })

    /// One for each property; nil where nothing is merged.
    ///
    /// - Parameter given: a name for all, or a map by property.
    private static func aggregations(_ given: Value, of type: PartForm) throws(GraphError) -> [Aggregation]? {
        guard case .map = given else {
            let aggregation = try Aggregation(named: given.scalarText, in: "aggregation")
            return aggregation.merges ? type.relatedNames.map { _ in aggregation } : nil
        }
        let byProperty = try Configuration(given)
        let aggregations = try type.relatedNames.map { name throws(GraphError) in
            try byProperty.choice(name, Aggregation.default)
        }
        try byProperty.finish()
        return aggregations.contains(where: \.merges) ? aggregations : nil
    }

    private static let indexInverse: GraphProcedure = GraphProcedure(
        "gds.graph.relationships.indexInverse", [.graphName, .configuration], changeFields, .read,
        "Changes nothing, since algorithms always have both directions.",
        .rows { call, arguments throws(GraphError) in
            let options = try Configuration(arguments[1])
            let names = try options.strings("relationshipTypes", ["*"])
            let use = try GraphUse(arguments, options, call)
            let types = try use.manifest.parts(.relationships, named: names)
            return [changeRow(inputCount: types.reduce(0) { $0 + $1.relationshipCount }, use)]
        })
}
