internal import ProcedureAPI
internal import MartletText
internal import GraphModel
internal import Storage

/// Writes a graph as GraphML, as APOC does: clients compare the text.
struct GraphMLExport: GraphExport {
    private enum Format: String { case plain, gephi, tinkerpop }

    private let graph: ExportedGraph
    private let xml = GraphMLWriter.apoc
    private let format: Format
    private let usesTypes: Bool
    /// The properties by which Gephi names a node.
    private let captions: [String]

    init(_ graph: ExportedGraph, _ options: inout ProcedureOptions) throws(GraphError) {
        self.graph = graph
        let name = try options.string("format") ?? Format.plain.rawValue
        let known = Format(rawValue: name.lowercased())
        if known == nil { options.warn("format", "is ignored: GraphML has the formats gephi and tinkerpop") }
        format = known ?? .plain
        usesTypes = try options.boolean("useTypes") ?? false
        captions = try options.strings("caption") ?? ["name", "title", "label", "id"]
    }

    func write(_ graph: ExportedGraph, to output: ExportOutput) throws(GraphError) {
        output.write(xml.prologue)
        try writeKeys(to: output)
        output.write(xml.graphStart)
        try graph.forEachNode { node throws(GraphError) in
            try write(node, to: output)
            try output.endItem()
        }
        try graph.forEachRelationship { relationship throws(GraphError) in
            try write(relationship, to: output)
            try output.endItem()
        }
        output.write(xml.epilogue)
    }

    // MARK: Keys

    private func writeKeys(to output: ExportOutput) throws(GraphError) {
        var keys = AttributeKeys()
        try graph.forEachNode { node throws(GraphError) in
            if !graph.transaction.labels(of: node).isEmpty { keys.add(format == .tinkerpop ? "labelV" : "labels") }
            for (key, value) in try graph.properties(of: node) { keys.add(key, value) }
        }
        if format == .gephi { keys.add("TYPE") }
        write(keys, for: "node", to: output)
        keys.removeAll()
        try graph.forEachRelationship { relationship throws(GraphError) in
            keys.add(format == .tinkerpop ? "labelE" : "label")
            for (key, value) in try graph.properties(of: relationship) { keys.add(key, value) }
        }
        if format == .gephi { keys.add("TYPE") }
        write(keys, for: "edge", to: output)
    }

    private func write(_ keys: AttributeKeys, for element: String, to output: ExportOutput) {
        for (key, type) in keys.ordered {
            output.write(xml.key(key, for: element, type: usesTypes ? type.name : nil, isList: type.isList))
        }
    }

    // MARK: Elements

    private func write(_ node: NodeID, to output: ExportOutput) throws(GraphError) {
        let labels = graph.labels(of: node)
        let properties = try graph.properties(of: node)
        let joined = labels.map { ":\($0)" }.joined()
        let hasAttribute = !labels.isEmpty && format != .tinkerpop
        var data: GraphMLWriter.Pairs = []
        if !labels.isEmpty {
            switch format {
            case .plain: data = [("labels", joined)]
            case .tinkerpop: data = [("labelV", labels.joined(separator: ":"))]
            case .gephi: data = [("TYPE", joined), ("label", caption(of: node, properties))]
            }
        }
        data += properties.map { ($0.key, Self.text($0.value)) }
        output.write(xml.node(node, labels: hasAttribute ? joined : nil, data: data))
        output.nodeCount += 1
        output.propertyCount += properties.count
    }

    private func write(_ relationship: RelationshipRecord, to output: ExportOutput) throws(GraphError) {
        let type = graph.type(of: relationship)
        let properties = try graph.properties(of: relationship)
        var data = [(format == .tinkerpop ? "labelE" : "label", type)]
        if format == .gephi { data.append(("TYPE", type)) }
        data += properties.map { ($0.key, Self.text($0.value)) }
        let label = format == .tinkerpop ? nil : type
        output.write(
            xml.edge(relationship.id, from: relationship.start, to: relationship.end, label: label, data: data))
        output.relationshipCount += 1
        output.propertyCount += properties.count
    }

    /// The first property that has one of the names, exactly, in other letter case, or as a part; then any; then the id.
    private func caption(of node: NodeID, _ properties: [(key: String, value: Value)]) -> String {
        let tests: [(String, String) -> Bool] = [
            { $0 == $1 }, { $0.lowercased() == $1.lowercased() }, { $0.lowercased().contains($1) },
        ]
        for test in tests {
            for caption in captions {
                if let found = properties.first(where: { test($0.key, caption) }) { return Self.text(found.value) }
            }
        }
        return properties.first.map { Self.text($0.value) } ?? String(node.rawValue)
    }

    // MARK: Text

    private static func text(_ value: Value) -> String {
        switch value {
        case .list(let list): "[\(list.elements.map(json).joined(separator: ","))]"
        case .bytes(let bytes): "[\(bytes.bytes.map { String(Int8(bitPattern: $0)) }.joined(separator: ","))]"
        case .point(let point): JSONFunctions.text(ofPlain: JSONFunctions.plain(point))
        case .temporal: value.javaText
        default: value.scalarText
        }
    }

    private static func json(_ value: Value) -> String {
        switch value {
        case .integer, .float, .boolean: return value.scalarText
        case .null: return "null"
        default:
            var text = "\""
            for scalar in value.scalarText.unicodeScalars {
                switch scalar {
                case "\"": text += "\\\""
                case "\\": text += "\\\\"
                case "\n": text += "\\n"
                case "\r": text += "\\r"
                case "\t": text += "\\t"
                default: text.unicodeScalars.append(scalar)
                }
            }
            return text + "\""
        }
    }
}

/// The attributes that elements have, with their types, in the order of a Java hash map: APOC writes them so.
private struct AttributeKeys {
    struct Kind: Equatable {
        let name: String
        let isList: Bool
    }
    /// nil for a key whose values are of several types: such a key is not declared.
    private var kinds: [CodeUnitKey: Kind?] = [:]
    private var keys: [String] = []
    private var capacity = 16

    mutating func add(_ key: String, _ value: Value = .string("")) {
        let kind = Self.kind(of: value)
        if let known = kinds[CodeUnitKey(key)] {
            if known != kind { kinds[CodeUnitKey(key)] = .some(nil) }
            return
        }
        kinds[CodeUnitKey(key)] = kind
        keys.append(key)
        if keys.count * 4 > capacity * 3 { capacity *= 2 }
    }

    /// The map keeps its size.
    mutating func removeAll() {
        kinds = [:]
        keys = []
    }

    var ordered: [(key: String, kind: Kind)] {
        let places = keys.map { (key: $0, place: Self.hash($0) & UInt32(capacity - 1)) }.enumerated()
        return places.sorted { ($0.element.place, $0.offset) < ($1.element.place, $1.offset) }.compactMap { item in
            (kinds[CodeUnitKey(item.element.key)] ?? nil).map { (item.element.key, $0) }
        }
    }

    private static func hash(_ key: String) -> UInt32 {
        let hash = key.utf16.reduce(UInt32(0)) { $0 &* 31 &+ UInt32($1) }
        return hash ^ hash >> 16
    }

    private static func kind(of value: Value) -> Kind {
        guard case .list(let list) = value else { return Kind(name: GraphMLWriter.type(of: value), isList: false) }
        return Kind(name: GraphMLWriter.type(of: list.elements.first ?? .null), isList: true)
    }
}
