internal import GraphAlgorithms
package import GraphModel
package import ProcedureAPI

/// One group of the aggregate `gds.graph.project`. It keeps the graph, and none of the rows.
///
/// The first row gives the name and the configuration, and the first row of a node gives its labels and properties.
package final class CypherProjection {
    package static let name: String = "gds.graph.project"
    package static let parameters: [Parameter] = [
        .string("graphName"), .any("sourceNode"), .any("targetNode", .null), .map("dataConfig", .null),
        .map("configuration", .null),
    ]
    package static let summary: String = "Makes a named graph of the rows, each with a node or a relationship."

    private static let dataKeys: [String] = [
        "sourceNodeLabels", "targetNodeLabels", "sourceNodeProperties", "targetNodeProperties", "relationshipType",
        "relationshipProperties",
    ]
    private static let queryLengthMaximum: Int = 10_000

    /// What a row says beside its nodes.
    private struct Details {
        var sourceLabels: Value = .null
        var targetLabels: Value = .null
        var sourceProperties: Value = .null
        var targetProperties: Value = .null
        var type: Value = .null
        var properties: Value = .null
    }

    private let graphName: String
    private let options: Configuration
    private let undirectedTypes: [String]
    private let job: Job
    private let listing: JobList.Listing?
    private let builder: GraphBuilder
    private let stopwatch: Stopwatch = Stopwatch()
    private var hasStoredNodes: Bool = true

    /// - Parameter row: the arguments of the first row, which is not added.
    package init(beginningWith row: [Value], _ call: GraphCall) throws(GraphError) {
        let arguments = Arguments(Self.name, Self.parameters, row)
        graphName = try arguments.string(0)
        options = try Configuration(arguments[4])
        undirectedTypes = try options.strings("undirectedRelationshipTypes", [])
        // Both directions are always there.
        _ = try options.strings("inverseIndexedRelationshipTypes", [])
        (job, listing) = try call.beginJob(options, concurrencyKey: "readConcurrency")
        try options.finish()
        try call.requireFree(graphName)
        try job.begin("Reading rows", stepCount: .max)
        builder = try GraphBuilder(job)
    }

    /// - Parameter row: at least two arguments.
    package func add(_ row: [Value]) throws(GraphError) {
        let details = try Self.details(row.count > 3 ? row[3] : .null)
        let source = try node(row[1], details.sourceLabels, details.sourceProperties, "sourceNode")
        guard row.count > 2, !row[2].isNull else { return }
        let target = try node(row[2], details.targetLabels, details.targetProperties, "targetNode")
        var type: String?
        switch details.type {
        case .null: break
        case .string(let text): type = text.text
        default: throw Configuration.wrong("relationshipType", "a string", details.type)
        }
        let properties = try Self.entries(details.properties, "relationshipProperties")
        try builder.addRelationship(from: source, to: target, type: type, properties: properties)
    }

    /// Puts the graph into the catalog, and returns what the aggregate gives.
    package func finish(_ call: GraphCall) throws(GraphError) -> Value {
        let query = options.note("query", String(call.statement.text().prefix(Self.queryLengthMaximum)))
        let manifest = try call.create(
            graphName, of: try builder.parts(undirectedTypes: undirectedTypes), hasStoredNodes: hasStoredNodes,
            configuration: options.asValue, job)
        let types = manifest.parts(.relationships).map(\.name)
        for type in undirectedTypes where type != "*" && !types.has(type) {
            call.context.warn(
                "\(Self.name): undirectedRelationshipTypes has `\(type)`, and no row has that relationshipType.")
        }
        return .map([
            "graphName": .string(graphName), "nodeCount": .count(manifest.nodeCount),
            "relationshipCount": .count(manifest.relationshipCount), "projectMillis": .count(stopwatch.milliseconds),
            "configuration": manifest.configuration, "query": .string(query),
        ])
    }

    private static func details(_ value: Value) throws(GraphError) -> Details {
        var details = Details()
        for (key, value) in try entries(value, "dataConfig") {
            switch key {
            case "sourceNodeLabels": details.sourceLabels = value
            case "targetNodeLabels": details.targetLabels = value
            case "sourceNodeProperties": details.sourceProperties = value
            case "targetNodeProperties": details.targetProperties = value
            case "relationshipType": details.type = value
            case "relationshipProperties": details.properties = value
            default:
                throw GraphError(
                    .argumentError,
                    "Unexpected configuration key: \(key.prefix(100)). dataConfig takes \(dataKeys.listed)")
            }
        }
        return details
    }

    private static func entries(_ value: Value, _ key: String) throws(GraphError) -> [MapEntry] {
        switch value {
        case .null: return []
        case .map(let map): return map.entries
        default: throw Configuration.wrong(key, "a map", value)
        }
    }

    private func node(_ value: Value, _ labels: Value, _ properties: Value, _ role: String) throws(GraphError)
        -> NodeIndex
    {
        guard let id = value.nodeNumber else { throw Configuration.wrong(role, "a node or an integer", value) }
        if case .integer = value { hasStoredNodes = false }
        if let known = builder.index(of: id) { return known }
        return try builder.addNode(
            id, labels: labels.isNull ? [] : try labels.asStrings(role + "Labels"),
            properties: try Self.entries(properties, role + "Properties"))
    }
}
