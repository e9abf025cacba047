/// Lucene's tokenizer from before it followed UAX #29. Its tokens need the ``ClassicFilter``.
///
/// A *segment* is a run of letters, digits and Thai signs. A token is one Chinese or Japanese character, or the longest
/// of these forms: a segment, `o'clock`, `AT&T`, a host name or acronym, an e-mail address, and a number or product
/// code. Each method that measures a form returns the index after it, or at most the end of the first segment.
struct ClassicTokenizer: Tokenizer {
    private var text: [Unicode.Scalar] = []
    private var classes: [ClassicClass] = []
    /// No e-mail address begins before this index. Without it `a-a-a-…` would take quadratic time.
    private var earliestAddress = 0

    mutating func forEachToken(in text: [Unicode.Scalar], _ body: (ArraySlice<Unicode.Scalar>) -> Void) {
        self.text = text
        defer { self.text = [] }
        classes.removeAll(keepingCapacity: true)
        classes.append(contentsOf: text.lazy.map(ClassicClass.init))
        earliestAddress = 0
        var start = 0
        while start < text.count {
            let end = tokenEnd(from: start)
            if end > start { body(text[start..<end]) }
            start = max(end, start + 1)
        }
    }

    private mutating func tokenEnd(from start: Int) -> Int {
        if classes[start] == .chineseOrJapanese { return start + 1 }
        let end = segmentEnd(from: start)
        guard end > start, end < text.count, text[end] != " " else { return end }
        return max(end, nameEnd(from: start), hostEnd(from: start), addressEnd(from: start), numberEnd(from: start))
    }

    /// Letters with apostrophes between them, or with one `&` or `@`.
    private func nameEnd(from start: Int) -> Int {
        var end = lettersEnd(from: start)
        guard end > start else { return start }
        if has("&", at: end) || has("@", at: end), isLetter(at: end + 1) { return lettersEnd(from: end + 1) }
        while has("'", at: end), isLetter(at: end + 1) { end = lettersEnd(from: end + 1) }
        return end
    }

    /// Two or more segments between dots, and a dot after them if there is one.
    private func hostEnd(from start: Int) -> Int {
        let end = segmentsEnd(from: start) { $0 == "." }
        guard end > segmentEnd(from: start) else { return start }
        return has(".", at: end) ? end + 1 : end
    }

    /// Segments between `.`, `-` and `_`, then `@`, then two or more segments between `.` and `-`.
    private mutating func addressEnd(from start: Int) -> Int {
        guard start >= earliestAddress else { return start }
        let localEnd = segmentsEnd(from: start) { $0 == "." || $0 == "-" || $0 == "_" }
        earliestAddress = localEnd
        let domain = localEnd + 1
        guard has("@", at: localEnd), isInSegment(at: domain) else { return start }
        let end = segmentsEnd(from: domain) { $0 == "." || $0 == "-" }
        return end > segmentEnd(from: domain) ? end : start
    }

    /// Segments between `_`, `-`, `/`, `.` and `,`, of which every other one has a digit.
    private func numberEnd(from start: Int) -> Int {
        max(numberEnd(from: start, firstNeedsDigit: true), numberEnd(from: start, firstNeedsDigit: false))
    }

    private func numberEnd(from start: Int, firstNeedsDigit: Bool) -> Int {
        var needsDigit = firstNeedsDigit
        var segment = start
        var end = start
        while true {
            let next = needsDigit ? numericSegmentEnd(from: segment) : segmentEnd(from: segment)
            guard next > segment else { return end }
            end = next
            guard end < text.count, Self.isNumberSeparator(text[end]) else { return end }
            segment = end + 1
            needsDigit.toggle()
        }
    }

    private static func isNumberSeparator(_ scalar: Unicode.Scalar) -> Bool {
        scalar == "_" || scalar == "-" || scalar == "/" || scalar == "." || scalar == ","
    }

    /// Letters and at least one digit. A Thai sign ends it.
    private func numericSegmentEnd(from start: Int) -> Int {
        var end = lettersEnd(from: start)
        guard end < text.count, classes[end] == .digit else { return start }
        while end < text.count, classes[end] == .letter || classes[end] == .digit { end += 1 }
        return end
    }

    private func segmentsEnd(from start: Int, isSeparator: (Unicode.Scalar) -> Bool) -> Int {
        var end = segmentEnd(from: start)
        while isInSegment(at: end + 1), isSeparator(text[end]) { end = segmentEnd(from: end + 1) }
        return end
    }

    private func segmentEnd(from start: Int) -> Int {
        var end = start
        while isInSegment(at: end) { end += 1 }
        return end
    }

    private func lettersEnd(from start: Int) -> Int {
        var end = start
        while isLetter(at: end) { end += 1 }
        return end
    }

    private func isInSegment(at index: Int) -> Bool {
        index < text.count && classes[index] != .other && classes[index] != .chineseOrJapanese
    }

    private func isLetter(at index: Int) -> Bool { index < text.count && classes[index] == .letter }

    private func has(_ scalar: Unicode.Scalar, at index: Int) -> Bool { index < text.count && text[index] == scalar }
}
