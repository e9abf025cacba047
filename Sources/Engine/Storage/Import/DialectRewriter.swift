/// Rewrites a table in UTF-8 to the form that ``CSVTokenizer`` reads: a separator of one byte, and the quotes of RFC 4180.
///
/// - Outside of quotes, a separator of several bytes becomes ``substitute``.
/// - Within quotes, if backslashes escape, `\"` becomes `""` and `\\` becomes `\`. Any other backslash stays.
struct DialectRewriter: Sendable {
    private enum State {
        case atFieldStart, unquoted, quoted, afterBackslash, afterQuote
    }

    /// UTF-8 does not have this byte.
    private static let substitute: UInt8 = 0xFF
    private static let backslash: UInt8 = UInt8(ascii: "\\")

    private let separator: [UInt8]
    private let quote: UInt8?
    private let hasBackslashEscapes: Bool
    private var state: State = .atFieldStart
    /// What may be the beginning of a separator.
    private var heldBack: [UInt8] = []

    /// nil where there is nothing to rewrite.
    init?(separator: Unicode.Scalar, quote: UInt8?, hasBackslashEscapes: Bool) {
        guard !separator.isASCII || hasBackslashEscapes else { return nil }
        self.separator = Array(separator.utf8)
        self.quote = quote
        self.hasBackslashEscapes = hasBackslashEscapes
    }

    var hasLongSeparator: Bool { separator.count > 1 }

    /// What the tokenizer sees between fields.
    static func byte(of separator: Unicode.Scalar) -> UInt8 { separator.isASCII ? UInt8(ascii: separator) : substitute }

    /// Takes the next piece of the text, which may end anywhere.
    mutating func rewrite(_ piece: [UInt8], isLast: Bool) -> [UInt8] {
        var text: [UInt8] = []
        text.reserveCapacity(piece.count + heldBack.count)
        // A byte that is not valid stays invalid, but separates nothing.
        for byte in piece { take(min(byte, Self.substitute - 1), &text) }
        if isLast { release(&text) }
        return text
    }

    private mutating func take(_ byte: UInt8, _ text: inout [UInt8]) {
        switch state {
        case .quoted where byte == Self.backslash && hasBackslashEscapes: state = .afterBackslash
        case .quoted:
            if byte == quote { state = .afterQuote }
            text.append(byte)
        case .afterBackslash:
            state = .quoted
            if byte != Self.backslash { text.append(byte == quote ? byte : Self.backslash) }
            text.append(byte)
        case .atFieldStart where byte == quote, .afterQuote where byte == quote:
            state = .quoted
            text.append(byte)
        case .atFieldStart, .unquoted, .afterQuote: takeUnquoted(byte, &text)
        }
    }

    private mutating func takeUnquoted(_ byte: UInt8, _ text: inout [UInt8]) {
        state = byte == UInt8(ascii: "\n") ? .atFieldStart : .unquoted
        // The first byte of a character occurs in no other place of it, so no separator begins within what is held back.
        if byte != separator[heldBack.count] { release(&text) }
        guard byte == separator[heldBack.count] else { return text.append(byte) }
        heldBack.append(byte)
        guard heldBack.count == separator.count else { return }
        text.append(separator.count == 1 ? byte : Self.substitute)
        heldBack.removeAll(keepingCapacity: true)
        state = .atFieldStart
    }

    private mutating func release(_ text: inout [UInt8]) {
        if heldBack.isEmpty { return }
        text += heldBack
        heldBack.removeAll(keepingCapacity: true)
    }
}
