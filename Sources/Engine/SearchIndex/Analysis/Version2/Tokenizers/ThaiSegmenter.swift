/// Divides a run of Thai into the words of the ``ThaiDictionary``.
///
/// 1. Search depth first for words that cover the run, the longest word first. No index is tried twice.
/// 2. If there are none, keep the words of the attempt that read furthest, and search again after the character at
///    which it failed. What was passed over becomes the beginning of the next word.
///
/// A search reads no further than where the next one begins, so the time is linear.
struct ThaiSegmenter {
    /// The words found, in order.
    private(set) var words: [Range<Int>] = []
    /// Words after which the search has yet to go on.
    private var candidates: [Range<Int>] = []
    /// For each index of the run that has been tried, the start of the word that led to it.
    private var wordStarts: [Int?] = []
    private var run = 0..<0

    mutating func divide(_ run: Range<Int>, of text: [Unicode.Scalar]) {
        self.run = run
        words.removeAll(keepingCapacity: true)
        wordStarts.removeAll(keepingCapacity: true)
        wordStarts.append(contentsOf: repeatElement(nil, count: run.count))
        var start = run.lowerBound
        while start < run.upperBound {
            let attempt = bestAttempt(from: start, in: text)
            keepWords(from: start, to: attempt.lowerBound)
            start = attempt.upperBound + 1
            // An unknown first character stands alone.
            if attempt.upperBound == run.lowerBound { endWord(at: start) }
        }
        if words.last?.upperBound != run.upperBound { endWord(at: run.upperBound) }
    }

    /// The last word of a division, up to the end of the run. Without one, the beginning of a word that reads furthest.
    private mutating func bestAttempt(from start: Int, in text: [Unicode.Scalar]) -> Range<Int> {
        let dictionary = ThaiDictionary.words
        var furthest = start..<start
        candidates.removeAll(keepingCapacity: true)
        candidates.append(start..<start)
        while let previous = candidates.popLast() {
            let first = previous.upperBound
            guard wordStarts[first - run.lowerBound] == nil else { continue }
            wordStarts[first - run.lowerBound] = previous.lowerBound
            var node = WordTrie.root
            var end = first
            while end < run.upperBound, let next = dictionary.child(of: node, by: text[end]) {
                node = next
                end += 1
                guard dictionary.isWord(node) else { continue }
                // As in Java, a character of another script, such as a zero-width space, ends the dividing.
                if end == run.upperBound || !Self.isThai(text[end]) { return first..<run.upperBound }
                candidates.append(first..<end)
            }
            if end > furthest.upperBound { furthest = first..<end }
        }
        return furthest
    }

    /// Follows the words back from `end`, and adds them in the order of the text.
    private mutating func keepWords(from start: Int, to end: Int) {
        candidates.removeAll(keepingCapacity: true)
        var boundary = end
        while boundary > start, let wordStart = wordStarts[boundary - run.lowerBound] {
            candidates.append(wordStart..<boundary)
            boundary = wordStart
        }
        while let word = candidates.popLast() { endWord(at: word.upperBound) }
    }

    private mutating func endWord(at end: Int) { words.append((words.last?.upperBound ?? run.lowerBound)..<end) }

    private static func isThai(_ scalar: Unicode.Scalar) -> Bool { ("\u{E00}"..."\u{E7F}").contains(scalar) }
}
