import GraphModel
import QueryTestSupport
import Testing

/// Several variables of one name.
@Suite struct BinderTests {
    @Test(arguments: [
        ("UNWIND [1, 2] AS x WITH -x AS x RETURN x ORDER BY -x", ["-1", "-2"]),
        ("UNWIND [1, 2] AS x RETURN -x AS x ORDER BY -x", ["-1", "-2"]),
        ("UNWIND [1, 2] AS x RETURN DISTINCT [x IN [x] | x + 1] AS x ORDER BY x DESC", ["[3]", "[2]"]),
        ("UNWIND [1, 2] AS y RETURN DISTINCT [x IN [y] | -x] AS x ORDER BY [x IN [y] | -x]", ["[-2]", "[-1]"]),
        ("UNWIND [1, 2] AS x RETURN sum(x) AS x ORDER BY sum(x)", ["3"]),
        ("WITH 1 AS x WITH 2 AS y CALL { RETURN 3 AS x UNION RETURN 4 AS x } RETURN x + y AS x", ["5", "6"]),
        ("WITH 1 AS x WITH x + 1 AS x RETURN *", ["2"]),
        ("WITH 1 AS `é`, 2 AS `e\u{301}` RETURN `é` * 10 + `e\u{301}` AS x", ["12"]),
    ])
    func columnsKeepTheirNames(query: String, rows: [String]) throws {
        let answer = try Graph().run(query)
        #expect(answer.columns == ["x"] && answer.lines == rows)
    }

    @Test func messagesHaveTheWrittenName() throws {
        let error = try Graph().error("WITH 1 AS r WITH 2 AS y MATCH ()-[r]->() MATCH (r) RETURN r")
        #expect(error?.message.hasPrefix("`r` is a relationship already") == true)
    }
}
