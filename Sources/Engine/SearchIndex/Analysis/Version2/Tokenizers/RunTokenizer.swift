/// Each run of certain characters is a token. A long run is cut when it has reached the ``TokenLimit``.
struct RunTokenizer: Tokenizer {
    /// The characters that make up a run.
    enum Members {
        case letters
        /// All but what Java's `Character.isWhitespace` accepts.
        case notJavaWhitespace
        /// All but those with Unicode's property White_Space.
        case notUnicodeWhitespace
    }

    let members: Members

    func forEachToken(in text: [Unicode.Scalar], _ body: (ArraySlice<Unicode.Scalar>) -> Void) {
        var start = 0
        while start < text.count {
            var end = start
            var unitCount = 0
            while end < text.count, unitCount < TokenLimit.unitCount, isMember(text[end]) {
                unitCount += UTF16.width(text[end])
                end += 1
            }
            if end > start { body(text[start..<end]) }
            start = max(end, start + 1)
        }
    }

    private func isMember(_ scalar: Unicode.Scalar) -> Bool {
        switch members {
        case .letters: scalar.isLetter
        case .notJavaWhitespace: !Self.isJavaWhitespace(scalar)
        case .notUnicodeWhitespace: !scalar.properties.isWhitespace
        }
    }

    private static func isJavaWhitespace(_ scalar: Unicode.Scalar) -> Bool {
        switch scalar {
        case "!"..."~": false
        case "\u{1C}"..."\u{1F}": true  // The separators of files, groups, records and units.
        case "\u{85}", "\u{A0}", "\u{2007}", "\u{202F}": false  // Next line, and the no-break spaces.
        default: scalar.properties.isWhitespace
        }
    }
}
