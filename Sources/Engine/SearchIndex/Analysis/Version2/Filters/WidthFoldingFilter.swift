/// Turns full-width ASCII into ASCII, and half-width Katakana into the usual Katakana.
struct WidthFoldingFilter: TokenFilter {
    private static let fullWidthASCII: ClosedRange<Unicode.Scalar> = "！"..."～"
    private static let halfWidthKatakana: ClosedRange<Unicode.Scalar> = "･"..."\u{FF9F}"
    private static let halfWidthVoicedMark: Unicode.Scalar = "\u{FF9E}"
    private static let halfWidthSemiVoicedMark: Unicode.Scalar = "\u{FF9F}"
    /// In the order of the half-width forms.
    private static let katakana = Word(
        "・ヲァィゥェォャュョッーアイウエオカキクケコサシスセソタチツテトナニヌネノハヒフヘホマミムメモヤユヨラリルレロワン\u{3099}\u{309A}".unicodeScalars)
    private static let voiced = mapping(from: "ウカキクケコサシスセソタチツテトハヒフヘホワヰヱヲヽ", to: "ヴガギグゲゴザジズゼゾダヂヅデドバビブベボヷヸヹヺヾ")
    private static let semiVoiced = mapping(from: "ハヒフヘホ", to: "パピプペポ")

    func apply(to word: inout Word) -> Bool {
        var count = 0
        for index in word.indices {
            if count > 0, let composed = Self.compose(word[count - 1], with: word[index]) {
                word[count - 1] = composed
            } else {
                word[count] = Self.folded(word[index])
                count += 1
            }
        }
        word.removeLast(word.count - count)
        return true
    }

    private static func folded(_ scalar: Unicode.Scalar) -> Unicode.Scalar {
        switch scalar {
        case fullWidthASCII: Unicode.Scalar(UInt8(ascii: "!") + UInt8(scalar.value - fullWidthASCII.lowerBound.value))
        case halfWidthKatakana: katakana[Int(scalar.value - halfWidthKatakana.lowerBound.value)]
        default: scalar
        }
    }

    /// The one character for a syllable and a half-width sound mark, if there is one.
    private static func compose(_ syllable: Unicode.Scalar, with mark: Unicode.Scalar) -> Unicode.Scalar? {
        switch mark {
        case halfWidthVoicedMark: voiced[syllable]
        case halfWidthSemiVoicedMark: semiVoiced[syllable]
        default: nil
        }
    }

    private static func mapping(from keys: String, to values: String) -> [Unicode.Scalar: Unicode.Scalar] {
        Dictionary(uniqueKeysWithValues: zip(keys.unicodeScalars, values.unicodeScalars))
    }
}
