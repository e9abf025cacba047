internal import Cypher
internal import FileSystem
internal import GraphModel
internal import ProcedureAPI
internal import Storage

/// Creates the nodes and relationships of an import in batches, and connects them by the ids of the documents.
///
/// A batch may run again after a conflict. So it changes nothing here, and its nodes are recorded once it has committed.
/// The table of ids stays in the statement's memory to the end.
struct GraphLoader {
    /// What a document calls a node.
    struct DocumentID: Hashable {
        var space = CodeUnitKey("")
        let text: CodeUnitKey
    }

    enum Place {
        case stored(NodeID)
        /// The index among the nodes of the next batch.
        case pending(Int)
    }

    private struct Node {
        let id: DocumentID?
        let labels: [String]
        let properties: [MapEntry]
    }

    private struct Relationship {
        let type: String
        let start: Place
        let end: Place
        let properties: [MapEntry]
    }

    /// A batch ends at this size even if it has few entities.
    private static let batchByteCountMaximum = 4 << 20
    /// Roughly what an entity in a batch takes beside its properties, and an id in the table beside its text.
    private static let entryByteCount = 96
    private static let createRelationships = ComposedStatement.written(
        "UNWIND $rows AS row WITH row, row[0] AS a, row[1] AS b CREATE (a)-[r:$(row[2])]->(b) SET r = row[3]")

    private let batchSize: Int
    private let context: any ProcedureContext
    private let start = monotonicNanoseconds()
    private var places: [DocumentID: Place] = [:]
    private var tableByteCount = 0
    private var nodes: [Node] = []
    private var relationships: [Relationship] = []
    private var batchByteCount = 0
    // What the batches so far have stored.
    private var nodeCount = 0
    private var relationshipCount = 0
    private var propertyCount = 0
    private var batchCount = 0

    /// Loads what `body` adds, and returns the row of an import procedure.
    static func run(
        file: String, format: String, batchSize: Int, _ context: any ProcedureContext,
        _ body: (inout GraphLoader) throws(GraphError) -> Void
    ) throws(GraphError) -> [Value] {
        var loader = GraphLoader(batchSize: max(1, batchSize), context: context)
        defer { context.release(loader.tableByteCount + loader.batchByteCount) }
        do throws(GraphError) {
            try body(&loader)
            try loader.commit()
        } catch {
            throw loader.explained(error)
        }
        return [.string(file), .string("file"), .string(format)] + loader.counts.map(Value.count) + [
            .boolean(true), .null,
        ]
    }

    /// nil for an id that no node has had so far.
    func place(of id: DocumentID) -> Place? { places[id] }

    /// - Parameter id: one that is new; nil for a node that no relationship will name.
    mutating func addNode(_ id: DocumentID?, labels: [String], properties: [MapEntry]) throws(GraphError) {
        if let id {
            let byteCount = Self.entryByteCount + id.text.text.utf8.count
            tableByteCount += byteCount
            try context.hold(byteCount)
            places[id] = .pending(nodes.count)
        }
        nodes.append(Node(id: id, labels: labels.map(CodeUnitKey.init).distinct.map(\.text), properties: properties))
        try didAdd(properties)
    }

    /// Nothing may be added between ``place(of:)`` and this call.
    mutating func addRelationship(_ type: String, from start: Place, to end: Place, properties: [MapEntry])
        throws(GraphError)
    {
        relationships.append(Relationship(type: type, start: start, end: end, properties: properties))
        try didAdd(properties)
    }

    private mutating func didAdd(_ properties: [MapEntry]) throws(GraphError) {
        let byteCount = properties.reduce(Self.entryByteCount) { $0 + $1.key.utf8.count + $1.value.byteCount }
        batchByteCount += byteCount
        try context.hold(byteCount)
        try context.step(1)
        if nodes.count + relationships.count >= batchSize || batchByteCount >= Self.batchByteCountMaximum {
            try commit()
        }
    }

    private mutating func commit() throws(GraphError) {
        if nodes.isEmpty, relationships.isEmpty { return }
        var created: [NodeID] = []
        let failure = try context.commitBatch { inside throws(GraphError) in created = try createBatch(inside) }
        if let failure { throw failure }
        for (node, stored) in zip(nodes, created) { if let id = node.id { places[id] = .stored(stored) } }
        nodeCount += nodes.count
        relationshipCount += relationships.count
        propertyCount += (nodes.map(\.properties.count) + relationships.map(\.properties.count)).reduce(0, +)
        batchCount += 1
        nodes = []
        relationships = []
        context.release(exchange(&batchByteCount, with: 0))
    }

    private func createBatch(_ inside: any ProcedureContext) throws(GraphError) -> [NodeID] {
        let created = try nodes.map { node throws(GraphError) in
            try inside.createNode(labels: node.labels, properties: node.properties)
        }
        func node(at place: Place) -> Value {
            switch place {
            case .stored(let id): .node(id)
            case .pending(let index): .node(created[index])
            }
        }
        let rows = relationships.map {
            Value.list([node(at: $0.start), node(at: $0.end), .string($0.type), .merged($0.properties)])
        }
        if !rows.isEmpty { try inside.run(Self.createRelationships, ["rows": .list(rows)], mayWrite: true) { _ in } }
        return created
    }

    /// From `nodes` to `batches`, in the order of the columns.
    private var counts: [Int] {
        let milliseconds = Int((monotonicNanoseconds() - start) / 1_000_000)
        return [
            nodeCount, relationshipCount, propertyCount, milliseconds, nodeCount + relationshipCount, batchSize,
            batchCount,
        ]
    }

    /// An error that also says what stays in the database.
    private func explained(_ error: GraphError) -> GraphError {
        guard batchCount > 0, context.transaction.isReadOnly else { return error }
        return GraphError(
            error.code,
            "\(error.message). Earlier batches have stored \(nodeCount) nodes and \(relationshipCount) relationships")
    }
}
