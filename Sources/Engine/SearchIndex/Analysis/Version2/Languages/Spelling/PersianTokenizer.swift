/// The standard tokenizer, for which a zero-width non-joiner parts words as a space does.
struct PersianTokenizer: Tokenizer {
    private static let nonJoiner: Unicode.Scalar = "\u{200C}"

    private var standard: any Tokenizer = StandardTokenizer()
    private var spaced: [Unicode.Scalar] = []

    mutating func forEachToken(in text: [Unicode.Scalar], _ body: (ArraySlice<Unicode.Scalar>) -> Void) {
        spaced.removeAll(keepingCapacity: true)
        spaced.append(contentsOf: text.lazy.map { $0 == Self.nonJoiner ? " " : $0 })
        standard.forEachToken(in: spaced, body)
    }
}
