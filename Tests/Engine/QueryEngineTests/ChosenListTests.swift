import GraphModel
import QueryTestSupport
import Testing

/// A CASE that chooses among lists works as a key, in aggregates and in UNWIND.
@Suite struct ChosenListTests {
    @Test(arguments: [
        "CASE WHEN a.k < b.k THEN [a.k, b.k] ELSE [b.k, a.k] END",
        "CASE WHEN id(a) < id(b) THEN [a, b] ELSE [b, a] END",
        "CASE WHEN a.c < b.c THEN [a.c, b.rare] WHEN a.i = 3 THEN [1, r.w] ELSE [1.0, null] END",
        "CASE WHEN a.k <> 8 THEN [80 / (a.k - 8), a.g] ELSE [0, b.g] END",
        "CASE WHEN a.i > 9 THEN [a.g] ELSE [a.g, b.g] END",
        "CASE WHEN a.i > 9 THEN [a.g, b.g] END", "CASE WHEN a.i > 9 THEN [] ELSE [] END",
        "CASE WHEN a.rare = 'u' THEN [id(a), b.i] ELSE [id(b), a.i] END",
    ])
    func groupsAreThoseOfTheWholeLists(list: String) throws {
        let graph = try WholeGraphTests.makeGraph()
        for result in [
            "RETURN § AS l, count(*) ORDER BY l", "RETURN count(DISTINCT §), count(§)",
            "RETURN DISTINCT § AS l ORDER BY l",
            "WITH § AS l RETURN count(DISTINCT l)", "UNWIND [0] + § AS x RETURN count(x)",
            "UNWIND § AS x RETURN count(x)",
            "WITH a, collect(§) AS l UNWIND l AS x RETURN a.k, x ORDER BY a.k, x", "RETURN id(r), § ORDER BY id(r)",
        ] {
            let (match, whole) = ("MATCH (a:P)-[r:R]->(b) ", "head([\(list)])")
            let answers = try [list, whole].map { try graph.lines(match + result.replacing("§", with: $0)) }
            #expect(!answers[0].isEmpty && answers[0] == answers[1], "\(result)")
        }
    }

    @Test func aListThatIsAKeyIsNotTakenApart() throws {
        let query = """
            MATCH (a:P) RETURN [a.g, a.k % 2], count(*) AS n
            ORDER BY CASE WHEN n > 0 THEN [a.g, a.k % 2] ELSE [n, n] END DESC LIMIT 1
            """
        #expect(try WholeGraphTests.makeGraph().run(query).rows.map { $0[0] } == [.list([.string("y"), .integer(1)])])
    }

    @Test func anErrorInTheChosenListIsReported() throws {
        let query = "UNWIND [{k: 1}, 7] AS m RETURN count(DISTINCT CASE WHEN m = 7 THEN [1, m.k] ELSE [m.k, 2] END)"
        #expect(try Graph().error(query)?.code == .typeError)
    }
}
