package import GraphModel
internal import Synchronization

/// The parts of a graph that are connected if directions are ignored. Each is named by its least node.
///
/// This is Afforest (Sutton, Ben-Nun and Barak, 2018), on a union-find forest without locks:
/// 1. Join each node with its first two neighbours. In most graphs that makes one tree of nearly all nodes.
/// 2. Find the largest tree by a sample.
/// 3. Join each node outside that tree with all its neighbours, in both directions.
///
/// A relationship that step 3 passes over has both its nodes in that tree already. A root is only ever put below a lesser node,
/// so no cycle arises, and the last root is the least node whatever the order of the threads.
package struct WeakComponents: Sendable {
    /// Only relationships with a greater weight connect; nil for all.
    package var threshold: Double?

    private static let firstNeighbourCount: Int = 2
    private static let sampleSize: Int = 1024

    package init() {}

    package func run(on graph: Topology, _ job: Job) throws(GraphError) -> Buffer<NodeIndex> {
        let graph = threshold == nil ? graph.withoutWeights : graph
        let threshold = threshold ?? 0
        let nodeCount = graph.nodeCount
        try job.begin("Weakly connected components", stepCount: 3 * nodeCount)
        let forest = Forest(parents: try job.buffer(count: nodeCount) { NodeIndex($0) })
        @Sendable @inline(__always) func join(_ node: Int, with entries: Slice<Row>) {
            for entry in entries where entry.weight > threshold { forest.join(NodeIndex(node), entry.target) }
        }
        // Where neighbours have near numbers, threads on short chunks would work on the same trees.
        let longChunkSize = 32 * job.chunkSize
        try job.forEachChunk(of: nodeCount, size: longChunkSize) { nodes, _ in
            for node in nodes { join(node, with: graph.outgoing[node].prefix(Self.firstNeighbourCount)) }
        }
        let largest = Self.commonestRoot(in: forest)
        try job.forEachChunk(of: nodeCount) { nodes, _ in
            // The largest tree may get another root meanwhile.
            let root = forest.root(of: largest)
            for node in nodes where forest.root(of: NodeIndex(node)) != root {
                join(node, with: graph.outgoing[node].dropFirst(Self.firstNeighbourCount))
                if !graph.isUndirected { join(node, with: graph.incoming[node][...]) }
            }
        }
        let components = forest.parents
        for node in components.indices {
            invariant(components[node] <= node, "a node lies below a greater one")
            components[node] = components[components[node]]
        }
        return components
    }

    private static func commonestRoot(in forest: Forest) -> NodeIndex {
        let nodeCount = forest.parents.count
        let sample = stride(from: 0, to: nodeCount, by: nodeCount / sampleSize + 1)
        let counts = Dictionary(sample.map { (forest.root(of: NodeIndex($0)), 1) }, uniquingKeysWith: +)
        return counts.max { $0.value < $1.value }?.key ?? 0
    }
}

/// Disjoint sets that many threads join at once. A root is its own parent.
private struct Forest: Sendable {
    let parents: Buffer<NodeIndex>

    // Safety: an atomic number has the layout of a plain one, and while threads run, all of them come here.
    @inline(__always)
    private func parent(of node: NodeIndex) -> UnsafePointer<Atomic<NodeIndex>> {
        UnsafeRawPointer(parents.address(Int(node))).assumingMemoryBound(to: Atomic<NodeIndex>.self)
    }

    /// It halves the path on its way. Whatever another thread writes there is an ancestor too.
    @inline(__always)
    func root(of start: NodeIndex) -> NodeIndex {
        var node = start
        while true {
            let above = parent(of: node).pointee.load(ordering: .relaxed)
            let twoAbove = parent(of: above).pointee.load(ordering: .relaxed)
            if above == twoAbove { return above }
            parent(of: node).pointee.store(twoAbove, ordering: .relaxed)
            node = twoAbove
        }
    }

    @inline(__always)
    func join(_ one: NodeIndex, _ other: NodeIndex) {
        while true {
            let roots = (one: root(of: one), other: root(of: other))
            if roots.one == roots.other { return }
            let greater = max(roots.one, roots.other)
            let attempt = parent(of: greater).pointee.compareExchange(
                expected: greater, desired: min(roots.one, roots.other), ordering: .relaxed)
            if attempt.exchanged { return }
        }
    }
}
