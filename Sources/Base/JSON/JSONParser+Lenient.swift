internal import GraphModel

// What a lenient parser reads beyond RFC 8259: strings in single quotes, keys without quotes, comments, NaN and the
// infinities, leading zeros, control characters in strings, and a backslash before any character.
extension JSONParser {
    private static let specialNumbers: [(spelling: String, number: Double)] = [
        ("NaN", .nan), ("Infinity", .infinity), ("+Infinity", .infinity), ("-Infinity", -.infinity),
        ("+INF", .infinity), ("-INF", -.infinity),
    ]

    private var isAtQuote: Bool {
        position < bytes.count && (bytes[position] == UInt8(ascii: "\"") || bytes[position] == UInt8(ascii: "'"))
    }

    /// The string or special number at the position; nil when something else stands there.
    mutating func lenientScalar() throws(JSONError) -> Value? {
        if isAtQuote { return .string(try lenientString()) }
        for (spelling, number) in Self.specialNumbers where bytes[position...].starts(with: spelling.utf8) {
            position += spelling.utf8.count
            return .float(number)
        }
        return nil
    }

    mutating func lenientKey() throws(JSONError) -> String {
        if isAtQuote { return try lenientString() }
        let start = position
        while position < bytes.count, Self.isPartOfBareKey(bytes[position]) { position += 1 }
        guard position > start else { throw error("a key is expected, not \(found)") }
        return try text(bytes[start..<position], at: start)
    }

    private static func isPartOfBareKey(_ byte: UInt8) -> Bool {
        switch Unicode.Scalar(byte) {
        case "a"..."z", "A"..."Z", "0"..."9", "_", "$", "@", "#", "*", "+", "-", "\u{80}"...: true
        default: false
        }
    }

    private mutating func lenientString() throws(JSONError) -> String {
        let start = position
        let quote = bytes[start]
        var decoded: [UInt8] = []
        position += 1
        while position < bytes.count {
            if take(quote) { return try text(decoded[...], at: start + 1) }
            if bytes[position] == UInt8(ascii: "\\"), position + 1 < bytes.count {
                if "bfnrtu".utf8.contains(bytes[position + 1]) {
                    try escape(into: &decoded)
                    continue
                }
                position += 1
            }
            decoded.append(bytes[position])
            position += 1
        }
        throw JSONError("the string that begins here has no end", at: start, in: bytes)
    }

    /// Passes the comment at the position. Returns false when none begins there, or when it has no end.
    mutating func skipComment() -> Bool {
        let rest = bytes[position...]
        if rest.starts(with: "//".utf8) {
            position = rest.firstIndex { $0 == UInt8(ascii: "\n") || $0 == UInt8(ascii: "\r") } ?? bytes.count
            return true
        }
        guard rest.starts(with: "/*".utf8), let end = rest.dropFirst(2).firstRange(of: "*/".utf8) else { return false }
        position = end.upperBound
        return true
    }
}
