/// Jacques Savoy's light stemmer for Italian, from "Report on CLEF-2001 Experiments". His rules are under the BSD
/// licence.
struct ItalianStemmer: StemFilter {
    private static let wordLengthMinimum = 6
    private static let endings = SuffixRules("0 ia ie ii io he hi a e i o")

    func stem(_ word: inout Word) {
        guard word.utf16Count >= Self.wordLengthMinimum else { return }
        Substitutions.vowelAccents.substitute(in: &word)
        Self.endings.apply(to: &word)
    }
}
