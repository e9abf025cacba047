/// Unites the ways to type Sorani's letters, and removes vowel marks and formatting characters.
struct SoraniSpellingFilter: TokenFilter {
    private static let heh: Unicode.Scalar = "\u{647}"
    private static let hehDoachashmee: Unicode.Scalar = "\u{6BE}"
    private static let ae: Unicode.Scalar = "\u{6D5}"
    private static let reh: Unicode.Scalar = "\u{631}"
    private static let trilledReh: Unicode.Scalar = "\u{695}"
    private static let tatweel: Unicode.Scalar = "\u{640}"
    private static let vowelMarks: ClosedRange<Unicode.Scalar> = "\u{64B}"..."\u{652}"
    private static let nonJoiner: Unicode.Scalar = "\u{200C}"

    /// The variants of yeh, kaf, ae and the trilled reh.
    private static let variants = Substitutions(
        "\u{64A} \u{649} > \u{6CC}; \u{643} > \u{6A9}; \u{629} > \u{6D5}; \u{692} > \u{695}")

    func apply(to word: inout Word) -> Bool {
        // A heh that joins nothing after it is the vowel ae.
        if word.last == Self.heh { word[word.count - 1] = Self.ae }
        var keptCount = 0
        for index in word.indices {
            let letter = word[index]
            if letter == Self.nonJoiner, keptCount > 0, word[keptCount - 1] == Self.heh {
                word[keptCount - 1] = Self.ae
            }
            if Self.isIgnored(letter) { continue }
            word[keptCount] = letter == Self.hehDoachashmee ? Self.heh : letter
            keptCount += 1
        }
        word.removeSubrange(keptCount...)
        if word.first == Self.reh { word[0] = Self.trilledReh }
        return Self.variants.apply(to: &word)
    }

    private static func isIgnored(_ letter: Unicode.Scalar) -> Bool {
        letter == tatweel || vowelMarks.contains(letter)
            || (letter.isInBasicPlane && letter.properties.generalCategory == .format)
    }
}
