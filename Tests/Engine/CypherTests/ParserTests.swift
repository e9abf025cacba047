import Cypher
import GraphModel
import Testing

@Suite struct ParserTests {
    private func clauses(_ text: String, _ dialect: Dialect = .cypher9) throws -> [Clause.Kind] {
        guard case .query(let body) = try Parser.parse(text, dialect: dialect).statement else { return [] }
        return body.branches[0].map(\.kind)
    }

    private func expression(_ text: String, _ dialect: Dialect = .cypher9) throws -> Expression.Kind {
        let kinds = try clauses(dialect == .cypher9 ? "RETURN \(text)" : "START n=node(0) RETURN \(text)", dialect)
        guard case .return(let projection)? = kinds.last else { throw GraphError(.general, "no RETURN") }
        return projection.items[0].expression.kind
    }

    @Test(
        arguments: [
            ("START n=node(0) RETURN n", Dialect.cypher18), ("CREATE (n {x: 1})", .cypher18),
            ("CREATE a-[:T]->b", .cypher18),
            ("CREATE (n:L)", .cypher9), ("CREATE (:L)", .cypher9), ("CREATE (n {x: $x})", .cypher9),
            ("CREATE (a) MERGE (b)", .cypher9), ("MATCH (n) RETURN n", .cypher9), ("RETURN 1", .cypher9),
            ("EXPLAIN START n=node(0) RETURN n", .cypher18), ("PROFILE MATCH (n) RETURN n", .cypher9),
            ("// words\nSTART n=node(0) RETURN n", .cypher18), ("CREATE INDEX FOR (n:L) ON (n.x)", .cypher9),
            ("  unwind [1] as x return x", .cypher9), ("", .cypher9), ("'", .cypher9),
            ("CREATE (n {x: CASE WHEN true THEN 1 ELSE 2 END}) RETURN n.x", .cypher9),
            ("CREATE (n) WITH n WHERE EXISTS { MATCH () } RETURN n", .cypher9),
            ("CREATE (n {x: COUNT { (a)-->() }})", .cypher9),
            ("CREATE (a) WITH a MATCH (b {x: 7}) RETURN b", .cypher9),
            ("CREATE (a) WITH a MATCH (b) WHERE b.x STARTS WITH 'a' RETURN b", .cypher9),
            ("CREATE (a {x: 'ab' CONTAINS 'b'})", .cypher9), ("CREATE (a) SET a:L", .cypher9),
            ("CREATE (a) FOREACH (x IN [1] | MERGE (b))", .cypher9),
            // What only openCypher can read.
            ("CREATE (n {x: 1}) RETURN n {.x}", .cypher9), ("CREATE (a {x: 1}) RETURN a:Foo", .cypher9),
            ("CREATE (a {x: 1}) WITH a CALL { WITH a RETURN a.x AS y } RETURN y", .cypher9),
            ("CREATE (a {x: 1}) WITH a CALL (a) { RETURN a.x AS y } RETURN y", .cypher9),
            // What nobody can read is the manual's.
            ("CREATE (a {x: 1}) RETURN", .cypher18),
            // Names, whatever they spell.
            ("CREATE (n {index: 1, case: 2}) RETURN n.index", .cypher18),
            ("CREATE (count {x: 1})-[:CONTAINS]->(union {exists: 1})", .cypher18),
            ("CREATE a-[:INDEX {x: 1}]->b WITH a MATCH a-[:INDEX|MERGE]->c RETURN c", .cypher18),
        ])
    func theDialectIsToldByTheBeginning(query: String, dialect: Dialect) {
        #expect(Dialect.detect(in: query) == dialect)
    }

    @Test func aPrefixOverridesTheDialect() throws {
        #expect(try Parser.parse("CYPHER 1.8 START n=node(0) RETURN n", dialect: .cypher9).dialect == .cypher18)
        #expect(try Parser.parse("cypher 9 EXPLAIN RETURN 1", dialect: .cypher18).mode == .explain)
        #expect(try Parser.parse("PROFILE CYPHER 9 RETURN 1", dialect: .cypher18).dialect == .cypher9)
        #expect(throws: GraphError.self) { try Parser.parse("CYPHER 2.0 RETURN 1", dialect: .cypher9) }
    }

