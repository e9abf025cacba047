internal import GraphModel

/// The relationships that a transaction has created, by each of their two nodes. The edges of a node are chained within one
/// array, so a node needs no memory of its own.
struct DraftEdges {
    /// A new relationship as one of its two nodes sees it.
    struct Edge {
        let relationship: UInt64
        let neighbour: UInt64
        let type: TokenID
        let isOutgoing: Bool
    }

    private struct Chain {
        let first: Int
        var last: Int
        var count = 1
    }

    /// With the index of the next edge of the same node.
    private var edges: ContiguousArray<(edge: Edge, next: Int)> = []
    private var chains = IDMap<Chain>()

    func contains(_ node: UInt64) -> Bool { chains.contains(node) }

    func count(at node: UInt64) -> Int { chains[node]?.count ?? 0 }

    mutating func add(_ edge: Edge, at node: UInt64) {
        let index = edges.count
        edges.makeRoom(for: 1)
        edges.append((edge, index))
        guard let place = chains.index(of: node) else {
            _ = chains.add(node, Chain(first: index, last: index))
            return
        }
        edges[chains[at: place].last].next = index
        chains[at: place].last = index
        chains[at: place].count += 1
    }

    /// In the order of their creation.
    @inline(__always)
    func forEach(at node: UInt64, _ body: (Edge) -> Void) {
        guard let chain = chains[node] else { return }
        var index = chain.first
        for _ in 0..<chain.count {
            body(edges[index].edge)
            index = edges[index].next
        }
    }
}
