/// The emoji sequences of UTS #51, with the marks that Lucene allows inside them.
extension WordScanner {
    private static let emojiSelector: Unicode.Scalar = "\u{FE0F}"
    private static let keycap: Unicode.Scalar = "\u{20E3}"
    private static let tags: ClosedRange<Unicode.Scalar> = "\u{E0020}"..."\u{E007E}"
    private static let cancelTag: Unicode.Scalar = "\u{E007F}"

    /// Elements between joiners, or one element with tags. `start` is at a pictograph or a skin tone.
    ///
    /// An element is a pictograph or a skin tone with its marks. That of a pictograph may end in the emoji selector.
    func emojiEnd(from start: Int) -> Int {
        var element = start
        while true {
            let end = marksEnd(from: element + 1)
            if wordClass(at: element).isPictograph, has(Self.emojiSelector, at: end) {
                let selectorEnd = end + 1
                guard let next = joinedElement(from: selectorEnd) else {
                    return element == start ? tagsEnd(from: selectorEnd) : selectorEnd
                }
                element = next
            } else if wordClass(at: end - 1) == .joiner, wordClass(at: end).isPictograph {
                element = end
            } else {
                return end
            }
        }
    }

    /// Two regional indicators.
    func flagEnd(from start: Int) -> Int {
        let second = clusterEnd(from: start)
        return wordClass(at: second) == .regionalIndicator ? clusterEnd(from: second) : start
    }

    /// `#` or `*` in a keycap. A digit in a keycap is a word, since the keycap is a mark.
    func keycapEnd(from start: Int) -> Int {
        let end = marksEnd(from: start + 1)
        if has(Self.emojiSelector, at: end), has(Self.keycap, at: end + 1) { return marksEnd(from: end + 1) }
        return text[start..<end].contains(Self.keycap) ? end : start
    }

    private func has(_ mark: Unicode.Scalar, at index: Int) -> Bool {
        wordClass(at: index).isExtending && text[index] == mark
    }

    /// Marks other than the two presentation selectors. They include joiners, skin tones and tags.
    private func marksEnd(from start: Int) -> Int {
        var end = start
        while wordClass(at: end).isExtending, wordClass(at: end) != .presentationSelector { end += 1 }
        return end
    }

    /// The index of the element that the joiners at `start` lead to.
    private func joinedElement(from start: Int) -> Int? {
        var next = start
        while wordClass(at: next) == .joiner { next += 1 }
        if next > start, wordClass(at: next).isPictograph { return next }
        return next == start + 1 && wordClass(at: next) == .skinTone ? next : nil
    }

    private func tagsEnd(from start: Int) -> Int {
        var end = start
        while wordClass(at: end) == .mark, Self.tags.contains(text[end]) { end += 1 }
        return end > start && has(Self.cancelTag, at: end) ? end + 1 : start
    }
}
