import GraphModel
import QueryEngine
import QueryTestSupport
import Testing

/// Aggregates that keep only some values of a group, or only bits for them.
@Suite struct GroupValuesTests {
    private func makeGraph() throws -> Graph {
        let graph = try Graph(
            "UNWIND range(0, 599) AS k CREATE (:P {k: k, t: 't' + toString(k % 70), rare: [k][k % 50], m: [1, 1.0, 'x'][k % 4]})"
        )
        try graph.run(
            "MATCH (a:P) UNWIND [1, 7, 7, 31] AS d MATCH (b:P {k: a.k * d % 600}) CREATE (a)-[:R {w: d}]->(b)")
        return graph
    }

    @Test(arguments: [
        "RETURN a.t, count(*), collect(b.t)[..3], head(collect(b.rare)), collect(b)[1]",
        "RETURN collect(b.rare)[5], collect({k: b.k, m: b.m})[1..2], collect(b.m)[..0]",
        "WITH r.w AS w, collect(b.m) AS l, sum(a.k) AS s WHERE l[2] IS NULL OR s > 0 RETURN w, l[..4], s",
        "WITH a, collect(b.k) AS l RETURN a.k, l[0], l[-1]", "WITH a, collect(b.k) AS l RETURN a.k, l[0], size(l)",
        "WITH a.t AS t, collect(DISTINCT b.m) AS l, collect(r) AS m RETURN t, l[1], m[0].w",
        "WITH a.k % 9 AS x, b MATCH (b)-->(c) RETURN b.k, collect(x)[..5], max(x)",
        "WITH a.t AS t, b ORDER BY b.k DESC RETURN t, count(*), collect(b.k)[..2]",
        "RETURN a.t, count(CASE WHEN r.w > 1 THEN b END), count(DISTINCT CASE r.w WHEN 1 THEN a WHEN 7 THEN b ELSE null END)",
        "RETURN count(DISTINCT CASE WHEN r.w > 1 THEN r ELSE a END), count(DISTINCT CASE WHEN r.w > 1 THEN a ELSE id(a) END)",
        "WHERE b.k < 40 RETURN a.m AS x UNION MATCH (a:P)-->(b) RETURN b.t AS x",
        "RETURN b.t, b.m, b.k % 2, count(*), sum(r.w), collect(a.k)", "RETURN [b.rare, b.t], b {.m}, min(a.k)",
        "OPTIONAL MATCH (b)-[{w: 7}]->(c {m: 'x'}) RETURN c.t, c, count(*)",
    ])
    func theAnswerIsThatOfThePlainestPlan(ending: String) throws {
        let (graph, query) = (try makeGraph(), "MATCH (a:P)-[r]->(b) " + ending)
        #expect(try graph.sorted(query) == graph.plainLines(query).sorted())
    }

    @Test(arguments: [
        ("RETURN b.k, collect(a.t) AS l, count(*) AS n ORDER BY n DESC, b.k LIMIT 9", true),
        ("WITH b, collect(a.rare) AS l WHERE size(l) > 0 RETURN b.k, l, size(l)", true),
        (
            "WITH b.t AS t, collect({a: a, w: r.w, m: b.m}) AS l RETURN t, size(l), l[1..] ORDER BY size(l), t LIMIT 4",
            true
        ),
        ("RETURN a.m AS m, collect(b.t), collect(r), collect(r.w) ORDER BY m SKIP 1 LIMIT 2", true),
        ("WITH b, collect(a) AS l, collect(a.m) AS m WHERE size(l) > 4 AND 'x' IN m UNWIND l AS x RETURN x.k, m", true),
        ("OPTIONAL MATCH (b)-[{w: 7}]->(c {m: 'x'}) WITH a, collect(c.k) AS l WHERE size(l) <> 1 RETURN a.k, l", true),
        ("WITH b.k AS k, collect(a.k) AS l ORDER BY k DESC SKIP 590 RETURN k, l", true),
        ("RETURN a.k AS k, collect(b.k) AS l ORDER BY l, k LIMIT 3", false),
        ("WITH a, collect(b.k) AS l WHERE l[-1] = 7 RETURN a.k, l", false),
        ("RETURN a.k AS k, collect(DISTINCT b.k) ORDER BY k LIMIT 3", false),
    ])
    func onlyGroupsThatStayGetTheirLists(ending: String, isLate: Bool) throws {
        let (graph, query) = (try makeGraph(), "MATCH (a:P)-[r]->(b) WITH * ORDER BY id(r) " + ending)
        #expect(try graph.sorted(query) == graph.plainLines(query).sorted())
        let plan = try graph.lines("EXPLAIN " + query).joined().split(separator: "\n")
        #expect(plan.contains { $0.hasPrefix("Projection") && $0.contains("collect(") } == isLate, "\(plan)")
    }

