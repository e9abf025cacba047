import GraphModel
import QueryTestSupport
import Testing

/// Operators read columns of integers and of repeated strings where the store has such. Answers must be the same as with
/// values that an expression has made.
@Suite struct ColumnTests {
    private static let keys = [
        ["n.region"], ["n.age"], ["n.mixed"], ["n.none"], ["n.region", "n.gender"], ["n.gender", "m.gender"],
        ["n.age", "n.far"], ["n.far", "n.region", "n.age"], ["n.mixed", "n.region"], ["n.name", "m.gender"],
        ["n.none", "n.region"],
    ]

    private func compare(_ graph: Graph, _ state: String) throws {
        for keys in Self.keys {
            let list = keys.joined(separator: ", ")
            let elements = keys.indices.map { "k[\($0)]" }.joined(separator: ", ")
            let found = try graph.sorted("MATCH (m:P)-[:T]->(n) RETURN \(list), count(*), min(m.name)")
            let expected = try graph.sorted(
                "MATCH (m:P)-[:T]->(n) WITH m, [\(list)] AS k RETURN \(elements), count(*), min(m.name)")
            #expect(found == expected, "\(list), \(state)")
            #expect(!found.isEmpty)
        }
        for operation in ["=", "<>", "<", "<=", ">", ">="] {
            for (property, bound) in [
                ("n.age", "3"), ("n.far", "5001"), ("n.mixed", "1"), ("r.since", "6"), ("n.age", "2.5"),
            ] {
                let pattern = "MATCH ()-[r:T]->(n) WHERE"
                let expected = try graph.value("\(pattern) [\(property)][0] \(operation) \(bound) RETURN count(*)")
                #expect(
                    try graph.value("\(pattern) \(property) \(operation) \(bound) RETURN count(*)") == expected,
                    "\(property) \(operation) \(bound), \(state)")
                #expect(
                    try graph.value(
                        "\(pattern) $bound \(operation) \(property) RETURN count(*)", ["bound": .integer(4)])
                        == graph.value("\(pattern) 4 \(operation) [\(property)][0] RETURN count(*)"),
                    "4 \(operation) \(property), \(state)")
            }
        }
        let byYear = "count(*), count(r.since), max(r.w)"
        #expect(
            try graph.sorted("MATCH ()-[r:T]->() RETURN r.since, \(byYear)")
                == graph.sorted("MATCH ()-[r:T]->() WITH r, [r.since] AS k RETURN k[0], \(byYear)"), "\(state)")
        #expect(
            try graph.lines("MATCH ()-[r:T]->() RETURN r.since AS s, r.w AS w ORDER BY s, w")
                == graph.lines("MATCH ()-[r:T]->() RETURN [r.since][0] AS s, [r.w][0] AS w ORDER BY s, w"), "\(state)")
    }

    @Test func columnsAnswerAsValues() throws {
        // Some ranges of nodes, each with few different regions, which it numbers in another order.
        let graph = try Graph(
            """
            UNWIND range(0, 299) AS i
            CREATE (:P {i: i, name: 'n' + i, gender: CASE i % 2 WHEN 0 THEN 'man' ELSE 'woman' END, age: i % 7,
                region: CASE WHEN i % 11 = 0 THEN null ELSE 'r' + (i * i / 50 % 6) END, far: 5000 + i % 3,
                mixed: CASE WHEN i < 100 THEN i % 3 WHEN i < 200 THEN i % 3 * 1.0 ELSE 'x' + i % 2 END})
            """)
        try graph.run(
            "MATCH (a:P), (b:P) WHERE b.i = a.i * 7 % 300 CREATE (a)-[:T {since: a.i % 13, w: a.i % 4 / 2.0}]->(b)")
        try compare(graph, "before a checkpoint")
        try graph.store.checkpoint()
        try compare(graph, "after a checkpoint")
        try graph.run("MATCH (n:P) WHERE n.age = 3 AND n.far = 5000 SET n.region = 'new', n.age = 'old'")
        try compare(graph, "changed since")
        try graph.run("MATCH (a:P)-[r:T]->() WHERE a.i % 20 = 1 SET r.since = a.i * 1000")
        try compare(graph, "with changed relationships")
        try graph.run("MATCH (a:P)-[r:T]->() WHERE a.i % 20 = 2 SET r.since = 'never'")
        try compare(graph, "with texts")
        // A transaction that writes sees its own changes.
        #expect(
            try graph.sorted(
                "MATCH (n:P) WHERE n.far = 5001 SET n.gender = 'other' WITH n MATCH (m:P) RETURN m.gender, m.none, count(DISTINCT m)"
            ) == ["man | null | 100", "other | null | 100", "woman | null | 100"])
    }
}
