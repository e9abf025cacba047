import GraphModel
import QueryTestSupport
import Testing

struct APOCTests {
    private let graph: Graph

    init() throws {
        graph = try Graph(
            "CREATE (a:U {id: 1})-[:R {w: 1}]->(:F {id: 9})-[:S]->(:G {id: 8}), (:U {id: 2}), (:U {id: 3})")
    }

    @Test(
        arguments: [
            (
                "[apoc.coll.union([1, 2], [2, 3]), apoc.coll.intersection([1, 2], [2, 3]), apoc.coll.subtract([1, 1, 2], [2]), apoc.coll.disjunction([1, 2], [2, 3])]",
                "[[1, 2, 3], [2], [1], [1, 3]]"
            ),
            (
                "[apoc.coll.flatten([[1, [2]], 3]), apoc.coll.flatten([[1, [2]]], true), apoc.coll.flatten(null)]",
                "[[1, [2], 3], [1, 2], []]"
            ),
            (
                "[apoc.coll.pairs([1, 2]), apoc.coll.pairsMin([1, 2]), apoc.coll.zip([1], [2]), apoc.coll.partition([1, 2, 3], 2)]",
                "[[[1, 2], [2, null]], [[1, 2]], [[1, 2]], [[1, 2], [3]]]"
            ),
            (
                "[apoc.coll.sum([1, 2]), apoc.coll.avg([]), apoc.coll.max([1, null]), apoc.coll.frequencies([1, 1]), apoc.coll.duplicates([1, 2, 1])]",
                "[3.0, null, 1, [{item: 1, count: 2}], [1]]"
            ),
            (
                "[apoc.coll.set([1], 0, 2), apoc.coll.insert([1], 5, 2), apoc.coll.remove([1, 2, 3], 1, 9), apoc.coll.sortMaps([{a: 1}, {a: 2}], 'a')]",
                "[[2], [1], [1], [{a: 2}, {a: 1}]]"
            ),
            (
                "[apoc.map.merge({a: 1, b: 1}, {a: 2}), apoc.map.merge(null, null), apoc.map.fromPairs([['a', 1]]), apoc.map.fromValues(['a', 1])]",
                "[{a: 2, b: 1}, {}, {a: 1}, {a: 1}]"
            ),
            (
                "[apoc.map.removeKeys({a: 1, b: {a: 2}}, ['a']), apoc.map.removeKey({b: [{a: 2, c: 3}]}, 'a', {recursive: true})]",
                "[{b: {a: 2}}, {b: [{c: 3}]}]"
            ),
            (
                "[apoc.map.flatten({a: {b: 1}}), apoc.map.submap({a: 1, b: 2}, ['b']), apoc.map.get({}, 'a', 5), apoc.map.groupByMulti([{k: 1}, {k: 1}], 'k')]",
                "[{a.b: 1}, {b: 2}, 5, {1: [{k: 1}, {k: 1}]}]"
            ),
            (
                "[apoc.text.join(['a', null], '-'), apoc.text.distance('kitten', 'sitting'), apoc.text.lpad('7', 3, '0'), apoc.text.indexOf('abab', 'b', 2)]",
                "[a-null, 3, 007, 3]"
            ),
            (
                "[apoc.text.camelCase('FOO_BAR'), apoc.text.snakeCase('fooBar x'), apoc.text.clean('Café Müller!'), apoc.text.urlencode('a b&')]",
                "[fooBar, foo-bar-x, cafemueller, a+b%26]"
            ),
            ("apoc.text.format('%s|%-3d|%04d|%.2f|%%', ['a', 1, -5, 2.5])", "a|1  |-005|2.50|%"),
            (
                "[apoc.text.replace('a1b22', '([a-z])([0-9]+)', '$2$1'), apoc.text.replace('ab', 'x*', '-'), apoc.text.regexGroups('a1', '(x)?([0-9])')]",
                "[1a22b, -a-b-, [[1, null, 1]]]"
            ),
            (
                "[apoc.text.split('a, b,,', ', *'), apoc.text.split('a,b,c', ',', 2), apoc.text.split('ab', '')]",
                "[[a, b], [a, b,c], [a, b]]"
            ),
            (
                #"[apoc.convert.toJson({a: [1, null, date('2020-01-02')]}), apoc.convert.fromJsonList('{"a": [{"b": 1}, {"b": 2}]}', '$.a[*].b')]"#,
                #"[{"a":[1,null,"2020-01-02"]}, [1, 2]]"#
            ),
            (
                "[apoc.date.format(86399, 's'), apoc.date.format(0, 'ms', 'EEE d MMMM yy h a XXX', 'Europe/Berlin'), apoc.date.toISO8601(-1)]",
                "[1970-01-01 23:59:59, Thu 1 January 70 1 AM +01:00, 1969-12-31T23:59:59.999Z]"
            ),
            (
                "[apoc.date.parse('19700103', 'd', 'yyyyMMdd'), apoc.date.parse('1 Jan 1970 1:00 PM +0100', 'h', 'd MMM yyyy h:mm a Z'), apoc.date.add(1, 'h', 1, 'd')]",
                "[2, 12, 25]"
            ),
            (
                "apoc.date.convertFormat('2020-05-01T08:15:00.500+02:00[Europe/Berlin]', 'iso_zoned_date_time', 'iso_offset_date_time')",
                "2020-05-01T08:15:00.5+02:00"
            ),
            (
                "[apoc.util.sha1(['a', 'bc']), apoc.util.validatePredicate(false, '', []), apoc.meta.cypher.type([1])]",
                "[a9993e364706816aba3e25717850c26c9cd0d89d, true, LIST OF INTEGER]"
            ),
            ("size(apoc.coll.toSet([i IN range(1, 50) | apoc.create.uuid()]))", "50"),
        ] as [(String, String)])
    func expressions(expression: String, expected: String) throws {
        #expect(try graph.value("RETURN " + expression).text == expected)
    }

