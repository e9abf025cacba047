import FileSystem
import GraphModel
import QueryEngine
import QueryTestSupport
import Storage
import TestSupport
import Testing

/// What is the same for many rows is computed once, and the answer is that of the plainest plan.
@Suite struct SharedWorkTests {
    private static let people = "MATCH (x:P) WHERE x.i > 3 WITH collect(x) AS l MATCH (a:P)"

    /// Each of the 600 rows would read about 600 properties on its own.
    @Test(arguments: [
        "MATCH (a:P) WHERE a.k > COLLECT { MATCH (x:P) RETURN avg(x.k) }[0] RETURN count(*)",
        "MATCH (a:P) WHERE a.c IN COLLECT { MATCH (x:P) WHERE x.rare = 'u' RETURN x.c } RETURN count(*)",
        "MATCH (a:P) WHERE a.k < COUNT { MATCH (x:P) WHERE x.g = 'x' } RETURN count(*)",
        "MATCH (a:P) WHERE a.k = 7 OR EXISTS { MATCH (x:P) WHERE x.g = 'z' } RETURN count(*)",
        "MATCH (a:P) CALL () { MATCH (x:P) RETURN avg(x.k) AS m } RETURN sum(a.k - m)",
        "MATCH (a:P) CALL () { MATCH (x:P) WHERE x.k % 200 = 1 RETURN x } RETURN sum(a.k * x.k)",
        "MATCH (a:P) WHERE EXISTS { MATCH (x:P) WHERE x.k / 2 = a.k } RETURN count(*)",
        "MATCH (a:P) RETURN sum(COUNT { MATCH (x:P) WHERE x.k / 2 = a.k })",
        "MATCH (a:P) CALL (a) { MATCH (x:P) WHERE x.k / 2 = a.k RETURN x ORDER BY x.k LIMIT 1 } RETURN sum(x.k)",
        "MATCH (a:P) MATCH ()-[r:R]->(x) WHERE r.w = a.k RETURN count(*), sum(x.k)",
        "UNWIND range(1, 600) AS i OPTIONAL MATCH (x:P) WHERE x.rare = 'u' RETURN count(x)",
        "MATCH (a:P) WHERE NOT EXISTS { MATCH (x:P) WHERE x.k % 100 = 0 AND x.k / 2 > a.k } RETURN count(*)",
        "\(people) RETURN sum(a.k + reduce(s = 0, x IN l | s + x.k))",
        "\(people) WHERE NOT a.k + 1 IN [x IN l | x.k] RETURN count(*)",
        "\(people) WHERE none(x IN l WHERE x.k = a.k) RETURN count(*)",
    ])
    func theGraphIsReadOnceForAllRows(query: String) throws {
        let graph = try WholeGraphTests.makeGraph()
        try Self.expectPlainAnswer(query, graph)
        let operators = try #require(try graph.run("PROFILE " + query).statistics.plan?.operators)
        #expect(operators.compactMap(\.hitCount).max() ?? 0 < 30_000)
    }

    private static let page = "MATCH (a:P) WHERE a.k % 3 > 0 OPTIONAL MATCH (a)-[:R]->(b) WITH a, collect(b.k) AS l"
    private static let sorted = "MATCH (a:P)-[r]->(b) WITH a, r, b ORDER BY"

