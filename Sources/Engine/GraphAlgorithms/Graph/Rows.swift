internal import CMartlet
package import GraphModel

/// The number of a node within one graph, counted from 0.
@usableFromInline package typealias NodeIndex = UInt32

extension NodeIndex {
    /// Stands for no node.
    package static var none: NodeIndex { .max }
}

/// The relationships of one node in one direction, in no particular order. Valid as long as its ``Rows``.
package struct Row: RandomAccessCollection {
    // Safety: both lead into memory that the rows keep, and have the same length.
    package let targets: UnsafeBufferPointer<NodeIndex>
    fileprivate let weights: UnsafePointer<Double>?

    package var startIndex: Int { 0 }
    package var endIndex: Int { targets.count }

    /// The weight is 1 in a graph without weights.
    @inline(__always)
    package subscript(place: Int) -> (target: NodeIndex, weight: Double) { (targets[place], weights?[place] ?? 1) }

    /// The sum of the weights above 0.
    @inline(__always)
    var strength: Double { weights == nil ? Double(count) : reduce(0) { $0 + ($1.weight > 0 ? $1.weight : 0) } }

    /// The sum of a value of each target, times its weight. Only weights above 0 count.
    @inline(__always)
    func sum(of values: Buffer<Double>) -> Double {
        if weights == nil { return targets.reduce(0) { $0 + values[$1] } }
        return reduce(0) { $0 + ($1.weight > 0 ? $1.weight * values[$1.target] : 0) }
    }
}

/// The relationships of all nodes in one direction, as compressed sparse rows. They never change.
///
/// The nodes are divided into blocks with arrays of their own, as they are in the segments of a store.
package struct Rows: Sendable {
    private struct Block: @unchecked Sendable {
        // Safety: `owners` keep what it points to. Only the job's own thread writes there, before the rows are made, so
        // readers need no lock.

        /// For each node where its row begins, and at the end the number of all entries.
        let starts: UnsafePointer<UInt32>
        let targets: UnsafePointer<NodeIndex>
        var weights: UnsafePointer<Double>?
        /// The number of entries in the blocks before it.
        let firstEntry: Int
    }

    package let nodeCount: Int
    package let entryCount: Int
    package private(set) var isWeighted: Bool
    private var blocks: Buffer<Block>
    private var owners: [any Sendable]

    /// - Parameter starts: for each node where its row begins, and at the end the number of all entries.
    init(starts: Buffer<Int>, targets: Buffer<NodeIndex>, weights: Buffer<Double>?, _ job: Job) throws(GraphError) {
        nodeCount = starts.count - 1
        entryCount = starts[nodeCount]
        isWeighted = weights != nil
        invariant(entryCount <= min(targets.count, weights?.count ?? .max), "rows end behind their entries")
        let blockCount = (nodeCount + RowBlock.size - 1) / RowBlock.size
        let offsets: Buffer<UInt32> = try job.buffer(uninitializedCount: nodeCount + blockCount)
        blocks = try job.buffer(uninitializedCount: blockCount)
        owners = [offsets, targets, weights]
        for number in 0..<blockCount {
            let first = number * RowBlock.size
            let end = min(nodeCount, first + RowBlock.size)
            let origin = starts[first]
            for node in first...end { offsets[node + number] = try RowBlock.start(after: starts[node] - origin) }
            blocks[number] = Block(
                starts: offsets.base + first + number, targets: targets.base + origin,
                weights: weights.map { UnsafePointer($0.base + origin) }, firstEntry: origin)
        }
    }

    /// Rows without weights. No entry is copied.
    package init(_ parts: [RowBlock], _ job: Job) throws(GraphError) {
        blocks = try job.buffer(uninitializedCount: parts.count)
        var nodeCount = 0
        var entryCount = 0
        for (number, part) in parts.enumerated() {
            guard let starts = part.starts.baseAddress, let targets = part.targets.baseAddress else {
                preconditionFailure("a block has no memory")
            }
            precondition(nodeCount == number * RowBlock.size, "a block before the last is not full")
            precondition(part.starts.last.map(Int.init) == part.targets.count, "a block ends beside its entries")
            blocks[number] = Block(starts: starts, targets: targets, firstEntry: entryCount)
            nodeCount += part.starts.count - 1
            entryCount += part.targets.count
        }
        self.nodeCount = nodeCount
        self.entryCount = entryCount
        isWeighted = false
        owners = parts.map(\.owner)
    }

    /// The same rows with a weight for each entry, row after row. No entry is copied.
    func weighted(by weights: Buffer<Double>, _ job: Job) throws(GraphError) -> Rows {
        precondition(weights.count == entryCount)
        var rows = self
        rows.blocks = try job.buffer(count: blocks.count) { number in
            var block = blocks[number]
            block.weights = UnsafePointer(weights.base + block.firstEntry)
            return block
        }
        rows.isWeighted = true
        rows.owners.append(weights)
        return rows
    }

    /// The same rows with a weight of 1 everywhere. Nothing is copied.
    var withoutWeights: Rows {
        var rows = self
        rows.isWeighted = false
        return rows
    }

    @inline(__always)
    package subscript(node: Int) -> Row {
        precondition(UInt(bitPattern: node) < UInt(bitPattern: nodeCount))
        let block = blocks.base[node &>> RowBlock.shift]
        let slot = node & (RowBlock.size &- 1)
        let start = Int(block.starts[slot])
        let count = Int(block.starts[slot &+ 1] &- block.starts[slot])
        return Row(
            targets: UnsafeBufferPointer(start: block.targets + start, count: count),
            weights: isWeighted ? block.weights?.advanced(by: start) : nil)
    }

    @inline(__always)
    package subscript(node: NodeIndex) -> Row { self[Int(node)] }

    /// The number of entries in the rows before a node's.
    private func firstEntry(of node: Int) -> Int {
        let block = blocks[node >> RowBlock.shift]
        return block.firstEntry + Int(block.starts[node % RowBlock.size])
    }

    /// Calls `body` with the two nodes of some entries, which are numbered row after row.
    package func forEachEntry(in range: Range<Int>, _ body: (_ source: NodeIndex, _ target: NodeIndex) -> Void) {
        var node = (0..<nodeCount).partitionPoint { firstEntry(of: $0) > range.lowerBound } - 1
        var entry = range.lowerBound
        while entry < range.upperBound {
            let rest = self[node].targets.dropFirst(entry - firstEntry(of: node)).prefix(range.upperBound - entry)
            for target in rest { body(NodeIndex(node), target) }
            entry += rest.count
            node += 1
        }
    }

    /// Starts loading the beginning of a row that will be read soon.
    @inline(__always)
    func prefetch(_ node: NodeIndex) {
        let row = self[node]
        martlet_prefetch(row.targets.baseAddress)
        if let weights = row.weights { martlet_prefetch(weights) }
    }
}
