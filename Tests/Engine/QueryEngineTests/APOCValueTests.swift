import GraphModel
import QueryTestSupport
import Testing

/// Values that programs store or compare, and that must therefore be APOC's own.
struct APOCValueTests {
    private let graph: Graph

    init() throws { graph = try Graph() }

    @Test(
        arguments: [
            (
                "[apoc.map.setKey(null, 'a', 1), apoc.map.setPairs(null, [['a', 1]]), apoc.coll.sort(null)]",
                "[{a: 1}, {a: 1}, []]"
            ),
            (
                "[apoc.coll.union(null, null), apoc.coll.unionAll(null, [1]), apoc.coll.disjunction([1, 1], null)]",
                "[null, [1], [1, 1]]"
            ),
            ("apoc.coll.sortMaps([{a: 2}, {}, {a: 1}], 'a')", "[{a: 2}, {a: 1}, {}]"),
            ("apoc.coll.sortMaps([{a: 2}, {}, {a: 1}], '^a')", "[{}, {a: 1}, {a: 2}]"),
            (
                "[apoc.coll.pairs([1]), apoc.coll.zip([1, 2], []), apoc.coll.zip([1, 2], [3])]",
                "[[], [], [[1, 3], [2, null]]]"
            ),
            ("apoc.coll.remove([1, 2], 0, -1)", "[1, 2]"),
            ("[apoc.coll.contains([1, null], null), apoc.coll.containsAll([1, null], [null])]", "[false, false]"),
            ("apoc.coll.runningTotal([-5, 9007199254740993, 0.5])[1]", "9007199254740988"),
            ("apoc.coll.pairWithOffset([1, 2], -9223372036854775808)", "[[1, null], [2, null]]"),
            ("[x IN ['host', 'port', 'user'] | apoc.data.url('bolt://a:b@[::1]:7687/c')[x]]", "[[::1], 7687, a:b]"),
            ("apoc.coll.combinations([1, 2, 3, 4], 2)", "[[1, 2], [1, 3], [2, 3], [1, 4], [2, 4], [3, 4]]"),
            ("[apoc.coll.combinations([1, 2], 1, 2), apoc.coll.combinations([1], 2)]", "[[[1], [2], [1, 2]], []]"),
            ("apoc.map.clean({a: 0, b: 1, c: []}, [], ['0', '[]'])", "{b: 1}"),
            ("apoc.map.removeKeys({b: {a: 2}, c: [{a: 1}], d: [{a: 1}, 2]}, ['a'], {recursive: 'true'})", "{d: [2]}"),
            ("apoc.map.flatten({a: {b: 1}}, null)", "{a.b: 1}"),
        ] as [(String, String)])
    func listsAndMaps(expression: String, expected: String) throws {
        #expect(try graph.value("RETURN " + expression).text == expected)
    }

    @Test(
        arguments: [
            (
                "[apoc.text.slug('Hello, World!'), apoc.text.slug(' ¿a_b  c ', '.'), apoc.text.slug('a', null)]",
                "[Hello-World-, .a_b.c, null]"
            ),
            (
                "[s IN ['fooBAR', 'FOO_BAR', 'foo-bar', 'test Snake Case'] | apoc.text.snakeCase(s)]",
                "[foo-b-a-r, foo-bar, foo-bar, test-snake-case]"
            ),
            ("[s IN ['fooBAR', 'foo_bar 2'] | apoc.text.toUpperCase(s)]", "[FOO_B_A_R, FOO_BAR_2]"),
            ("apoc.text.capitalizeAll(' a  b ') + '|'", "A  B|"),
            ("[apoc.text.lpad('a', -1), apoc.text.repeat('a', -1), apoc.text.indexOf('ab', 'b', -1)]", "[a, , 1]"),
            ("[s IN ['YQ', 'YWI', 'YQ=='] | apoc.text.base64Decode(s)]", "[a, ab, a]"),
            ("apoc.text.replace('abcdefghijk', '(a)(b)(c)(d)(e)(f)(g)(h)(i)(j)(k)', '$11|$12|$0')", "k|a2|abcdefghijk"),
            ("apoc.text.replace('a1', '(?<letter>.)(.)', '$2${letter}')", "1a"),
        ] as [(String, String)])
    func texts(expression: String, expected: String) throws {
        #expect(try graph.value("RETURN " + expression).text == expected)
    }

