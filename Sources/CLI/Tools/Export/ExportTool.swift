internal import Cypher
internal import FileSystem
package import GraphModel
internal import JSON
internal import Storage
internal import Transfer

/// `martlet export`: a whole graph, as one transaction sees it, into files.
package enum ExportTool {
    package enum Format: String, Sendable, CaseIterable {
        /// Files for `martlet import`, in a directory.
        case csv
        /// One JSON object in each line.
        case jsonl
        /// Statements, one in each line.
        case cypher
        /// The same for cypher-shell and Neo4j.
        case neo4jCypher = "neo4j-cypher"
        /// A directory for neo4j-admin.
        case neo4jCSV = "neo4j-csv"
    }

    package struct Options: Sendable {
        /// HTTP addresses of the server, or of members of the cluster; the first that serves is asked.
        package var addresses: [String] = []
        package var database: DatabasePath = .default
        /// A file with the CA certificates to trust.
        package var caPath: String?
        /// A store that no server has open, in place of a server.
        package var store: String?
        package var format = Format.jsonl
        /// A file, a new or empty directory for CSV, or `-`.
        package var target = "-"
        package var isPacked = false
        /// How long to go on looking for a member that serves.
        package var patience: Milliseconds = 120_000
        package var asJSON = false
        package init() {}
    }

    private struct Summary {
        var nodes = 0
        var relationships = 0
        var paths: [String] = []
        var byteCount: UInt64 = 0
        var importArguments: [String] = []
        /// The commands that read it into Neo4j.
        var commands: [String] = []
        var notes: [String] = []
    }

    /// Runs the export and prints a summary.
    ///
    /// - Throws: `.configuration`, `.network` when the server ended before all was there. What was begun is removed then.
    package static func run(
        _ options: Options, progress: ProgressDisplay, print: (String) -> Void
    ) async throws(GraphError) {
        let start = monotonicNanoseconds()
        let summary: Summary
        do throws(GraphError) { summary = try await export(options, progress) } catch {
            progress.finish()
            throw error
        }
        progress.finish()
        let seconds = Double(monotonicNanoseconds() - start) / 1e9
        print(options.asJSON ? json(summary, seconds) : text(summary, seconds))
    }

    private static func export(_ options: Options, _ progress: ProgressDisplay) async throws(GraphError) -> Summary {
        if options.target == standardInputPath, options.format == .csv || options.format == .neo4jCSV {
            throw GraphError(.configuration, "--to -: CSV files go into a directory")
        }
        switch options.format {
        case .neo4jCSV:
            var format = try AdminExport(options.target, isPacked: options.isPacked)
            var summary = try await export(options, progress, &format)
            summary.commands = [
                "neo4j-admin database import full neo4j @\(AdminExport.argumentsName), in that directory",
                "cypher-shell -f \(AdminExport.scriptName), once Neo4j runs",
            ]
            return summary
        case .csv:
            var format = try CSVExport(options.target, isPacked: options.isPacked)
            var summary = try await export(options, progress, &format)
            summary.importArguments = format.importArguments
            return summary
        case .cypher, .neo4jCypher:
            let writer: CypherWriter = options.format == .cypher ? .script : .scriptForNeo4j
            var format = try CypherExport(options.target, isPacked: options.isPacked, writer: writer)
            return try await export(options, progress, &format)
        case .jsonl:
            var lines = try LinesExport(options.target, isPacked: options.isPacked)
            do throws(GraphError) {
                try await read(options, progress) { piece throws(GraphError) in
                    try lines.take(piece)
                    progress.update(stage: "export", part: 0, rowCount: lines.rowCount)
                }
                let end = try lines.finish()
                return Summary(
                    nodes: end.nodes, relationships: end.relationships, paths: [end.path], byteCount: end.byteCount)
            } catch {
                lines.discard()
                throw error
            }
        }
    }

    private static func export(
        _ options: Options, _ progress: ProgressDisplay, _ format: inout some ExportFormat
    ) async throws(GraphError) -> Summary {
        var reader = ExportReader()
        do throws(GraphError) {
            try await read(options, progress) { piece throws(GraphError) in
                try reader.take(piece, &format)
                let count = reader.nodeCount + reader.relationshipCount
                progress.update(
                    stage: "export", part: Double(count) / Double(max(1, reader.expectedCount)), rowCount: count)
            }
            try reader.requireEnd()
            let (paths, byteCount) = try format.finish()
            return Summary(
                nodes: reader.nodeCount, relationships: reader.relationshipCount, paths: paths, byteCount: byteCount,
                notes: format.notes)
        } catch {
            format.discard()
            throw error
        }
    }

    /// Hands out the bytes of the graph's lines.
    private static func read(
        _ options: Options, _ progress: ProgressDisplay, _ take: ([UInt8]) throws(GraphError) -> Void
    ) async throws(GraphError) {
        guard let directory = options.store else {
            return try await AdminClient(options.addresses, caPath: options.caPath).download(
                options.database.text + "/export", retryFor: options.patience, warn: progress.note, take)
        }
        guard Store.exists(directory) else {
            throw GraphError(.foreignStore, "\(directory): there is no Martlet store here")
        }
        var storeOptions = Store.Options()
        storeOptions.usesLogThread = false
        let store = try Store.open(directory, options: storeOptions)
        defer { store.close() }
        let transaction = store.beginRead()
        defer { transaction.close() }
        try withoutActuallyEscaping(take) { take throws(GraphError) in
            var lines = GraphLines(of: transaction, check: {}, send: take)
            try lines.write()
        }
    }

    // MARK: Summary

    private static func text(_ summary: Summary, _ seconds: Double) -> String {
        var lines = [
            "nodes           \(ProgressDisplay.grouped(summary.nodes))",
            "relationships   \(ProgressDisplay.grouped(summary.relationships))",
            "files           \(summary.paths.joined(separator: " "))",
            "size            \(ProgressDisplay.grouped(Int(clamping: summary.byteCount))) bytes",
            "time            \(ProgressDisplay.oneDecimal(seconds)) s",
        ]
        if !summary.importArguments.isEmpty {
            lines.append("read it with    martlet import --into DIR \(summary.importArguments.joined(separator: " "))")
        }
        lines += summary.commands.map { "read it with    \($0)" }
        lines += summary.notes.map { "note            \($0)" }
        return lines.joined(separator: "\n")
    }

    private static func json(_ summary: Summary, _ seconds: Double) -> String {
        var json = JSONWriter(.compact)
        json.beginObject()
        for (key, count) in [
            ("nodes", summary.nodes), ("relationships", summary.relationships),
            ("bytes", Int(clamping: summary.byteCount)),
        ] {
            json.field(key, count)
        }
        json.field("files", summary.paths)
        json.field("import_arguments", summary.importArguments)
        json.field("notes", summary.notes)
        json.field("seconds", seconds)
        json.endObject()
        return json.text
    }
}
