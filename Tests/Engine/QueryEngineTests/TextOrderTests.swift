import Cypher
import GraphModel
import QueryEngine
import QueryTestSupport
import Storage
import TestSupport
import Testing

/// The order of texts: by code points in openCypher, by UTF-16 units in the manual's language and in indexes.
@Suite struct TextOrderTests {
    /// Where both orders differ, and what lies at the edges.
    private static let alphabet = ["a", "b", "\u{D7FF}", "\u{E000}", "ｚ", "\u{FFFF}", "\u{10000}", "😀", "\u{10FFFF}"]

    private func text(_ generator: inout SeededGenerator, upTo count: Int = 3) -> String {
        (0..<Int.random(in: 0...count, using: &generator)).map { _ in
            Self.alphabet.randomElement(using: &generator) ?? "a"
        }.joined()
    }

    /// Whether one text stands before another, by the numbers of their characters or of their units.
    private func isBefore(_ a: String, _ b: String, _ dialect: Dialect) -> Bool {
        dialect == .cypher18
            ? Array(a.utf16).lexicographicallyPrecedes(Array(b.utf16))
            : a.unicodeScalars.map(\.value).lexicographicallyPrecedes(b.unicodeScalars.map(\.value))
    }

    @Test func comparesByCodePoints() throws {
        let graph = try Graph("CREATE ()")
        let query = "RETURN 'ｚ' < '😀', '\u{E000}' <= '😀', '😀ｚ' > '😀', ['ｚ'] < ['😀']"
        #expect(try graph.lines(query) == ["true | true | true | true"])
        #expect(try graph.lines("START n=node(0) WHERE 'ｚ' < '😀' RETURN 1", dialect: .cypher18) == [])
        #expect(try graph.lines("START n=node(0) WHERE '😀' < 'ｚ' RETURN 1", dialect: .cypher18) == ["1"])
    }

