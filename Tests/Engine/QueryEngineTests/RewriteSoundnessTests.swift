import GraphModel
import QueryEngine
import QueryTestSupport
import Storage
import TestSupport
import Testing

/// Queries at the edge of what a rewrite of the planner assumes.
@Suite struct RewriteSoundnessTests {
    static let diamond = """
        CREATE (a:P {k: 1, x: 1}), (b:P {k: 2, x: 2}), (c:P {k: 3}), (d:P {k: 4}),
          (a)-[:T {w: 1}]->(b), (a)-[:T {w: 2}]->(c), (b)-[:T {w: 3}]->(c), (c)-[:T {w: 4}]->(d)
        """

    private func expect(_ query: String, _ rows: [String], in creation: String = diamond) throws {
        let graph = try Graph(creation)
        #expect(try graph.sorted(query) == rows, "\(query)")
        #expect(try graph.plainLines(query).sorted() == rows, "\(query)")
    }

    @Test func conditionsOnACollectedListIgnoreNulls() throws {
        try expect(
            "MATCH p = (a)-[*]->() WITH a, collect(last(nodes(p)).x) AS xs WHERE NOT 5 IN xs RETURN a.k",
            ["1", "2", "3"])
        try expect(
            "MATCH ({k: 1})-[r]->() WITH collect(endNode(r).x) AS xs RETURN xs, all(x IN xs WHERE x > 0)",
            ["[2] | true"])
    }

    @Test func lateListsSurviveProjectionInlining() throws {
        try expect(
            "MATCH ({k: 1}) (()-[r]->())+ (b) RETURN size(r) AS hops, collect(b.k) ORDER BY hops LIMIT 2",
            ["1 | [2, 3]", "2 | [3, 4]"])
    }

    @Test(arguments: [false, true]) func aScanUsesOnlyTheLabelsOfItsOwnVariable(_ hasIndexes: Bool) throws {
        let graph = try Graph("CREATE (:User:Admin {k: 1}), (:Doc:Public {k: 1}), (:Doc {k: 1}), (:Doc {k: 1})")
        try graph.run("UNWIND range(2, 200) AS k CREATE (:Doc {k: k})")
        if hasIndexes { try graph.createIndexes(["Admin", "Public"], on: "k") }
        let query = "MATCH (u:User) OPTIONAL MATCH (d:Doc {k: 1}) WHERE u:Admin OR d:Public RETURN count(d)"
        #expect(try graph.lines(query) == ["3"])
    }

    @Test func distinctKeepsRelationshipUniqueness() throws {
        try expect(
            "MATCH ({k: 1})-[:T]-()-[:U]-()-[:T]-()-[:U]-(e) RETURN DISTINCT e.k", ["1"],
            in: "CREATE (m {k: 0}), (a {k: 1}), (b {k: 2}), (m)-[:T]->(a), (m)-[:U]->(a), (m)-[:T]->(b), (m)-[:U]->(b)")
        try expect(
            "MATCH ({k: 1})-[:U]-(b), (c)--(d) MATCH (b)<-[:U]-(c) RETURN DISTINCT d.k", ["0", "1"],
            in: "CREATE (a {k: 0}), (b {k: 1}), (b)-[:U]->(b), (b)-[:U]->(a), (b)-[:T]->(a)")
    }

    @Test(arguments: 0..<30 as Range<UInt64>) func randomChainsOverTwoMatchesAgreeWithThePlainPlan(seed: UInt64) throws
    {
        var random = SeededGenerator(seed: seed)
        func pick(_ options: String...) -> String { options[Int.random(in: options.indices, using: &random)] }
        let links = (0..<6).map { _ in "(\(pick("a", "b", "c")))-[:\(pick("T", "U"))]->(\(pick("a", "b", "c", "d")))" }
        let graph = try Graph("CREATE (a {k: 0}), (b {k: 1}), (c {k: 2}), (d {k: 3}), " + links.joined(separator: ", "))
        for _ in 0..<60 {
            let length = Int.random(in: 3...6, using: &random)
            var matches = [["(n0 {k: 1})"], ["(n0)"]]
            for hop in 0..<length {
                let part = "(n\(hop))-[\(pick(":T", ":U", ""))]\(pick("-", "-", "->"))(n\(hop + 1))"
                matches[Int.random(in: 0..<4, using: &random) / 3].append(part)
            }
            let query =
                matches.map { "MATCH \($0.joined(separator: ", ")) " }.joined() + "RETURN DISTINCT n\(length).k"
            #expect(try graph.sorted(query) == graph.plainLines(query).sorted(), "seed \(seed): \(query)")
        }
    }

    @Test func aliasesShadowEarlierVariables() throws {
        try expect("UNWIND [10, 200, 3000] AS x WITH x / 10 AS x, count(*) AS n WHERE x / 10 > 5 RETURN x", ["300"])
        try expect("MATCH (n:P) RETURN n.k AS n, count(n) ORDER BY count(n), n.k DESC LIMIT 1", ["4 | 1"])
        try expect(
            """
            MATCH p = ({k: 1})-[*2]->({k: 3}) WITH relationships(p) AS r MATCH (a)-[r*2]->(b)
            WHERE all(i IN range(0, size(r) - 2) WHERE r[i].w < r[i + 1].w) RETURN a.k, b.k
            """, ["1 | 3"])
        try expect("MATCH p = ({k: 3})-->() RETURN [p IN nodes(p) WHERE p:P | p.k]", ["[3, 4]"])
    }

