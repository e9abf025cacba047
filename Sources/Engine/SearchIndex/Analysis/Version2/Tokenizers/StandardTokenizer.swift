/// Finds words by Unicode's text segmentation (UAX #29).
struct StandardTokenizer: Tokenizer {
    func forEachToken(in text: [Unicode.Scalar], _ body: (ArraySlice<Unicode.Scalar>) -> Void) {
        WordBreaker.forEachWord(in: text) { body(text[$0]) }
    }
}
