import FileSystem
import GraphAlgorithms
import GraphModel
import TestSupport

/// A small graph with loops, parallel relationships and lone nodes, and the plainest ways to learn about it.
struct RandomGraph {
    struct Link {
        let source: Int
        let target: Int
        var weight = 1.0
    }

    static let seeds = 0..<60 as Range<UInt64>

    let nodeCount: Int
    var links: [Link]
    let isUndirected: Bool
    let isWeighted: Bool

    var nodes: Range<Int> { 0..<nodeCount }
    /// An undirected graph has each link in both directions.
    var arcs: [Link] { isUndirected ? bothWays : links }
    var bothWays: [Link] { links + links.map { Link(source: $0.target, target: $0.source, weight: $0.weight) } }

    func topology(_ job: Job = Job()) throws -> Topology {
        try Topology(
            nodeCount: nodeCount, sources: job.buffer(count: links.count) { NodeIndex(links[$0].source) },
            targets: job.buffer(count: links.count) { NodeIndex(links[$0].target) },
            weights: isWeighted ? job.buffer(count: links.count) { links[$0].weight } : nil, isUndirected: isUndirected,
            job)
    }

    /// By Floyd and Warshall.
    func distances(over arcs: [Link]? = nil, byHops: Bool = false) -> [[Double]] {
        var table = nodes.map { from in nodes.map { from == $0 ? 0 : Double.infinity } }
        for arc in arcs ?? self.arcs {
            table[arc.source][arc.target] = min(table[arc.source][arc.target], byHops ? 1 : arc.weight)
        }
        for via in nodes {
            for from in nodes where table[from][via] < .infinity {
                for to in nodes { table[from][to] = min(table[from][to], table[from][via] + table[via][to]) }
            }
        }
        return table
    }

    /// For each node the least one that it reaches and that reaches it.
    func components(over arcs: [Link]) -> [Int] {
        let table = distances(over: arcs, byHops: true)
        return nodes.map { node in nodes.first { table[node][$0] < .infinity && table[$0][node] < .infinity } ?? node }
    }

    /// All ways from a node that visit none twice, the empty one too.
    func simplePaths(from source: Int) -> [(nodes: [Int], cost: Double)] {
        let rows = Dictionary(grouping: arcs, by: \.source)
        func extend(_ path: [Int], _ cost: Double) -> [(nodes: [Int], cost: Double)] {
            let onward = rows[path[path.count - 1], default: []].filter { !path.contains($0.target) }
            return [(path, cost)] + onward.flatMap { extend(path + [$0.target], cost + $0.weight) }
        }
        return extend([source], 0)
    }
}

extension RandomGraph {
    /// Weights are multiples of a half, so that sums are exact and ties common.
    init(seed: UInt64, nodeCountMaximum: Int = 24, density: Int = 3, leastWeight: Double = 0.5) {
        var random = SeededGenerator(seed: seed)
        let count = Int.random(in: 1...nodeCountMaximum, using: &random)
        let isWeighted = seed % 4 >= 2
        let links = (0..<Int.random(in: 0...density * count, using: &random)).map { _ in
            let weight = leastWeight + Double(Int.random(in: 0...4, using: &random)) / 2
            return Link(
                source: .random(in: 0..<count, using: &random), target: .random(in: 0..<count, using: &random),
                weight: isWeighted ? weight : 1)
        }
        self.init(nodeCount: count, links: links, isUndirected: seed % 2 == 1, isWeighted: isWeighted)
    }

    init(_ pairs: [(Int, Int)], nodeCount: Int, isUndirected: Bool = true) {
        let links = pairs.map { Link(source: $0, target: $1) }
        self.init(nodeCount: nodeCount, links: links, isUndirected: isUndirected, isWeighted: false)
    }
}

extension Job {
    /// Three threads, and so short chunks that small graphs are shared.
    static func parallel(chunkSize: Int = 3) -> Job {
        Job(concurrency: 3, helper: { _ = DedicatedThread(name: "test-helper", $0) }, chunkSize: chunkSize)
    }
}

func areClose(_ found: some Sequence<Double>, _ wanted: [Double], within tolerance: Double = 1e-9) -> Bool {
    found.elementsEqual(wanted) { abs($0 - $1) <= tolerance }
}
