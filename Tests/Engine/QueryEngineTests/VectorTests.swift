import FileSystem
import GraphModel
import QueryEngine
import QueryTestSupport
import Storage
import Synchronization
import TestSupport
import Testing

/// Vectors and helper threads give what one thread gives row by row.
@Suite struct VectorTests {
    /// Columns of each kind, with gaps; `m` has several kinds. Some entities have changed since the checkpoint.
    private static func makeGraph(isChanged: Bool) throws -> Graph {
        let graph = try Graph(
            """
            UNWIND range(0, 299) AS k CREATE (:P {
                k: k, i: CASE WHEN k % 11 > 0 THEN k * 37 % 23 - 9 END, f: CASE WHEN k % 7 > 0 THEN (k % 19 - 6) / 4.0 END,
                big: [9223372036854775807, 9007199254740993, -9223372036854775807 - 1, 0][k % 4],
                odd: [0.0 / 0.0, -0.0, 0.0, 1.0 / 0.0, 9007199254740992.0][k % 5], b: [true, false, null][k % 3],
                s: ['ab', 'Ab', '', 'äb', 'b😀a', 'b\\uFFFD', null][k % 7], t: 'name number ' + k * 7 % 250,
                u: [' a b ', '\\u2003ä\\t', '  ', 'a long text with ä in the middle of it '][k % 4],
                m: [1, 1.0, 'ab', true, [1], null][k / 50]})
            """)
        try graph.run(
            """
            MATCH (a:P), (b:P) WHERE (a.k * 31 + b.k * b.k) % 97 < 1
            CREATE (a)-[:R {i: a.i, f: b.f, s: b.s}]->(b) FOREACH (x IN range(1, 1 - a.k % 4) | SET a:Q)
            """)
        try graph.run("MATCH (a:P)-[:R]->(b) WHERE a.k % 9 = 0 CREATE (b)-[:S]->(a)")
        try graph.store.checkpoint()
        guard isChanged else { return graph }
        try graph.run("MATCH (n:P) WHERE n.k % 13 = 0 SET n.i = n.k, n.s = 'new', n.f = null REMOVE n:Q")
        try graph.run("MATCH (n:P) WHERE n.k % 41 = 0 CREATE (:P:Q {k: -n.k, i: 2.5})-[:R {i: 3}]->() DETACH DELETE n")
        try graph.run("MATCH (n)-[r]->() WHERE n.k % 17 = 0 SET r.i = 100")
        return graph
    }

    private struct Expressions {
        var generator: SeededGenerator

