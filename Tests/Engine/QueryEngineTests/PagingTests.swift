import FileSystem
import GraphModel
import QueryEngine
import QueryTestSupport
import Storage
import TestSupport
import Testing

/// A page that an index finds is the same as that part of all sorted rows.
@Suite struct PagingTests {
    /// `m` has several kinds, and values that an index orders otherwise than a query. Indexes have several chunks.
    private static func makeGraph(isChanged: Bool) throws -> Graph {
        var options = Store.Options()
        (options.usesLogThread, options.indexChunkEntryCount) = (false, 64)
        let graph = try Graph(try Store.open("store", fileSystem: CrashableFileSystem(), options: options))
        for key in ["k", "i", "t", "d", "m"] { try graph.run("CREATE INDEX FOR (n:P) ON (n.\(key))") }
        try graph.run(
            """
            UNWIND range(0, 1499) AS k CREATE (:P {
                k: k * 7 % 1500, i: CASE WHEN k % 2 = 0 THEN 11 ELSE k % 47 END, t: 'name ' + k * 7 % 250,
                d: datetime({epochSeconds: k * 37 % 90 * 1800, timezone: ['Z', '+01:00', 'Europe/Oslo'][k % 3]}),
                m: [k % 9, k % 8 / 2.0, 'a' + ['', '😀', '\\uFFFD', 'z'][k / 7 % 4] + k % 3, k % 2 = 0, [k % 2],
                    [9007199254740993, 9007199254740992.0, 0.0 / 0.0][k % 3], date('2020-01-0' + (1 + k % 5))][k % 7]})
            """)
        try graph.committer.finishSchemaWork()
        try graph.store.checkpoint()
        guard isChanged else { return graph }
        try graph.run("MATCH (n:P) WHERE n.k % 13 = 0 SET n.i = n.k % 50, n.t = 'name 2', n.m = 3")
        try graph.run("MATCH (n:P) WHERE n.k % 41 = 0 DELETE n")
        return graph
    }

    @Test(arguments: [false, true])
    func pagesAreThoseOfAllRows(isChanged: Bool) throws {
        let graph = try Self.makeGraph(isChanged: isChanged)
        let starts = [
            ("", "k"), ("", "i"), ("", "t"), ("", "d"), ("", "m"), ("WHERE n.i > 3 AND n.i <= 30", "i"),
            ("WHERE n.t STARTS WITH 'name 1'", "t"), ("WHERE n.i > 3 AND n.k % 3 = 0", "i"), ("WHERE n.m >= 'a'", "m"),
        ]
        var generator = SeededGenerator(seed: 1)
        for (condition, key) in starts {
            for order in ["x", "x DESC", "x, k DESC", "x DESC, t, k"] {
                // Rows with equal keys may come in any order.
                let items = order.contains(",") ? "x, k" : "x"
                let query = "MATCH (n:P) \(condition) WITH n.\(key) AS x, n.k AS k, n.t AS t ORDER BY \(order)"
                let page = "\(query) SKIP $skip LIMIT $limit RETURN \(items)"
                #expect(try graph.lines("EXPLAIN " + page).joined().contains(" order"), "\(page)")
                let all = try graph.run("\(query) RETURN \(items)").rows
                let places = (0..<25).map { _ in Int.random(in: 0..<all.count, using: &generator) }
                for skip in [0, 1, all.count - 1, all.count, 5000, .max] + places {
                    let limit = [0, 1, 7, 300, .max].randomElement(using: &generator) ?? 1
                    let found = try graph.run(page, ["skip": .integer(Int64(skip)), "limit": .integer(Int64(limit))])
                    #expect(found.rows == Array(all.dropFirst(skip).prefix(limit)), "\(page): \(skip), \(limit)")
                }
            }
        }
    }

