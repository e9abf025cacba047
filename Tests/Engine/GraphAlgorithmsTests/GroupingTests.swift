import GraphAlgorithms
import GraphModel
import Testing

/// Colours, cuts, clusters and embeddings: what must hold for any graph, and what they find in planted groups.
@Suite struct GroupingTests {
    private static let groupSize = 25

    /// Four groups. Each node has six neighbours in its own, and every fifth one also one in the next.
    private static let planted: RandomGraph = {
        let count = 4 * groupSize
        let within = (0..<count).flatMap { node in
            [1, 3, 8].map { (node, node - node % groupSize + (node + $0) % groupSize) }
        }
        return RandomGraph(
            within + stride(from: 0, to: count, by: 5).map { ($0, ($0 + groupSize + 1) % count) }, nodeCount: count)
    }()

    private static func lists(_ vectors: [[Double]]) throws -> Lists<Double> {
        let flat = vectors.flatMap(\.self)
        return Lists(
            starts: try Job().buffer(count: vectors.count + 1) { $0 * vectors[0].count },
            elements: try Job().buffer(count: flat.count) { flat[$0] })
    }

    /// The share of the five nearest of each node that are in its own group. Chance gives a quarter.
    private static func purity(of embeddings: Lists<Double>) throws -> Double {
        var search = NearestNeighbours()
        search.countPerNode = 5
        let matches = try search.run(on: [Feature(vectors: embeddings, .cosine, Job())], Job()).matches
        let own = planted.nodes.map { node in matches[node].count { Int($0.node) / groupSize == node / groupSize } }
        return Double(own.reduce(0, +)) / Double(5 * planted.nodeCount)
    }

    @Test(arguments: RandomGraph.seeds) func neighboursHaveDifferentColours(seed: UInt64) throws {
        let graph = RandomGraph(seed: seed)
        let colors = try Coloring.run(on: graph.topology(), Job())
        let arcs = graph.bothWays.filter { $0.source != $0.target }
        #expect(arcs.allSatisfy { colors[$0.source] != colors[$0.target] })
        #expect(graph.nodes.allSatisfy { node in colors[node] <= arcs.count { $0.source == node } })
    }

    @Test(arguments: RandomGraph.seeds) func aCutHasItsShareOfTheWeight(seed: UInt64) throws {
        let graph = RandomGraph(seed: seed)
        var search = MaximumCut()
        search.partCount = 3
        let cut = try search.run(on: graph.topology(), Job())
        let arcs = graph.arcs.filter { $0.source != $0.target }
        #expect(cut.weight == arcs.filter { cut.parts[$0.source] != cut.parts[$0.target] }.reduce(0) { $0 + $1.weight })
        #expect(3 * cut.weight >= 2 * arcs.reduce(0) { $0 + $1.weight })
    }

