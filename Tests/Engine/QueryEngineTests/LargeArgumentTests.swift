import GraphModel
import QueryEngine
import QueryTestSupport
import TestSupport
import Testing

/// Each of these statements would take minutes if its time were quadratic.
@Suite struct LargeArgumentTests {
    private static let keyCount = 200_000

    private func expectSoon(_ query: String, _ parameters: [String: Value] = [:], gives expected: String) throws {
        var lines: [String] = []
        let seconds = try processorSeconds { lines = try Graph().lines(query, parameters) }
        #expect(lines == [expected])
        #expect(seconds < 20)
    }

    private static func map(reversed: Bool) -> Value {
        let entries = (0..<keyCount).map { (key: "key\($0)", value: Value.integer(Int64($0))) }
        return .map(MapValue(reversed ? entries.reversed() : entries))
    }

    @Test(arguments: [
        ("$m = $reversed", "true"),
        ("size(keys($m {.*, a: 1, .*}))", "200001"),
        ("size(apoc.map.values($m, keys($reversed)))", "200000"),
        ("apoc.map.submap($m, keys($reversed)) = $m", "true"),
        ("all(k IN keys($m) WHERE 'key' + $reversed[k] = k AND $m[k + '!'] IS NULL)", "true"),
        ("all(k IN keys($m) WHERE apoc.map.get($m, k) >= 0)", "true"),
    ]) func largeMaps(expression: String, expected: String) throws {
        let parameters = ["m": Self.map(reversed: false), "reversed": Self.map(reversed: true)]
        let query = "WITH $m AS m RETURN " + expression.replacing("$m {", with: "m {")
        try expectSoon(query, parameters, gives: expected)
    }

    @Test func aHashedKeyIsComparedByCodeUnits() {
        let others = (0..<100).map { (key: "key\($0)", value: Value.null) }
        let map = MapValue(others + [("\u{FC}", .integer(1))])
        for _ in 0..<100 {
            #expect(map["\u{FC}"] == .integer(1))
            #expect(map["u\u{308}"] == nil)
        }
    }

    @Test(arguments: [
        ("apoc.text.indexOf(apoc.text.repeat('a', 2000000) + 'b', apoc.text.repeat('a', 100000) + 'b')", "1900000"),
        ("apoc.text.indexOf('abcabcabd', 'abcabd', 1)", "3"),
        ("apoc.text.indexOf('aabaabaaa', 'aabaaa', 0, 8)", "-1"),
        (#"apoc.text.clean('a' + apoc.text.repeat('\u0301\u0323', 200000))"#, "a"),
        (#"apoc.text.clean(apoc.text.repeat('U\u0308-', 20000)) = apoc.text.repeat('ue', 20000)"#, "true"),
    ]) func longTexts(expression: String, expected: String) throws {
        try expectSoon("RETURN " + expression, gives: expected)
    }
}
