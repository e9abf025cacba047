package import GraphModel

/// The nodes of a range of ids by their labels, or the relationships by their types.
package struct Census {
    /// One entity for each set of labels, or for each type, and how many it stands for.
    package fileprivate(set) var kinds: ContiguousArray<(id: UInt64, count: Int)> = []
    /// The entities that `kinds` leaves out, because they may have changed since the last checkpoint or are of too many
    /// kinds.
    package fileprivate(set) var others: ContiguousArray<UInt64> = []

    /// A segment with more kinds is listed whole, because ``KindCounter`` searches its kinds one by one.
    fileprivate static let kindCountMaximum = 64
    /// The most ids in one census.
    fileprivate static let idCountMaximum: UInt64 = 1 << 17

    package init() {}
}

/// Counts the entities of one segment by the number of their label set, or by their type.
struct KindCounter {
    /// In the order of their first entities.
    fileprivate var kinds: ContiguousArray<(number: UInt32, id: UInt64, count: Int)> = []

    fileprivate var isOverfull: Bool { kinds.count > Census.kindCountMaximum }

    /// Adds entities of one kind, whose ids follow one another.
    @inline(__always)
    mutating func add(_ number: UInt32, from id: UInt64, count: Int) {
        for index in kinds.indices where kinds[index].number == number { return kinds[index].count &+= count }
        if !isOverfull { kinds.append((number, id, count)) }
    }
}

extension Transaction {
    /// Replaces `census` by that of the ids from `cursor` on, and moves the cursor forward by about one segment. Returns
    /// false when there are no more. Only for read transactions.
    ///
    /// - Parameter token: the label or type; nil for all entities.
    package func takeCensus(_ token: TokenID?, areNodes: Bool, cursor: inout UInt64, into census: inout Census) -> Bool
    {
        reads?.recordScan(token, ofNodes: areNodes)
        if areNodes { reads?.recordAll(.labels) }
        let (start, last) = (cursor, areNodes ? nodeIDEnd : relationshipIDEnd)
        let bound = min(last, start + Census.idCountMaximum)
        let end = areNodes ? base.endOfNodeRange(start, upTo: bound) : base.endOfRelationshipRange(start, upTo: bound)
        func list(_ ids: Range<UInt64>) {
            var cursor = ids.lowerBound
            _ =
                areNodes
                ? scanNodes(label: token, cursor: &cursor, below: ids.upperBound, limit: .max, into: &census.others)
                : scanRelationships(
                    type: token, cursor: &cursor, below: ids.upperBound, limit: .max, into: &census.others)
        }
        census.others.removeAll(keepingCapacity: true)
        if let filter, areNodes ? !filter.visibility.goesByLabelsAlone : filter.hides(type: token) {
            census.kinds.removeAll()
            list(start..<end)
            cursor = end
            return cursor < last
        }
        var counter = KindCounter()
        while cursor < end {
            let changed = changedIDs(from: cursor, upTo: end, areNodes: areNodes)
            if areNodes {
                base.node(cursor)?.segment.count(cursor..<changed.lowerBound, label: token, &counter)
            } else {
                base.relationship(cursor)?.segment.count(cursor..<changed.lowerBound, type: token, &counter)
            }
            if !changed.isEmpty { list(changed) }
            cursor = changed.upperBound
        }
        overlayReads.add(census.others.count, in: base)
        if counter.isOverfull {
            census = Census()
            list(start..<end)
        } else {
            census.kinds = ContiguousArray(counter.kinds.lazy.map { ($0.id, $0.count) })
            if let filter { census.kinds.removeAll { !filter.visibility.shows($0.id, isNode: areNodes) } }
        }
        return cursor < last
    }

    /// The next ids among which an overlay may have created or deleted an entity, or changed its labels.
    private func changedIDs(from id: UInt64, upTo end: UInt64, areNodes: Bool) -> Range<UInt64> {
        func first(from id: UInt64, upTo end: UInt64) -> UInt64 {
            areNodes
                ? view.layers.reduce(end) { $1.nodes.firstGroup(from: id, upTo: $0) }
                : view.firstChanged(.existence, ofNodes: false, from: id, upTo: end)
        }
        let start = first(from: id, upTo: end)
        var next = start
        while next < end, first(from: next, upTo: next + 1) == next { next = min(end, (next | 63) + 1) }
        return start..<next
    }
}
