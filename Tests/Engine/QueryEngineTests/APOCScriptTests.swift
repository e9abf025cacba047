import GraphModel
import QueryEngine
import QueryTestSupport
import TestSupport
import Testing

/// The smaller procedures and functions that scripts for Neo4j call.
struct APOCScriptTests {
    private let graph: Graph

    init() throws { graph = try Graph("CREATE (:A {n: 1, s: 'a', l: [1, 2]})-[:R {w: 1}]->(:B)-[:R]->(:C)<-[:S]-(:D)") }

    @Test(
        arguments: [
            ("apoc.coll.sortMulti([{a: 1, b: 1}, {a: 2}, {a: 1, b: 2}], ['^a', 'b'], 2, 1)", "[{a: 1, b: 1}, {a: 2}]"),
            (
                "[apoc.coll.isEqualCollection([1, 2, 1], [1, 1, 2]), apoc.coll.isEqualCollection([1, 2, 2], [1, 1, 2])]",
                "[true, false]"
            ),
            ("apoc.coll.sumLongs([1, 2.9, -0.5])", "3"),
            (
                "[apoc.map.mget({a: 1}, ['a', 'b'], [0, 2]), apoc.map.setLists({a: 1}, ['b'], [2])]",
                "[[1, 2], {a: 1, b: 2}]"
            ),
            (
                "[u IN ['ms', 'h', 'd', 'w', 'month', 'year'] | apoc.date.field(1700000000123, u, 'Asia/Tokyo')]",
                "[123, 7, 15, 3, 11, 2023]"
            ),
            (
                "[p IN [['MARTHA', 'MARHTA'], ['Neo', 'Leo'], ['a', 'a'], ['a', '']] | round(apoc.text.jaroWinklerDistance(p[0], p[1]), 3)]",
                "[0.039, 0.222, 0.0, 1.0]"
            ),
            (
                "[apoc.text.sorensenDiceSimilarity('belly', 'Jolly'), apoc.text.sorensenDiceSimilarity('a', ' A')]",
                "[0.5, 1.0]"
            ),
            ("[apoc.text.hammingDistance('Neo', 'Leo'), apoc.text.distance('kitten', 'sitting')]", "[1, 3]"),
            (
                "[w IN ['Robert', 'Ashcraft', 'Tymczak', 'Pfister', 'Hello, dear User!', ''] | apoc.text.phonetic(w)]",
                "[R163, A261, T522, P236, H400D600U260, ]"
            ),
            ("apoc.text.random(40, '0-9x') =~ '[0-9x]{40}'", "true"),
            ("[apoc.number.arabicToRoman(1999), apoc.number.romanToArabic('mcmxcix')]", "[MCMXCIX, 1999]"),
            (
                "[apoc.number.parseInt('12,345.9 km'), apoc.number.parseFloat('(1.234,5)', '#,##0.0;(#)', 'de'), apoc.number.parseInt('x')]",
                "[12345, -1234.5, null]"
            ),
            ("[apoc.number.parseFloat('12.5%', '#%'), apoc.number.parseInt('-7')]", "[0.125, -7]"),
            (
                "[apoc.number.exact.add('1.50', '1'), apoc.number.exact.div('1', '8'), apoc.number.exact.div('2', '3', 3)]",
                "[2.50, 0.125, 0.667]"
            ),
            (
                "[apoc.number.exact.toInteger('-1.9'), apoc.number.exact.toFloat('1e3'), apoc.number.exact.sub('', '1')]",
                "[-1, 1000.0, null]"
            ),
            (
                "apoc.hashing.fingerprint({b: 2, a: 'x'}, ['b']) = toUpper(apoc.util.md5(['a', toUpper(apoc.util.md5(['x']))]))",
                "true"
            ),
            (
                "[apoc.node.labels(a), apoc.rel.type(r), apoc.rel.startNode(r) = a, apoc.rel.id(r) = id(r)]",
                "[[A], R, true, true]"
            ),
            (
                "[apoc.meta.type([1]), apoc.cypher.runFirstColumn('RETURN 1', {}), apoc.cypher.runFirstColumn('RETURN 1', {}, false)]",
                "[LIST, [1], 1]"
            ),
        ])
    func functions(expression: String, result: String) throws {
        #expect(try graph.lines("MATCH (a:A)-[r]->() RETURN " + expression) == [result])
    }

