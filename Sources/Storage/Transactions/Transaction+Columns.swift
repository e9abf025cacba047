public import GraphModel

extension Transaction {
    /// Reads an integer property of many nodes and replaces `values` by it, in the order of the nodes. Returns false when
    /// a node lacks the property or has a value of another type; `values` then means nothing.
    public func integers(
        _ key: TokenID, ofNodes nodes: ContiguousArray<UInt64>, into values: inout ContiguousArray<Int64>
    ) -> Bool {
        values.removeAll(keepingCapacity: true)
        let vector = Vector()
        if read(key, of: nodes, areNodes: true, into: vector), vector.kind == .integer, !vector.hasNulls {
            values.append(contentsOf: UnsafeBufferPointer(start: vector.cells.words, count: nodes.count))
            return true
        }
        for node in nodes {
            guard case .integer(let value)? = property(key, ofNode: NodeID(node)) else { return false }
            values.append(value)
        }
        return true
    }

    /// Reads a property of many nodes or relationships. The id `UInt64.max` gives null.
    ///
    /// All values come from the segments first. Then those of entities that have changed since are replaced.
    ///
    /// - Returns: false when the values, or others in their segments, do not fit one vector, or when this transaction
    ///   has deleted one of the entities.
    package func read(_ key: TokenID, of ids: ContiguousArray<UInt64>, areNodes: Bool, into vector: Vector) -> Bool {
        vector.begin(.null, count: ids.count)
        return ids.withUnsafeBufferPointer { ids in
            guard ColumnGathering(base: base, key: key, isOfNodes: areNodes).read(ids, into: vector) else {
                return false
            }
            var fits = true
            forEachChanged(among: ids, areNodes: areNodes) { row in
                let (node, link) = (NodeID(ids[row]), RelationshipID(ids[row]))
                let value = areNodes ? property(key, ofNode: node) : property(key, ofRelationship: link)
                let isDeleted =
                    value == nil && !isReadOnly && !(areNodes ? nodeExists(node) : relationship(link) != nil)
                fits = fits && !isDeleted && vector.set(row, value ?? .null)
            }
            return fits
        }
    }

    /// Calls `body` with the position of each entity that may differ from what the base has, maybe more than once.
    func forEachChanged(among ids: UnsafeBufferPointer<UInt64>, areNodes: Bool, _ body: (Int) -> Void) {
        if areNodes ? hasChangedNodes : hasChangedAdjacency {
            for layer in view.layers {
                if areNodes {
                    layer.nodes.forEachPossible(among: ids, body)
                } else {
                    layer.relationships.forEachPossible(among: ids, body)
                }
            }
        }
        if !isReadOnly, let drafts = areNodes ? writes?.nodes.groups : writes?.relationships.groups {
            for row in ids.indices where drafts.mayHave(ids[row]) && ids[row] != .max { body(row) }
        }
        if !virtual.nodes.isEmpty || !virtual.relationships.isEmpty {
            for row in ids.indices where ids[row] >= VirtualEntities.idMinimum && ids[row] != .max { body(row) }
        }
    }

    /// Another transaction over the same snapshot, for another thread; nil when this one may write.
    package func sibling() -> Transaction? { isReadOnly ? Transaction(reading: state) : nil }

    /// All nodes of the snapshot have lower ids.
    package var nodeIDEnd: UInt64 { state.nextNodeID }
}
