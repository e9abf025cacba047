import Cypher
import GraphModel
import QueryEngine
import QueryTestSupport
import Testing

/// Java's notation of regular expressions. What is expected here is what Java 17 says.
@Suite struct RegularExpressionNotationTests {
    private static let lookAround: [(String, String, Bool)] = [
        ("a cat", "(?!.*dog).*", true), ("a dog", "(?!.*dog).*", false), ("", "(?!a)", true),
        ("foobar", "foo(?=bar).*", true), ("foobaz", "foo(?=bar).*", false),
        ("a1b", "(?=.*\\d)(?=.*[a-z]).{3}", true), ("abc", "(?=.*\\d)(?=.*[a-z]).{3}", false),
        ("price 30€", ".*\\d+(?=€).*", true), ("foobar", ".*(?<=foo)bar", true), ("fozbar", ".*(?<=foo)bar", false),
        ("fozbar", ".*(?<!foo)bar", true), ("foobar", ".*(?<!foo)bar", false), ("bar", "(?<!foo)bar", true),
        ("ab", "a(?=b(?!c))b", true), ("abc", "a(?=b(?!c))bc", false), ("abd", "a(?=b(?!c))bd", true),
        ("aab", "(?:(?=a)a)*b", true), ("a-b-c", "(?:\\w(?:(?<=c)|-))+", true), ("abc", "(?=abc$)a.c", true),
        ("abcd", "(?=abc$)a.c.", false), ("ab", "(?=(?<=a)b)ab", false), ("xab", "x(?=ab)(?<=x)ab", true),
        ("12,345", "\\d{1,3}(?:,(?=\\d{3}(?:,|$))\\d{3})*", true),
        ("12,34", "\\d{1,3}(?:,(?=\\d{3}(?:,|$))\\d{3})*", false), ("😀b", "(?=😀).b", true), ("a😀", ".(?<=a)😀", true),
        ("abab", "(?=(?:ab)+$)(?:a|b)+", true), ("ababa", "(?=(?:ab)+$)(?:a|b)+", false), ("A", "(?i)(?=a).", true),
    ]

    private static let properties: [(String, String, Bool)] = [
        ("Łódź", "\\p{L}+", true), ("Łódź1", "\\p{L}+", false), ("Łódź1", "[\\p{L}\\p{N}]+", true),
        ("Привет", "\\p{IsCyrillic}+", true), ("Привet", "\\p{IsCyrillic}+", false),
        ("Привет", "\\p{script=Cyrillic}+", true), ("Привет", "\\p{sc=Cyrl}+", true), ("É", "\\p{Lu}", true),
        ("é", "\\p{Lu}", false), ("é", "\\P{Lu}", true), ("é", "\\p{Ll}", true), ("é", "\\p{IsLl}", true),
        ("é", "\\p{gc=Ll}", true), ("٣", "\\p{N}", true), ("٣", "\\d", false), ("٣", "(?U)\\d", true),
        ("½", "\\p{No}", true), ("é", "\\p{IsAlphabetic}", true), ("漢字", "\\p{IsHan}+", true),
        ("漢", "\\p{IsIdeographic}", true), ("ひ", "\\p{InHiragana}", true), ("α", "\\p{InGreek}", true),
        ("α", "\\p{IsGreek}", true), ("α", "\\p{InGreek and Coptic}", true), ("é", "\\p{javaLowerCase}", true),
        ("E", "\\p{javaLowerCase}", false), ("€", "\\p{Sc}", true), ("«", "\\p{Pi}", true), ("«", "\\p{P}", true),
        ("é", "\\pL", true), ("é", "\\PL", false), ("é", "[^\\p{L}]", false), ("é", "[\\p{L}&&[^\\p{Lu}]]", true),
        ("É", "[\\p{L}&&[^\\p{Lu}]]", false), ("É", "(?i)\\p{Ll}", true), ("É", "(?iu)\\p{Ll}", true),
        ("né e", "n\\bé e", true), ("né e", "(?U)n\\bé e", false), ("né e", "(?U)n\\Bé\\b e", true),
        ("né e", "(?U:né\\b) e", true),
        ("é", "\\p{Alpha}", false), ("é", "(?U)\\p{Alpha}", true), ("é", "\\w", false), ("é", "(?U)\\w", true),
        ("🐦", "\\p{So}", true), ("a", "\\p{XDigit}", true), ("g", "\\p{XDigit}", false), ("\t", "\\p{Blank}", true),
        ("\u{7}", "\\p{Cntrl}", true), ("~", "\\p{Graph}", true), (" ", "\\p{Graph}", false),
        (" ", "\\p{Print}", true), ("\u{A0}", "\\p{IsWhite_Space}", true), ("\u{A0}", "\\p{javaWhitespace}", false),
        ("\u{A0}", "\\s", false), ("\u{A0}", "\\h", true), ("x", "\\H", true), ("\u{2028}", "\\v", true),
        ("é", "\\p{LC}", true), ("é", "\\p{L1}", true), ("ф", "\\p{L1}", false),
    ]

