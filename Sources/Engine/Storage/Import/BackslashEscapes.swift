/// Rewrites the escapes that some programs put into quoted fields to the form of RFC 4180: `\"` to `""`, and `\\` to `\`.
/// Any other backslash stays.
struct BackslashEscapes {
    private enum State { case outside, quoted, afterBackslash, afterQuote }

    private let separator: UInt8
    private var state = State.outside

    private static let quote = UInt8(ascii: "\"")
    private static let backslash = UInt8(ascii: "\\")

    init(separator: UInt8) { self.separator = separator }

    /// Looks at the next byte of a document. Returns false if the caller is to append it as it is.
    ///
    /// - Parameter text: what has been passed on since the beginning of a row.
    mutating func takes(_ byte: UInt8, appendingTo text: inout [UInt8]) -> Bool {
        switch (state, byte) {
        case (.outside, Self.quote):
            let beginsField = text.last.map { $0 == separator || $0 == UInt8(ascii: "\n") } ?? true
            if beginsField { state = .quoted }
        case (.outside, _): break
        case (.quoted, Self.backslash):
            state = .afterBackslash
            return true
        case (.quoted, _): state = byte == Self.quote ? .afterQuote : .quoted
        case (.afterBackslash, _):
            state = .quoted
            if byte != Self.backslash { text.append(byte == Self.quote ? Self.quote : Self.backslash) }
        case (.afterQuote, _): state = byte == Self.quote ? .quoted : .outside
        }
        return false
    }
}
