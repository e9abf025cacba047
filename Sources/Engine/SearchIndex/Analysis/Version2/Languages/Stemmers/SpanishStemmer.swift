/// Jacques Savoy's light stemmer for Spanish, from "Report on CLEF-2001 Experiments". His rules are under the BSD
/// licence.
struct SpanishStemmer: StemFilter {
    private static let wordLengthMinimum = 5
    private static let endings = SuffixRules(
        """
        0 eses > es
        0 ces > z
        0 as es os a e o
        """)

    func stem(_ word: inout Word) {
        guard word.utf16Count >= Self.wordLengthMinimum else { return }
        Substitutions.vowelAccents.substitute(in: &word)
        Self.endings.apply(to: &word)
    }
}
