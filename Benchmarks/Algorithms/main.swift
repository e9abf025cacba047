// Martlet's side of Benchmarks/bench_algorithms, which starts it and reads its answers.
//
//     algorithms-bench DIRECTORY NODE_COUNT SOURCE
//
// The directory has the files `sources` and `targets` of 32-bit numbers, and `weights` of doubles. Each line of the input is
// `ALGORITHM THREAD_COUNT`, and each answer is `SECONDS FIGURE`. The figure is compared with those of the peers.
internal import FileSystem
internal import Glibc
internal import GraphAlgorithms
internal import GraphModel

struct Workload {
    private let nodeCount: Int
    private let source: NodeIndex
    private let sources: Buffer<NodeIndex>
    private let targets: Buffer<NodeIndex>
    private let weighted: Topology

    init(directory: String, nodeCount: Int, source: NodeIndex) throws {
        self.nodeCount = nodeCount
        self.source = source
        sources = try Self.read(directory + "/sources")
        targets = try Self.read(directory + "/targets")
        weighted = try Topology(
            nodeCount: nodeCount, sources: sources, targets: targets, weights: Self.read(directory + "/weights"),
            isUndirected: true, Job())
    }

    private static func read<Element>(_ path: String) throws -> Buffer<Element> {
        let file = try POSIXFileSystem().open(path, .readOnly)
        defer { file.close() }
        var bytes: [UInt8] = []
        try file.forEachPart { bytes += $0 }
        let stride = MemoryLayout<Element>.stride
        return try bytes.withUnsafeBytes { bytes in
            try Job().buffer(count: bytes.count / stride) {
                bytes.loadUnaligned(fromByteOffset: $0 * stride, as: Element.self)
            }
        }
    }

    /// Returns what computes the figure, which is not timed.
    func run(_ algorithm: Substring, _ job: Job) throws -> () -> Double {
        let graph = weighted.withoutWeights
        switch algorithm {
        case "loading":
            let loaded = try Topology(nodeCount: nodeCount, sources: sources, targets: targets, isUndirected: true, job)
            return { Double(loaded.outgoing.entryCount / 2) }
        case "pagerank":
            var ranking = PageRank()
            // Twenty times through the relationships.
            ranking.iterationCountMaximum = 21
            ranking.tolerance = 0
            let scores = try ranking.run(on: graph, job).scores
            return { (scores.max() ?? 0) / scores.reduce(0, +) }
        case "components":
            let components = try WeakComponents().run(on: graph, job)
            return { Double(components.indices.count { components[$0] == $0 }) }
        case "bfs":
            let outcome = try BreadthFirstSearch().run(from: source, in: graph, job)
            return { outcome.depthEnds.reduce(0) { $0 + Double(outcome.nodes.count - Int($1)) } }
        case "dijkstra":
            let paths = try ShortestPaths(from: source, in: weighted, job)
            return { paths.targets.reduce(0) { $0 + paths.cost(to: $1) } }
        case "delta":
            let costs = try DeltaStepping(from: source, delta: 2, in: weighted, job).costs
            return { costs.reduce(0) { $0 + ($1 < .infinity ? $1 : 0) } }
        case "triangles":
            let coefficients = try Triangles(of: graph, job).clusteringCoefficients(job)
            return { coefficients.reduce(0, +) }
        case "leiden", "louvain":
            let outcome = try CommunitySearch(algorithm == "leiden" ? .leiden : .louvain).run(on: graph, job)
            return { outcome.modularities.last ?? 0 }
        default: throw GraphError(.argumentError, "there is no algorithm \(algorithm)")
        }
    }
}

let arguments: [String] = CommandLine.arguments
guard arguments.count == 4, let nodeCount = Int(arguments[2]), let source = NodeIndex(arguments[3]) else {
    print("usage: algorithms-bench DIRECTORY NODE_COUNT SOURCE")
    exit(2)
}
let workload: Workload = try Workload(directory: arguments[1], nodeCount: nodeCount, source: source)
while let words = readLine()?.split(separator: " "), words.count == 2, let threadCount = Int(words[1]) {
    let job = Job(concurrency: threadCount, helper: { _ = DedicatedThread(name: "bench-helper", $0) })
    let start = monotonicNanoseconds()
    let figure = try workload.run(words[0], job)
    let seconds = Double(monotonicNanoseconds() - start) / 1e9
    print(seconds, figure())
    fflush(nil)
}
