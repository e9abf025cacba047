import GraphModel
import QueryEngine
import QueryTestSupport
import Testing

/// A later clause reads the parts of a list or map that WITH writes out, without that list or map.
@Suite struct PartSlotsTests {
    private func makeGraph() throws -> Graph {
        try Graph(
            """
            UNWIND range(0, 59) AS k CREATE (a:P {k: k, g: ['x', 'y', null][k % 3], m: [1, 1.0][k % 2]})
            WITH a WHERE a.k % 4 > 0 CREATE (a)-[:R {w: a.k % 5}]->(:Q {k: a.k % 7})
            """)
    }

    @Test(arguments: [
        "WITH [a, b] AS l RETURN sum(l[0].k + l[1].k), count(l[1]), count(DISTINCT l[1]), count(l[2]), min(l[-1].k)",
        "WITH [a, r, a.g] AS l RETURN l[0], type(l[1]), l[2], l[1].w, size(l)",
        "WITH [b, a.g] AS l RETURN l[0], l[1], collect(l[0]), count(*) ORDER BY l[0].k",
        "WITH [b, r] AS l RETURN DISTINCT l[0], l[1] IS NULL, labels(l[0])",
        "WITH {x: a.k, y: b.k, z: a.k * 2} AS m WHERE m.y > 2 RETURN m['x'], m.z, m.X, m",
        "WITH {x: a.g, x: a.m} AS m RETURN m.x, count(*)",
        "WITH b {.k, own: a.k, who: a} AS m RETURN m.k, m.own, m.who.k",
        "WITH {who: a} AS m ORDER BY m.who.k DESC LIMIT 7 WITH m AS n RETURN n.who.g",
        "WITH [a.m, a.g] AS l, a WITH DISTINCT l RETURN l[1], count(*)",
        "WITH [a.g] AS l WITH l, count(*) AS c RETURN l[0], c",
        "WITH [a.k] AS l RETURN [l IN [[-1]] | l[0]], l[0]",
        "WITH [a.k] AS l WITH [l[0] + 1, l] AS l RETURN l[0], l[1][0]",
        "WITH {who: a, k: b.k} AS m MATCH (c:P) WHERE c = m.who OR c.k = m.k RETURN c.k, m.k",
        "WITH {k: b.k} AS m MATCH (c:P {k: m.k}) RETURN c.g, count(m.k)",
        "WITH {k: a.k} AS m RETURN m.k, COUNT { (c:Q) WHERE c.k > m.k }",
        "WITH [a, b.k] AS l CALL (l) { RETURN l[0].g AS g UNION RETURN l[1] AS g } RETURN g, count(*)",
        "RETURN a {.k, n: COUNT { (a)-->() }} AS m ORDER BY m.n DESC, m.k LIMIT 5",
        "RETURN b {own: a.k, n: COUNT { (b)<--() }, one: 1} AS m ORDER BY m.n DESC, m.one, m.own, a.k LIMIT 20",
        "RETURN [a.k * a.m % 7, b, a] AS a ORDER BY a[0], a[2] DESC SKIP 2 LIMIT 9",
        "WITH b {twice: a.k * 2} AS m ORDER BY m.twice DESC LIMIT 20 RETURN m.twice, m",
        "WITH [a.k] AS l RETURN l.x", "WITH {k: a.k} AS m RETURN m[0]", "WITH [a.k, 1 / (a.k - 9)] AS l RETURN l[0]",
    ])
    func theAnswerIsThatOfThePlainestPlan(ending: String) throws {
        let (graph, query) = (try makeGraph(), "MATCH (a:P) OPTIONAL MATCH (a)-[r]->(b) " + ending)
        let outcomes = [true, false].map { isFast in
            do {
                return try (isFast ? graph.lines(query) : graph.plainLines(query)).sorted()
            } catch {
                return ["error: \(error)"]
            }
        }
        #expect(outcomes[0] == outcomes[1])
        let mustFail = ["RETURN l.x", "RETURN m[0]", "AS l RETURN l[0]"].contains(where: ending.hasSuffix)
        #expect(outcomes[1].first?.hasPrefix("error") == mustFail, "\(outcomes[1])")
    }

    @Test func aListThatNothingReadsIsNotMade() throws {
        let plan = try makeGraph().lines("EXPLAIN MATCH (a)-->(b) WITH [a, b.k] AS l RETURN l[0].k, l[1]").joined()
        #expect(plan.contains("b.k") && !plan.contains("[a, b.k]"), "\(plan)")
    }

    @Test func aPartKeepsItsValueWhenThePropertyChanges() throws {
        let query = "MATCH (a:P {k: 5}) WITH a, {old: a.k, who: a} AS m SET a.k = 6 RETURN m.old, m.who.k"
        #expect(try makeGraph().lines(query) == ["5 | 6"])
    }
}
