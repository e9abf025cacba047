import GraphModel
import Storage
import Testing

/// Applications store a vector of zeros for "no embedding yet". It is nearer to each cluster than any other cluster is.
struct EqualVectorTests {
    private let world: SearchModelTests.World
    private let centres: [[Double]]
    private static let zero = [Double](repeating: 0, count: 32)

    init() throws {
        let world = try SearchModelTests.World(seed: 3)
        centres = (0..<50).map { _ in Self.zero.map { _ in Double.random(in: -1...1, using: &world.random) } }
        self.world = world
    }

    private func vector(near cluster: Int) -> [Double] {
        centres[cluster % centres.count].map { $0 + Double.random(in: -0.1...0.1, using: &world.random) }
    }

    /// The clusters of the hits; -1 for a vector of zeros.
    private func search(_ query: [Double], limit: Int) throws -> [String] {
        try world.graph.lines(
            "CALL db.index.vector.queryNodes('i', \(limit), $q) YIELD node RETURN node.cluster",
            ["q": .list(query.map(Value.float))])
    }

    private func add(_ keys: Range<Int>) throws {
        let rows = keys.map { key in
            let cluster = key % 2 == 0 ? -1 : key / 2 % centres.count
            let coordinates = cluster < 0 ? Self.zero : vector(near: cluster)
            return Value.list([.integer(Int64(key)), .integer(Int64(cluster)), .list(coordinates.map(Value.float))])
        }
        try world.graph.run(
            "UNWIND $rows AS row CREATE (:V {k: row[0], cluster: row[1], v: row[2]})", ["rows": .list(rows)],
            reserve: keys.count)
    }

    private func expectRightHits() throws {
        let missed = try (0..<150).count {
            try search(vector(near: $0), limit: 10) != Array(repeating: "\($0 % 50)", count: 10)
        }
        #expect(missed == 0)
        #expect(try search(Self.zero, limit: 200) == Array(repeating: "-1", count: 200))
    }

    @Test func manyEqualVectorsHideNoOthersAndAreAllFound() throws {
        try add(0..<6000)
        try world.graph.run(
            "CREATE VECTOR INDEX i FOR (n:V) ON n.v OPTIONS {indexConfig: {`vector.similarity_function`: 'euclidean'}}")
        try world.settle()
        try expectRightHits()
        // Merges keep the links of the graph. The first zeros, by which the others were reached, go away.
        for round in 0..<4 {
            try world.graph.run("MATCH (n:V) WHERE n.cluster = -1 AND n.k < \(100 * (round + 1)) DELETE n")
            try add(6000 + 700 * round..<6700 + 700 * round)
            try world.settle()
        }
        try expectRightHits()
        #expect(world.graph.store.check().problems == [])
    }
}