    @Test(
        arguments: [
            (
                "MATCH (f:F) RETURN apoc.node.degree(f), apoc.node.degree.out(f), apoc.node.degree(f, '<R|X'), apoc.map.removeKeys(f, [])",
                "2 | 1 | 1 | {id: 9}"
            ),
            (
                "MATCH (u:U {id: 1}) CALL apoc.path.expand(u, 'R>|S', null, 1, -1) YIELD path RETURN length(path)",
                "1; 2"
            ),
            (
                "MATCH (u:U {id: 1}) CALL apoc.path.subgraphAll(u, {maxLevel: 1}) YIELD nodes, relationships RETURN size(nodes), size(relationships)",
                "2 | 1"
            ),
            (
                "MATCH (u:U {id: 1}) UNWIND ['-G', '>G', '/F|>G', '+G'] AS f RETURN COLLECT { CALL apoc.path.subgraphNodes(u, {labelFilter: f}) YIELD node RETURN node.id }",
                "[1, 9]; [8]; [9]; [1]"
            ),
            (
                "MATCH (u:U {id: 1}) CALL apoc.path.expandConfig(u, {sequence: 'U,R>,F,<R', uniqueness: 'NONE', bfs: false, limit: 4}) YIELD path RETURN max(length(path))",
                "1"
            ),
            (
                "MATCH (u:U {id: 2}) CALL apoc.path.spanningTree(u, {minLevel: 1, optional: true}) YIELD path RETURN path",
                "null"
            ),
            ("CALL apoc.cypher.run('MATCH (u:U {id: k}) RETURN u.id + $k AS s', {k: 2})", "{s: 4}"),
            (
                "CALL apoc.do.when(null, 'RETURN 1 AS a', 'CREATE (:N)') YIELD value WITH count(*) AS c MATCH (n:N) RETURN c, count(n)",
                "0 | 1"
            ),
            (
                "MATCH (u:U {id: 2}) CALL apoc.create.relationship(u, 'a`b', {x: 1}, u) YIELD rel CALL apoc.create.setRelProperty(rel, 'y', 2) YIELD rel AS r RETURN type(r), r.x + r.y",
                "a`b | 3"
            ),
            (
                "MATCH (u:U {id: 2}), (f:F) CALL apoc.refactor.mergeNodes([u, f], {properties: 'discard'}) YIELD node RETURN node.id, labels(node), COUNT { (node)--() }",
                "2 | [U, F] | 2"
            ),
            (
                "MATCH (a:U {id: 1})-->(f), (b:U {id: 2}) CREATE (b)-[:R {w: 2}]->(f) WITH * CALL apoc.refactor.mergeNodes([a, b], {mergeRels: true}) YIELD node MATCH (node)-[r]->() RETURN node.id, r.w",
                "2 | [1, 2]"
            ),
            (
                "MATCH ()-[r:R]->() CALL apoc.refactor.invert(r) YIELD output RETURN startNode(output).id, output.w, COUNT { ()-[:R]->() }",
                "9 | 1 | 1"
            ),
            (
                "CALL apoc.meta.stats() YIELD labels, relTypes RETURN labels, relTypes['(:U)-[:R]->()']",
                "{U: 3, F: 1, G: 1} | 1"
            ),
            ("CALL apoc.meta.relTypeProperties({includeRels: ['R']})", ":`R` | [U] | [F] | w | [Long] | false | 1 | 1"),
            (
                "CREATE (:N) WITH 1 AS x CALL apoc.periodic.iterate('MATCH (u:U) RETURN u', 'CREATE (:U)', {batchSize: 2}) YIELD batches RETURN batches, COUNT { (:U) }",
                "2 | 6"
            ),
        ] as [(String, String)])
    func queries(query: String, expected: String) throws {
        #expect(try graph.lines(query).joined(separator: "; ") == expected)
    }

    @Test(
        arguments: [
            ("RETURN apoc.util.validatePredicate(true, 'no', [])", "ProcedureCallFailed"),
            ("RETURN apoc.util.validatePredicate(null, 'no', [])", "TypeError"),
            ("RETURN apoc.date.parse('2020-02-30', 's', 'yyyy-MM-dd')", "ArgumentError"),
            ("RETURN apoc.text.repeat('ab', 9223372036854775807)", "ArgumentError"),
            ("RETURN apoc.convert.fromJsonMap('[1]')", "ArgumentError"),
            ("CALL apoc.create.addLabels(999, ['A'])", "EntityNotFound"),
        ] as [(String, String)])
    func errors(query: String, code: String) { #expect(graph.error(query)?.code.name.hasSuffix("." + code) == true) }

    @Test func anUnknownNameSuggestsTheNearest() {
        #expect(graph.error("CALL apoc.periodic.iterat()")?.message.contains("apoc.periodic.iterate?") == true)
        #expect(graph.error("RETURN apoc.coll.flat([])")?.message.contains("did you mean apoc.coll.") == true)
    }

    @Test func aReadingProcedureCannotWriteInAWriteTransaction() {
        #expect(
            graph.error("CREATE (n) WITH n CALL apoc.cypher.run('CREATE ()', {}) YIELD value RETURN value")?.code
                == .accessMode)
    }
}
