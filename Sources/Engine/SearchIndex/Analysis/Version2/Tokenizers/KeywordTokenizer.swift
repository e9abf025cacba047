/// The whole text is one token, even when it is empty.
struct KeywordTokenizer: Tokenizer {
    var restartsAfterBlanks: Bool { false }

    func forEachToken(in text: [Unicode.Scalar], _ body: (ArraySlice<Unicode.Scalar>) -> Void) { body(text[...]) }
}
