internal import GraphAlgorithms
internal import GraphModel
internal import Storage

/// Makes the parts of a native projection. It reads through a transaction, so it sees what the user may see.
struct StoreReader {
    /// Of nodes that are expanded at once.
    private static let batchCount: Int = 1024
    /// A table by id is made unless it would have more places than this for each node.
    private static let sparsenessMaximum: Int = 16

    private let projection: NativeProjection
    private let transaction: Transaction
    private let job: Job

    init(_ projection: NativeProjection, _ transaction: Transaction, _ job: Job) {
        self.projection = projection
        self.transaction = transaction
        self.job = job
    }

    func parts() throws(GraphError) -> [Part] {
        let labelled = try projection.labels.map { label throws(GraphError) in try nodeIDs(withLabel: label.stored) }
        let ids = try union(labelled)
        guard ids.count < NodeIndex.none else {
            throw GraphError(.argumentError, "a graph cannot have \(ids.count) nodes: project fewer labels")
        }
        let nodes = NodeSet(ids: ids, order: try job.buffer(count: ids.count) { NodeIndex($0) })
        let table = try table(of: ids)
        @inline(__always) func index(of id: Int64) -> NodeIndex {
            guard let table else { return nodes.index(of: id) ?? .none }
            let place = Int(id - ids[0])
            return table.indices.contains(place) ? table[place] : .none
        }
        var parts = [Part(.nodes(nodes), named: "", nodeCount: ids.count)]
        var members: [Buffer<NodeIndex>] = []
        for (label, own) in zip(projection.labels, labelled) {
            members.append(try job.buffer(count: own.count) { index(of: own[$0]) })
            parts.append(Part(.label(members[members.count - 1]), named: label.name, nodeCount: ids.count))
        }
        parts += try nodeProperties(of: ids, members)
        for type in projection.types {
            var set = try relationships(type, among: ids, index)
            if type.mergesParallels {
                set = try set.merged(by: type.properties.map(\.aggregation), nodeCount: ids.count, job)
            }
            parts.append(Part(.relationships(set), named: type.name, nodeCount: ids.count))
        }
        return parts
    }

    /// At most so many, without reading them.
    func counts() throws(GraphError) -> (nodes: Int, relationships: Int) {
        var nodeCount = 0
        for label in projection.labels {
            nodeCount += try token(.label, label.stored).map(transaction.nodeCount(label:)) ?? transaction.nodeCount()
        }
        var relationshipCount = 0
        for type in projection.types {
            let token = try token(.relationshipType, type.stored)
            let count = token.map(transaction.relationshipCount(type:)) ?? transaction.relationshipCount()
            relationshipCount += type.orientation == .undirected ? 2 * count : count
        }
        return (min(nodeCount, transaction.nodeCount()), relationshipCount)
    }

    private func token(_ kind: TokenKind, _ name: String?) throws(GraphError) -> TokenID? {
        guard let name else { return nil }
        if let token = transaction.token(kind, name) { return token }
        let noun = kind == .label ? "label" : kind == .relationshipType ? "relationship type" : "property"
        throw GraphError(.argumentError, "Invalid projection: the \(noun) `\(name)` is not found in the database")
    }

    // MARK: Nodes

    /// In rising order.
    private func nodeIDs(withLabel label: String?) throws(GraphError) -> Buffer<Int64> {
        let token = try token(.label, label)
        try job.begin("Reading nodes", stepCount: transaction.estimatedNodeCount)
        var ids = try GrowingBuffer<Int64>(job)
        var batch: ContiguousArray<UInt64> = []
        var cursor: UInt64 = 0
        var hasMore = true
        while hasMore {
            batch.removeAll(keepingCapacity: true)
            hasMore = transaction.scanNodes(label: token, cursor: &cursor, limit: Self.batchCount, into: &batch)
            for id in batch { try ids.append(Int64(id)) }
            try job.step(Self.batchCount)
        }
        return try ids.finished()
    }

    private func union(_ lists: [Buffer<Int64>]) throws(GraphError) -> Buffer<Int64> {
        var union = lists[0]
        for list in lists.dropFirst() {
            var merged = try GrowingBuffer<Int64>(job)
            var place = 0
            for id in list {
                while place < union.count, union[place] <= id {
                    if union[place] < id { try merged.append(union[place]) }
                    place += 1
                }
                try merged.append(id)
            }
            for id in union[place...] { try merged.append(id) }
            union = try merged.finished()
            try job.step(union.count)
        }
        return union
    }

    /// The index of each id, counted from the first; nil where that would mostly be gaps.
    private func table(of ids: Buffer<Int64>) throws(GraphError) -> Buffer<NodeIndex>? {
        guard let first = ids.first, let last = ids.last, last - first < Self.sparsenessMaximum * ids.count else {
            return nil
        }
        let table = try job.buffer(repeating: NodeIndex.none, count: Int(last - first) + 1)
        for (index, id) in ids.enumerated() { table[Int(id - first)] = NodeIndex(index) }
        return table
    }

    private struct Source {
        let label: String
        /// The nodes of the label that are yet to come.
        var members: Slice<Buffer<NodeIndex>>
        let key: TokenID?
        let byDefault: Value
    }

