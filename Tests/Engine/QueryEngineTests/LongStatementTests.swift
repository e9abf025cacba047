import Cypher
import Glibc
import GraphModel
import QueryEngine
import QueryTestSupport
import Testing

/// Statements of thousands of clauses, as dumps have them.
@Suite struct LongStatementTests {
    /// Clauses that only create are planned as one: each on its own would carry the names of all before it.
    @Test func thousandsOfCreationsAreOneStep() throws {
        let count = 4000
        let nodes = (0..<count).map { "CREATE (n\($0):H {i: \($0)})" }
        let links = (1..<count).map { "CREATE (n\($0 - 1))-[:NEXT {i: \($0)}]->(n\($0))" }
        let text = (nodes + links).joined(separator: "\n")
        let graph = try Graph()
        let plan = try graph.run("EXPLAIN " + text).statistics.plan
        #expect(plan?.operators.count == 1)
        try graph.run(text, reserve: 10_000)
        #expect(
            try graph.lines("MATCH (a)-[r:NEXT]->(b) WHERE a.i + 1 = b.i AND r.i = b.i RETURN count(*)") == [
                "\(count - 1)"
            ])
    }

    /// What a creation reads of the row it still reads; what needs a step of its own keeps it.
    @Test func creationsSeeWhatWasCreatedBefore() throws {
        let graph = try Graph()
        try graph.run(
            """
            UNWIND [1, 2] AS x CREATE (a:A {x: x}) CREATE (b:B {y: a.x + 1}) CREATE (a)-[:R {z: b.y}]->(b)
            CREATE p = (b)-[:S]->(:C) CREATE (:D {n: length(p), all: COUNT { (:A)-->(:B) }}) CREATE (:E {x: x})
            """)
        #expect(
            try graph.sorted("MATCH (a:A)-[r:R]->(b:B)-[:S]->(:C) RETURN a.x, r.z, b.y") == ["1 | 2 | 2", "2 | 3 | 3"])
        #expect(try graph.sorted("MATCH (d:D) RETURN d.n, d.all") == ["1 | 2", "1 | 2"])
        #expect(try graph.value("MATCH (e:E) RETURN sum(e.x)") == .integer(3))
    }

    // MARK: Stacks

    @Test func tooManyClausesAreAnErrorOfTheText() throws {
        let text = "WITH 1 AS x " + String(repeating: "WITH x + 1 AS x ", count: 20_000) + "RETURN x"
        let error = try Graph().error(text)
        #expect(error?.code == .syntaxError)
        #expect(error?.message.contains("10000 clauses") == true)
    }

    /// Projections are one operator, so their number makes no difference.
    @Test func thousandsOfProjectionsRun() throws {
        let text = "WITH 1 AS x " + String(repeating: "WITH x + 1 AS x ", count: 3000) + "RETURN x"
        #expect(try Graph().value(text) == .integer(3001))
    }

    /// Whatever needs one call within another for each of its operators ends with an error before the stack does.
    @Test(arguments: [
        "UNWIND [1] AS x " + String(repeating: "WITH x UNWIND [x] AS y WITH y + 1 AS x ", count: 900) + "RETURN x",
        "PROFILE WITH 1 AS x " + String(repeating: "WITH x + 1 AS x ", count: 1500) + "RETURN x",
    ])
    func smallStacksSuffice(text: String) throws {
        let outcome = try onStack(of: 1 << 20) {
            do {
                return try Graph().run(text).rows.count == 1 ? nil : "no row"
            } catch {
                return (error as? GraphError)?.code == .syntaxError ? nil : "\(error)"
            }
        }
        #expect(outcome == nil)
    }

    /// The deepest nesting that the parser lets through needs no more than the usual stack.
    @Test func deeplyNestedSubqueriesRun() throws {
        let text =
            "UNWIND [1] AS x " + String(repeating: "CALL (x) { WITH x LIMIT 1 ", count: 190) + "RETURN 1 AS y"
            + String(repeating: " } RETURN y", count: 190)
        let outcome = try onStack(of: 8 << 20) { try Graph().lines(text).first }
        #expect(outcome == "1")
    }

    /// Chains of operators count through the subqueries that they stand in.
    @Test func nestedSubqueriesAreNoDeeperThanExpressions() throws {
        let graph = try Graph()
        func nested(_ count: Int, _ sum: Int) -> String {
            var text = "1"
            for level in 0..<count {
                let chain = String(repeating: "1 + ", count: sum)
                text = "COUNT { UNWIND [1] AS y\(level) WITH * WHERE \(chain)\(text) > 0 RETURN 1 AS one }"
            }
            return "RETURN " + text
        }
        #expect(graph.error(nested(40, 200))?.message.contains("nested deeper") == true)
        #expect(graph.error(nested(2, 50)) == nil)
    }

    /// Runs a body on a thread with a stack of so many bytes.
    private func onStack(of byteCount: Int, _ body: @escaping () throws -> String?) throws -> String? {
        final class Work {
            let body: () throws -> String?
            var outcome: Result<String?, any Error> = .success("did not run")
            init(_ body: @escaping () throws -> String?) { self.body = body }
        }
        let work = Work(body)
        var attributes = pthread_attr_t()
        pthread_attr_init(&attributes)
        defer { pthread_attr_destroy(&attributes) }
        pthread_attr_setstacksize(&attributes, byteCount)
        var thread = pthread_t()
        let code = pthread_create(
            &thread, &attributes,
            { argument in
                guard let argument else { return nil }
                let work = Unmanaged<Work>.fromOpaque(argument).takeUnretainedValue()
                work.outcome = Result { try work.body() }
                return nil
            }, Unmanaged.passUnretained(work).toOpaque())
        try #require(code == 0)
        pthread_join(thread, nil)
        return try work.outcome.get()
    }
}
