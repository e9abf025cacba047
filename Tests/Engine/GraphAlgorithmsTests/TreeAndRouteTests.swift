import GraphAlgorithms
import GraphModel
import Testing

/// Paths with negative or greatest costs, and trees, beside their definitions.
@Suite struct TreeAndRouteTests {
    private static func requireWay(_ path: WeightedPath, in graph: RandomGraph) {
        let arcs = graph.arcs
        for place in path.nodes.indices.dropFirst() {
            let weight = path.costs[place] - path.costs[place - 1]
            let ends = (Int(path.nodes[place - 1]), Int(path.nodes[place]))
            #expect(arcs.contains { ($0.source, $0.target) == ends && $0.weight == weight })
        }
    }

    @Test func bellmanFordFindsLeastCostsOrNegativeCycles() throws {
        var cycleCount = 0
        var negativePathCount = 0
        for seed in 0..<400 as Range<UInt64> where seed % 4 >= 2 {
            let graph = RandomGraph(seed: seed, nodeCountMaximum: 12, density: 2, leastWeight: -0.5)
            let table = graph.distances()
            let search = try BellmanFord(from: 0, in: graph.topology(), Job())
            let reachesCycle = graph.nodes.contains { table[0][$0] < .infinity && table[$0][$0] < 0 }
            #expect(search.negativeCycles.isEmpty == !reachesCycle, "seed \(seed)")
            for node in search.negativeCycles {
                let cycle = search.tree.path(to: node)
                #expect(cycle.nodes.first == node && cycle.nodes.last == node && cycle.totalCost < 0)
                Self.requireWay(cycle, in: graph)
                cycleCount += 1
            }
            if reachesCycle { continue }
            #expect(Array(search.costs) == table[0], "seed \(seed)")
            for node in graph.nodes where table[0][node] < .infinity {
                let path = search.tree.path(to: NodeIndex(node))
                #expect(path.nodes.first == 0 && path.totalCost == table[0][node])
                Self.requireWay(path, in: graph)
                if path.totalCost < 0 { negativePathCount += 1 }
            }
        }
        #expect(cycleCount > 10 && negativePathCount > 3)
    }

    @Test(arguments: RandomGraph.seeds.filter { $0.isMultiple(of: 2) }) func noPathIsLongerThanTheLongest(seed: UInt64)
        throws
    {
        var graph = RandomGraph(seed: seed, nodeCountMaximum: 10, leastWeight: -1)
        graph.links.removeAll { $0.source >= $0.target }
        let sources = graph.nodes.filter { node in !graph.links.contains { $0.target == node } }
        let all = sources.flatMap(graph.simplePaths)
        let found = try LongestPaths(in: graph.topology(), Job())
        #expect(found.targets.count == graph.nodeCount)
        for node in found.targets {
            let path = found.tree.path(to: node)
            #expect(found.costs[node] == all.filter { $0.nodes.last == Int(node) }.map(\.cost).max())
            #expect(path.totalCost == found.costs[node] && path.nodes.first == found.sources[node])
            Self.requireWay(path, in: graph)
        }
    }

    @Test(arguments: RandomGraph.seeds) func aSteinerTreeReachesItsTargetsAndNoMore(seed: UInt64) throws {
        let graph = RandomGraph(seed: seed)
        let table = graph.distances()
        let targets = graph.nodes.filter { $0 % 3 == 2 }
        let reached = targets.filter { table[0][$0] < .infinity }
        let found = try SteinerTree(from: 0, to: targets.map(NodeIndex.init), in: graph.topology(), Job())
        #expect(found.reachedTargetCount == reached.count)
        let paths = reached.map { found.tree.path(to: NodeIndex($0)) }
        #expect(Set(found.nodes) == Set([0] + paths.flatMap(\.nodes)) && Set(found.nodes).count == found.nodes.count)
        for path in paths { Self.requireWay(path, in: graph) }
        let costs = reached.map { table[0][$0] }
        #expect(((costs.max() ?? 0)...costs.reduce(0, +)).contains(found.totalWeight))
    }

