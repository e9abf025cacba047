import GraphModel
import QueryEngine
import QueryTestSupport
import Testing

/// Procedures that run statements, merge entities or change the schema. The batches are part of one transaction here.
struct APOCStatementTests {
    private let graph: Graph

    init() throws { graph = try Graph() }

    /// Each result is a row with `batches` and the number of new nodes.
    private func iterate(_ action: String, _ config: String = "{batchSize: 3}") throws -> [String] {
        try graph.lines(
            """
            CREATE (n:Seed) DELETE n WITH 1 AS x
            CALL apoc.periodic.iterate('UNWIND range(1, 6) AS i RETURN i', $action, \(config)) YIELD batches
            RETURN batches, COUNT { (:X) }
            """, ["action": .string(action)])
    }

    @Test(arguments: [
        "CREATE (:X {i: i})", "UNWIND  $_batch AS r CREATE (:X)", "unwind\n\t$_batch\nAS r CREATE (:X)",
        "UNWIND /* rows */ ($`_batch`) AS r CREATE (:X)", "CALL { UNWIND $_batch AS r CREATE (:X) }",
        "CREATE (:X {text: 'unwind $_batch AS r', i: i})", "// UNWIND $_batch AS r\nCREATE (:X)",
        "WITH $i\n  AS  i CREATE (:X {i: i})", "UNWIND [$i] AS i CREATE (:X)", "CREATE (:X {text: '$i as '})",
        "WHERE i > 0 CREATE (:X)", "CYPHER 5 CREATE (:X {i: i})",
    ])
    func iterateAppliesEachRowOnce(action: String) throws {
        #expect(try iterate(action) == ["2 | 6"])
    }

    @Test func aBatchSizeMayBeAString() throws {
        #expect(try iterate("CREATE (:X)", "{batchSize: '2'}") == ["3 | 6"])
    }

    private func commit(_ statement: String) throws -> Value {
        try graph.value(
            "CREATE (:Seed) WITH 1 AS x CALL apoc.periodic.commit($s) YIELD updates RETURN updates",
            ["s": .string(statement)])
    }

    @Test func commitAddsUpAllRows() throws {
        try graph.run("UNWIND range(1, 5) AS i CREATE (:X)")
        let statement = "MATCH (n:X) WITH n LIMIT 2 DELETE n WITH count(*) AS c UNWIND [0, c] AS r RETURN r"
        #expect(try commit(statement) == .integer(5))
    }

    @Test func aWordIsNoLimit() {
        #expect(throws: GraphError.self) { try commit("MATCH (n:Unlimited) /* LIMIT */ RETURN count(n)") }
    }

