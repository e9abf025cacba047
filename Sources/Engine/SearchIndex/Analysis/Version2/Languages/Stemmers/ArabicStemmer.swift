/// The "light10" stemmer of Leah Larkey, Lisa Ballesteros and Margaret Connell, from "Light Stemming for Arabic
/// Information Retrieval" (2007). It expects the spelling of ``Substitutions/arabic``.
struct ArabicStemmer: StemFilter {
    private static let lengthMinimumAfterArticle = 2
    private static let lengthMinimumAfterConjunction = 3

    /// The article, alone and joined to a conjunction or a preposition.
    private static let articles = "ال وال بال كال فال لل".tableWords
    private static let conjunction: Unicode.Scalar = "و"
    /// Each is tried once, in this order.
    private static let suffixes = "ها ان ات ون ين يه ه ي".split(separator: " ").map { SuffixRules("2 \($0)") }

    func stem(_ word: inout Word) {
        word.removeFirst(prefixCount(of: word))
        for step in Self.suffixes { step.apply(to: &word) }
    }

    private func prefixCount(of word: Word) -> Int {
        let length = word.utf16Count
        for article in Self.articles where word.starts(with: article) {
            if length - article.count >= Self.lengthMinimumAfterArticle { return article.count }
        }
        return word.first == Self.conjunction && length - 1 >= Self.lengthMinimumAfterConjunction ? 1 : 0
    }
}
