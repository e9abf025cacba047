import FileSystem
import GraphModel
import TestSupport
import Testing

/// Random queries find the documents that Lucene finds, with its scores.
@Suite(.timeLimit(.minutes(5))) struct LuceneSearchTests {
    private struct Generator {
        var random = SeededGenerator(seed: 8)
        static let words = "the and of New York new fox foxes box quick quack dog e-mail 7 07 12 2019 2021 a/b"
            .split(separator: " ").map(String.init)

        mutating func below(_ limit: Int) -> Int { Int.random(in: 0..<limit, using: &random) }
        mutating func pick(_ choices: String...) -> String { choices[below(choices.count)] }
        mutating func word() -> String { Self.words[below(Self.words.count)] }
        mutating func text() -> String { (0...below(4)).map { _ in word() }.joined(separator: " ") }

        mutating func query(depth: Int = 0) -> String {
            var query = clause(depth)
            for _ in 0..<below(5) { query += pick(" ", " ", " ", "  ", " AND ", " OR ", " && ") + clause(depth) }
            return query
        }

        private mutating func clause(_ depth: Int) -> String {
            let sign = below(5) > 0 ? "" : pick("+", "-", "NOT ", "!", "- ")
            let field = below(6) > 0 ? "" : pick("a:", "b:", "a : ")
            let boost = below(8) > 0 ? "" : pick("^2", " ^0.5")
            return sign + field + operand(depth) + boost
        }

        private mutating func operand(_ depth: Int) -> String {
            switch below(16) {
            case 0: "\"\(text())\"" + pick("", "", "~1", " ~2")
            case 1: depth < 2 ? "(\(query(depth: depth + 1)))" : word()
            case 2: pick("fo*", "*ox", "Qu?ck", "qu*~")
            case 3: pick("quick", "foxes", "Yorks") + pick("~", " ~", "~1", "~0")
            case 4: pick("[box TO fox]", "{1 TO 2021}", "[New TO *]")
            case 5: "/\(pattern(depth: 0))/"
            default: word()
            }
        }

        mutating func pattern(depth: Int) -> String {
            guard depth < 3, below(4) > 0 else {
                return pick(
                    "fox", "qu", "ck", "o", "x", ".", "@", "@", "#", "()", "[a-f]", "[^a-p]", "\"e-\"", "^",
                    "<1-12>", "<01-12>", "<2000-2020>", "<20-0>", "<000-100>", "\\.")
            }
            let inner = pattern(depth: depth + 1)
            return switch below(7) {
            case 0: inner + "|" + pattern(depth: depth + 1)
            case 1: inner + "&" + pattern(depth: depth + 1)
            case 2: "~" + pick(inner, "(\(inner))")
            // Lucene 8 takes any repetition of what matches nothing for nothing, also that of zero times.
            case 3 where !inner.contains(where: "#&~".contains):
                "(\(inner))" + pick("*", "+", "?", "{2}", "{1,3}", "{2,}")
            default: inner + pattern(depth: depth + 1)
            }
        }
    }

    @Test(arguments: ["standard-no-stop-words", "english", "keyword"])
    func randomQueriesAgree(analyzer: String) async throws {
        var generator = Generator()
        let documents = (0..<60).map { _ in [generator.text(), generator.text()] }
        let count = processEnvironment()["MARTLET_RUN_SECONDS"] == nil ? 20_000 : 1500
        let queries = (0..<count).map { $0 % 4 == 0 ? "/\(generator.pattern(depth: 0))/" : generator.query() }
        let setUp = [["index", analyzer]] + documents.map { ["add"] + $0.map { hexadecimal($0.utf8) } }
        let answers = try await Lucene.answers(
            of: "Search", to: setUp + queries.map { ["find", hexadecimal($0.utf8)] })

        let index = try SmallIndex(analyzer, documents: documents)
        var differences: [String] = []
        var foundCount = 0
        // What Lucene refuses, Martlet may accept.
        for (query, answer) in zip(queries, answers.dropFirst(setUp.count)) where answer != "refused" {
            let expected = try scores(in: answer)
            if !expected.isEmpty { foundCount += 1 }
            guard let found = try? index.find(query) else {
                differences.append("refused: \(query)")
                continue
            }
            // Lucene merges the clause of a fuzzy term with an equal one, so those scores differ a little.
            let hasExactScores = !query.replacing(#/" ?~/#, with: "").contains("~")
            if Set(found.keys) != Set(expected.keys) {
                differences.append("hits: \(query)")
            } else if hasExactScores,
                found.contains(where: { abs($0.value / expected[$0.key, default: 0] - 1) > 0.001 })
            {
                differences.append("scores: \(query)")
            }
        }
        let shortest = differences.sorted { $0.count < $1.count }.prefix(20)
        #expect(differences.count == 0, "\(shortest.joined(separator: "\n"))")
        #expect(foundCount > count / 3)
    }

    private func scores(in answer: String) throws -> [Int: Float] {
        var scores: [Int: Float] = [:]
        for hit in answer.split(separator: " ") {
            let parts = hit.split(separator: ":")
            let document = try #require(Int(parts[0]))
            scores[document] = Float(parts[1])
        }
        return scores
    }
}
