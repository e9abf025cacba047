internal import CMartlet
internal import GraphModel

/// The number of a node within one graph, counted from 0.
package typealias NodeIndex = UInt32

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
        let weights: UnsafePointer<Double>?
    }

    package let nodeCount: Int
    package let entryCount: Int
    package private(set) var isWeighted: Bool
    private let blocks: Buffer<Block>
    private let owners: [any Sendable]

    /// A block has two to the power of this many nodes.
    private static var blockShift: Int { 15 }
    private static var blockSize: Int { 1 << blockShift }

    /// - Parameter starts: for each node where its row begins, and at the end the number of all entries.
    init(starts: Buffer<Int>, targets: Buffer<NodeIndex>, weights: Buffer<Double>?, _ job: Job) throws(GraphError) {
        nodeCount = starts.count - 1
        entryCount = starts[nodeCount]
        isWeighted = weights != nil
        invariant(entryCount <= min(targets.count, weights?.count ?? .max), "rows end behind their entries")
        let blockCount = (nodeCount + Self.blockSize - 1) / Self.blockSize
        let offsets: Buffer<UInt32> = try job.buffer(uninitializedCount: nodeCount + blockCount)
        blocks = try job.buffer(uninitializedCount: blockCount)
        owners = [offsets, targets, weights]
        for number in 0..<blockCount {
            let first = number * Self.blockSize
            let end = min(nodeCount, first + Self.blockSize)
            let origin = starts[first]
            guard starts[end] - origin <= UInt32.max else {
                throw GraphError(
                    .argumentError,
                    "\(end - first) consecutive nodes have \(starts[end] - origin) relationships, and \(UInt32.max) is the most: project fewer types"
                )
            }
            for node in first...end { offsets[node + number] = UInt32(starts[node] - origin) }
            blocks[number] = Block(
                starts: offsets.base + first + number, targets: targets.base + origin,
                weights: weights.map { UnsafePointer($0.base + origin) })
        }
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
        let block = blocks.base[node &>> Self.blockShift]
        let slot = node & (Self.blockSize &- 1)
        let start = Int(block.starts[slot])
        let count = Int(block.starts[slot &+ 1] &- block.starts[slot])
        return Row(
            targets: UnsafeBufferPointer(start: block.targets + start, count: count),
            weights: isWeighted ? block.weights?.advanced(by: start) : nil)
    }

    @inline(__always)
    package subscript(node: NodeIndex) -> Row { self[Int(node)] }

    /// Starts loading the beginning of a row that will be read soon.
    @inline(__always)
    func prefetch(_ node: NodeIndex) {
        let row = self[node]
        martlet_prefetch(row.targets.baseAddress)
        if let weights = row.weights { martlet_prefetch(weights) }
    }
}

extension Rows {
    /// Sorts entries into rows by counting them first. Each row keeps the order of its entries.
    ///
    /// - Parameter forEachEntry: is called twice, and must hand over the same entries. Their nodes are below `nodeCount`.
    @inline(__always)
    init(
        nodeCount: Int, isWeighted: Bool, _ job: Job,
        forEachEntry: ((_ source: NodeIndex, _ target: NodeIndex, _ weight: Double) -> Void) throws(GraphError) -> Void
    ) throws(GraphError) {
        // A node's count is kept two places on. The sums make that the start of its row one place on, and filling the row
        // moves that to its end, which is the start of the next.
        let starts = try job.buffer(repeating: 0, count: nodeCount + 2)
        try forEachEntry { source, _, _ in starts[Int(source) + 2] += 1 }
        for place in 1..<starts.count { starts[place] += starts[place - 1] }
        let entryCount = starts[nodeCount + 1]
        let targets: Buffer<NodeIndex> = try job.buffer(uninitializedCount: entryCount)
        let weights: Buffer<Double> = try job.buffer(uninitializedCount: isWeighted ? entryCount : 0)
        try forEachEntry { source, target, weight in
            let place = starts[Int(source) + 1]
            starts[Int(source) + 1] = place + 1
            targets[place] = target
            if isWeighted { weights[place] = weight }
        }
        invariant(starts[nodeCount] == entryCount, "the second pass had other entries than the first")
        try self.init(starts: starts.cut(to: nodeCount + 1), targets: targets, weights: isWeighted ? weights : nil, job)
    }
}
