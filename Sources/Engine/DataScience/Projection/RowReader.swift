internal import GraphAlgorithms
internal import GraphModel
internal import Storage

/// Reads the relationships of one type of a native projection, block by block.
///
/// A block points into the store's files where these have just its rows, and is copied otherwise. Both ways give the same rows.
struct RowReader {
    /// Of nodes that are expanded at once, and about the most neighbours.
    private static let batchCount: Int = 1024
    private static let neighbourCountLimit: Int = 65_536
    /// A block keeps files on the disk that compaction would remove. These may have so many bytes for each relationship, so
    /// that the limit on a database's graphs also limits them.
    private static let keptByteCountPerRelationship: Int = 64

    /// nil for all.
    let type: TokenID?
    let isIncoming: Bool
    /// Whether a relationship to a node that is left out is an error.
    let validates: Bool
    let weights: [WeightReader]
    let nodes: NodeIndexes
    let transaction: Transaction
    let job: Job

    /// The relationships of some consecutive nodes.
    private struct Batch {
        var neighbours: ContiguousArray<UInt64> = []
        var relationships: ContiguousArray<UInt64> = []
        /// For each node.
        var counts: ContiguousArray<Int> = []
    }

    func rows() throws(GraphError) -> Rows {
        let nodeCount = nodes.ids.count
        try job.begin("Reading relationships", stepCount: nodeCount)
        var blocks: [RowBlock] = []
        for first in stride(from: 0, to: nodeCount, by: RowBlock.size) {
            let sources = first..<min(nodeCount, first + RowBlock.size)
            if let block = try borrowed(sources) { blocks.append(block) } else { blocks.append(try copied(sources)) }
        }
        let rows = try Rows(blocks, job)
        invariant(weights.allSatisfy { $0.count == rows.entryCount }, "rows and weights differ in length")
        return rows
    }

    private func borrowed(_ sources: Range<Int>) throws(GraphError) -> RowBlock? {
        let ids = UInt64(sources.lowerBound)..<UInt64(sources.upperBound)
        guard nodes.areIDs, let stored = StoredRows(of: ids, isIncoming: isIncoming, type: type, in: transaction),
            stored.fileByteCount <= Self.keptByteCountPerRelationship * stored.neighbours.count,
            let block = RowBlock(
                borrowing: stored.starts, targets: stored.neighbours, of: stored, nodeCount: nodes.ids.count)
        else { return nil }
        if weights.isEmpty {
            try job.step(sources.count)
            return block
        }
        try forEachBatch(of: sources) { batch, _ throws(GraphError) in
            for weight in weights {
                for place in batch.relationships.indices {
                    try weight.keep(place, of: batch.relationships, transaction)
                }
            }
        }
        return block
    }

    private func copied(_ sources: Range<Int>) throws(GraphError) -> RowBlock {
        let starts = try job.buffer(repeating: UInt32(0), count: sources.count + 1)
        var targets = try GrowingBuffer<NodeIndex>(job)
        try forEachBatch(of: sources) { batch, first throws(GraphError) in
            var start = 0
            for (source, count) in zip(first..., batch.counts) {
                for place in start..<start + count {
                    let target = nodes[Int64(batch.neighbours[place])]
                    guard target != .none else {
                        try refuseIfValidating(nodes.ids[source], batch.neighbours[place])
                        continue
                    }
                    try targets.append(target)
                    for weight in weights { try weight.keep(place, of: batch.relationships, transaction) }
                }
                start += count
                starts[source - sources.lowerBound + 1] = try RowBlock.start(after: targets.count)
            }
        }
        return RowBlock(starts: starts, targets: try targets.finished())
    }

    private func forEachBatch(of sources: Range<Int>, _ body: (Batch, _ firstSource: Int) throws(GraphError) -> Void)
        throws(GraphError)
    {
        let types = type.map { [$0] } ?? []
        var batch = Batch()
        var next = sources.lowerBound
        while next < sources.upperBound {
            let ids = nodes.ids[next..<sources.upperBound].prefix(Self.batchCount).map { UInt64($0) }
            batch.neighbours.removeAll(keepingCapacity: true)
            batch.relationships.removeAll(keepingCapacity: true)
            batch.counts.removeAll(keepingCapacity: true)
            transaction.expand(
                ids[...], isIncoming ? .incoming : .outgoing, types: types,
                limit: ExpansionLimit(neighbourCount: Self.neighbourCountLimit, degree: .max),
                neighbours: &batch.neighbours, relationships: &batch.relationships, counts: &batch.counts)
            invariant(!batch.counts.isEmpty, "no node of a batch is expanded")
            for weight in weights { weight.read(batch.relationships, transaction) }
            try body(batch, next)
            next += batch.counts.count
            try job.step(batch.counts.count)
        }
    }

    private func refuseIfValidating(_ node: Int64, _ neighbour: UInt64) throws(GraphError) {
        guard validates else { return }
        throw GraphError(
            .argumentError,
            "the node \(node) has a relationship with the node \(neighbour), which is not projected: add its label, or turn validateRelationships off"
        )
    }
}

/// Collects one property of the relationships that a ``RowReader`` keeps.
final class WeightReader {
    private let name: String
    private let key: TokenID?
    private let byDefault: Value
    /// The values of the present batch, unless they must be read one by one.
    private let vector: Vector = Vector()
    private var hasVector: Bool = false
    private var values: GrowingBuffer<Double>

    var count: Int { values.count }

    /// - Parameter key: nil where all have the default.
    init(name: String, key: TokenID?, byDefault: Value, _ job: Job) throws(GraphError) {
        self.name = name
        self.key = key
        self.byDefault = byDefault
        values = try GrowingBuffer(job)
    }

    fileprivate func read(_ batch: ContiguousArray<UInt64>, _ transaction: Transaction) {
        hasVector = key.map { transaction.read($0, of: batch, areNodes: false, into: vector) } ?? false
    }

    fileprivate func keep(_ place: Int, of batch: ContiguousArray<UInt64>, _ transaction: Transaction)
        throws(GraphError)
    {
        let stored =
            hasVector
            ? vector.value(place)
            : key.flatMap { transaction.property($0, ofRelationship: RelationshipID(batch[place])) } ?? .null
        try values.append(try (stored.isNull ? byDefault : stored).asWeight(named: name))
    }

    func finished() throws(GraphError) -> RelationshipSet.Property {
        RelationshipSet.Property(name: name, values: try values.finished())
    }
}
