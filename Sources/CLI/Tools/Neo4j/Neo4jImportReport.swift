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
        lines += omissions.map { "LEFT OUT        \($0.what): \($0.why)" }
        if isComplete { lines.append("nothing was left out") }
        // Names come from the files, and must not steer a terminal.
        return lines.map {
            String(
                String.UnicodeScalarView($0.unicodeScalars.map { $0.properties.generalCategory == .control ? "?" : $0 })
            )
        }.joined(separator: "\n")
    }

    /// One object.
    package var json: String {
        var json = JSONWriter(.manual)
        func objects<Element>(_ key: String, _ elements: [Element], _ fields: (Element, inout JSONWriter) -> Void) {
            json.key(key)
            json.beginList()
            for element in elements {
                json.beginObject()
                fields(element, &json)
                json.endObject()
            }
            json.endList()
        }
        json.beginObject()
        json.field("from", source)
        ImportTool.writeCounts(graph, into: &json)
        json.field("schema", schema)
        objects("named_indexes", namedIndexes) { index, json in
            json.field("name", index.name)
            json.field("of", index.isOfNodes ? "nodes" : "relationships")
            json.field("entries", index.entryCount)
        }
        json.field("users", users)
        objects("left_out", omissions) { omission, json in
            json.field("what", omission.what)
            json.field("why", omission.why)
        }
        json.field("notes", notes)
        json.field("peak_memory_bytes", peakResidentByteCount())
        json.field("seconds", seconds)
        json.field("rows_per_second", rowsPerSecond)
        json.endObject()
        return json.text
    }
}
