import GraphModel
import QueryTestSupport
import SearchIndex
import Storage
import TestSupport
import Testing

@Suite struct SearchTests {
    let graph: Graph

    init() throws {
        graph = try Graph(
            """
            CREATE (u:User {k: 0}), (:Doc {k: 1, text: 'The quick brown fox', v: [1, 0]}), (:Doc {k: 2, text: 'brown and quick', v: [1.0, 1.0]}),
              (u)-[:OWNS {k: 7, text: 'gift', v: [1, 2]}]->(:Doc:Old {k: 3, text: ['lazy dog', 'e-mail'], v: vector([0, 1], 2, INT8)}),
              (u)-[:OWNS {k: 8, v: [1, 2, 3]}]->(:Doc {k: 4, text: 5, v: [-1, 0]}), (:Doc {k: 5, v: [1, 0, 0]}), (:Doc {k: 6, v: [0, 0]})
            """)
        try graph.run("CREATE FULLTEXT INDEX words FOR (n:Doc|Note) ON EACH [n.text, n.title]")
        try graph.run("CREATE FULLTEXT INDEX notes FOR ()-[r:OWNS|LIKES]-() ON EACH [r.text]")
        try graph.run(
            "CREATE VECTOR INDEX $name FOR (n:Doc) ON n.v OPTIONS {indexConfig: {`vector.dimensions`: toInteger($d)}}",
            ["name": .string("near"), "d": .float(2)])
        try graph.run("CREATE VECTOR INDEX links FOR ()-[r:OWNS]-() ON (r.v)")
        try graph.store.populateIndexes()
    }

    @Test(arguments: [
        ("QUICK", "2 1"), ("\"quick brown\"", "1"), ("\"quick brown\"~2", "1"), ("\"quick brown\"~3", "1 2"),
        ("\"fox fox\"~5", ""),
        ("*", "1 2 3"), ("Qu?c*", "1 2"), ("*og", "3"), ("qiuck~1", "2 1"), ("dig~", "3"), ("/f.x/", "1"),
        ("text:[dog TO fox}", "3"),
        ("title:fox", ""), ("other:fox", ""), ("-fox", ""), ("fox - dog", "1 3"), ("fox-dog", "1 3"),
        (#"\f\o\x\!"#, "1"), ("fox dog^2", "3 1"),
    ]) func luceneSyntax(query: String, keys: String) throws {
        #expect(
            try graph.lines(
                "CALL db.index.fulltext.queryNodes('words', $q) YIELD node RETURN node.k", ["q": .string(query)]
            ).joined(separator: " ") == keys)
    }

    @Test(arguments: [
        ("standard-no-stop-words", "The U.S.A.'s can't, a_b 3.14 ÄB-c 中文", "the|u.s.a|s|can't|a_b|3.14|äb|c|中|文"),
        ("english", "The dog's running ponies", "dog|run|poni"), ("german", "Häuser", "haus"),
        ("french", "l'avion", "avion"),
        ("cjk", "数据库 ＡＢ 图", "数据|据库|ab|图"), ("keyword", "A b", "A b"), ("whitespace", "A-b  c", "A-b|c"),
        ("standard-folding", "Crème Straße", "creme|strasse"), ("simple", "a1B", "a|b"),
        ("email", "to <a@b.org>, x-y", "a@b.org|x|y"),
    ]) func analyzers(name: String, text: String, expected: String) throws {
        var (terms, position) = ([String](), 0)
        try TextAnalyzer(named: name).forEachTerm(in: text, position: &position) { term, _ in
            terms.append(String(decoding: term, as: UTF8.self))
        }
        #expect(terms.joined(separator: "|") == expected)
    }

