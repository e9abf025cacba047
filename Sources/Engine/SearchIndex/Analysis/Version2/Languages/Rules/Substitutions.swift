/// Replaces letters, or sequences of them, anywhere in a word. What it has put in, it does not read again.
///
/// The rules of a table stand between semicolons or line breaks. `à â > a` replaces both letters by `a`, and a rule
/// without `>` removes what it lists. Where several sequences begin at one place, the longest is replaced.
struct Substitutions: TokenFilter, Sendable {
    private struct Rule {
        let original: Word
        let replacement: Word
    }

    private static let bucketCount = 256

    /// The rules, longest first, filed by their first letter.
    private var buckets = [[Rule]](repeating: [], count: bucketCount)

    init(_ table: String) {
        for line in table.unicodeScalars.split(whereSeparator: { $0 == ";" || $0 == "\n" }) {
            let items = String(line).tableWords
            let originals = items.prefix { $0 != [">"] }
            let replacement = items.dropFirst(originals.count + 1).first ?? []
            for original in originals {
                buckets[Self.bucket(of: original[0])].append(Rule(original: original, replacement: replacement))
            }
        }
        for bucket in buckets.indices { buckets[bucket].sort { $0.original.count > $1.original.count } }
    }

    func apply(to word: inout Word) -> Bool {
        substitute(in: &word)
        return true
    }

    /// - Complexity: O(length). The result is built behind the word, in the same buffer.
    func substitute(in word: inout Word) {
        let end = word.count
        guard let firstChange = word.indices.first(where: { rule(at: $0, in: word, before: end) != nil }) else {
            return
        }
        var index = firstChange
        while index < end {
            if let rule = rule(at: index, in: word, before: end) {
                word.append(contentsOf: rule.replacement)
                index += rule.original.count
            } else {
                word.append(word[index])
                index += 1
            }
        }
        word.removeSubrange(firstChange..<end)
    }

    private func rule(at index: Int, in word: Word, before end: Int) -> Rule? {
        buckets[Self.bucket(of: word[index])].first { rule in
            let matchEnd = index + rule.original.count
            return matchEnd <= end && word.has(rule.original, before: matchEnd)
        }
    }

    private static func bucket(of letter: Unicode.Scalar) -> Int { Int(letter.value) % bucketCount }
}
