import GraphModel
import SearchIndex
import Testing

/// Version 2 finds what Lucene finds. Version 1 goes on finding what 0.3.0 found.
@Suite struct AnalyzerVersionTests {
    struct Example: CustomTestStringConvertible {
        let analyzer: String
        let texts: [String]
        let query: String
        let before: [Int]
        let now: [Int]

        init(_ analyzer: String, _ texts: [String], _ query: String, before: [Int] = [], now: [Int] = [0]) {
            self.analyzer = analyzer
            self.texts = texts
            self.query = query
            self.before = before
            self.now = now
        }

        var testDescription: String { "\(analyzer): \(query)" }
    }

    private static let plain = "standard-no-stop-words"
    private static let german = ["Die Häuser der Stadt", "Der Hund und die Katze"]

    static let examples = [
        Example("french", ["L'école élémentaire"], "ecole"),
        Example("french", ["L'école des élèves"], "eleve"),
        Example("french", ["l'hôtel"], "hotel"),
        Example("french", ["salle de bain"], "de", before: [0], now: []),
        Example("turkish", ["İstanbul'da"], "istanbul"),
        Example("turkish", ["ISPARTA"], "ısparta"),
        Example("turkish", ["IŞIK"], "ışık"),
        Example("german", german, "die Katze", before: [0, 1], now: [1]),
        Example("german", german, "Hund AND eine AND Katze", now: [1]),
        Example("german", german, "der", before: [0, 1], now: []),
        Example("german", ["Müller"], "mueller"),
        Example("spanish", ["casa de campo"], "de", before: [0], now: []),
        Example("russian", ["война и мир"], "и", before: [0], now: []),
        Example("keyword", ["New York", "York", "New"], "New York", before: [1, 2]),
        Example("keyword", ["John Smith"], "John Smith"),
        Example("classic", ["fox's"], "fox"),
        Example("classic", ["U.S.A."], "usa"),
        Example(plain, ["I ❤ graphs"], "❤"),
        Example(plain, ["metal"], "metol ~", before: [0]),
        Example(plain, ["2019", "2021"], "/<2000-2020>/"),
        Example(plain, ["metal", "petal"], "/me@/"),
        Example(plain, ["metal", "medal"], "/me.*&.*tal/"),
        Example(plain, ["metal", "medal"], "/me~(d.*)/"),
        Example(plain, ["a1", "ab"], #"/\w\d/"#, before: [0]),
        Example(plain, ["ab"], "/#*ab/", before: [0]),
        Example(plain, ["metal"], "/^metal$/", before: [0], now: []),
    ]

    @Test(arguments: examples) func eachVersionKeepsItsHits(example: Example) throws {
        for (version, expected) in [(AnalyzerVersion.one, example.before), (.two, example.now)] {
            let index = try SmallIndex(example.analyzer, version: version, documents: example.texts.map { [$0] })
            #expect(try index.find(example.query).keys.sorted() == expected, "version \(version)")
        }
    }

    @Test(arguments: [
        ("czech", "hrady", "hradem"), ("thai", "ภาษาไทยง่าย", "ภาษา"), ("persian", "كتاب", "کتاب"),
        ("bulgarian", "книгата", "книги"), ("galician", "correndo", "correr"), ("latvian", "tirgiem", "tirgus"),
        ("sorani", "پیاوەکە", "پیاو"),
    ]) func languagesThatVersion1Lacks(analyzer: String, text: String, query: String) throws {
        #expect(!TextAnalyzer.exists(analyzer, in: .one))
        #expect(try SmallIndex(analyzer, documents: [[text]]).find(query).count == 1)
    }

    @Test(arguments: [
        String(repeating: "(", count: 100_000), "a" + String(repeating: "*", count: 100_000),
        String(repeating: "(a?b?)", count: 20_000), "(a{2000000000}){2000000000}|@a.{40}",
    ]) func aHugePatternIsAnsweredOrRefused(pattern: String) throws {
        let term = (0..<200_000).map { $0.nonzeroBitCount % 3 == 0 ? "a" : "b" }.joined()
        let index = try SmallIndex("keyword", documents: [[term]])
        do throws(GraphError) { _ = try index.find("/\(pattern)/") } catch {
            #expect(error.message.contains("too complex"))
        }
    }
}
