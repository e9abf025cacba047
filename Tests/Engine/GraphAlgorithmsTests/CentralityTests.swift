import GraphAlgorithms
import GraphModel
import Testing

@Suite struct CentralityTests {
    @Test(arguments: RandomGraph.seeds) func pageRankSolvesItsEquation(seed: UInt64) throws {
        let graph = RandomGraph(seed: seed, leastWeight: -0.5)
        var ranking = PageRank()
        ranking.iterationCountMaximum = 1000
        ranking.tolerance = 1e-13
        ranking.dampingFactor = 0.6
        ranking.isArticleRank = seed % 3 == 0
        ranking.sources = seed % 5 == 0 ? [0] : []
        let outcome = try ranking.run(on: graph.topology(), .parallel())
        let arcs = graph.arcs.filter { $0.weight > 0 }
        let addend = ranking.isArticleRank ? Double(graph.arcs.count) / Double(graph.nodeCount) : 0
        var wanted = graph.nodes.map { ranking.sources.isEmpty || $0 == 0 ? 0.4 : 0 }
        for arc in arcs {
            let strength = arcs.filter { $0.source == arc.source }.reduce(0) { $0 + $1.weight }
            wanted[arc.target] += 0.6 * outcome.scores[arc.source] * arc.weight / (strength + addend)
        }
        #expect(outcome.didConverge)
        #expect(areClose(outcome.scores, wanted))
    }

    @Test func pageRankCountsItsStartAsAnIteration() throws {
        var ranking = PageRank()
        ranking.dampingFactor = 0.5
        ranking.iterationCountMaximum = 2
        let line = RandomGraph([(0, 1), (1, 2)], nodeCount: 3, isUndirected: false)
        let outcome = try ranking.run(on: line.topology(), Job())
        #expect(Array(outcome.scores) == [0.5, 0.75, 0.75])
        #expect(!outcome.didConverge)
    }

    @Test(arguments: RandomGraph.seeds.filter { $0 % 4 == 1 }) func theScoresAreAnEigenvector(seed: UInt64) throws {
        var graph = RandomGraph(seed: seed)
        graph.links += graph.nodes.dropFirst().map { RandomGraph.Link(source: 0, target: $0) }
        var centrality = EigenvectorCentrality()
        centrality.iterationCountMaximum = 5000
        centrality.tolerance = 1e-12
        let scores = try centrality.run(on: graph.topology(), .parallel(chunkSize: 16)).scores
        var product = graph.nodes.map { _ in 0.0 }
        for arc in graph.arcs { product[arc.target] += scores[arc.source] }
        let eigenvalue = zip(product, scores).reduce(0) { $0 + $1.0 * $1.1 }
        // In a connected graph, only that of the greatest eigenvalue has no entry below 0.
        #expect(scores.allSatisfy { $0 > 0 })
        #expect(areClose(scores.map { $0 * eigenvalue }, product))
    }

    @Test func theEigenvectorOfABipartiteGraphDoesNotSwing() throws {
        let star = RandomGraph((1...4).map { (0, $0) }, nodeCount: 5)
        let outcome = try EigenvectorCentrality().run(on: star.topology(), Job())
        let leaf = 0.125.squareRoot()
        #expect(outcome.didConverge)
        #expect(areClose(outcome.scores, [2 * leaf, leaf, leaf, leaf, leaf], within: 1e-6))
    }

    @Test(arguments: RandomGraph.seeds) func degreesSumTheWeightsAboveZero(seed: UInt64) throws {
        let graph = RandomGraph(seed: seed, leastWeight: -1)
        let wanted = graph.nodes.map { node in
            graph.arcs.filter { $0.target == node }.reduce(0) { $0 + max(0, $1.weight) }
        }
        #expect(try Array(DegreeCentrality.run(on: graph.topology().reversed, .parallel())) == wanted)
    }

    @Test(arguments: RandomGraph.seeds) func betweennessSharesOutAllShortestPaths(seed: UInt64) throws {
        let graph = RandomGraph(seed: seed, nodeCountMaximum: 8, density: 2)
        var wanted = graph.nodes.map { _ in 0.0 }
        for source in graph.nodes {
            for paths in Dictionary(grouping: graph.simplePaths(from: source), by: \.nodes.last).values {
                let least = paths.map(\.cost).min()
                let shortest = paths.filter { $0.cost == least }
                for node in shortest.flatMap({ $0.nodes.dropFirst().dropLast() }) {
                    wanted[node] += (graph.isUndirected ? 0.5 : 1) / Double(shortest.count)
                }
            }
        }
        #expect(try areClose(Betweenness().run(on: graph.topology(), .parallel()), wanted))
    }

    @Test func aSampleDrawsSourcesByTheirDegrees() throws {
        // Node 0 has nine relationships to node 2, and node 1 has one to node 3. Both lead on to node 4.
        let pairs = Array(repeating: (0, 2), count: 9) + [(1, 3), (2, 4), (3, 4)]
        let topology = try RandomGraph(pairs, nodeCount: 5, isUndirected: false).topology()
        var betweenness = Betweenness()
        betweenness.sampleSize = 1
        var sums = (heavy: 0.0, light: 0.0)
        for seed in 0..<1200 as Range<UInt64> {
            betweenness.seed = seed
            let scores = try betweenness.run(on: topology, Job())
            sums = (sums.heavy + scores[2 as Int], sums.light + scores[3 as Int])
        }
        #expect((840...960).contains(sums.heavy) && (60...140).contains(sums.light))
    }

    @Test(arguments: RandomGraph.seeds.prefix(24)) func closenessIsThatOfAllDistances(seed: UInt64) throws {
        let graph = RandomGraph(seed: seed, nodeCountMaximum: seed < 6 ? 140 : 20, density: 2)
        let table = graph.distances(byHops: true)
        let incoming = graph.nodes.map { node in table.map { $0[node] }.filter { $0 > 0 && $0 < .infinity } }
        let otherCount = Double(max(1, graph.nodeCount - 1))
        let plain = incoming.map { Double($0.count) / max(1, $0.reduce(0, +)) }
        let wanted: [(Closeness, [Double])] = [
            (.plain, plain), (.wassermanFaust, zip(plain, incoming).map { $0 * Double($1.count) / otherCount }),
            (.harmonic, incoming.map { $0.reduce(0) { $0 + 1 / $1 } / otherCount }),
        ]
        for (kind, scores) in wanted { #expect(try areClose(kind.run(on: graph.topology(), .parallel()), scores)) }
    }

    @Test(arguments: RandomGraph.seeds) func cutsAreWhatSplitsAComponent(seed: UInt64) throws {
        let graph = RandomGraph(seed: seed, nodeCountMaximum: 12, density: 2)
        func componentCount(_ links: [RandomGraph.Link]) -> Int {
            var rest = graph
            rest.links = links
            return Set(graph.components(over: rest.bothWays)).count
        }
        let count = componentCount(graph.links)
        // The node itself is left as one more component.
        let points = graph.nodes.map { node in
            componentCount(graph.links.filter { $0.source != node && $0.target != node }) > count + 1
        }
        let bridges = graph.links.indices.filter { place in
            componentCount(Array(graph.links[..<place] + graph.links[(place + 1)...])) > count
        }
        let cuts = try Cuts(of: graph.topology(), Job())
        #expect(Array(cuts.isArticulationPoint) == points)
        #expect(cuts.bridges.count == bridges.count)
        #expect(
            Set(cuts.bridges.map { Set([Int($0.parent), Int($0.child)]) })
                == Set(bridges.map { Set([graph.links[$0].source, graph.links[$0].target]) }))
    }
}