        private static let forms: [Character: [String]] = [
            "№": [
                "(№ + №)", "(№ - №)", "(№ * №)", "(№ / 4)", "(№ % 3)", "(№ % №)", "(-№)", "abs(№)", "floor(№)",
                "ceil(№)",
                "toFloat(№)", "toInteger(№)", "size(¶)", "coalesce(№, №)", "CASE WHEN ¿ THEN № ELSE № END",
                "round(№)", "toInteger(right(¶, 1))", "coalesce(n.f, 0)", "log(№)", "(№ ^ 2)",
                "size(split(¶, 'b'))", "round(№, 1)", "sign(№)", "atan2(№, №)", "COUNT { (n)-[s]->(x) WHERE x.i < № }",
                "point.distance(point({x: №, y: №}), point({y: 1, x: 2.5}))",
                "point.distance(point({latitude: №, longitude: n.k}), point({longitude: r.i, latitude: №}))",
                "point.distance(point({latitude: 9, longitude: 1, height: 2}), point({longitude: n.i, latitude: №}))",
            ],
            "¶": [
                "toLower(¶)", "toUpper(¶)", "substring(¶, 1, 12)", "left(¶, 2)", "coalesce(¶, ¶)", "(¶ + ¶)",
                "CASE WHEN ¿ THEN coalesce(n.no, r.no) ELSE ¶ END",
                "right(¶, 2)", "reverse(¶)", "replace(¶, 'b', ¶)", "toString(№)", "trim(¶)",
                "substring(¶, abs(n.k % 5), size(¶))", "right(¶, abs(n.k % 3))", "replace(¶, 'a', 'ää')",
                "replace(¶, ' ', '')",
                "split(¶, ' ')[1]", "split(¶, 'b')[0]", "split(¶, 'am')[-1]", "ltrim(¶)", "rtrim(¶)",
                "head(split(¶, 'a'))", "last(split(¶, ' '))", "split(¶, ' ')[-2]",
            ],
            "¿": [
                "(№ < №)", "(№ = №)", "(№ >= №)", "(¶ <> ¶)", "(¶ > ¶)", "(¶ = №)", "(¿ AND ¿)", "(¿ OR ¿)", "(NOT ¿)",
                "(¿ XOR ¿)", "(¶ CONTAINS ¶)", "(¶ ENDS WITH ¶)", "(¶ CONTAINS 'ber 1')",
                "any(x IN [1, 2.0, null] WHERE x = №)", "none(x IN ['a', '1'] WHERE ¶ CONTAINS x)",
                "all(n IN [1, 2] WHERE n < r.i)", "any(x IN [] WHERE ¿)",
                "(№ IS NULL)", "(¶ CONTAINS 'b')", "(¶ ENDS WITH '1')", "(¶ STARTS WITH '')", "(№ IN [1, 2.0, 0])",
                "(¶ IN ['ab', null])", "(¶ =~ '(?i)^a.$|n.*[1-3]{2}')", "(¶ =~ '[^b]*b$.?')",
                "(¶ =~ '.*ber 1+(0|2)?.')",
                "(¶ =~ '.?(ä|A)?b(😀a)*')", "(¶ =~ '.*(?:ab|me n)+.*')", "(¶ =~ '(?s).*ä.*')", "(n.m = №)",
                "(n.s = 'ab' OR r.s < 'ab' OR n.s = 'new' OR ¿)", "(a.s STARTS WITH 'ä' XOR n.s <> '')",
                "any(x IN ['', 'Ab'] WHERE n.s = x AND ¿)", "all(x IN [0.5] WHERE x <= №)",
                "('a' IN split(¶, 'b'))", "('' IN split(¶, 'ab'))", "(1 IN split(¶, ' '))",
                "EXISTS { (n)<-[s]-(x) WHERE s.i > a.i OR x.s = 'ab' }",
            ],
        ]
        private static let leaves: [Character: [String]] = [
            "№": [
                "n.i", "n.i", "n.f", "n.k", "r.i", "r.f", "2", "0.5", "n.big", "n.odd", "n.no", "COUNT { (n)-->(:Q) }",
            ],
            "¶": ["n.s", "n.t", "r.s", "a.s", "'ab'", "n.u"],
            "¿": ["n.b", "n:Q", "(a = n)", "EXISTS { (n)-[:R]->() }"],
        ]

        /// Puts a number for each `№`, a text for each `¶` and a condition for each `¿`.
        mutating func filled(_ text: String, depth: Int = 2) -> String {
            text.map { mark in
                let choices = Int.random(in: 0...depth, using: &generator) == 0 ? Self.leaves : Self.forms
                return choices[mark]?.randomElement(using: &generator).map { filled($0, depth: max(0, depth - 1)) }
                    ?? String(mark)
            }.joined()
        }
    }

    private static let endings = [
        "WHERE ¿ RETURN id(r)", "RETURN №, ¶ AS t, ¿ AS c", "RETURN ¶, ¿, count(*), sum(n.i), avg(r.f), collect(n.k)",
        "RETURN №, min(№), max(¶), count(DISTINCT ¶)", "RETURN DISTINCT №, ¶",
        "RETURN n.m, count(¿), collect(DISTINCT №)", "WITH ¶ AS t, n, № AS x, count(*) AS c RETURN x, c",
        "RETURN id(r), ¶ ORDER BY № DESC, id(r) SKIP 2 LIMIT 9", "RETURN id(r) ORDER BY ¶, №, id(r)",
        "RETURN id(r) ORDER BY ¶ DESC, id(r) LIMIT 3", "RETURN id(r) ORDER BY ¶, № DESC, ¿ LIMIT 7",
        "RETURN a.k % 3, collect(¶), sum(n.i), sum(n.f), avg(n.k), min(n.f)",
        "WHERE 'Q' IN labels(n) OR ¿ RETURN labels(a), type(r), labels(n)[-1], size(labels(n)) + 1, count(*)",
        "WHERE 'Q' IN labels(a) AND type(r) <> 'S' RETURN sum(coalesce(n.f, 1)), avg(coalesce(n.i, 0.5) * 2)",
        "RETURN min(¶), max(¶), min(№), max(№), sum(n.i), avg(r.f), avg(n.k), sum(coalesce(n.i, n.f)), max(n.big) AS big",
        "WHERE ¿ RETURN percentileDisc(n.i, 0.3), percentileCont(n.f, 0.75), round(stDev(n.k), 6), min(n.m)",
    ]

