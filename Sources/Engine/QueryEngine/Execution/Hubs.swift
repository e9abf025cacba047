internal import GraphModel
internal import Storage

/// How operators expand a node that has more relationships than a few batches hold.
enum Hubs {
    private static let batchCount: Int = 8

    /// A node with more relationships is a hub.
    @inline(__always)
    static func degree(_ frame: Frame) -> Int { batchCount * frame.batchRowCount }

    @inline(__always)
    static func contains(_ node: UInt64, _ direction: Direction, _ types: [TokenID], _ frame: Frame) -> Bool {
        NeighbourCursor.isHub(node, direction, types: types, above: degree(frame), in: frame.transaction)
    }

    @inline(__always)
    static func pieces(of node: UInt64, _ direction: Direction, _ types: [TokenID], _ frame: Frame) -> NeighbourPieces {
        NeighbourPieces(of: node, direction, types: types, pieceCount: degree(frame), in: frame.transaction)
    }

    /// Lets `read` take pieces from a cursor, until that is at its end or `read` returns false. Returns false in the second case.
    static func expand(
        _ node: UInt64, _ direction: Direction, _ types: [TokenID], _ frame: Frame,
        _ read: (inout NeighbourCursor) throws(GraphError) -> Bool
    ) throws(GraphError) -> Bool {
        var cursor = NeighbourCursor(node, direction, types: types, in: frame.transaction)
        let byteCount = cursor.byteCount
        defer { frame.release(byteCount) }
        try frame.hold(byteCount)
        while !cursor.isAtEnd {
            try frame.step(frame.batchRowCount)
            guard try read(&cursor) else { return false }
        }
        return true
    }
}
