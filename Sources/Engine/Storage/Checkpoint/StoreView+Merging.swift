internal import GraphModel

extension StoreView {
    /// The nodes or the relationships that the overlays have, ascending.
    func changedIDs(ofNodes: Bool) -> [UInt64] {
        var ids: [UInt64] = []
        ids.reserveCapacity(layers.reduce(0) { $0 + (ofNodes ? $1.nodes.count : $1.relationships.count) })
        for layer in layers {
            if ofNodes {
                layer.nodes.forEach { id, _ in ids.append(id) }
            } else {
                layer.relationships.forEach { id, _ in ids.append(id) }
            }
        }
        ids.sortByRank()
        ids.removeRepeatedRanks()
        return ids
    }

    /// Adds a node's relationships of one direction to a segment that is being built: those of the base that are still
    /// there, with the new ones in between, sorted by type and id.
    func copyAdjacency(
        _ node: UInt64, isIncoming: Bool, at transaction: UInt64, to builder: inout AdjacencyBuilder,
        scratch new: inout [AdjacencyEntry]
    ) {
        withUnsafeTemporaryAllocation(of: Changes.Element.self, capacity: layers.count) { changes in
            _ = findChanges(node, isIncoming: isIncoming, types: [], into: changes)
            copyAdjacency(node, changes, isIncoming: isIncoming, at: transaction, to: &builder, scratch: &new)
        }
    }

    private func copyAdjacency(
        _ node: UInt64, _ changes: Changes, isIncoming: Bool, at transaction: UInt64,
        to builder: inout AdjacencyBuilder,
        scratch new: inout [AdjacencyEntry]
    ) {
        // The new ones first, so that the runs of the base can be split where a new one belongs.
        while new.popLast() != nil {}
        forEachAdded(changes, isIncoming: isIncoming, types: [], at: transaction) {
            new.append(AdjacencyEntry(type: $0, neighbour: $1, relationship: $2))
        }
        if new.count > 1 { new.sort { ($0.type, $0.relationship) < ($1.type, $1.relationship) } }
        var next = 0
        func addNew(before type: TokenID, _ relationship: UInt64) {
            while next < new.count, (new[next].type, new[next].relationship) < (type, relationship) {
                builder.add(
                    type: new[next].type, neighbour: new[next].neighbour, relationship: new[next].relationship)
                next += 1
            }
        }
        if let (stored, slot) = base.adjacency(node, isIncoming: isIncoming) {
            forEachRest(stored, slot, changes, isIncoming: isIncoming, types: [], at: transaction) {
                adjacency, type, run in
                var start = run.lowerBound
                while start < run.upperBound {
                    if next < new.count { addNew(before: type, adjacency.relationshipIDs[start]) }
                    // Copies the run up to the place where the next new one belongs.
                    var end = run.upperBound
                    if next < new.count, new[next].type == type {
                        end = adjacency.relationshipIDs.lowerBound(of: new[next].relationship, in: start..<end)
                    }
                    builder.add(type: type, start..<end, of: adjacency)
                    start = end
                }
            }
        }
        addNew(before: .max, .max)
    }
}
