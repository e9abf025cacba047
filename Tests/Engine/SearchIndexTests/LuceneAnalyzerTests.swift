import FileSystem
import GraphModel
import SearchIndex
import TestSupport
import Testing

/// Each analyzer gives the terms, positions and stop words of Lucene's analyzer of that name.
@Suite(.timeLimit(.minutes(10))) struct LuceneAnalyzerTests {
    /// Lucene has them from version 9 on. The terms are those of 9.8.
    private static let newerThanTheOracle = [
        ("nepali", "विद्यार्थीहरूले पुस्तकालयमा २०७८ र किताबहरू पढे", "0:विद्यार् 1:पुस्तकालय 2:2078 4:किताब 5:पढे"),
        ("serbian", "Ђаци и студенти читају књиге", "0:djac 2:student 3:cita 4:knjig"),
        ("serbian", "Đaci i studenti čitaju knjige", "0:djac 2:student 3:cita 4:knjig"),
        ("tamil", "மாணவர்கள் மற்றும் ௨௦ மரங்கள் வீட்டில்", "0:மாண 2:20 3:மரங் 4:வீடு"),
    ]

    private struct Question {
        enum Mode: String { case terms, normal, stop }

        let definition: AnalyzerDefinition
        let mode: Mode
        var text = ""
    }

    private func terms(of text: String, by analyzer: TextAnalyzer, spelling: ([UInt8]) -> String) -> String {
        var terms: [String] = []
        var position = 0
        analyzer.forEachTerm(in: text, position: &position) { terms.append("\($1):\(spelling($0))") }
        return terms.joined(separator: " ")
    }

    /// Those of the analyzer's own file, or else those for all.
    private func samples(for name: String) throws -> [String] {
        let directory = Lucene.testDirectory + "/Samples"
        let own = (["url", "email"].contains(name) ? "url_or_email" : name) + ".txt"
        let hasOwn = try POSIXFileSystem().list(directory).contains(own)
        return try Lucene.lines(of: "\(directory)/\(hasOwn ? own : "general.txt")")
    }

    /// The samples, also in upper case, and words that begin as one of theirs and end as another.
    private func questions(for definition: AnalyzerDefinition, spliceCount: Int) throws -> [Question] {
        let lines = try samples(for: definition.name)
        let words = lines.flatMap { $0.unicodeScalars.split(separator: " ") }
        var texts = lines + lines.map { $0.uppercased() }
        var random = SeededGenerator(seed: 5)
        // Thai is split by a dictionary, and ours is not the JDK's.
        for _ in 0..<(definition.name == "thai" ? 0 : spliceCount) {
            let first = try #require(words.randomElement(using: &random))
            let second = try #require(words.randomElement(using: &random))
            let beginning = first.prefix(Int.random(in: 1...first.count, using: &random))
            let end = second.suffix(Int.random(in: 1...second.count, using: &random))
            texts.append(String(beginning) + String(end))
        }
        return [Question(definition: definition, mode: .stop)]
            + texts.map { Question(definition: definition, mode: .terms, text: $0) }
            + words.map { Question(definition: definition, mode: .normal, text: String($0)) }
    }

    private func ownAnswer(to question: Question) throws -> String {
        let analyzer = try TextAnalyzer(named: question.definition.name)
        return switch question.mode {
        case .terms: terms(of: question.text, by: analyzer, spelling: hexadecimal)
        case .normal: hexadecimal(analyzer.normalized(question.text).utf8)
        case .stop: question.definition.stopWords.map { hexadecimal($0.utf8) }.sorted().joined(separator: " ")
        }
    }

    @Test func everyAnalyzerAgrees() async throws {
        let spliceCount = processEnvironment()["MARTLET_RUN_SECONDS"] == nil ? 10_000 : 1000
        let known = AnalyzerDefinition.all.filter { one in !Self.newerThanTheOracle.contains { $0.0 == one.name } }
        let questions = try known.flatMap { try self.questions(for: $0, spliceCount: spliceCount) }
        let answers = try await Lucene.answers(
            of: "Oracle", to: questions.map { [$0.definition.name, $0.mode.rawValue, hexadecimal($0.text.utf8)] })

        var differences: [String] = []
        for (question, answer) in zip(questions, answers) where try ownAnswer(to: question) != answer {
            differences.append("\(question.definition.name), \(question.mode): \(question.text)")
        }
        #expect(differences.count == 0, "of \(questions.count):\n\(differences.prefix(40).joined(separator: "\n"))")
    }

    @Test(arguments: [AnalyzerVersion.one, .two])
    func piecesOfATextGiveItsTerms(version: AnalyzerVersion) throws {
        let afterBlanks = " \u{301}a \u{200D}👍 🏽 \u{FF9E}カ 🇩 🇪 \u{20E3} \u{E31}ก \"a b\"@example.org\r\n_x 's "
        for definition in AnalyzerDefinition.all where TextAnalyzer.exists(definition.name, in: version) {
            let text =
                try questions(for: definition, spliceCount: 100).map(\.text).joined(separator: "\n") + afterBlanks
            var analyzer = try TextAnalyzer(named: definition.name, version: version)
            analyzer.pieceByteCount = .max
            let whole = terms(of: text, by: analyzer, spelling: hexadecimal)
            analyzer.pieceByteCount = 0
            let isSame = terms(of: text, by: analyzer, spelling: hexadecimal) == whole
            #expect(isSame, "\(definition.name)")
        }
    }

    /// As in Lucene 9.
    @Test func aSkinToneJoinsTheCharacterBeforeIt() throws {
        let found = terms(of: "👍🏽 a🏽", by: try TextAnalyzer(named: "standard")) { String(decoding: $0, as: UTF8.self) }
        #expect(found == "0:👍🏽 1:a🏽")
    }

    @Test(arguments: newerThanTheOracle) func languagesOfLucene9(name: String, text: String, expected: String) throws {
        let found = terms(of: text, by: try TextAnalyzer(named: name)) { String(decoding: $0, as: UTF8.self) }
        #expect(found == expected)
    }
}
