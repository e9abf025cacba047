internal import MartletText
internal import GraphModel
internal import JSON
internal import Storage

/// Adds the vertices and edges of a GraphML document (graphml.graphdrawing.org) to the graph.
///
/// - Ids in the document connect its edges with its vertices. Those of vertices become a property only on request.
/// - Labels, types and lists are read as APOC and TinkerPop 3 write them.
/// - An undirected edge goes from its source to its target.
/// - Nested graphs, hyperedges and ports are refused.
/// - As in Blueprints, an edge without a label gets the label `_default`, and data of undeclared keys is left out.
/// - Data that contains elements is left out too. It tells other programs how to draw the graph.
struct GraphMLLoader {
    private struct Key {
        let name: String
        let type: String
        var isList = false
        var defaultValue: Value?
    }

    /// A vertex or an edge that is being read.
    private struct Element {
        let attributes: [String: String]
        let isEdge: Bool
        var properties: [(key: String, value: Value)] = []

        /// A node's labels. The data that names them is no property.
        mutating func takeLabels() -> [String] {
            let attribute = attributes["labels"]
            let data = take("labels") { $0 == attribute || attribute == nil && $0.unicodeScalars.first == ":" }
            var seen: Set<CodeUnitKey> = []
            return (attribute ?? data ?? take("labelV") ?? "").parts(separatedBy: ":")
                .filter { seen.insert(CodeUnitKey($0)).inserted }
        }

        /// An edge's type. Without the attribute, the data `label` may be a caption, and so stays a property.
        mutating func takeType() -> String? {
            guard let attribute = attributes["label"] else { return take("labelE") ?? string("label") }
            return take("label") { $0 == attribute } ?? attribute
        }

        private func string(_ key: String) -> String? {
            guard case .string(let text)? = properties.first(where: { $0.key == key })?.value else { return nil }
            return text.text.isEmpty ? nil : text.text
        }

        private mutating func take(_ key: String, if fits: (String) -> Bool = { _ in true }) -> String? {
            guard let text = string(key), fits(text) else { return nil }
            properties.removeAll { $0.key == key }
            return text
        }
    }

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
    private var scanner: XMLScanner
    /// The keys declared for nodes, by their ids. `edgeKeys` has those for edges.
    private var nodeKeys: [CodeUnitKey: Key] = [:]
    private var edgeKeys: [CodeUnitKey: Key] = [:]
    private var vertices: [CodeUnitKey: NodeID] = [:]
    /// All edges. They are created at the end, because an edge may come before its vertices.
    private var edges: [Edge] = []

    init(_ document: [UInt8], idKey: String?, _ interpreter: Interpreter) throws(GraphError) {
        self.idKey = idKey
        self.interpreter = interpreter
        scanner = try XMLScanner(document)
    }

    mutating func load() throws(GraphError) {
        guard case .start("graphml", _) = try nextTag() else {
            throw scanner.fail("the first element is not <graphml>")
        }
        while case .start(let name, let attributes) = try nextTag() {
            try interpreter.step()
            switch name {
            case "key": try readKey(attributes)
            case "graph": try readGraph()
            default: try skipElement()
            }
        }
        // Reads to the end, so that a document with errors after the graph is refused.
        while try nextTag() != nil {}
        for edge in edges { try create(edge) }
    }

    /// The next tag. Text between tags is skipped.
    private mutating func nextTag() throws(GraphError) -> XMLScanner.Event? {
        while let event = try scanner.next() {
            if case .text = event { continue }
            return event
        }
        return nil
    }

    private mutating func skipElement() throws(GraphError) {
        var depth = 1
        while depth > 0, let event = try nextTag() {
            if case .start = event { depth += 1 } else { depth -= 1 }
        }
    }

    /// Reads an element up to its end. Returns its text; nil when it contains elements.
    private mutating func content() throws(GraphError) -> String? {
        var text = ""
        var hasElements = false
        while let event = try scanner.next() {
            switch event {
            case .text(let part): text += part
            case .start:
                hasElements = true
                try skipElement()
            case .end: return hasElements ? nil : text
            }
        }
        return text
    }

