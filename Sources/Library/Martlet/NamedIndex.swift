/// A named index of nodes, as a transaction sees it. It finds nodes by the pairs of key and value that were added for
/// them. These need not be properties of the nodes. The first addition creates the index. See
/// ``Transaction/nodeIndex(_:)``.
///
/// ```swift
/// try db.write { tx in
///     let actors = tx.nodeIndex("actors")
///     let neo = try tx.createNode("Actor", properties: ["name": "Keanu Reeves"])
///     try actors.add(neo, key: "name", value: "Keanu Reeves")
/// }
/// try db.read { tx in print(try tx.nodeIndex("actors").query("name:*ee*").count) }
/// ```
public struct NodeIndex {
    public let name: String
    let transaction: Transaction

    /// Whether the index exists.
    public var exists: Bool { transaction.manualIndex(.node, named: name) != nil }

    /// Adds a pair for a node. The value is indexed by its text. If `isNumeric`, it must be a number, and is found by
    /// ranges.
    public func add(_ node: Node, key: String, value: Value, isNumeric: Bool = false) throws(GraphError) {
        let indexed = isNumeric ? try IndexedValue(numeric: value) : IndexedValue(value)
        try transaction.add(.node(node.id), toIndex: name, key: key, value: indexed)
    }

    /// Removes a pair of a node, or all its pairs with a key, or all its pairs.
    public func remove(_ node: Node, key: String? = nil, value: Value? = nil) throws(GraphError) {
        try transaction.remove(.node(node.id), fromIndex: name, key: key, value: value.map { IndexedValue($0) })
    }

    /// The nodes for which exactly this pair was added. Throws `.schemaRuleNotFound` when the index does not exist.
    public func get(_ key: String, _ value: Value) throws(GraphError) -> [Node] {
        var ids: ContiguousArray<UInt64> = []
        try transaction.lookUp(.node, inIndex: name, key: key, value: IndexedValue(value), into: &ids)
        return ids.map { Node(id: NodeID($0), transaction: transaction) }
    }

    /// The nodes that a query in Lucene's syntax finds. They are sorted by id, or as `order` says.
    ///
    /// - Parameter key: the key for terms that name none.
    public func query(
        _ text: String, key: String? = nil, sortedBy order: [IndexSorting] = []
    ) throws(GraphError) -> [Node] {
        try query(try IndexQuery.parse(text, key: key), sortedBy: order)
    }

    public func query(_ query: IndexQuery, sortedBy order: [IndexSorting] = []) throws(GraphError) -> [Node] {
        var hits = try transaction.query(.node, index: name, query)
        if !order.isEmpty { hits = try transaction.sorted(hits, .node, inIndex: name, by: order) }
        return hits.map { Node(id: NodeID($0.id), transaction: transaction) }
    }

    /// Adds a pair for a node, unless a node already has it. Returns that node; nil when the pair was added. If several
    /// transactions do this at the same time, on any members of a cluster, only one of them adds the pair.
    public func putIfAbsent(_ node: Node, key: String, value: Value) throws(GraphError) -> Node? {
        let found = try transaction.putIfAbsent(.node(node.id), toIndex: name, key: key, value: IndexedValue(value))
        if case .node(let id)? = found { return Node(id: id, transaction: transaction) }
        return nil
    }

    /// The node that has a pair. If there is none, a new node is created and gets the pair.
    ///
    /// - Parameter initialize: called once with a new node.
    public func getOrCreate(
        key: String, value: Value, _ initialize: (Node) throws(GraphError) -> Void = { _ in }
    ) throws(GraphError) -> Node {
        let (entity, _) = try transaction.getOrCreate(.node, inIndex: name, key: key, value: IndexedValue(value)) {
            transaction throws(GraphError) in
            let node = Node(id: try transaction.createNode(), transaction: transaction)
            try initialize(node)
            return .node(node.id)
        }
        guard case .node(let id) = entity else {
            throw GraphError(.general, "index `\(name)` gave \(entity) for a node")
        }
        return Node(id: id, transaction: transaction)
    }

