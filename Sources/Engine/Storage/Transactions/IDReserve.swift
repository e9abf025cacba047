internal import FileSystem
public import GraphModel

/// The ids that this member may give to new nodes and relationships. The master reserves them for the member in blocks.
///
/// A block is valid only in the epoch in which it was handed out, because the next master does not know of it. So a
/// block of a new epoch empties the reserve.
///
/// What is left at the end of an epoch or of the process is lost. So a block is an eighth of what has been used: a large
/// load needs few blocks, and loses few ids.
public final class IDReserve: Sendable {
    /// The ids for one kind of entity.
    private struct Supply {
        private var blocks: [Range<UInt64>] = []
        private(set) var leftCount = 0
        private var usedCount = 0

        var nextBlockCount: Int { min(max(usedCount / 8, blockCounts.lowerBound), blockCounts.upperBound) }

        /// Whether these ids are in use, and half a block or less is left.
        var isLow: Bool { usedCount > 0 && leftCount <= nextBlockCount / 2 }

        mutating func add(_ block: Range<UInt64>) {
            if block.isEmpty { return }
            blocks.append(block)
            leftCount = addSaturating(leftCount, Int(clamping: block.upperBound - block.lowerBound))
        }

        /// Gives up the ids below `first`.
        mutating func skip(to first: UInt64) {
            while let block = blocks.first, block.lowerBound < first {
                let end = min(first, block.upperBound)
                leftCount -= Int(end - block.lowerBound)
                if end == block.upperBound { blocks.removeFirst() } else { blocks[0] = end..<block.upperBound }
            }
        }

        mutating func take(atMost count: Int, from first: UInt64) -> Range<UInt64>? {
            skip(to: first)
            guard let block = blocks.first else { return nil }
            let end = block.lowerBound + min(UInt64(count), block.upperBound - block.lowerBound)
            if end == block.upperBound { blocks.removeFirst() } else { blocks[0] = end..<block.upperBound }
            let ids = block.lowerBound..<end
            leftCount -= ids.count
            usedCount += ids.count
            return ids
        }
    }

    private struct State {
        var epoch = Epoch.zero
        var nodes = Supply()
        var relationships = Supply()
    }
    private let state = BriefMutex(State())

    /// The sizes of blocks that a member asks for.
    package static let blockCounts = 256...65_536

    public init() {}

    public var epoch: Epoch { state.withLock { $0.epoch } }

    /// Adds blocks of ids. When their epoch is another one, all older blocks are dropped.
    public func add(nodes: Range<UInt64>, relationships: Range<UInt64>, epoch: Epoch) {
        state.withLock { state in
            if state.epoch != epoch { state = State(epoch: epoch) }
            state.nodes.add(nodes)
            state.relationships.add(relationships)
        }
    }

    /// Drops all ids, after the master has changed.
    public func removeAll() { state.withLock { $0 = State() } }

    /// How many ids to ask for next.
    var nextBlockCounts: (nodes: Int, relationships: Int) {
        state.withLock { ($0.nodes.nextBlockCount, $0.relationships.nextBlockCount) }
    }

    /// How many ids are left.
    package var leftCounts: (nodes: Int, relationships: Int) {
        state.withLock { ($0.nodes.leftCount, $0.relationships.leftCount) }
    }

    /// How many ids to ask for now, so that nobody has to wait for them later; nil while there are enough.
    package var shortfall: (nodes: Int, relationships: Int)? {
        state.withLock { state in
            guard state.nodes.isLow || state.relationships.isLow else { return nil }
            return (
                state.nodes.isLow ? state.nodes.nextBlockCount : 0,
                state.relationships.isLow ? state.relationships.nextBlockCount : 0
            )
        }
    }

    /// Takes the next ids, at least one, with the epoch of their block; nil when the reserve is empty.
    ///
    /// - Parameter first: lower ids are given up, because a ``Migration`` may have used them since they were reserved.
    func take(_ kind: SchemaRule.EntityKind, atMost count: Int, from first: UInt64) -> (
        ids: Range<UInt64>, epoch: Epoch
    )? {
        state.withLock { state in
            let ids =
                kind == .node
                ? state.nodes.take(atMost: count, from: first) : state.relationships.take(atMost: count, from: first)
            return ids.map { ($0, state.epoch) }
        }
    }
}