    @Test(arguments: 0..<30)
    func ordersAndFindsExtremes(seed: Int) throws {
        var generator = SeededGenerator(seed: UInt64(seed))
        let graph = try Graph()
        let texts = (0..<Int.random(in: 1...30, using: &generator)).map { _ in text(&generator) }
        for text in texts { try graph.run("CREATE (:T {s: $s})", ["s": .string(text)]) }
        for dialect in [Dialect.cypher9, .cypher18] {
            let sorted = texts.sorted { isBefore($0, $1, dialect) }
            #expect(
                try graph.lines("START n=node(*) RETURN n.s ORDER BY n.s", dialect: dialect) == sorted,
                "seed \(seed), \(dialect)")
            #expect(
                try graph.lines("START n=node(*) RETURN n.s ORDER BY n.s DESC LIMIT 2", dialect: dialect)
                    == Array(sorted.reversed().prefix(2)), "seed \(seed), \(dialect)")
            let extremes = try graph.run("START n=node(*) RETURN min(n.s), max(n.s)", dialect: dialect).rows
            #expect(
                extremes == [[.string(sorted[0]), .string(sorted[sorted.count - 1])]], "seed \(seed), \(dialect)")
        }
    }

    private static let conditions = [
        "n.s < $a", "n.s <= $a", "n.s > $a", "n.s >= $a", "$a < n.s AND n.s < $b", "n.s >= $a AND n.s <= $b",
        "n.s STARTS WITH $a", "n.s = $a", "n.s IN [$a, $b]", "n.k = 1 AND n.s > $a", "n.k = 1 AND n.s < $a",
        "n.k = 0 AND n.s >= $a AND n.s < $b", "n.s < [$a, $b]", "n.s >= [$a]", "n.s > [$b] AND n.s < [$a]",
        "n.s > 0 AND n.s < $a",
    ]

    /// Indexes know another order than queries of openCypher; what they find must be the same as without them.
    @Test(arguments: 0..<60)
    func indexesFindWhatScansFind(seed: Int) throws {
        var generator = SeededGenerator(seed: UInt64(seed))
        let graph = try Graph()
        let schema = graph.committer.begin()
        try schema.createIndex(label: "T", keys: ["s"])
        try schema.createIndex(label: "T", keys: ["k", "s"])
        try graph.committer.commitAndWait(schema)
        try graph.committer.finishSchemaWork()
        let transaction = graph.committer.begin(nodes: 100, relationships: 10)
        for _ in 0..<60 {
            let value: Value
            switch Int.random(in: 0..<8, using: &generator) {
            case 0: value = .list([.string(text(&generator)), .string(text(&generator))])
            case 1: value = [.integer(1), .boolean(true), .list([])].randomElement(using: &generator) ?? .integer(1)
            default: value = .string(text(&generator))
            }
            let key = Value.integer(Int64.random(in: 0...1, using: &generator))
            _ = try transaction.createNode(labels: ["T"], properties: [("s", value), ("k", key)])
        }
        try graph.committer.commitAndWait(transaction)
        if Bool.random(using: &generator) { try graph.store.checkpoint() }
        var options = QueryEngine.Options()
        options.usesIndexes = false
        let plain = QueryEngine(options)
        let snapshot = graph.store.beginRead()
        for condition in Self.conditions {
            let query = "MATCH (n:T) WHERE \(condition) RETURN id(n)"
            let seeking = try graph.engine.prepare(query, dialect: .cypher9, over: snapshot)
            let scanning = try plain.prepare(query, dialect: .cypher9, over: snapshot)
            for _ in 0..<6 {
                let parameters: [String: Value] = ["a": .string(text(&generator)), "b": .string(text(&generator))]
                let found = try Graph.run(seeking, snapshot, parameters).sorted
                let wanted = try Graph.run(scanning, snapshot, parameters).sorted
                #expect(found == wanted, "seed \(seed): \(condition), \(parameters.mapValues(\.text))")
            }
        }
        // With ORDER BY and LIMIT a search ends early, unless a text among the first ones has another place there.
        options = QueryEngine.Options()
        options.batchRowCount = 3
        let early = QueryEngine(options)
        for order in ["s", "s DESC", "s, k", "s DESC, k DESC"] {
            for condition in ["n.s > $a", "n.s < $a", "n.s STARTS WITH $b"] {
                let query = "MATCH (n:T) WHERE \(condition) RETURN n.s AS s, n.k AS k ORDER BY \(order) LIMIT $count"
                let ending = try early.prepare(query, dialect: .cypher9, over: snapshot)
                let scanning = try plain.prepare(query, dialect: .cypher9, over: snapshot)
                for count in 0...6 as ClosedRange<Int64> {
                    let parameters: [String: Value] = [
                        "a": .string(text(&generator)), "b": .string(String(text(&generator).prefix(1))),
                        "count": .integer(count),
                    ]
                    // Rows that are equal by all keys may come in any order.
                    func texts(_ query: PreparedQuery) throws -> [String] {
                        try Graph.run(query, snapshot, parameters).rows.map { row in
                            order.contains("k") ? "\(row[0].text) \(row[1].text)" : row[0].text
                        }
                    }
                    #expect(
                        try texts(ending) == texts(scanning),
                        "seed \(seed): \(condition), \(order), \(parameters.mapValues(\.text))")
                }
            }
        }
    }

    @Test func limitEndsASearchInOrder() throws {
        let graph = try Graph()
        try graph.run("CREATE INDEX FOR (n:T) ON (n.x)")
        try graph.committer.finishSchemaWork()
        try graph.run("UNWIND range(1, 2000) AS i CREATE (:T {x: i * 7 % 2003, i: i})")
        for (order, rows) in [("n.x", ["11", "12", "13"]), ("n.x DESC, n.i", ["2002", "2001", "2000"])] {
            let answer = try graph.run("PROFILE MATCH (n:T) WHERE n.x > 10 RETURN n.x ORDER BY \(order) LIMIT 3")
            #expect(answer.lines == rows)
            let seek = try #require(answer.statistics.plan?.operators.first)
            #expect(seek.name == "NodeIndexSeek" && seek.rowCount ?? .max < 100, "\(seek)")
        }
    }

    /// The test above compares something only where indexes are used.
    @Test func rangesOfTextsUseIndexes() throws {
        let graph = try Graph()
        try graph.run("CREATE INDEX FOR (n:T) ON (n.s)")
        try graph.committer.finishSchemaWork()
        try graph.run("UNWIND ['a', 'ｚ', '😀', '😀ｚ', '\u{10FFFF}'] AS s CREATE (:T {s: s})")
        #expect(try graph.value("EXPLAIN MATCH (n:T) WHERE n.s > 'ｚ' RETURN n.s").text.contains("NodeIndexSeek"))
        #expect(try graph.sorted("MATCH (n:T) WHERE n.s > 'ｚ' RETURN n.s") == ["😀", "😀ｚ", "\u{10FFFF}"].sorted())
        #expect(try graph.sorted("MATCH (n:T) WHERE n.s < '😀' RETURN n.s") == ["a", "ｚ"].sorted())
    }
}
