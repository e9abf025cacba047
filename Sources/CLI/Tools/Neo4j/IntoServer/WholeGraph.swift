internal import GraphModel
internal import Neo4jStore
internal import Storage

/// A database of Neo4j as the changes that would create it. Each function may be called once.
protocol WholeGraph {
    /// All nodes, and then all relationships.
    func readEntities(_ take: (MigrationChange) throws(GraphError) -> Void) throws(GraphError)
    func readSchema() throws(GraphError) -> [SchemaEntry]
}

extension WholeGraph {
    private static var batchByteCount: Int { 2 << 20 }
    private static var batchChangeCount: Int { 20_000 }

    /// Hands out the entities in batches, and counts them.
    func readBatches(_ take: (MigrationBatch) throws(GraphError) -> Void) throws(GraphError) -> EntityCounts {
        var counts = EntityCounts()
        var batch = MigrationBatch()
        try readEntities { change throws(GraphError) in
            if case .createNode = change { counts.nodes += 1 } else { counts.relationships += 1 }
            batch.append(change)
            guard batch.byteCount >= Self.batchByteCount || batch.changeCount >= Self.batchChangeCount else { return }
            try take(exchange(&batch, with: MigrationBatch()))
        }
        if batch.changeCount > 0 { try take(batch) }
        return counts
    }
}

/// The one in Neo4j's files.
struct StoredGraph: WholeGraph {
    let store: Neo4jStore
    /// What the progress says before `nodes` and `relationships`.
    let verb: String
    let progress: ProgressDisplay

    private static let entitiesPerUpdate: Int = 1 << 14

    func readEntities(_ take: (MigrationChange) throws(GraphError) -> Void) throws(GraphError) {
        let names = store.names
        var count = 0
        func note(_ id: UInt64, of limit: UInt64, _ kind: StaticString) {
            if count % Self.entitiesPerUpdate == 0 {
                progress.update(stage: "\(verb) \(kind)", part: Double(id) / Double(limit), rowCount: count)
            }
            count += 1
        }
        try store.readNodes { node throws(GraphError) in
            note(node.id, of: store.idLimits.nodes, "nodes")
            try take(MigrationChange(creatingNode: node, names))
        }
        count = 0
        try store.readRelationships { relationship throws(GraphError) in
            note(relationship.id, of: store.idLimits.relationships, "relationships")
            try take(MigrationChange(creatingRelationship: relationship, names))
        }
    }

    func readSchema() throws(GraphError) -> [SchemaEntry] { try store.readSchema() }
}