    /// Each query with a text that its plan has; with `!` a text that it has not.
    private static let queries = [
        ("\(sorted) b.k DESC, id(r) RETURN a.g, collect(b.k)[..3]", "TopOfGroups 3"),
        ("\(sorted) r.w, id(r) RETURN a.c, a.g, head(collect(b.rare)), collect(r)[1]", "TopOfGroups 2"),
        ("\(sorted) r.w DESC, id(r) RETURN collect(r)[2..5]", "TopOfGroups 5"),
        ("\(sorted) b.c DESC, b.t WITH a.i AS i, collect(b {.k}) AS l WHERE l[0].k > 9 RETURN i, l[1]", "TopOfGroups"),
        ("\(sorted) CASE WHEN a.k < 300 THEN b.k ELSE b.t END RETURN a.g, collect(b.k)[0]", "TopOfGroups"),
        ("\(sorted) b.k * 1.5 - a.i RETURN [a.g], collect(b.k)[..0]", "TopOfGroups 1"),
        ("\(sorted) b.k RETURN a.g, collect(b.k)[0], count(*)", "!TopOfGroups"),
        ("\(sorted) b.k RETURN a.g, collect(b.k)[-1]", "!TopOfGroups"),
        ("\(sorted) b.k RETURN a.g, collect(b.k)[-3..2]", "!TopOfGroups"),
        ("\(sorted) b.k RETURN a.g, collect(DISTINCT b.k)[1]", "!TopOfGroups"),
        ("\(sorted) b.k WITH a.g AS g, collect(b.k) AS l RETURN l[0], size(l)", "!TopOfGroups"),
        ("\(sorted) b.k WITH collect(b.k) AS l WHERE l[0] = 0 RETURN *", "!TopOfGroups"),
        ("\(sorted) b.k WITH collect(b.k) AS l RETURN l[0], COLLECT { RETURN * }", "!TopOfGroups"),
        ("\(sorted) b.k WITH collect(b.k) AS l UNWIND l AS k RETURN l[0], sum(k)", "!TopOfGroups"),
        ("MATCH p = (:P {k: 13})-[:R*1..4]->(b) RETURN b.k AS k, min(length(p)) ORDER BY k", "distance AS"),
        ("MATCH p = (a:P {i: 6})-[*0..3]-(b) RETURN a.k AS k, b.g AS g, min(length(p)) ORDER BY k, g", "distance AS"),
        ("MATCH (:P {i: 6})-[r:R*2..4]->(b) WHERE b.i > 9 RETURN b.k AS k, min(size(r)) ORDER BY k", "distance AS"),
        ("MATCH p = (:P {k: 13})-[:R*..3]-(b) RETURN b.k AS k, min(length(p)), max(b.i) ORDER BY k", "distance AS"),
        ("MATCH p = (:P {k: 13})-[:R*..3]->(b) RETURN b.k AS k, min(length(p)), count(*) ORDER BY k", "!distance AS"),
        ("MATCH p = (:P {k: 13})-[:R*..3]->(b) RETURN min(length(p)), max(length(p))", "!distance AS"),
        ("UNWIND range(9, 29) AS k MATCH p = (:P {k: k})-[*..5]->(:P {k: 13}) RETURN k, min(length(p))", "Expand"),
        ("MATCH p = (a:P {i: 6})-[*..4]-(a) RETURN a.k AS k, min(length(p)) ORDER BY k", "Expand"),
        ("MATCH (:P {k: 13})-[*..3]->(b) RETURN b.g AS g UNION MATCH (:P {k: 6})-[*..3]->(b) RETURN 'x' AS g", "Walk"),
        ("\(page) RETURN a.k, l ORDER BY a.g DESC, a.c SKIP 5 LIMIT 9", "Top 5 + 9"),
        ("\(page) RETURN a.k, l ORDER BY a.g, size(l), a.k SKIP 5 LIMIT 9", "!Top 5 + 9"),
        ("\(page) WHERE size(l) > 4 RETURN a.k, l ORDER BY a.k SKIP 5 LIMIT 9", "!Top 5 + 9"),
        ("\(page) RETURN a.k, l LIMIT 9", "Limit"),
        (
            "RETURN reduce(s = [0], x IN [1, [2, [3]], 'a', []] | s + x), reduce(s = [], x IN [1, null, 2] | s + x)",
            "Pro"
        ),
        (
            "RETURN reduce(s = 1, x IN [2, 0.5, 'a', 3, true, 1.5, [1], 'b'] | s + x + x), reduce(s = '', s IN [1] | s + 1)",
            "Pro"
        ),
        (
            "MATCH p = (a:P)<-[r:S]-()-[:R]->() RETURN sum(nodes(p)[1].k), sum(last(relationships(p)).w)",
            "!Projection path"
        ),
        ("MATCH p = (a:P)-[:S]->()-[:R*..2]->() RETURN sum(nodes(p)[1].k), sum(last(nodes(p)).k)", "!Projection path"),
        ("MATCH p = (a:P)-[:S*0..1]->()-[:R]->() RETURN sum(nodes(p)[1].k), count(nodes(p)[3].k)", "!Projection path"),
        ("MATCH (a:P)<-[r:R]-() RETURN sum(startNode(r).k), sum(endNode(r).i)", "Aggregation"),
        ("MATCH (a:P)-[r:S]-() RETURN sum(startNode(r).k), [r IN [null] | endNode(r).k]", "Aggregation"),
        (
            "MATCH (a:P) RETURN a {.k, l: [(a)-[:R]->(b) WHERE b.i > 9 | b {.c, m: [(b)-[:S]->(c) | c.k]}]}",
            "Projection"
        ),
        ("MATCH (a:P) OPTIONAL MATCH (a)-[:S]->(b) RETURN COLLECT { MATCH (b)-[r]->() RETURN r }", "Projection"),
        ("MATCH (a:P) RETURN a {l: CASE WHEN a.i > 0 THEN [(a)-[:R]->(b) | b.k / a.i] END}", "Projection"),
        ("MATCH (a:P) RETURN all(x IN [a.i] WHERE x > 0), [x IN [] | [(a)-[:R]->(b) | b.k / a.i]]", "Projection"),
        (
            "MATCH (a:P) WITH a.k AS k RETURN k + COLLECT { RETURN * }[0], [x IN [k] | COUNT { WITH * WHERE x > 5 }]",
            "Pro"
        ),
        ("RETURN COUNT { MATCH (:P {k: 13})-[*..2]->() UNION MATCH (:P {k: 6})-[*..2]->() }", "Projection"),
        ("MATCH (a:P) UNWIND [(a)-[:R]->(b) | b.c] AS c RETURN a.k, c", "Unwind"),
        ("MATCH (a:P) CALL (a) { MATCH (a)-[:R]->(b) RETURN collect(b.rare) AS l } RETURN a.k, l", "AggregateEach"),
        ("MATCH (a:P) RETURN CASE WHEN a.k < 0 THEN 1 / 0 ELSE a.k + size('abc') END", "Projection"),
    ]

