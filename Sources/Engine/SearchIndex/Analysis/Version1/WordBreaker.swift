/// Finds words by the rules WB4 to WB13b of Unicode's text segmentation (UAX #29). Each ideograph and each emoji is a word.
enum WordBreaker {
    private enum Class {
        case letter, digit, katakana, connector, mark, single
        case betweenLetters, betweenDigits, betweenBoth, other
    }

    private static func classify(_ scalar: Unicode.Scalar) -> Class {
        switch scalar.value {
        case 0x61...0x7A, 0x41...0x5A: return .letter
        case 0x30...0x39: return .digit
        case 0x2E, 0x27, 0x2018, 0x2019: return .betweenBoth
        case 0x3A, 0xB7: return .betweenLetters
        case 0x2C, 0x3B: return .betweenDigits
        case 0x5F: return .connector
        case 0..<0x80, 0x200B, 0x30FB: return .other
        case 0x3041...0x3096: return .single
        case 0x30A1...0x30FF, 0xFF66...0xFF9F: return .katakana
        default: break
        }
        let properties = scalar.properties
        switch properties.generalCategory {
        case .decimalNumber: return .digit
        case .connectorPunctuation: return .connector
        case .nonspacingMark, .spacingMark, .enclosingMark, .format: return .mark
        default:
            return properties.isIdeographic || properties.isEmojiPresentation
                ? .single : properties.isAlphabetic ? .letter : .other
        }
    }

    static func forEachWord(in text: [Unicode.Scalar], _ body: (Range<Int>) -> Void) {
        var start = 0
        while start < text.count {
            var (last, end) = (classify(text[start]), start + 1)
            defer { start = end }
            guard last == .letter || last == .digit || last == .katakana || last == .connector || last == .single else {
                continue
            }
            var isWord = last != .connector
            word: while end < text.count {
                let next = classify(text[end])
                switch (last, next) {
                case (_, .mark): break
                case (.single, _): break word
                case (_, .connector): last = next
                case (.letter, .letter), (.letter, .digit), (.digit, .letter), (.digit, .digit), (.katakana, .katakana),
                    (.connector, .letter), (.connector, .digit), (.connector, .katakana):
                    (last, isWord) = (next, true)
                case (.letter, .betweenLetters), (.letter, .betweenBoth), (.digit, .betweenDigits),
                    (.digit, .betweenBoth):
                    guard end + 1 < text.count, classify(text[end + 1]) == last else { break word }
                default: break word
                }
                end += 1
            }
            if isWord { body(start..<end) }
        }
    }

    /// Whether it is of Han, Hiragana, Katakana or Hangul.
    static func isCJK(_ scalar: Unicode.Scalar) -> Bool {
        scalar.value > 0x3000
            && (scalar.value <= 0x30FF || (0xAC00...0xD7A3).contains(scalar.value) || scalar.properties.isIdeographic)
    }
}
