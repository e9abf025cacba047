internal import GraphModel
internal import JSON
internal import ProcedureAPI
internal import Storage

/// Writes entities or the rows of a statement as JSON, in the layouts of APOC. `apoc.import.json` reads the first two.
struct JSONExport: GraphExport, TableExport {
    private enum Layout: String, CaseIterable {
        /// An object on each line.
        case lines = "JSON_LINES"
        /// The same objects in one array.
        case array = "ARRAY_JSON"
        /// `{"nodes": […], "rels": […]}`
        case lists = "JSON"
        /// `{"nodes": {"7": …}, "rels": {…}}`
        case objects = "JSON_ID_AS_KEYS"
    }

    private let layout: Layout
    private let hasNodeProperties: Bool
    private let hasRelationshipProperties: Bool
    private let context: any ProcedureContext

    init(_ options: inout ProcedureOptions, _ context: any ProcedureContext) throws(GraphError) {
        self.context = context
        layout = try options.choice("jsonFormat") ?? .lines
        hasNodeProperties = try options.boolean("writeNodeProperties") ?? true
        hasRelationshipProperties = try options.boolean("writeRelationshipProperties") ?? hasNodeProperties
        // JSON has its types in any case.
        _ = try options.boolean("useTypes")
    }

    func write(_ graph: ExportedGraph, to output: ExportOutput) throws(GraphError) {
        let frame: (start: String, middle: String, end: String) =
            switch layout {
            case .lines: ("", "", "")
            case .array: ("[", "", "]")
            case .lists: (#"{"nodes":["#, #"],"rels":["#, "]}")
            case .objects: (#"{"nodes":{"#, #"},"rels":{"#, "}}")
            }
        var isFirst = true
        func write(_ entity: Value, id: UInt64) throws(GraphError) {
            if !exchange(&isFirst, with: false) { output.write(layout == .lines ? "\n" : ",") }
            if layout == .objects { output.write(#""\#(id)":"#) }
            output.write(try text(of: entity, output))
            try output.endItem()
        }
        output.write(frame.start)
        try graph.forEachNode { node throws(GraphError) in try write(.node(node), id: node.rawValue) }
        output.write(frame.middle)
        if !frame.middle.isEmpty { isFirst = true }
        try graph.forEachRelationship { record throws(GraphError) in
            try write(.relationship(record.id), id: record.id.rawValue)
        }
        output.write(frame.end)
    }

    func write(_ table: ExportedTable, to output: ExportOutput) throws(GraphError) {
        let isArray = layout == .array
        if isArray { output.write("[") }
        try table.forEachRow(in: output) { row throws(GraphError) in
            if output.rowCount != 0 { output.write(isArray ? "," : "\n") }
            output.write(try text(of: .map(row), output))
        }
        if isArray { output.write("]") }
    }

    private func text(of value: Value, _ output: ExportOutput) throws(GraphError) -> String {
        var meter = context.makeMeter()
        return JSONFunctions.text(ofPlain: try shaped(value, output, &meter))
    }

    /// The value with only what JSON has. It counts the entities in it, and as properties theirs and all other values.
    private func shaped(_ value: Value, _ output: ExportOutput, _ meter: inout GrowthMeter) throws(GraphError) -> Value
    {
        switch value {
        case .list(let list):
            return .list(try list.elements.map { element throws(GraphError) in try shaped(element, output, &meter) })
        case .map(let map):
            return .map(
                MapValue(
                    try map.entries.map { key, value throws(GraphError) in (key, try shaped(value, output, &meter)) }))
        case .path(let path):
            let relationships = Value.list(path.relationships.map(Value.relationship))
            return .map([
                "length": .count(path.relationships.count), "rels": try shaped(relationships, output, &meter),
                "nodes": try shaped(.list(path.nodes.map(Value.node)), output, &meter),
            ])
        case .node(let id):
            output.nodeCount += 1
            output.propertyCount += context.transaction.properties(ofNode: id).count
            return try JSONFunctions.plain(
                .map(MapValue([("type", .string("node"))] + entries(of: id))), context, &meter)
        case .relationship(let id):
            output.relationshipCount += 1
            output.propertyCount += context.transaction.properties(ofRelationship: id).count
            return try JSONFunctions.plain(.map(MapValue(entries(of: context.record(id)))), context, &meter)
        default:
            output.propertyCount += 1
            return try JSONFunctions.plain(value, context, &meter)
        }
    }

    private func entries(of node: NodeID) throws(GraphError) -> [MapEntry] {
        let labels = context.labels(of: node).sorted { codeUnitOrder($0, $1) < 0 }
        var entries: [MapEntry] = [("id", .string(String(node.rawValue)))]
        if !labels.isEmpty { entries.append(("labels", .strings(labels))) }
        return try entries + (hasNodeProperties ? propertiesEntry(of: .node(node)) : [])
    }

    private func entries(of relationship: RelationshipRecord) throws(GraphError) -> [MapEntry] {
        var entries: [MapEntry] = [
            ("type", .string("relationship")), ("id", .string(String(relationship.id.rawValue))),
            ("label", .string(context.type(of: relationship))),
        ]
        if hasRelationshipProperties { entries += try propertiesEntry(of: .relationship(relationship.id)) }
        entries.append(("start", .map(MapValue(try self.entries(of: relationship.start)))))
        entries.append(("end", .map(MapValue(try self.entries(of: relationship.end)))))
        return entries
    }

    /// None for an entity without properties.
    private func propertiesEntry(of entity: Value) throws(GraphError) -> [MapEntry] {
        let properties = try context.properties(of: entity)
        return properties.isEmpty ? [] : [("properties", .map(MapValue(properties)))]
    }
}
