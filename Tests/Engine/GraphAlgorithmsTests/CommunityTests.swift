import GraphAlgorithms
import GraphModel
import Testing

@Suite struct CommunityTests {
    @Test(arguments: RandomGraph.seeds) func componentsAreWhatReachesEachOther(seed: UInt64) throws {
        let graph = RandomGraph(seed: seed, leastWeight: -1)
        let topology = try graph.topology()
        var weak = WeakComponents()
        #expect(try weak.run(on: topology, .parallel()).map(Int.init) == graph.components(over: graph.bothWays))
        weak.threshold = 0
        let heavy = graph.bothWays.filter { $0.weight > 0 }
        #expect(try weak.run(on: topology, .parallel()).map(Int.init) == graph.components(over: heavy))
        #expect(try StrongComponents.run(on: topology, Job()).map(Int.init) == graph.components(over: graph.arcs))
    }

    @Test(arguments: RandomGraph.seeds) func coreNumbersAreThoseOfPeeling(seed: UInt64) throws {
        let graph = RandomGraph(seed: seed)
        let arcs = graph.bothWays.filter { $0.source != $0.target }
        var wanted = graph.nodes.map { _ in 0 }
        var rest = Set(graph.nodes)
        for least in 1... {
            while let weak = rest.first(where: { node in
                arcs.count { $0.source == node && rest.contains($0.target) } < least
            }) {
                rest.remove(weak)
            }
            if rest.isEmpty { break }
            for node in rest { wanted[node] = least }
        }
        #expect(try Array(CoreNumbers.run(on: graph.topology(), .parallel())) == wanted)
    }

    @Test(arguments: RandomGraph.seeds) func trianglesAreAllTriplesOfNeighbours(seed: UInt64) throws {
        let graph = RandomGraph(seed: seed, nodeCountMaximum: 16, density: 5)
        let maximum = seed % 3 == 0 ? 8 : Int.max
        let isKept = graph.nodes.map { node in graph.bothWays.count { $0.source == node } <= maximum }
        let arcs = graph.bothWays.filter { $0.source != $0.target && isKept[$0.source] && isKept[$0.target] }
        let neighbours = graph.nodes.map { node in Set(arcs.filter { $0.source == node }.map(\.target)) }
        let all = Set(
            arcs.flatMap { arc in
                neighbours[arc.source].intersection(neighbours[arc.target]).map { Set([arc.source, arc.target, $0]) }
            })
        let counts = graph.nodes.map { node in all.count { $0.contains(node) } }
        let triangles = try Triangles(of: graph.topology(), degreeMaximum: maximum, .parallel())
        #expect(Array(triangles.counts) == zip(counts, isKept).map { $1 ? $0 : -1 })
        #expect(triangles.totalCount == all.count)
        var listed: [Set<Int>] = []
        try triangles.forEach(Job()) {
            listed.append([Int($0), Int($1), Int($2)])
            return true
        }
        #expect(listed.count == all.count && Set(listed) == all)
        let coefficients = zip(counts, neighbours).map { Double(2 * $0) / Double(max(1, $1.count * ($1.count - 1))) }
        #expect(try areClose(triangles.clusteringCoefficients(Job()), coefficients))
    }

    /// By its definition, as a sum over all pairs of nodes.
    private static func modularity(_ communities: [NodeIndex], _ graph: RandomGraph, resolution: Double = 1) -> Double {
        let arcs = graph.bothWays
        let total = arcs.reduce(0) { $0 + $1.weight }
        if total == 0 { return 0 }
        var strengths = graph.nodes.map { _ in 0.0 }
        for arc in arcs { strengths[arc.source] += arc.weight }
        var sum = arcs.filter { communities[$0.source] == communities[$0.target] }.reduce(0) { $0 + $1.weight }
        for one in graph.nodes {
            for other in graph.nodes where communities[one] == communities[other] {
                sum -= resolution * strengths[one] * strengths[other] / total
            }
        }
        return sum / total
    }

