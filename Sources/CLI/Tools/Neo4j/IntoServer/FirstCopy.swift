internal import FileSystem
internal import GraphModel
internal import Neo4jStore
internal import Storage

/// Brings a whole graph into a database, in batches. What an interrupted copy has left is deleted first.
///
/// Meanwhile the position of the migration is a random name. So a second copy takes over, and the first one notices it.
struct FirstCopy {
    private let link: MigrationLink
    private let copying: Migration

    /// Fences the database, and empties it. Throws if it has anything that no migration has brought.
    init(into link: MigrationLink, source: String) throws(GraphError) {
        self.link = link
        var copying = Migration(.copying, source: source)
        copying.position = "copy " + String(UInt64.random(in: .min ... .max), radix: 36)
        self.copying = copying
        let hasRemains = link.state?.isUnderWay ?? false
        // A follower may be moving on.
        while try !link.send([MigrationBatch()], leaving: copying) {
            guard link.state?.phase == .following, link.state?.source == source else { throw Self.takenOver }
        }
        guard hasRemains else { return }
        var clearing = MigrationBatch()
        clearing.append(.clearPart)
        repeat { try send(clearing) } while try link.counts() != EntityCounts()
    }

    /// Returns what was copied.
    ///
    /// - Parameter mark: where the log of the source goes on; nil where it is not followed.
    func run(_ graph: some WholeGraph, upTo mark: LogMark?) throws(GraphError) -> (EntityCounts, [SchemaEntry]) {
        let counts = try graph.readBatches(send)
        let schema = try graph.readSchema()
        var complete = copying
        complete.phase = .following
        if let mark { complete.move(to: mark) }
        guard try link.send([MigrationBatch(creating: schema)], leaving: complete) else { throw Self.takenOver }
        return (counts, schema)
    }

    private func send(_ batch: MigrationBatch) throws(GraphError) {
        guard try link.send([batch], leaving: copying) else { throw Self.takenOver }
    }

    static let takenOver: GraphError = GraphError(
        .general, "another import has taken the database over, or its migration was abandoned: this one ends")
}

extension Migration {
    mutating func move(to mark: LogMark) {
        position = mark.text
        sourceTransactionID = mark.transactionID
        sourceTime = mark.time
    }
}
