internal import ProcedureAPI
internal import FileSystem
internal import GraphModel

// apoc.export.*.query, which give their text as rows. Clients put the pieces together.
enum ExportProcedures {
    static let all: [UserProcedure] = [
        UserProcedure(
            "apoc.export.graphml.query",
            [Parameter("statement", .string), Parameter("file", .string), Parameter("config", .map)],
            Field.list([
                "file": .string, "source": .string, "format": .string, "nodes": .integer, "relationships": .integer,
                "properties": .integer, "time": .integer, "rows": .integer, "batchSize": .integer,
                "batches": .integer, "done": .boolean, "data": .any,
            ]), .read, "The nodes and relationships that a statement gives, as GraphML.",
            .stream { context, arguments, emit throws(GraphError) in
                try arguments.requireNoFile()
                let graph = try ExportedGraph(try arguments.string(0), context)
                let (export, batchSize) = try arguments.options(2, context) { options throws(GraphError) in
                    try (GraphMLExport(graph, &options), options.exportBatchSize())
                }
                try withoutActuallyEscaping(emit) { emit throws(GraphError) in
                    var progress = ExportProgress(
                        "graphml", graph, batchSize: Int64(batchSize),
                        start: monotonicNanoseconds(), emit: emit)
                    try export.write(to: &progress) {
                        progress, isLast throws(GraphError) in
                        try progress.flush(isLast: isLast) { progress, source, text in
                            figures(progress, source) + [.boolean(isLast), text]
                        }
                    }
                }
            }),
        UserProcedure(
            "apoc.export.cypher.query",
            [
                Parameter("statement", .string), Parameter("file", .string, byDefault: .string("")),
                Parameter("config", .map, byDefault: .noOptions),
            ],
            Field.list([
                "file": .string, "source": .string, "format": .string, "nodes": .integer, "relationships": .integer,
                "properties": .integer, "time": .integer, "rows": .integer, "batchSize": .integer,
                "batches": .integer, "cypherStatements": .any, "nodeStatements": .any,
                "relationshipStatements": .any, "schemaStatements": .any, "cleanupStatements": .any,
            ]), .read, "The nodes and relationships that a statement gives, as statements that make them.",
            .stream { context, arguments, emit throws(GraphError) in
                try arguments.requireNoFile()
                let graph = try ExportedGraph(try arguments.string(0), context)
                let export = try arguments.options(2, context) { options throws(GraphError) in
                    try CypherExport(graph, &options)
                }
                try withoutActuallyEscaping(emit) { emit throws(GraphError) in
                    var progress = ExportProgress(
                        "cypher", graph, batchSize: Int64(export.batchSize), start: monotonicNanoseconds(), emit: emit)
                    try export.write(to: &progress) { progress, isLast throws(GraphError) in
                        try progress.flush(isLast: isLast) { progress, source, text in
                            figures(progress, source) + [text, .null, .null, .null, .null]
                        }
                    }
                }
            }),
    ]

    /// What both say of their progress.
    private static func figures(_ progress: ExportProgress, _ source: Value) -> [Value] {
        let milliseconds = (monotonicNanoseconds() - progress.start) / 1_000_000
        return [
            .null, source, .string(progress.format), .integer(progress.nodeCount),
            .integer(progress.relationshipCount), .integer(progress.propertyCount), .integer(Int64(milliseconds)),
            progress.rows, .integer(progress.batchSize), progress.batches,
        ]
    }
}