    @Test(arguments: RandomGraph.seeds) func modularityIsThatOfItsDefinition(seed: UInt64) throws {
        let graph = RandomGraph(seed: seed, leastWeight: 0)
        let communities = try Job().buffer(count: graph.nodeCount) { NodeIndex($0 % 3) }
        let found = try Modularity(of: communities, in: graph.topology(), resolution: 0.7, .parallel()).total
        let total = graph.arcs.reduce(0) { $0 + $1.weight }
        let parts = (0..<3).map { community in
            let leaving = graph.arcs.filter { $0.source % 3 == community }
            let inner = leaving.filter { $0.target % 3 == community }.reduce(0) { $0 + $1.weight }
            let share = leaving.reduce(0) { $0 + $1.weight } / total
            return total > 0 ? inner / total - 0.7 * share * share : 0
        }
        #expect(areClose([found], [parts.reduce(0, +)]))
    }

    @Test(arguments: RandomGraph.seeds, [CommunitySearch.Method.louvain, .leiden])
    func eachLevelHasTheModularityThatItReports(seed: UInt64, method: CommunitySearch.Method) throws {
        let graph = RandomGraph(seed: seed, nodeCountMaximum: 40, leastWeight: 0)
        var search = CommunitySearch(method)
        search.seed = seed
        search.keepsLevels = true
        search.resolution = seed % 3 == 0 ? 2 : 1
        search.levelCountMaximum = seed % 7 == 0 ? 1 : 10
        // Such communities are not connected.
        if seed % 5 == 0 { search.seeds = try Job().buffer(count: graph.nodeCount) { NodeIndex($0 / 4) } }
        let outcome = try search.run(on: graph.topology(), .parallel())
        let wanted = outcome.levels.map { Self.modularity(Array($0), graph, resolution: search.resolution) }
        #expect(areClose(outcome.modularities, wanted))
        #expect(zip(wanted, wanted.dropFirst()).allSatisfy { $0 <= $1 + 1e-12 })
        let last = Array(try #require(outcome.levels.last))
        search.keepsLevels = false
        #expect(try search.run(on: graph.topology(), Job()).levels.map(Array.init) == [last])
        guard method == .leiden else { return }
        let inside = graph.bothWays.filter { last[$0.source] == last[$0.target] }
        #expect(Set(graph.components(over: inside)).count == Set(last).count)
    }

    @Test func aRingOfCliquesFallsIntoThem() throws {
        let cliques = (0..<40).flatMap { one in (one + 1..<one / 5 * 5 + 5).map { (one, $0) } }
        let ring = (0..<8).map { ($0 * 5, ($0 * 5 + 9) % 40) }
        let topology = try RandomGraph(cliques + ring, nodeCount: 40).topology()
        let wanted = (0..<40).map { NodeIndex($0 / 5) }
        for method in [CommunitySearch.Method.louvain, .leiden] {
            let outcome = try CommunitySearch(method).run(on: topology, Job())
            #expect(outcome.levels.map(Array.init) == [wanted])
            #expect(outcome.didConverge)
        }
    }

    @Test(arguments: RandomGraph.seeds.filter { $0 % 2 == 1 })
    func afterLabelPropagationEachNodeIsWithAMajority(seed: UInt64) throws {
        let graph = RandomGraph(seed: seed)
        var propagation = LabelPropagation()
        propagation.iterationCountMaximum = 1000
        let votes = try Job().buffer(count: graph.nodeCount) { seed % 3 == 0 ? Double($0 % 3 + 1) : 1 }
        propagation.nodeWeights = votes
        let outcome = try propagation.run(on: graph.topology(), Job())
        #expect(outcome.didConverge)
        for node in graph.nodes {
            let cast = graph.arcs.filter { $0.source == node }.map {
                (outcome.communities[$0.target], $0.weight * votes[$0.target])
            }
            let sums = Dictionary(cast, uniquingKeysWith: +)
            #expect(sums[outcome.communities[node]] == sums.values.max())
        }
    }
}
