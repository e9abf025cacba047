/// Finds words by Unicode's text segmentation (UAX #29), and emoji.
struct StandardTokenizer: Tokenizer {
    private var scanner = WordScanner()

    mutating func forEachToken(in text: [Unicode.Scalar], _ body: (ArraySlice<Unicode.Scalar>) -> Void) {
        scanner.load(text)
        defer { scanner.unload() }
        var start = 0
        while start < text.count {
            let end = scanner.tokenEnd(from: start)
            if end > start { body(text[start..<end]) }
            start = max(end, start + 1)
        }
    }
}