    @Test(arguments: [1024, 16]) func theAnswersAreThoseOfThePlainestPlan(batchRowCount: Int) throws {
        let graph = try WholeGraphTests.makeGraph()
        for (query, step) in Self.queries {
            let plan = try graph.lines("EXPLAIN " + query).joined()
            #expect(step.hasPrefix("!") ? !plan.contains(step.dropFirst()) : plan.contains(step), "\(query): \(plan)")
            try Self.expectPlainAnswer(query, graph, batchRowCount: batchRowCount)
        }
    }

    static func expectPlainAnswer(_ query: String, _ graph: Graph, batchRowCount: Int = 1024) throws {
        var (fast, plain) = (QueryEngine.Options(), QueryEngine.Options())
        (fast.batchRowCount, plain.mergesRows, plain.usesIndexes) = (batchRowCount, false, false)
        let transaction = graph.store.beginRead()
        let plans = try [plain, fast].map { try QueryEngine($0).prepare(query, dialect: .cypher9, over: transaction) }
        // The second execution has the operators of the first.
        let answers = try (plans + [plans[1]]).map { try Graph.run($0, transaction).lines }
        #expect(!answers[0].isEmpty && answers.allSatisfy { $0 == answers[0] }, "\(query)")
    }

    @Test(arguments: [
        "COUNT { MATCH (x:N) WHERE x.v >= 0 }", "COUNT { MATCH (x:N) WHERE x.v = zero }",
        "size([x IN COLLECT { MATCH (y:N) RETURN y } | x.v])",
    ])
    func aSubquerySeesTheChangesForEarlierRows(count: String) throws {
        let query =
            "UNWIND range(1, 20) AS i WITH 0 AS zero CALL (zero) { WITH zero, \(count) AS n CREATE (:N {v: 0}) RETURN n } RETURN n"
        #expect(try Graph().lines(query) == (0..<20).map { "\($0)" })
    }

    @Test func nothingIsKeptForTheNextExecution() throws {
        let graph = try Graph("UNWIND range(1, 20) AS v CREATE (:N {v: v})")
        let query =
            "MATCH (a:N) RETURN max(COUNT { (x:N {v: a.v}) }), max(COUNT { MATCH (x:N) WHERE x.v > 0 }), max($p + 1)"
        #expect(try graph.lines(query, ["p": .integer(1)]) == ["1 | 20 | 2"])
        try graph.run("CREATE (:N {v: 7})")
        #expect(try graph.lines(query, ["p": .integer(2)]) == ["2 | 21 | 3"])
    }

    @Test(arguments: [
        "WITH [rand() + 1] AS r", "WITH COLLECT { RETURN rand() } AS r", "CALL () { RETURN max(1) + rand() AS r }",
        "WITH [x IN l | randomUUID()] AS r",
    ])
    func randomValuesDifferFromRowToRow(clause: String) throws {
        let query = "WITH [1] AS l UNWIND range(1, 50) AS i \(clause) RETURN count(DISTINCT r)"
        #expect(try Graph().lines(query) == ["50"])
    }

    @Test func theRealTimeGoesOnFromRowToRow() throws {
        let query = "UNWIND range(1, 20000) AS i WITH datetime.realtime() AS t RETURN count(DISTINCT t) > 1"
        #expect(try Graph().lines(query) == ["true"])
    }

