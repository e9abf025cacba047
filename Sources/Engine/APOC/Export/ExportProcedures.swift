internal import Cypher
internal import GraphModel
internal import ProcedureAPI

/// `apoc.export.*`: each format from each source. They write no files, and give their text as rows.
enum ExportProcedures {
    private enum Format: String, CaseIterable {
        case json, csv, graphml, cypher

        var title: String {
            switch self {
            case .json: "JSON"
            case .csv: "CSV"
            case .graphml: "GraphML"
            case .cypher: "statements that make them"
            }
        }

        /// Whether the export of a statement has its rows, and not only the entities in them.
        var hasTables: Bool { self == .json || self == .csv }
    }

    private enum Source: String, CaseIterable {
        case all, data, graph, query, schema

        /// Those before the file.
        var parameters: [Parameter] {
            switch self {
            case .all, .schema: []
            case .data: [Parameter("nodes", .nodes), Parameter("rels", .relationships)]
            case .graph: [.map("graph")]
            case .query: [.string("statement")]
            }
        }

        func subject(in format: Format) -> String {
            switch self {
            case .all: "All nodes and relationships"
            case .data: "Some nodes and relationships"
            case .graph: "The `nodes` and `relationships` of a map"
            case .query:
                format.hasTables ? "The rows of a statement" : "The nodes and relationships that a statement gives"
            case .schema: "The indexes and constraints"
            }
        }
    }

    private typealias Writer = (ExportOutput) throws(GraphError) -> Void

    static let all: [UserProcedure] = Format.allCases.flatMap { format in
        Source.allCases.filter { $0 != .schema || format == .cypher }.map { procedure(format, $0) }
    }

    /// The first columns of exports and imports.
    static let progressFields = Field.list([
        "file": .string, "source": .string, "format": .string, "nodes": .integer, "relationships": .integer,
        "properties": .integer, "time": .integer, "rows": .integer, "batchSize": .integer, "batches": .integer,
    ])
    static let dataFields = Field.list(["done": .boolean, "data": .any])
    private static let statementFields = Field.list([
        "cypherStatements": .any, "nodeStatements": .any, "relationshipStatements": .any, "schemaStatements": .any,
        "cleanupStatements": .any,
    ])

    private static let defaultBatchSize = 20_000
    private static let pieceByteCount = 256 << 10

    private static func procedure(_ format: Format, _ source: Source) -> UserProcedure {
        UserProcedure(
            "apoc.export.\(format.rawValue).\(source.rawValue)", source.parameters + [.string("file", ""), .config],
            progressFields + (format == .cypher ? statementFields : dataFields), .read,
            "\(source.subject(in: format)), as \(format.title).",
            .stream { context, arguments, emit throws(GraphError) in
                let fileIndex = source.parameters.count
                guard arguments[fileIndex].scalarText.isEmpty else {
                    throw GraphError(
                        .argumentError,
                        "\(arguments.name) writes no files: pass null for the file, and {stream: true}, and take the text from the rows"
                    )
                }
                let (settings, write) = try arguments.options(fileIndex + 1, context) { options throws(GraphError) in
                    try prepare(format, source, arguments, &options, context)
                }
                try ExportOutput.stream(settings, context, to: emit, write)
            })
    }

    private static func prepare(
        _ format: Format, _ source: Source, _ arguments: Arguments, _ options: inout ProcedureOptions,
        _ context: any ProcedureContext
    ) throws(GraphError) -> (ExportOutput.Settings, Writer) {
        for key in ["stream", "streamStatements", "writeNodeProperties"] {
            options.accept(key, ifEqualTo: .boolean(true))
        }
        let askedBatchSize = try options.integer("batchSize").map { max(1, $0) }
        let batchSize = askedBatchSize ?? defaultBatchSize
        let given = source == .query ? options.value("params") : nil
        let parameters = MapValue(try context.properties(of: given ?? .null)).parameters
        func settings(describing description: String) -> ExportOutput.Settings {
            ExportOutput.Settings(
                format: format.rawValue, source: description, batchSize: batchSize,
                pieces: pieces(format, source, askedBatchSize),
                ending: { text, isLast in
                    format == .cypher ? [text, .null, .null, .null, .null] : [.boolean(isLast), text]
                })
        }
        if source == .query, format.hasTables {
            let table = try ExportedTable(arguments.string(0), parameters, context)
            let export: any TableExport =
                format == .json ? try JSONExport(&options, context) : try CSVExport(&options, context)
            return (
                settings(describing: table.source), { output throws(GraphError) in try export.write(table, to: output) }
            )
        }
        let graph = try graph(source, arguments, parameters, context)
        let export: any GraphExport =
            switch format {
            case .json: try JSONExport(&options, context)
            case .csv: try CSVExport(&options, context)
            case .graphml: try GraphMLExport(graph, &options)
            case .cypher: try CypherExport(graph, &options, batchSize: batchSize, hasOnlySchema: source == .schema)
            }
        return (
            settings(describing: graph.source), { output throws(GraphError) in try export.write(graph, to: output) }
        )
    }

    /// Programs take the only row of a JSON or GraphML export for all of it, since APOC gives no other.
    private static func pieces(_ format: Format, _ source: Source, _ batchSize: Int?) -> ExportOutput.Pieces {
        if source == .query, !format.hasTables { return .afterBytes(pieceByteCount) }
        if let batchSize { return .afterItems(batchSize) }
        return format == .json || format == .graphml ? .never : .afterItems(defaultBatchSize)
    }

    private static func graph(
        _ source: Source, _ arguments: Arguments, _ parameters: [String: Value], _ context: any ProcedureContext
    ) throws(GraphError) -> ExportedGraph {
        func listed(_ nodes: Value?, _ relationships: Value?) throws(GraphError) -> ExportedGraph {
            var ids: [RelationshipID] = []
            for case .relationship(let id) in try context.entities(relationships ?? .null, areNodes: false) {
                ids.append(id)
            }
            return ExportedGraph(
                source.rawValue, nodes: try context.nodes(nodes ?? .null).distinct, relationships: ids.distinct, context
            )
        }
        switch source {
        case .all, .schema: return ExportedGraph(databaseOf: context)
        case .data: return try listed(arguments[0], arguments[1])
        case .graph: return try listed(arguments.map(0)["nodes"], arguments.map(0)["relationships"])
        case .query: return try ExportedGraph(resultOf: arguments.string(0), parameters, context)
        }
    }
}

protocol GraphExport {
    func write(_ graph: ExportedGraph, to output: ExportOutput) throws(GraphError)
}

protocol TableExport {
    func write(_ table: ExportedTable, to output: ExportOutput) throws(GraphError)
}