    @Test(arguments: RandomGraph.seeds) func conductanceIsTheShareThatLeaves(seed: UInt64) throws {
        let graph = RandomGraph(seed: seed)
        let communities = try Job().buffer(count: graph.nodeCount) { NodeIndex($0 % 3) }
        let shares = try Conductance.run(of: communities, in: graph.topology(), Job())
        for community in graph.nodes {
            let own = graph.arcs.filter { $0.source % 3 == community }
            let leaving = own.filter { $0.target % 3 != community }.reduce(0) { $0 + $1.weight }
            #expect(
                own.isEmpty ? shares[community].isNaN : shares[community] == leaving / own.reduce(0) { $0 + $1.weight })
        }
    }

    @Test(arguments: RandomGraph.seeds.filter { $0 % 2 == 1 }) func optimizationTellsItsModularity(seed: UInt64) throws
    {
        let topology = try RandomGraph(seed: seed).topology()
        let outcome = try ModularityOptimization().run(on: topology, Job())
        let alone = try Job().buffer(count: topology.nodeCount) { NodeIndex($0) }
        #expect(try outcome.modularity == Modularity(of: outcome.communities, in: topology, Job()).total)
        #expect(try outcome.modularity >= Modularity(of: alone, in: topology, Job()).total)
    }

    @Test func aNodeBetweenTwoCliquesIsInBoth() throws {
        let cliques = [0..<8, 8..<16].flatMap { nodes in
            nodes.flatMap { from in (from + 1..<nodes.upperBound).map { (from, $0) } }
        }
        let graph = RandomGraph(cliques + (4..<12).map { (16, $0) }, nodeCount: 18)
        var search = SpeakerListener()
        search.iterationCount = 200
        search.shareMinimum = 0.25
        let found = try search.run(on: graph.topology(), Job())
        let labels = graph.nodes.map { Array(found[$0]) }
        #expect(Set(labels[0..<8]).count == 1 && Set(labels[8..<16]).count == 1)
        #expect(labels[16] == labels[0] + labels[8] && labels[17] == [17])
    }

    @Test(arguments: 0..<10 as Range<UInt64>) func kMeansFindsDistantClusters(seed: UInt64) throws {
        let points = try Self.lists((0..<60).map { [Double($0 % 3) * 100 + Double($0 % 7), Double($0 % 5)] })
        var search = KMeans()
        search.clusterCount = 3
        search.spreadsCentroids = true
        search.attemptCount = 3
        search.seed = seed
        let outcome = try search.run(on: points, .parallel())
        #expect(
            Set(outcome.clusters).count == 3 && (3..<60).allSatisfy { outcome.clusters[$0] == outcome.clusters[$0 - 3] }
        )
        #expect(abs(outcome.centroids[Int(outcome.clusters[1])][0] - 103) < 0.5 && outcome.meanDistance < 4)
        #expect(try outcome.silhouettes(of: points, .parallel()).allSatisfy { $0 > 0.9 })
    }

    @Test func node2vecKeepsGroupsTogether() throws {
        var model = Node2Vec()
        model.dimension = 14
        model.walks.length = 20
        model.iterationCount = 2
        model.frequentShare = 1
        let outcome = try model.run(on: Self.planted.topology(), Job())
        #expect(try Self.purity(of: outcome.embeddings) > 0.9)
        #expect(outcome.losses[1] < outcome.losses[0])
    }

    @Test func hashGNNKeepsGroupsTogether() throws {
        var model = HashGNN()
        model.iterationCount = 3
        model.sampleCount = 32
        let embeddings = try model.run(on: Self.planted.topology(), .generated(dimension: 512, count: 2), .parallel())
        #expect(Set(embeddings.elements) == [0, 1])
        #expect(try Self.purity(of: embeddings) > 0.8)
    }

    @Test func aFilteredDescentFindsTheNearestTargets() throws {
        let count = 6000
        var random = SplitMix(seed: 1)
        let points = try Self.lists((0..<count).map { _ in (0..<4).map { _ in random.fraction() } })
        let feature = try Feature(vectors: points, .euclidean, Job())
        var search = NearestNeighbours()
        search.filter.sources = try Job().buffer(count: count) { $0 % 4 < 2 }
        search.filter.targets = try Job().buffer(count: count) { $0 % 5 == 0 }
        let exact = try search.run(on: [feature], Job())
        search.exactNodeCountMaximum = 0
        let found = try search.run(on: [feature], .parallel(chunkSize: 4096))
        #expect(exact.iterationCount == 1 && found.iterationCount > 1)
        var sharedCount = 0
        for node in 0..<count {
            let own = Set(found.matches[node].map(\.node))
            #expect(own.count == (node % 4 < 2 ? 10 : 0) && own.allSatisfy { $0 % 5 == 0 })
            sharedCount += exact.matches[node].count { own.contains($0.node) }
        }
        #expect(Double(sharedCount) > 0.95 * Double(10 * count / 2))
    }
}
