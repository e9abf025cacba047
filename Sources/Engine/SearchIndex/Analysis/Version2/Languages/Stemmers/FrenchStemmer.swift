/// Jacques Savoy's light stemmer for French, from "Light Stemming Approaches for the French, Portuguese, German and
/// Hungarian Languages" (2006). His rules are under the BSD licence.
struct FrenchStemmer: StemFilter {
    /// A shorter word keeps its accents, its double letters and its last letters.
    private static let simplifiedLengthMinimum = 5

    private static let plurals = ["3 aux > al except: *eaux  5 x", "3 x", "3 s"].map(SuffixRules.init)
    private static let adverbsAndAgents = SuffixRules(
        """
        2 issement > ir
        3 issant > ir
        1 ivement > if
        2 ement > e
        3 ficatrice ficateur > fier
        3 catrice cateur > quer
        3 atrice ateur > er
        """)
    private static let feminineAgents = SuffixRules("2 trice > teur")
    private static let adjectives = SuffixRules(
        """
        2 ième
        3 teuse teur > ter
        2 euse > eu
        6 ère > er
        5 ive > if
        0 folle > fou
        0 molle > mou
        4 nnelle > n
        6 nnel > n
        """)
    private static let outerSuffixes = SuffixRules("2 ète > et  5 ique")
    private static let nouns = SuffixRules(
        """
        5 esse > e
        3 inage > in
        3 ualisation > uel
        3 isation isateur
        4 ation ition
        """)
    private static let accents = Substitutions("à á â > a; ç > c; è é ê > e; î > i; ô > o; ù û > u")
    private static let finalIE = SuffixRules("3 ie")

    func stem(_ word: inout Word) {
        for step in Self.plurals { step.apply(to: &word) }
        removeDerivation(from: &word)
        guard word.utf16Count >= Self.simplifiedLengthMinimum else { return }
        Self.accents.substitute(in: &word)
        undoubleLetters(in: &word)
        Self.finalIE.apply(to: &word)
        guard word.utf16Count >= Self.simplifiedLengthMinimum else { return }
        word.removeFinal("r")
        word.removeFinal("e")
        word.removeFinal("e")
    }

    private func removeDerivation(from word: inout Word) {
        if Self.adverbsAndAgents.apply(to: &word) { return }
        Self.feminineAgents.apply(to: &word)
        if Self.adjectives.apply(to: &word) { return }
        Self.outerSuffixes.apply(to: &word)
        Self.nouns.apply(to: &word)
    }

    private func undoubleLetters(in word: inout Word) {
        var keptCount = 0
        for index in word.indices {
            let letter = word[index]
            if keptCount > 0, word[keptCount - 1] == letter, letter.isBasicLetter { continue }
            word[keptCount] = letter
            keptCount += 1
        }
        word.removeSubrange(keptCount...)
    }
}
