/// The whole text is one token, even when it is empty.
struct KeywordTokenizer: Tokenizer {
    func forEachToken(in text: [Unicode.Scalar], _ body: (ArraySlice<Unicode.Scalar>) -> Void) { body(text[...]) }
}
