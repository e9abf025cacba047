internal import MartletText
internal import GraphModel
internal import Storage

/// Writes the graph as GraphML, in the form of the example in the Neo4j 1.8 manual.
struct GraphMLText {
    private let interpreter: Interpreter
    private var text = ""
    private var nodeKeys: [CodeUnitKey: String] = [:]
    private var edgeKeys: [CodeUnitKey: String] = [:]

    init(_ interpreter: Interpreter) { self.interpreter = interpreter }

    mutating func write() throws(GraphError) -> String {
        let transaction = interpreter.transaction
        // Properties are declared before the elements that have them. So their names are collected first.
        try forEach(isOfVertices: true) { writer, id throws(GraphError) in
            for (key, value) in transaction.properties(ofNode: NodeID(id)) {
                writer.nodeKeys[CodeUnitKey(transaction.name(.propertyKey, key))] = GraphMLWriter.type(of: value)
            }
        }
        try forEach(isOfVertices: false) { writer, id throws(GraphError) in
            for (key, value) in transaction.properties(ofRelationship: RelationshipID(id)) {
                writer.edgeKeys[CodeUnitKey(transaction.name(.propertyKey, key))] = GraphMLWriter.type(of: value)
            }
        }
        let xml = GraphMLWriter.blueprints
        text = xml.prologue
        for (keys, element) in [(nodeKeys, "node"), (edgeKeys, "edge")] {
            for (key, type) in keys.sorted(by: { codeUnitOrder($0.key.text, $1.key.text) < 0 }) {
                text += xml.key(key.text, for: element, type: type)
            }
        }
        text += xml.graphStart
        try forEach(isOfVertices: true) { writer, id throws(GraphError) in
            let data = try writer.data(transaction.properties(ofNode: NodeID(id)))
            writer.text += xml.node(NodeID(id), data: data)
        }
        try forEach(isOfVertices: false) { writer, id throws(GraphError) in
            guard let record = transaction.relationship(RelationshipID(id)) else { return }
            let data = try writer.data(transaction.properties(ofRelationship: record.id))
            let label = transaction.name(.relationshipType, record.type)
            writer.text += xml.edge(record.id, from: record.start, to: record.end, label: label, data: data)
        }
        return text + xml.epilogue
    }

    private mutating func forEach(
        isOfVertices: Bool, _ body: (inout GraphMLText, UInt64) throws(GraphError) -> Void
    ) throws(GraphError) {
        let scan = ScanPuller(interpreter, isOfVertices: isOfVertices)
        while let traveller = try scan.next() {
            try interpreter.step()
            _ = try interpreter.limited(text.utf8.count > Interpreter.textByteCountMaximum ? text : "")
            guard case .integer(let id) = try interpreter.id(of: traveller.item) else { continue }
            try body(&self, UInt64(bitPattern: id))
        }
    }

    private func data(_ properties: [(key: TokenID, value: Value)]) throws(GraphError) -> GraphMLWriter.Pairs {
        try properties.map { property throws(GraphError) in
            let string = try interpreter.text(try Item(property.value, interpreter.memory))
            return (interpreter.transaction.name(.propertyKey, property.key), string)
        }
    }
}
