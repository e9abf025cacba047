/// The light stemmer for Sorani Kurdish whose rules the Apache Lucene project made (Apache License 2.0).
struct SoraniStemmer: StemFilter {
    private static let postpositions = SuffixRules(
        """
        4 دا
        3 نا > ن
        4 ەوە
        """)
    private static let possessives = SuffixRules("4 مان یان تان")
    /// The marks of the indefinite, the definite, the plural, the demonstrative and the ezafe.
    private static let determiners = SuffixRules(
        """
        4 ێکی یەکی ێک یەک
        4 ەکە کە ەکان کان
        4 یانی انی یان ان
        4 یانە انە
        4 یە after: *ا *ە
        4 ە ی
        """)

    func stem(_ word: inout Word) {
        Self.postpositions.apply(to: &word)
        Self.possessives.apply(to: &word)
        Self.determiners.apply(to: &word)
    }
}
