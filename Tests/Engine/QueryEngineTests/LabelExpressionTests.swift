import GraphModel
import QueryTestSupport
import Testing

/// Labels and types that are chosen by `|`, `&`, `!`, `%`, or given by expressions.
@Suite struct LabelExpressionTests {
    private func graph() throws -> Graph {
        try Graph(
            """
            CREATE (a:A {i: 1}), (b:B {i: 2}), (c:A:B {i: 3}), (d:C {i: 4}), (e {i: 5}),
              (a)-[:R]->(b), (a)-[:S]->(c), (b)-[:T]->(d), (c)-[:R]->(d)
            """)
    }

    @Test(arguments: [
        (":A|B", "1 2 3"), (":A&B", "3"), (":A:B", "3"), (":!A", "2 4 5"), (":%", "1 2 3 4"), (":!%", "5"),
        (":(A|B)&!(A&B)", "1 2"), (":A|B|C", "1 2 3 4"), (":A|B&!A", "1 2 3"), (":!!A", "1 3"), (" IS A|C", "1 3 4"),
        (":A|Missing", "1 3"), (":$('A')", "1 3"), (":$(['A', 'B'])", "3"), (":$any(['A', 'B'])", "1 2 3"),
        (":$all($l)", "3"), (":!$($l)", "1 2 4 5"), (":B&$('A')", "3"), (":$([])", "1 2 3 4 5"),
    ])
    func nodesAreChosenByLabels(labels: String, found: String) throws {
        let graph = try graph()
        let parameters: [String: Value] = ["l": .list([.string("A"), .string("B")])]
        let wanted = found.split(separator: " ").map(String.init)
        #expect(try graph.sorted("MATCH (n\(labels)) WHERE n.i > 0 RETURN n.i", parameters) == wanted)
        #expect(try graph.sorted("MATCH (n) WHERE n.i > 0 AND n\(labels) RETURN n.i", parameters) == wanted)
        // Where something else finds the node first.
        #expect(
            try graph.sorted("UNWIND range(1, 5) AS i MATCH (n\(labels) {i: i}) RETURN n.i", parameters) == wanted)
    }

    @Test(arguments: [
        ("[r:R|S]", "R R S"), ("[r:!R]", "S T"), ("[r:%]", "R R S T"), ("[r:$('T')]", "T"), ("[r:R&S]", ""),
        ("[r:$any(['R', 'T'])]", "R R T"), ("[r:R|:T]", "R R T"), ("[r IS S]", "S"),
    ])
    func relationshipsAreChosenByTypes(types: String, found: String) throws {
        let graph = try graph()
        let wanted = found.split(separator: " ").map(String.init)
        #expect(try graph.sorted("MATCH ()-\(types)->() RETURN type(r)") == wanted)
        // Conditions know no `%` and no expressions for types.
        if types.contains("%") || types.contains("$") { return }
        let condition = types.dropFirst().dropLast()
        #expect(try graph.sorted("MATCH ()-[r]->() WHERE \(condition) RETURN type(r)") == wanted)
    }

    @Test func everyRelationshipOfAPathIsChosen() throws {
        let graph = try graph()
        #expect(try graph.lines("MATCH (:A {i: 1})-[r:!T*2]->(n) RETURN n.i") == ["4"])
        #expect(
            try graph.lines("MATCH (a {i: 1}), (d:C) MATCH p = shortestPath((a)-[:!T*]->(d)) RETURN length(p)") == ["2"]
        )
    }

    /// In front of a result a bar belongs to the list.
    @Test func barsOfListsStayTheirs() throws {
        let graph = try graph()
        #expect(try graph.lines("MATCH (n:C) RETURN [x IN [n] WHERE x:C | x.i]") == ["[4]"])
        #expect(try graph.lines("MATCH (n:C) RETURN [x IN [n] WHERE (x:A|C) | x.i]") == ["[4]"])
        #expect(try graph.lines("MATCH (n {i: 1}) RETURN [(n)-->(m) WHERE m:B | m.i]").first?.count == 6)
    }

    @Test func labelsComeFromExpressions() throws {
        let graph = try Graph()
        let labels = "RETURN labels(n)"
        #expect(try graph.lines("CREATE (n:$('X' + 1):Y) \(labels)") == ["[Y, X1]"])
        #expect(try graph.lines("MATCH (n:X1) SET n:$(['P', 'Q']), n:R \(labels)") == ["[Y, X1, P, Q, R]"])
        #expect(
            try graph.lines("MATCH (n:X1) REMOVE n:$('P'):Q, n:$($l) \(labels)", ["l": .list([])]) == ["[Y, X1, R]"])
        #expect(try graph.run("MERGE (n:$('X1') {k: 1})").statistics.nodesCreated == 1)
        #expect(try graph.run("MERGE (n:$('X1') {k: 1})").statistics.nodesCreated == 0)
        #expect(
            try graph.lines("UNWIND ['T1', 'T2'] AS t MATCH (n {k: 1}) CREATE (n)-[r:$(t)]->() RETURN type(r)") == [
                "T1", "T2",
            ])
        #expect(
            try graph.lines(
                "UNWIND ['T1', 'T3'] AS t MATCH (n {k: 1}) MERGE (n)-[r:$(t)]->(m) RETURN type(r), size(labels(m))")
                == ["T1 | 0", "T3 | 0"])
        #expect(graph.error("CREATE (n:$(1))")?.code == .typeError)
        #expect(graph.error("CREATE (n:$(''))")?.code == .typeError)
        #expect(graph.error("CREATE ()-[:$(['A', 'B'])]->()")?.code == .argumentError)
        #expect(graph.error("CREATE (n:A|B)")?.code == .syntaxError)
        #expect(graph.error("MATCH (n) SET n:!A")?.code == .syntaxError)
    }

    /// An element id is looked up like an id.
    @Test func elementIDsAreLookedUp() throws {
        let graph = try graph()
        let id = try graph.value("MATCH (n:C) RETURN elementId(n)")
        for query in ["elementId(n) = $id", "$id = elementId(n)", "elementId(n) IN [$id, 'x', null]"] {
            #expect(try graph.lines("MATCH (n) WHERE \(query) RETURN n.i", ["id": id]) == ["4"])
            let plan = try graph.run("EXPLAIN MATCH (n) WHERE \(query) RETURN n.i", ["id": id]).statistics.plan
            #expect(plan?.operators.first?.name == "NodeByIdSeek")
        }
        for other in [Value.string("04"), .string("-1"), .boolean(true), .null, .string("99999")] {
            #expect(try graph.lines("MATCH (n) WHERE elementId(n) = $id RETURN n.i", ["id": other]) == [])
        }
    }

    /// Scans of labels come before a scan of all nodes.
    @Test func severalLabelsAreScannedOneByOne() throws {
        let graph = try graph()
        try graph.run("UNWIND range(1, 200) AS i CREATE ()")
        let plan = try graph.run("EXPLAIN MATCH (n:A|C) RETURN n.i").statistics.plan
        #expect(plan?.operators.first?.name == "Union")
        #expect(try graph.sorted("MATCH (n:A|B|C) RETURN n.i") == ["1", "2", "3", "4"])
        #expect(try graph.lines("UNWIND [1, 2] AS x MATCH (n:A|B) RETURN count(*)") == ["6"])
    }

    @Test(arguments: [
        ("normalize('e\u{301}') = '\u{e9}'", "true"), ("size(normalize('\u{e9}', NFD))", "2"),
        ("normalize('\u{fb01}', NFKC)", "fi"), ("normalize('\u{fb01}')", "\u{fb01}"),
        ("size(normalize('\u{ac01}', NFD))", "3"), ("normalize(normalize('\u{ac01}', NFD)) = '\u{ac01}'", "true"),
        ("normalize('a\u{323}\u{307}') = normalize('a\u{307}\u{323}')", "true"), ("normalize(null)", "null"),
        ("size(normalize('\u{212b}'))", "1"), ("normalize('\u{212b}') = '\u{c5}'", "true"),
        ("size(normalize('\u{958}'))", "2"), ("'e\u{301}' IS NORMALIZED", "false"), ("'abc' IS NORMALIZED", "true"),
        ("'\u{e9}' IS NOT NFD NORMALIZED", "true"), ("null IS NORMALIZED", "null"),
    ])
    func textsAreNormalized(expression: String, result: String) throws {
        #expect(try Graph().lines("RETURN \(expression)") == [result])
    }
}
