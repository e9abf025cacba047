import GraphAlgorithms
import GraphModel
import Testing

@Suite struct PathTests {
    /// Whether it follows relationships of the graph, and its costs are the sums of their weights.
    private static func isPath(_ path: WeightedPath, in topology: Topology) -> Bool {
        path.costs.first == 0
            && path.places.indices.allSatisfy { step in
                let entry = topology.outgoing[path.nodes[step]][Int(path.places[step])]
                return entry.target == path.nodes[step + 1] && path.costs[step] + entry.weight == path.costs[step + 1]
            }
    }

    @Test(arguments: RandomGraph.seeds) func shortestPathsHaveTheLeastCosts(seed: UInt64) throws {
        let graph = RandomGraph(seed: seed, leastWeight: 0)
        let topology = try graph.topology()
        let table = graph.distances()
        let paths = try ShortestPaths(from: 0, in: topology, Job())
        #expect(paths.targets.map(paths.cost) == table[0].filter { $0 < .infinity }.sorted())
        for target in paths.targets {
            let path = paths.path(to: target)
            #expect(Self.isPath(path, in: topology) && path.totalCost == table[0][Int(target)])
            #expect(path.nodes.first == 0 && path.nodes.last == target)
        }
        let wanted = graph.nodes.suffix(2).map(NodeIndex.init)
        let some = try ShortestPaths(from: 0, to: wanted, in: topology, Job())
        #expect(some.targets.sorted() == wanted.filter(paths.targets.contains))
        #expect(some.targets.allSatisfy { some.cost(to: $0) == table[0][Int($0)] })
        var pairs = table.map { $0.map { _ in Double.infinity } }
        try ShortestPaths.forEachPair(in: topology, Job()) { source, target, cost in
            pairs[Int(source)][Int(target)] = cost
            return true
        }
        #expect(pairs == table)
    }

    /// Thirds make sums that are rounded.
    @Test(arguments: RandomGraph.seeds, [Double.leastNonzeroMagnitude, 0.7, .infinity])
    func deltaSteppingFindsTheCostsOfDijkstra(seed: UInt64, delta: Double) throws {
        var graph = RandomGraph(seed: seed, nodeCountMaximum: 200, leastWeight: 0)
        for place in graph.links.indices { graph.links[place].weight /= 3 }
        let topology = try graph.topology()
        let wanted = try ShortestPaths(from: 0, in: topology, Job())
        let search = try DeltaStepping(from: 0, delta: delta, in: topology, .parallel(chunkSize: 8))
        #expect(search.costs.count { $0 < .infinity } == wanted.targets.count)
        #expect(wanted.targets.allSatisfy { search.costs[$0] == wanted.cost(to: $0) })
        let trace = try search.paths(Job())
        for target in wanted.targets {
            let path = trace(target)
            #expect(Self.isPath(path, in: topology) && path.totalCost == search.costs[target])
            #expect(path.nodes.first == 0 && path.nodes.last == target)
        }
    }

    /// The estimates are exact at odd nodes and 0 at the others, so they are not consistent.
    @Test(arguments: RandomGraph.seeds) func estimatesThatAreNeverTooHighKeepThePathCheapest(seed: UInt64) throws {
        let graph = RandomGraph(seed: seed)
        let topology = try graph.topology()
        let table = graph.distances()
        for target in graph.nodes {
            let path = try ShortestPaths.path(from: 0, to: NodeIndex(target), in: topology, Job()) {
                $0 % 2 == 1 ? min(1000, table[Int($0)][target]) : 0
            }
            #expect(path?.totalCost ?? .infinity == table[0][target])
            #expect(path.map { Self.isPath($0, in: topology) } ?? true)
        }
    }

    @Test(arguments: RandomGraph.seeds) func theCheapestPathsAreAllPathsInOrder(seed: UInt64) throws {
        let graph = RandomGraph(seed: seed, nodeCountMaximum: 7, leastWeight: 0)
        let topology = try graph.topology()
        let target = graph.nodeCount - 1
        var search = try CheapestPaths(from: 0, to: NodeIndex(target), in: topology, Job())
        var found: [WeightedPath] = []
        while let path = try search.next() { found.append(path) }
        let wanted = graph.simplePaths(from: 0).filter { $0.nodes.last == target }
        #expect(found.map(\.totalCost) == wanted.map(\.cost).sorted())
        #expect(Set(found.map(\.places)).count == found.count)
        #expect(found.allSatisfy { Self.isPath($0, in: topology) })
    }

