import Cypher
import GraphModel
import QueryEngine
import QueryTestSupport
import Testing

/// The names that errors of the manual's language have in answers of the manual's form.
@Suite struct ManualErrorTests {
    @Test(
        arguments: [
            // While rows are sent, everything is bad input.
            ("START a=node(999999) RETURN a", "BadInputException"), ("START a=node(0) RETURN {p}", "BadInputException"),
            ("START a=node(0) RETURN a.name - 1", "BadInputException"),
            // Before the first row is sent an error keeps its name: with writes, ORDER BY and aggregates.
            ("START a=node(999999) RETURN a.name ORDER BY a.name", "NotFoundException"),
            ("START a=node(999999) RETURN count(a)", "NotFoundException"),
            ("START a=node(999999) SET a.x = 1", "NotFoundException"),
            ("START a=node(0) RETURN count({p})", "ParameterNotFoundException"),
            ("START a=node:none(k='v') RETURN a", "MissingIndexException"),
            ("START r=rel:none('k:v') RETURN r", "MissingIndexException"),
            ("START a=node(0), b=node(1) CREATE UNIQUE a-[:K]->b", "UniquePathNotUniqueException"),
            ("START a=node(0) CREATE UNIQUE a-[:K]->x", "UniquePathNotUniqueException"),
            ("START a=node(0) RETURN b", "SyntaxException"),
        ]) func haveTheNamesOfTheManualsTime(query: String, name: String) throws
    {
        let graph = try Graph("CREATE (a {name: 'a'}), (b {name: 'b'}), (a)-[:K]->(b), (a)-[:K]->(b)")
        #expect(graph.error(query, dialect: .cypher18)?.legacyException == name, "\(query)")
    }
}
