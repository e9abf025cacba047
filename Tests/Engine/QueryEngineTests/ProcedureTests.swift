import GraphModel
import QueryEngine
import QueryTestSupport
import Storage
import TestSupport
import Testing

/// The procedures that Neo4j's tools call, APOC's among them.
@Suite struct ProcedureTests {
    private func family() throws -> Graph {
        try Graph("CREATE (a:P {name: 'Ann', age: 40})-[:KNOWS {since: 2001}]->(b:P:Q {name: 'Bob'})-[:OWNS]->(:Dog)")
    }

    @Test(arguments: [
        ("CALL db.info() YIELD name", "neo4j"), ("CALL db.info YIELD name", "neo4j"),
        ("CALL dbms.showCurrentUser() YIELD username, roles", " | []"),
        ("CALL dbms.licenseAgreementDetails() YIELD status", "yes"), ("CALL db.awaitIndexes(10)", ""),
        ("CALL dbms.clientConfig() YIELD name, value WHERE name = 'client.allow_telemetry' RETURN value", "false"),
        ("CALL tx.getMetaData()", "{}"), ("CALL dbms.listConfig('x')", ""),
        ("CALL db.indexes() YIELD name, uniqueness", "names | UNIQUE"),
        ("CALL db.awaitIndex('names')", ""),
    ])
    func toolsGetWhatTheyAskFor(call: String, wanted: String) throws {
        let graph = try Graph()
        try graph.run("CREATE CONSTRAINT names FOR (p:P) REQUIRE p.name IS UNIQUE")
        #expect(try graph.lines(call).joined(separator: ", ") == wanted)
    }

