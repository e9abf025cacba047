internal import ProcedureAPI
internal import GraphModel
internal import Storage

/// The nodes and relationships of a statement's result, each once, in the order of their ids.
struct ExportedGraph {
    let transaction: Transaction
    private(set) var nodes: [NodeID] = []
    private(set) var relationships: [RelationshipRecord] = []

    /// - Parameter query: must not write.
    init(_ query: String, _ context: any ProcedureContext) throws(GraphError) {
        transaction = context.transaction
        var found: (nodes: Set<NodeID>, relationships: Set<RelationshipID>) = ([], [])
        try context.run(query, [:], mayWrite: true) { row throws(GraphError) in
            let before = found.nodes.count + found.relationships.count
            for (_, value) in row.entries { Self.add(value, to: &found) }
            try context.hold((found.nodes.count + found.relationships.count - before) * 32)
        }
        nodes = found.nodes.sorted()
        relationships = found.relationships.sorted().compactMap { [transaction] in transaction.relationship($0) }
        context.release((found.nodes.count + found.relationships.count) * 32)
    }

    private static func add(_ value: Value, to found: inout (nodes: Set<NodeID>, relationships: Set<RelationshipID>)) {
        switch value {
        case .node(let id): found.nodes.insert(id)
        case .relationship(let id): found.relationships.insert(id)
        case .path(let path):
            found.nodes.formUnion(path.nodes)
            found.relationships.formUnion(path.relationships)
        case .list(let list): for element in list.elements { add(element, to: &found) }
        default: break
        }
    }

    /// In alphabetical order.
    func labels(of node: NodeID) -> [String] {
        transaction.labels(of: node).map { transaction.name(.label, $0) }.sorted { codeUnitOrder($0, $1) < 0 }
    }

    func properties(of node: NodeID) -> [(key: String, value: Value)] {
        transaction.properties(ofNode: node).map { (transaction.name(.propertyKey, $0.key), $0.value) }
    }

    func properties(of relationship: RelationshipRecord) -> [(key: String, value: Value)] {
        transaction.properties(ofRelationship: relationship.id).map {
            (transaction.name(.propertyKey, $0.key), $0.value)
        }
    }

    func type(of relationship: RelationshipRecord) -> String {
        transaction.name(.relationshipType, relationship.type)
    }
}

/// Text that leaves in pieces, with what was written so far.
struct ExportProgress {
    let format: String
    let batchSize: Int64
    let start: UInt64
    private let source: String
    private let emit: ([Value]) throws(GraphError) -> Bool
    /// Whether somebody still wants the rest.
    private(set) var isWanted = true
    private var text = ""
    private var batchCount: Int64 = 0
    var nodeCount: Int64 = 0
    var relationshipCount: Int64 = 0
    var propertyCount: Int64 = 0

    private static let pieceByteCount = 256 << 10

    init(
        _ format: String, _ graph: ExportedGraph, batchSize: Int64, start: UInt64,
        emit: @escaping ([Value]) throws(GraphError) -> Bool
    ) {
        self.format = format
        self.batchSize = batchSize
        self.start = start
        self.emit = emit
        source = "statement: nodes(\(graph.nodes.count)), rels(\(graph.relationships.count))"
    }

    mutating func write(_ text: String) { self.text += text }

    /// Lets what was written leave, once it is long enough.
    ///
    /// - Parameter row: the values of a row with a piece of the text.
    mutating func flush(
        isLast: Bool = false, _ row: (ExportProgress, _ source: Value, _ text: Value) -> [Value]
    ) throws(GraphError) {
        guard isLast || text.utf8.count >= Self.pieceByteCount else { return }
        batchCount += 1
        let piece = text
        text = ""
        isWanted = try emit(row(self, .string(source), .string(piece)))
    }

    var batches: Value { .integer(batchCount) }
    var rows: Value { .integer(nodeCount + relationshipCount) }
}

extension ProcedureOptions {
    /// Reads the options that all exports have, and returns the number of entities in a transaction.
    mutating func exportBatchSize() throws(GraphError) -> Int {
        for key in ["stream", "streamStatements", "writeNodeProperties"] { accept(key, ifEqualTo: .boolean(true)) }
        return max(1, try integer("batchSize") ?? 20_000)
    }
}

extension Arguments {
    /// Throws for a file in the second argument: exports only give their text as rows.
    func requireNoFile() throws(GraphError) {
        if case .string(let file) = self[1], !file.text.isEmpty {
            throw GraphError(
                .argumentError,
                "\(name) writes no files: pass null for the file, and {stream: true}, and take the text from the rows")
        }
    }
}
