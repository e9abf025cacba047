internal import MartletText
internal import GraphModel
internal import JSON
internal import Storage

/// Adds the vertices and edges of a GraphML document to the graph.
///
/// - Ids in the document connect its edges with its vertices. Those of vertices become a property only on request.
/// - Labels and types are read as APOC and TinkerPop 3 write them.
/// - An undirected edge goes from its source to its target.
/// - As in Blueprints, an edge without a label gets the label `_default`, and data of undeclared keys is left out.
struct GraphMLLoader {
    private struct Edge {
        let source: String
        let target: String
        let label: String
        let properties: [(key: String, value: Value)]
        let id: String
    }

    private static let defaultLabel = "_default"

    private let interpreter: Interpreter
    /// The property that keeps the id of a vertex, unless its data has that key.
    private let idKey: String?
    private var reader: GraphMLReader
    private var vertices: [CodeUnitKey: NodeID] = [:]
    /// All edges. They are created at the end, because an edge may come before its vertices.
    private var edges: [Edge] = []

    init(_ document: [UInt8], idKey: String?, _ interpreter: Interpreter) throws(GraphError) {
        self.idKey = idKey
        self.interpreter = interpreter
        reader = GraphMLReader(try XMLScanner(document), keepsUndeclaredData: false) {
            try? JSONParser.parse(Array($0.utf8))
        }
    }

    mutating func load() throws(GraphError) {
        let interpreter = interpreter
        while let element = try reader.next(step: { () throws(GraphError) in try interpreter.step() }) {
            if element.isEdge { try keep(edge: element) } else { try create(vertex: element) }
        }
        for edge in edges { try create(edge) }
    }

    private mutating func keep(edge read: GraphMLReader.Element) throws(GraphError) {
        var element = read
        let type = element.takeType()
        edges.append(
            Edge(
                source: try reader.attribute("source", of: element),
                target: try reader.attribute("target", of: element),
                label: type ?? Self.defaultLabel, properties: element.properties,
                id: element.attributes["id"] ?? "\(edges.count + 1)"))
    }

    private mutating func create(vertex read: GraphMLReader.Element) throws(GraphError) {
        var element = read
        let id = try reader.attribute("id", of: element)
        let labels = element.takeLabels()
        if let idKey, !element.properties.contains(where: { codeUnitsEqual($0.key, idKey) }) {
            element.properties.append((idKey, .string(id)))
        }
        let vertex = try interpreter.transaction.createNode(labels: labels, properties: element.properties)
        guard vertices.updateValue(vertex, forKey: CodeUnitKey(id)) == nil else {
            throw reader.fail("the node \"\(id)\" is there twice")
        }
    }

    private func create(_ edge: Edge) throws(GraphError) {
        try interpreter.step()
        func end(_ id: String) throws(GraphError) -> NodeID {
            guard let vertex = vertices[CodeUnitKey(id)] else {
                throw GraphError(
                    .scriptFailure,
                    "the edge \"\(edge.id)\" of the document ends at the node \"\(id)\", which is not in it")
            }
            return vertex
        }
        _ = try interpreter.transaction.createRelationship(
            type: edge.label, from: try end(edge.source), to: try end(edge.target), properties: edge.properties)
    }
}