    @Test func countSubqueriesCountTheirOwnRows() throws {
        try expect("MATCH (a {k: 4}) RETURN COUNT { MATCH (x) WITH x, a MATCH (a)-->() }", ["0"])
        try expect("MATCH (a {k: 4}) CALL (a) { MATCH (x) WITH x MATCH (a)-->() RETURN count(*) AS c } RETURN c", ["0"])
        try expect(
            "MATCH (a)-->(b) WHERE NOT (2 > COUNT { (a)-->(b) } > 0) RETURN count(*)", ["40"],
            in: "UNWIND range(1, 20) AS i CREATE (a:A)-[:T]->(b:B), (a)-[:T]->(b)")
    }

    @Test func eachGroupHasItsOwnPercentile() throws {
        try expect(
            "UNWIND [0.25, 1.0] AS p UNWIND range(1, 2001) AS x RETURN p, percentileDisc(x, p), percentileCont(x, p)",
            ["0.25 | 501 | 501", "1.0 | 2001 | 2001"])
    }

    @Test(arguments: [
        "WITH randomUUID() AS id, count(*) AS n RETURN count(*)", "WITH rand() AS id, max(a.k) AS n RETURN count(n)",
        "WITH randomUUID() AS id, count(*) AS n RETURN count(n)", "WITH DISTINCT rand() AS id RETURN count(*)",
        "UNWIND [randomUUID()] AS id RETURN count(DISTINCT id)", "RETURN count(DISTINCT COLLECT { RETURN rand() })",
        "UNWIND range(toInteger(rand() * 1e15), toInteger(1e15), toInteger(1e16)) AS id RETURN count(DISTINCT id)",
        "CALL () { UNWIND [rand()] AS id RETURN id } RETURN count(DISTINCT id)",
    ])
    func eachRowDrawsItsOwnRandomValue(_ ending: String) throws {
        try expect("MATCH (a)--(b) \(ending)", ["8"])
        try expect("MATCH (a)--()--(b) \(ending)", ["10"])
    }

    @Test(arguments: ["(a)", "p = (a)", "(a), (b)", "(a)-[*0..1]->()", "(a)-[*0]-(a)", "(a) (()-->()){0,1} ()"])
    func nullMatchesNoNodePattern(_ pattern: String) throws {
        try expect("OPTIONAL MATCH (a:None) MATCH \(pattern) RETURN count(*)", ["0"])
        try expect("WITH null AS a MATCH \(pattern) RETURN DISTINCT 1", [])
        try expect("OPTIONAL MATCH (a:None) RETURN COUNT { \(pattern) }, EXISTS { \(pattern) }", ["0 | false"])
    }

    @Test func anIndexChangesNoComparison() throws {
        let graph = try Graph("UNWIND range(0, 9) AS i CREATE (:V {v: [i, 0]})")
        let stored = ["[7.0, 0.5]", "[]", "['a', 'b']", "duration('P1D')", "point({x: 1, y: 2})", "[duration('P1D')]"]
        for value in stored { try graph.run("CREATE (:V {v: \(value)})") }
        let bounds =
            stored + ["[7, null]", "[7, 'a']", "[7, 0.5]", "[7, [1]]", "['a', {}]", "[7.0, 0.0 / 0]", "{a: 1}"]
        let queries = bounds.flatMap { bound in
            ["<", "<=", "=", ">=", ">"].map { "MATCH (n:V) WHERE n.v \($0) \(bound) RETURN n.v" }
        }
        let scanned = try queries.map { try graph.sorted($0) }
        try graph.createIndexes(["V"], on: "v")
        for (query, rows) in zip(queries, scanned) { #expect(try graph.sorted(query) == rows, "\(query)") }
    }

    @Test(arguments: [
        "n.x IS NULL", "n.x IS NOT NULL", "n.x > 1", "exists(n.x)", "n.x IN [1]", "[n.x]", "{a: n.x}.a", "-n.x",
        "CASE WHEN n.x = 1 THEN 0 END", "coalesce(n.x, 0)", "any(y IN [1] WHERE n.x = 1)", "size(labels(n))",
        "'P' IN labels(n)", "labels(n)[0]",
    ])
    func orderByReadsGroupingKeysInAnyExpression(_ key: String) throws {
        let graph = try Graph(Self.diamond)
        #expect(try graph.lines("MATCH (n:P) RETURN n.x, labels(n), count(*) ORDER BY \(key)").count == 3)
        #expect(try graph.lines("MATCH (n:P) RETURN DISTINCT n.x, labels(n) ORDER BY \(key)").count == 3)
    }

    @Test func theActionsOfMergeSeeItsPath() throws {
        let query = """
            UNWIND [1, 2] AS i MERGE p = (a:X)-[:T]->(:Y)
            ON CREATE SET a.has = p IS NOT NULL ON MATCH SET a.size = size(nodes(p)) RETURN a.has, a.size, length(p)
            """
        #expect(try Graph().lines(query) == ["true | 2 | 1", "true | 2 | 1"])
    }

    @Test(arguments: ["(a:X)-[:R]->(a:Y)", "(a)-[:R]->(a {k: 1})"])
    func mergeRefusesASecondDescriptionOfANode(_ pattern: String) throws {
        #expect(try Graph().error("MERGE \(pattern)")?.code == .syntaxError)
    }
}

extension Graph {
    func createIndexes(_ labels: [String], on key: String) throws {
        for label in labels { try run("CREATE INDEX FOR (n:\(label)) ON (n.\(key))") }
        try committer.finishSchemaWork()
    }
}
