internal import FileSystem
internal import GraphModel
internal import JSON
internal import Neo4jStore
internal import Storage

/// What an import from Neo4j has taken over, and what it has left out.
package struct Neo4jImportReport {
    struct NamedIndex {
        let name: String
        let isOfNodes: Bool
        let entryCount: Int
    }

    private let source: String
    private let graph: BulkImporter.Statistics
    var schema: [String] = []
    var namedIndexes: [NamedIndex] = []
    var users: [String] = []
    var omissions: [Omission] = []
    /// What Neo4j has beside the database that was asked for, such as other databases. It does not make an import incomplete.
    var leftBeside: [Omission] = []
    var notes: [String] = []
    var seconds = 0.0

    init(source: String, _ graph: BulkImporter.Statistics) { (self.source, self.graph) = (source, graph) }

    package var isComplete: Bool { omissions.isEmpty }
    private var rowsPerSecond: Double { (Double(graph.rowCount) / max(seconds, 1e-6)).rounded() }

    /// For people, several lines.
    package var text: String {
        var lines = ["from            \(source)"] + ImportTool.countLines(graph)
        lines += schema.map { "schema          \($0)" }
        lines += namedIndexes.map {
            "named index     \($0.name), of \($0.isOfNodes ? "nodes" : "relationships"): \(ProgressDisplay.grouped($0.entryCount)) entries"
        }
        lines += users.map { "user            \($0)" }
        lines.append("peak memory     \(ProgressDisplay.grouped(Int(peakResidentByteCount()))) bytes")
        lines.append(
            "time            \(ProgressDisplay.oneDecimal(seconds)) s, \(ProgressDisplay.grouped(Int(rowsPerSecond))) rows/s"
        )
        lines += notes.map { "note            \($0)" }
        lines += Omission.lines(omissions, beside: leftBeside)
        return lines.map(\.printable).joined(separator: "\n")
    }

    /// One object.
    package var json: String {
        var json = JSONWriter(.manual)
        json.beginObject()
        json.field("from", source)
        ImportTool.writeCounts(graph, into: &json)
        json.field("schema", schema)
        json.objects("named_indexes", namedIndexes) { index, json in
            json.field("name", index.name)
            json.field("of", index.isOfNodes ? "nodes" : "relationships")
            json.field("entries", index.entryCount)
        }
        json.field("users", users)
        Omission.write(omissions, beside: leftBeside, into: &json)
        json.field("notes", notes)
        json.field("peak_memory_bytes", peakResidentByteCount())
        json.field("seconds", seconds)
        json.field("rows_per_second", rowsPerSecond)
        json.endObject()
        return json.text
    }
}
