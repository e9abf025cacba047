public import GraphModel

// A scan goes through the segments of the base. A segment lists the labels of its nodes, so a segment without the
// wanted label costs nothing. Nodes are found 64 at a time, as the bits of a word, which the overlays correct.
// Relationships are tested one by one near ids that were changed since the last checkpoint, or by this transaction.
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
        let aspect = label.map(ChangeMarks.Aspect.label) ?? .existence
        var found = FoundIDs(limit: limit)
        while cursor < end, found.room > 0 {
            let rangeEnd = base.endOfNodeRange(cursor, upTo: end)
            let stored = base.node(cursor).flatMap { NodeSegment.Selection($0.segment, label) }
            while cursor < rangeEnd, found.room > 0 {
                if stored == nil {
                    cursor = drafts.first(
                        from: cursor, upTo: view.firstChangedNode(aspect, from: cursor, upTo: rangeEnd))
                    if cursor == rangeEnd { break }
                }
                let part = cursor..<min((cursor | 63) + 1, rangeEnd)
                var bits = stored?.bits(part) ?? 0
                var unknown: UInt64 = drafts.mayHave(cursor) ? .max : 0
                if hasChangedNodes {
                    for layer in view.layers.reversed() {
                        unknown |= layer.nodeMarks.update(&bits, aspect, around: cursor, at: at)
                    }
                }
                for id in unknown == 0 ? 0..<0 : part where unknown &>> id & 1 != 0 {
                    let isWanted = label.map { hasLabel($0, NodeID(id)) } ?? nodeExists(NodeID(id))
                    bits = isWanted ? bits | 1 &<< id : bits & ~(1 &<< id)
                }
                cursor = found.take(bits, of: part, into: &ids)
            }
        }
        found.appendRun(to: &ids)
        return cursor < end
    }

    /// Appends up to `limit` ids of relationships, from `cursor` on in ascending order, and moves the cursor forward.
    /// Returns false when there are no more. With a nil `type` all relationships are found.
    public func scanRelationships(
        type: TokenID?, cursor: inout UInt64, limit: Int, into ids: inout ContiguousArray<UInt64>
    ) -> Bool {
        scanRelationships(type: type, cursor: &cursor, below: .max, limit: limit, into: &ids)
    }

    /// The same for the relationships with lower ids than `bound`.
    package func scanRelationships(
        type: TokenID?, cursor: inout UInt64, below bound: UInt64, limit: Int, into ids: inout ContiguousArray<UInt64>
    ) -> Bool {
        let drafts = isReadOnly ? IDGroups() : writes?.relationships.groups ?? IDGroups()
        let end = min(bound, max(state.nextRelationshipID, isReadOnly ? 0 : writes?.createdRelationshipsEnd ?? 0))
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
        guard let segment = base.relationship(cursor)?.segment else {
            cursor = end
            return 0
        }
        let segmentEnd = min(end, segment.file.firstID + UInt64(segment.slotCount))
        var found = FoundIDs(limit: limit)
        while cursor < segmentEnd, found.room > 0 {
            let part = cursor..<min((cursor | 63) + 1, segmentEnd)
            cursor = found.take(segment.bits(part, type: type), of: part, into: &ids)
        }
        found.appendRun(to: &ids)
        return limit - found.room
    }
}

/// Turns bits into ids. Ids without gaps are gathered as a run first, and appended at once.
private struct FoundIDs {
    /// How many more ids are wanted.
    private(set) var room: Int
    private var run: Range<UInt64> = 0..<0

    init(limit: Int) { room = limit }

    /// Takes the ids of a part whose bits are set, and returns the id at which the scan goes on.
    ///
    /// - Parameter part: within 64 ids that share their higher bits.
    @inline(__always)
    mutating func take(_ bits: UInt64, of part: Range<UInt64>, into ids: inout ContiguousArray<UInt64>) -> UInt64 {
        let count = Int(truncatingIfNeeded: part.upperBound &- part.lowerBound)
        let all = UInt64.max &>> (64 &- count)
        var left = bits &>> part.lowerBound & all
        if left == all {
            if run.upperBound != part.lowerBound { appendRun(to: &ids) }
            let taken = min(count, room)
            run = (run.isEmpty ? part.lowerBound : run.lowerBound)..<part.lowerBound + UInt64(taken)
            room -= taken
            return run.upperBound
        }
        if left != 0 { appendRun(to: &ids) }
        while left != 0 {
            let id = part.lowerBound &+ UInt64(left.trailingZeroBitCount)
            if room == 0 { return id }
            ids.append(id)
            (left, room) = (left & (left &- 1), room - 1)
        }
        return part.upperBound
    }

    mutating func appendRun(to ids: inout ContiguousArray<UInt64>) {
        if run.isEmpty { return }
        let (start, first) = (ids.count, run.lowerBound)
        ids.append(contentsOf: repeatElement(0, count: run.count))
        ids.withUnsafeMutableBufferPointer { ids in
            for index in start..<ids.count { ids[index] = first &+ UInt64(truncatingIfNeeded: index &- start) }
        }
        run = 0..<0
    }
}
