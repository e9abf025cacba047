import GraphModel
import QueryEngine
import Storage
import TestSupport
import Testing

/// A query that is planned in other words gives what it gives as it is written.
@Suite struct RewordingTests {
    /// What may stand for each mark. `§` is a node, `¿` a condition, `→` a relationship, `¶` a clause.
    private static let forms: [Character: [String]] = [
        "§": ["a", "b"], "№": ["3", "5.0", "13", "20", "null", "'ab'", "-1"],
        "→": ["-[:R]->", "<--", "-[:S]-", "-[:S*1..2]-", "-[*0..2]->", "<-[:R*2]-"],
        "¿": [
            "§.k = №", "§.i = №", "№ > §.k", "§.k IN [№, №]", "(¿ OR ¿)", "(¿ OR ¿ OR §.k = №)", "¿ AND ¿", "NOT (¿)",
            "(a.k = № OR a.i = №)", "(b.k = № OR b.k = №)", "id(§) = №", "§.t =~ 'a rather long name 1.?'", "§ IS NULL",
            "any(x IN [№, №] WHERE §.i = x)", "(a)→(b)", "EXISTS { (§)→(:P {k: №}) }", "a = b", "§ IN [a, b]",
            "size([(§)→(x) | x]) > №", "isEmpty([(§)→(x) WHERE x.i > № | x.k])", "'P' IN labels(§)", "§['i'] = №",
            "§.i >= №", "§.i < № AND §.i > №", "§.k > №", "§.t < 'a rather long name 12'",
            "§.t STARTS WITH 'a rather long name 1'",
        ],
        "¶": [
            "WITH a, b", "WITH * WHERE ¿", "WITH a, b WHERE ¿", "WITH DISTINCT a, b WHERE ¿",
            "WITH b AS a, a AS b WHERE ¿",
            "WITH a, b, count(*) AS m WHERE ¿", "WITH a, b ORDER BY id(b) DESC, id(a)", "MATCH (a) WHERE ¿",
            "WITH a, b ORDER BY id(a), id(b) SKIP 2 LIMIT 90 WHERE ¿", "MATCH (a)→(b) WHERE ¿", "MATCH (b:P)",
            "OPTIONAL MATCH (a)→(b) WHERE ¿", "WITH a OPTIONAL MATCH (a)→(b) WITH a, b WHERE ¿",
            "WITH b MATCH (a)-[:S]->(b) WHERE ¿", "UNWIND [1, 2] AS x WITH a, b",
            "CALL (a) { MATCH (a)→(x) RETURN count(x) AS n } WITH a, b WHERE n > 1",
        ],
    ]
    private static let starts = [
        "MATCH (a:P)-[:S]->(b:P)", "MATCH (a:P)-[:S]-(b:P) WHERE ¿", "MATCH (b:P) MATCH (a:P {i: 6})→(b)",
        "MATCH (a:P {k: 13}), (b:P) WHERE ¿", "MATCH (a:P {i: 6}) OPTIONAL MATCH (a)→(b)",
    ]
    private static let endings = [
        "RETURN id(a), id(b)", "RETURN DISTINCT id(a), toFloat(b.i)", "RETURN toFloat(a.i), count(b)",
        "RETURN count(DISTINCT §), max(toFloat(§.i))",
        "WITH a, b ORDER BY id(a), id(b) RETURN id(a), id(b) SKIP 1 LIMIT 7",
    ]

    private static func filled(_ text: String, _ generator: inout SeededGenerator, depth: Int = 0) -> String {
        text.map { mark in
            let choices = forms[mark]?.filter { depth < 3 || !$0.contains("¿") }
            return choices?.randomElement(using: &generator).map { filled($0, &generator, depth: depth + 1) }
                ?? String(mark)
        }.joined()
    }

    /// The index serves one of the conditions on a key, and the others are still tested.
    @Test(arguments: [
        ("a.k < 5 AND a.k IN [1, 7]", 1), ("a.k > 5 AND a.k <= 7 AND (a.k = 1 OR a.k = 7 OR a.k = 9)", 1),
        ("a.t > 'b' AND a.t STARTS WITH 'a'", 0), ("a.k IN [1, 2] AND a.k IN [2, 3] AND a.k >= 0", 1),
    ])
    func allConditionsOnAnIndexedPropertyHold(condition: String, count: Int) throws {
        #expect(try WholeGraphTests.makeGraph().lines("MATCH (a:P) WHERE \(condition) RETURN a.k").count == count)
    }

    @Test(arguments: 1...12 as ClosedRange<UInt64>)
    func randomQueries(seed: UInt64) throws {
        let graph = try WholeGraphTests.makeGraph()
        if seed % 2 == 0 { try graph.run("MATCH (n:P) WHERE n.k % 19 = 0 SET n.i = 5.0 REMOVE n.k") }
        var generator = SeededGenerator(seed: seed)
        var plain = QueryEngine.Options()
        (plain.mergesRows, plain.usesIndexes) = (false, false)
        var answeredCount = 0
        for _ in 0..<250 {
            let parts = [Self.starts, ["¶", "¶ ¶", "¶ ¶ ¶"], Self.endings].compactMap {
                $0.randomElement(using: &generator)
            }
            let query = Self.filled(parts.joined(separator: " "), &generator)
            let transaction = graph.store.beginRead()
            let answers = try [QueryEngine.Options(), plain].map { options in
                let prepared = try? QueryEngine(options).prepare(query, dialect: .cypher9, over: transaction)
                return try Graph.run(try #require(prepared, "seed \(seed): \(query)"), transaction).sorted
            }
            #expect(answers[0].elementsEqual(answers[1]), "seed \(seed): \(query)")
            if answers[1].count > 1 { answeredCount += 1 }
        }
        #expect(answeredCount > 25)
    }
}
