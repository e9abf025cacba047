package import GraphModel

/// The rows of consecutive nodes, in buffers of their own or in memory that is borrowed.
package struct RowBlock: @unchecked Sendable {
    // Safety: `owner` keeps what the pointers lead to. Only the job's own thread writes there, before the block is made. Other
    // threads get it through the lock of a `ParallelLoop` or of the catalog, and only read.

    /// For each node where its row begins, from 0, and at the end the number of all entries.
    let starts: UnsafeBufferPointer<UInt32>
    let targets: UnsafeBufferPointer<NodeIndex>
    let owner: any Sendable

    /// A block has two to the power of this many nodes, as a segment of a store has by default.
    static var shift: Int { 14 }
    /// The number of nodes in each block but the last.
    package static var size: Int { 1 << shift }

    package init(starts: Buffer<UInt32>, targets: Buffer<NodeIndex>) {
        self.starts = UnsafeBufferPointer(starts.stretch(starts.indices))
        self.targets = UnsafeBufferPointer(targets.stretch(targets.indices))
        owner = (starts, targets)
    }

    /// Copies nothing. nil if a target is not below `nodeCount`.
    package init?(
        borrowing starts: UnsafeBufferPointer<UInt32>, targets: UnsafeBufferPointer<NodeIndex>, of owner: any Sendable,
        nodeCount: Int
    ) {
        // Without an early end, the loop uses vector instructions.
        guard targets.reduce(0, Swift.max) < nodeCount else { return nil }
        self.starts = starts
        self.targets = targets
        self.owner = owner
    }

    /// Where a row begins that has so many entries of its block before it.
    @inline(__always)
    package static func start(after entryCount: Int) throws(GraphError) -> UInt32 {
        guard let start = UInt32(exactly: entryCount) else {
            throw GraphError(
                .argumentError,
                "\(size) consecutive nodes have \(entryCount) relationships, and \(UInt32.max) is the most: project fewer types"
            )
        }
        return start
    }
}
