/// The length at which Lucene's tokenizers cut or drop a token.
enum TokenLimit {
    /// In UTF-16 code units.
    static let unitCount = 255

    /// The end of the longest stretch from `start` that has at most `unitCount` code units.
    static func end(from start: Int, in text: [Unicode.Scalar], unitCount: Int = unitCount) -> Int {
        var end = start
        var remaining = unitCount
        while end < text.count, UTF16.width(text[end]) <= remaining {
            remaining -= UTF16.width(text[end])
            end += 1
        }
        return end
    }
}
