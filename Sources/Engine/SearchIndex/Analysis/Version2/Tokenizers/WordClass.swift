/// The part that a character plays in a word: its word break property (UAX #29), refined by script and for emoji.
enum WordClass: UInt8 {
    case other
    case letter, hangul, hebrewLetter, digit, katakana
    /// Both a letter and an emoji, such as `ℹ`.
    case pictographicLetter
    /// ExtendNumLet, such as `_`.
    case connector
    case midLetter, midNumber, midLetterOrNumber, singleQuote, doubleQuote
    case han, hiragana
    /// Of a script that has no spaces between its words: Thai, Lao, Myanmar, Khmer and others.
    case southEastAsian
    case pictograph, regionalIndicator
    /// `#` and `*`.
    case keycapBase
    // From here on, the classes that belong to the character before them.
    case mark, southEastAsianMark, skinTone, joiner, presentationSelector

    /// Whether it belongs to the character before it (rule WB4).
    var isExtending: Bool { rawValue >= Self.mark.rawValue }

    var isLetter: Bool { self == .letter || self == .hangul || self == .hebrewLetter || self == .pictographicLetter }

    var isPictograph: Bool { self == .pictograph || self == .pictographicLetter }

    /// The class of each code point up to the last one that is not ``other``. The first use fills its 900 KB.
    private static let table: [WordClass] = {
        var table: [WordClass] = []
        for (wordClass, list) in ranges {
            for range in list.split(whereSeparator: \.isWhitespace) {
                let bounds = range.split(separator: "-").compactMap { Int($0, radix: 16) }
                guard let first = bounds.first, let last = bounds.last else { continue }
                table += repeatElement(.other, count: max(0, last + 1 - table.count))
                for codePoint in first...last { table[codePoint] = wordClass }
            }
        }
        return table
    }()

    /// Replaces `classes` by the class of each character of `text`, and keeps its capacity.
    static func classify(_ text: [Unicode.Scalar], into classes: inout [WordClass]) {
        let table = Self.table
        classes.removeAll(keepingCapacity: true)
        classes.append(contentsOf: repeatElement(.other, count: text.count))
        var slots = classes.mutableSpan
        for index in text.indices {
            let codePoint = Int(text[index].value)
            if codePoint < table.count { slots[index] = table[codePoint] }
        }
    }
}
