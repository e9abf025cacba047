import FileSystem
import GraphAlgorithms
import GraphModel
import Testing

/// What holds for every algorithm.
@Suite struct JobTests {
    /// Each gives its result as numbers.
    private static let algorithms: [String: @Sendable (Topology, Job) throws -> [Double]] = [
        "PageRank": { try Array(PageRank().run(on: $0, $1).scores) },
        "eigenvector": { try Array(EigenvectorCentrality().run(on: $0, $1).scores) },
        "degree": { try Array(DegreeCentrality.run(on: $0, $1)) },
        "betweenness": { try Array(Betweenness().run(on: $0, $1)) },
        "closeness": { try Array(Closeness.harmonic.run(on: $0, $1)) },
        "cuts": { try Cuts(of: $0, $1).bridges.map { Double($0.child) } },
        "weak components": { try WeakComponents().run(on: $0, $1).map(Double.init) },
        "strong components": { try StrongComponents.run(on: $0, $1).map(Double.init) },
        "cores": { try CoreNumbers.run(on: $0, $1).map(Double.init) },
        "triangles": { try Array(Triangles(of: $0, $1).clusteringCoefficients($1)) },
        "label propagation": { try LabelPropagation().run(on: $0, $1).communities.map(Double.init) },
        "Louvain": { try CommunitySearch(.louvain).run(on: $0, $1).levels.joined().map(Double.init) },
        "Leiden": { try CommunitySearch(.leiden).run(on: $0, $1).levels.joined().map(Double.init) },
        "topological order": { try TopologicalOrder(of: $0, $1).nodes.map(Double.init) },
        "node similarity": { try NodeSimilarity().run(on: $0, $1).matches.scores },
        "nearest neighbours": { topology, job in
            var search = NearestNeighbours()
            search.exactNodeCountMaximum = 0
            let numbers = try job.buffer(count: topology.nodeCount) { Double($0 * $0 % 1009) }
            return try search.run(on: [Feature(numbers: numbers)], job).matches.scores
        },
        "FastRP": { topology, job in
            var embedding = FastRP()
            embedding.dimension = 4
            return try Array(embedding.run(on: topology, job).elements)
        },
        "random walks": { topology, job in
            var walks = RandomWalks()
            (walks.length, walks.walksPerNode) = (4, 1)
            var nodes: [Double] = []
            try walks.forEach(in: topology, job) { walk in
                nodes += walk.map(Double.init)
                return true
            }
            return nodes
        },
        "HITS": { try Array(HubsAndAuthorities(of: $0, iterationCount: 3, $1).hubs) },
        "influence": { topology, job in
            var search = InfluenceMaximization()
            search.simulationCount = 5
            return try search.run(on: topology, job).map(\.gain)
        },
        "conductance": { topology, job in
            let communities = try job.buffer(count: topology.nodeCount) { NodeIndex($0 / 10) }
            return try Conductance.run(of: communities, in: topology, job).filter { !$0.isNaN }
        },
        "colouring": { try Coloring.run(on: $0, $1).map(Double.init) },
        "maximum cut": { try MaximumCut().run(on: $0, $1).parts.map(Double.init) },
        "modularity optimization": { try ModularityOptimization().run(on: $0, $1).communities.map(Double.init) },
        "speaker-listener": { try SpeakerListener().run(on: $0, $1).elements.map(Double.init) },
        "longest paths": { try Array(LongestPaths(in: $0, $1).costs) },
        "collapsed paths": { topology, job in
            var targets: [Double] = []
            try CollapsedPaths.forEach(
                of: [[topology, topology]], nodeCount: topology.nodeCount, allowsLoops: false, job
            ) {
                targets.append(Double($1))
            }
            return targets
        },
        "sampling": { topology, job in
            var sampling = WalkSampling()
            sampling.ratio = 0.5
            sampling.avoidsCommonNeighbours = true
            return try sampling.run(on: topology, job).isTaken.map { $0 ? 1 : 0 }
        },
        "k-means": { topology, job in
            let points = Lists(
                starts: try job.buffer(count: topology.nodeCount + 1) { $0 },
                elements: try job.buffer(count: topology.nodeCount) { Double($0 * $0 % 1009) })
            var search = KMeans()
            search.spreadsCentroids = true
            return try Array(search.run(on: points, job).silhouettes(of: points, job))
        },
        "node2vec": { topology, job in
            var model = Node2Vec()
            model.dimension = 3
            model.walks.length = 4
            model.walks.walksPerNode = 1
            return try Array(model.run(on: topology, job).embeddings.elements)
        },
        "HashGNN": { try Array(HashGNN().run(on: $0, .generated(dimension: 4, count: 2), $1).elements) },
    ]
    /// These begin at node 0.
    private static let searches: [String: @Sendable (Topology, Job) throws -> [Double]] = [
        "Dijkstra": { try ShortestPaths(from: 0, in: $0, $1).targets.map(Double.init) },
        "delta-stepping": { topology, job in
            let search = try DeltaStepping(from: 0, delta: 5, in: topology, job)
            let path = try search.paths(job)
            let reached = search.costs.indices.filter { search.costs[$0] < .infinity }
            return search.costs + reached.suffix(3).flatMap { path(NodeIndex($0)).nodes.map(Double.init) }
        },
        "breadth first": { try BreadthFirstSearch().run(from: 0, in: $0, $1).nodes.map(Double.init) },
        "depth first": { try DepthFirstSearch().run(from: 0, in: $0, $1).map(Double.init) },
        "spanning tree": { try SpanningTree(from: 0, in: $0, $1).nodes.map(Double.init) },
        "Bellman-Ford": { try Array(BellmanFord(from: 0, in: $0, $1).costs) },
        "Steiner tree": {
            try SteinerTree(from: 0, to: Array(0..<NodeIndex($0.nodeCount)), in: $0, $1).nodes.map(Double.init)
        },
    ]
    private static let all = algorithms.merging(searches) { one, _ in one }

