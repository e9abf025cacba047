internal import GraphModel
internal import ProcedureAPI
internal import Storage

/// Writes entities or the rows of a statement as CSV, in the layout of APOC.
///
/// Nodes and relationships share one table: `_id`, `_labels` and the keys of nodes, then `_start`, `_end`, `_type` and the keys
/// of relationships. Lists, maps and entities within a field are JSON.
struct CSVExport: GraphExport, TableExport {
    private enum Quotes: String, CaseIterable { case always, ifNeeded, none }

    private let quotes: Quotes
    private let separator: Unicode.Scalar
    private let usesTypes: Bool
    /// Whether null has no quotes, which tells it from the empty string.
    private let marksNulls: Bool
    private let context: any ProcedureContext

    init(_ options: inout ProcedureOptions, _ context: any ProcedureContext) throws(GraphError) {
        self.context = context
        if case .boolean(let isAlways)? = options.value("quotes") {
            quotes = isAlways ? .always : .none
        } else {
            quotes = try options.choice("quotes") ?? .always
        }
        separator = try options.character("delim") ?? ","
        usesTypes = try options.boolean("useTypes") ?? false
        marksNulls = try options.boolean("differentiateNulls") ?? false
        if try options.boolean("bulkImport") == true {
            throw options.invalid("bulkImport", "needs several files: `martlet export --format csv` writes them")
        }
    }

    func write(_ graph: ExportedGraph, to output: ExportOutput) throws(GraphError) {
        var nodeKeys = PropertyColumns()
        var relationshipKeys = PropertyColumns()
        try graph.forEachNode { node throws(GraphError) in nodeKeys.add(try graph.properties(of: node)) }
        try graph.forEachRelationship { record throws(GraphError) in
            relationshipKeys.add(try graph.properties(of: record))
        }
        let nodeHeader = titles([("_id", "id"), ("_labels", "label")] + nodeKeys.sorted)
        let relationshipHeader = titles(
            [("_start", "id"), ("_end", "id"), ("_type", "label")] + relationshipKeys.sorted)
        output.write(line(nodeHeader + relationshipHeader))

        let nodeColumns = nodeKeys.sorted.map(\.key)
        try graph.forEachNode { node throws(GraphError) in
            let head: [String?] = [String(node.rawValue), graph.labels(of: node).map { ":" + $0 }.joined()]
            let own = try head + fields(nodeColumns, of: graph.properties(of: node), output)
            output.write(line(own + relationshipHeader.map { _ in nil }))
            output.nodeCount += 1
            try output.endItem()
        }
        let relationshipColumns = relationshipKeys.sorted.map(\.key)
        try graph.forEachRelationship { record throws(GraphError) in
            let head: [String?] = [String(record.start.rawValue), String(record.end.rawValue), graph.type(of: record)]
            let own = try head + fields(relationshipColumns, of: graph.properties(of: record), output)
            output.write(line(nodeHeader.map { _ in nil } + own))
            output.relationshipCount += 1
            try output.endItem()
        }
    }

    func write(_ table: ExportedTable, to output: ExportOutput) throws(GraphError) {
        output.write(line(table.columns))
        try table.forEachRow(in: output) { row throws(GraphError) in
            for (_, value) in row.entries {
                switch value {
                case .node: output.nodeCount += 1
                case .relationship: output.relationshipCount += 1
                default: output.propertyCount += 1
                }
            }
            output.write(line(try row.entries.map { entry throws(GraphError) in try field(entry.value) }))
        }
    }

    private func titles(_ columns: [(key: String, type: String?)]) -> [String] {
        columns.map { key, type in usesTypes ? key + (type.map { ":" + $0 } ?? "") : key }
    }

    private func fields(_ keys: [String], of properties: [MapEntry], _ output: ExportOutput) throws(GraphError)
        -> [String?]
    {
        output.propertyCount += properties.count
        let values = MapValue(properties)
        return try keys.map { key throws(GraphError) in try field(values[key] ?? .null) }
    }

    private func field(_ value: Value) throws(GraphError) -> String? {
        switch value {
        case .null: return marksNulls ? nil : ""
        case .boolean, .integer, .float, .string, .temporal: return value.javaText
        case .path(let path):
            return try json(.list(path.elements.map { element throws(GraphError) in try map(of: element) }))
        case .node, .relationship: return try json(map(of: value))
        case .list, .map, .point, .bytes: return try json(value)
        }
    }

    private func map(of entity: Value) throws(GraphError) -> Value {
        func number(_ id: UInt64) -> Value { .integer(Int64(truncatingIfNeeded: id)) }
        let properties = Value.map(MapValue(try context.properties(of: entity)))
        switch entity {
        case .node(let id):
            return .map([
                "id": number(id.rawValue), "labels": .strings(context.labels(of: id)), "properties": properties,
            ])
        case .relationship(let id):
            let record = try context.record(id)
            return .map([
                "id": number(id.rawValue), "type": .string(context.type(of: record)),
                "start": number(record.start.rawValue),
                "end": number(record.end.rawValue), "properties": properties,
            ])
        default: return entity
        }
    }

    private func json(_ value: Value) throws(GraphError) -> String {
        var meter = context.makeMeter()
        return JSONFunctions.text(ofPlain: try JSONFunctions.plain(value, context, &meter))
    }

    /// - Parameter fields: nil for one that is empty even of quotes.
    private func line(_ fields: [String?]) -> String {
        fields.map { $0.map(quoted) ?? "" }.joined(separator: String(separator)) + "\n"
    }

    private func quoted(_ text: String) -> String {
        let needsQuotes = text.unicodeScalars.contains { $0 == separator || $0 == "\"" || $0 == "\n" || $0 == "\r" }
        let isAmbiguous = needsQuotes || text.isEmpty && marksNulls
        guard quotes == .always || quotes == .ifNeeded && isAmbiguous else { return text }
        return "\"" + text.replacingScalar("\"", with: "\"\"") + "\""
    }
}

/// The keys that entities have, each with the type of its values.
private struct PropertyColumns {
    /// The inner nil stands for strings, for types that have no name in a header, and for several types.
    private var types: [CodeUnitKey: String?] = [:]

    var sorted: [(key: String, type: String?)] {
        types.map { ($0.key.text, $0.value) }.sorted { codeUnitOrder($0.key, $1.key) < 0 }
    }

    mutating func add(_ properties: [MapEntry]) {
        for (key, value) in properties {
            let type: String? =
                switch value {
                case .integer: "long"
                case .float: "double"
                case .boolean: "boolean"
                default: nil
                }
            let known = types[CodeUnitKey(key)] ?? type
            types[CodeUnitKey(key)] = .some(known == type ? type : nil)
        }
    }
}