    private static let references: [(String, String, Bool)] = [
        ("abab", "(ab)\\1", true), ("abac", "(ab)\\1", false), ("abcabc", "(?<x>\\w+)\\k<x>", true),
        ("abcabd", "(?<x>\\w+)\\k<x>", false), ("the the cat", ".*\\b(\\w+) \\1\\b.*", true),
        ("the cat", ".*\\b(\\w+) \\1\\b.*", false), ("aA", "(a)\\1", false), ("aA", "(?i)(a)\\1", true),
        ("éÉ", "(?i)(é)\\1", false), ("éÉ", "(?iu)(é)\\1", true), ("aabb", "(?:(\\w)\\1)+", true),
        ("aabc", "(?:(\\w)\\1)+", false), ("abcd", "(?!.*(.).*\\1).*", true), ("abca", "(?!.*(.).*\\1).*", false),
        ("<b>x</b>", "<(\\w+)>.*</\\1>", true), ("<b>x</i>", "<(\\w+)>.*</\\1>", false), ("aa1", "(a)\\11", true),
        ("aa", "(a)?b?\\1a?", true), ("b", "(a)?b\\1", false), ("ba", "(a)?b\\1", false),
        ("abba", "(.)(.)\\2\\1", true), ("abab", "(.)(.)\\2\\1", false), ("aaa", "(a*)\\1", false),
        ("aaaa", "(a*)\\1", true), ("", "(a*)*\\1", true), ("aaab", "(?=(a+))\\1b", true),
        ("aaab", "(?=(a+))a\\1b", false), ("aaab", "(?=(a+?))\\1aab", true), ("aaaaaaaa", "(aa|a\\1)+", true),
        ("abaaba", "(a|b\\1)+aba", true), ("ab", "(?:(a)|(b)\\1)+", false), ("abb", "(?:(a)|b\\1)+", false),
        ("aba", "(?:(a)|b\\1)+", true),
    ]

    private static let others: [(String, String, Bool)] = [
        ("aaa", "a*+a", false), ("aaa", "a++", true), ("aab", "a{1,2}+b", true), ("aaab", "a{1,2}+ab", true),
        ("aaa", "a{1,2}+a", true), ("aa", "a{1,2}+a", false), ("a", "a?+a", false), ("aa", "a?+a", true),
        ("ab", "a?+ab", false), ("\"x\"", "\"[^\"]*+\"", true), ("a\nb", ".*+\\n.", true),
        ("aA", "\\x61\\x{41}", true), ("🐦", "\\x{1F426}", true), ("🐦", "\\ud83d\\udc26", true), ("a", "\\0141", true),
        ("\t", "\\cI", true), ("a\r\nb", "a\\Rb", true), ("a\nb", "a\\Rb", true), ("abbb", "\\Qab\\E+", true),
        ("abab", "\\Qab\\E+", false), ("ab", "(?x) a b # both", true), ("a b", "(?x) a b", false),
        ("a b", "(?x) a\\ b", true), ("a\n", "a$\n", true), ("a\nb", "a$\nb", false), ("a\nb", "(?m)a$\nb", true),
        ("a\nb", "(?m)a\n^b", true), ("a\rb", "(?m)a\r^b", true), ("a\rb", "(?md)a\r^b", false),
        ("a\rb", "(?d)a.b", true), ("a\rb", "a.b", false), ("a\nb", "(?d)a.b", false),
        ("a\r\nb", "(?m)a\r$\nb", false), ("a\n", "(?m)a\n^", false), ("", "^$", true),
        ("", "(?m)^", false), ("a\n", "a\\Z\n", true),
        ("a\n", "a\\z\n", false), ("d", "[a-z&&def]", true), ("f", "[a-z&&def]", true), ("g", "[a-z&&def]", false),
        ("b", "[a-c&&[b-z]&&[^c]]", true), ("c", "[a-c&&[b-z]&&[^c]]", false), ("b", "[^a-c&&[b-z]]", false),
        ("d", "[^a-c&&[b-z]]", true), ("-", "[a-[b]]", true), ("b", "[a-[b]]", true), ("*", "[\\Q*-\\E]", true),
        ("]", "[\\]]", true), ("a", "[[a]]", true), ("^", "[a^]", true), ("&", "[a&]", true),
        ("ac", "(?:a|ab)c", true), ("é", "[\\w&&é]", false), ("_", "\\p{Punct}", true), ("a", "\\G.", true),
        ("A", "(?i)[^a]", false), ("a", "[^a-c&&[b-z]]", true), ("é", "(?i)\\P{Lu}", false),
        ("É", "(?iu)[^é]", false), ("B", "(?i)[a-z&&[^b]]", false), ("é", "(?i)[^\\P{Lu}]", true),
        ("k", "(?x)[a k]", true), (" ", "(?x)[a k]", false), ("aa", "(?x)a + +", true), ("aa", "(?x)a {2}", true),
    ]

