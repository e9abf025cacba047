import GraphModel
import MartletText
import Testing

@Suite struct AtomicGroupTests {
    private final class Uninterrupted: Interruptible {
        func check() {}
    }

    private func matches(_ pattern: String, _ string: String) throws -> Bool {
        let expression = try RegularExpression(pattern)
        return try Array(string.utf8).withUnsafeBytes { try expression.matchesAll(of: $0, Uninterrupted()) }
    }

    /// The results of `java.util.regex` in OpenJDK 17.
    static let cases: [(String, String, Bool)] = [
        ("(?>a*)a", "aaa", false), ("(?>a*)b", "aab", true), ("(ab)*+ab", "abab", false), ("(ab)*+c", "ababc", true),
        ("(?>a|ab)c", "abc", false), ("(?>ab|a)c", "abc", true), ("(?>a*?)a", "a", true), ("(?>a*?)", "a", false),
        ("(a|ab){2}+", "aba", false), ("(?>(a|ab){2})", "aba", true), ("(ab)?+ab", "ab", false),
        ("(?>(|a)*)", "a", false), ("(?>(|a)*)a", "a", true), ("(?>(a|)*)", "aa", true),
        (#"(?>(a+))b\1"#, "aabaa", true), (#"(?>(a+))\1"#, "aa", false), ("(?=(?>a*)a).*", "aa", false),
        ("(?!(?>a*)a).*", "aa", true), ("(?>(?=(ab)*c)a)bc", "abc", true), ("(?:(?>a+)b)+", "aabab", true),
    ]

    @Test(arguments: cases)
    func resultsAreThoseOfJava(pattern: String, string: String, expected: Bool) throws {
        #expect(try matches(pattern, string) == expected)
    }

    @Test func backtrackingHasALimit() {
        let error = #expect(throws: GraphError.self) { try matches(".*(?>a*)b", String(repeating: "a", count: 20_000)) }
        #expect(error?.code == .argumentError)
    }

    @Test func anOversizedProgramIsRefused() {
        let error = #expect(throws: GraphError.self) { try matches("((ab){200}+){200}+", "") }
        #expect(error?.code == .syntaxError)
    }
}
