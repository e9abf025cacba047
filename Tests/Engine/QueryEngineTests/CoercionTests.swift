import GraphModel
import QueryTestSupport
import Testing

/// What stands in for an integer, a list or an element id does so in every plan.
@Suite struct CoercionTests {
    private let graph: Graph

    init() throws {
        graph = try Graph("UNWIND range(1, 40) AS k CREATE (:P {k: k, plain: k, tags: toString(k)})-[:R {k: k}]->(:Q)")
        try graph.run("CREATE INDEX FOR (n:P) ON (n.k)")
        try graph.run("CREATE INDEX FOR (n:P) ON (n.reference)")
    }

    private func expect(_ query: String, _ parameters: [String: Value] = [:], gives wanted: [String]) throws {
        #expect(try graph.lines(query, parameters) == wanted, "\(query)")
        #expect(try graph.plainLines(query, parameters) == wanted, "without rules: \(query)")
    }

    @Test(arguments: [
        "n.k IN $one.k", "n.plain IN $one.k", "any(e IN $one.k WHERE n.k = e)", "'7' IN n.tags", "n.tags[0..1] = ['7']",
        "7 IN n.k AND tail(n.tags) = []",
    ])
    func aSingleValueIsAListOfOne(condition: String) throws {
        try expect(
            "MATCH (n:P) WHERE \(condition) RETURN n.k", ["one": .map(MapValue([("k", .integer(7))]))], gives: ["7"])
    }

    @Test func aSingleValueJoinsAndFindsByID() throws {
        try expect("MATCH (a:P) WITH a SKIP 0 MATCH (b:P) WHERE b.plain IN a.k RETURN count(*)", gives: ["40"])
        try expect("MATCH (a:P) WITH id(a) AS one SKIP 0 MATCH (b) WHERE id(b) IN one RETURN count(*)", gives: ["40"])
    }

    @Test func aFloatLosesItsFraction() throws {
        let two: [String: Value] = ["n": .float(2.5)]
        try expect("MATCH (n:P) WITH n ORDER BY n.k RETURN collect(n.k)[..$n]", two, gives: ["[1, 2]"])
        try expect("UNWIND range(-$n, -1) AS i RETURN i, left('abc', $n)", two, gives: ["-2 | ab", "-1 | ab"])
        #expect(graph.error("RETURN [1][..0.0 / size([])]")?.code == .typeError)
    }

    @Test(arguments: [
        "1 IN 1", "'a'[0..1]", "[1][..1.5]", "left('a', 1.5)", "range(0, -1.5)", "tail('a')", "range(0, floor(1.5))",
    ])
    func whatIsWrittenOutIsNotCoerced(expression: String) {
        #expect(graph.error("RETURN " + expression)?.message.contains("Type mismatch") == true)
    }

    @Test(arguments: ["1 IN $v", "$v[0..1]", "tail($v)"])
    func aParameterIsNoListOfOne(expression: String) {
        let error = #expect(throws: GraphError.self) { try graph.run("RETURN " + expression, ["v": .integer(1)]) }
        #expect(error?.message.contains("$v must be a list") == true)
    }

    @Test(arguments: ["id(x)", "toFloat(id(x))", "elementId(x)", "'4:00000000-0000-0000-0000-000000000000:' + id(x)"])
    func anElementIDIsFoundInEverySpelling(spelling: String) throws {
        let nodes = "MATCH (x:P {k: 7}) WITH \(spelling) AS wanted SKIP 0 MATCH (n:P) "
        let relationships = "MATCH ()-[x {k: 7}]->() WITH \(spelling) AS wanted SKIP 0 MATCH ()-[n]->() "
        for start in [nodes, relationships] {
            for test in ["elementId(n) = wanted", "wanted = elementId(n)", "elementId(n) IN [wanted, wanted, 'x']"] {
                try expect(start + "WHERE \(test) RETURN n.k", gives: ["7"])
                try expect(start + "WHERE (\(test)) XOR n.k < 0 RETURN n.k", gives: ["7"])
            }
        }
        #expect(try !graph.plan("MATCH (n) WHERE elementId(n) IN $ids RETURN n").contains("AllNodes"))
        try graph.run("MATCH (x:P)-->(q) WITH x AS p, q AS x SET p.reference = \(spelling)")
        try expect(
            "MATCH (q:Q) WITH q SKIP 0 MATCH (p:P) WHERE p.reference = elementId(q) RETURN count(*)", gives: ["40"])
    }

    @Test func allOtherEqualityStays() throws {
        let query = "MATCH (n:P {k: 7}) WITH n, elementId(n) AS text RETURN text = id(n), elementId(n) IN [null], "
        try expect(
            query + "elementId(n) = '0' + text, '' < text = elementId(n)", gives: ["false | null | false | true"])
    }

    @Test func theConditionOfAnOptionalCallIsOptionalAndALaterOneIsNot() throws {
        let start = "UNWIND [1] AS i OPTIONAL CALL db.labels() YIELD label "
        try expect(start + "WHERE label = 'Z' RETURN i, label", gives: ["1 | null"])
        try expect(start + "WITH * WHERE label = 'Z' RETURN i, label", gives: [])
        try expect(start + "FILTER label = 'Z' RETURN i, label", gives: [])
    }
}
