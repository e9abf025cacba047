/// The stemmer of "Regras do lematizador para o galego" (Universidade da Coruña), which adapts Viviane Orengo and
/// Christian Huyck's RSLP stemmer for Portuguese.
struct GalicianStemmer: StemFilter {
    private static let accents = Substitutions("á > a; é ê > e; í > i; ó > o; ú > u")

    func stem(_ word: inout Word) {
        Self.plurals.apply(to: &word)
        Self.spellings.apply(to: &word)
        Self.adverbs.apply(to: &word)
        while changesLength(of: &word, by: Self.augmentatives) {}
        if !changesLength(of: &word, by: Self.nouns) { Self.verbs.apply(to: &word) }
        Self.finalVowels.apply(to: &word)
        Self.accents.substitute(in: &word)
    }

    /// Applies the rules. One that keeps the length counts as none.
    private func changesLength(of word: inout Word, by rules: SuffixRules) -> Bool {
        let count = word.count
        rules.apply(to: &word)
        return word.count != count
    }
}
