import GraphModel
import QueryEngine
import QueryTestSupport
import Testing

/// Programs parse these texts, so they are those of APOC's manual.
struct APOCExportTests {
    private let graph: Graph

    init() throws { graph = try Graph(#"CREATE (:B:A {name: 'x,"y"', n: 7})-[:R {w: 1.5}]->({tags: ['t']})"#) }

    /// The rows' texts. The ids of the nodes are `a` and `b` in them, and that of the relationship is `r`.
    private func pieces(_ call: String, column: String = "data") throws -> [String] {
        let ids = try graph.run("MATCH (a)-[r]->(b) RETURN id(a), id(b), id(r)").rows[0].map(\.text)
        let texts = try graph.lines("MATCH (a)-[r]->(b) CALL apoc.export.\(call) YIELD \(column) RETURN \(column)")
        return texts.map { text in
            text.replacing(#""relationship","id":"\#(ids[2])""#, with: #""relationship","id":"r""#)
                .replacing(#""\#(ids[0])""#, with: #""a""#).replacing(#""\#(ids[1])""#, with: #""b""#)
        }
    }

    @Test func entitiesAsJSON() throws {
        let a = #""id":"a","labels":["A","B"]"#
        let relationship = #"{"type":"relationship","id":"r","label":"R","start":{\#(a)},"end":{"id":"b"}}"#
        let call = "json.data([a], [r], null, {writeNodeProperties: false, jsonFormat: '%'})"
        func text(_ layout: String) throws -> [String] { try pieces(call.replacing("%", with: layout)) }
        #expect(try text("JSON_LINES") == [#"{"type":"node",\#(a)}"# + "\n" + relationship])
        #expect(try text("ARRAY_JSON") == [#"[{"type":"node",\#(a)},\#(relationship)]"#])
        #expect(try text("JSON") == [#"{"nodes":[{"type":"node",\#(a)}],"rels":[\#(relationship)]}"#])
        #expect(
            try pieces("json.data([b], null, null, {jsonFormat: 'JSON_ID_AS_KEYS'})") == [
                #"{"nodes":{"b":{"type":"node","id":"b","properties":{"tags":["t"]}}},"rels":{}}"#
            ])
    }

    @Test func rowsAsJSONAndCSV() throws {
        let query =
            #"query("UNWIND $l AS i RETURN i, date('2020-01-02') AS d, [i, null] AS l", null, {params: {l: [1, 2]}})"#
        #expect(
            try pieces("json." + query) == [
                #"{"i":1,"d":"2020-01-02","l":[1,null]}"# + "\n" + #"{"i":2,"d":"2020-01-02","l":[2,null]}"#
            ])
        #expect(try pieces("csv.query('UNWIND [] AS i RETURN i, 1 AS j', null, {})") == ["\"i\",\"j\"\n"])
        #expect(
            try pieces(
                "csv.query('RETURN null AS n, \"\" AS e, \"a;b\" AS s', null, {quotes: 'ifNeeded', delim: ';', differentiateNulls: true})"
            )
                == ["n;e;s\n;\"\";\"a;b\"\n"])
    }

    @Test func entitiesAsCSV() throws {
        #expect(
            try pieces("csv.graph({nodes: [a, b], relationships: [r]}, null, {useTypes: true})") == [
                #"""
                "_id:id","_labels:label","n:long","name","tags","_start:id","_end:id","_type:label","w:double"
                "a",":A:B","7","x,""y""","",,,,
                "b","","","","[""t""]",,,,
                ,,,,,"a","b","R","1.5"

                """#
            ])
    }

    @Test(arguments: ["json", "csv", "graphml"])
    func piecesJoinToTheWholeText(format: String) throws {
        try graph.run("UNWIND range(1, 3000) AS i CREATE (:N {i: i, text: apoc.text.repeat('x', 200)})")
        let whole = try pieces("\(format).all(null, {stream: true})")
        let parts = try pieces("\(format).all(null, {stream: true, batchSize: 1000})")
        #expect(whole.count == 1 && parts.count == 4)
        #expect(parts.joined() == whole[0])
        let counts = try graph.lines(
            "CALL apoc.export.\(format).all() YIELD nodes, relationships, done RETURN nodes - COUNT { () }, relationships, done"
        )
        #expect(counts == ["0 | 1 | true"])
    }

    @Test func anExportInPiecesNeedsLittleMemory() throws {
        try graph.run("UNWIND range(1, 3000) AS i CREATE (:N {text: apoc.text.repeat('x', 3000)})")
        func rowCount(_ config: String) throws -> [String] {
            let query = "CALL apoc.export.json.all(null, \(config)) YIELD data RETURN count(*)"
            return try graph.run(query, control: ExecutionControl(byteCountMaximum: 4 << 20)).lines
        }
        #expect(try rowCount("{batchSize: 100}") == ["31"])
        let error = #expect(throws: GraphError.self) { try rowCount("{}") }
        #expect(error?.code == .queryMemory && error?.message.contains("batchSize") == true)
    }

    @Test func statementsMakeTheGraphAgain() throws {
        try graph.run("CREATE INDEX unused FOR (n:Unused) ON (n.x)")
        let script = try pieces("cypher.all(null, {format: 'plain'})", column: "cypherStatements").joined()
        let copy = try Graph()
        for statement in script.split(separator: ";\n") where !statement.contains("awaitIndexes") {
            try copy.run(String(statement))
        }
        let content = "MATCH (a)-[r]->(b) RETURN apoc.hashing.fingerprint(r)"
        #expect(try copy.lines(content) == graph.lines(content))
        #expect(try copy.lines("SHOW INDEXES YIELD name") == ["unused"])
        let schema = try pieces("cypher.schema(null, {format: 'plain'})", column: "cypherStatements").joined()
        #expect(schema.contains("(n:Unused)") && !schema.contains("UNWIND"))
    }

    @Test func aFileIsRefused() {
        #expect(graph.error("CALL apoc.export.csv.all('out.csv', {})")?.message.contains("writes no files") == true)
        #expect(graph.error("CALL apoc.export.json.query('CREATE ()', null, {})")?.code == .accessMode)
    }
}
