internal import GraphModel
internal import Storage

/// The nodes that a search has met, and the edges by which each of them is reached best. Nodes are known by their
/// places in a ``SlotTable``. The edges to one node form a list within one array.
struct SearchGraph: Sendable {
    struct Edge: Sendable {
        let relationship: UInt64
        /// The place of the node where the edge begins.
        let previous: Int
        /// The next edge to the same node; -1 for the last one.
        fileprivate(set) var next: Int
    }
    private(set) var slots = SlotTable()
    private var firstEdges: ContiguousArray<Int> = []
    private(set) var edges: ContiguousArray<Edge> = []

    var count: Int { slots.count }
    var byteCount: Int { slots.byteCount + firstEdges.count * 8 + edges.count * 24 }

    func node(_ slot: Int) -> UInt64 { slots.ids[slot] }
    func find(_ node: UInt64) -> Int? { slots.find(node) }
    /// The first edge to a node; -1 when there is none.
    func firstEdge(_ slot: Int) -> Int { firstEdges[slot] }

    mutating func take(_ node: UInt64) throws(GraphError) -> (slot: Int, isNew: Bool) {
        guard slots.count < Int(Int32.max) else {
            throw GraphError(.queryMemory, "a path search visits at most \(Int32.max) nodes: limit its depth")
        }
        let taken = slots.take(node)
        if taken.isNew { firstEdges.append(-1) }
        return taken
    }

    /// Adds another way to a node that is as good as the known ones.
    mutating func addEdge(to slot: Int, by relationship: UInt64, from previous: Int) {
        edges.makeRoom(for: 1)
        edges.append(Edge(relationship: relationship, previous: previous, next: firstEdges[slot]))
        firstEdges[slot] = edges.count - 1
    }

    /// Replaces the known ways to a node by a better one.
    mutating func setEdge(to slot: Int, by relationship: UInt64, from previous: Int) {
        firstEdges[slot] = -1
        addEdge(to: slot, by: relationship, from: previous)
    }
}

/// Goes through all paths along the edges of a search, backwards from a node to the start of the search. No node occurs
/// twice in a path, although edges without a cost may form cycles.
struct BackwardPaths {
    private let graph: SearchGraph
    private let start: Int
    private let isLoopFree: Bool
    private let target: Int
    /// The edges of the path so far, from the target on.
    private(set) var chosen: ContiguousArray<Int> = []
    private var isInPath: Set<Int>
    private var hasBegun = false

    /// - Parameter isLoopFree: whether the edges are known to form no cycle.
    init(_ graph: SearchGraph, from target: Int, to start: Int, isLoopFree: Bool) {
        self.graph = graph
        self.start = start
        self.target = target
        self.isLoopFree = isLoopFree
        isInPath = isLoopFree ? [] : [target]
    }

    /// Finds the next path and puts its edges into ``chosen``. Returns false when there is none.
    mutating func next(_ control: TraversalControl, _ steps: inout StepCounter) throws(GraphError) -> Bool {
        var candidate: Int
        if hasBegun {
            candidate = stepBack()
        } else {
            hasBegun = true
            if target == start { return true }
            candidate = graph.firstEdge(target)
        }
        while true {
            if steps.step() { try control.require(0) }
            if candidate < 0 {
                if chosen.isEmpty { return false }
                candidate = stepBack()
                continue
            }
            let previous = graph.edges[candidate].previous
            if !isLoopFree && !isInPath.insert(previous).inserted {
                candidate = graph.edges[candidate].next
                continue
            }
            chosen.append(candidate)
            if previous == start { return true }
            candidate = graph.firstEdge(previous)
        }
    }

    /// Removes the last edge. Returns the one to try instead; -1 when there is none.
    private mutating func stepBack() -> Int {
        guard let last = chosen.popLast() else { return -1 }
        if !isLoopFree { isInPath.remove(graph.edges[last].previous) }
        return graph.edges[last].next
    }

    /// Appends the relationships of the path, and the nodes before them, from the target back to the start.
    func appendSteps(nodes: inout [NodeID], relationships: inout [RelationshipID]) {
        for edge in chosen {
            relationships.append(RelationshipID(graph.edges[edge].relationship))
            nodes.append(NodeID(graph.node(graph.edges[edge].previous)))
        }
    }
}
