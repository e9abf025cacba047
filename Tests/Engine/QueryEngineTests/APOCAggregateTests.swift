import GraphModel
import QueryTestSupport
import Testing

struct APOCAggregateTests {
    @Test(
        arguments: [
            ("apoc.agg.first(x), apoc.agg.last(x)", "3 | 2", "null | null"),
            ("apoc.agg.nth(x, 1), apoc.agg.nth(x, -1), apoc.agg.nth(x, 9)", "1 | 2 | null", "null | null | null"),
            (
                "apoc.agg.slice(x), apoc.agg.slice(x, 1, 2), apoc.agg.slice(DISTINCT x, 1)",
                "[3, 1, 3, 2] | [1, 3] | [1, 2]", "[] | [] | []"
            ),
            (
                "apoc.agg.product(x), apoc.agg.product(x / 2.0), apoc.agg.median(x)", "18 | 1.125 | 2.5",
                "0.0 | 0.0 | null"
            ),
            ("apoc.agg.maxItems(x * 10, x)", "{items: [30, 30], value: 3}", "{items: [], value: null}"),
            ("apoc.agg.maxItems(x, x, 1).items, apoc.agg.minItems(x * 10, x).items", "[3] | [10]", "[] | []"),
            ("apoc.agg.percentiles(x, [0, 0.5, 1])[..3]", "[1, 2, 3]", "[null, null, null]"),
            (
                "[s IN [apoc.agg.statistics(x - 1)] | s {.min, .minNonZero, .total, .mean}][0]",
                "{min: 0, minNonZero: 1.0, total: 4, mean: 1.25}",
                "{min: null, minNonZero: null, total: 0, mean: 0.0}"
            ),
            ("1 + apoc.agg.first(x) + count(*)", "9", "null"),
        ])
    func nullsAreLeftOut(columns: String, ofRows: String, ofNone: String) throws {
        let graph = try Graph()
        #expect(try graph.lines("UNWIND [3, null, 1, 3, 2] AS x RETURN " + columns) == [ofRows])
        #expect(try graph.lines("UNWIND [] AS x RETURN " + columns) == [ofNone])
    }

    @Test func theyGroupAndKeepTheOrderOfTheRows() throws {
        let query =
            "UNWIND range(1, 5000) AS i WITH i ORDER BY i DESC RETURN i % 2 AS k, apoc.agg.first(i), apoc.agg.last(i) ORDER BY k"
        #expect(try Graph().lines(query) == ["0 | 5000 | 2", "1 | 4999 | 1"])
    }

    @Test func aGraphHasTheEndsOfItsRelationships() throws {
        let graph = try Graph("CREATE (:A)-[:R]->(:B)-[:R]->(:C)")
        let query =
            "MATCH ()-[r]->() WITH apoc.agg.graph({inner: [r, r]}) AS g RETURN size(g.nodes), size(g.relationships)"
        #expect(try graph.lines(query) == ["3 | 2"])
    }

    @Test(
        arguments: [
            ("RETURN apoc.agg.nth(1)", "takes 2 arguments, not 1"),
            ("RETURN apoc.agg.nosuch(1)", "Unknown function 'apoc.agg.nosuch'"),
            ("RETURN apoc.agg.product('a')", "takes numbers"),
            ("RETURN apoc.agg.percentiles(1, [2])", "between 0 and 1"),
            ("UNWIND range(1, 30) AS i RETURN apoc.agg.product(i)", "too large"),
            ("UNWIND [1] AS i WITH i WHERE apoc.agg.last(i) = 1 RETURN i", "aggregat"),
        ])
    func errorsSayWhatIsWrong(query: String, message: String) throws {
        #expect(try Graph().error(query)?.message.contains(message) == true)
    }
}
