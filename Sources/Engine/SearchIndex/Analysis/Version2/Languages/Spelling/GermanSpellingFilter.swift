/// Unites the spellings of umlauts and of ß, as Snowball's "German2" does: ä and ae become a, and ß becomes ss.
struct GermanSpellingFilter: TokenFilter {
    private static let letters = Substitutions("ä > a; ö > o; ü > u; ß > ss")
    /// After these, ue is no umlaut: Quelle, Bauer.
    private static let vowelsAndQ = Word("aeiouyäöüq".unicodeScalars)

    func apply(to word: inout Word) -> Bool {
        var keptCount = 0
        var previous: Unicode.Scalar = " "
        var mayBeUmlaut = false
        for index in word.indices {
            let letter = word[index]
            if !(letter == "e" && mayBeUmlaut) {
                word[keptCount] = letter
                keptCount += 1
            }
            mayBeUmlaut = letter == "a" || letter == "o" || (letter == "u" && !Self.vowelsAndQ.contains(previous))
            previous = letter
        }
        word.removeSubrange(keptCount...)
        return Self.letters.apply(to: &word)
    }
}