    /// The values have gaps, and groups come in runs that begin anywhere in a batch.
    @Test(arguments: [false, true])
    func sumsOfRunsAreThoseOfTheirRows(isFiltered: Bool) throws {
        let graph = try Graph(
            "UNWIND range(0, 2899) AS k CREATE (:P {k: k, v: CASE WHEN k * k % 11 > 1 THEN k % 90 - 40 END})")
        try graph.store.checkpoint()
        let rows = (0..<2900).filter { !isFiltered || $0 % 7 > 0 }
        let expected = Dictionary(grouping: rows) { $0 / 23 % 50 }.map { group, keys in
            let values = keys.filter { $0 * $0 % 11 > 1 }.map { $0 % 90 - 40 }
            let average = Double(keys.reduce(0, +)) / Double(keys.count)
            return "\(group) | \(values.count) | \(values.reduce(0, +)) | \(-keys.reduce(0, +)) | \(average)"
        }
        let match = "MATCH (p:P) " + (isFiltered ? "WHERE 0 < p.k % 7 " : "")
        #expect(
            try graph.sorted(match + "RETURN p.k / 23 % 50, count(p.v), sum(p.v), sum(-p.k), avg(p.k)")
                == expected.sorted())
    }

    /// The groups fill several batches, and share the strings of both keys.
    @Test(arguments: [false, true])
    func manyGroupsKeepTheirKeys(isCheckpointed: Bool) throws {
        let graph = try Graph()
        for range in ["0, 2999", "3000, 5999"] {
            try graph.run("UNWIND range(\(range)) AS k CREATE (:P {k: k, s: 's' + (k % 50), t: 't' + (k % 59)})")
        }
        if isCheckpointed { try graph.store.checkpoint() }
        let groups = Dictionary(grouping: 0..<6000) { "\($0 % 50) \($0 % 59)" }
        let grouping = "MATCH (p:P) WITH p.s AS s, p.t AS t, sum(p.k) AS n "
        #expect(
            try graph.sorted(grouping + "RETURN substring(s, 1) + ' ' + substring(t, 1) + ' ' + toString(n) AS x")
                == groups.map { Value.string("\($0) \($1.reduce(0, +))").text }.sorted())
        #expect(try graph.sorted(grouping + "WITH t, count(*) AS c RETURN c, count(*)") == ["50 | 59"])
        #expect(
            try graph.lines("MATCH (p:P) WITH DISTINCT p.s AS s, p.t AS t RETURN count(*), count(s)") == ["2950 | 2950"]
        )
        #expect(try graph.lines(grouping + "RETURN n SKIP 2000 LIMIT 1") == ["\(2000 + 4950)"])
    }

    /// Each batch of the second scan repeats a value in the place of the one before, and the filter removes some.
    @Test func aRepeatedValueReplacesTheOneBefore() throws {
        let graph = try Graph("UNWIND range(0, 2047) AS k CREATE (:P {k: k})")
        let query = """
            UNWIND [1, 2.5, 'x', 7, null, 9] AS m MATCH (p:P) WHERE p.k % 3 > 0
            WITH CASE WHEN p.k < 1024 THEN m ELSE p.k * 0 END AS v ORDER BY v RETURN toString(v) AS s, count(*) ORDER BY s
            """
        #expect(
            try graph.lines(query).map { $0.split(separator: " | ")[1] } == ["4098"] + Array(repeating: "682", count: 6)
        )
    }

    @Test func theLeastAndGreatestTextsOfGroupsMayShareTheirBeginnings() throws {
        let texts = ["", "a", "a\u{0}", "abcdefg", "abcdefgh", "abcdefgha", "abcdefghb", "abcdefgi", "b", "é", "éé"]
        let graph = try Graph("CREATE ()")
        let text = { (row: Int) in texts[(row * row + row / 7) % texts.count] }
        try graph.run(
            "UNWIND range(0, 699) AS k CREATE (:P {g: k % 100, t: $t[k]})",
            ["t": .list((0..<700).map { .string(text($0)) })])
        let rows = try graph.run("MATCH (p:P) RETURN p.g AS g, min(p.t), max(p.t) ORDER BY g").rows
        for (group, row) in rows.enumerated() {
            let own = stride(from: group, to: 700, by: 100).map(text).sorted {
                $0.utf8.lexicographicallyPrecedes($1.utf8)
            }
            #expect(row == [.integer(Int64(group)), .string(own[0]), .string(own[6])])
        }
        #expect(rows.count == 100)
    }

    @Test func valuesThatAreNotReadTakeNoMemory() throws {
        let graph = try Graph()
        let query = "UNWIND range(1, 200000) AS x RETURN x % 2 AS k, count(*), collect(x)"
        let control = { ExecutionControl(byteCountMaximum: 1 << 20) }
        #expect(
            try graph.run(query + "[..2]", control: control()).sorted == ["0 | 100000 | [2, 4]", "1 | 100000 | [1, 3]"])
        #expect(throws: GraphError.self) { try graph.run(query + "[-1]", control: control()) }
    }

    /// The groups or the values stay few, or both become many, at once or after several batches.
    @Test(
        arguments: [
            { ($0 % 5, $0 * 7 % 3001) }, { ($0 / 4, $0 % 3) }, { ($0 / 6, $0 / 2) }, { ($0 * 13 % 2003, $0 % 4006) },
            { $0 < 5000 ? ($0 % 9, $0 % 100) : ($0 % 4000, $0 % 8000) },
        ] as [@Sendable (Int) -> (Int, Int)])
    func eachValueCountsOnceInItsGroup(pair: @Sendable (Int) -> (Int, Int)) throws {
        let (graph, pairs) = (try Graph(), (0..<15000).map(pair))
        var lists: [Int: [Int]] = [:]
        var seen: Set<[Int]> = []
        for (group, value) in pairs where value != 0 && seen.insert([group, value]).inserted {
            lists[group, default: []].append(value)
        }
        let rows = pairs.map { Value.list([.integer(Int64($0)), $1 == 0 ? .null : .integer(Int64($1))]) }
        let query = "UNWIND $rows AS x RETURN x[0], count(DISTINCT x[1]), collect(DISTINCT x[1])"
        let expected = Set(pairs.map(\.0)).map { "\($0) | \(lists[$0]?.count ?? 0) | \(lists[$0] ?? [])" }.sorted()
        // The second execution uses the same operators.
        for _ in 0..<2 { #expect(try graph.sorted(query, ["rows": .list(rows)]) == expected) }
    }
}