    /// A line, with some shortcuts.
    private static func line(nodeCount: Int) throws -> Topology {
        let pairs =
            (1..<nodeCount).map { ($0 - 1, $0) } + stride(from: 7, to: nodeCount, by: 3).map { ($0 * 5 / 7, $0) }
        return try RandomGraph(pairs, nodeCount: nodeCount, isUndirected: false).topology()
    }

    private final class Countdown: Interruptible {
        var checkCount: Int

        init(_ checkCount: Int) { self.checkCount = checkCount }

        func check() throws(GraphError) {
            checkCount -= 1
            if checkCount < 0 { throw GraphError(.executionLimit, "cancelled") }
        }
    }

    private static func code(_ body: () throws -> Void) -> ErrorCode? {
        do { try body() } catch { return (error as? GraphError)?.code }
        return nil
    }

    @Test(arguments: all.keys.sorted()) func aResultDoesNotDependOnWhichHelpersCome(name: String) throws {
        let run = try #require(Self.all[name])
        let topology = try Self.line(nodeCount: 400)
        let alone = try run(topology, Job(concurrency: 3, helper: { _ in }, chunkSize: 8))
        for _ in 0..<3 { #expect(try run(topology, .parallel(chunkSize: 8)) == alone) }
    }

    @Test(arguments: all.keys.sorted()) func aRunCanBeCancelledHalfway(name: String) throws {
        let run = try #require(Self.all[name])
        let topology = try Self.line(nodeCount: 400)
        let counter = Countdown(.max)
        _ = try run(topology, Job(control: counter, chunkSize: 8))
        let checkCount = Int.max - counter.checkCount
        #expect(checkCount >= 400 / 64)
        let job = Job(control: Countdown(checkCount / 2), chunkSize: 8)
        #expect(Self.code { _ = try run(topology, job) } == .executionLimit)
        #expect(!job.progress.current.task.isEmpty)
    }

    @Test func progressRisesToTheEnd() throws {
        let topology = try Self.line(nodeCount: 400)
        let cancelled = Job(control: Countdown(26), chunkSize: 8)
        #expect(Self.code { _ = try DegreeCentrality.run(on: topology, cancelled) } == .executionLimit)
        #expect(cancelled.progress.current == ("Degree centrality", 0.5))
        let whole = Job.parallel()
        _ = try Betweenness().run(on: topology, whole)
        #expect(whole.progress.current == ("Betweenness", 1))
    }

    @Test func memoryIsCountedRefusedAndReturned() throws {
        let topology = try Self.line(nodeCount: 70_000)
        let budget = MemoryBudget(limit: 300_000)
        for (name, run) in Self.all {
            #expect(Self.code { _ = try run(topology, Job(memory: budget)) } == .memoryBudget, "\(name)")
            #expect(budget.byteCount == 0, "\(name)")
        }
    }

    @Test func smallBuffersCountByTheirSum() throws {
        let budget = MemoryBudget(limit: 4 << 20)
        let account = BufferAccount(in: budget)
        var kept: [Buffer<Int>] = []
        let code = Self.code {
            for _ in 0..<10_000 { kept.append(try Job(in: account).buffer(repeating: 0, count: 100)) }
        }
        #expect(code == .memoryBudget)
        #expect(budget.byteCount(of: .graphs) >= 3 << 20)
        kept = []
        #expect(budget.byteCount == 0 && account.byteCount == 0)
    }

    @Test func aJobMayHaveALimitOfItsOwn() throws {
        let all = BufferAccount(in: MemoryBudget())
        let job = Job(in: BufferAccount(within: all, byteCountMaximum: 10_000))
        let first = try job.buffer(repeating: 0, count: 1000)
        #expect(Self.code { _ = try job.buffer(repeating: 0, count: first.count) } == .queryMemory)
        #expect(Self.code { _ = try Job().buffer(repeating: 0, count: .max) } == .queryMemory)
        withExtendedLifetime(first) { #expect((8000..<10_000).contains(all.byteCount)) }
    }

    /// Recursion would use up the stack here, and the nodes lie in several blocks.
    @Test func longPathsAreFollowed() throws {
        let count = 70_000
        let line = try RandomGraph((1..<count).map { ($0 - 1, $0) }, nodeCount: count, isUndirected: false).topology()
        #expect(try Cuts(of: line, Job()).bridges.count == count - 1)
        #expect(try StrongComponents.run(on: line, Job()).elementsEqual(0..<NodeIndex(count)))
        #expect(try DepthFirstSearch().run(from: 0, in: line, Job()).elementsEqual(0..<NodeIndex(count)))
        #expect(try WeakComponents().run(on: line, .parallel(chunkSize: 100)).allSatisfy { $0 == 0 })
    }

    @Test func aGraphMayHaveNoNodes() throws {
        let empty = try RandomGraph([], nodeCount: 0).topology()
        for (name, run) in Self.algorithms { #expect(try run(empty, .parallel()) == [], "\(name)") }
        for (name, run) in Self.searches {
            #expect(Self.code { _ = try run(empty, Job()) } == .argumentError, "\(name)")
        }
    }

    @Test(arguments: [-1, 0, Double.nan, .infinity, -.infinity, .greatestFiniteMagnitude, .leastNonzeroMagnitude])
    func noWeightTraps(weight: Double) throws {
        let links = [(0, 1), (1, 2), (2, 0), (2, 3)].map { RandomGraph.Link(source: $0, target: $1, weight: weight) }
        let topology = try RandomGraph(nodeCount: 4, links: links, isUndirected: true, isWeighted: true).topology()
        let refusing = Self.all.filter { _, run in Self.code { _ = try run(topology, Job()) } == .argumentError }.keys
        #expect(refusing.contains("Dijkstra") == !(weight >= 0 && weight.isFinite))
        #expect(refusing.contains("betweenness") == !(weight > 0 && weight.isFinite))
        #expect(!refusing.contains("weak components"))
    }

    @Test func wrongArgumentsAreNamed() throws {
        var ranking = PageRank()
        ranking.dampingFactor = .nan
        let error = #expect(throws: GraphError.self) { try ranking.run(on: Self.line(nodeCount: 3), Job()) }
        #expect(error?.message == "dampingFactor must be at least 0 and below 1, not nan")
        #expect(Self.code { _ = try RandomGraph([(0, 2)], nodeCount: 2).topology() } == .argumentError)
    }
}