    /// Drops the index with all its contents.
    public func delete() throws(GraphError) { try transaction.dropManualIndex(.node, named: name) }
}

/// A named index of relationships. It works like ``NodeIndex``, and can also look for relationships between certain
/// nodes.
public struct RelationshipIndex {
    public let name: String
    let transaction: Transaction

    /// Whether the index exists.
    public var exists: Bool { transaction.manualIndex(.relationship, named: name) != nil }

    /// Adds a pair for a relationship. The value is indexed by its text. If `isNumeric`, it must be a number, and is
    /// found by ranges.
    public func add(_ relationship: Relationship, key: String, value: Value, isNumeric: Bool = false) throws(GraphError)
    {
        let indexed = isNumeric ? try IndexedValue(numeric: value) : IndexedValue(value)
        try transaction.add(.relationship(relationship.id), toIndex: name, key: key, value: indexed)
    }

    /// Removes a pair of a relationship, or all its pairs with a key, or all its pairs.
    public func remove(_ relationship: Relationship, key: String? = nil, value: Value? = nil) throws(GraphError) {
        try transaction.remove(
            .relationship(relationship.id), fromIndex: name, key: key, value: value.map { IndexedValue($0) })
    }

    /// The relationships for which exactly this pair was added. `start` and `end` restrict them to those that begin or
    /// end there.
    public func get(
        _ key: String, _ value: Value, from start: Node? = nil, to end: Node? = nil
    ) throws(GraphError) -> [Relationship] {
        var ids: ContiguousArray<UInt64> = []
        try transaction.lookUp(
            .relationship, inIndex: name, key: key, value: IndexedValue(value),
            ends: RelationshipEnds(start: start?.id, end: end?.id), into: &ids)
        return ids.map { Relationship(id: RelationshipID($0), transaction: transaction) }
    }

    /// The relationships that a query in Lucene's syntax finds. They are sorted by id, or as `order` says.
    public func query(
        _ text: String, key: String? = nil, from start: Node? = nil, to end: Node? = nil,
        sortedBy order: [IndexSorting] = []
    ) throws(GraphError) -> [Relationship] {
        var hits = try transaction.query(
            .relationship, index: name, try IndexQuery.parse(text, key: key),
            ends: RelationshipEnds(start: start?.id, end: end?.id))
        if !order.isEmpty { hits = try transaction.sorted(hits, .relationship, inIndex: name, by: order) }
        return hits.map { Relationship(id: RelationshipID($0.id), transaction: transaction) }
    }

    /// Drops the index with all its contents.
    public func delete() throws(GraphError) { try transaction.dropManualIndex(.relationship, named: name) }
}

extension Transaction {
    /// The index of nodes with this name. It need not exist yet. The automatic index is called `node_auto_index`.
    public func nodeIndex(_ name: String) -> NodeIndex { NodeIndex(name: name, transaction: self) }

    /// The index of relationships with this name. It need not exist yet.
    public func relationshipIndex(_ name: String) -> RelationshipIndex {
        RelationshipIndex(name: name, transaction: self)
    }

    /// Creates an index of nodes with its own settings: `type` (`exact` or `fulltext`), `to_lower_case` and `analyzer`.
    /// Returns the existing index if it has the same settings.
    @discardableResult
    public func createNodeIndex(_ name: String, _ configuration: [String: String] = [:]) throws(GraphError) -> NodeIndex
    {
        try createManualIndex(.node, named: name, configuration: configuration)
        return nodeIndex(name)
    }

    /// The same for relationships.
    @discardableResult
    public func createRelationshipIndex(
        _ name: String, _ configuration: [String: String] = [:]
    ) throws(GraphError) -> RelationshipIndex {
        try createManualIndex(.relationship, named: name, configuration: configuration)
        return relationshipIndex(name)
    }
}
