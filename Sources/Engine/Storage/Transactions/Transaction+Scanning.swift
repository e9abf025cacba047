internal import CWords
public import GraphModel

// A scan goes through the segments of the base. A segment lists the labels of its nodes, so a segment without the
// wanted label costs nothing. Entities are found 64 at a time, as the bits of a word, which the overlays correct.
// They are tested one by one near ids that this transaction has changed.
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
        if let filter, filter.hides(nodes: true) {
            return filter.scan(areNodes: true, limit: limit, into: &ids) {
                scanNodes(label: label, cursor: &cursor, below: bound, limit: $0, into: &$1)
            }
        }
        reads?.recordScan(label, ofNodes: true)
        let drafts = ownChanges(ofLabel: label) ?? IDGroups()
        let end = min(bound, max(state.nextNodeID, isReadOnly ? 0 : writes?.createdNodesEnd ?? 0))
        var found = FoundIDs(limit: limit)
        while cursor < end, found.room > 0 {
            let stored = base.node(cursor).flatMap { NodeSegment.Selection($0.segment, label) }
            scan(
                label, areNodes: true, &cursor, upTo: base.endOfNodeRange(cursor, upTo: end), drafts,
                hasStored: stored != nil, &found, into: &ids, stored: { stored?.bits($0) ?? 0 },
                isWanted: { id in label.map { hasLabel($0, NodeID(id)) } ?? nodeExists(NodeID(id)) })
        }
        found.appendRun(to: &ids)
        return cursor < end
    }

    /// The ranges of ids that may have nodes with a label, none longer than a segment can be. It reads no segment's data.
    package func nodeRanges(label: TokenID?) -> [Range<UInt64>] {
        let drafts = ownChanges(ofLabel: label) ?? IDGroups()
        let aspect = label.map(ChangeMarks.Aspect.label) ?? .existence
        let last = max(state.nextNodeID, isReadOnly ? 0 : writes?.createdNodesEnd ?? 0)
        var (ranges, start) = ([Range<UInt64>](), 0 as UInt64)
        while start < last {
            let end = base.endOfNodeRange(start, upTo: last)
            if !base.hasNodes(label: label, around: start) {
                start = drafts.first(
                    from: start, upTo: view.firstChanged(aspect, ofNodes: true, from: start, upTo: end))
            }
            let range = start..<min(end, start + 1 << 15)
            if !range.isEmpty { ranges.append(range) }
            start = range.upperBound
        }
        return ranges
    }

    /// The nodes to which this transaction may have given a label, or from which it may have taken it. For nil, those
    /// that it may have created or deleted.
    func ownChanges(ofLabel label: TokenID?) -> IDGroups? {
        if isReadOnly { return nil }
        guard let label else { return writes?.nodes.groups }
        return writes?.labelChanges[UInt64(label)]?.nodes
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
        if let filter, filter.hides(type: type) {
            return filter.scan(areNodes: false, limit: limit, into: &ids) {
                scanRelationships(type: type, cursor: &cursor, below: bound, limit: $0, into: &$1)
            }
        }
        reads?.recordScan(type, ofNodes: false)
        let drafts = isReadOnly ? IDGroups() : writes?.relationships.groups ?? IDGroups()
        let end = min(bound, max(state.nextRelationshipID, isReadOnly ? 0 : writes?.createdRelationshipsEnd ?? 0))
        var found = FoundIDs(limit: limit)
        while cursor < end, found.room > 0 {
            let segment = base.relationship(cursor)?.segment
            let storedEnd = segment.map { min(end, $0.file.firstID + UInt64($0.slotCount)) }
            scan(
                type, areNodes: false, &cursor, upTo: storedEnd ?? base.endOfRelationshipRange(cursor, upTo: end),
                drafts,
                hasStored: segment != nil, &found, into: &ids, stored: { segment?.bits($0, type: type) ?? 0 },
                isWanted: { id in relationship(RelationshipID(id)).map { type == nil || $0.type == type } ?? false })
        }
        found.appendRun(to: &ids)
        return cursor < end
    }

    /// Scans ids that lie in one range of the base.
    ///
    /// - Parameters:
    ///   - token: the label or type; nil for all entities.
    ///   - drafts: the entities that this transaction may have added to the scan or taken out of it.
    ///   - hasStored: false when the base has no wanted entity there.
    ///   - stored: the bits of the wanted ones in the base, for ids within a group of 64.
    @inline(__always)
    private func scan(
        _ token: TokenID?, areNodes: Bool, _ cursor: inout UInt64, upTo end: UInt64, _ drafts: IDGroups,
        hasStored: Bool,
        _ found: inout FoundIDs, into ids: inout ContiguousArray<UInt64>, stored: (Range<UInt64>) -> UInt64,
        isWanted: (UInt64) -> Bool
    ) {
        let aspect = token.map(ChangeMarks.Aspect.label) ?? .existence
        let hasChanges = areNodes ? hasChangedNodes : hasChangedAdjacency
        while cursor < end, found.room > 0 {
            if !hasStored {
                let changed = view.firstChanged(aspect, ofNodes: areNodes, from: cursor, upTo: end)
                cursor = drafts.first(from: cursor, upTo: changed)
                if cursor == end { break }
            }
            let part = cursor..<min((cursor | 63) + 1, end)
            var bits = stored(part)
            var unknown: UInt64 = drafts.mayHave(cursor) ? .max : 0
            if hasChanges {
                for layer in view.layers.reversed() {
                    unknown |=
                        areNodes
                        ? layer.nodeMarks.update(&bits, aspect, around: cursor, at: at)
                        : layer.relationshipMarks.update(&bits, aspect, around: cursor, at: at)
                }
            }
            for id in unknown == 0 ? 0..<0 : part where unknown &>> id & 1 != 0 {
                bits = isWanted(id) ? bits | 1 &<< id : bits & ~(1 &<< id)
            }
            cursor = found.take(bits, of: part, into: &ids)
        }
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
        let (first, count) = (Int64(bitPattern: run.lowerBound), run.count)
        ids.append(count: count, asWords: { martlet_count_up(first, 1, count, $0) })
        run = 0..<0
    }
}
