internal import GraphModel
internal import MartletTime
internal import ProcedureAPI
internal import Storage

/// `apoc.import.*`. They read from where LOAD CSV may, and commit in batches as `apoc.periodic.iterate` does.
enum ImportProcedures {
    static let all: [UserProcedure] = [
        procedure("json", [.string("urlOrBinaryFile")], "Creates the nodes and relationships of apoc.export.json.") {
            context, arguments throws(GraphError) in
            let reader = try arguments.options(1, context) { options throws(GraphError) in
                try JSONImport(&options, context)
            }
            let document = try Document(at: arguments.string(0), context)
            return try GraphLoader.run(file: document.name, format: "json", batchSize: reader.batchSize, context) {
                loader throws(GraphError) in try reader.load(document, into: &loader)
            }
        },
        procedure("graphml", [.string("urlOrBinaryFile")], "Creates the nodes and relationships of a GraphML document.")
        {
            context, arguments throws(GraphError) in
            let reader = try arguments.options(1, context) { options throws(GraphError) in
                try GraphMLImport(&options, context)
            }
            let document = try Document(at: arguments.string(0), context)
            return try GraphLoader.run(file: document.name, format: "graphml", batchSize: reader.batchSize, context) {
                loader throws(GraphError) in try reader.load(document, into: &loader)
            }
        },
        procedure(
            "csv", [Parameter("nodes", .maps), Parameter("rels", .maps)],
            "Creates nodes and relationships from CSV files with the headers of `martlet import`."
        ) { context, arguments throws(GraphError) in
            let reader = try arguments.options(2, context) { options throws(GraphError) in
                try CSVImport(&options, context)
            }
            let nodeFiles = try CSVImport.files(arguments, 0, context)
            let relationshipFiles = try CSVImport.files(arguments, 1, context)
            return try GraphLoader.run(file: "progress.csv", format: "csv", batchSize: reader.batchSize, context) {
                loader throws(GraphError) in
                for file in nodeFiles { try reader.load(nodes: file, into: &loader) }
                for file in relationshipFiles { try reader.load(relationships: file, into: &loader) }
            }
        },
    ]

    private static func procedure(
        _ format: String, _ sources: [Parameter], _ summary: String,
        _ body: @escaping @Sendable (any ProcedureContext, Arguments) throws(GraphError) -> [Value]
    ) -> UserProcedure {
        UserProcedure(
            "apoc.import.\(format)", sources + [.config], ExportProcedures.progressFields + ExportProcedures.dataFields,
            .write,
            summary, .rows { context, arguments throws(GraphError) in [try body(context, arguments)] }
        ).committingBatches
    }
}

extension ImportTextReader {
    /// With the time zones of this machine.
    init(arraySeparator: UInt8 = UInt8(ascii: ";")) {
        self.init(arraySeparator: arraySeparator, zoneOffset: TimeZoneRules.offset(in:atLocal:))
    }
}