    @Test(
        arguments: [
            (
                "apoc.text.format('%.2f %.0f %.1f %.0f %f', [2.675, 2.5, 9.96, 0.4, -0.00000001])",
                "2.68 3 10.0 0 -0.000000"
            ),
            ("apoc.text.format('%,d %+d %(d %08.2f', [1234567, 1, -5, -1.5])", "1,234,567 +1 (5) -0001.50"),
            ("apoc.text.format('%2$s %1$S %<s %s', ['a', 'b'])", "b A a a"),
            ("apoc.text.format('%X %#x %o %b %b', [255, 255, 8, 'a', null])", "FF 0xff 10 true false"),
            (
                "apoc.text.format('%e %.1E %g %g', [12345.678, 0.000996, 12.5, 1e10])",
                "1.234568e+04 1.0E-03 12.5000 1.00000e+10"
            ),
            ("apoc.text.format('%,.2f', [1234.5], 'de')", "1.234,50"),
            (
                "[apoc.number.format(12345.67891), apoc.number.format(-12345), apoc.number.format('a')]",
                "[12,345.679, -12,345, null]"
            ),
            ("apoc.number.format(12345.67, '#,##0.00;(#,##0.00)', 'it')", "12.345,67"),
            ("apoc.number.format(-12345, '#,##0.00;(#,##0.00)')", "(12,345.00)"),
            ("[x IN [0.125, 0.135, 2.675, 0.001] | apoc.number.format(x, '0.00')]", "[0.12, 0.14, 2.67, 0.00]"),
            (
                #"[p IN ['#.##', '#.00', '000', '0.0%', "'#'0"] | apoc.number.format(0.5, p)]"#,
                "[0.5, .50, 000, 50.0%, #0]"
            ),
            ("[p IN ['0.###E0', '##0.##E00'] | apoc.number.format(12345, p)]", "[1.234E4, 12.345E03]"),
        ] as [(String, String)])
    func numbers(expression: String, expected: String) throws {
        #expect(try graph.value("RETURN " + expression).text == expected)
    }

    @Test(
        arguments: [
            (
                "[t IN [0, 1593561600, 4118083200] | apoc.date.format(t, 's', 'z', 'Europe/Berlin')]",
                "[CET, CEST, CEST]"
            ),
            ("[z IN ['', 'GMT+2', 'PST'] | apoc.date.format(0, 's', 'HH z', z)]", "[00 UTC, 02 GMT+02:00, 16 PST]"),
            ("apoc.date.format(7, 'ms', 'u S SSS k K G')", "4 7 007 24 0 AD"),
            ("apoc.date.format(apoc.date.parse('2020-12-31', 'd', 'yyyy-MM-dd'), 'd', 'YYYY ww W F')", "2021 01 5 5"),
            ("apoc.date.format(apoc.date.parse('60', 's', 'yy'), 's', 'yyyy')", "1960"),
            ("apoc.date.convertFormat('01.02.70', 'dd.MM.yy', 'yyyy')", "2070"),
            ("[apoc.date.parse('0.5', 'ms', 's.S'), apoc.date.parse('00 PST', 'h', 'HH z')]", "[5, 8]"),
            ("[apoc.date.parse('  '), apoc.date.format(0, null, null)]", "[null, 1970-01-01 00:00:00]"),
            ("[apoc.date.add(1, 'd', -1, 'h'), apoc.date.add(1, 'd', -25, 'h')]", "[1, 0]"),
            ("apoc.temporal.format(localdatetime('2020-05-01T08:15:00.5'), 'uuuu Q QQQ S[ XXX]')", "2020 2 Q2 5"),
            (
                "[f IN ['date_hour', 'basic_ordinal_date', 'iso_week_date'] | apoc.temporal.format(datetime('2020-05-01T08:15Z'), f)]",
                "[2020-05-01T08, 2020122, 2020-W18-5Z]"
            ),
            ("apoc.temporal.format(duration('PT1H2M3S'), 'HH:mm:ss')", "01:02:03"),
            (#"apoc.temporal.formatDuration(duration('P1Y2M3DT30H0.007S'), "y'y' M d H SSS")"#, "1y 2 3 30 007"),
        ] as [(String, String)])
    func dates(expression: String, expected: String) throws {
        #expect(try graph.value("RETURN " + expression).text == expected)
    }

    @Test(
        arguments: [
            (#"apoc.convert.fromJsonList("['a', 'b\\'c', NaN, -Infinity, 007]")"#, "[a, b'c, nan, -inf, 7]"),
            (#"apoc.convert.fromJsonMap('{a: 1, /* b: 2, */ c: "//"} // end')"#, "{a: 1, c: //}"),
            (
                #"[p IN ['$["a b"]', '$.l[-1]', '$.l[0, 2]', '$.l[1:]', '$.l.length()', '$.x'] | apoc.json.path('{"a b": 1, l: [1, 2, 3]}', p)]"#,
                "[1, 3, [1, 3], [2, 3], 3, null]"
            ),
            ("apoc.json.path('{c: 1, a: [{c: 2}, {d: {c: 3}}]}', '$..c')", "[1, 2, 3]"),
            ("apoc.convert.fromJsonList('[{name: 1}, {name: 2}]', '.name')", "[1, 2]"),
            ("apoc.json.path('{a: 1}', '$.a', ['ALWAYS_RETURN_LIST'])", "[1]"),
        ] as [(String, String)])
    func json(expression: String, expected: String) throws {
        #expect(try graph.value("RETURN " + expression).text == expected)
    }

    @Test(arguments: [
        "apoc.convert.fromJsonMap('{a: 1 /* open')", "apoc.json.path('{}', '$[?(@.a ==)]')",
        "apoc.json.path('{}', '$[\"a')",
        "apoc.text.format('%2$s', [1])", "apoc.text.format('%99999999999d', [1])", "apoc.number.format(1, '0#')",
        "apoc.text.replace('a', 'a', '${none}')", "apoc.temporal.format(date(), '[[y]]')",
    ])
    func malformedInputIsRefused(expression: String) {
        #expect(graph.error("RETURN " + expression)?.code == .argumentError)
    }
}
