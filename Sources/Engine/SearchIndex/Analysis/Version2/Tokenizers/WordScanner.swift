/// Measures the token of the standard tokenizer that begins at an index.
///
/// The first character decides the kind of token: a word, an emoji, a run of a South-East Asian script, or one Han or
/// Hiragana character. The token is the longest of that kind within the ``TokenLimit``. Each method that measures
/// returns the index after its match, or its `start` when there is none.
struct WordScanner {
    /// What a word ends with so far, which decides what may follow.
    private enum Ending {
        case letter, digit, katakana, connector
        /// A Hebrew letter that may take a quote.
        case hebrewLetter
        /// A Hebrew letter's `'`, or its `"` and the letter after that.
        case hebrewQuote
    }

    private(set) var text: [Unicode.Scalar] = []
    private var classes: [WordClass] = []
    /// The text seems to end here.
    private var limit = 0
    private var connectors = RememberedRun()
    private var joiners = RememberedRun()

    mutating func load(_ text: [Unicode.Scalar]) {
        self.text = text
        WordClass.classify(text, into: &classes)
        connectors = RememberedRun()
        joiners = RememberedRun()
    }

    /// Lets go of the text, so that its owner can reuse the memory.
    mutating func unload() { text = [] }

    /// The index after the token that begins at `start`, or `start` when none does.
    @inline(__always)
    mutating func tokenEnd(from start: Int) -> Int {
        guard classes[start] != .other else { return start }
        limit = min(text.count, start + TokenLimit.unitCount)
        let end = longestMatch(from: start)
        // A character has at most two code units, so only a long match needs them counted.
        guard 2 * (end - start) > TokenLimit.unitCount else { return end }
        limit = TokenLimit.end(from: start, in: text)
        return end <= limit ? end : longestMatch(from: start)
    }

    /// The class at `index`. Beyond the limit it is `.other`.
    func wordClass(at index: Int) -> WordClass { index < limit ? classes[index] : .other }

    /// The end of the character at `index` with the marks that belong to it.
    func clusterEnd(from index: Int) -> Int {
        var end = index + 1
        while wordClass(at: end).isExtending { end += 1 }
        return end
    }

    private mutating func longestMatch(from start: Int) -> Int {
        switch classes[start] {
        case .letter, .hangul, .hebrewLetter, .digit, .katakana:
            return wordEnd(from: start)
        case .pictographicLetter:
            return max(wordEnd(from: start), emojiEnd(from: start))
        case .connector:
            let first = connectors.end(from: start, count: classes.count) { [classes] in
                classes[$0] == .connector || classes[$0].isExtending
            }
            let end = wordEnd(from: first)
            return end > first ? end : start
        case .joiner:
            let first = joiners.end(from: start, count: classes.count) { [classes] in classes[$0] == .joiner }
            return wordClass(at: first).isPictograph ? emojiEnd(from: first) : start
        case .han, .hiragana: return clusterEnd(from: start)
        case .southEastAsian, .southEastAsianMark: return southEastAsianEnd(from: start)
        case .pictograph, .skinTone: return emojiEnd(from: start)
        case .regionalIndicator: return flagEnd(from: start)
        case .keycapBase: return keycapEnd(from: start)
        default: return start
        }
    }

    /// Rules WB5 to WB13b. `start` is after any leading connectors.
    private func wordEnd(from start: Int) -> Int {
        var ending = Ending.connector
        var end = start
        while true {
            let next = wordClass(at: end)
            switch next {
            case .letter, .hangul, .pictographicLetter, .hebrewLetter, .digit:
                guard ending != .katakana else { return end }
                ending = next == .digit ? .digit : next == .hebrewLetter ? .hebrewLetter : .letter
            case .katakana:
                guard ending == .katakana || ending == .connector else { return end }
                ending = .katakana
            case .connector:
                ending = .connector
            case .singleQuote where ending == .hebrewLetter:
                ending = .hebrewQuote
            case .midLetter, .midNumber, .midLetterOrNumber, .singleQuote, .doubleQuote:
                let after = clusterEnd(from: end)
                guard let joined = Self.join(ending, by: next, to: wordClass(at: after)) else { return end }
                ending = joined
                end = after
            default:
                guard next.isExtending else { return end }
            }
            end += 1
        }
    }

    /// The ending after punctuation and the character that follows it. nil when the word ends before them.
    private static func join(_ ending: Ending, by punctuation: WordClass, to next: WordClass) -> Ending? {
        switch (ending, punctuation) {
        case (.hebrewLetter, .doubleQuote): next == .hebrewLetter ? .hebrewQuote : nil
        case (_, .doubleQuote): nil
        case (.letter, _), (.hebrewLetter, _): punctuation != .midNumber && next.isLetter ? .letter : nil
        case (.digit, _): punctuation != .midLetter && next == .digit ? .digit : nil
        default: nil
        }
    }

    private func southEastAsianEnd(from start: Int) -> Int {
        var end = clusterEnd(from: start)
        while wordClass(at: end) == .southEastAsian { end = clusterEnd(from: end) }
        return end
    }
}
