internal import GraphAlgorithms
internal import GraphModel
internal import ProcedureAPI

/// Streams, writes and drops the node properties of a named graph.
enum NodePropertyProcedures {
    static let all: [GraphProcedure] = [stream(isSingle: true), stream(isSingle: false), write.committingBatches, drop]

    /// Some properties, with the nodes of the labels that have them all.
    private struct Choice {
        let columns: [(name: String, column: NodeColumn)]
        let nodes: Buffer<NodeIndex>

        init(_ names: [String], of labelNames: [String], _ use: GraphUse) throws(GraphError) {
            let properties = try names.map { name throws(GraphError) in
                try use.manifest.part(.nodeProperty, named: name)
            }
            let labels = try use.manifest.parts(.label, named: labelNames)
            let owners = labels.filter { label in properties.allSatisfy { $0.relatedNames.has(label.name) } }
            guard labelNames.contains("*") ? !owners.isEmpty || labels.isEmpty : owners.count == labels.count else {
                let lacking = labels.filter { !owners.contains($0) }.map(\.name)
                throw GraphError(
                    .argumentError,
                    "the labels \(lacking.listed) have not all of \(names.listed): ask for each with its own labels")
            }
            columns = properties.map { ($0.name, use.graph.column(of: $0)) }
            nodes = try use.graph.nodes(withAnyOf: owners, use.job)
        }
    }

    private static func stream(isSingle: Bool) -> GraphProcedure {
        let named = isSingle ? [] : Field.list(["nodeProperty": .string])
        return GraphProcedure(
            "gds.graph.\(isSingle ? "nodeProperty" : "nodeProperties").stream",
            [
                .graphName, isSingle ? .string("nodeProperty") : .any("nodeProperties"), .allByDefault("nodeLabels"),
                .configuration,
            ],
            Field.list(["nodeId": .integer]) + named + Field.list(["propertyValue": .any, "nodeLabels": .strings]),
            .read,
            "The values of \(isSingle ? "a node property" : "some node properties") in a named graph.",
            .stream { call, arguments, emit throws(GraphError) in
                let options = try Configuration(arguments[3])
                let listsLabels = try options.boolean("listNodeLabels", false)
                let use = try GraphUse(arguments, options, call)
                let names = isSingle ? [try arguments.string(1)] : try arguments[1].asStrings("nodeProperties")
                let choice = try Choice(names, of: try arguments.namesOrAll(2, "nodeLabels"), use)
                let labels = listsLabels ? use.manifest.parts(.label).filter { $0.name != GraphManifest.noName } : []
                try use.job.begin("Streaming", stepCount: choice.nodes.count)
                for node in choice.nodes {
                    try use.job.step()
                    let own = Value.strings(labels.filter { use.graph.has($0, node) }.map(\.name))
                    for (name, column) in choice.columns {
                        let value = column[Int(node)]
                        guard
                            try emit(
                                isSingle ? [use.id(node), value, own] : [use.id(node), .string(name), value, own])
                        else {
                            return
                        }
                    }
                }
            })
    }

    private static let write: GraphProcedure = GraphProcedure(
        "gds.graph.nodeProperties.write",
        [.graphName, .any("nodeProperties"), .allByDefault("nodeLabels"), .configuration],
        gives: [
            "writeMillis": .integer, "graphName": .string, "nodeProperties": .strings, "propertiesWritten": .integer,
            "configuration": .map,
        ], mode: .write, "Writes node properties of a named graph to the database. A map gives them other names."
    ) { call, arguments throws(GraphError) in
        let options = try Configuration(arguments[3])
        try options.takeWriteConcurrency()
        let use = try GraphUse(arguments, options, call)
        let properties = try arguments[1].asNamedEntries("nodeProperties")
        let keys = try properties.map { name, key throws(GraphError) in
            if case .string(let text) = key { return text.text }
            guard key.isNull else { throw Configuration.wrong(name, "the name for the database", key) }
            return name
        }
        let choice = try Choice(properties.map(\.key), of: try arguments.namesOrAll(2, "nodeLabels"), use)
        let writer = try StoreWriter(for: use.manifest, call)
        try use.job.begin("Writing", stepCount: choice.nodes.count)
        for node in choice.nodes {
            try use.job.step()
            let values: [MapEntry] = zip(keys, choice.columns).map { ($0, $1.column[Int(node)]) }.filter {
                !$0.value.isNull
            }
            if !values.isEmpty { try writer.add(values, of: use.graph.nodes.ids[node]) }
        }
        try writer.flush()
        return [
            [
                .count(use.stopwatch.milliseconds), arguments[0], .strings(keys.sorted()), .count(writer.propertyCount),
                options.asValue,
            ]
        ]
    }

    private static let drop: GraphProcedure = GraphProcedure(
        "gds.graph.nodeProperties.drop", [.graphName, .any("nodeProperties"), .configuration],
        gives: ["graphName": .string, "nodeProperties": .strings, "propertiesRemoved": .integer],
        "Takes node properties out of a named graph."
    ) { call, arguments throws(GraphError) in
        let options = try Configuration(arguments[2])
        let failsIfMissing = try options.boolean("failIfMissing", true)
        let use = try GraphUse(arguments, options, call)
        let present = use.manifest.parts(.nodeProperty).map(\.name)
        let names = try arguments[1].asNamedEntries("nodeProperties").map(\.key).filter {
            failsIfMissing || present.has($0)
        }
        let properties = try names.map { name throws(GraphError) in try use.manifest.part(.nodeProperty, named: name) }
        try call.catalog.remove(properties, from: use.manifest, call.control)
        let counts = properties.map(use.graph.column).map { column in
            (0..<use.graph.nodes.count).count { !column.isMissing($0) }
        }
        return [[arguments[0], .strings(names.sorted()), .count(counts.reduce(0, +))]]
    }
}
