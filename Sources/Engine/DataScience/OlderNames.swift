internal import GraphModel
internal import ProcedureAPI

/// The names that procedures had in earlier versions of GDS. It still answers to them, and many applications use them.
enum OlderNames {
    /// These were once below `gds.alpha.` or `gds.beta.`, with all their modes.
    private static let formerTiers: KeyValuePairs<String, [String]> = [
        "alpha": [
            "allShortestPaths.stream", "conductance", "graph.nodeLabel", "graph.sample.rwr", "hits", "kSpanningTree",
            "knn.filtered", "maxkcut", "modularity", "nodeSimilarity.filtered", "scaleProperties", "scc.stream",
            "sllpa",
            "triangles",
        ],
        "beta": [
            "closeness.mutate", "closeness.stats", "closeness.stream", "closeness.write", "collapsePath",
            "graph.generate",
            "graph.relationships.stream", "graph.relationships.toUndirected", "hashgnn", "influenceMaximization",
            "k1coloring", "kmeans", "leiden", "listProgress", "modularityOptimization", "node2vec", "spanningTree",
            "steinerTree",
        ],
    ]

    private static let formerNames: [String: String] = [
        "gds.graph.filter": "gds.beta.graph.project.subgraph",
        "gds.graph.nodeProperties.drop": "gds.graph.removeNodeProperties",
        "gds.graph.nodeProperties.stream": "gds.graph.streamNodeProperties",
        "gds.graph.nodeProperties.write": "gds.graph.writeNodeProperties",
        "gds.graph.nodeProperty.stream": "gds.graph.streamNodeProperty",
        "gds.graph.relationship.write": "gds.graph.writeRelationship",
        "gds.graph.relationshipProperties.stream": "gds.graph.streamRelationshipProperties",
        "gds.graph.relationshipProperty.stream": "gds.graph.streamRelationshipProperty",
        "gds.graph.relationships.drop": "gds.graph.deleteRelationships",
    ]

    static func procedures(for current: [GraphProcedure]) -> [GraphProcedure] { current.compactMap(older) }

    private static func older(_ procedure: GraphProcedure) -> GraphProcedure? {
        switch procedure.name {
        case "gds.closeness.harmonic.stream":
            let fields = Field.list(["nodeId": .integer, "centrality": .float])
            return renamed(procedure, "gds.alpha.closeness.harmonic.stream", fields: fields)
        case "gds.closeness.harmonic.write":
            let cells = [writtenCount, writtenKey] + times + [Cell("centralityDistribution", .map)]
            return reshaped(procedure, "gds.alpha.closeness.harmonic.write", cells)
        case "gds.scc.write": return reshaped(procedure, "gds.alpha.scc.write", componentCells)
        default: break
        }
        if let name = formerNames[procedure.name] { return renamed(procedure, name) }
        let rest = procedure.name.dropFirst("gds.".count)
        let tier = formerTiers.first { _, stems in stems.contains { (rest + ".").hasPrefix($0 + ".") } }
        return tier.map { renamed(procedure, "gds.\($0.key).\(rest)") }
    }

    private static func renamed(
        _ procedure: GraphProcedure, _ name: String, fields: [Field]? = nil, body: GraphProcedure.Body? = nil
    ) -> GraphProcedure {
        var older = GraphProcedure(
            name, procedure.parameters, fields ?? procedure.fields, procedure.mode, needs: procedure.privilege,
            "An older name of `\(procedure.name)`.", body ?? procedure.body)
        older.commitsBatches = procedure.commitsBatches
        return older
    }

    // MARK: With other columns

    /// A column of the older procedure, and where today's has its value.
    private struct Cell: Sendable {
        let field: Field
        let column: String
        /// Within that column, if it is a map.
        let key: String?

        init(_ name: String, _ type: SignatureType, from column: String? = nil, key: String? = nil) {
            field = Field(name: name, type: type, visibility: .always)
            self.column = column ?? name
            self.key = key
        }
    }

    private static let writtenCount: Cell = Cell("nodes", .integer, from: "nodePropertiesWritten")
    private static let writtenKey: Cell = Cell("writeProperty", .string, from: "configuration", key: "writeProperty")
    private static let times: [Cell] = ["preProcessingMillis", "computeMillis", "writeMillis"].map {
        Cell($0, .integer)
    }

    private static var componentCells: [Cell] {
        func size(_ name: String, _ key: String) -> Cell {
            Cell(name, .integer, from: "componentDistribution", key: key)
        }
        let counts = ["communityCount", "setCount"].map { Cell($0, .integer, from: "componentCount") }
        let percentiles = ["p1", "p5", "p10", "p25", "p50", "p75", "p90", "p95", "p99"].map { size($0, $0) }
        let parts: [[Cell]] = [
            times, [Cell("postProcessingMillis", .integer), writtenCount], counts,
            [size("minSetSize", "min"), size("maxSetSize", "max")], percentiles, [size("p100", "max"), writtenKey],
        ]
        return parts.flatMap(\.self)
    }

    private static func reshaped(_ procedure: GraphProcedure, _ name: String, _ cells: [Cell]) -> GraphProcedure? {
        guard case .rows(let body) = procedure.body else { return nil }
        let rows: GraphProcedure.Body = .rows { call, arguments throws(GraphError) in
            // The places of the yielded fields are not those of today's procedure, so it is asked for all.
            let whole = Arguments(name, procedure.parameters, procedure.parameters.indices.map { arguments[$0] })
            return try body(call, whole).map { row in
                cells.map { cell in
                    let value = procedure.fields.firstIndex { $0.name == cell.column }.map { row[$0] } ?? .null
                    guard let key = cell.key, case .map(let map) = value else { return value }
                    return map[key] ?? .null
                }
            }
        }
        return renamed(procedure, name, fields: cells.map(\.field), body: rows)
    }
}
