/// Measures URLs, host names and e-mail addresses, as far as Lucene knows them. They are all ASCII.
///
/// Each method that measures returns the index after its longest match, or nil when there is none. None looks beyond
/// the ``TokenLimit``.
struct AddressScanner {
    /// A set of ASCII characters.
    struct Characters {
        private var isMember = [Bool](repeating: false, count: 128)

        init(where isMember: (Unicode.Scalar) -> Bool) {
            for code in UInt8(0)..<128 { self.isMember[Int(code)] = isMember(Unicode.Scalar(code)) }
        }

        init(alphanumericsAnd others: String) {
            self.init { $0.isASCIIAlphanumeric || others.unicodeScalars.contains($0) }
        }

        func contains(_ scalar: Unicode.Scalar) -> Bool { scalar.isASCII && isMember[Int(scalar.value)] }
    }

    static let digits = Characters(where: \.isASCIIDigit)
    static let hexDigits = Characters(where: \.properties.isASCIIHexDigit)

    let text: [Unicode.Scalar]
    /// The text seems to end here.
    private(set) var limit = 0
    private var withoutPunctuation = RememberedRun()
    private var withoutAtSign = RememberedRun()
    private(set) var nextAtSign = 0

    init(text: [Unicode.Scalar]) { self.text = text }

    /// Sets the limit for a token that begins at `start`. Returns false when it is plain that none is an address.
    mutating func mayMatch(from start: Int) -> Bool {
        guard text[start].isASCII, text[start] != " " else { return false }
        limit = min(text.count, start + TokenLimit.unitCount)
        if limit - start == TokenLimit.unitCount, UTF16.width(text[limit - 1]) == 2 { limit -= 1 }
        nextAtSign = withoutAtSign.end(from: start, count: text.count) { [text] in text[$0] != "@" }
        // Every URL and host name has one of these, and no space before it.
        let stop = withoutPunctuation.end(from: start, count: text.count) { [text] in
            text[$0] != "." && text[$0] != ":" && text[$0] != " "
        }
        return nextAtSign < limit || (stop < limit && text[stop] != " ")
    }

    func has(_ scalar: Unicode.Scalar, at index: Int) -> Bool { index < limit && text[index] == scalar }

    func has(_ characters: Characters, at index: Int) -> Bool { index < limit && characters.contains(text[index]) }

    /// Matches `literal`, which is in lower case, in either case.
    func end(of literal: String, from start: Int) -> Int? {
        var end = start
        for expected in literal.utf8 {
            guard end < limit, text[end].isASCII else { return nil }
            guard LowercaseFilter.lowercased(text[end]) == Unicode.Scalar(expected) else { return nil }
            end += 1
        }
        return end
    }

    /// The end of a run, which may be empty.
    func runEnd(of characters: Characters, from start: Int) -> Int {
        var end = start
        while has(characters, at: end) { end += 1 }
        return end
    }
}