    @Test(arguments: 1...8 as ClosedRange<UInt64>)
    func randomExpressions(seed: UInt64) throws {
        let graph = try Self.makeGraph(isChanged: seed % 2 == 0)
        var expressions = Expressions(generator: SeededGenerator(seed: seed))
        let helpers = CompetingHelpers()
        func lines(_ query: String, vectorsFrom rowCount: Int, _ helpers: CompetingHelpers? = nil) throws -> [String] {
            var options = QueryEngine.Options()
            (options.vectorRowCountMinimum, options.helpAfterNanoseconds) = (rowCount, 0)
            options.batchRowCount = seed % 4 < 2 ? 40 : 150
            let transaction = graph.store.beginRead()
            let prepared = try QueryEngine(options).prepare(query, dialect: .cypher9, over: transaction)
            let control = ExecutionControl(surroundings: helpers)
            control.takesVectors = seed > 4
            let answer = try? Graph.run(prepared, transaction, [:], control)
            // All NaNs are one value, whatever their sign bit.
            return answer?.lines.map {
                $0.split(separator: "-nan", omittingEmptySubsequences: false).joined(separator: "nan")
            }
                ?? ["error"]
        }
        for ending in repeatElement(Self.endings, count: 12).joined() {
            let filled = expressions.filled(ending)
            let query = "MATCH (a:P)-[r]->(n) " + filled
            let expected = try #require(try? lines(query, vectorsFrom: .max), "seed \(seed): \(query)")
            for found in [try lines(query, vectorsFrom: 1), try lines(query, vectorsFrom: 20, helpers)] {
                var expected = expected
                // A top k need not compute the rows that it drops. Then their errors do not show.
                if expected == ["error"], found != expected, filled.contains("LIMIT") {
                    let parts = filled.split(separator: " ORDER BY ")
                    expected = try lines(
                        "MATCH (a:P)-[r]->(n) WITH * ORDER BY \(parts[1]) \(parts[0])", vectorsFrom: .max)
                }
                let difference = zip(found + ["end"], expected + ["end"]).first { $0 != $1 }
                #expect(difference == nil, "seed \(seed): \(query)")
            }
        }
        let threads = helpers.threads.withLock { $0 }
        for thread in threads { thread.join() }
        #expect(threads.count > 20)
    }

    @Test(arguments: [
        "RETURN type(r), count(*)", "WHERE n.k IN [1, 2.0, 'a', 50] RETURN id(r)",
        "WHERE n.s? IN ['ab', ''] RETURN id(r)",
        "WHERE not(n.i! IN [1, null]) RETURN id(r)", "WHERE n.k IN [n.i?, 7] RETURN id(r)",
        "WHERE n.s IN ['ab'] RETURN id(r)",
        "WHERE id(n) % 3 = 0 AND type(r) IN ['S'] RETURN id(n) + 1",
    ])
    func theManualsLanguageGetsTheSameFromVectors(ending: String) throws {
        let graph = try Self.makeGraph(isChanged: false)
        let answers = try [1, Int.max].map { rowCount in
            var options = QueryEngine.Options()
            (options.vectorRowCountMinimum, options.batchRowCount) = (rowCount, 4)
            let (query, transaction) = ("START a=node(*) MATCH a-[r]->n \(ending)", graph.store.beginRead())
            let prepared = try QueryEngine(options).prepare(query, dialect: .cypher18, over: transaction)
            return (try? Graph.run(prepared, transaction).lines) ?? ["error"]
        }
        #expect(answers[0] == answers[1] && (answers[0] == ["error"]) == ending.contains("n.s IN"))
    }

    /// `[x][0]` makes a value of the node for each row.
    @Test(arguments: ["l", "l + [null]", "[]", "[1, 'a', l]", "l + [x IN l | id(x) + 1]", "null"])
    func aNodeIsInAListAsItsValueIs(list: String) throws {
        let graph = try Self.makeGraph(isChanged: true)
        let query = """
            MATCH (q:Q) WITH collect(q) AS l WITH \(list) AS l MATCH (a:P) OPTIONAL MATCH (a)-[:S]->(n) RETURN § IN l, count(*)
            """
        #expect(try graph.sorted(query.replacing("§", with: "n")) == graph.sorted(query.replacing("§", with: "[n][0]")))
    }