    /// Long, thin graphs are searched forward, and dense ones backward.
    @Test(arguments: RandomGraph.seeds) func breadthFirstSearchGoesDepthByDepth(seed: UInt64) throws {
        let graph = RandomGraph(seed: seed, nodeCountMaximum: seed < 8 ? 130 : 40)
        let depths = graph.distances(byHops: true)[0]
        var search = BreadthFirstSearch()
        search.depthMaximum = seed % 3 == 0 ? 2 : .max
        let outcome = try search.run(from: 0, in: graph.topology(), .parallel())
        let reached = graph.nodes.filter { depths[$0] <= Double(search.depthMaximum) }
        #expect(outcome.nodes.map(Int.init).sorted() == reached)
        let reported = outcome.nodes.indices.map { place in Double(outcome.depthEnds.count { $0 <= place }) }
        #expect(outcome.nodes.map { depths[Int($0)] } == reported)
        let middle = outcome.nodes.count / 2
        search.targets = Array(outcome.nodes[middle...])
        #expect(try search.run(from: 0, in: graph.topology(), Job()).nodes.elementsEqual(outcome.nodes[...middle]))
    }

    @Test(arguments: RandomGraph.seeds) func depthFirstSearchGoesAsRecursionDoes(seed: UInt64) throws {
        let topology = try RandomGraph(seed: seed).topology()
        var search = DepthFirstSearch()
        search.depthMaximum = seed % 3 == 0 ? 2 : .max
        var wanted: [NodeIndex] = []
        func visit(_ node: NodeIndex, depth: Int) {
            wanted.append(node)
            if depth == search.depthMaximum { return }
            for target in topology.outgoing[node].targets where !wanted.contains(target) {
                visit(target, depth: depth + 1)
            }
        }
        visit(0, depth: 0)
        #expect(try Array(search.run(from: 0, in: topology, Job())) == wanted)
        search.targets = [wanted[wanted.count / 2]]
        #expect(try search.run(from: 0, in: topology, Job()).elementsEqual(wanted[...(wanted.count / 2)]))
    }

    @Test(arguments: RandomGraph.seeds, [false, true]) func aSpanningTreeWeighsAsKruskalsDoes(
        seed: UInt64, isMaximum: Bool
    ) throws {
        let graph = RandomGraph(seed: seed, leastWeight: -1)
        let components = graph.components(over: graph.bothWays)
        var trees = Array(graph.nodes)
        var wanted = 0.0
        for link in graph.links.sorted(by: { isMaximum ? $0.weight > $1.weight : $0.weight < $1.weight })
        where components[link.source] == 0 && trees[link.source] != trees[link.target] {
            trees = trees.map { [trees] in $0 == trees[link.source] ? trees[link.target] : $0 }
            wanted += link.weight
        }
        let tree = try SpanningTree(from: 0, in: graph.topology(), isMaximum: isMaximum, Job())
        #expect(tree.totalWeight == wanted)
        #expect(tree.nodes.map(Int.init).sorted() == graph.nodes.filter { components[$0] == 0 })
        for node in tree.nodes.dropFirst() {
            #expect(
                graph.bothWays.contains {
                    $0.source == tree.parents[node] && $0.target == node && $0.weight == tree.weights[node]
                })
        }
    }

    @Test(arguments: RandomGraph.seeds.filter { $0 % 2 == 0 }) func aTopologicalOrderLeavesOutWhatACycleReaches(
        seed: UInt64
    ) throws {
        let graph = RandomGraph(seed: seed, density: 1)
        let table = graph.distances()
        let onCycles = graph.arcs.filter { table[$0.target][$0.source] < .infinity }.map(\.source)
        let order = try TopologicalOrder(of: graph.topology(), Job())
        let nodes = order.nodes.map(Int.init)
        #expect(nodes.sorted() == graph.nodes.filter { node in onCycles.allSatisfy { table[$0][node] == .infinity } })
        for (place, node) in nodes.enumerated() {
            let sources = graph.arcs.filter { $0.target == node }.map(\.source)
            #expect(sources.allSatisfy(nodes[..<place].contains))
            #expect(order.depths[node] == sources.map { order.depths[$0] + 1 }.max() ?? 0)
        }
    }
}
