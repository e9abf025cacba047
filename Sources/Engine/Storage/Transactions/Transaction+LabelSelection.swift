public import GraphModel

extension Transaction {
    /// Appends the positions of those nodes that have a label, in ascending order. The id `UInt64.max` stands for no
    /// node.
    public func select(
        _ label: TokenID, among nodes: ContiguousArray<UInt64>, into positions: inout ContiguousArray<Int>
    ) {
        let vector = Vector()
        test(label, of: nodes, into: vector)
        for row in nodes.indices where vector.cells.words[row] != 0 { positions.append(row) }
    }

    /// Tells for each node whether it has a label. The id `UInt64.max` gives null.
    package func test(_ label: TokenID, of nodes: ContiguousArray<UInt64>, into vector: Vector) {
        reads?.record(.labels, label, nodes)
        vector.begin(.boolean, count: nodes.count)
        let (cells, base) = (vector.cells, base)
        // The answers for some label sets: the range and the number of the set, with the answer as the lowest bit.
        withUnsafeTemporaryAllocation(of: Int.self, capacity: 256) { known in
            known.initialize(repeating: -1)
            for row in cells.rows {
                // Nodes in no order would each wait for memory.
                if row &+ 16 < nodes.count { base.prefetchLabelSet(ofNode: nodes[row &+ 16]) }
                guard let (range, labelSet) = base.labelSet(ofNode: nodes[row]) else {
                    if nodes[row] == .max { vector.setNull(row) } else { cells.words[row] = 0 }
                    continue
                }
                let (key, place) = (range &<< 16 | Int(labelSet), (range &+ 101 &* Int(labelSet)) & 255)
                if known[place] >> 1 != key {
                    known[place] = key << 1 | (base.labelSet(labelSet, range: range, contains: label) ? 1 : 0)
                }
                cells.words[row] = Int64(known[place] & 1)
            }
        }
        nodes.withUnsafeBufferPointer { nodes in
            func ask(_ row: Int) { cells.words[row] = hasLabel(label, NodeID(nodes[row])) ? 1 : 0 }
            forEachChanged(.label(label), among: nodes, areNodes: true) { row in
                ask(row)
                overlayReads.add(1, in: base)
            }
            forEachOwn(ownChanges(ofLabel: label), among: nodes, ask)
        }
        filter?.forEachHidden(among: nodes, areNodes: true) { cells.words[$0] = 0 }
    }
}
