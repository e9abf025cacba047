/// Jacques Savoy's light stemmer for German, from "Light Stemming Approaches for the French, Portuguese, German and
/// Hungarian Languages" (2006). His rules are under the BSD licence.
struct GermanStemmer: StemFilter {
    private static let accents = Substitutions("à á â ä > a; ì í î ï > i; ò ó ô ö > o; ù ú û ü > u")
    private static let inflections = SuffixRules(
        """
        3 ern em en er es e
        3 s after: *b *d *f *g *h *k *l *m *n *t
        """)
    private static let comparisons = SuffixRules(
        """
        3 est er en
        3 st after: *b *d *f *g *h *k *l *m *n *t
        """)

    func stem(_ word: inout Word) {
        Self.accents.substitute(in: &word)
        Self.inflections.apply(to: &word)
        Self.comparisons.apply(to: &word)
    }
}