    @Test(
        arguments: [
            ("0x1F", 31), ("0o17", 15), ("-0x8000000000000000", Int64.min), ("9223372036854775807", .max),
            ("-9223372036854775808", .min), ("007", 7),
        ] as [(String, Int64)])
    func integersMayHaveAnyBase(text: String, wanted: Int64) throws {
        guard case .literal(.integer(let number)) = try expression(text) else {
            Issue.record("\(text) is no integer")
            return
        }
        #expect(number == wanted)
    }

    @Test(arguments: [
        "9223372036854775808", "0xFFFFFFFFFFFFFFFF", "0o9", "0x", "1e400", "12ab", "'\\u12'", "`", "'x",
        "/* x",
    ])
    func malformedLiteralsAreErrors(text: String) {
        #expect(throws: GraphError.self) { try expression(text) }
    }

    @Test func stringsAndNamesAreDecoded() throws {
        guard case .literal(.string(let text)) = try expression(#"'a\t\u00fc\'\\ \U0001F426'"#),
            case .variable(let name) = try expression("`a``b`")
        else {
            Issue.record("neither a string nor a name")
            return
        }
        #expect(text.text == "a\tü'\\ 🐦")
        #expect(name == "a`b")
    }

    /// `(a)-(b)` subtracts, `(a)--(b)` is a pattern.
    @Test func patternsAndArithmeticAreToldApart() throws {
        guard case .arithmetic(.subtract, _, _) = try expression("(a)-(b)"), case .pattern = try expression("(a)--(b)"),
            case .pattern = try expression("(a)<-[:T]-(b {x: 1})"),
            case .compare(.less, _, _) = try expression("(a)<-1"),
            case .pattern = try expression("n-->()", .cypher18),
            case .arithmetic = try expression("n.x - n.y", .cypher18),
            case .list = try expression("[(a), (b)]"), case .patternComprehension = try expression("[(a)-->(b) | b.x]"),
            case .listComprehension = try expression("[x IN list WHERE x > 1]")
        else {
            Issue.record("an expression was taken for another")
            return
        }
    }

    @Test func operatorsBindAsTheManualSays() throws {
        guard case .or(_, let right) = try expression("a OR b AND NOT c = d"), case .and(_, let negated) = right.kind,
            case .not(let compared) = negated.kind, case .compare = compared.kind,
            case .comparisonChain(_, let links)? = ExpressionForm(.init(try expression("1 < a <= 3"), at: 0)),
            links.count == 2,
            case .compare(.less, _, _) = links[0].kind, case .compare(.lessOrEqual, _, _) = links[1].kind,
            case .arithmetic(.add, _, let product) = try expression("1 + 2 * 3 ^ 2"),
            case .arithmetic(.multiply, _, let power) = product.kind, case .arithmetic(.power, _, _) = power.kind
        else {
            Issue.record("an expression is bound otherwise")
            return
        }
    }

    @Test func keywordsCanBeNames() throws {
        let kinds = try clauses(
            "MATCH (count:Index {end: 1})-[type:IN]->(node) WHERE count.limit = 1 RETURN count.order AS `by`, id")
        guard case .match(let parts, _) = kinds[0] else {
            Issue.record("no MATCH")
            return
        }
        #expect(parts[0].nodes[0].labels == ["Index"])
        #expect(parts[0].relationships[0].types == ["IN"])
    }

    @Test func commandsAreCallsWithTheirWords() throws {
        let kinds = try clauses(
            "SHOW INDEXES YIELD name, state ORDER BY name LIMIT 3 WHERE state = 'ONLINE' RETURN name")
        guard case .call(let call) = kinds[0] else {
            Issue.record("no CALL")
            return
        }
        #expect(call.command == ["SHOW", "INDEXES"])
        #expect(call.yields?.map(\.field) == ["name", "state"])
        #expect(kinds.count == 4)
    }

    @Test(
        arguments: [
            ("SHOW DATABASES", ["SHOW", "DATABASES"], 0),
            ("SHOW DATABASE `my db` YIELD *", ["SHOW", "DATABASE", "my db"], 0),
            ("show vector indexes where true", ["show", "vector", "indexes"], 0),
            ("SHOW SETTINGS 'a', $b", ["SHOW", "SETTINGS"], 2),
            ("TERMINATE TRANSACTION $id;", ["TERMINATE", "TRANSACTION"], 1),
        ] as [(String, [String], Int)])
    func formsOfCommands(text: String, words: [String], argumentCount: Int) throws {
        guard case .call(let call) = try clauses(text)[0] else {
            Issue.record("no CALL")
            return
        }
        #expect(call.command == words)
        #expect(call.arguments?.count == argumentCount)
    }

    /// What clients of Neo4j write in front of a statement chooses openCypher, or nothing.
    @Test func prefixesOfLaterVersionsAreRead() throws {
        for prefix in [
            "CYPHER 5", "CYPHER 25", "CYPHER runtime=parallel", "CYPHER 5 planner=cost runtime = slotted",
            "CYPHER 25 EXPLAIN", "EXPLAIN CYPHER replan=force",
        ] {
            #expect(try Parser.parse(prefix + " RETURN 1", dialect: .cypher9).dialect == .cypher9)
        }
        #expect(Dialect.detect(in: "CYPHER runtime=parallel MATCH (n) RETURN n") == .cypher9)
        #expect(try Parser.parse("CYPHER 25 RETURN 1", dialect: .cypher18).dialect == .cypher9)
        #expect(throws: GraphError.self) { try Parser.parse("CYPHER speed=high RETURN 1", dialect: .cypher9) }
        #expect(throws: GraphError.self) { try Parser.parse("CYPHER runtime= RETURN 1", dialect: .cypher9) }
    }

    @Test func aCallAloneReturnsWhatItYields() throws {
        #expect(try clauses("CALL db.labels() YIELD label").count == 2)
        #expect(try clauses("CALL db.labels() YIELD label WHERE label > 'a'").count == 3)
        #expect(try clauses("CALL db.labels()").count == 1)
        #expect(try clauses("CALL db.labels() YIELD label RETURN label").count == 2)
    }

    @Test(
        arguments: [
            ("CREATE INDEX i FOR (n:L) ON (n.a, n.b)", "i", ["a", "b"]), ("CREATE INDEX ON :L(a)", nil, ["a"]),
            ("CREATE CONSTRAINT c IF NOT EXISTS FOR (n:L) REQUIRE (n.a) IS UNIQUE", "c", ["a"]),
            ("CREATE CONSTRAINT ON (n:L) ASSERT exists(n.a)", nil, ["a"]),
            ("CREATE RANGE INDEX FOR ()-[r:L]-() ON (r.a)", nil, ["a"]),
        ] as [(String, String?, [String])])
    func schemaCommands(text: String, name: String?, keys: [String]) throws {
        guard case .schema(let command) = try Parser.parse(text, dialect: .cypher9).statement,
            case .create(let found, _, let target, let foundKeys, _) = command.action
        else {
            Issue.record("no schema command: \(text)")
            return
        }
        #expect(found == name)
        #expect(target.name == "L")
        #expect(foundKeys == keys)
    }

    @Test func textsOfColumnsAreAsTyped() throws {
        guard
            case .return(let projection)? = try clauses(
                "START n=node(0) RETURN COUNT( * ),  n.`odd name` , n.x?", .cypher18
            ).last
        else {
            Issue.record("no RETURN")
            return
        }
        #expect(projection.items.map(\.name) == ["COUNT( * )", "n.odd name", "n.x?"])
    }
}
