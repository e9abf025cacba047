/// Ljiljana Dolamic and Jacques Savoy's light stemmer, from "Indexing and stemming approaches for the Czech language"
/// (2009).
struct CzechStemmer: StemFilter {
    private static let cases = SuffixRules(
        """
        3 atech ětem etem atům
        3 ech ich ích ách ých ého ího iho ému ímu imu ěmi emi ími ami ými ama ěte ete ěti eti ata aty ové ovi
        3 em ém ím ům ám ým es os us at mi ou
        3 a á e é ě i í o u ů y ý
        """)
    private static let possessives = SuffixRules("4 ov in ův")
    private static let alternations = SuffixRules(
        """
        0 čt > ck
        0 št > sk
        0 c č > k
        0 z ž > h
        0 e? > ?
        1 ů? > o?
        """)

    func stem(_ word: inout Word) {
        Self.cases.apply(to: &word)
        Self.possessives.apply(to: &word)
        Self.alternations.apply(to: &word)
    }
}