    @Test(arguments: [0, 4_294_967_196, 4_294_967_290, -50], [2, 7, 4_294_967_295, 4_294_967_296, -3])
    func quotientsAreExactAroundTheLimitOfSmallIntegers(first: Int, divisor: Int) throws {
        let lines = try Graph().lines(
            "UNWIND range(\(first), \(first + 99)) AS i RETURN i / \(divisor), i % \(divisor)")
        #expect(lines == (first..<first + 100).map { "\($0 / divisor) | \($0 % divisor)" })
    }

    /// `[x][0]` makes the point for each row.
    @Test(arguments: ["point({longitude: 3, latitude: a.k % 90})", "point({x: 3, y: a.i})", "a", "a.k", "null"])
    func aDistanceToAVariableIsThatOfThePoints(other: String) throws {
        let graph = try Self.makeGraph(isChanged: true)
        for point in [
            "point({latitude: n.f, longitude: n.k})", "point({latitude: n.f, longitude: n.i})", "point({x: n.i, y: 2})",
        ] {
            let query = "MATCH (a:P) WITH a, \(other) AS p MATCH (a)-->(n) RETURN sum(point.distance(p, §)), count(p)"
            #expect(
                try graph.lines(query.replacing("§", with: point))
                    == graph.lines(query.replacing("§", with: "[\(point)][0]")))
        }
    }

    @Test(arguments: ["{who: a, to: n} AS m RETURN m.to", "[r, n] AS m RETURN m[1], m[0]"])
    func threadsAgreeOnGroupsOfEntitiesFromAMap(ending: String) throws {
        let graph = try Self.makeGraph(isChanged: false)
        var options = QueryEngine.Options()
        (options.helpAfterNanoseconds, options.batchRowCount) = (0, 40)
        let helpers = CompetingHelpers()
        defer { for thread in helpers.threads.withLock({ $0 }) { thread.join() } }
        let query = "MATCH (a:P) OPTIONAL MATCH (a)-[r]->(n:Q) WITH \(ending), count(*)"
        let transaction = graph.store.beginRead()
        let prepared = try QueryEngine(options).prepare(query, dialect: .cypher9, over: transaction)
        for _ in 0..<4 {
            let shared = try Graph.run(prepared, transaction, [:], ExecutionControl(surroundings: helpers))
            #expect(try shared.sorted == graph.plainLines(query).sorted())
        }
    }

    /// `[x][0]` makes the whole list or map for each row.
    @Test(arguments: [
        "RETURN § AS k, count(*)", "RETURN a.s, § AS k, n.b, sum(n.i)", "WITH § AS k RETURN k, count(k)",
        "RETURN DISTINCT n.b, § AS k", "RETURN a.s, collect(§)", "RETURN collect(DISTINCT §)",
        "RETURN a.b, count(DISTINCT §)", "UNWIND § AS x RETURN a.k, x", "WITH a.i AS i, § AS k RETURN i, collect(k)",
    ])
    func listsAndMapsAreReadByTheirParts(ending: String) throws {
        let graph = try Self.makeGraph(isChanged: true)
        var options = QueryEngine.Options()
        (options.helpAfterNanoseconds, options.batchRowCount) = (0, 40)
        let helpers = CompetingHelpers()
        defer { for thread in helpers.threads.withLock({ $0 }) { thread.join() } }
        func lines(_ value: String) throws -> [String] {
            let transaction = graph.store.beginRead()
            let query = "MATCH (a:P) OPTIONAL MATCH (a)-[r]->(n:Q) " + ending.replacing("§", with: value)
            let prepared = try QueryEngine(options).prepare(query, dialect: .cypher9, over: transaction)
            return try Graph.run(prepared, transaction, [:], ExecutionControl(surroundings: helpers)).lines
        }
        let values = [
            "[a.s, a.i]", "[a.m]", "[n, a.odd, r]", "{x: a.f, y: [a.b, 1], n: n}", "{x: a.i, y: a.s, x: a.b}",
            "n {.s, .no, i: a.i / 2}", "n {.*}", "[head([n, 1]), labels(a)]", "{k: 1}",
        ]
        for value in values { #expect(try lines(value) == lines("[\(value)][0]"), "\(value)") }
    }

    @Test(arguments: [
        "MATCH p = (a:Q)-->(b)<-[:R]-(c)", "MATCH p = (a:Q)-[:R*0..2]->(b)-[:S]-(c)", "MATCH p = (a:Q)",
        "MATCH p = shortestPath((a:P {k: 4})-[*]->(b:Q)) WHERE a <> b", "MATCH p = (a:Q) (()-[:R]->()){1,2} (b)",
        "MATCH (a:Q) OPTIONAL MATCH p = (a)-[:S]->()", "MATCH p = ANY SHORTEST (a:P {k: 4})-[:R]->+(b:Q)",
    ])
    func lengthOfAPathIsCountedFromItsParts(match: String) throws {
        let graph = try Self.makeGraph(isChanged: true)
        for ending in ["RETURN §, count(*)", "RETURN DISTINCT a.k, [p IN ['ab'] | length(p) + 1], § ORDER BY a.k"] {
            let query = { (length: String) in "\(match) \(ending.replacing("§", with: length))" }
            #expect(try graph.sorted(query("length(p)")) == graph.sorted(query("size(relationships(p))")))
        }
        let plan = try graph.lines("EXPLAIN \(match) RETURN length(p)").joined()
        #expect((plan.contains("ProjectPath") || plan.contains("Projection path")) == match.contains("OPTIONAL"))
    }

    @Test func allInAnAggregateIsAQuantifierOrTheOppositeOfDistinct() throws {
        let query = """
            UNWIND [1, 2] AS k RETURN collect(all(x IN [1] WHERE x < k)), collect(ALL (k IN [x IN [1] WHERE true])),
                count(ALL all(x IN [] WHERE true))
            """
        #expect(try Graph().lines(query) == ["[false, true] | [true, false] | 2"])
    }

    /// The filter in the second query makes the expansion repeat the values.
    @Test(arguments: [
        "n.k, sum(x / 2), avg(y), max(x + y)", "a.s, sum(coalesce(y, 1)), collect(x), count(*)", "min(z), collect(z)",
        "sum(100 / degree), sum(n.i)", "x, sum(y)", "n.s, count(x), sum(DISTINCT x), sum(x * n.k)",
    ])
    func valuesThatAnExpansionCarriesAreComputedOncePerNode(result: String) throws {
        let graph = try Self.makeGraph(isChanged: true)
        let start = """
            MATCH (a:P) WITH a, a.i AS x, a.f AS y, a.m AS z, COUNT { (a)-[:R]->() } AS degree MATCH (a)-[:R]->(n)
            """
        let expected = try graph.lines("\(start) WHERE [n][0] = n RETURN \(result)")
        #expect(try graph.lines("\(start) RETURN \(result)") == expected && !expected.isEmpty)
    }

    @Test func answersForTextsAreRememberedByNode() throws {
        let graph = try Self.makeGraph(isChanged: true)
        func query(_ t: String) -> String {
            """
            UNWIND range(1, 20) AS k MATCH (:P)-[:R]->(n) OPTIONAL MATCH (n)<-[:R]-(a:Q) WITH *
            WHERE NOT coalesce(\(t), '') CONTAINS '3' RETURN right(\(t), 2), count(*)
            """
        }
        #expect(try graph.lines(query("a.t")) == graph.lines(query("[a.t][0]")))
    }

    @Test(arguments: [
        "a.i = b.f", "a.s = b.s AND a.i + 1 = b.i", "a.m = b.m", "a.odd = b.odd", "a.big = b.odd",
        "a.i = b.i AND a.k < b.k",
    ])
    func equalityJoinsByHashing(condition: String) throws {
        let graph = try Self.makeGraph(isChanged: true)
        try graph.run("CREATE INDEX FOR (n:P) ON (n.k)")
        try graph.committer.finishSchemaWork()
        let query = "MATCH (a:Q), (b:P) WHERE \(condition) RETURN a.k, b.k"
        #expect(try graph.lines("EXPLAIN " + query).joined().contains("ValueHashJoin"))
        let product = "MATCH (a:Q), (b:P) WHERE [\(condition)][0] RETURN a.k, b.k"
        #expect(try graph.sorted(query).elementsEqual(graph.sorted(product)))
    }

    @Test(
        arguments: [
            "all(x IN r WHERE x.i > 0)", "none(x IN relationships(p) WHERE x.f < a.f)",
            "all(x IN nodes(p) WHERE x.i <> 3)",
        ], ["a.k, b.k", "DISTINCT a.k, b.k"])
    func conditionsOnEachHopEndTheWalk(condition: String, result: String) throws {
        let graph = try Self.makeGraph(isChanged: true)
        let query = { (condition: String) in "MATCH p = (a:Q)-[r:R*0..3]->(b) WHERE \(condition) RETURN \(result)" }
        let plan = try graph.plan(query(condition))
        #expect(plan.contains(/(VarLengthExpand|DistinctWalk).* WHERE/), "\(plan)")
        #expect(try graph.sorted(query(condition)).elementsEqual(graph.sorted(query("[\(condition)][0]"))))
    }
}
