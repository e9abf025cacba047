/// Ananthakrishnan Ramanathan and Durgesh Rao's stemmer, from "A Lightweight Stemmer for Hindi" (2003).
///
/// It follows ``Substitutions/hindi``, so it leaves out their suffixes with a letter that no longer occurs.
struct HindiStemmer: StemFilter {
    private static let suffixes = SuffixRules(
        """
        2 ाएंगे ाइयों ाइयां
        2 ाएगा ाओगे एंगे ेंगे नाओं नाएं ताओं ताएं ियों ियां
        2 ाकर ाइए ाया ेगा ोगे ाने ाना ाते ाता ाओं ाएं ुओं ुएं
        2 कर ाओ िए ाए ने ना ते ता ां ों ें
        2 ो े ु ि ा
        """)

    func stem(_ word: inout Word) { Self.suffixes.apply(to: &word) }
}
