import GraphModel
import QueryEngine
import QueryTestSupport
import Storage
import TestSupport
import Testing

/// A query that reads only labels or types counts segment by segment, and gives what a row for each entity gives.
@Suite struct CensusTests {
    private static let queries = [
        "MATCH (n) RETURN labels(n), count(*)", "MATCH (n:A) RETURN labels(n)[1], count(n), sum(size(labels(n)))",
        "MATCH (n) RETURN DISTINCT labels(n)", "MATCH (n) UNWIND labels(n) AS l RETURN l, count(n), count(DISTINCT l)",
        "MATCH (n:A:B) RETURN count(*)", "MATCH (n) WHERE n:B OR NOT n:A RETURN n:C, avg(size(labels(n))), count(*)",
        "MATCH (n) UNWIND [n:A, n:B] AS has UNWIND [1, 2] AS i RETURN has, sum(i)", "MATCH (n:Z) RETURN n:A, count(*)",
        "MATCH (n) WITH labels(n) AS ls UNWIND ls AS l RETURN min(l), size(collect(DISTINCT l)), count(l)",
        "MATCH ()-[r]->() RETURN type(r), count(r)", "MATCH ()-[r:R]->() RETURN type(r), count(*)",
        "MATCH ()-[r]->() WHERE type(r) <> 'S' RETURN DISTINCT type(r)",
        // These tell entities of one kind apart.
        "MATCH (n) RETURN labels(n), count(DISTINCT n)", "MATCH (n) RETURN labels(n), max(id(n)), count(n.k)",
        "MATCH (n) WHERE n:A AND n.k % 2 = 0 RETURN count(*)", "MATCH (n) WITH DISTINCT n RETURN n:A, count(*)",
        "MATCH (n) WITH n:A AS a, collect(n:B) AS l RETURN a, size([b IN l WHERE b]), l[size(l)]",
        "MATCH (n) WHERE n:B OR (n)-->() RETURN count(*)", "MATCH ()-[r]->() RETURN type(r), sum(id(r))",
    ]

    /// They concern the nodes from `$k` on.
    private static let changes = [
        "UNWIND range($k, $k + 280) AS k CREATE (n:A {k: k})-[:R]->(n)",
        "UNWIND range($k, $k + 70) AS k CREATE (:B:A {k: k})-[:S]->({k: k})-[:R]->(:C)",
        "MATCH (n) WHERE $k <= n.k < $k + 3 SET n:C", "MATCH (n) WHERE $k <= n.k < $k + 40 REMOVE n:A",
        "MATCH (n) WHERE $k <= n.k < $k + 9 DETACH DELETE n", "MATCH (n {k: $k})-[r]-() DELETE r",
        "MATCH (n {k: $k}) SET n.seen = true",
    ]

    private static func compare(_ engines: [QueryEngine], in transaction: Transaction, _ comment: String) throws {
        for query in queries {
            let answers = try engines.map {
                try Graph.run(try $0.prepare(query, dialect: .cypher9, over: transaction), transaction).sorted
            }
            #expect(answers[0] == answers[1], "\(comment): \(query)")
        }
    }

    /// One that takes a census, and the plainest one.
    private static func engines(batchRowCount: Int = 1024) -> [QueryEngine] {
        [true, false].map { mergesRows in
            var options = QueryEngine.Options()
            (options.mergesRows, options.batchRowCount) = (mergesRows, batchRowCount)
            return QueryEngine(options)
        }
    }

    private static func makeGraph(rangeBits: UInt8) throws -> Graph {
        try Graph(try makeSmallStore(nodeRangeBits: rangeBits))
    }

    @Test(arguments: 1...6 as ClosedRange<UInt64>)
    func theAnswersAreThoseOfThePlainestPlan(seed: UInt64) throws {
        var generator = SeededGenerator(seed: seed)
        let graph = try Self.makeGraph(rangeBits: seed % 2 == 0 ? 4 : 9)
        let engines = Self.engines(batchRowCount: [1024, 16, 3][Int(seed % 3)])
        for round in 0..<10 {
            let before = graph.store.beginRead()
            let change = Self.changes[round < 2 ? round : .random(in: Self.changes.indices, using: &generator)]
            try graph.run(change, ["k": .integer(.random(in: 0..<300, using: &generator))])
            try Self.compare(engines, in: before, "seed \(seed), before round \(round)")
            if round == 1 || Int.random(in: 0..<3, using: &generator) == 0 { try graph.store.checkpoint() }
            try Self.compare(engines, in: graph.store.beginRead(), "seed \(seed), round \(round)")
        }
        let open = graph.committer.begin(nodes: 10, relationships: 10)
        _ = try graph.lines(in: open, "MATCH (n:A) WITH n LIMIT 5 REMOVE n:A CREATE (n)-[:T]->(:B)")
        try Self.compare(engines, in: open, "seed \(seed), own changes")
    }

    @Test func aSegmentMayHaveManyKinds() throws {
        let graph = try Self.makeGraph(rangeBits: 9)
        try graph.run("UNWIND range(1, 300) AS k CREATE (n:A {k: k})-[:$('T' + k % 90)]->(n) SET n:$('L' + k % 90)")
        try graph.store.checkpoint()
        try graph.run("MATCH (n {k: 100}) DETACH DELETE n")
        try Self.compare(Self.engines(), in: graph.store.beginRead(), "90 kinds")
    }

    @Test func oneEntityStandsForAllOfItsKind() throws {
        let graph = try Self.makeGraph(rangeBits: 9)
        try graph.run("UNWIND range(0, 299) AS k CREATE (n:$(['A', 'B'][k % 2]) {k: k})-[:R]->(n)")
        try graph.store.checkpoint()
        try graph.run("MATCH (n {k: 299}) SET n:C")
        var (census, cursor) = (Census(), 0 as UInt64)
        _ = graph.store.beginRead().takeCensus(nil, areNodes: true, cursor: &cursor, into: &census)
        // The overlay tells only that one of the last 64 ids has changed.
        #expect(census.kinds.map(\.count) == [128, 128] && census.others == ContiguousArray(256..<300))
        cursor = 0
        _ = graph.store.beginRead().takeCensus(nil, areNodes: false, cursor: &cursor, into: &census)
        #expect(census.kinds.map(\.count) == [300] && census.others.isEmpty)
    }
}
