internal import GraphModel

/// Reads the content of tokens: the text of names and strings, and the value of numbers.
enum Literals {
    /// A name without its back-quotes.
    static func name(_ token: Token, _ source: [UInt8]) -> String {
        guard token.kind == .quotedName else { return String(decoding: source[token.start..<token.end], as: UTF8.self) }
        var content: [UInt8] = []
        var index = token.start + 1
        while index < token.end - 1 {
            content.append(source[index])
            // Two back-quotes stand for a single one.
            index += source[index] == UInt8(ascii: "`") ? 2 : 1
        }
        return String(decoding: content, as: UTF8.self)
    }

    /// A 64-bit integer. Throws when it does not fit. The minus sign before it belongs to the expression; `isNegated`
    /// says that there is one, so that the smallest integer can be read.
    static func integer(_ token: Token, _ source: [UInt8], isNegated: Bool) throws(GraphError) -> Int64 {
        let text = String(decoding: source[token.start..<token.end], as: UTF8.self)
        var digits = Substring(text)
        var radix = 10
        if text.hasPrefix("0x") || text.hasPrefix("0X") {
            (digits, radix) = (text.dropFirst(2), 16)
        } else if text.hasPrefix("0o") {
            (digits, radix) = (text.dropFirst(2), 8)
        }
        // Neo4j reads a leading 0 as octal, and takes no underscores there.
        if digits.utf8.contains(UInt8(ascii: "_")), radix != 10 || digits.first != "0", digits.last != "_",
            !digits.contains("__")
        {
            digits.removeAll { $0 == "_" }
        }
        if let value = Int64((isNegated ? "-" : "") + digits, radix: radix) { return value }
        let isNumber = !digits.isEmpty && digits.allSatisfy { $0.hexDigitValue.map { $0 < radix } ?? false }
        throw .syntax(
            isNumber ? "\(text) does not fit a 64-bit integer" : "\(text) is no number of base \(radix)",
            at: token.start, in: source)
    }

    static func float(_ token: Token, _ source: [UInt8]) throws(GraphError) -> Double {
        let text = String(decoding: source[token.start..<token.end], as: UTF8.self)
        let digits = String(decoding: text.utf8.filter { !"_fFdD".utf8.contains($0) }, as: UTF8.self)
        guard let value = Double(digits.hasPrefix(".") ? "0" + digits : digits), value.isFinite else {
            throw .syntax("\(text) does not fit a 64-bit float", at: token.start, in: source)
        }
        return value
    }

    enum Escapes {
        case usual
        /// A backslash that begins no escape is an error.
        case ofCypher18
        /// `\/`, `` \` `` and `\U` are none.
        case ofNeo4j
    }

    /// The text of a string with its escapes resolved. A backslash that begins none stays, as in `\d+` or `C:\Users`.
    static func string(_ token: Token, _ source: [UInt8], _ escapes: Escapes = .usual) throws(GraphError) -> String {
        let inner = source[(token.start + 1)..<(token.end - 1)]
        guard inner.contains(UInt8(ascii: "\\")) else { return String(decoding: inner, as: UTF8.self) }
        var content: [UInt8] = []
        content.reserveCapacity(inner.count)
        var index = inner.startIndex
        while index < inner.endIndex {
            let byte = source[index]
            index += 1
            guard byte == UInt8(ascii: "\\") else {
                content.append(byte)
                continue
            }
            let escape = source[index]
            index += 1
            switch escape {
            case _ where escapes == .ofNeo4j && "/`U".utf8.contains(escape): content += [byte, escape]
            case UInt8(ascii: "n"): content.append(10)
            case UInt8(ascii: "t"): content.append(9)
            case UInt8(ascii: "r"): content.append(13)
            case UInt8(ascii: "b"): content.append(8)
            case UInt8(ascii: "f"): content.append(12)
            case UInt8(ascii: "\\"), UInt8(ascii: "'"), UInt8(ascii: "\""), UInt8(ascii: "/"), UInt8(ascii: "`"):
                content.append(escape)
            case UInt8(ascii: "u"),
                UInt8(ascii: "U")
            where inner[index...].prefix(longEscapeDigitCount).count(where: isHexDigit) == longEscapeDigitCount:
                content.append(contentsOf: try unicode(escape, &index, inner.endIndex, source))
            case UInt8(ascii: "{") where token.kind != .string, UInt8(ascii: "}") where token.kind != .string:
                content.append(escape)
            case _ where escapes == .ofCypher18:
                let message = "unknown escape \\\(Character(Unicode.Scalar(escape))) in a string: \\\\ is one backslash"
                throw .syntax(message, at: index - 2, in: source)
            default: content += [byte, escape]
            }
        }
        return String(decoding: content, as: UTF8.self)
    }

    private static let longEscapeDigitCount: Int = 8

    private static func isHexDigit(_ byte: UInt8) -> Bool { Character(Unicode.Scalar(byte)).isHexDigit }

    private static func unicode(
        _ kind: UInt8, _ index: inout Int, _ end: Int, _ source: [UInt8]
    ) throws(GraphError) -> [UInt8] {
        func hex(_ count: Int) throws(GraphError) -> UInt32 {
            guard index + count <= end,
                source[index..<index + count].allSatisfy(isHexDigit),
                let value = UInt32(String(decoding: source[index..<index + count], as: UTF8.self), radix: 16)
            else {
                throw .syntax(
                    "a \\\(kind == 85 ? "U" : "u") escape needs \(count) hexadecimal digits", at: index, in: source)
            }
            index += count
            return value
        }
        var code = try hex(kind == UInt8(ascii: "U") ? longEscapeDigitCount : 4)
        if (0xD800..<0xDC00).contains(code), index + 1 < end, source[index] == UInt8(ascii: "\\"),
            source[index + 1] == UInt8(ascii: "u")
        {
            index += 2
            let low = try hex(4)
            guard (0xDC00..<0xE000).contains(low) else {
                throw .syntax(
                    "\\u\(String(code, radix: 16)) needs the second half of a surrogate pair after it", at: index - 6,
                    in: source
                )
            }
            code = 0x10000 + ((code - 0xD800) << 10) + (low - 0xDC00)
        }
        guard let scalar = Unicode.Scalar(code) else {
            throw .syntax("\\u\(String(code, radix: 16)) is no character", at: index, in: source)
        }
        return Array(String(Character(scalar)).utf8)
    }
}
