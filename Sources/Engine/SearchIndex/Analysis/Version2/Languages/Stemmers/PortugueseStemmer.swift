/// Jacques Savoy's light stemmer for Portuguese, from "Light Stemming Approaches for the French, Portuguese, German
/// and Hungarian Languages" (2006). His rules are under the BSD licence.
struct PortugueseStemmer: StemFilter {
    private static let wordLengthMinimum = 4
    private static let pluralsAndAdverbs = SuffixRules(
        """
        3 es after: *l *r *s *z
        2 ns > m
        2 eis éis > el
        2 ais > al
        2 óis > ol
        3 is > il
        1 ões ães > ão
        2 mente
        3 s
        """)
    /// Of Savoy's rules for the feminine, the only one that does more than removing the final vowel does.
    private static let feminines = SuffixRules("4 ona > ão")
    private static let finalVowels = SuffixRules("4 a e o")
    private static let accents = Substitutions(
        "à á â ã ä > a; ç > c; è é ê ë > e; ì í î ï > i; ò ó ô õ ö > o; ù ú û ü > u")

    func stem(_ word: inout Word) {
        guard word.utf16Count >= Self.wordLengthMinimum else { return }
        Self.pluralsAndAdverbs.apply(to: &word)
        Self.feminines.apply(to: &word)
        Self.finalVowels.apply(to: &word)
        Self.accents.substitute(in: &word)
    }
}
