package import GraphModel

/// Writes a batch of entities from vectors, one for each property. Names, ids and locks are taken for the whole batch, and
/// values go straight into the bytes of the commands.
///
/// The write set is the one that the same calls of ``Transaction`` would make row by row. Where a lock is contended or an
/// entity is missing, those calls wait or throw.
package struct ColumnWriter {
    package typealias Column = (key: String, values: Vector)

    /// A column as the loops read it.
    private struct Source {
        let key: TokenID
        let cells: Vector.Cells
        let kind: Vector.Kind

        @inline(__always)
        func property(_ row: Int) -> PackedProperty { PackedProperty(key: key, cells, kind, row: row) }

        /// See ``Value/heapByteCount``.
        @inline(__always)
        func heapByteCount(_ row: Int) -> Int { kind == .text ? CountedSize.text(byteCount: cells.lengths[row]) : 0 }
    }

    /// An entity, with the place of its draft.
    private struct Target {
        let id: UInt64
        let isNode: Bool
        let place: Int
    }

    private let transaction: Transaction
    private let writes: Writes
    private let columns: [Column]
    /// What the transaction has not counted yet.
    private var uncountedByteCount = 0
    /// How many properties have got values.
    package private(set) var valueCount = 0

    private static var uncountedByteCountMaximum: Int { 16 << 10 }

    /// nil when the rows have to be written one by one.
    ///
    /// - Parameter columns: their keys are distinct.
    package init?(_ transaction: Transaction, _ columns: [Column]) {
        guard let writes = transaction.writes, !transaction.followsProperties, !transaction.isFiltered else {
            return nil
        }
        for (key, values) in columns {
            let cells = values.cells
            let isTooLong =
                values.kind == .text && cells.rows.contains { cells.lengths[$0] >= PackedProperty.byteCountLimit }
            if key.isEmpty || isTooLong { return nil }
        }
        self.transaction = transaction
        self.writes = writes
        self.columns = columns
    }

    // MARK: Creating

    /// Creates a node for each of some rows, and appends their ids. Null is left out.
    package mutating func createNodes(labels names: [String], rows: [Int], into ids: inout ContiguousArray<UInt64>)
        throws(GraphError)
    {
        if rows.isEmpty { return }
        try transaction.requireWritable()
        let labels = try transaction.distinctNumbers(.label, names)
        let size = (
            plain: Command.plainNodeByteCount(labelCount: labels.count),
            counted: CountedSize.node(labelCount: labels.count)
        )
        try create(.node, rows, size, into: &ids) { writer, id, _ in writer.write(newNode: id, labels: labels) }
    }

    /// The same for relationships. Their nodes are columns too.
    package mutating func createRelationships(
        type name: String, starts: ContiguousArray<UInt64>, ends: ContiguousArray<UInt64>, rows: [Int],
        into ids: inout ContiguousArray<UInt64>
    ) throws(GraphError) {
        if rows.isEmpty { return }
        try transaction.requireWritable()
        var nodes: ContiguousArray<UInt64> = []
        nodes.reserveCapacity(2 * rows.count)
        for row in rows {
            nodes.append(starts[row])
            nodes.append(ends[row])
        }
        if !lockAtOnce(nodes: nodes, .attaching) {
            for node in nodes { try transaction.requireAttachable(NodeID(node)) }
        }
        let type = try transaction.number(.relationshipType, name)
        transaction.hasOwnAdjacency = true
        let size = (plain: Command.plainRelationshipByteCount, counted: CountedSize.relationship)
        try create(.relationship, rows, size, into: &ids) { writer, id, row in
            writer.write(newRelationship: id, type: type, start: starts[row], end: ends[row])
        }
    }

    /// - Parameter size: of a command without its properties.
    @inline(__always)
    private mutating func create(
        _ kind: SchemaRule.EntityKind, _ rows: [Int], _ size: (plain: Int, counted: Int),
        into ids: inout ContiguousArray<UInt64>,
        writeHead: (inout PlainWriter, _ id: UInt64, _ row: Int) -> Void
    ) throws(GraphError) {
        let sources = try sources(for: rows).sorted { $0.key < $1.key }
        let writes = writes
        var next = 0
        while next < rows.count {
            let block = try transaction.takeIDs(kind, atMost: rows.count - next)
            for id in block {
                let row = rows[next]
                var rowSize = size
                var propertyCount = 0
                for source in sources where !source.cells.isNull[row] {
                    rowSize.plain += Command.plainByteCount(of: source.property(row))
                    rowSize.counted += CountedSize.property + source.heapByteCount(row)
                    propertyCount += 1
                }
                try count(rowSize.counted)
                let command = writes.commands.append(plainByteCount: rowSize.plain) { writer in
                    writeHead(&writer, id, row)
                    writer.write(UInt32(propertyCount))
                    for source in sources where !source.cells.isNull[row] {
                        writer.write(source.key, content: source.property(row).content)
                    }
                }
                if let command { writes.noteCreationInBulk(command) }
                valueCount += propertyCount
                next += 1
            }
            ids.append(contentsOf: block)
        }
        try countRest()
    }

    // MARK: Assigning

    /// Gives the entity of each row its values, of which none may be null.
    package mutating func assign(to ids: ContiguousArray<UInt64>, areNodes: Bool) throws(GraphError) {
        try transaction.requireWritable()
        let sources = try sources(for: ids.indices)
        let areLocked = areNodes && lockAtOnce(nodes: ids, .exclusive)
        let writes = writes
        let view = transaction.view
        for (row, id) in ids.enumerated() {
            let place =
                if areLocked {
                    writes.nodes.place(of: id)
                        ?? writes.addDraft(ofNode: id, in: view, at: transaction.at, capacity: sources.count)
                } else if areNodes {
                    try transaction.nodeDraft(NodeID(id))
                } else {
                    try transaction.relationshipDraft(RelationshipID(id))
                }
            for source in sources {
                try assign(
                    source.property(row), source.heapByteCount(row), to: Target(id: id, isNode: areNodes, place: place))
            }
        }
        valueCount += ids.count * sources.count
        try countRest()
    }

    /// Gives one entity the entries of a map, as long as they are booleans, numbers and strings. ``valueCount`` tells how many.
    package mutating func assign(_ entries: ArraySlice<(key: String, value: Value)>, to id: UInt64, isNode: Bool)
        throws(GraphError)
    {
        let place = try isNode ? transaction.nodeDraft(NodeID(id)) : transaction.relationshipDraft(RelationshipID(id))
        let target = Target(id: id, isNode: isNode, place: place)
        for (name, value) in entries {
            guard PackedProperty.canBorrow(value) else { break }
            let key = try transaction.number(.propertyKey, name)
            var failure: GraphError?
            PackedProperty.borrow(value, key: key) { property in
                do throws(GraphError) { try assign(property, value.heapByteCount, to: target) } catch {
                    failure = error
                }
            }
            if let failure { throw failure }
            valueCount += 1
        }
        try countRest()
    }

    /// Whether ``assign(_:to:isNode:)`` takes it.
    package static func takes(_ value: Value) -> Bool { PackedProperty.canBorrow(value) }

    @inline(__always)
    private mutating func assign(_ property: PackedProperty, _ heapByteCount: Int, to target: Target) throws(GraphError)
    {
        invariant(!property.isNull, "an assignment removes a property of entity \(target.id)")
        let draft =
            target.isNode ? writes.nodes[at: target.place].version : writes.relationships[at: target.place].version
        if draft.cells.property(property.key)?.isSurelySame(as: property) == true { return }
        try count(CountedSize.assignment + heapByteCount)
        let byteCount = Command.plainAssignmentByteCount + Command.plainByteCount(of: property)
        let command = writes.commands.append(plainByteCount: byteCount) { writer in
            writer.write(target.isNode ? .setNodeProperty : .setRelationshipProperty, target.id)
            writer.write(property.key, content: property.content)
        }
        writes.changeDraft(after: command, at: target.place)
    }

    // MARK: For the whole batch

    /// The columns that have a value in some of the rows, in the order of their first values. New keys are numbered in it.
    private func sources(for rows: some Sequence<Int>) throws(GraphError) -> [Source] {
        var used: [(firstRow: Int, index: Int)] = []
        for (index, column) in columns.enumerated() where column.values.kind != .null {
            let cells = column.values.cells
            if let row = rows.first(where: { !cells.isNull[$0] }) { used.append((row, index)) }
        }
        var sources: [Source] = []
        for (_, index) in used.sorted(by: <) {
            let (key, values) = columns[index]
            sources.append(
                Source(key: try transaction.number(.propertyKey, key), cells: values.cells, kind: values.kind))
        }
        return sources
    }

    /// Returns whether all of these nodes exist and are locked. It does not wait.
    private func lockAtOnce(nodes: ContiguousArray<UInt64>, _ mode: LockMode) -> Bool {
        let view = transaction.view
        var keys: [LockTable.Key] = []
        keys.reserveCapacity(nodes.count)
        for id in nodes { view.base.prefetchNode(id) }
        for id in nodes {
            if let draft = writes.nodes[id] {
                guard draft.exists else { return false }
            } else {
                guard view.nodeExists(id, at: transaction.at) else { return false }
                keys.append(LockTable.Key(NodeID(id)))
            }
        }
        guard let locks = transaction.locks, !transaction.defersLocks else { return true }
        return locks.acquireUncontended(keys, mode)
    }

    /// Counts a command before it is added, at once if it is long.
    @inline(__always)
    private mutating func count(_ byteCount: Int) throws(GraphError) {
        uncountedByteCount += byteCount
        if uncountedByteCount >= Self.uncountedByteCountMaximum { try countRest() }
    }

    private mutating func countRest() throws(GraphError) {
        try transaction.count(byteCount: exchange(&uncountedByteCount, with: 0))
    }
}
