internal import Cypher
internal import GraphModel
internal import ProcedureAPI
internal import Storage

/// The nodes and relationships of an export, each once.
///
/// The whole database is read anew for each pass, a run of entities at a time, so it may be larger than the memory.
struct ExportedGraph {
    private enum Extent {
        case database
        case listed(nodes: [NodeID], relationships: [RelationshipRecord])
    }

    let transaction: Transaction
    /// What the column `source` says.
    let source: String
    private let extent: Extent
    private let context: any ProcedureContext

    private static let runLength = 65_536

    init(databaseOf context: any ProcedureContext) {
        transaction = context.transaction
        source = "database: nodes(\(transaction.nodeCount())), rels(\(transaction.relationshipCount()))"
        extent = .database
        self.context = context
    }

    /// - Parameter origin: the first word of ``source``.
    init(_ origin: String, nodes: [NodeID], relationships: [RelationshipID], _ context: any ProcedureContext) {
        let records = relationships.compactMap { context.transaction.relationship($0) }
        transaction = context.transaction
        source = "\(origin): nodes(\(nodes.count)), rels(\(records.count))"
        extent = .listed(nodes: nodes, relationships: records)
        self.context = context
    }

    /// What a statement returns, in the order of the ids.
    init(resultOf statement: String, _ parameters: [String: Value], _ context: any ProcedureContext) throws(GraphError)
    {
        var found = EntitySet(searchesMaps: false)
        var heldByteCount = 0
        defer { context.release(heldByteCount) }
        try context.run(statement, parameters, mayWrite: true) { row throws(GraphError) in
            for (_, value) in row.entries { found.add(value) }
            try context.hold(found.byteCount - exchange(&heldByteCount, with: found.byteCount))
        }
        self.init("statement", nodes: found.nodes.sorted(), relationships: found.relationships.sorted(), context)
    }

    /// Listed nodes are a single run.
    func forEachRun(ofNodes body: ([NodeID]) throws(GraphError) -> Void) throws(GraphError) {
        if case .listed(let nodes, _) = extent { return try body(nodes) }
        try scan({ transaction.scanNodes(label: nil, cursor: &$0, limit: Self.runLength, into: &$1) }) {
            ids throws(GraphError) in
            try body(ids.map { NodeID($0) })
        }
    }

    func forEachRun(ofRelationships body: ([RelationshipRecord]) throws(GraphError) -> Void) throws(GraphError) {
        if case .listed(_, let relationships) = extent { return try body(relationships) }
        try scan({ transaction.scanRelationships(type: nil, cursor: &$0, limit: Self.runLength, into: &$1) }) {
            ids throws(GraphError) in
            try body(ids.compactMap { transaction.relationship(RelationshipID($0)) })
        }
    }

    func forEachNode(_ body: (NodeID) throws(GraphError) -> Void) throws(GraphError) {
        try forEachRun(ofNodes: { nodes throws(GraphError) in
            for node in nodes {
                try context.step(1)
                try body(node)
                context.releaseReads()
            }
        })
    }

    func forEachRelationship(_ body: (RelationshipRecord) throws(GraphError) -> Void) throws(GraphError) {
        try forEachRun(ofRelationships: { relationships throws(GraphError) in
            for relationship in relationships {
                try context.step(1)
                try body(relationship)
                context.releaseReads()
            }
        })
    }

    /// Whether an index or constraint belongs to the export.
    func includes(_ rule: SchemaRule) -> Bool {
        guard case .listed(let nodes, let relationships) = extent else { return true }
        return rule.entity == .node
            ? nodes.contains { transaction.hasLabel(rule.token, $0) } : relationships.contains { $0.type == rule.token }
    }

    /// In alphabetical order.
    func labels(of node: NodeID) -> [String] { context.labels(of: node).sorted { codeUnitOrder($0, $1) < 0 } }

    func properties(of node: NodeID) throws(GraphError) -> [MapEntry] { try context.properties(of: .node(node)) }

    func properties(of relationship: RelationshipRecord) throws(GraphError) -> [MapEntry] {
        try context.properties(of: .relationship(relationship.id))
    }

    func property(_ key: String, of node: NodeID) -> MapEntry? {
        transaction.token(.propertyKey, key).flatMap { transaction.property($0, ofNode: node) }.map { (key, $0) }
    }

    func type(of relationship: RelationshipRecord) -> String { context.type(of: relationship) }

    private func scan(
        _ next: (_ cursor: inout UInt64, _ ids: inout ContiguousArray<UInt64>) -> Bool,
        _ body: (ContiguousArray<UInt64>) throws(GraphError) -> Void
    ) throws(GraphError) {
        var cursor: UInt64 = 0
        var hasMore = true
        while hasMore {
            try context.check()
            var ids = ContiguousArray<UInt64>()
            hasMore = next(&cursor, &ids)
            try body(ids)
        }
    }
}
