import GraphModel
import QueryEngine
import QueryTestSupport
import TestSupport
import Testing

@Suite struct QuantifiedPathTests {
    private static let line = """
        CREATE (:S {v: 1})-[:T {w: 1}]->(:S {v: 2})-[:T {w: 2}]->(:S {v: 3})-[:U {w: 3}]->({v: 4})
        """

    private static func randomGraph(_ seed: UInt64) throws -> Graph {
        var random = SeededGenerator(seed: seed)
        func number(_ bound: Int) -> Int { Int.random(in: 0..<bound, using: &random) }
        let nodes = (0..<5).map { "(n\($0)\(number(2) == 0 ? ":A" : "") {v: \(number(3))})" }
        let relationships = (0..<3 + number(5)).map { _ in
            "(n\(number(5)))-[:\(number(3) == 0 ? "U" : "T") {w: \(number(3))}]->(n\(number(5)))"
        }
        return try Graph("CREATE " + (nodes + relationships).joined(separator: ", "))
    }

    @Test(arguments: [
        ("MATCH (a WHERE a.v > 1)-[r WHERE r.w < 3]->(b) RETURN b.v", ["3"]),
        ("MATCH (a) WHERE (a)-->(WHERE a.v = 2) RETURN a.v", ["2"]),
        ("MATCH (a {v: 2}) RETURN [(a)--(b WHERE b.v > 2) | b.v]", ["[3]"]),
        ("MATCH ({v: 1})-[:T]->+(b) RETURN b.v", ["2", "3"]),
        ("MATCH ({v: 1})-->{,1}(b) RETURN b.v", ["1", "2"]),
        ("MATCH ((x)-[r]->(y)){3} RETURN [n IN x | n.v], [e IN r | e.w], last(y).v", ["[1, 2, 3] | [1, 2, 3] | 4"]),
        ("MATCH (b {v: 4}) MATCH ((x)-->()){2} (b) RETURN [n IN x | n.v]", ["[2, 3]"]),
        ("MATCH ({v: 4}) ((x)-->())* (b) RETURN x, b.v", ["[] | 4"]),
        ("MATCH (a {v: 4}) OPTIONAL MATCH (a) ((x)-->())+ (b) RETURN x, b", ["null | null"]),
        ("MATCH (a:S) WHERE EXISTS { (a) (()-[:T]->()){2} } RETURN a.v", ["1"]),
        ("MATCH p = ANY SHORTEST ({v: 1})-->+({v: 4}) RETURN length(p)", ["3"]),
        ("MATCH ALL PATHS (p = ({v: 1})-->+() WHERE length(p) > 1) RETURN length(p)", ["2", "3"]),
        ("MATCH ANY (a {v: 1}) RETURN a.v", ["1"]),
    ])
    func patternsMatch(query: String, rows: [String]) throws {
        #expect(try Graph(Self.line).sorted(query) == rows)
    }

    @Test(arguments: [
        ("MATCH ((a))+ RETURN 1", "needs a relationship"), ("MATCH ((a)-->+(b))+ RETURN 1", "fixed length"),
        ("MATCH (a)-->{3,2}(b) RETURN 1", "must be 3 or more"), ("MATCH (a)-[*]->+(b) RETURN 1", "not both"),
        ("MATCH (a) ((a)-->(b))+ RETURN 1", "outside of it"), ("MATCH ((a)-->(b))+, (b) RETURN 1", "cannot be a node"),
        ("CREATE (a WHERE a.v = 1)", "that is matched"), ("MERGE ((a)-[:T]->(b)){2}", "that is matched"),
        ("MATCH ANY (a)-->(b), (c) RETURN 1", "only one"), ("MATCH SHORTEST 0 (a)-->(b) RETURN 1", "1 or more"),
        ("MATCH SHORTEST $k (a)-->(b) RETURN 1", "not -1"), ("MATCH (a WHERE count(*) > 1) RETURN 1", "aggregate"),
        ("MATCH (a)-[r* WHERE r.w = 1]->(b) RETURN 1", "beside *"),
    ])
    func wrongPatternsAreRefused(query: String, message: String) throws {
        let error = try #require(try Graph(Self.line).error(query, ["k": .integer(-1)]))
        #expect(error.message.contains(message))
    }