    private mutating func readKey(_ attributes: [String: String]) throws(GraphError) {
        guard let id = attributes["id"] else { throw scanner.fail("a <key> without an id") }
        var key = Key(name: attributes["attr.name"] ?? id, type: attributes["attr.type"] ?? "string")
        key.isList = attributes["attr.list"] != nil
        while case .start(let name, _) = try nextTag() {
            if name == "default" {
                if let text = try content() { key.defaultValue = try value(text, key) }
            } else {
                try skipElement()
            }
        }
        let owner = attributes["for"] ?? "all"
        if owner == "node" || owner == "all" { nodeKeys[CodeUnitKey(id)] = key }
        if owner == "edge" || owner == "all" { edgeKeys[CodeUnitKey(id)] = key }
    }

    private mutating func readGraph() throws(GraphError) {
        while case .start(let name, let attributes) = try nextTag() {
            try interpreter.step()
            switch name {
            case "node", "edge": try readElement(Element(attributes: attributes, isEdge: name == "edge"))
            case "hyperedge": throw scanner.fail("hyperedges cannot be kept: an edge has two ends")
            default: try skipElement()
            }
        }
    }

    private mutating func readElement(_ start: Element) throws(GraphError) {
        var element = start
        let keys = element.isEdge ? edgeKeys : nodeKeys
        var seen: Set<CodeUnitKey> = []
        while case .start(let name, let attributes) = try nextTag() {
            switch name {
            case "data":
                guard let id = attributes["key"], let key = keys[CodeUnitKey(id)] else {
                    try skipElement()
                    continue
                }
                guard seen.insert(CodeUnitKey(id)).inserted else {
                    throw scanner.fail("the key \"\(id)\" is there twice")
                }
                if let text = try content() { element.properties.append((key.name, try value(text, key))) }
            case "graph", "port":
                throw scanner.fail("<\(name)> inside of \(element.isEdge ? "an edge" : "a node") cannot be kept")
            default: try skipElement()
            }
        }
        for (id, key) in keys.sorted(by: { codeUnitOrder($0.key.text, $1.key.text) < 0 }) where !seen.contains(id) {
            if let value = key.defaultValue { element.properties.append((key.name, value)) }
        }
        func attribute(_ name: String) throws(GraphError) -> String {
            guard let value = element.attributes[name] else {
                throw scanner.fail("\(element.isEdge ? "an edge" : "a node") without \"\(name)\"")
            }
            return value
        }
        if element.isEdge {
            let type = element.takeType()
            edges.append(
                Edge(
                    source: try attribute("source"), target: try attribute("target"),
                    label: type ?? Self.defaultLabel, properties: element.properties,
                    id: element.attributes["id"] ?? "\(edges.count + 1)"))
        } else {
            let id = try attribute("id")
            let labels = element.takeLabels()
            if let idKey, !element.properties.contains(where: { codeUnitsEqual($0.key, idKey) }) {
                element.properties.append((idKey, .string(id)))
            }
            let vertex = try interpreter.transaction.createNode(labels: labels, properties: element.properties)
            guard vertices.updateValue(vertex, forKey: CodeUnitKey(id)) == nil else {
                throw scanner.fail("the node \"\(id)\" is there twice")
            }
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

    private func value(_ text: String, _ key: Key) throws(GraphError) -> Value {
        func wrong() -> GraphError {
            scanner.fail("\"\(text)\" is no \(key.type), which \"\(key.name)\" is declared to be")
        }
        if key.isList, let list = (try? JSONParser.parse(Array(text.utf8)))?.asProperty, case .list = list {
            return list
        }
        let trimmed = text.split(whereSeparator: \.isWhitespace).joined(separator: " ")
        switch key.type {
        case "string": return .string(StringValue(text))
        case "int", "long":
            guard let number = Int64(trimmed) else { throw wrong() }
            return .integer(number)
        case "float", "double":
            guard let number = Double(trimmed) else { throw wrong() }
            return .float(number)
        case "boolean":
            guard let flag = Bool(trimmed.lowercased()) else { throw wrong() }
            return .boolean(flag)
        default: throw scanner.fail("\"\(key.type)\" is no type of a key: boolean, int, long, float, double or string")
        }
    }
}
