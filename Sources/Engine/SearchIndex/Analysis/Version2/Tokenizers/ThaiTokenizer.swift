/// Divides text as Java's break iterator for Thai does, which Lucene uses, but with a dictionary of our own.
///
/// Rules cut the text into pieces, and the ``ThaiSegmenter`` cuts the pieces of Thai further. A piece that begins with
/// a letter or a decimal digit is a token.
struct ThaiTokenizer: Tokenizer {
    /// Lucene reads this many UTF-16 code units at a time, and no token spans two readings.
    private static let blockUnitCount = 1024
    private static let abbreviationSign: Unicode.Scalar = "ฯ"
    private static let repetitionSign: Unicode.Scalar = "ๆ"

    private var text: [Unicode.Scalar] = []
    private var classes: [ThaiClass] = []
    /// The end of the block.
    private var limit = 0
    private var segmenter = ThaiSegmenter()

    /// Blocks count from the start of the text.
    var restartsAfterBlanks: Bool { false }

    mutating func forEachToken(in text: [Unicode.Scalar], _ body: (ArraySlice<Unicode.Scalar>) -> Void) {
        self.text = text
        defer { self.text = [] }
        classes.removeAll(keepingCapacity: true)
        classes.append(contentsOf: text.lazy.map(ThaiClass.init))
        limit = 0
        var start = 0
        while start < text.count {
            if start == limit { limit = blockEnd(from: start) }
            start = readPiece(from: start, body)
        }
    }

    /// Hands over the tokens of one piece, and returns its end.
    private mutating func readPiece(from start: Int, _ body: (ArraySlice<Unicode.Scalar>) -> Void) -> Int {
        // Ignored characters that begin a block belong to the word after them, which is then no token.
        let first = classes[start] == .ignored ? next(after: start) : start
        guard first < limit else { return limit }
        let end = pieceEnd(from: first)
        if classes[first] == .thai, thaiClass(at: next(after: first)) == .thai {
            segmenter.divide(first..<end, of: text)
            for word in segmenter.words.dropFirst(first > start ? 1 : 0) where Self.beginsToken(text[word.lowerBound]) {
                body(text[word])
            }
        } else if Self.beginsToken(text[start]) {
            body(text[start..<end])
        }
        return end
    }

    private static func beginsToken(_ scalar: Unicode.Scalar) -> Bool {
        scalar.isLetter || scalar.properties.generalCategory == .decimalNumber
    }

    /// A full block ends after its last line break, if it has one.
    private func blockEnd(from start: Int) -> Int {
        let end = TokenLimit.end(from: start, in: text, unitCount: Self.blockUnitCount)
        guard end < text.count else { return end }
        let lineBreak = text[start..<end].lastIndex {
            $0 == "\n" || $0 == "\r" || $0 == "\u{85}" || $0 == "\u{2028}" || $0 == "\u{2029}"
        }
        return lineBreak.map { $0 + 1 } ?? end
    }

    private func pieceEnd(from start: Int) -> Int {
        switch classes[start] {
        case .thai: thaiEnd(from: start)
        case .letter, .digit: max(wordEnd(from: start), etCeteraEnd(from: start) ?? start)
        case .beforeNumber where thaiClass(at: next(after: start)) == .digit,
            .fullStop where thaiClass(at: next(after: start)) == .digit:
            wordEnd(from: next(after: start))
        case .han: runEnd(from: start) { $0 == .han }
        case .hiragana, .katakana, .kanaMark:
            max(
                runEnd(from: start) { $0 == .hiragana || $0 == .kanaMark },
                runEnd(from: start) { $0 == .katakana || $0 == .kanaMark })
        default: next(after: start)
        }
    }

    /// Thai letters, and the signs for abbreviation and repetition after them.
    private func thaiEnd(from start: Int) -> Int {
        var end = runEnd(from: start) { $0 == .thai }
        if has(Self.abbreviationSign, at: end), etCeteraEnd(from: end) == nil { end = next(after: end) }
        return has(Self.repetitionSign, at: end) ? next(after: end) : end
    }

    /// `ฯลฯ`.
    private func etCeteraEnd(from start: Int) -> Int? {
        var end = start
        for expected in "ฯลฯ".unicodeScalars {
            guard has(expected, at: end) else { return nil }
            end = next(after: end)
        }
        return end
    }

    /// Letters and digits, with punctuation between two letters or two digits, and a sign such as `%` after a digit.
    private func wordEnd(from start: Int) -> Int {
        var last = classes[start]
        var end = next(after: start)
        while true {
            let current = thaiClass(at: end)
            switch current {
            case .letter, .digit: last = current
            case .afterNumber where last == .digit: return next(after: end)
            case .danda where last == .letter: return next(after: end)
            default:
                let joins = last == .letter ? current.joinsLetters : current.joinsDigits
                guard joins, thaiClass(at: next(after: end)) == last else { return end }
            }
            end = next(after: end)
        }
    }

    private func runEnd(from start: Int, isMember: (ThaiClass) -> Bool) -> Int {
        var end = start
        while isMember(thaiClass(at: end)) { end = next(after: end) }
        return end
    }

    /// The next character that is not ignored.
    private func next(after index: Int) -> Int {
        var next = index + 1
        while thaiClass(at: next) == .ignored { next += 1 }
        return next
    }

    private func thaiClass(at index: Int) -> ThaiClass { index < limit ? classes[index] : .other }

    private func has(_ scalar: Unicode.Scalar, at index: Int) -> Bool { index < limit && text[index] == scalar }
}
