/// The standard tokenizer, but Han, Hiragana, Katakana and Hangul come as overlapping pairs of characters (bigrams).
///
/// Tokens of these scripts that touch form one run. A run of one character is a token by itself.
struct CJKTokenizer: Tokenizer {
    private var scanner = WordScanner()
    /// Its widths are folded, since that can make one character of two.
    private var run = Word()
    private var token = Word()

    mutating func forEachToken(in text: [Unicode.Scalar], _ body: (ArraySlice<Unicode.Scalar>) -> Void) {
        scanner.load(text)
        defer { scanner.unload() }
        var start = 0
        while start < text.count {
            let end = scanner.tokenEnd(from: start)
            if end > start, isCJK(start..<end) {
                extendRun(by: text[start..<end])
            } else {
                endRun(body)
                if end > start { body(text[start..<end]) }
            }
            start = max(end, start + 1)
        }
        endRun(body)
    }

    /// A word that mixes Hangul or Katakana with other characters does not count.
    private func isCJK(_ range: Range<Int>) -> Bool {
        let first = scanner.wordClass(at: range.lowerBound)
        guard first == .han || first == .hiragana || first == .katakana || first == .hangul else { return false }
        return range.allSatisfy { scanner.wordClass(at: $0) == first || scanner.wordClass(at: $0).isExtending }
    }

    private mutating func extendRun(by characters: ArraySlice<Unicode.Scalar>) {
        token.removeAll(keepingCapacity: true)
        token.append(contentsOf: characters)
        _ = WidthFoldingFilter().apply(to: &token)
        run.append(contentsOf: token)
    }

    private mutating func endRun(_ body: (ArraySlice<Unicode.Scalar>) -> Void) {
        if run.count == 1 { body(run[...]) }
        for first in run.indices.dropLast() { body(run[first...first + 1]) }
        run.removeAll(keepingCapacity: true)
    }
}
