internal import Cypher

/// Tells which relationships of a MATCH must differ in Cypher 1.8: those of one run.
///
/// A run leads from a known node over nodes that are not known. It ends at the next known node. It also ends after a
/// relationship that is optional or of variable length, where another run begins. With a known, `a-->b-->c` is one run,
/// so no relationship is used twice in it. `a-->b, a-->c` are two runs: b and c may be the same node, reached by the
/// same relationship.
struct PatternRuns {
    /// Pairs of edges in one run. nil when there are too many runs to follow; then all edges must differ.
    private var pairs: Set<Pair>? = []

    private struct Pair: Hashable {
        let lower: Int
        let upper: Int

        init(_ a: Int, _ b: Int) { (lower, upper) = (min(a, b), max(a, b)) }
    }

    /// The most steps along runs that are examined. A MATCH of 20 relationships takes a few hundred.
    private static let stepCountMaximum = 20_000

    init(_ graph: PatternGraph) {
        var stepsLeft = Self.stepCountMaximum
        var path: [Int] = []
        for start in Self.starts(graph) {
            follow(graph, start, from: start, &path, &stepsLeft)
            if pairs == nil { return }
        }
    }

    func mustDiffer(_ a: Int, _ b: Int) -> Bool { pairs?.contains(Pair(a, b)) ?? true }

    /// The vertices at which runs begin: the known ones, and all vertices of a part without a known one.
    private static func starts(_ graph: PatternGraph) -> [Int] {
        let known = Set(graph.vertices.indices.filter { graph.vertices[$0].isBound })
        var starts = known
        for edge in graph.edges where edge.isBound || edge.endsRun { starts.formUnion([edge.from, edge.to]) }
        let reached = graph.connected(with: starts)
        return graph.vertices.indices.filter { starts.contains($0) || !reached.contains($0) }
    }

    private mutating func follow(
        _ graph: PatternGraph, _ start: Int, from vertex: Int, _ path: inout [Int], _ stepsLeft: inout Int
    ) {
        for (index, edge) in graph.edges.enumerated()
        where (edge.from == vertex || edge.to == vertex) && !path.contains(index) {
            stepsLeft -= 1
            guard stepsLeft > 0 else {
                pairs = nil
                return
            }
            let end = edge.other(than: vertex)
            // A way back to its beginning is not a run, because its last relationship leads to a known node.
            if end != start || edge.from == edge.to { for other in path { pairs?.insert(Pair(other, index)) } }
            if end == start || edge.endsRun || graph.vertices[end].isBound { continue }
            path.append(index)
            follow(graph, start, from: end, &path, &stepsLeft)
            path.removeLast()
            if pairs == nil { return }
        }
    }
}

extension PatternGraph.Edge {
    fileprivate var endsRun: Bool { pattern.isOptional || pattern.length != nil || shortest != .none }
}
