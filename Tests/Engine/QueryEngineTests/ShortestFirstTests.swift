import GraphModel
import QueryEngine
import QueryTestSupport
import TestSupport
import Testing

/// The shortest few paths between two known nodes are the first of all paths, although the search leaves most nodes out.
@Suite struct ShortestFirstTests {
    private func makeGraph(seed: UInt64) throws -> Graph {
        var generator = SeededGenerator(seed: seed)
        let graph = try Graph("UNWIND range(0, 399) AS k CREATE (:N {k: k})")
        for (type, count) in [("R", 900), ("S", 300)] {
            let pairs = (0..<count).map { _ in
                Value.list((0..<2).map { _ in .integer(.random(in: 0..<400, using: &generator)) })
            }
            try graph.run(
                "UNWIND $pairs AS x MATCH (a:N {k: x[0]}), (b:N {k: x[1]}) CREATE (a)-[:\(type) {w: x[0] % 5}]->(b)",
                ["pairs": .list(pairs)])
        }
        return graph
    }

    @Test(arguments: [
        "(a)-[*..6]->(b)", "(a)<-[:R*2..7]-(b)", "(a)-[:R|Missing*..5]-(b)", "(a)-[r WHERE r.w > 0]->{0,7}(b)",
        "(a)((x)-[:R]->()-[:S]-(y) WHERE x <> y){1,4}(b)", "(a)-[:S]-()-[:R]->{1,6}(b)", "(a)(()<--()<--()){1,3}(b)",
        "(a)-[*..6]->(a)", "(:N {k: 7})-[*..6]->(b)",
    ])
    func aSelectorFindsTheShortestOfAllPaths(pattern: String) throws {
        let seed = UInt64(pattern.utf8.count)
        let graph = try makeGraph(seed: seed)
        var foundCount = 0
        for end in 0..<8 {
            let match = "MATCH (a:N {k: \(end % 3)}), (b:N {k: \(end)}) MATCH p ="
            let all = try graph.lines("\(match) \(pattern) RETURN length(p), p")
            let lengths = all.map { $0.prefix(1) }.sorted()
            let some = try graph.lines("\(match) SHORTEST 4 \(pattern) RETURN length(p), p")
            #expect(some.map { $0.prefix(1) } == Array(lengths.prefix(4)), "seed \(seed), end \(end)")
            #expect(Set(some).count == some.count && Set(some).isSubset(of: all), "seed \(seed), end \(end)")
            let firstLengths = Set(lengths).sorted().prefix(2)
            #expect(
                try graph.sorted("\(match) SHORTEST 2 GROUPS \(pattern) RETURN length(p), p")
                    == all.filter { firstLengths.contains($0.prefix(1)) }.sorted(), "seed \(seed), end \(end)")
            foundCount += some.count
        }
        #expect(foundCount > 0, "seed \(seed)")
    }

    @Test(arguments: [
        "-[]->+", "-[:S]-+", "-[:S]-*", "-[r WHERE r.w > 1]-{1,3}", "<-[:R]-{0,4}", "(()-->(x WHERE x.k > 50))+",
    ])
    func theShortestPathsToAllEndsAreThoseOfTheWholeSearch(way: String) throws {
        let graph = try makeGraph(seed: 2)
        try graph.run(
            "MATCH (a:N {k: 0}), (b:N {k: 1}) CREATE (a)-[:S {w: 2}]->(b)-[:S {w: 3}]->(a), (b)-[:S {w: 2}]->(b)")
        for (selector, column) in [("ANY SHORTEST", "length(p)"), ("ALL SHORTEST", "p")] {
            let query = "UNWIND range(0, 3) AS k MATCH p = \(selector) (a:N {k: k})\(way)(b) RETURN k, b.k, \(column)"
            let lines = try graph.sorted(query)
            #expect(try lines.count > 4 && lines == graph.plainLines(query).sorted())
        }
    }

    @Test func pathsBeyondTheSearchesForOneLengthAreFound() throws {
        let graph = try Graph("UNWIND range(0, 399) AS k CREATE (:N {k: k})")
        try graph.run("MATCH (a:N), (b:N) WHERE b.k = a.k + 1 CREATE (a)-[:R]->(b)")
        try graph.run("UNWIND [1, 10, 11, 12, 30] AS k MATCH (a:N {k: k}), (b:N {k: 90}) CREATE (a)-[:R]->(b)")
        let query = "MATCH (a:N {k: 0}), (b:N {k: 90}) MATCH p = SHORTEST 9 (a)-[*]->(b) RETURN length(p)"
        #expect(try graph.lines(query) == ["2", "11", "12", "13", "31", "90"])
    }

    @Test(arguments: [
        ("RETURN length(p) ORDER BY length(p) LIMIT 5", true), ("RETURN size(r) AS n ORDER BY n LIMIT 1", true),
        ("WHERE b.k > 3 WITH p ORDER BY length(p) LIMIT 7 RETURN length(p)", true),
        ("WHERE all(x IN r WHERE x.w <> 2) RETURN length(p) ORDER BY length(p) LIMIT 2", true),
        ("WHERE none(x IN nodes(p) WHERE x.k % 10 = 9) AND k > 2 RETURN length(p) ORDER BY length(p) LIMIT 3", true),
        ("RETURN length(p) ORDER BY length(p) DESC LIMIT 1", false),
        ("RETURN length(p) ORDER BY length(p) SKIP 3 LIMIT 1", false),
        ("RETURN DISTINCT length(p) ORDER BY length(p) LIMIT 2", false),
        ("RETURN length(p) AS n, count(*) ORDER BY n LIMIT 2", false),
        ("WHERE r[-1].w <> 1 RETURN length(p) ORDER BY length(p) LIMIT 1", false),
        ("WHERE EXISTS { WITH 1 AS x WHERE length(p) = 6 } RETURN length(p) ORDER BY length(p) LIMIT 1", false),
        ("RETURN range(size(r), 9) AS r ORDER BY size(r) LIMIT 1", false),
    ])
    func aSortByLengthBecomesASelector(ending: String, selects: Bool) throws {
        let graph = try makeGraph(seed: 1)
        let query = "UNWIND range(2, 8) AS k MATCH p = (a:N {k: 1})-[r*..6]->(b:N {k: k}) " + ending
        let lines = try graph.lines(query)
        #expect(!lines.isEmpty)
        #expect(try lines == graph.plainLines(query))
        #expect(try graph.lines("EXPLAIN " + query).joined().contains("Shortest") == selects)
    }
}