    @Test(
        arguments: [
            ("apoc.atomic.add(a, 'n', 2) YIELD oldValue, newValue RETURN oldValue, newValue, a.n", ["1 | 3 | 3"]),
            ("apoc.atomic.subtract(r, 'w', 0.5) YIELD property RETURN property, r.w", ["w | 0.5"]),
            ("apoc.atomic.concat(a, 's', 'b') YIELD container RETURN container.s", ["ab"]),
            ("apoc.atomic.insert(a, 'l', 9, 3) YIELD newValue RETURN a.l", ["[1, 2, 3]"]),
            ("apoc.atomic.remove(a, 'l', 0) YIELD newValue RETURN a.l", ["[2]"]),
            ("apoc.atomic.update(a, 'n', 'n.n * 3 + size(n.l)') YIELD newValue RETURN a.n", ["5"]),
            ("apoc.neighbors.tohop(a, 'R>|S', 3) YIELD node RETURN labels(node)", ["[B]", "[C]", "[D]"]),
            ("apoc.neighbors.athop(a, '>', 2) YIELD node RETURN labels(node)", ["[C]"]),
            ("apoc.neighbors.byhop.count(a, 'R', 3) YIELD value RETURN value", ["[1, 1, 0]"]),
            ("apoc.neighbors.tohop(a, '', 3) YIELD node RETURN node", []),
            ("apoc.coll.split([1, 0, 0, 2, 3], 0) YIELD value RETURN value", ["[1]", "[2, 3]"]),
            ("apoc.paths.toJsonTree([p]) YIELD value RETURN value.r[0]._type", ["B"]),
            ("apoc.help('agg.medi') YIELD type, name RETURN type, name", ["function | apoc.agg.median"]),
            ("apoc.help('roman NUMERALS+') YIELD name RETURN count(*)", ["2"]),
            (
                "apoc.cypher.runMany('CREATE (:X {s: \";\"}); // ;\\n MATCH (x:X) RETURN $p AS p;', {p: 7}) YIELD row, result RETURN row, result.p, result.nodesCreated",
                ["-1 | null | 1", "0 | 7 | null", "-1 | null | 0"]
            ),
        ] as [(String, [String])])
    func procedures(call: String, rows: [String]) throws {
        #expect(try graph.lines("MATCH p = (a:A)-[r]->() CALL " + call) == rows)
    }

    @Test func pathsBetweenTwoNodesObeyTypesDirectionsAndWeights() throws {
        let roads = try Graph(
            "CREATE (a:A)-[:R {km: 9}]->(z:Z), (a)-[:R {km: 2}]->()-[:R {km: 3}]->(z), (a)<-[:S {km: 1}]-()<-[:S]-(z)")
        func lines(_ call: String) throws -> [String] { try roads.lines("MATCH (a:A), (z:Z) CALL apoc.algo." + call) }
        let weighed = " YIELD path, weight RETURN length(path), weight"
        #expect(try lines("dijkstra(a, z, 'R>', 'km')" + weighed) == ["2 | 5.0"])
        #expect(try lines("dijkstra(a, z, '<R', 'km')" + weighed) == [])
        #expect(try lines("dijkstra(a, z, 'R>|<S', 'km', 0.5)" + weighed) == ["2 | 1.5"])
        #expect(try lines("dijkstra(a, z, '', 'km', 4, 9)" + weighed) == ["2 | 5.0", "2 | 5.0"])
        #expect(throws: GraphError.self) { try lines("dijkstra(a, z, 'S', 'km')" + weighed) }
        #expect(throws: GraphError.self) { try lines("dijkstra(a, z, 'R|>', 'km')" + weighed) }
        let lengths = " YIELD path RETURN length(path) AS l ORDER BY l"
        #expect(try lines("allSimplePaths(a, z, '', 9)" + lengths) == ["1", "2", "2"])
        #expect(try lines("allSimplePaths(a, z, '>', 1)" + lengths) == ["1"])
    }

    @Test func noArgumentsMakeAProcedureTrap() throws {
        let groups = [
            "algo", "atomic", "neighbors", "export", "import", "refactor", "nodes", "coll", "help", "create", "graph",
            "load",
        ]
        let values = [
            "null", "a", "r", "[a]", "[r]", "''", "'n'", "'l'", "'>'", "0", "-1", "9223372036854775807", "0.5", "[]",
            "[null]", "{}",
            "[{}]", "{batchSize: 0}", "{batchSize: 9223372036854775807}", "{nodes: 1, delim: ''}", "'RETURN 1'", "p",
            "[p]", "true",
        ]
        var generator = SeededGenerator(seed: 1)
        let listed = try graph.run(
            "SHOW PROCEDURES YIELD name, argumentDescription RETURN name, size(argumentDescription)")
        for row in listed.rows where groups.contains(where: { row[0].text.hasPrefix("apoc." + $0) }) {
            let graph = try Graph("CREATE (:A {n: 1, l: [1]})-[:R]->()")
            for _ in 0..<25 {
                let arguments = (0..<(Int(row[1].text) ?? 0)).compactMap { _ in values.randomElement(using: &generator)
                }
                let query =
                    "CREATE (:Seed) WITH 1 AS x MATCH p = (a)-[r]->() CALL \(row[0].text)(\(arguments.joined(separator: ", "))) YIELD * RETURN 1"
                if let error = graph.error(query) {
                    #expect(error.code.name.hasPrefix("Neo.ClientError."), "\(query): \(error)")
                }
            }
        }
    }
}
