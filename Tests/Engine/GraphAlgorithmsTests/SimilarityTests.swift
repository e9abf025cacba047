import GraphAlgorithms
import GraphModel
import TestSupport
import Testing

extension BestMatches {
    var scores: [Double] { (0..<nodeCount).flatMap { self[$0].map(\.score) } }
}

@Suite struct SimilarityTests {
    /// For each node, the weight to each other.
    private static func table(_ graph: RandomGraph, hasLoops: Bool = true) -> [[Double]] {
        var table = graph.nodes.map { _ in graph.nodes.map { _ in 0.0 } }
        for arc in graph.arcs where hasLoops || arc.source != arc.target { table[arc.source][arc.target] += arc.weight }
        return table
    }

    private static func similarity(_ left: [Double], _ right: [Double], _ metric: NodeSimilarity.Metric) -> Double {
        func sum(_ term: (Double, Double) -> Double) -> Double { zip(left, right).map(term).reduce(0, +) }
        return switch metric {
        case .jaccard: sum(min) / sum(max)
        case .overlap: sum(min) / min(left.reduce(0, +), right.reduce(0, +))
        case .cosine: sum(*) / (sum { a, _ in a * a } * sum { _, b in b * b }).squareRoot()
        }
    }

    @Test(arguments: [NodeSimilarity.Metric.jaccard, .overlap, .cosine])
    func nodeSimilarityFollowsItsDefinition(metric: NodeSimilarity.Metric) throws {
        for seed in RandomGraph.seeds {
            let graph = RandomGraph(seed: seed)
            let rows = Self.table(graph, hasLoops: false).map { row in graph.isWeighted ? row : row.map { min($0, 1) } }
            var search = NodeSimilarity()
            search.metric = metric
            search.countPerNode = 3
            search.prefersLow = seed % 3 == 0
            search.cutoff = [0, 1e-42, 0.26, 0.26, 1e-42][Int(seed % 5)]
            let compared = graph.nodes.filter { rows[$0].contains { $0 > 0 } }
            let wanted = graph.nodes.map { node in
                let others = compared.contains(node) ? compared.filter { $0 != node } : []
                let scores = others.map { Self.similarity(rows[node], rows[$0], metric) }.filter { $0 >= search.cutoff }
                return Array(scores.sorted(by: search.prefersLow ? (<) : (>)).prefix(3))
            }
            let outcome = try search.run(on: graph.topology(), .parallel())
            #expect(outcome.comparedCount == compared.count)
            #expect(areClose(outcome.matches.scores, Array(wanted.joined())), "seed \(seed)")
            search.countOfAll = 5
            let best = wanted.joined().sorted(by: search.prefersLow ? (<) : (>)).prefix(5).sorted()
            #expect(areClose(try search.run(on: graph.topology(), Job()).matches.scores.sorted(), best), "seed \(seed)")
        }
    }

    private static func vectors(count: Int, length: Int) throws -> Lists<Double> {
        var random = SeededGenerator(seed: 1)
        return try Lists(
            starts: Job().buffer(count: count + 1) { $0 * length },
            elements: Job().buffer(count: count * length) { _ in Double.random(in: -1...1, using: &random) })
    }

    @Test(arguments: [Feature.VectorMetric.cosine, .pearson, .euclidean])
    func theDescentFindsNearlyAllNeighbours(metric: Feature.VectorMetric) throws {
        let count = 3000
        let feature = try Feature(vectors: Self.vectors(count: count, length: 11), metric, Job())
        var search = NearestNeighbours()
        let found = try search.run(on: [feature], .parallel(chunkSize: 4096))
        #expect(try search.run(on: [feature], Job()).matches.scores == found.matches.scores)
        search.exactNodeCountMaximum = count
        let exact = try search.run(on: [feature], Job())
        let hitCounts = (0..<count).map {
            Set(found.matches[$0].map(\.node)).intersection(exact.matches[$0].map(\.node)).count
        }
        #expect(hitCounts.reduce(0, +) > count * 10 * 97 / 100)
        #expect(found.didConverge && found.comparisonCount < exact.comparisonCount / 2)
    }

    @Test func vectorsOfAnyLengthAreCompared() throws {
        for length in 2...19 {
            let lists = try Self.vectors(count: 2, length: length)
            let (left, right) = (Array(lists[0]), Array(lists[1]))
            func centred(_ numbers: [Double]) -> [Double] { numbers.map { $0 - numbers.reduce(0, +) / Double(length) } }
            let wanted = [
                Self.similarity(left, right, .cosine), Self.similarity(centred(left), centred(right), .cosine),
                zip(left, right).map { ($0 - $1) * ($0 - $1) }.reduce(0, +).squareRoot(),
            ]
            let measures = [ListSimilarity.cosine, ListSimilarity.pearson, ListSimilarity.distance]
            withExtendedLifetime(lists) { #expect(areClose(measures.map { $0(lists[0], lists[1]) }, wanted)) }
        }
    }

    /// The first vectors can be had by the weight of the node itself alone, and are all of one length if there are many elements.
    @Test func anEmbeddingIsTheMeanOfTheNeighbours() throws {
        let dimension = 4096
        for seed in RandomGraph.seeds.prefix(4) {
            let graph = RandomGraph(seed: seed, nodeCountMaximum: 8)
            var embedding = FastRP()
            (embedding.dimension, embedding.iterationWeights) = (dimension, [2])
            let found = try embedding.run(on: graph.topology(), .parallel())
            (embedding.iterationWeights, embedding.selfInfluence) = ([], 1)
            let own = try embedding.run(on: graph.topology(), Job())
            for (node, weights) in Self.table(graph).enumerated() {
                let length = weights.map { $0 * $0 }.reduce(0, +).squareRoot()
                // Random vectors are nearly at right angles, so a product gives the share of one.
                let shares = graph.nodes.map { zip(found[node], own[$0]).map(*).reduce(0, +) }
                #expect(
                    areClose(shares, weights.map { length == 0 ? 0 : 2 * $0 / length }, within: 0.15), "seed \(seed)")
            }
            withExtendedLifetime((found, own)) {}
        }
    }

    @Test(arguments: [(1.0, 1.0), (0.25, 4), (100, 0.01), (1e-3, 1)])
    func aWalkTakesEachStepWithItsChance(returnFactor: Double, inOutFactor: Double) throws {
        // From 0 over 1: back, to their common neighbour 2 by two relationships, or on to 3.
        let links = [(0, 1, 1000.0), (0, 2, 0.001), (1, 2, 500), (1, 2, 1500), (1, 3, 3000)]
        let graph = RandomGraph(
            nodeCount: 5, links: links.map { .init(source: $0, target: $1, weight: $2) }, isUndirected: true,
            isWeighted: true)
        var walks = RandomWalks()
        (walks.length, walks.walksPerNode, walks.sources) = (3, 20_000, [0, 4])
        (walks.returnFactor, walks.inOutFactor) = (returnFactor, inOutFactor)
        var shares = [0.0, 0, 0, 0, 0]
        try walks.forEach(in: graph.topology(), Job()) { walk in
            shares[Int(walk[2])] += 1 / 20_000
            return true
        }
        let weights = [1000 / returnFactor, 0, 2000, 3000 / inOutFactor, 0]
        #expect(areClose(shares, weights.map { $0 / weights.reduce(0, +) }, within: 0.015))
    }
}
