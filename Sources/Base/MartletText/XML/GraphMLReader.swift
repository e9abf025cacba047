package import GraphModel

/// Reads the nodes and edges of a GraphML document (graphml.graphdrawing.org), with their data.
///
/// - Lists are read as APOC writes them: in JSON, for a key with the attribute `attr.list`.
/// - Nested graphs, hyperedges and ports are refused.
/// - Data that contains elements is left out. It tells other programs how to draw the graph.
package struct GraphMLReader {
    /// A node or an edge.
    package struct Element {
        package let attributes: [String: String]
        package let isEdge: Bool
        package var properties: [(key: String, value: Value)] = []

        /// A node's labels. The data that names them is no property.
        package mutating func takeLabels() -> [String] {
            let attribute = attributes["labels"]
            let data = take("labels") { $0 == attribute || attribute == nil && $0.unicodeScalars.first == ":" }
            var seen: Set<CodeUnitKey> = []
            return (attribute ?? data ?? take("labelV") ?? "").parts(separatedBy: ":")
                .filter { seen.insert(CodeUnitKey($0)).inserted }
        }

        /// An edge's type. Without the attribute, the data `label` may be a caption, and so stays a property.
        package mutating func takeType() -> String? {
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

    private struct Key {
        let name: String
        let type: String
        var isList = false
        var defaultValue: Value?
    }

    private var scanner: XMLScanner
    /// Whether the data of a key that is not declared is a string under the key's id. Otherwise it is left out.
    private let keepsUndeclaredData: Bool
    private let parseJSON: (String) -> Value?
    /// The keys declared for nodes, by their ids. `edgeKeys` has those for edges.
    private var nodeKeys: [CodeUnitKey: Key] = [:]
    private var edgeKeys: [CodeUnitKey: Key] = [:]
    private var hasBegun = false
    private var isInGraph = false

    package init(_ scanner: XMLScanner, keepsUndeclaredData: Bool, parseJSON: @escaping (String) -> Value?) {
        self.scanner = scanner
        self.keepsUndeclaredData = keepsUndeclaredData
        self.parseJSON = parseJSON
    }

    /// The next node or edge; nil at the end of the document.
    ///
    /// - Parameter step: is called for each element, and throws to end the work.
    package mutating func next(step: () throws(GraphError) -> Void) throws(GraphError) -> Element? {
        if !hasBegun {
            guard case .start("graphml", _) = try nextTag() else { throw fail("the first element is not <graphml>") }
            hasBegun = true
        }
        // It reads to the end, so that a document with errors after the graph is refused.
        while let tag = try nextTag() {
            try step()
            guard case .start(let name, let attributes) = tag else {
                isInGraph = false
                continue
            }
            switch (name, isInGraph) {
            case ("key", false): try readKey(attributes)
            case ("graph", false): isInGraph = true
            case ("node", true), ("edge", true):
                return try read(Element(attributes: attributes, isEdge: name == "edge"))
            case ("hyperedge", true): throw fail("hyperedges cannot be kept: an edge has two ends")
            default: try skipElement()
            }
        }
        return nil
    }

    /// An attribute that the element must have.
    package func attribute(_ name: String, of element: Element) throws(GraphError) -> String {
        if let value = element.attributes[name] { return value }
        throw fail("\(element.isEdge ? "an edge" : "a node") without \"\(name)\"")
    }

    /// An error that names the line which was read last.
    package func fail(_ message: String) -> GraphError { scanner.fail(message) }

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

    private mutating func read(_ start: Element) throws(GraphError) -> Element {
        var element = start
        let keys = element.isEdge ? edgeKeys : nodeKeys
        var seen: Set<CodeUnitKey> = []
        while case .start(let name, let attributes) = try nextTag() {
            switch name {
            case "data":
                guard let id = attributes["key"], let key = keys[CodeUnitKey(id)] ?? undeclaredKey(id) else {
                    try skipElement()
                    continue
                }
                guard seen.insert(CodeUnitKey(id)).inserted else {
                    // APOC writes a property `label` behind the type, under the same key. It reads only the type, too.
                    guard element.isEdge, id == "label" else { throw fail("the key \"\(id)\" is there twice") }
                    try skipElement()
                    continue
                }
                if let text = try content() { element.properties.append((key.name, try value(text, key))) }
            case "graph", "port":
                throw fail("<\(name)> inside of \(element.isEdge ? "an edge" : "a node") cannot be kept")
            default: try skipElement()
            }
        }
        for (id, key) in keys.sorted(by: { codeUnitOrder($0.key.text, $1.key.text) < 0 }) where !seen.contains(id) {
            if let value = key.defaultValue { element.properties.append((key.name, value)) }
        }
        return element
    }

    private func undeclaredKey(_ id: String) -> Key? { keepsUndeclaredData ? Key(name: id, type: "string") : nil }

    private func value(_ text: String, _ key: Key) throws(GraphError) -> Value {
        func wrong() -> GraphError {
            scanner.fail("\"\(text)\" is no \(key.type), which \"\(key.name)\" is declared to be")
        }
        if key.isList, let list = parseJSON(text)?.asProperty, case .list = list { return list }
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
