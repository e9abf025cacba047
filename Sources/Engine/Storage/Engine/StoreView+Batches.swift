internal import GraphModel

/// Finds the relationships of many nodes at a time.
///
/// Each node needs several reads from memory, one depending on the other, and each is a cache miss. Here the first
/// reads of 32 nodes are started together, then the second ones, and so on. So the waiting times overlap.
extension StoreView {
    private static var batchCount: Int { 32 }
    /// The file that has a node's run, and its slot there.
    private typealias Place = (adjacency: UnsafePointer<Adjacency>, slot: Int)

    /// Calls `body` with each node and its run. The run is nil when overlays have changed it or it is not contiguous.
    ///
    /// - Parameter changed: those of the types that any overlay has changed.
    @inline(__always)
    func forEachRun(
        _ nodes: UnsafeBufferPointer<UInt64>, isIncoming: Bool, types: [TokenID], changed: TypeMask,
        _ body: (UInt64, NeighbourRun?) -> Void
    ) {
        withUnsafeTemporaryAllocation(of: NeighbourRun?.self, capacity: Self.batchCount) { runs in
            for first in stride(from: 0, to: nodes.count, by: Self.batchCount) {
                let batch = UnsafeBufferPointer(rebasing: nodes[first..<min(first + Self.batchCount, nodes.count)])
                findStoredRuns(batch, isIncoming: isIncoming, types: types, into: runs)
                if !changed.isEmpty { dropChangedRuns(batch, isIncoming: isIncoming, types: changed, from: runs) }
                for place in batch.indices { body(batch[place], runs[place]) }
            }
        }
    }

    private func findStoredRuns(
        _ nodes: UnsafeBufferPointer<UInt64>, isIncoming: Bool, types: [TokenID],
        into runs: UnsafeMutableBufferPointer<NeighbourRun?>
    ) {
        withUnsafeTemporaryAllocation(of: Place?.self, capacity: Self.batchCount) { places in
            for index in nodes.indices {
                let place: Place? = base.adjacency(nodes[index], isIncoming: isIncoming)
                if let place { place.adjacency.pointee.prefetch(place.slot) }
                places.initializeElement(at: index, to: place)
            }
            if !types.isEmpty, places[0]?.adjacency.pointee.onlyType == nil {
                for case let place? in places[..<nodes.count] { place.adjacency.pointee.prefetchGroups(place.slot) }
            }
            for index in nodes.indices {
                var run: NeighbourRun? = NeighbourRun.empty
                if let (adjacency, slot) = places[index] {
                    run = adjacency.pointee.run(slot, types: types).map { adjacency.pointee.run($0) }
                    run?.prefetch()
                }
                runs.initializeElement(at: index, to: run)
            }
        }
    }

    private func dropChangedRuns(
        _ nodes: UnsafeBufferPointer<UInt64>, isIncoming: Bool, types: TypeMask,
        from runs: UnsafeMutableBufferPointer<NeighbourRun?>
    ) {
        for index in 0..<layers.count {
            withLayer(index) { layer in
                layer.forEachChangedRun(among: nodes, isIncoming: isIncoming, types: types) { place, _ in
                    runs[place] = nil
                }
            }
        }
    }

    /// Writes the number of each node's relationships of one type or of all to `target`. Returns how many nodes had changes.
    ///
    /// Each overlay adds what it has created, and takes away what it has deleted of the relationships below it. So no run is read.
    func degrees(
        of nodes: UnsafeBufferPointer<UInt64>, isIncoming: Bool, type: TokenID?, changed: TypeMask,
        at transaction: UInt64,
        into target: UnsafeMutablePointer<Int64>
    ) -> Int {
        base.degrees(of: nodes, isIncoming: isIncoming, type: type, into: target)
        var changedCount = 0
        for index in 0..<layers.count {
            withLayer(index) { layer in
                layer.forEachChangedRun(among: nodes, isIncoming: isIncoming, types: changed) { row, delta in
                    target[row] += Int64(delta.degreeChange(type: type, at: transaction))
                    changedCount += 1
                }
            }
        }
        return changedCount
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
