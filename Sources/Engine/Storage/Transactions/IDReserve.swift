internal import FileSystem
public import GraphModel

/// The ids that this member may give to new nodes and relationships. The master reserves them for the member in blocks.
///
/// A block is valid only in the epoch in which it was handed out, because the next master does not know of it. So a
/// block of a new epoch empties the reserve.
public final class IDReserve: Sendable {
    private struct State {
        var epoch = Epoch.zero
        var nodes: ArraySlice<Range<UInt64>> = []
        var relationships: ArraySlice<Range<UInt64>> = []
    }
    private let state = BriefMutex(State())

    public init() {}

    public var epoch: Epoch { state.withLock { $0.epoch } }

    /// Adds blocks of ids. When their epoch is another one, all older blocks are dropped.
    public func add(nodes: Range<UInt64>, relationships: Range<UInt64>, epoch: Epoch) {
        state.withLock { state in
            if state.epoch != epoch { state = State(epoch: epoch) }
            if !nodes.isEmpty { state.nodes.append(nodes) }
            if !relationships.isEmpty { state.relationships.append(relationships) }
        }
    }

    /// Drops all ids, after the master has changed.
    public func removeAll() { state.withLock { $0 = State() } }

    /// Takes the next id for a node, with the epoch of its block; nil when the reserve is empty.
    func takeNode() -> (id: UInt64, epoch: Epoch)? {
        state.withLock { state in Self.take(&state.nodes).map { ($0, state.epoch) } }
    }

    /// Takes the next id for a relationship, with the epoch of its block; nil when the reserve is empty.
    func takeRelationship() -> (id: UInt64, epoch: Epoch)? {
        state.withLock { state in Self.take(&state.relationships).map { ($0, state.epoch) } }
    }

    private static func take(_ blocks: inout ArraySlice<Range<UInt64>>) -> UInt64? {
        guard let block = blocks.first else { return nil }
        if block.count == 1 {
            blocks.removeFirst()
        } else {
            blocks[blocks.startIndex] = block.lowerBound + 1..<block.upperBound
        }
        return block.lowerBound
    }
}
