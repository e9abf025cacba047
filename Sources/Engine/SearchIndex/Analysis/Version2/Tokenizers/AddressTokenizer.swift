/// The standard tokenizer, but URLs, host names and e-mail addresses stay whole.
///
/// At each index the longest match wins, and among equals the earliest of: a URL, a host name, an e-mail address, a
/// standard token. Two matches count more than they keep. A host name counts the character that ends it, and `mailto`
/// counts the address after it.
struct AddressTokenizer: Tokenizer {
    private static let mailScheme = "mailto:"

    private var words = WordScanner()

    /// An address may have blanks between quotes.
    var restartsAfterBlanks: Bool { false }

    mutating func forEachToken(in text: [Unicode.Scalar], _ body: (ArraySlice<Unicode.Scalar>) -> Void) {
        words.load(text)
        defer { words.unload() }
        var addresses = AddressScanner(text: text)
        var start = 0
        while start < text.count {
            let end = tokenEnd(from: start, addresses: &addresses)
            if end > start { body(text[start..<end]) }
            start = max(end, start + 1)
        }
    }

    private mutating func tokenEnd(from start: Int, addresses: inout AddressScanner) -> Int {
        let wordEnd = words.tokenEnd(from: start)
        guard addresses.mayMatch(from: start) else { return wordEnd }
        if let address = addresses.end(of: Self.mailScheme, from: start), addresses.emailEnd(from: address) != nil {
            return address - 1
        }
        let otherEnd = max(wordEnd, addresses.emailEnd(from: start) ?? start)
        let urlEnd = addresses.urlEnd(from: start) ?? start
        guard let hostEnd = addresses.bareHostEnd(from: start) else { return max(urlEnd, otherEnd) }
        let countedEnd = min(hostEnd + 1, addresses.limit)
        return countedEnd > urlEnd && countedEnd >= otherEnd ? hostEnd : max(urlEnd, otherEnd)
    }
}
