package import Cypher
package import Security
package import GraphModel
package import Storage
package import Traversal

/// What a procedure or function can do within the statement that calls it. It has that statement's privileges, time limit and
/// memory budget.
package protocol ProcedureContext: Interruptible {
    /// For reading. Changes go through the methods here, which count them.
    var transaction: Transaction { get }
    /// The changes of the statement so far, by Neo4j's names such as `nodesCreated`.
    var changeCounts: [(name: String, count: Int)] { get }
    /// Holds one traversal to the statement's limits.
    var traversalControl: TraversalControl { get }
    /// `martlet.compatibility=neo4j`: whether to do as Neo4j where a release has documented something else.
    var answersAsNeo4j: Bool { get }

    /// Counts steps of a loop, and now and then checks whether the statement must end.
    func step(_ count: Int) throws(GraphError)
    func sleep(milliseconds: Int) throws(GraphError)
    /// Throws `.forbidden` unless the client has the privilege.
    func require(_ privilege: Privilege) throws(GraphError)

    /// Sends the client a notification with the statement's result. The same text is sent once.
    func warn(_ description: String)

    /// Charges memory to the statement, until it is released or the statement ends.
    func hold(_ byteCount: Int) throws(GraphError)
    func release(_ byteCount: Int)
    /// Throws unless a value of this size may be made.
    func requireRoom(forValueOf byteCount: Int) throws(GraphError)
    /// Throws unless the server has so much memory for work that the caller is about to do.
    func reserve(scratchByteCount: Int) throws(GraphError)

    /// Charges stored values that were just read. They count as kept until the call ends, hands on a row, or releases them.
    func chargeRead(_ byteCount: Int) throws(GraphError)
    /// Says that nothing is kept of what was read so far, or that it is charged in another way.
    func releaseReads()

    /// Null removes the property.
    func set(_ key: String, _ value: Value, of entity: Value) throws(GraphError)
    func change(_ labels: [String], _ isRemoval: Bool, of entity: Value) throws(GraphError)
    func createNode(labels: [String], properties: [MapEntry]) throws(GraphError) -> NodeID

    /// Runs a statement in ``transaction``, and hands over each row.
    func run(
        _ statement: ComposedStatement, _ parameters: [String: Value], mayWrite: Bool,
        take: (MapValue) throws(GraphError) -> Void)
        throws(GraphError)
    /// Runs `body`, and ends the statements in it when the time is up. Returns whether it came to its end before.
    func finishes(withinMilliseconds milliseconds: Int, _ body: () throws(GraphError) -> Void) throws(GraphError)
        -> Bool
    /// The names of a statement's columns. It is not run.
    func columns(of statement: ComposedStatement) throws(GraphError) -> [String]
    /// Runs `body` in a transaction of its own; after a conflict it runs again. Where the statement has a write transaction,
    /// `body` runs in that one, and its error is thrown because its changes cannot be undone alone.
    ///
    /// - Returns: the error for which the batch was rolled back; nil when it was not.
    func commitBatch(_ body: (any ProcedureContext) throws(GraphError) -> Void) throws(GraphError) -> GraphError?

    /// Opens a file or URL that LOAD CSV may read.
    func open(_ address: String) throws(GraphError) -> DocumentBytes
}

package typealias MapEntry = (key: String, value: Value)

extension ProcedureContext {
    /// Runs a statement that a user has written, or a constant one.
    package func run(
        _ text: String, _ parameters: [String: Value], mayWrite: Bool, take: (MapValue) throws(GraphError) -> Void
    ) throws(GraphError) {
        try run(.written(text), parameters, mayWrite: mayWrite, take: take)
    }

    /// Runs a statement that only reads, until `take` returns false.
    package func read(
        _ statement: ComposedStatement, _ parameters: [String: Value], take: (MapValue) throws(GraphError) -> Bool
    ) throws(GraphError) {
        var wantsMore = true
        do throws(GraphError) {
            try run(statement, parameters, mayWrite: false) { row throws(GraphError) in
                wantsMore = try take(row)
                // Only an error ends a statement from outside.
                guard wantsMore else { throw GraphError(.executionLimit, "no more rows are wanted") }
            }
        } catch {
            if wantsMore { throw error }
        }
    }

    /// The first column of a statement.
    @discardableResult
    package func values(of statement: ComposedStatement, _ parameters: [String: Value] = [:], mayWrite: Bool = true)
        throws(GraphError) -> [Value]
    {
        var values: [Value] = []
        var byteCount = 0
        defer { release(byteCount) }
        try run(statement, parameters, mayWrite: mayWrite) { row throws(GraphError) in
            byteCount += row.byteCount
            try hold(row.byteCount)
            values += row.entries.prefix(1).map(\.value)
        }
        return values
    }

    /// The labels or types that are in use, in the order of their creation.
    package func counts(_ kind: TokenKind) -> [(name: String, count: Int)] {
        transaction.names(kind).compactMap { transaction.token(kind, $0) }.sorted().map {
            (
                name: transaction.name(kind, $0),
                count: kind == .label ? transaction.nodeCount(label: $0) : transaction.relationshipCount(type: $0)
            )
        }.filter { $0.count > 0 }
    }

    package func forEachNode(label: TokenID? = nil, _ body: (NodeID) throws(GraphError) -> Void) throws(GraphError) {
        try scan({ transaction.scanNodes(label: label, cursor: &$0, limit: 1024, into: &$1) }) {
            id throws(GraphError) in try body(NodeID(id))
        }
    }

    package func forEachRelationship(_ body: (RelationshipID, RelationshipRecord) -> Void) throws(GraphError) {
        try scan({ transaction.scanRelationships(type: nil, cursor: &$0, limit: 1024, into: &$1) }) { id in
            if let record = transaction.relationship(RelationshipID(id)) { body(record.id, record) }
        }
    }

    private func scan(
        _ next: (inout UInt64, inout ContiguousArray<UInt64>) -> Bool, _ body: (UInt64) throws(GraphError) -> Void
    )
        throws(GraphError)
    {
        var (cursor, ids, hasMore) = (UInt64(0), ContiguousArray<UInt64>(), true)
        while hasMore {
            try check()
            ids.removeAll(keepingCapacity: true)
            hasMore = next(&cursor, &ids)
            for id in ids { try body(id) }
        }
    }
}