    @Test(arguments: ["", ", null"]) func aSetAnswersAsItsListDoes(more: String) throws {
        let values =
            "1, 2.0, 0.0 / 0.0, 'a', true, a, r, p, [1], [null], {k: 1}, date('2020-01-02'), point({x: 1, y: 0.0 / 0.0})"
        let others = "null, 1.0, 2, id(a), 'b', b, [1.0], [2], {k: null}, date('2020-01-03'), 9007199254740993"
        let query = """
            MATCH p = (a)-[r]->(b) WITH *, [\(values), 9007199254740992.0\(more)] AS l
            UNWIND range(1, 3) AS round UNWIND [\(values), \(others)] AS v
            WITH v IN l AS found, any(x IN l WHERE NOT x <> v) AS compared
            WHERE [coalesce(found, 0)] <> [coalesce(compared, 0)] RETURN count(*)
            """
        #expect(try Graph("CREATE ()-[:R]->()").lines(query) == ["0"])
    }

    /// With a search of the list for each row, these take minutes.
    @Test(arguments: [
        ("WITH x WHERE [x][0] IN l", 150_000), ("WITH l, x % 2 AS rest, count(*) AS n", 2),
        ("WITH l, x ORDER BY x DESC WITH x WHERE l[0] = 1", 150_000),
    ])
    func rowsShareALongList(clause: String, count: Int) throws {
        let query = "WITH range(1, 150000) AS l UNWIND l AS x \(clause) RETURN count(*)"
        let deadline = monotonicNanoseconds() + 30_000_000_000
        let control = ExecutionControl(deadlineNanoseconds: deadline, byteCountMaximum: 1 << 30)
        #expect(try Graph().run(query, control: control).lines == ["\(count)"])
    }

    @Test(arguments: ["[]", "''"]) func aListOrTextGrowsInPlace(start: String) throws {
        let query = "RETURN size(reduce(s = \(start), x IN range(1, 500000) | s + 'a' + 'b'))"
        let control = ExecutionControl(deadlineNanoseconds: monotonicNanoseconds() + 30_000_000_000)
        #expect(try Graph().run(query, control: control).lines == ["1000000"])
    }

    /// Sparse graphs, in which many nodes lie on no cycle. Some have loops and parallel relationships.
    @Test(arguments: 1...20 as ClosedRange<UInt64>) func aWalkWithoutDirectionUsesNoRelationshipTwice(seed: UInt64)
        throws
    {
        var generator = SeededGenerator(seed: seed)
        let pairs = (0..<11).map { _ in "\((0..<2).map { _ in Int.random(in: 0..<13, using: &generator) })" }
        let graph = try Graph("UNWIND range(0, 12) AS k CREATE (:N {k: k})")
        try graph.run(
            "UNWIND [\(pairs.joined(separator: ", "))] AS p MATCH (a {k: p[0]}), (b {k: p[1]}) CREATE (a)-[:R]->(b)")
        for length in ["", "..2", "..3", "..4", "..5", "0.."] {
            let pattern = "MATCH (a:N) WHERE a.k % 4 = \(seed % 4) WITH a MATCH (a)-[*\(length)]-(b)"
            try Self.expectPlainAnswer(pattern + " WITH DISTINCT b ORDER BY b.k RETURN collect(b.k), \(seed)", graph)
            try Self.expectPlainAnswer(
                "MATCH (a:N)-[*\(length)]-(b) RETURN DISTINCT a.k AS x, b.k AS y, \(seed) ORDER BY x, y", graph)
        }
    }

    @Test func theComponentOfANodeNeedsNoPaths() throws {
        let control = ExecutionControl(deadlineNanoseconds: monotonicNanoseconds() + 30_000_000_000)
        let graph = try Graph("UNWIND range(1, 30) AS k CREATE (:N {k: k})")
        try graph.run("MATCH (a:N), (b:N) WHERE a.k < b.k CREATE (a)-[:R]->(b)")
        #expect(try graph.run("MATCH (:N {k: 1})-[*]-(b) RETURN count(DISTINCT b)", control: control).lines == ["30"])
    }

    /// Enough rows for a sort by digits.
    @Test(arguments: [
        "x * 7919 % 101", "x * 7919 % 101 DESC, x % 5", "sin(x)", "CASE WHEN x % 9 > 0 THEN x * 31 % 17 - 8 END DESC",
        "CASE x % 3 WHEN 0 THEN x % 7 WHEN 1 THEN x % 11 / 2.0 END", "x % 2, -x", "null", "toString(x % 3)",
        "(x * 7919 % 101 - 50) * 180000000000000000",
    ])
    func aLongSortAgreesWithItsPages(keys: String) throws {
        let (graph, query) = (try Graph(), "UNWIND range(1, 6000) AS x RETURN x ORDER BY \(keys)")
        let pages = try (0..<6).flatMap { try graph.lines(query + " SKIP \($0 * 1000) LIMIT 1000") }
        #expect(try graph.lines(query) == pages)
        #expect(try graph.lines(query + " SKIP 500 LIMIT 5000") == Array(pages[500..<5500]))
    }
}
