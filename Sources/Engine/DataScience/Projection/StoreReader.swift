internal import GraphAlgorithms
internal import GraphModel
internal import Storage

/// Makes the parts of a native projection. It reads through a transaction, so it sees what the user may see.
struct StoreReader {
    /// Of nodes that are read at once.
    private static let batchCount: Int = 1024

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
        let indexes = try NodeIndexes(nodes, job)
        var parts = [Part(.nodes(nodes), named: "", nodeCount: ids.count)]
        var members: [Buffer<NodeIndex>] = []
        for (label, own) in zip(projection.labels, labelled) {
            members.append(try job.buffer(count: own.count) { indexes[own[$0]] })
            parts.append(Part(.label(members[members.count - 1]), named: label.name, nodeCount: ids.count))
        }
        parts += try nodeProperties(of: ids, members)
        for type in projection.types {
            var set = try relationships(type, among: indexes)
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
                if let stored {
                    try builder.set(stored, of: node)
                } else {
                    try builder.setDefault(sources[place].byDefault, of: node)
                }
            }
            try job.step()
        }
        return try builder.finished(nodeCount: ids.count)
    }

    // MARK: Relationships

    private func relationships(_ type: NativeProjection.RelationshipType, among nodes: NodeIndexes) throws(GraphError)
        -> RelationshipSet
    {
        let token = try token(.relationshipType, type.stored)
        let weights = try type.properties.enumerated().map { number, property throws(GraphError) in
            try GraphManifest.requireRoom(forName: property.name, after: number)
            let isCount = property.key == "*"
            // COUNT passes over a relationship without the property, whatever the default is.
            let byDefault = property.aggregation == .count ? .null : property.byDefault
            return try WeightReader(
                name: property.name, key: isCount ? nil : try key(of: property),
                byDefault: isCount ? .float(1) : byDefault, job)
        }
        let reader = RowReader(
            type: token, isIncoming: type.orientation == .reverse, validates: projection.validatesRelationships,
            weights: weights, nodes: nodes, transaction: transaction, job: job)
        return RelationshipSet(
            ends: .rows(try reader.rows()),
            properties: try weights.map { one throws(GraphError) in try one.finished() },
            isUndirected: type.orientation == .undirected)
    }
}
