/// A light form of Kārlis Krēsliņš's stemmer, from "A stemming algorithm for Latvian" (1996): the endings of nouns
/// and adjectives, as the Apache Lucene project chose them (Apache License 2.0).
struct LatvianStemmer: StemFilter {
    private static let vowels = Word("aeiouāēīū".unicodeScalars)

    /// The only ending that may leave a stem without a vowel.
    private static let definitePlural = SuffixRules("3 ie")
    private static let plainEndings = SuffixRules(
        "3 ajiem ajai ajam ajām ajos ajās ajā ais ai ei ām am ēm īm im um as ās es ij īs ēs is e ā ē ī ū o")
    private static let palatalizingEndingsWithU = SuffixRules("3 us u")
    private static let otherPalatalizingEndings = SuffixRules("3 iem os a i")
    private static let nominatives = SuffixRules("3 s š")

    private static let palatalsBeforeU = SuffixRules("0 kš > kst  0 ņņ > nn")
    private static let palatals = SuffixRules(
        """
        0 j after: *b *m *p *v
        0 šņ > sn
        0 žņ > zn
        0 šļ > sl
        0 žļ > zl
        0 ļņ > ln
        0 ļļ > ll
        0 č > c
        0 ļ > l
        0 ņ > n
        """)

    func stem(_ word: inout Word) {
        if Self.definitePlural.apply(to: &word) { return }
        guard let firstVowel = word.firstIndex(where: Self.vowels.contains) else { return }
        let region = firstVowel + 1
        if Self.plainEndings.apply(to: &word, from: region) { return }
        if Self.palatalizingEndingsWithU.apply(to: &word, from: region) {
            if !Self.palatalsBeforeU.apply(to: &word) { Self.palatals.apply(to: &word) }
        } else if Self.otherPalatalizingEndings.apply(to: &word, from: region) {
            Self.palatals.apply(to: &word)
        } else {
            Self.nominatives.apply(to: &word, from: region)
        }
    }
}
