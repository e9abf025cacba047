internal import GraphModel
internal import JSON
internal import MartletText
internal import ProcedureAPI
internal import Storage

/// Reads a GraphML document in UTF-8. Its text is held in the statement's memory meanwhile.
struct GraphMLImport {
    private struct Edge {
        let source: String
        let target: String
        let type: String
        let properties: [MapEntry]
    }

    let batchSize: Int
    private let readsLabels: Bool
    private let keepsIDs: Bool
    private let defaultType: String
    private let context: any ProcedureContext

    init(_ options: inout ProcedureOptions, _ context: any ProcedureContext) throws(GraphError) {
        self.context = context
        batchSize = try options.integer("batchSize") ?? 20_000
        readsLabels = try options.boolean("readLabels") ?? false
        keepsIDs = try options.boolean("storeNodeIds") ?? false
        defaultType = try options.string("defaultRelationshipType") ?? "RELATED"
        options.acceptCompression()
    }

    func load(_ document: Document, into loader: inout GraphLoader) throws(GraphError) {
        var heldByteCount = 0
        defer { context.release(heldByteCount) }
        let scanner = XMLScanner(utf8: try document.wholeText(&heldByteCount, context), errorCode: .externalResource)
        var reader = GraphMLReader(scanner, keepsUndeclaredData: true) { try? JSONParser.parse(Array($0.utf8)) }
        // An edge may come before its nodes.
        var waiting: [Edge] = []
        while let element = try reader.next(step: { () throws(GraphError) in try context.step(1) }) {
            if element.isEdge {
                let edge = try edge(element, reader)
                if try !add(edge, to: &loader) { waiting.append(edge) }
            } else {
                try addNode(element, reader, to: &loader)
            }
        }
        for edge in waiting where try !add(edge, to: &loader) {
            throw GraphError(
                .externalResource,
                "\(document.name): an edge goes from \"\(edge.source.prefix(60))\" to \"\(edge.target.prefix(60))\", but the document lacks one of these nodes"
            )
        }
    }

    private func addNode(_ read: GraphMLReader.Element, _ reader: GraphMLReader, to loader: inout GraphLoader)
        throws(GraphError)
    {
        var element = read
        let text = try reader.attribute("id", of: element)
        let id = GraphLoader.DocumentID(text: CodeUnitKey(text))
        guard loader.place(of: id) == nil else { throw reader.fail("the node \"\(text.prefix(60))\" is there twice") }
        let labels = readsLabels ? element.takeLabels() : []
        if keepsIDs, !element.properties.contains(where: { $0.key == "id" }) {
            element.properties.append(("id", .string(text)))
        }
        try loader.addNode(id, labels: labels, properties: element.properties)
    }

    private func edge(_ read: GraphMLReader.Element, _ reader: GraphMLReader) throws(GraphError) -> Edge {
        var element = read
        let type = element.takeType() ?? defaultType
        // As in APOC, only `readLabels` keeps the data with the type from becoming a property.
        let properties = readsLabels ? element.properties.filter { $0 != ("label", .string(type)) } : read.properties
        return Edge(
            source: try reader.attribute("source", of: element), target: try reader.attribute("target", of: element),
            type: type,
            properties: properties)
    }

    /// Returns false if one of its nodes is unknown.
    private func add(_ edge: Edge, to loader: inout GraphLoader) throws(GraphError) -> Bool {
        guard let start = loader.place(of: .init(text: CodeUnitKey(edge.source))),
            let end = loader.place(of: .init(text: CodeUnitKey(edge.target)))
        else { return false }
        try loader.addRelationship(edge.type, from: start, to: end, properties: edge.properties)
        return true
    }
}
