/// Jacques Savoy's light stemmer, from "Searching Strategies for the Bulgarian Language" (2007).
struct BulgarianStemmer: StemFilter {
    /// The length from which a word loses its final vowels.
    private static let wordLengthMinimum = 4

    private static let collectives = SuffixRules("3 ища")
    private static let articles = SuffixRules(
        """
        4 ият ът то те та ия
        3 ят
        """)
    private static let plurals = SuffixRules(
        """
        3 овци > о
        4 ове
        4 еве > й
        3 ища
        4 та
        4 ци > к
        4 зи > г
        3 е?и > я?
        3 си > х
        4 и
        """)
    private static let finalVowels = SuffixRules("0 а о е")
    private static let fleetingVowels = ["3 ен > н", "4 ъ? > ?"].map(SuffixRules.init)

    func stem(_ word: inout Word) {
        if Self.collectives.apply(to: &word) { return }
        Self.articles.apply(to: &word)
        Self.plurals.apply(to: &word)
        if word.utf16Count >= Self.wordLengthMinimum {
            word.removeFinal("я")
            Self.finalVowels.apply(to: &word)
        }
        for step in Self.fleetingVowels { step.apply(to: &word) }
    }
}
