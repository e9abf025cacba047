internal import CMartlet
internal import GraphModel
internal import Synchronization

/// Finds the relationships of many nodes at a time.
///
/// Each node needs several reads from memory, one depending on the other, and each is a cache miss. Here the first
/// reads of 16 nodes are started together, then the second ones, and so on. So the waiting times overlap.
extension StoreView {
    private static let batchCount = 16

    /// Calls `body` with each node and its run. The run is nil when overlays have changed it or it is not contiguous.
    @inline(__always)
    func forEachRun(
        _ nodes: UnsafeBufferPointer<UInt64>, isIncoming: Bool, types: [TokenID], mayChange: Bool,
        _ body: (UInt64, NeighbourRun?) -> Void
    ) {
        withUnsafeTemporaryAllocation(of: NeighbourRun?.self, capacity: Self.batchCount) { runs in
            var index = 0
            while index < nodes.count {
                let count = min(Self.batchCount, nodes.count - index)
                for place in 0..<count { base.prefetchAdjacency(nodes[index + place], isIncoming: isIncoming) }
                if !types.isEmpty, base.adjacency(nodes[index], isIncoming: isIncoming)?.0.pointee.onlyType == nil {
                    for node in nodes[index..<index + count] {
                        if let (adjacency, slot) = base.adjacency(node, isIncoming: isIncoming) {
                            adjacency.pointee.prefetchGroups(slot)
                        }
                    }
                }
                for place in 0..<count {
                    let run = run(nodes[index + place], isIncoming: isIncoming, types: types, mayChange: mayChange)
                    run?.prefetch()
                    runs.initializeElement(at: place, to: run)
                }
                for place in 0..<count { body(nodes[index + place], runs[place]) }
                index += count
            }
        }
    }

    /// Calls `run` and `edge` with the visible relationships of many nodes, one node after the other. For nodes whose
    /// relationships an overlay has changed.
    @inline(__always)
    func forEachPart(
        _ nodes: UnsafeBufferPointer<UInt64>, isIncoming: Bool, types: [TokenID], at transaction: UInt64,
        run: (borrowing Adjacency, TokenID, Range<Int>) -> Void,
        edge: (TokenID, _ neighbour: UInt64, _ relationship: UInt64) -> Void
    ) {
        let layerCount = layers.count
        withUnsafeTemporaryAllocation(
            of: UnsafeMutablePointer<NodeEntry>?.self, capacity: Self.batchCount * layerCount
        ) { entries in
            var index = 0
            while index < nodes.count {
                let count = min(Self.batchCount, nodes.count - index)
                for place in 0..<count {
                    base.prefetchAdjacency(nodes[index + place], isIncoming: isIncoming)
                    for number in 0..<layerCount { layers[number].nodes.prefetch(nodes[index + place]) }
                }
                for place in 0..<count {
                    for number in 0..<layerCount {
                        let entry = layers[number].node(nodes[index + place])
                        if let entry { martlet_prefetch(entry) }
                        entries.initializeElement(at: place * layerCount + number, to: entry)
                    }
                    if let (adjacency, slot) = base.adjacency(nodes[index + place], isIncoming: isIncoming) {
                        adjacency.pointee.run(adjacency.pointee.run(slot)).prefetch()
                    }
                }
                for entry in entries[..<(count * layerCount)] {
                    entry?.pointee.withDelta(isIncoming: isIncoming) { $0.prefetch() }
                }
                for place in 0..<count {
                    let changes = Changes(rebasing: entries[place * layerCount..<(place + 1) * layerCount])
                    if let (adjacency, slot) = base.adjacency(nodes[index + place], isIncoming: isIncoming) {
                        forEachRest(
                            adjacency, slot, changes, isIncoming: isIncoming, types: types, at: transaction, run)
                    }
                    forEachAdded(changes, isIncoming: isIncoming, types: types, at: transaction, edge)
                }
                index += count
            }
        }
    }
}

extension Base {
    /// Writes the number of each node's relationships of a type, or of all types, to `target`.
    func degrees(
        of nodes: UnsafeBufferPointer<UInt64>, isIncoming: Bool, type: TokenID?,
        into target: UnsafeMutablePointer<Int64>
    ) {
        var row = 0
        while row < nodes.count {
            guard let (pointer, slot) = adjacency(nodes[row], isIncoming: isIncoming) else {
                (target[row], row) = (0, row + 1)
                continue
            }
            if hasDeltaRuns(around: nodes[row], isIncoming: isIncoming) {
                row = degreesWithDeltas(of: nodes, from: row, isIncoming: isIncoming, type: type, into: target)
                continue
            }
            let (first, slotCount) = (nodes[row] - UInt64(slot), UInt64(pointer.pointee.slotCount))
            // The next nodes are often in the same segment.
            if let type, type != pointer.pointee.onlyType {
                while row < nodes.count, nodes[row] &- first < slotCount {
                    (target[row], row) = (
                        Int64(pointer.pointee.run(Int(nodes[row] &- first), type: type).count), row &+ 1
                    )
                }
            } else {
                row = pointer.pointee.countEntries(of: nodes, from: row, firstID: first, into: target)
            }
        }
    }
}