    @Test(arguments: [false, true], ["n.t SKIP 1200", "n.d DESC SKIP 1200", "n.d", "n.t DESC, n.k SKIP 1200"])
    func skippedRowsAreNotRead(isChanged: Bool, order: String) throws {
        let graph = try Self.makeGraph(isChanged: isChanged)
        let answer = try graph.run("PROFILE MATCH (n:P) RETURN n.k ORDER BY \(order) LIMIT 5")
        let seek = try #require(answer.statistics.plan?.operators.first { $0.name == "NodeIndexSeek" })
        #expect(try #require(seek.rowCount) < 200 && answer.rows.count == 5)
    }

    /// Each query with whether an index orders it.
    @Test(
        arguments: [
            ("(a:P)-[:R]->(b) RETURN a.t, b.k ORDER BY a.t, b.k", true),
            ("(a:P)-[:R]->(b:P) RETURN a.t ORDER BY a.t DESC", true),
            ("(a:P)-[:R]->(b:P) RETURN b.t, b.k, a.k ORDER BY b.t, b.k, a.k", true),
            ("(a:P)<-[r:R]-(b:P) RETURN b.k, id(r), a.k ORDER BY b.k DESC, id(r)", true),
            ("(a:P)-[r:R]-(b:P) RETURN b.k, id(r), a.k ORDER BY b.k, id(r)", true),
            ("(a:P)-[:R]->(b:P) RETURN b.g, a.k ORDER BY b.g, a.k", false),
            ("(a:P)-[r:R]-(b) WHERE a.i > 3 RETURN a.i, a.k, b.k ORDER BY a.i, a.k, b.k DESC", true),
            ("(a:P)-[:R]->()-[:R]->(c) WHERE a.k > 9 AND c.g = 'x' RETURN a.k, c.k ORDER BY a.k DESC, c.k", true),
            ("(a:P) RETURN DISTINCT a.t ORDER BY a.t", true),
            ("(a:P) RETURN DISTINCT a.t, a.g ORDER BY a.t, a.g", true),
            ("(a:P) WHERE a.i > 3 RETURN DISTINCT a.i ORDER BY a.i DESC", true),
            ("(a:P) OPTIONAL MATCH (a)-[:R]->(b) RETURN a.k, b IS NULL ORDER BY a.k DESC", true),
            ("(a:P) OPTIONAL MATCH (a)-[:R]->(b) RETURN a.t, b.k ORDER BY a.t, b.k", false),
            ("(a:P) OPTIONAL MATCH (a)-[:R]->(b) WITH a, b WHERE b IS NULL RETURN a.k ORDER BY a.k", false),
            ("(a:P) RETURN DISTINCT a.i ORDER BY a.i", false), ("(a:P)-[:S]->(b) RETURN a.t ORDER BY a.t", false),
            ("(a:P)-[:R]->(b) RETURN DISTINCT a.t, b.g ORDER BY a.t, b.g", false),
        ])
    func relationshipsAndDistinctKeepTheOrderOfAnIndex(query: String, isOrdered: Bool) throws {
        let graph = try WholeGraphTests.makeGraph()
        let page = "MATCH \(query) SKIP $skip LIMIT $limit"
        #expect(try graph.lines("EXPLAIN " + page).joined().contains(" order") == isOrdered)
        for change in ["RETURN 1", "MATCH (a:P) WHERE a.k % 9 = 0 SET a.t = 'a', a.i = 4"] {
            try graph.run(change)
            let all = try graph.run("MATCH " + query).rows
            for (skip, limit) in [(0, 0), (0, 1), (0, 7), (5, 40), (240, 30), (1100, 1100)] {
                let found = try graph.run(page, ["skip": .integer(Int64(skip)), "limit": .integer(Int64(limit))])
                #expect(found.rows == Array(all.dropFirst(skip).prefix(limit)), "\(skip), \(limit)")
            }
        }
    }

