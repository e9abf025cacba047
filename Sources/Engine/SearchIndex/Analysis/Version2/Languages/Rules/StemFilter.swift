/// A filter that reduces each word to its stem, and drops none.
protocol StemFilter: TokenFilter {
    func stem(_ word: inout Word)
}

extension StemFilter {
    func apply(to word: inout Word) -> Bool {
        stem(&word)
        return true
    }
}
