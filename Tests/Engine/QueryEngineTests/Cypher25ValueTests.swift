import GraphModel
import QueryTestSupport
import Testing

/// Interpolation, UUIDs, types of vectors, and dates by patterns.
@Suite struct Cypher25ValueTests {
    private let graph: Graph

    init() throws { graph = try Graph("CREATE (:P {k: 1})-[:R]->(:P {k: 2})") }

    @Test(arguments: [
        (#"s'{1}+{2.5} is {toUpper("x")}'"#, "1+2.5 is X"), (#"s'\{a\} {{a: 'it\'s'}.a}'"#, "{a} it's"),
        ("s'a{s'b{1}'}c'", "ab1c"), ("s'a{null}'", "null"), ("s'{COUNT { (:P) }}'", "2"), ("s'  // {1}'", "  // 1"),
        ("[s IN ['x'] | s]", "[x]"),
        ("date('30.02.2023', 'dd.MM.yyyy')", "2023-02-28"), ("localtime('12:05 AM', 'hh:mm a')", "00:05"),
        ("localdatetime('2023-12-31 24', 'yyyy-MM-dd HH')", "2024-01-01T00:00"),
        ("duration('-1.5', 's.S') = duration('PT-1.5S')", "true"), ("duration('0130', 'hhmm')", "PT1H30M"),
        ("format(date('2024-05-06'), 'pppd|MMMMM|GGGG')", "  6|M|Anno Domini"),
        ("format(datetime('2024-07-01T19:00+05:30'), 'O|ZZZZ|B')", "GMT+5:30|GMT+05:30|in the evening"),
        ("format(datetime('2024-07-01T00:00[America/Chicago]'), 'zzzz|v')", "Central Daylight Time|CT"),
        ("format(datetime('2024-07-01T00:00[Asia/Shanghai]'), 'zzzz')", "Asia/Shanghai"),
        ("[vector([1], 1, INT8)] IS :: LIST<VECTOR<INT8>(1) | VECTOR(2)>", "true"),
        ("[1, 2, 3] IS :: VECTOR(3) | LIST<STRING>", "false"),
        ("uuid(0, 1) IN [uuid('0-0-0-0-1')] AND uuid(0, 1) IS :: UUID AND NOT uuid(0, 1) IS :: MAP", "true"),
    ])
    func expressionsGive(expression: String, text: String) throws {
        #expect(try graph.lines("CYPHER 25 RETURN \(expression) AS r") == [text])
    }

    @Test(arguments: [
        "s'{1'", "s'{}'", "s'a{1}", #"s'a\"#, "s'{[1]}'", "uuid('1-2')", "uuid('+1-1-1-1-1')", "'a' + uuid()",
        "date('2024', 'yyyy')", "date('1.1.2024 x', 'd.M.yyyy')", "date('Mon 2024-01-02', 'EEE yyyy-MM-dd')",
        "time('9', 'h')", "duration('99999999999999999999', 's')", "duration('9223372036854775807', 'y')",
        "date('999999999-999999999', 'y-D')", "1 IS :: VECTOR(0)",
    ])
    func wrongOnesFail(expression: String) { #expect(graph.error("CYPHER 25 RETURN \(expression)") != nil) }

    @Test func aUUIDIsReturnedAsTextAndStoredByNoProperty() throws {
        let text = Value.string("00000000-0000-0000-0000-000000000001")
        #expect(try graph.value("RETURN {ids: [uuid(0, 1)]}") == .map(MapValue([("ids", .list([text]))])))
        #expect(graph.error("CREATE (:P {id: uuid()})")?.message.contains("UUID") == true)
        #expect(try graph.lines("UNWIND range(1, 50) AS i RETURN count(DISTINCT uuid())") == ["50"])
    }
}
