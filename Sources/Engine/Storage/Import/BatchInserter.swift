internal import FileSystem
public import GraphModel

/// Builds a new store without transactions, on one thread. Nodes and relationships may come in any order.
///
/// ```swift
/// try BatchInserter.run(into: "people.db") { batch in
///     let ada = try batch.createNode(labels: ["Person"], properties: ["name": "Ada"])
///     let charles = try batch.createNode(labels: ["Person"], properties: ["name": "Charles"])
///     try batch.createRelationship("KNOWS", from: ada, to: charles)
/// }
/// ```
public final class BatchInserter {
    private let importer: BulkImporter
    private var nodes: NodeFeed
    private var relationships: RelationshipQueue
    private var (nodeCount, relationshipCount): (UInt64, UInt64) = (0, 0)
    private let indexes: BatchIndexes
    private var labels: [TokenID] = []
    private var properties: [Property] = []
    /// The first names by their bit patterns, which spares hashing literals. `cachedNames` keeps their addresses in use.
    private var tokenCache: [(kind: TokenKind, bits: (UInt, UInt), token: TokenID)] = []
    private var cachedNames: [String] = []
    /// Set after a failed write, which may have left half a record, and at the end.
    private var failure: GraphError?

    private init(_ work: String, _ options: BulkImporter.Options) {
        importer = BulkImporter(into: work + "/store", options: options)
        nodes = NodeFeed(importer, ids: nil)
        relationships = RelationshipQueue(
            spoolPath: work + "/relationships", byteCountMaximum: options.heldByteCountMaximum / 2)
        indexes = BatchIndexes(spoolPath: work + "/entries")
    }

    /// Builds a store in an empty or missing directory. If `body` throws, the directory is left empty.
    ///
    /// - Parameter options: only the memory limit applies.
    @discardableResult
    public static func run(
        into directory: String, options: BulkImporter.Options = .init(), _ body: (BatchInserter) throws -> Void
    ) throws -> BulkImporter.Statistics {
        var thrown: (any Error)?
        do {
            return try StagingDirectory.build(directory) { work throws(GraphError) in
                let batch = BatchInserter(work, options)
                defer {
                    batch.failure = GraphError(
                        .transactionClosed, "the batch has ended: use it only inside its closure")
                }
                let statistics = try batch.importer.run(keepingIDs: true) { _ throws(GraphError) in
                    do { try body(batch) } catch {
                        (thrown, batch.failure) = (error, GraphError(.transactionFailed, "\(error)"))
                    }
                    if let failure = batch.failure { throw failure }
                } relationships: { feed throws(GraphError) in
                    try batch.relationships.drain(into: &feed)
                }
                try batch.indexes.build(in: work + "/store")
                return statistics
            }
        } catch { throw thrown ?? error }
    }

    /// Creates a node. Ids count from 0. Properties that are null are left out.
    @discardableResult
    public func createNode(labels: [String] = [], properties: KeyValuePairs<String, Value> = [:]) throws(GraphError)
        -> NodeID
    {
        try createNode(labels: labels, entries: properties)
    }

    /// The same with properties from a dictionary or an array.
    @discardableResult
    public func createNode(labels names: [String] = [], entries: some Sequence<(key: String, value: Value)>)
        throws(GraphError) -> NodeID
    {
        try take(entries)
        labels.removeAll(keepingCapacity: true)
        for name in names { labels.append(try token(.label, name)) }
        try writing { () throws(GraphError) in try nodes.add(nodeCount, labels: labels, &properties) }
        nodeCount += 1
        return NodeID(nodeCount - 1)
    }

    /// Creates a relationship between two nodes of this batch.
    @discardableResult
    public func createRelationship(
        _ type: String, from start: NodeID, to end: NodeID, properties: KeyValuePairs<String, Value> = [:]
    ) throws(GraphError) -> RelationshipID {
        try createRelationship(type, from: start, to: end, entries: properties)
    }

    /// The same with properties from a dictionary or an array.
    @discardableResult
    public func createRelationship(
        _ type: String, from start: NodeID, to end: NodeID, entries: some Sequence<(key: String, value: Value)>
    ) throws(GraphError) -> RelationshipID {
        try require(.node(start))
        try require(.node(end))
        try take(entries)
        let type = try token(.relationshipType, type)
        try writing { () throws(GraphError) in
            try relationships.append(type, UInt32(start.rawValue), UInt32(end.rawValue), &properties)
        }
        relationshipCount += 1
        return RelationshipID(relationshipCount - 1)
    }

    /// Creates a named index, with the settings of `createNodeIndex`.
    ///
    /// - Parameter cachedKeys: the keys that ``BatchIndex/get(_:_:)`` can look up. Their entries stay in memory.
    public func createIndex(
        _ name: String, of kind: SchemaRule.EntityKind = .node, _ configuration: [String: String] = [:],
        cachedKeys: [String] = []
    ) throws(GraphError) -> BatchIndex {
        BatchIndex(batch: self, indexes: indexes, number: try indexes.create(name, kind, configuration, cachedKeys))
    }

    /// Switches the automatic index on for these properties, and fills it with all entities of the batch.
    public func autoIndex(_ keys: [String], of kind: SchemaRule.EntityKind = .node) {
        indexes.automaticKeys[kind, default: []] += keys
    }

    func require(_ entity: EntityID) throws(GraphError) {
        if entity.number < (entity.kind == .node ? nodeCount : relationshipCount) { return }
        throw GraphError(.entityNotFound, "\(entity) is not in this batch: create it first")
    }

    func writing(_ body: () throws(GraphError) -> Void) throws(GraphError) {
        if let failure { throw failure }
        do { try body() } catch {
            failure = error
            throw error
        }
    }

    private func take(_ entries: some Sequence<(key: String, value: Value)>) throws(GraphError) {
        if !properties.isEmpty { properties.removeAll(keepingCapacity: true) }
        for (key, value) in entries where !value.isNull {
            let value = try Transaction.storable(value, key)
            properties.append(Property(key: try token(.propertyKey, key), value: value))
        }
    }

    private func token(_ kind: TokenKind, _ name: String) throws(GraphError) -> TokenID {
        let bits = unsafeBitCast(name, to: (UInt, UInt).self)
        for index in tokenCache.indices where tokenCache[index].bits == bits && tokenCache[index].kind == kind {
            return tokenCache[index].token
        }
        if name.isEmpty { throw GraphError(.argumentError, "a label or relationship type cannot be empty") }
        let token = importer.token(kind, name)
        if tokenCache.count < 32 {
            tokenCache.append((kind, bits, token))
            cachedNames.append(name)
        }
        return token
    }
}
