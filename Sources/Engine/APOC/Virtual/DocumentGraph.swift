internal import GraphModel
internal import ProcedureAPI
internal import Storage

/// `apoc.graph.fromDocument` and `validateDocument`: a node for each object of a document, and a relationship to each inner one.
/// Objects with the same labels and identity are one node.
struct DocumentGraph {
    static let procedures: [UserProcedure] = [
        UserProcedure(
            "apoc.graph.fromDocument", [.any("json"), .config], gives: ["graph": .map], mode: .write,
            "The objects of a document as a graph. It is virtual, unless the option `write` is set."
        ) { context, arguments throws(GraphError) in
            var graph = try DocumentGraph(arguments, context)
            for object in try objects(in: arguments, context) { _ = try graph.add(object, at: DocumentRules.rootPath) }
            return [[try graph.make()]]
        },
        UserProcedure(
            "apoc.graph.validateDocument", [.any("json"), .config], gives: ["row": .map],
            "For each document, the objects that lack a label or an identity."
        ) { context, arguments throws(GraphError) in
            let graph = try DocumentGraph(arguments, context)
            var rows: [[Value]] = []
            for (index, object) in try objects(in: arguments, context).enumerated() {
                let root = DocumentRules.rootPath
                let problems = try graph.problems(with: graph.rules.identified(object, at: root), at: root)
                if problems.isEmpty { continue }
                rows.append([.map(["index": .count(index), "message": .string(problems.joined(separator: "\n"))])])
            }
            return rows
        },
    ]

    private struct Node {
        let labels: [String]
        /// Empty for an object that is equal to no other.
        let identity: [MapEntry]
        var properties: [MapEntry] = []
    }

    /// Its ends are places in `nodes`.
    private struct Link: Hashable {
        let start: Int
        let end: Int
        let type: CodeUnitKey
    }

    /// Of a node, a link or a property, with the tables that find it.
    private static let itemByteCount: Int = 128

    private let context: any ProcedureContext
    private let rules: DocumentRules
    private var nodes: [Node] = []
    private var places: [[Value]: Int] = [:]
    private var links: [Link] = []

    private init(_ arguments: Arguments, _ context: any ProcedureContext) throws(GraphError) {
        self.context = context
        rules = try arguments.options(1, context) { options throws(GraphError) in try DocumentRules(context, &options) }
    }

    private static func objects(in arguments: Arguments, _ context: any ProcedureContext) throws(GraphError)
        -> [MapValue]
    {
        var document = arguments[0]
        if document.isNull { return [] }
        if case .string(let json) = document { document = try JSONFunctions.parse(json.text, arguments, context) }
        var entities = EntitySet(searchesMaps: true)
        entities.add(document)
        guard entities.byteCount == 0, document.asList.allSatisfy(\.isMap) else {
            throw arguments.wrong(0, "a map without entities, a list of those, or their JSON", document)
        }
        return objects(in: document)
    }

    private static func objects(in value: Value) -> [MapValue] {
        value.asList.compactMap { if case .map(let map) = $0 { map } else { nil } }
    }

    private func problems(with object: MapValue, at path: String) throws(GraphError) -> [String] {
        try context.step(1 + object.entries.count)
        var problems = rules.problem(with: object, at: path).map { [$0] } ?? []
        try context.hold(problems.reduce(0) { $0 + Self.itemByteCount + 2 * $1.utf8.count })
        let flattenedKeys = rules.mapping(at: path).flattenedKeys
        for (key, value) in object.entries where !flattenedKeys.contains(CodeUnitKey(key)) {
            for inner in Self.objects(in: value) { problems += try self.problems(with: inner, at: "\(path).\(key)") }
        }
        return problems
    }

    /// Returns the place of its node.
    private mutating func add(_ given: MapValue, at path: String) throws(GraphError) -> Int {
        let object = rules.identified(given, at: path)
        if !rules.skipsValidation, let problem = rules.problem(with: object, at: path) {
            throw GraphError(.argumentError, "\(problem): add that, or set the option skipValidation")
        }
        let place = try place(of: object, at: path)
        let mapping = rules.mapping(at: path)
        for (key, value) in object.entries where mapping.keys?.contains(CodeUnitKey(key)) ?? true {
            let inner = Self.objects(in: value)
            if inner.isEmpty || mapping.flattenedKeys.contains(CodeUnitKey(key)) {
                try addProperty(key, value, to: place)
                continue
            }
            let type = CodeUnitKey(try rules.type(ofKey: key))
            for other in inner {
                try context.hold(Self.itemByteCount)
                let end = try add(other, at: "\(path).\(key)")
                links.append(Link(start: place, end: end, type: type))
            }
        }
        return place
    }

    private mutating func place(of object: MapValue, at path: String) throws(GraphError) -> Int {
        let labels = try rules.labels(of: object, at: path)
        var identity: [MapEntry] = rules.identityKeys(at: path).map { ($0, object[$0] ?? .null) }
        if identity.contains(where: \.value.isNull) { identity = [] }
        if !identity.isEmpty {
            let key = [.strings(labels)] + identity.map(\.value)
            if let known = places[key] { return known }
            places[key] = nodes.count
        }
        try context.hold(labels.reduce(2 * Self.itemByteCount) { $0 + $1.utf8.count })
        nodes.append(Node(labels: labels, identity: identity))
        return nodes.count - 1
    }

    /// The entries of a map get keys such as `address.city`.
    private mutating func addProperty(_ key: String, _ value: Value, to place: Int) throws(GraphError) {
        try context.step(1)
        try context.hold(Self.itemByteCount + key.utf8.count)
        guard case .map(let map) = value else { return nodes[place].properties.append((key, value)) }
        for entry in map.entries { try addProperty("\(key).\(entry.key)", entry.value, to: place) }
    }

    private func make() throws(GraphError) -> Value {
        let ids = try nodes.map { node throws(GraphError) in try make(node) }
        var relationships: [Value] = []
        for link in links.distinct {
            let start = ids[link.start]
            let end = ids[link.end]
            if rules.writes {
                relationships += try context.mergeRelationship(link.type.text, from: start, to: end)
            } else {
                relationships.append(
                    .relationship(try context.addVirtualRelationship(link.type.text, from: start, to: end, [])))
            }
        }
        return .map([
            "name": .string("Graph"), "properties": .noOptions, "nodes": .list(ids.distinct.map(Value.node)),
            "relationships": .list(relationships.distinct),
        ])
    }

    private func make(_ node: Node) throws(GraphError) -> NodeID {
        let properties = try context.properties(of: .merged(node.properties)).filter { !$0.value.isNull }
        guard rules.writes else { return try context.addVirtualNode(labels: node.labels, properties) }
        if node.identity.isEmpty { return try context.createNode(labels: node.labels, properties: properties) }
        let id = try context.mergeNode(labels: node.labels, identity: node.identity)
        for (key, value) in properties { try context.set(key, value, of: .node(id)) }
        return id
    }
}
