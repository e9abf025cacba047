internal import GraphAlgorithms
internal import GraphModel
internal import ProcedureAPI
internal import Storage

/// The procedures that make a named graph.
enum ProjectionProcedures {
    static let all: [GraphProcedure] = [native, nativeEstimate, byQueries]

    private static let native: GraphProcedure = GraphProcedure(
        "gds.graph.project", [.graphName, .any("nodeProjection"), .any("relationshipProjection"), .configuration],
        gives: [
            "nodeProjection": .map, "relationshipProjection": .map, "graphName": .string, "nodeCount": .integer,
            "relationshipCount": .integer, "projectMillis": .integer,
        ], "Makes a named graph of some labels and types."
    ) { call, arguments throws(GraphError) in
        let stopwatch = Stopwatch()
        let name = try arguments.string(0)
        let options = try Configuration(arguments[3])
        let projection = try NativeProjection(nodes: arguments[1], relationships: arguments[2], options)
        let (job, listing) = try call.beginJob(options, concurrencyKey: "readConcurrency")
        defer { withExtendedLifetime(listing) {} }
        try options.finish()
        try call.requireFree(name)
        for property in projection.properties where property.hasMisnamedDefault {
            call.context.warn("gds.graph.project ignores `default` of `\(property.name)`. Did you mean `defaultValue`?")
        }
        let parts = try StoreReader(projection, call.context.transaction, job).parts()
        let manifest = try call.create(name, of: parts, configuration: options.asValue, job)
        return [[projection.nodeDescription, projection.relationshipDescription] + summary(of: manifest, stopwatch)]
    }

    static let summaryFields: [Field] = Field.list([
        "graphName": .string, "nodeCount": .integer, "relationshipCount": .integer, "projectMillis": .integer,
    ])

    static func summary(of manifest: GraphManifest, _ stopwatch: Stopwatch) -> [Value] {
        [
            .string(manifest.key.name), .count(manifest.nodeCount), .count(manifest.relationshipCount),
            .count(stopwatch.milliseconds),
        ]
    }

    private static let nativeEstimate: GraphProcedure = GraphProcedure(
        "gds.graph.project.estimate", [.any("nodeProjection"), .any("relationshipProjection"), .configuration],
        Estimate.fields, .read, "The memory that a native projection would take.",
        .rows { call, arguments throws(GraphError) in
            let options = try Configuration(arguments[2])
            let estimate = try Estimate(ofNodes: arguments[0], relationships: arguments[1], options, call)
            return [estimate.row(call)]
        })

    private static let byQueries: GraphProcedure = GraphProcedure(
        "gds.graph.project.cypher", [.graphName, .string("nodeQuery"), .string("relationshipQuery"), .configuration],
        gives: [
            "nodeQuery": .string, "relationshipQuery": .string, "graphName": .string, "nodeCount": .integer,
            "relationshipCount": .integer, "projectMillis": .integer,
        ], "Makes a named graph of the rows of two statements."
    ) { call, arguments throws(GraphError) in
        let stopwatch = Stopwatch()
        let name = try arguments.string(0)
        let options = try Configuration(arguments[3])
        let parameters = Dictionary(try options.parameters().entries.map { ($0.key, $0.value) }) { first, _ in first }
        let validates = try options.boolean("validateRelationships", true)
        let (job, listing) = try call.beginJob(options, concurrencyKey: "readConcurrency")
        defer { withExtendedLifetime(listing) {} }
        try options.finish()
        try call.requireFree(name)
        try job.begin("Reading rows", stepCount: .max)
        let builder = try GraphBuilder(job)
        let nodeQuery = options.note("nodeQuery", try arguments.string(1))
        try call.context.run(nodeQuery, parameters, mayWrite: false) { row throws(GraphError) in
            try addNode(row, to: builder)
        }
        let relationshipQuery = options.note("relationshipQuery", try arguments.string(2))
        try call.context.run(relationshipQuery, parameters, mayWrite: false) { row throws(GraphError) in
            try addRelationship(row, to: builder, validates: validates)
        }
        let manifest = try call.create(name, of: try builder.parts(), configuration: options.asValue, job)
        return [[arguments[1], arguments[2]] + summary(of: manifest, stopwatch)]
    }

    private static func id(_ column: String, in row: MapValue) throws(GraphError) -> Int64 {
        guard let value = row[column] else {
            throw GraphError(.argumentError, "a query gives no column `\(column)`: return `id(…) AS \(column)`")
        }
        guard let id = value.nodeNumber else { throw Configuration.wrong(column, "the id of a node", value) }
        return id
    }

    private static func addNode(_ row: MapValue, to builder: GraphBuilder) throws(GraphError) {
        let id = try id("id", in: row)
        guard builder.index(of: id) == nil else { return }
        let properties = row.entries.filter { $0.key != "id" && $0.key != "labels" }
        _ = try builder.addNode(id, labels: try row["labels"]?.asStrings("labels") ?? [], properties: properties)
    }

    private static func addRelationship(_ row: MapValue, to builder: GraphBuilder, validates: Bool) throws(GraphError) {
        let sourceID = try id("source", in: row)
        let targetID = try id("target", in: row)
        guard let source = builder.index(of: sourceID), let target = builder.index(of: targetID) else {
            guard validates else { return }
            throw GraphError(
                .argumentError,
                "the node query has not given both nodes of a relationship from \(sourceID) to \(targetID): add them, or turn validateRelationships off"
            )
        }
        let properties = row.entries.filter { $0.key != "source" && $0.key != "target" && $0.key != "type" }
        try builder.addRelationship(
            from: source, to: target, type: try row["type"]?.asStrings("type").first, properties: properties)
    }
}

extension Parameter {
    static let graphName: Parameter = .string("graphName")
    static let configuration: Parameter = .map("configuration", .noOptions)
}
