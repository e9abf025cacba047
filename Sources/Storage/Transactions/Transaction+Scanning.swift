public import GraphModel

// A scan goes through the segments of the base. A segment lists the labels of its nodes, so a segment without the
// wanted label costs nothing. Nodes and relationships are tested one by one only near ids that were changed since the
// last checkpoint, or by this transaction.
extension Transaction {
    /// Appends up to `limit` ids of nodes, from `cursor` on in ascending order, and moves the cursor forward. Returns
    /// false when there are no more. With a nil `label` all nodes are found.
    public func scanNodes(
        label: TokenID?, cursor: inout UInt64, limit: Int, into ids: inout ContiguousArray<UInt64>
    ) -> Bool {
        scanNodes(label: label, cursor: &cursor, below: .max, limit: limit, into: &ids)
    }

    /// The same for the nodes with lower ids than `bound`.
    package func scanNodes(
        label: TokenID?, cursor: inout UInt64, below bound: UInt64, limit: Int, into ids: inout ContiguousArray<UInt64>
    ) -> Bool {
        let drafts = isReadOnly ? IDGroups() : writes?.nodes.groups ?? IDGroups()
        let end = min(bound, max(state.nextNodeID, isReadOnly ? 0 : writes?.createdNodesEnd ?? 0))
        var found = 0
        while cursor < end, found < limit {
            let rangeEnd = base.endOfNodeRange(cursor, upTo: end)
            let settled = drafts.first(from: cursor, upTo: view.firstNode(mayHave: label, from: cursor, upTo: rangeEnd))
            if settled > cursor {
                found += scanBase(label: label, cursor: &cursor, end: settled, limit: limit - found, into: &ids)
                continue
            }
            if let label {
                let part = cursor..<min(rangeEnd, cursor + UInt64(min(limit - found, 1024)))
                found += scanChanged(part, label: label, into: &ids)
                cursor = part.upperBound
                continue
            }
            let groupEnd = min((cursor | 63) + 1, rangeEnd)
            while cursor < groupEnd, found < limit {
                let id = NodeID(cursor)
                cursor += 1
                if nodeExists(id) {
                    ids.append(id.rawValue)
                    found += 1
                }
            }
        }
        return cursor < end
    }

    /// Scans some ids of one range. The segment answers for all, and then those that have changed are asked.
    private func scanChanged(_ part: Range<UInt64>, label: TokenID, into ids: inout ContiguousArray<UInt64>) -> Int {
        let before = ids.count
        var found = 0
        var marks = [Bool](repeating: false, count: part.count)
        ids.append(contentsOf: repeatElement(0, count: part.count))
        ids.withUnsafeMutableBufferPointer { all in
            marks.withUnsafeMutableBufferPointer { buffer in
                let (ids, marks) = (UnsafeMutableBufferPointer(rebasing: all[before...]), buffer)
                for row in ids.indices { ids[row] = part.lowerBound &+ UInt64(truncatingIfNeeded: row) }
                if let (segment, first) = base.node(part.lowerBound) {
                    let wanted = segment.labelSetsContaining(label)
                    for row in 0..<min(ids.count, segment.slotCount - first) {
                        marks[row] = wanted[segment.labelSetNumber(first &+ row)]
                    }
                }
                forEachChanged(among: .init(ids), areNodes: true) { marks[$0] = hasLabel(label, NodeID(ids[$0])) }
                found = ids.indices.reduce(0) { count, row in
                    ids[count] = ids[row]
                    return count &+ (marks[row] ? 1 : 0)
                }
            }
        }
        ids.removeLast(part.count - found)
        return found
    }

