import GraphModel
import QueryEngine
import QueryTestSupport
import Testing

/// An option is obeyed, refused, or reported.
struct ProcedureOptionTests {
    private let graph: Graph

    init() throws { graph = try Graph("CREATE (:A {k: 1})-[:T {t: 1}]->(:B {k: 2})-[:U {u: 1}]->(:C {k: 3})") }

    private func reach(_ config: String) -> String {
        "MATCH (a:A) CALL apoc.path.subgraphNodes(a, \(config)) YIELD node RETURN collect(node.k)"
    }

    @Test(
        arguments: [
            ("{maxLevel: '1'}", "[1, 2]"), ("{maxLevel: 1.9}", "[1, 2]"), ("{maxLevel: '1.0'}", "[1, 2]"),
            ("{limit: '1'}", "[1]"), ("{maxLevel: null, other: null}", "[1, 2, 3]"), ("{maxLevel: 1e300}", "[1, 2, 3]"),
            ("{labelFilter: '-A', filterStartNode: 'true'}", "[]"), ("{labelFilter: '-A', filterStartNode: 1}", "[]"),
            ("{labelFilter: '-A', filterStartNode: 'No'}", "[1, 2, 3]"), ("{uniqueness: 'NODE_GLOBAL'}", "[1, 2, 3]"),
        ] as [(String, String)])
    func valuesAreConverted(config: String, expected: String) throws {
        let answer = try graph.run(reach(config))
        #expect(answer.lines == [expected])
        #expect(answer.statistics.warnings == [])
    }

    @Test(arguments: [("labelFilter", "['-B']"), ("maxLevel", "'one'"), ("limit", "[1]"), ("bfs", "{}")])
    func aValueOfAnotherTypeIsRefusedByName(key: String, value: String) throws {
        let error = try #require(graph.error(reach("{\(key): \(value)}")))
        #expect(error.code == .typeError && error.message.contains("`\(key)`"))
    }

    @Test func aMisspelledOptionIsReportedOnce() throws {
        let statistics = try graph.run("UNWIND [1, 2] AS i " + reach("{maxlevel: 1}")).statistics
        #expect(
            statistics.warnings == ["apoc.path.subgraphNodes ignores the option `maxlevel`. Did you mean `maxLevel`?"])
        #expect(!statistics.containsUpdates)
    }

    @Test(arguments: [
        "CALL apoc.meta.data($c)", "CALL apoc.meta.schema($c)", "CALL apoc.meta.graph($c)",
        "CALL apoc.meta.subGraph($c)", "CALL apoc.meta.nodeTypeProperties($c)", "CALL apoc.meta.relTypeProperties($c)",
        "CALL apoc.schema.nodes($c)", "CALL apoc.path.expandConfig([], $c)", "CALL apoc.path.spanningTree([], $c)",
        "CALL apoc.path.subgraphAll([], $c)", "CALL apoc.nodes.link([], 'T', $c)",
        "CALL apoc.refactor.mergeNodes([], $c)", "CALL apoc.refactor.mergeRelationships([], $c)",
        "CALL apoc.convert.toTree([], true, $c)", "CALL apoc.export.cypher.query('RETURN 1', null, $c)",
        "CALL apoc.export.cypher.query('RETURN 1', null, {useOptimizations: $c})",
        "CALL apoc.export.graphml.query('RETURN 1', null, $c)",
        "CALL apoc.load.json('a', '', {nonsense: 1, failOnError: 0})",
        "CREATE () WITH 1 AS x CALL apoc.periodic.iterate('RETURN 1 AS i', 'RETURN i', $c) YIELD total RETURN total",
        "RETURN apoc.map.removeKey({}, 'a', $c)", "RETURN apoc.map.removeKeys({}, [], $c)",
        "CALL apoc.cypher.run('CALL apoc.meta.data($c)', {c: $c})", "CALL db.createIndex('i', ['A'], ['k'], '', $c)",
        "CALL db.index.fulltext.queryNodes('words', 'a', $c)", "CALL db.index.vector.queryNodes('near', 1, [1, 0], $c)",
    ])
    func anUnknownOptionIsReported(query: String) throws {
        try graph.run("CREATE FULLTEXT INDEX words FOR (n:A) ON EACH [n.text]")
        try graph.run("CALL db.index.vector.createNodeIndex('near', 'A', 'v', 2, 'cosine')")
        try graph.committer.finishSchemaWork()
        let warnings = try graph.run(query, ["c": .map(MapValue([("nonsense", .integer(1))]))]).statistics.warnings
        #expect(warnings.contains { $0.contains("nonsense`") })
    }

    @Test(
        arguments: [
            ("relTypeProperties({rels: ['U']})", "[u]"), ("relTypeProperties({excludeRels: 'U'})", "[t]"),
            ("relTypeProperties({includeLabels: ['A']})", "[t]"), ("nodeTypeProperties({labels: ['A']})", "[k]"),
            ("nodeTypeProperties({excludes: ['A']})", "[k, k]"),
        ] as [(String, String)])
    func namesSelectWhatIsDescribed(call: String, expected: String) throws {
        #expect(try graph.lines("CALL apoc.meta.\(call) YIELD propertyName RETURN collect(propertyName)") == [expected])
    }
}