    /// The second of each pair says the same in openCypher 9.
    @Test(arguments: [
        ("(a) (()-[:T]->())+ (b)", "(a)-[:T*]->(b)"),
        ("(a)-[r WHERE r.w > 0]-{0,3}(b:A)", "(a)-[r*0..3]-(b:A) WHERE all(e IN r WHERE e.w > 0)"),
        ("(a) ((:A)--(:A)){2,} (b)", "(a)-[*2..]-(b) WHERE all(n IN nodes(p) WHERE n:A)"),
        ("(a) (()--()--())* (b)", "(a)-[*0..]-(b) WHERE length(p) % 2 = 0"),
        ("(a) ((x)-->(x))+ (b)", "(a)-[*]->(b) WHERE all(n IN nodes(p) WHERE n = a)"),
        ("(a)--() (()-->()){1,2} (()<--())* ()--(b)", "(a)--()-[*1..2]->()<-[*0..]-()--(b)"),
        ("(a) (()-->({v: b.v}))+ (b)", "(a)-[*]->(b) WHERE all(n IN tail(nodes(p)) WHERE n.v = b.v)"),
        (
            "(a) ((x)-->(y) WHERE x.v <= y.v + a.v)+ (b)",
            "(a)-[r*]->(b) WHERE all(e IN r WHERE startNode(e).v <= endNode(e).v + a.v)"
        ),
    ])
    func repetitionsAgreeWithVariableLengths(pattern: String, plain: String) throws {
        for seed: UInt64 in 1...30 {
            let graph = try Self.randomGraph(seed)
            let expected = try graph.sorted("MATCH p = \(plain) RETURN a, b, p")
            for known in ["", "MATCH (a)", "MATCH (b)", "MATCH (a), (b)"] {
                #expect(try graph.sorted("\(known) MATCH p = \(pattern) RETURN a, b, p") == expected, "seed \(seed)")
            }
        }
    }

    @Test(arguments: [
        "(a)--+(b)", "(a)-[:T]->*(b:A)", "(a)--{2,3}(b)", "(a)-[{w: 1}]-+(b)", "(a)-[:!U]-{1,2}(:A)-->*(b)",
        "(a)-[e WHERE e.w > a.v]-(m)--{0,2}(b)", "(a) ((x)--()-->(y) WHERE x.v <> y.v)* (b)", "(a)--(m)--+(m)--*(b)",
        "(a)--+(b) WHERE length(p) % 3 = 0", "(a) (()--({v: b.v}))+ (b)", "(a)--*()-[known]->()--{,2}(b)",
    ])
    func selectorsTakeTheShortestOfAllPaths(pattern: String) throws {
        let before = "MATCH ()-[known]->() WITH known ORDER BY id(known) LIMIT 1"
        for seed: UInt64 in 1...20 {
            let graph = try Self.randomGraph(seed)
            let all = "\(before) MATCH (p = \(pattern)) WITH * ORDER BY length(p)"
            let paths = Set(try graph.lines("\(all) RETURN p"))
            for count in [1, 2, 5] {
                let lengths = try graph.sorted(
                    "\(all) WITH a, b, collect(length(p)) AS ls UNWIND ls[..\(count)] AS l RETURN a, b, l")
                let groups = try graph.sorted(
                    """
                    \(all) WITH a, b, collect(p) AS ps, collect(DISTINCT length(p)) AS ls
                    UNWIND [p IN ps WHERE length(p) IN ls[..\(count)]] AS p RETURN p
                    """)
                for known in ["", "MATCH (b)", "MATCH (a), (b)"] {
                    let match = "\(before) \(known) MATCH SHORTEST \(count)"
                    let note: Comment = "seed \(seed): \(match)"
                    #expect(try graph.sorted("\(match) (p = \(pattern)) RETURN a, b, length(p)") == lengths, note)
                    #expect(paths.isSuperset(of: try graph.lines("\(match) (p = \(pattern)) RETURN p")), note)
                    #expect(try graph.sorted("\(match) GROUPS (p = \(pattern)) RETURN p") == groups, note)
                }
            }
        }
    }

    @Test func whereOfTheClauseComesAfterTheSelection() throws {
        let graph = try Graph("CREATE (a:A)-[:T]->(b:B), (a)-[:T]->()-[:T]->(b)")
        #expect(try graph.lines("MATCH p = SHORTEST 1 (:A)-->+(:B) WHERE length(p) > 1 RETURN length(p)") == [])
        #expect(try graph.lines("MATCH SHORTEST 1 (p = (:A)-->+(:B) WHERE length(p) > 1) RETURN length(p)") == ["2"])
    }

    /// No path leads back to the start, and nobody could list the trails among 30 nodes that all know each other.
    @Test func aSelectorDoesNotListAllPaths() throws {
        let graph = try Graph("UNWIND range(1, 30) AS i CREATE (:N {i: i})")
        try graph.run("MATCH (a:N), (b:N) WHERE a.i < b.i CREATE (a)-[:T]->(b)")
        try graph.run("MATCH (a:N {i: 1}) CREATE (:Start)-[:T]->(a)")
        #expect(try graph.lines("MATCH SHORTEST 3 (:Start)--+(b) RETURN count(*)") == ["90"])
    }
}