    /// Nodes and relationships that are not in the graph: queries use them like others, and nothing is left of them.
    @Test func theSchemaIsAGraph() throws {
        let graph = try family()
        let call = "CALL db.schema.visualization() YIELD nodes, relationships"
        #expect(
            try graph.sorted("\(call) UNWIND nodes AS n RETURN labels(n), n.name, id(n) < 0") == [
                "[Dog] | Dog | true", "[P] | P | true", "[Q] | Q | true",
            ])
        #expect(
            try graph.sorted("\(call) UNWIND relationships AS r RETURN type(r), startNode(r).name, endNode(r).name")
                == [
                    "KNOWS | P | P", "KNOWS | P | Q", "OWNS | P | Dog", "OWNS | Q | Dog",
                ])
        #expect(try graph.value("MATCH (n) RETURN count(n)") == .integer(3))
    }

    @Test func vectorsAreListsOfFloats() throws {
        let graph = try Graph("CREATE (:V)")
        let answer = try graph.run("MATCH (n:V) CALL db.create.setNodeVectorProperty(n, 'v', [1, 0.5]) RETURN n.v")
        #expect(answer.lines == ["[1.0, 0.5]"] && answer.statistics.propertiesSet == 1)
    }

    // MARK: APOC

    @Test func metaProceduresDescribeTheGraph() throws {
        let graph = try family()
        try graph.run("CREATE CONSTRAINT names FOR (p:P) REQUIRE p.name IS UNIQUE")
        #expect(
            try graph.lines(
                """
                CALL apoc.meta.data({sample: 100}) YIELD label, property, type, unique, elementType, other
                WHERE label = 'P' AND elementType = 'node' RETURN property, type, unique, other ORDER BY property
                """) == [
                    "KNOWS | RELATIONSHIP | false | [P, Q]", "OWNS | RELATIONSHIP | false | [Dog]",
                    "age | INTEGER | false | []", "name | STRING | true | []",
                ])
        #expect(
            try graph.lines(
                """
                CALL apoc.meta.schema() YIELD value RETURN value.P.type, value.P.count, value.P.properties.name.type,
                value.P.relationships.OWNS.direction, value.KNOWS.type, value.KNOWS.properties.since.type
                """) == ["node | 2 | STRING | out | relationship | INTEGER"])
        #expect(
            try graph.lines(
                "CALL apoc.meta.subGraph({}) YIELD nodes, relationships RETURN size(nodes), size(relationships)"
            )
            .count == 1)
        #expect(
            try graph.lines("CALL apoc.schema.nodes() YIELD label, properties, type RETURN label, properties, type")
                == [
                    "P | [name] | UNIQUENESS", "P | [name] | RANGE",
                ])
    }

    @Test func mergesAndCreationsCountLikeClauses() throws {
        let graph = try Graph()
        let merge =
            "CALL apoc.merge.node(['A', 'B b'], {id: 1}, {made: true}, {met: true}) YIELD node RETURN node.made, node.met"
        let made = try graph.run(merge)
        #expect(made.lines == ["true | null"])
        #expect(made.statistics.nodesCreated == 1 && made.statistics.labelsAdded == 2)
        #expect(made.statistics.propertiesSet == 2)
        let met = try graph.run(merge)
        #expect(met.lines == ["true | true"] && met.statistics.nodesCreated == 0)
        let connect = """
            MATCH (a:A) CALL apoc.create.node(['C'], {id: 2}) YIELD node AS c
            CALL apoc.merge.relationship(a, 'T t', {k: 1}, {w: 2}, c) YIELD rel RETURN type(rel), rel.k, rel.w
            """
        let connected = try graph.run(connect)
        #expect(connected.lines == ["T t | 1 | 2"] && connected.statistics.relationshipsCreated == 1)
        #expect(
            try graph.run("MATCH (c:C) CALL apoc.create.addLabels(c, ['D']) YIELD node RETURN labels(node)").lines == [
                "[C, D]"
            ])
        #expect(
            try graph.run("MATCH (c:C) CALL apoc.create.setLabels([c], ['E']) YIELD node RETURN labels(node)").lines
                == ["[E]"])
        #expect(graph.error("CALL apoc.merge.node(['A'], {})")?.code == .argumentError)
    }

    @Test func casesRunOneStatement() throws {
        let graph = try Graph()
        let cases =
            "[$n = 1, 'CREATE (x:One {v: v}) RETURN x.v AS r', $n = 2, 'RETURN 2 * v AS r'], 'RETURN 0 AS r', {v: 7}"
        let call = "CALL apoc.do.case(\(cases)) YIELD value RETURN value.r"
        #expect(try graph.lines(call, ["n": .integer(1)]) == ["7"])
        #expect(try graph.lines(call, ["n": .integer(2)]) == ["14"])
        #expect(try graph.lines(call, ["n": .integer(3)]) == ["0"])
        #expect(try graph.value("MATCH (x:One) RETURN count(x)") == .integer(1))
        // A statement that calls itself ends with an error.
        let endless = "CALL apoc.do.case([true, $s], '', {s: $s}) YIELD value RETURN value"
        #expect(graph.error(endless, ["s": .string(endless)]) != nil)
    }

    @Test func schemaAssertMakesAndDrops() throws {
        let graph = try Graph()
        try graph.run("CREATE INDEX old FOR (p:P) ON (p.old)")
        let call = """
            CALL apoc.schema.assert({P: ['age']}, {P: ['name', ['a', 'b']]}) YIELD label, keys, unique, action
            RETURN keys, unique, action
            """
        #expect(
            try graph.sorted(call) == [
                "[a, b] | true | CREATED", "[age] | false | CREATED", "[name] | true | CREATED",
                "[old] | false | DROPPED",
            ])
        #expect(try graph.run(call).rows.allSatisfy { $0[2] == .string("KEPT") })
        #expect(
            try graph.sorted("SHOW CONSTRAINTS YIELD type, properties") == ["NODE_KEY | [a, b]", "UNIQUENESS | [name]"])
    }

    @Test(arguments: [
        ("apoc.coll.toSet([2, 1, 2, null])", "[2, 1, null]"), ("apoc.coll.sort([3, 1, 2])", "[1, 2, 3]"),
        ("apoc.map.clean({a: 1, b: '', c: null, d: 2}, ['d'], [''])", "{a: 1}"),
        ("apoc.any.property({a: 1}, 'a')", "1"),
    ])
    func functionsOfAPOC(expression: String, wanted: String) throws {
        #expect(try Graph().value("RETURN \(expression)").text == wanted)
    }

    // MARK: Exports

    /// The text that an export streams, put together.
    private func export(_ graph: Graph, _ call: String, _ column: String) throws -> String {
        try graph.run("CALL \(call) YIELD \(column) RETURN \(column)").rows.map { $0[0].text }.joined()
    }

    @Test func aDumpMakesTheSameGraphAgain() throws {
        let graph = try Graph("MATCH (n) DELETE n")
        try graph.run("CREATE CONSTRAINT names FOR (p:P) REQUIRE p.name IS UNIQUE")
        try graph.run(
            """
            CREATE (a:P:`odd one` {name: 'A "quoted"\\n\\\\ name', n: [1, 2], d: date('2020-02-29'), f: 1.5})
            CREATE (a)-[:KNOWS {since: 2001}]->(:Nameless {x: -1})-[:KNOWS]->(a)
            """)
        let text = try export(
            graph,
            "apoc.export.cypher.query('MATCH (n) OPTIONAL MATCH (n)-[r]->() RETURN n, r', null, {stream: true, format: 'plain'})",
            "cypherStatements")
        let copy = try Graph("MATCH (n) DELETE n")
        for statement in text.split(separator: ";\n") { try copy.run(String(statement)) }
        let contents =
            "MATCH (n) OPTIONAL MATCH (n)-[r]->(m) RETURN labels(n), properties(n), type(r), properties(r), labels(m)"
        #expect(try copy.sorted(contents) == graph.sorted(contents))
        #expect(try copy.lines("SHOW CONSTRAINTS YIELD name") == ["names"])
    }

    @Test func graphMLHasNodesAndRelationships() throws {
        let graph = try family()
        let text = try export(
            graph, "apoc.export.graphml.query('MATCH p = (:P)-[:KNOWS]->() RETURN p', null, {stream: true})", "data")
        #expect(text.hasPrefix("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<graphml"))
        #expect(
            text.contains(#"labels=":P:Q"><data key="labels">:P:Q</data><data key="name">Bob</data></node>"#), "\(text)"
        )
        #expect(
            text.contains(#"label="KNOWS"><data key="label">KNOWS</data><data key="since">2001</data></edge>"#),
            "\(text)")
        #expect(text.hasSuffix("</graphml>\n"))
        #expect(graph.error("CALL apoc.export.graphml.query('CREATE (n) RETURN n', null, {stream: true})") != nil)
        #expect(graph.error("CALL apoc.export.graphml.query('RETURN 1', 'file.xml', {})") != nil)
    }
}