    /// Scans a part of the base where no overlay has a node with the label. An overlay may still have removed the label
    /// from a node.
    private func scanBase(
        label: TokenID?, cursor: inout UInt64, end: UInt64, limit: Int, into ids: inout ContiguousArray<UInt64>
    ) -> Int {
        guard let (segment, first) = base.node(cursor), label.map(segment.hasNodes) ?? true else {
            cursor = end
            return 0
        }
        let segmentEnd = min(end, segment.file.firstID + UInt64(segment.slotCount))
        let wanted = label.map(segment.labelSetsContaining) ?? segment.labelSetsOfNodes
        let before = ids.count
        var found = 0
        var slot = first
        while cursor < segmentEnd, found < limit {
            // Looks at no more slots than there is room for nodes. So every id can be stored without a branch, and is
            // kept only if the node is wanted.
            let end = slot + min(limit - found, Int(segmentEnd - cursor))
            ids.append(contentsOf: repeatElement(0, count: max(0, before + found + end - slot - ids.count)))
            ids.withUnsafeMutableBufferPointer { ids in
                wanted.withUnsafeBufferPointer { wanted in
                    var (id, place) = (cursor, before + found)
                    for slot in slot..<end {
                        ids[place] = id
                        place &+= wanted[segment.labelSetNumber(slot)] ? 1 : 0
                        id &+= 1
                    }
                    (cursor, found, slot) = (id, place - before, end)
                }
            }
        }
        if let label, hasChangedNodes { found = keepUnchanged(label, in: &ids, before..<before + found) }
        ids.removeLast(ids.count - before - found)
        return found
    }

    /// Keeps only the nodes that still have the label, in a part of `ids`, and moves them to its front. Returns their
    /// number.
    private func keepUnchanged(_ label: TokenID, in ids: inout ContiguousArray<UInt64>, _ part: Range<Int>) -> Int {
        var kept = part.lowerBound
        for index in part {
            let id = ids[index]
            if view.mayHaveChanged(id), !view.hasLabel(label, id, at: at) { continue }
            ids[kept] = id
            kept += 1
        }
        return kept - part.lowerBound
    }

    /// Appends up to `limit` ids of relationships, from `cursor` on in ascending order, and moves the cursor forward.
    /// Returns false when there are no more. With a nil `type` all relationships are found.
    public func scanRelationships(
        type: TokenID?, cursor: inout UInt64, limit: Int, into ids: inout ContiguousArray<UInt64>
    ) -> Bool {
        let drafts = isReadOnly ? IDGroups() : writes?.relationships.groups ?? IDGroups()
        let end = max(state.nextRelationshipID, isReadOnly ? 0 : writes?.createdRelationshipsEnd ?? 0)
        var found = 0
        while cursor < end, found < limit {
            let rangeEnd = base.endOfRelationshipRange(cursor, upTo: end)
            let settled = drafts.first(from: cursor, upTo: view.firstChangedRelationship(from: cursor, upTo: rangeEnd))
            if settled > cursor {
                found += scanBase(type: type, cursor: &cursor, end: settled, limit: limit - found, into: &ids)
                continue
            }
            let groupEnd = min((cursor | 63) + 1, rangeEnd)
            while cursor < groupEnd, found < limit {
                let id = RelationshipID(cursor)
                cursor += 1
                guard let actual = relationship(id)?.type, type == nil || actual == type else { continue }
                ids.append(id.rawValue)
                found += 1
            }
        }
        return cursor < end
    }

    /// Scans a part of the base that no overlay has changed.
    private func scanBase(
        type: TokenID?, cursor: inout UInt64, end: UInt64, limit: Int, into ids: inout ContiguousArray<UInt64>
    ) -> Int {
        guard let (segment, first) = base.relationship(cursor) else {
            cursor = end
            return 0
        }
        let segmentEnd = min(end, segment.file.firstID + UInt64(segment.slotCount))
        var found = 0
        var slot = first
        while cursor < segmentEnd, found < limit {
            if let actual = segment.type(slot), type == nil || actual == type {
                ids.append(cursor)
                found += 1
            }
            slot += 1
            cursor += 1
        }
        return found
    }
}