    @Test(arguments: RandomGraph.seeds) func aPartOfASpanningTreeIsConnected(seed: UInt64) throws {
        let tree = try SpanningTree(from: 0, in: RandomGraph(seed: seed).topology(), Job())
        for wanted in [1, 2, 5] {
            let isInside = try tree.part(nodeCount: wanted, isMaximum: false, Job())
            let count = isInside.count { $0 }
            #expect(count == min(wanted, tree.nodes.count))
            #expect(tree.nodes.dropFirst().count { isInside[$0] && isInside[tree.parents[$0]] } == count - 1)
        }
    }

    @Test func aLightPartNeedNotHaveTheRoot() throws {
        let links = [(0, 1, 9.0), (1, 2, 1), (2, 3, 2)].map { RandomGraph.Link(source: $0, target: $1, weight: $2) }
        let graph = RandomGraph(nodeCount: 4, links: links, isUndirected: true, isWeighted: true)
        let tree = try SpanningTree(from: 0, in: graph.topology(), Job())
        #expect(try Array(tree.part(nodeCount: 3, isMaximum: false, Job())) == [false, true, true, true])
    }

    @Test(arguments: RandomGraph.seeds) func collapsedPathsJoinTheNodesAtThatDistance(seed: UInt64) throws {
        let graph = RandomGraph(seed: seed)
        let step = try graph.topology()
        let table = graph.distances(byHops: true)
        var pairs: [[Int]] = []
        let templates = [[step, step], [step, step, step], [step, step]]
        try CollapsedPaths.forEach(of: templates, nodeCount: graph.nodeCount, allowsLoops: false, Job()) {
            pairs.append([Int($0), Int($1)])
        }
        let wanted = graph.nodes.flatMap { from in
            graph.nodes.filter { [2, 3].contains(table[from][$0]) }.map { [from, $0] }
        }
        #expect(pairs.sorted { $0.lexicographicallyPrecedes($1) } == wanted)
    }

    @Test(arguments: RandomGraph.seeds) func certainInfluenceIsChosenGreedily(seed: UInt64) throws {
        let graph = RandomGraph(seed: seed, density: 1)
        let table = graph.distances(byHops: true)
        var search = InfluenceMaximization()
        search.probability = 1
        search.simulationCount = 2
        search.seedCount = 4
        var left = Set(graph.nodes)
        let choices = try search.run(on: graph.topology(), Job())
        #expect(Set(choices.map(\.node)).count == min(4, graph.nodeCount))
        for choice in choices {
            let gains = graph.nodes.map { from in Double(left.count { table[from][$0] < .infinity }) }
            #expect(choice.gain == gains[Int(choice.node)] && choice.gain == gains.max())
            left = left.filter { table[Int(choice.node)][$0] == .infinity }
        }
    }

    @Test func uncertainInfluenceHasTheExpectedSpread() throws {
        let star = RandomGraph((1...100).map { (0, $0) }, nodeCount: 101, isUndirected: false)
        var search = InfluenceMaximization()
        search.probability = 0.3
        search.simulationCount = 200
        let choice = try #require(search.run(on: star.topology(), Job()).first)
        #expect(choice.node == 0 && abs(choice.gain - 31) < 1.5)
    }

    @Test(arguments: RandomGraph.seeds) func aSampleHasItsShareOfAnyGraph(seed: UInt64) throws {
        let graph = RandomGraph(seed: seed, density: 1)
        var sampling = WalkSampling()
        sampling.seed = seed
        sampling.avoidsCommonNeighbours = seed.isMultiple(of: 3)
        sampling.starts = [0]
        for ratio in [0.5, 1] {
            sampling.ratio = ratio
            let isTaken = try sampling.run(on: graph.topology(), Job()).isTaken
            #expect(isTaken[0] && isTaken.count { $0 } == Int((ratio * Double(graph.nodeCount)).rounded()))
        }
    }
}