    @Test(arguments: [
        (
            "CALL db.index.vector.queryNodes('near', 9, [2, 0]) YIELD node, score RETURN node.k, round(score, 3)",
            "1 | 1.0; 2 | 0.854; 3 | 0.5; 4 | 0.0"
        ),
        (
            "CALL db.index.vector.queryRelationships('links', 9, [1, 1, 1]) YIELD relationship RETURN relationship.k",
            "8"
        ),
        ("CALL db.index.fulltext.queryRelationships('notes', 'gift') YIELD relationship RETURN relationship.k", "7"),
        ("CALL db.index.fulltext.queryNodes('words', '*', {skip: 1, limit: 1}) YIELD node RETURN node.k", "2"),
        (
            "CREATE (:Note {k: 9, title: 'new'}) WITH 1 AS x CALL db.index.fulltext.queryNodes('words', 'new') YIELD node RETURN node.k",
            "9"
        ),
        ("MATCH (n:Doc) SEARCH n IN (VECTOR INDEX near FOR [1, 0] WHERE n.k > 1 LIMIT 2) RETURN n.k", "2; 3"),
        ("MATCH (n:Doc) SEARCH n IN (VECTOR INDEX near FOR [1, 0] LIMIT 2) WHERE n.k > 1 RETURN n.k", "2"),
        ("MATCH (n:Old) SEARCH n IN (VECTOR INDEX near FOR [1, 0] LIMIT 1) SCORE AS s RETURN *", "(3) | 0.5"),
        (
            "MATCH (u:User) MATCH (u)-[r]->(n) SEARCH n IN (VECTOR INDEX near FOR [1, 0] LIMIT 1) RETURN r.k, n.k",
            "7 | 3"
        ),
        ("MATCH ()-[r:OWNS]->() SEARCH r IN (VECTOR INDEX links FOR [1, 0] LIMIT 1) RETURN r.k", "7"),
        (
            "UNWIND [[0, 1], null] AS q OPTIONAL MATCH (n) SEARCH n IN (VECTOR INDEX near FOR q LIMIT 1) SCORE AS s RETURN n.k, s",
            "3 | 1.0; null | null"
        ),
        ("MATCH (n {k: 1}) SEARCH n IN (FULLTEXT INDEX words FOR 'quick' LIMIT 1) RETURN n.k", "1"),
        (
            "MATCH (n:Old) RETURN valueType(n.v), n.v IS :: VECTOR, vector_dimension_count(n.v)",
            "VECTOR<INTEGER8 NOT NULL>(2) NOT NULL | true | 2"
        ),
        (
            "WITH vector('[3, -4]', 2, FLOAT32) AS v RETURN vector_norm(v, EUCLIDEAN), vector_distance(v, [1, 1], MANHATTAN)",
            "5.0 | 7.0"
        ),
        (
            "SHOW VECTOR INDEXES YIELD name, state, options WHERE name = 'near' RETURN state, options.indexConfig.`vector.dimensions`",
            "ONLINE | 2"
        ),
    ]) func queries(query: String, rows: String) throws {
        #expect(try graph.lines(query).joined(separator: "; ") == rows)
    }

    @Test(arguments: [
        ("CALL db.index.vector.queryNodes('near', 1, [1])", "has 1 dimensions, but indexed vectors have 2"),
        ("CALL db.index.vector.queryNodes('near', 1, [1, 0.0 / 0])", "element 1"),
        ("CALL db.index.vector.queryNodes('near', 1, [0, 0])", "l2-norm"),
        ("CALL db.index.vector.queryNodes('near', 0, [1, 0])", "positive"),
        ("CALL db.index.vector.queryNodes('words', 1, [1])", "no such vector"),
        ("CALL db.index.fulltext.queryNodes('words', '(a')", "ParseException"),
        ("CALL db.index.fulltext.queryNodes('notes', 'a')", "on relationships"),
        ("CREATE VECTOR INDEX FOR (n:X) ON n.v OPTIONS {indexConfig: {`vector.dimensions`: 4097}}", "not 4097"),
        (
            "CREATE FULLTEXT INDEX FOR (n:X) ON EACH [n.v] OPTIONS {indexConfig: {`fulltext.analyzer`: 'x'}}",
            "analyzer: 'x'"
        ),
        ("CREATE VECTOR INDEX other FOR (n:Doc) ON n.v", "already exists"),
        ("RETURN vector([128], 1, INT8)", "128 is no finite INTEGER8"),
    ]) func errorsNameTheirCause(query: String, cause: String) throws {
        #expect(try #require(graph.error(query)).message.contains(cause))
    }

    @Test func createStatementsMakeTheSameIndexes() throws {
        let (other, show) = (try Graph(), "SHOW INDEXES YIELD name, labelsOrTypes, properties, options")
        for statement in try graph.lines("SHOW INDEXES YIELD createStatement") { try other.run(statement) }
        #expect(try other.sorted(show) == graph.sorted(show))
    }

    @Test func longDocumentsKeepTheirFrequenciesAndPositions() throws {
        for count in [254, 255, 3000] {
            try graph.run(
                "CREATE (:Doc {k: \(count), text: $t})", ["t": .string(String(repeating: "la ", count: count) + "fine")]
            )
        }
        #expect(
            try graph.lines("CALL db.index.fulltext.queryNodes('words', 'la') YIELD node RETURN node.k") == [
                "3000", "255", "254",
            ])
        #expect(try graph.lines("CALL db.index.fulltext.queryNodes('words', '\"la la fine\"')").count == 3)
    }

    @Test func noQueryStringTraps() throws {
        var random = SeededGenerator(seed: 3)
        let pieces: [Substring] =
            #"fox quick " " ( ) ~ ^ 0 99999999999999999999 * ? / \ : text [ TO } - ! + AND 中 é ’ l'"#.split(
                separator: " ") + [" ", " "]
        for analyzer in AnalyzerDefinition.all {
            for _ in 0..<100 {
                let query = (0...Int.random(in: 0...6, using: &random)).compactMap { _ in
                    pieces.randomElement(using: &random)
                }.joined()
                let error = graph.error(
                    "CALL db.index.fulltext.queryNodes('words', $q, {analyzer: $a})",
                    ["q": .string(query), "a": .string(analyzer.name)])
                #expect(error?.code ?? .procedureCallFailed == .procedureCallFailed, "\(analyzer.name): \(query)")
            }
        }
    }
}