    /// A node has a property as the first of its labels says.
    private func nodeProperties(of ids: Buffer<Int64>, _ members: [Buffer<NodeIndex>]) throws(GraphError) -> [Part] {
        var parts: [Part] = []
        for name in projection.labels.flatMap(\.properties).map(\.name) where !parts.map(\.form.name).has(name) {
            var sources: [Source] = []
            for (label, members) in zip(projection.labels, members) {
                guard let property = label.properties.first(where: { codeUnitsEqual($0.name, name) }) else { continue }
                sources.append(
                    Source(
                        label: label.name, members: members[...], key: try key(of: property),
                        byDefault: property.byDefault))
            }
            let column = try column(named: name, of: ids, &sources)
            parts.append(Part(.nodeProperty(column), named: name, nodeCount: ids.count, labels: sources.map(\.label)))
        }
        return parts
    }

    /// nil for one that the database does not know, but that has a default.
    private func key(of property: NativeProjection.Property) throws(GraphError) -> TokenID? {
        property.byDefault.isNull
            ? try token(.propertyKey, property.key) : transaction.token(.propertyKey, property.key)
    }

    private func column(named name: String, of ids: Buffer<Int64>, _ sources: inout [Source]) throws(GraphError)
        -> NodeColumn
    {
        try job.begin("Reading node properties", stepCount: ids.count)
        let builder = try ColumnBuilder(name, job)
        for node in ids.indices {
            var isSet = false
            for place in sources.indices where sources[place].members.first == NodeIndex(node) {
                sources[place].members.removeFirst()
                if exchange(&isSet, with: true) { continue }
                let stored = sources[place].key.flatMap { transaction.property($0, ofNode: NodeID(UInt64(ids[node]))) }
                try builder.set(stored ?? sources[place].byDefault, of: node)
            }
            try job.step()
        }
        return try builder.finished(nodeCount: ids.count)
    }

    // MARK: Relationships

    /// A property of the relationships of one batch.
    private final class Weights {
        let number: Int
        private let key: TokenID?
        private let byDefault: Value
        private let vector: Vector = Vector()
        private var isRead: Bool = false

        init(number: Int, key: TokenID?, byDefault: Value) {
            self.number = number
            self.key = key
            self.byDefault = byDefault
        }

        func read(_ ids: ContiguousArray<UInt64>, _ transaction: Transaction) {
            isRead = key.map { transaction.read($0, of: ids, areNodes: false, into: vector) } ?? false
        }

        func value(at place: Int, of ids: ContiguousArray<UInt64>, _ transaction: Transaction) -> Value {
            guard let key else { return byDefault }
            let value =
                isRead
                ? vector.value(place) : transaction.property(key, ofRelationship: RelationshipID(ids[place])) ?? .null
            return value.isNull ? byDefault : value
        }
    }

    @inline(__always)
    private func relationships(
        _ type: NativeProjection.RelationshipType, among ids: Buffer<Int64>, _ index: (Int64) -> NodeIndex
    ) throws(GraphError) -> RelationshipSet {
        let types = try token(.relationshipType, type.stored).map { [$0] } ?? []
        let direction: Direction = type.orientation == .reverse ? .incoming : .outgoing
        let builder = try RelationshipSetBuilder(job)
        let allWeights = try type.properties.map { property throws(GraphError) in
            let number = try builder.property(named: property.name)
            if property.key == "*" { return Weights(number: number, key: nil, byDefault: .float(1)) }
            return Weights(number: number, key: try key(of: property), byDefault: property.byDefault)
        }
        try job.begin("Reading relationships", stepCount: ids.count)
        var neighbours: ContiguousArray<UInt64> = []
        var relationships: ContiguousArray<UInt64> = []
        var counts: ContiguousArray<Int> = []
        var source: NodeIndex = 0
        while source < ids.count {
            let batch = ids[Int(source)...].prefix(Self.batchCount).map { UInt64($0) }
            neighbours.removeAll(keepingCapacity: true)
            relationships.removeAll(keepingCapacity: true)
            counts.removeAll(keepingCapacity: true)
            transaction.expand(
                batch[...], direction, types: types, limit: 64 * Self.batchCount, neighbours: &neighbours,
                relationships: &relationships, counts: &counts)
            invariant(!counts.isEmpty, "no node of a batch is expanded")
            for weights in allWeights { weights.read(relationships, transaction) }
            var start = 0
            for count in counts {
                for place in start..<start + count {
                    let target = index(Int64(neighbours[place]))
                    guard target != .none else {
                        try refuseIfValidating(ids[source], neighbours[place])
                        continue
                    }
                    try builder.add(from: source, to: target)
                    for weights in allWeights {
                        try builder.set(
                            weights.value(at: place, of: relationships, transaction), ofProperty: weights.number)
                    }
                }
                start += count
                source += 1
            }
            try job.step(counts.count)
        }
        return try builder.finished(isUndirected: type.orientation == .undirected)
    }

    private func refuseIfValidating(_ node: Int64, _ neighbour: UInt64) throws(GraphError) {
        guard projection.validatesRelationships else { return }
        throw GraphError(
            .argumentError,
            "the node \(node) has a relationship with the node \(neighbour), which is not projected: add its label, or turn validateRelationships off"
        )
    }
}
