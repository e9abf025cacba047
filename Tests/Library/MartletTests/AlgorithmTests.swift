import Martlet
import Testing

/// The typed calls of graph algorithms.
@Suite struct AlgorithmTests {
    /// Two triangles with a bridge from town 2 to town 3.
    private static let fill = """
        UNWIND range(0, 5) AS k CREATE (n:Town {k: k, zero: 0}) WITH collect(n) AS towns
        UNWIND [[0, 1], [1, 2], [2, 0], [2, 3], [3, 4], [4, 5], [5, 3]] AS ends
        WITH towns, towns[ends[0]] AS a, towns[ends[1]] AS b CREATE (a)-[:ROAD {length: a.k + b.k}]->(b)
        RETURN DISTINCT towns
        """

    private static func withTowns(
        _ orientation: NamedGraph.Orientation,
        _ body: @escaping @Sendable (GraphDatabase, NamedGraph, [NodeID]) throws -> Void
    ) throws {
        try withDatabase { db in
            let towns = try db.query(fill).single(as: [NodeID].self)
            let projection = NamedGraph.Projection(
                labels: ["Town"], orientation: orientation, nodeProperties: ["k", "zero"],
                relationshipProperties: ["length"])
            try body(db, try db.project("the `towns'", projection), towns)
        }
    }

    @Test func nodesAreRanked() throws {
        try Self.withTowns(.undirected) { _, graph, towns in
            #expect(try graph.run(.degree).map(\.node) == towns)
            #expect(try graph.run(.degree.weighted(by: "length")).map(\.value) == [3, 4, 10, 20, 16, 17])
            #expect(try graph.run(.betweenness()).map(\.value) == [0, 0, 6, 6, 0, 0])
            #expect(try graph.run(.betweenness(sampleSize: 1, seed: 1)).map(\.value) != [0, 0, 6, 6, 0, 0])
            let rankings: [NamedGraph.Algorithm<NodeValue<Double>>] = [
                .pageRank(), .articleRank(), .eigenvector(maxIterations: 50), .closeness, .harmonic,
            ]
            for ranking in rankings {
                let best = try graph.run(ranking).sorted { $0.value > $1.value }.prefix(2)
                #expect(Set(best.map(\.node)) == [towns[2], towns[3]])
            }
            let personal = try graph.run(.pageRank(dampingFactor: 0, maxIterations: 3, sources: [towns[1]]))
            #expect(personal.map(\.value) == [0, 1, 0, 0, 0, 0])
            #expect(try graph.run(.articulationPoints) == [towns[2], towns[3]])
            #expect(try graph.run(.bridges).map(Set.init) == [[towns[2], towns[3]]])
        }
    }

    @Test func communitiesAreFoundAndKept() throws {
        try Self.withTowns(.undirected) { db, graph, _ throws in
            func sizes(_ algorithm: NamedGraph.Algorithm<NodeValue<Int>>) throws -> [Int] {
                Dictionary(grouping: try graph.run(algorithm), by: \.value).values.map(\.count)
            }
            #expect(try sizes(.weakComponents) == [6])
            #expect(try sizes(.strongComponents) == [6])
            #expect(try sizes(.louvain) == [3, 3])
            #expect(try sizes(.leiden(resolution: 0.01, seed: 1)) == [6])
            #expect(try sizes(.labelPropagation(maxIterations: 5)).count <= 2)
            #expect(try graph.run(.coreNumber).allSatisfy { $0.value == 2 })
            #expect(try graph.run(.triangleCount).allSatisfy { $0.value == 1 })
            #expect(try graph.run(.clusteringCoefficient).count { $0.value == 1 } == 4)
            #expect(try graph.run(.leiden(seed: 1), into: .graph(property: "region")) == 6)
            #expect(abs(try graph.run(.modularity(of: "region")).reduce(0, +) - 5 / 14) < 1e-9)
            #expect(try graph.run(.louvain, into: .database(property: "region")) == 6)
            #expect(try db.query("MATCH (n:Town) RETURN count(DISTINCT n.region)").single(as: Int.self) == 2)
        }
    }

    @Test func pathsAreFound() throws {
        try Self.withTowns(.natural) { _, graph, towns in
            let (first, last) = (towns[0], towns[5])
            let searches: [NamedGraph.Algorithm<NodeRoute>] = [
                .shortestPaths(from: first, to: [last]), .shortestPaths(from: first, delta: 1),
                .shortestPaths(from: first, to: last, count: 2),
                .shortestPath(from: first, to: last, latitude: "zero", longitude: "zero"),
            ]
            for search in searches {
                let route = try #require(try graph.run(search.weighted(by: "length")).last)
                #expect(route.nodes == towns && route.costs == [0, 1, 4, 9, 16, 25] && route.totalCost == 25)
            }
            #expect(try graph.run(.breadthFirst(from: first, maxDepth: 1)) == [[first, towns[1]]])
            #expect(try graph.run(.depthFirst(from: first)) == [towns])
            let walks = try graph.run(.randomWalks(from: [first], length: 3, countPerNode: 1, seed: 1))
            #expect(walks == [Array(towns.prefix(3))])
            #expect(try graph.run(.allDistances).map(\.value).max() == 5)
            #expect(try graph.run(.spanningTree(from: first).weighted(by: "length")).map(\.value).reduce(0, +) == 23)
            #expect(try graph.run(.topologicalOrder).isEmpty)
        }
    }

    @Test func similarNodesAreFound() throws {
        try Self.withTowns(.natural) { _, graph, towns in
            let similar = try graph.run(.nodeSimilarity(countPerNode: 1))
            #expect(similar.map { [$0.first, $0.second] } == [[towns[2], towns[5]], [towns[5], towns[2]]])
            #expect(try graph.run(.nearestNeighbours(by: ["k"], countPerNode: 1, seed: 1)).first?.second == towns[1])
            #expect(try graph.run(.fastRP(dimension: 4, seed: 1)).map(\.value.count) == [4, 4, 4, 4, 4, 4])
        }
    }

    @Test func aTaskUsesAGraphUntilItIsDropped() async throws {
        let db = try GraphDatabase.inMemory()
        try await db.query(Self.fill)
        let graph = try await db.project("all", .init(labels: ["Town"], types: ["ROAD"]))
        let degree: NamedGraph.Algorithm<NodeValue<Double>> = .degree.restricted(types: ["ROAD"]).with("concurrency", 1)
        #expect(try await db.graph(named: "all").run(degree).map(\.value) == [1, 1, 2, 1, 1, 1])
        #expect(try await graph.run(degree, into: .database(property: "degree")) == 6)
        try await graph.drop()
        let error = await #expect(throws: GraphError.self) { try await graph.run(degree) }
        #expect(error?.code == .procedureCallFailed && error?.message.contains("`all` does not exist") == true)
    }
}