    private func check(_ cases: [(String, String, Bool)]) throws {
        let graph = try Graph()
        for (text, pattern, wanted) in cases {
            let parameters: [String: Value] = ["t": .string(text), "p": .string(pattern)]
            #expect(
                try graph.value("RETURN {t} =~ {p}", parameters) == .boolean(wanted), "\(text) =~ \(pattern)")
        }
    }

    @Test func looksAheadAndBehind() throws { try check(Self.lookAround) }
    @Test func knowsPropertiesOfCharacters() throws { try check(Self.properties) }
    @Test func refersToGroups() throws { try check(Self.references) }
    @Test func knowsTheRestOfTheNotation() throws { try check(Self.others) }

    /// Java wants a look-behind to have a greatest length.
    @Test func looksBehindAnyLength() throws {
        try check([
            ("xaab", "x.*(?<=xa+)b", true), ("xacb", "x.*(?<=xa+)b", false), ("xaxa", "(?:x(a)(?<=x\\1))+", true),
            ("aba", "(a)b(?<=\\1b)a", true), ("aba", "(a)b(?<=\\1)a", false),
        ])
    }

    @Test(arguments: [
        ("(a)\\2", "no group 2"), ("\\k<x>", "no group <x>"), ("\\p{Foo}", "class Foo"), ("\\p{IsFoo}", "class IsFoo"),
        ("\\p{InFoo}", "class InFoo"), ("\\p{sc=Foo}", "class sc=Foo"), ("\\x{110000}", "10FFFF"), ("\\08", "octal"),
        ("[\\1]", "cannot refer"), ("\\x+f", "hexadecimal"),
        (String(repeating: "(?=a)", count: 101), "more than 100 look-aheads"),
    ])
    func namesWhatIsWrong(pattern: String, part: String) throws {
        let error = try Graph().error("RETURN 'a' =~ $p", ["p": .string(pattern)])
        #expect(error?.code == .syntaxError, "\(pattern)")
        #expect(error?.message.contains(part) == true, "\(pattern): \(error?.message ?? "no error")")
    }

    /// Patterns that keep a backtracking search busy for longer than anybody waits.
    @Test func lookAroundDoesNotRunAway() throws {
        let graph = try Graph()
        let text = Value.string(String(repeating: "a", count: 2000))
        let patterns = [
            "(?=(a*)*b).*", "(?!(a|aa)+$).*", "(?:(?=(?:a+)+b)a|a(?<!(?:a+)+))*b", "(?=(?=(?=a*b)a*b)a*b).*",
        ]
        for pattern in patterns {
            let answer = try graph.value("RETURN $t =~ $p", ["t": text, "p": .string(pattern)])
            #expect(answer == .boolean(false), "\(pattern)")
        }
    }

    /// A search that would take too long ends with an error that says why; the same without much to do does not.
    @Test func searchesForGroupsHaveALimit() throws {
        let graph = try Graph()
        let pattern = Value.string("(.*)(.*)(.*)(.*)x\\1\\2\\3\\4")
        let long = Value.string(String(repeating: "ab", count: 500))
        let error = graph.error("RETURN $t =~ $p", ["t": long, "p": pattern])
        #expect(error?.code == .argumentError && error?.message.contains("back-references") == true)
        #expect(try graph.value("RETURN 'abxab' =~ $p", ["p": pattern]) == .boolean(true))
        // Exponential for one that remembers nothing.
        let text = Value.string(String(repeating: "a", count: 60))
        #expect(try graph.value("RETURN $t =~ '(b?)(?:a+)+c\\\\1'", ["t": text]) == .boolean(false))
    }
}
