package import GraphModel

/// The relationships of one node, for code that goes through them and keeps few. They come in one piece, and those of a hub
/// in several, in the order of an expansion.
package struct NeighbourPieces {
    /// Keeps this type small for the many nodes that need no cursor.
    private final class Hub {
        var cursor: NeighbourCursor

        init(_ cursor: NeighbourCursor) { self.cursor = cursor }
    }

    package static var defaultPieceCount: Int { 8192 }

    private let transaction: Transaction
    private let node: NodeID
    private let direction: Direction
    private let types: [TokenID]
    private let pieceCount: Int
    private let hub: Hub?
    private var isAtEnd: Bool = false

    /// - Parameter pieceCount: about how many relationships a piece has at most.
    @inline(__always)
    package init(
        of node: UInt64, _ direction: Direction, types: [TokenID], pieceCount: Int = NeighbourPieces.defaultPieceCount,
        in transaction: Transaction
    ) {
        self.transaction = transaction
        self.node = NodeID(node)
        self.direction = direction
        self.types = types
        self.pieceCount = pieceCount
        let isHub = NeighbourCursor.isHub(node, direction, types: types, above: pieceCount, in: transaction)
        hub = isHub ? Hub(NeighbourCursor(node, direction, types: types, in: transaction)) : nil
    }

    /// Replaces the contents of both arrays with the next piece, which may be empty. Returns false after the last one.
    @inline(__always)
    package mutating func next(
        _ neighbours: inout ContiguousArray<UInt64>, _ relationships: inout ContiguousArray<UInt64>
    ) -> Bool {
        if isAtEnd { return false }
        neighbours.removeAll(keepingCapacity: true)
        relationships.removeAll(keepingCapacity: true)
        if let hub {
            hub.cursor.read(atMost: pieceCount, neighbours: &neighbours, relationships: &relationships)
        } else {
            transaction.expand(node, direction, types: types, neighbours: &neighbours, relationships: &relationships)
        }
        isAtEnd = hub?.cursor.isAtEnd ?? true
        return true
    }

    /// The same without the ids of the relationships.
    @inline(__always)
    package mutating func next(_ neighbours: inout ContiguousArray<UInt64>) -> Bool {
        if isAtEnd { return false }
        neighbours.removeAll(keepingCapacity: true)
        if let hub {
            var none: ContiguousArray<UInt64> = []
            hub.cursor.read(atMost: pieceCount, neighbours: &neighbours, relationships: &none, withRelationships: false)
        } else {
            transaction.expand(node, direction, types: types, neighbours: &neighbours)
        }
        isAtEnd = hub?.cursor.isAtEnd ?? true
        return true
    }
}
