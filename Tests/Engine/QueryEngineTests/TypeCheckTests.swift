import Cypher
import GraphModel
import QueryEngine
import QueryTestSupport
import Testing

/// A statement that works while the types of its operands are unknown is never refused when they are known.
struct TypeCheckTests {
    private let graph: Graph

    init() throws { graph = try Graph("CREATE (:A {x: 1})-[:T {x: 1}]->(:B)") }

    /// One of each type. Null fits everywhere, and so tells nothing.
    private static let values = [
        "true", "1", "1.5", "'x'", "[1]", "{x: 1}", "n", "r", "p", "date('2020-01-02')", "duration('P1D')",
        "point({x: 1, y: 2})",
    ]
    private static let start = "MATCH p = (n)-[r]->() "

    /// Checks an expression of `a`, `b` and `c` with each set of these operands hidden.
    private func check(_ expression: String, _ operands: [String]) throws {
        func statement(hiding hidden: Int) -> String {
            let items = zip(["a", "b", "c"], operands).enumerated().map { index, item in
                (hidden & 1 << index != 0 ? "[\(item.1)][0]" : item.1) + " AS " + item.0
            }
            return Self.start + "WITH \(items.joined(separator: ", ")) RETURN \(expression)"
        }
        let all = 1 << operands.count - 1
        guard let unknown = try? graph.run(statement(hiding: all)).rows[0][0] else { return }
        for hidden in 0..<all {
            #expect(graph.error(statement(hiding: hidden)) == nil, "\(statement(hiding: hidden))")
        }
        // The inferred type of the result must allow what its real type can do.
        // A result has a UUID as text, so the value does not tell that type.
        let isUUID = expression.hasPrefix("uuid(")
        guard let use = isUUID ? "uuid.mostSignificantBits(v)" : Self.use(of: unknown) else { return }
        let further = statement(hiding: 0) + " AS v NEXT RETURN " + use
        #expect(graph.error(further)?.message.contains("Type mismatch") != true, "\(further)")
    }

    private static func use(of value: Value) -> String? {
        switch value {
        case .boolean: "NOT v"
        case .integer: "[1][v]"
        case .float: "sqrt(v)"
        case .string: "toUpper(v)"
        case .list: "v[0..1]"
        case .map, .point: "v.x"
        case .node: "labels(v)"
        case .relationship: "type(v)"
        case .path: "nodes(v)"
        default: nil
        }
    }

    @Test(arguments: [
        "a + b", "a - b", "a * b", "a / b", "a % b", "a ^ b", "a XOR b", "a IN b", "a[b]", "a[b..]", "a < b < a",
    ])
    func binaryOperators(expression: String) throws {
        for left in Self.values {
            for right in Self.values { try check(expression, [left, right]) }
        }
    }

    @Test(arguments: [
        "-a", "NOT a", "a AND true", "false OR a", "a.x", "a:A", "a:A|B", "a {.*}", "a {.x}", "[e IN a | e]",
        "any(e IN a WHERE true)", "any(e IN [1] WHERE a)", "reduce(s = [], e IN [1] | s + a)", "a IS NORMALIZED",
        "CASE a WHEN > 1 THEN a END",
    ])
    func unaryOperators(expression: String) throws {
        for value in Self.values { try check(expression, [value]) }
    }

    @Test func functionsOfOneAndTwoArguments() throws {
        let names = try graph.lines("SHOW FUNCTIONS YIELD name, aggregating WHERE NOT aggregating RETURN DISTINCT name")
        #expect(names.count > 100)
        for name in names where !name.hasPrefix("apoc.") {
            for value in Self.values { try check("\(name)(a)", [value]) }
            guard graph.error("EXPLAIN RETURN \(name)(null, null)") == nil else { continue }
            for first in Self.values {
                for second in Self.values { try check("\(name)(a, b)", [first, second]) }
            }
        }
    }

    @Test(
        arguments: [
            ("MATCH (n:A)-->(m) WITH n, collect(m) AS ms RETURN size(ms + n), size(n + ms)", "2 | 2"),
            ("RETURN reduce(s = [], x IN [1] | s + {x: x})", "[{x: 1}]"),
            ("RETURN coalesce($list, []) + true, 'a' + true", "[1, true] | atrue"),
            ("CALL { RETURN 1 AS v UNION RETURN 'ab' AS v } WITH v WHERE v = 'ab' RETURN size(v)", "2"),
        ] as [(String, String)])
    func whatMayBeAListTakesAnyElement(query: String, row: String) throws {
        #expect(try graph.lines(query, ["list": .list([.integer(1)])]) == [row])
    }

    @Test(arguments: [
        "MATCH (n) RETURN n + 1", "RETURN true + 1", "MATCH ()-[r*]->() RETURN type(r)", "WITH 1 AS x WHERE x RETURN x",
        "MATCH (()-[r]->(b))+ RETURN labels(b)", "UNWIND [1] AS i RETURN [x IN ['a'] | x * i]",
    ])
    func whatCannotWorkIsRefusedBeforeItRuns(query: String) {
        #expect(graph.error("EXPLAIN " + query)?.code == .syntaxError)
    }
}