    @Test func aStatementThatReadsStreams() throws {
        let endless: [String: Value] = ["s": .string("UNWIND range(1, 1000000000) AS i RETURN i")]
        let control = ExecutionControl(byteCountMaximum: 16 << 20)
        let query = "CALL apoc.cypher.run($s, {}) YIELD value RETURN value.i LIMIT 1"
        #expect(try graph.run(query, endless, control: control).lines == ["1"])
        #expect(
            try graph.run("RETURN apoc.cypher.runFirstColumnSingle($s, {})", endless, control: control).lines == ["1"])
    }

    @Test func aStreamDoesNotSeeLaterWrites() throws {
        try graph.run("UNWIND range(1, 2500) AS i CREATE (:X)")
        let query = "CALL apoc.cypher.run('MATCH (n:X) RETURN n', {}) YIELD value CREATE (:X) RETURN count(*)"
        #expect(try graph.value(query) == .integer(2500))
    }

    @Test func volatileFunctionsCanBeAggregated() throws {
        let query = """
            UNWIND [1, 2] AS k RETURN collect(apoc.cypher.runFirstColumnSingle('RETURN k', {k: k})),
            count(DISTINCT apoc.create.uuid()), count(apoc.date.currentTimestamp())
            """
        #expect(try graph.lines(query) == ["[1, 2] | 2 | 2"])
        #expect(graph.error("RETURN sum(rand())")?.code == .syntaxError)
    }

    // MARK: Merging

    private static let twins = """
        CREATE (a:P {i: 1, zip: 1010})-[:R {w: 1}]->(c:C)<-[:R {w: 2}]-(b:P {i: 2, zip: 'A-1010'}),
        (a)-[:L {w: 1}]->(a), (a)-[:L {w: 2}]->(a), (b)-[:L {w: 3}]->(a)
        """

    @Test(
        arguments: [
            ("{mergeRels: true}", "2 | A-1010 | [[1, 2]] | [1, 2, 3]"),
            ("{mergeRels: 'true', properties: 'discard'}", "1 | 1010 | [1] | [1, 2, 3]"),
            ("{properties: 'combine'}", "[1, 2] | [1010, A-1010] | [1, 2] | [1, 2, 3]"),
            ("{mergeRels: true, preserveExistingSelfRels: false}", "2 | A-1010 | [[1, 2]] | [[1, 2, 3]]"),
            ("{mergeRels: true, produceSelfRel: false}", "2 | A-1010 | [[1, 2]] | [1, 2]"),
            ("{preserveExistingSelfRels: false}", "2 | A-1010 | [1, 2] | [1, 2, 3]"),
        ] as [(String, String)])
    func mergingNodes(config: String, expected: String) throws {
        try graph.run(Self.twins)
        let query = """
            MATCH (a:P {i: 1}), (b:P {i: 2}) CALL apoc.refactor.mergeNodes([a, b], \(config)) YIELD node
            RETURN node.i, node.zip, COLLECT { MATCH (node)-[r:R]->() RETURN r.w ORDER BY r.w },
            COLLECT { MATCH (node)-[r:L]->() RETURN r.w ORDER BY r.w }
            """
        #expect(try graph.lines(query) == [expected])
    }

    @Test func mergedRelationshipsKeepAllValues() throws {
        let query = """
            CREATE (a)-[r:R {w: 1}]->(b), (a)-[s:R {w: 2}]->(b)
            WITH * CALL apoc.refactor.mergeRelationships([r, s]) YIELD rel RETURN rel.w
            """
        #expect(try graph.lines(query) == ["[1, 2]"])
    }

    @Test func aRelationshipIsNotRedirectedToNull() throws {
        try graph.run("CREATE ()-[:R]->()")
        #expect(try graph.lines("MATCH ()-[r]->() CALL apoc.refactor.to(r, null) YIELD output RETURN output") == [])
        #expect(try graph.lines("MATCH ()-[r]->() RETURN apoc.label.exists(r, 'R')") == ["true"])
    }

    @Test func pathsBecomeATree() throws {
        try graph.run("CREATE (a:A {n: 1})-[:HAS {w: 5}]->(:B {n: 2, x: 0})-[:HAS]->(:C {n: 3}), (a)-[:LIKES]->(a)")
        let query = """
            MATCH p = (:A)-[*]->() WITH collect(p) AS paths
            CALL apoc.convert.toTree(paths, true, {nodes: {B: ['-x']}}) YIELD value
            RETURN value._type, size(value.has), value.has[0].`has.w`, value.has[0].x, value.has[0].has[0].n,
            value.likes[0].n
            """
        #expect(try graph.lines(query) == ["A | 1 | 5 | null | 3 | 1"])
    }

    // MARK: The schema

    @Test func assertDropsIndexesOfAllTypesButVectors() throws {
        for index in ["TEXT INDEX t", "POINT INDEX p", "VECTOR INDEX v"] {
            try graph.run("CREATE \(index) FOR (n:A) ON (n.\(index.suffix(1)))")
        }
        try graph.run("CALL apoc.schema.assert({}, {})")
        #expect(try graph.lines("SHOW INDEXES YIELD name") == ["v"])
    }

    @Test func proceduresOfNeo4j4MakeIndexesAndConstraints() throws {
        let created = try graph.run("CALL db.createIndex('i', ['A'], ['a', 'b'], 'native-btree-1.0')")
        #expect(created.lines == ["i | [A] | [a, b] | native-btree-1.0 | index created"])
        #expect(created.statistics.indexesAdded == 1 && created.statistics.warnings.isEmpty)
        try graph.run("CALL db.createUniquePropertyConstraint('u', ['A'], ['c'], 'native-btree-1.0')")
        try graph.run("CALL db.createNodeKey('k', ['A'], ['d'], null)")
        #expect(try graph.sorted("SHOW CONSTRAINTS YIELD name, type") == ["k | NODE_KEY", "u | UNIQUENESS"])
        #expect(graph.error("CALL db.createIndex('j', ['A', 'B'], ['a'], '')")?.code == .argumentError)
    }

    @Test func aNameIsStoredWithoutAnEntity() throws {
        try graph.run("CALL db.createLabel('L') CALL db.createProperty('p') CALL db.createRelationshipType('T')")
        let transaction = graph.store.beginRead()
        #expect(transaction.token(.label, "L") != nil && transaction.token(.relationshipType, "T") != nil)
        #expect(try graph.lines("CALL db.propertyKeys()") == ["p"])
    }
}
