import GraphModel
import TestSupport
import Testing

/// Searches that take long can be ended, and the faster algorithms give what the plain ones give.
@Suite struct LongSearchTests {
    private static let secondsMaximum = 20.0

    private static func times(_ count: Int, _ text: String) -> String { String(repeating: text, count: count) }

    @Test(
        arguments: [
            ("simple", times(20_000, "la "), "\"\(times(400, "la "))\""),
            ("simple", times(200_000, "la li "), #""la la li"~3"#),
            ("keyword", times(100_000, "a"), "*\(times(50_000, "a"))b"),
            ("keyword", times(100_000, "a"), times(100_000, "a") + "b~"),
        ].map(Input.init)) func aLongSearchIsInterrupted(input: Input) throws
    {
        let index = try SmallIndex(input.analyzer, documents: ["a", "b", "c", "d", "e"].map { [input.text + $0] })
        let seconds = processorSeconds {
            #expect(throws: SmallIndex.interruption) { try index.find(input.query, checkCount: 3) }
        }
        #expect(seconds < Self.secondsMaximum)
    }

    struct Input: CustomTestStringConvertible {
        let analyzer: String
        let text: String
        let query: String

        var testDescription: String { "\(query.prefix(12))…\(query.suffix(3))" }
    }

    @Test func aPhraseOfRepeatedWordsTakesNoCubicTime() throws {
        let index = try SmallIndex("simple", documents: [[Self.times(2000, "la ")], [Self.times(999, "la ")]])
        var found: [Int] = []
        let seconds = try processorSeconds { found = try Array(index.find("\"\(Self.times(1000, "la "))\"").keys) }
        #expect(found == [0])
        #expect(seconds < Self.secondsMaximum)
    }

    @Test func aQueryOfVeryManyWordsIsRefusedBeforeItsEnd() throws {
        let index = try SmallIndex("standard", documents: [["word"]])
        for separator in [" ", " OR "] {
            let error = #expect(throws: GraphError.self) {
                try index.find(Self.times(100_001, "the" + separator) + ")")
            }
            #expect(error?.message.contains("more than 100000 words") == true)
        }
    }

    /// Whether the words can be given different positions whose starts lie at most `slop` apart. Equal words keep their order.
    private func fits(_ words: ArraySlice<String>, _ text: [String], slop: Int, chosen: [Int] = []) -> Bool {
        let starts = chosen.enumerated().map { $1 - $0 }
        if let least = starts.min(), let greatest = starts.max(), greatest - least > slop { return false }
        guard let word = words.first else { return true }
        let first = chosen.last { text[$0] == word }.map { $0 + 1 } ?? 0
        return text.indices.dropFirst(first).contains { position in
            text[position] == word && fits(words.dropFirst(), text, slop: slop, chosen: chosen + [position])
        }
    }

    @Test func phrasesMatchWhatAnExhaustiveSearchFinds() throws {
        var random = SeededGenerator(seed: 6)
        func words(_ counts: ClosedRange<Int>) -> [String] {
            (0..<Int.random(in: counts, using: &random)).map { _ in
                ["x", "y", "z"][Int.random(in: 0..<3, using: &random)]
            }
        }
        let texts = (0..<60).map { _ in words(1...10) }
        let index = try SmallIndex("simple", documents: texts.map { [$0.joined(separator: " ")] })
        for slop in (0..<200).map({ $0 % 5 }) {
            let phrase = words(2...6)
            let query = "\"\(phrase.joined(separator: " "))\"~\(slop)"
            let expected = texts.indices.filter { fits(phrase[...], texts[$0], slop: slop) }
            #expect(try index.find(query).keys.sorted() == expected, "\(query)")
        }
    }

    /// By the whole table.
    private func distance(_ a: [Character], _ b: [Character]) -> Int {
        var table = (0...a.count).map { row in (0...b.count).map { row + $0 } }
        for (i, x) in a.enumerated() {
            for (j, y) in b.enumerated() {
                var edits = min(table[i][j] + (x == y ? 0 : 1), table[i][j + 1] + 1, table[i + 1][j] + 1)
                if i > 0, j > 0, x == b[j - 1], y == a[i - 1] { edits = min(edits, table[i - 1][j - 1] + 1) }
                table[i + 1][j + 1] = edits
            }
        }
        return table[a.count][b.count]
    }

    @Test func fuzzyTermsMatchWhatTheWholeTableGives() throws {
        var random = SeededGenerator(seed: 7)
        func word() -> [Character] {
            (0..<Int.random(in: 1...9, using: &random)).map { _ in Bool.random(using: &random) ? "x" : "y" }
        }
        // Fewer than a fuzzy term expands to.
        let texts = (0..<45).map { _ in word() }
        let index = try SmallIndex("keyword", documents: texts.map { [String($0)] })
        for limit in (0..<600).map({ $0 % 3 }) {
            let wanted = word()
            let expected = texts.indices.filter { distance(wanted, texts[$0]) <= limit }
            #expect(
                try index.find("\(String(wanted))~\(limit)").keys.sorted() == expected, "\(String(wanted))~\(limit)")
        }
    }

    @Test func fuzzyTermsSkipOnlyWhatCannotMatch() throws {
        var random = SeededGenerator(seed: 8)
        // Of one to four bytes, and some with the same first bytes.
        let letters: [Character] = ["a", "b", "z", "ä", "ö", "語", "誠", "𐌰", "𐌱"]
        func word() -> [Character] {
            (0..<Int.random(in: 4...7, using: &random)).map { _ in
                letters[Int.random(in: letters.indices, using: &random)]
            }
        }
        let texts = Array(Set((0..<3000).map { _ in word() })).sorted { String($0) < String($1) }
        let index = try SmallIndex("keyword", documents: texts.map { [String($0)] })
        var foundCount = 0
        for limit in (0..<100).map({ 1 + $0 % 2 }) {
            let wanted = word()
            let expected = texts.indices.filter { distance(wanted, texts[$0]) <= limit }
            let found = try index.find("\(String(wanted))~\(limit)").keys.sorted()
            #expect(
                found.count == min(50, expected.count) && Set(found).isSubset(of: expected),
                "\(String(wanted))~\(limit)")
            foundCount += found.count
        }
        #expect(foundCount > 300)
    }

    /// All of these are two edits away, and would score 0 or less.
    @Test func aShortFuzzyTermKeepsTheLongerOfItsWorstTerms() throws {
        let pairs = "cdefghij".flatMap { first in "cdefghij".map { "\(first)\($0)" } }
        let index = try SmallIndex("keyword", documents: (["c"] + pairs).map { [$0] })
        #expect(try index.find("ab~2").keys.sorted() == Array(1...50))
    }
}
