import GraphModel
import QueryTestSupport
import Testing

/// `keys(n)` and `n[key]` agree with the map of all properties.
@Suite struct PropertyKeysTests {
    private static let changes = [
        "MATCH (n:P) WHERE n.k % 5 = 0 SET n.fresh = 1, n.g = null", "MATCH (n:P) WHERE n.k % 7 = 0 SET n = {k: n.k}",
        "MATCH ()-[r:R]->(n) WHERE n.k % 3 = 0 SET r.newer = 'x' REMOVE r.w", "CREATE (:P {i: 'text'})-[:R {z: 1}]->()",
    ]

    private static let differences = """
        CALL () { MATCH (n) RETURN n AS x UNION ALL MATCH ()-[r]->() RETURN r AS x }
        RETURN count(*) > 2000, sum(CASE WHEN keys(x) = keys(properties(x))
            AND all(k IN keys(x) WHERE x[k] = properties(x)[k]) THEN 0 ELSE 1 END)
        """

    @Test func keysAreThoseOfTheProperties() throws {
        let graph = try WholeGraphTests.makeGraph()
        #expect(try graph.lines(Self.differences) == ["true | 0"])
        for change in Self.changes {
            #expect(try graph.lines("\(change) WITH count(*) AS changed \(Self.differences)") == ["true | 0"])
            #expect(try graph.lines(Self.differences) == ["true | 0"])
        }
        try graph.store.checkpoint()
        #expect(try graph.lines(Self.differences) == ["true | 0"])
    }

    /// Each of these transactions gives its new name the same preliminary number.
    @Test func newNamesBelongToTheirTransaction() throws {
        let graph = try Graph()
        for name in ["a", "b"] {
            #expect(
                try graph.lines(
                    "CREATE (n $map) RETURN keys(n)[0] = $name, n[$name]",
                    [
                        "map": .map(MapValue([(name, .integer(1))])), "name": .string(name),
                    ]) == ["true | 1"])
        }
        let query = "CREATE (n) WITH n, 'c' AS k WITH n, k, n[k] AS before SET n.c = 2 RETURN before, n[k]"
        #expect(try graph.lines(query) == ["null | 2"])
    }

    @Test(arguments: [
        "MATCH (n:P) RETURN §(n)[$key] AS v, count(*)", "MATCH (n:P) WHERE §(n)[$key] > 'a' RETURN count(*)",
        "MATCH (n:P) OPTIONAL MATCH (n)-[r:R]->() RETURN count(§(r)[$key]), count(CASE WHEN $key IN keys(§(r)) THEN 1 END)",
        "UNWIND [$key, 'i', 'no', null] AS k MATCH (n:P) RETURN k, count(§(n)[k]), min(§(n)[k])",
        "MATCH (n:P) WHERE any(k IN ['g', $key] WHERE §(n)[k] = 'x') RETURN count(*)",
        "MATCH (n:P) WITH n, coalesce(n.g, $key) AS k RETURN count(§(n)[k])",
    ])
    func aKeyMayBeAValue(query: String) throws {
        let graph = try WholeGraphTests.makeGraph()
        for key in [.string("c"), .string("w"), .string("rare"), .string("unknown"), Value.null] {
            let answers = try ["", "properties"].map {
                try graph.lines(
                    query.replacing("§(n)", with: $0.isEmpty ? "n" : "properties(n)")
                        .replacing("§(r)", with: $0.isEmpty ? "r" : "properties(r)"), ["key": key])
            }
            #expect(answers[0] == answers[1], "\(key)")
        }
    }
}