    /// The texts have the bytes at which the encoding of keys changes.
    @Test(arguments: ["", " DESC"])
    func textsComeFromTheKeysOfAnIndex(direction: String) throws {
        let graph = try Graph()
        let texts = ["", "\0", "a\0b", "\u{7F}", "ä", "\u{D7FF}", "\u{E000}", "\u{FFFD}", "\u{10000}", "\u{10FFFF}"]
        try graph.run("CREATE INDEX FOR (n:P) ON (n.t)")
        try graph.run(
            "UNWIND $texts AS t UNWIND [t, t, t + 'and some more letters'] AS own CREATE (:P {t: own})",
            ["texts": .list(texts.map { .string($0) })])
        try graph.committer.finishSchemaWork()
        try graph.store.checkpoint()
        let query = "MATCH (n:P) RETURN n.t AS t ORDER BY t" + direction
        let page = try graph.run("PROFILE \(query) LIMIT 40")
        #expect(page.rows == (try graph.run(query).rows) && page.rows.count == 30)
        #expect(try #require(page.statistics.plan?.operators.first { $0.name == "Projection" }).hitCount == 0)
    }

    /// Each change, and whether the serial numbers still rise with the ids afterwards.
    @Test(
        arguments: [
            ("RETURN 1", true), ("MATCH (n:P {k: 0}) SET n.k = 0.5", true),
            ("MATCH (n:P {k: 700}) SET n.k = -1", false), ("MATCH (n:P {k: 1499}) SET n.k = 0.0 / 0.0", false),
            ("MATCH (n:P {k: 1499}) SET n.k = 9007199254740993", false),
            ("MATCH (n:P {k: 1499}) SET n.k = 'last'", false), ("MATCH (n:P {k: 0}) REMOVE n.k", false),
            ("MATCH (n:P) WHERE n.k % 7 = 3 DELETE n", true), ("MATCH (n:P) SET n.k = -1 - n.k", false),
        ], [false, true])
    func aSerialNumberAsTheSecondKeyNeedsNoSort(change: (text: String, rises: Bool), isMerged: Bool) throws {
        var options = Store.Options()
        (options.usesLogThread, options.indexChunkEntryCount) = (false, 64)
        let graph = try Graph(try Store.open("store", fileSystem: CrashableFileSystem(), options: options))
        try graph.run("CREATE CONSTRAINT FOR (n:P) REQUIRE n.k IS UNIQUE")
        try graph.run("CREATE INDEX FOR (n:P) ON (n.i)")
        try graph.run("UNWIND range(0, 1499) AS k CREATE (:P {k: k, i: CASE WHEN k % 2 = 0 THEN 11 ELSE k % 47 END})")
        try graph.committer.finishSchemaWork()
        try graph.store.checkpoint()
        try graph.run(change.text)
        if isMerged { try graph.store.checkpoint() }
        for order in ["n.i, n.k", "n.i DESC, n.k DESC", "n.i, n.k DESC"] {
            let query = "MATCH (n:P) RETURN n.i, n.k ORDER BY \(order)"
            let all = try graph.run(query).rows
            for (skip, limit) in [(0, 5), (170, 30), (600, 5), (100, 1200), (1490, 20)] {
                let page = try graph.run("PROFILE \(query) SKIP \(skip) LIMIT \(limit)")
                #expect(page.rows == Array(all.dropFirst(skip).prefix(limit)), "\(query): \(skip), \(limit)")
                guard skip == 600, change.rises, isMerged, order != "n.i, n.k DESC" else { continue }
                #expect(page.statistics.plan?.operators.first { $0.name == "NodeIndexSeek" }?.rowCount == limit)
            }
        }
    }

    @Test(arguments: ["MATCH (n:P)", "MATCH (n:P) WHERE n.k < 0", "MATCH (n:Nothing)"])
    func wrongSkipIsRefusedWithOrWithoutRows(start: String) throws {
        let graph = try Self.makeGraph(isChanged: false)
        let error = #expect(throws: GraphError.self) {
            try graph.run("\(start) RETURN n.k ORDER BY n.k SKIP $skip LIMIT 3", ["skip": .integer(-1)])
        }
        #expect(error?.message == "SKIP takes a whole number that is not negative, not -1")
    }
}
