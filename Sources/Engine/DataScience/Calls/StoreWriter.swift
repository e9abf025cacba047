internal import GraphAlgorithms
internal import GraphModel
internal import ProcedureAPI
internal import Storage

/// Writes results to the database in batches, each in a transaction of its own unless the statement has one. Nodes that have
/// been deleted since the projection are passed over.
final class StoreWriter {
    enum Product {
        case nodeProperties
        case label(String)
        case relationships(type: String)
    }

    private struct Item {
        let node: NodeID
        /// For a relationship.
        let target: NodeID?
        let properties: [MapEntry]
    }

    private static let batchCountMaximum: Int = 10_000
    private static let batchByteCountMaximum: Int = 4 << 20
    private static let creation: String =
        "UNWIND $rows AS row WITH row[0] AS a, row[1] AS b, row[2] AS given CREATE (a)-[r:$($type)]->(b) SET r = given"

    private let context: any ProcedureContext
    private let product: Product
    private var batch: [Item] = []
    private var batchByteCount: Int = 0
    private(set) var entityCount: Int = 0
    private(set) var propertyCount: Int = 0

    init(_ product: Product = .nodeProperties, for graph: GraphManifest, _ call: GraphCall) throws(GraphError) {
        try Self.requireStoredNodes(in: graph)
        context = call.context
        self.product = product
    }

    static func requireStoredNodes(in graph: GraphManifest) throws(GraphError) {
        if graph.hasStoredNodes { return }
        throw GraphError(
            .argumentError,
            "the graph `\(graph.key.name)` was projected from integers, which are no nodes to write to: stream the result, or project nodes"
        )
    }

    func add(_ properties: [MapEntry], of node: Int64, to target: Int64? = nil) throws(GraphError) {
        func id(_ number: Int64) -> NodeID { NodeID(UInt64(bitPattern: number)) }
        batch.append(Item(node: id(node), target: target.map(id), properties: properties))
        batchByteCount += properties.reduce(0) { $0 + $1.value.byteCount }
        if batch.count >= Self.batchCountMaximum || batchByteCount >= Self.batchByteCountMaximum { try flush() }
    }

    func flush() throws(GraphError) {
        if batch.isEmpty { return }
        var written: [Item] = []
        let failure = try context.commitBatch { inside throws(GraphError) in
            let transaction = inside.transaction
            written = batch.filter { transaction.nodeExists($0.node) && $0.target.map(transaction.nodeExists) ?? true }
            try write(written, inside)
        }
        if let failure { throw entityCount == 0 ? failure : afterEarlierBatches(failure) }
        entityCount += written.count
        propertyCount += written.reduce(0) { $0 + $1.properties.count }
        batch.removeAll(keepingCapacity: true)
        batchByteCount = 0
    }

    private func write(_ items: [Item], _ inside: any ProcedureContext) throws(GraphError) {
        guard case .relationships(let type) = product else {
            for item in items {
                try inside.step(1)
                if case .label(let label) = product { try inside.change([label], false, of: .node(item.node)) }
                for (key, value) in item.properties { try inside.set(key, value, of: .node(item.node)) }
            }
            return
        }
        let rows = items.map {
            Value.list([.node($0.node), .node($0.target ?? $0.node), .map(MapValue($0.properties))])
        }
        try inside.run(Self.creation, ["rows": .list(rows), "type": .string(type)], mayWrite: true) { _ in }
    }

    /// A transient error says that nothing was applied, and a driver would make the same relationships again.
    private func afterEarlierBatches(_ error: GraphError) -> GraphError {
        let noun = if case .relationships = product { "relationships" } else { "nodes" }
        return GraphError(
            error.isRetryable ? .procedureCallFailed : error.code,
            "\(entityCount) \(noun) have been written, and the next batch has failed: \(error.message)")
    }
}
