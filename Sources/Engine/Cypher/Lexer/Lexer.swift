internal import GraphModel

/// Splits a query into tokens, leaving out comments and white space.
struct Lexer {
    private let bytes: UnsafeBufferPointer<UInt8>
    /// The same bytes as an array, for error messages.
    private let source: [UInt8]
    private var index = 0
    /// The interpolated strings around this place, the innermost last. The count is of the open braces in its expression.
    private var openStrings: [(quote: UInt8, start: Int, braceCount: Int)] = []

    private init(_ bytes: UnsafeBufferPointer<UInt8>, _ source: [UInt8]) {
        self.bytes = bytes
        self.source = source
    }

    /// - Parameter willAdd: is called before each token, and throws to end the work.
    static func tokens(
        _ source: [UInt8], willAdd: () throws(GraphError) -> Void = {}
    ) throws(GraphError) -> ContiguousArray<Token> {
        // Swift does not infer the error type of a closure through the standard library's `rethrows`, so the error is
        // passed by a variable.
        var failure: GraphError?
        let tokens = source.withUnsafeBufferPointer { bytes in
            var lexer = Lexer(bytes, source)
            var tokens: ContiguousArray<Token> = []
            tokens.reserveCapacity(min(bytes.count / 3 + 8, 4096))
            do throws(GraphError) {
                repeat {
                    try willAdd()
                    tokens.append(try lexer.next())
                } while tokens[tokens.count - 1].kind != .end
            } catch {
                failure = error
            }
            return tokens
        }
        if let failure { throw failure }
        return tokens
    }

    /// The first tokens of a query. They end early with the query, and at what is no token.
    static func firstTokens(_ count: Int, of source: [UInt8]) -> [Token] {
        source.withUnsafeBufferPointer { bytes in
            var lexer = Lexer(bytes, source)
            var tokens: [Token] = []
            while tokens.count < count, let token = try? lexer.next(), token.kind != .end { tokens.append(token) }
            return tokens
        }
    }

    @inline(__always)
    private func peek(_ ahead: Int = 0) -> UInt8 { index + ahead < bytes.count ? bytes[index + ahead] : 0 }

    static func isWordStart(_ byte: UInt8) -> Bool {
        (byte >= 65 && byte <= 90) || (byte >= 97 && byte <= 122) || byte == UInt8(ascii: "_") || byte >= 0x80
    }
    static func isDigit(_ byte: UInt8) -> Bool { byte >= 48 && byte <= 57 }

    /// Whether the next byte continues a word.
    private var isAtWordPart: Bool {
        let byte = peek()
        return byte < 0x80 ? Self.isWordStart(byte) || Self.isDigit(byte) : wideSpaceByteCount == 0
    }

    /// The length of the white space character beyond ASCII that comes next; 0 for anything else.
    private var wideSpaceByteCount: Int {
        switch (peek(), peek(1), peek(2)) {
        case (0xC2, 0x85, _), (0xC2, 0xA0, _): 2
        case (0xE1, 0x9A, 0x80), (0xE2, 0x80, 0x80...0x8A), (0xE2, 0x80, 0xA8...0xA9), (0xE2, 0x80, 0xAF),
            (0xE2, 0x81, 0x9F), (0xE3, 0x80, 0x80):
            3
        default: 0
        }
    }

    private mutating func skipSpace() throws(GraphError) {
        while index < bytes.count {
            switch bytes[index] {
            case 9, 10, 11, 12, 13, 28, 29, 30, 31, 32: index += 1
            case UInt8(ascii: "/") where peek(1) == UInt8(ascii: "/"):
                while index < bytes.count, bytes[index] != 10, bytes[index] != 13 { index += 1 }
            case UInt8(ascii: "/") where peek(1) == UInt8(ascii: "*"):
                let start = index
                index += 2
                while index < bytes.count, !(bytes[index] == UInt8(ascii: "*") && peek(1) == UInt8(ascii: "/")) {
                    index += 1
                }
                guard index < bytes.count else {
                    throw .syntax("this comment is never closed with */", at: start, in: source)
                }
                index += 2
            case 0xC2... where wideSpaceByteCount > 0: index += wideSpaceByteCount
            default: return
            }
        }
    }

    private mutating func next() throws(GraphError) -> Token {
        try skipSpace()
        let start = index
        guard index < bytes.count else { return Token(kind: .end, keyword: .none, start: start, end: start) }
        let byte = bytes[index]
        if !openStrings.isEmpty, let piece = try textPiece() { return piece }
        if byte | 0x20 == UInt8(ascii: "s"), peek(1) == UInt8(ascii: "'") || peek(1) == UInt8(ascii: "\"") {
            index += 1
            openStrings.append((quote: peek(), start: index, braceCount: 0))
            return Token(kind: .interpolation, keyword: .none, start: start, end: index)
        }
        if Self.isWordStart(byte) {
            if isAtArrowDash {
                index += 3
                return Token(kind: .minus, keyword: .none, start: start, end: index)
            }
            if byte >= 0x80 { try requireLetter() }
            index += 1
            while isAtWordPart || peek() == UInt8(ascii: "$") { index += 1 }
            return Token(
                kind: .word, keyword: KeywordTable.shared.keyword(bytes, start, index), start: start, end: index)
        }
        if Self.isDigit(byte), start > 0, bytes[start - 1] == UInt8(ascii: "$") { return parameterName() }
        if Self.isDigit(byte) || (byte == UInt8(ascii: ".") && Self.isDigit(peek(1))) { return try number() }
        switch byte {
        case UInt8(ascii: "'"), UInt8(ascii: "\""):
            try skipQuoted(
                byte, hasEscapes: true, "this string is never closed with \(Character(Unicode.Scalar(byte)))")
            return Token(kind: .string, keyword: .none, start: start, end: index)
        case UInt8(ascii: "`"):
            try skipQuoted(byte, hasEscapes: false, "this name is never closed with `")
            guard index - start > 2 else { throw .syntax("a name cannot be empty", at: start, in: source) }
            return Token(kind: .quotedName, keyword: .none, start: start, end: index)
        default: break
        }
        guard let (kind, length) = symbol(byte, peek(1)) else {
            throw .syntax("unexpected character \"\(Character(Unicode.Scalar(byte)))\"", at: start, in: source)
        }
        index += length
        return Token(kind: kind, keyword: .none, start: start, end: index)
    }

    /// The name of a parameter may begin with a digit.
    private mutating func parameterName() -> Token {
        let start = index
        while isAtWordPart { index += 1 }
        let isNumber = bytes[start..<index].allSatisfy(Self.isDigit)
        return Token(kind: isNumber ? .integer : .word, keyword: .none, start: start, end: index)
    }

    /// Reads the next text of the innermost interpolated string; nil within one of its expressions.
    private mutating func textPiece() throws(GraphError) -> Token? {
        let innermost = openStrings.count - 1
        let (quote, opening, braceCount) = openStrings[innermost]
        guard index == opening || peek() == UInt8(ascii: "}") && braceCount == 0 else {
            if peek() == UInt8(ascii: "{") { openStrings[innermost].braceCount += 1 }
            if peek() == UInt8(ascii: "}") { openStrings[innermost].braceCount -= 1 }
            return nil
        }
        let start = index
        index += 1
        while index < bytes.count, peek() != quote, peek() != UInt8(ascii: "{") {
            index += peek() == UInt8(ascii: "\\") ? 2 : 1
        }
        guard index < bytes.count else {
            throw .syntax(
                "this string is never closed with \(Character(Unicode.Scalar(quote)))", at: opening, in: source)
        }
        let isLast = peek() == quote
        if isLast { openStrings.removeLast() }
        index += 1
        return Token(kind: isLast ? .lastTextPiece : .textPiece, keyword: .none, start: start, end: index)
    }

    /// Throws when a character beyond ASCII is no letter, such as a long dash. Names must begin with a letter.
    private func requireLetter() throws(GraphError) {
        let end = min(index + 4, bytes.count)
        guard let scalar = String(decoding: bytes[index..<end], as: UTF8.self).unicodeScalars.first,
            !scalar.properties.isAlphabetic, scalar.properties.generalCategory != .letterNumber,
            !scalar.properties.isIDStart
        else { return }
        throw .syntax("unexpected character \"\(Character(scalar))\"", at: index, in: source)
    }

    @inline(__always)
    private func symbol(_ first: UInt8, _ second: UInt8) -> (Token.Kind, Int)? {
        switch first {
        case UInt8(ascii: "("): return (.openParenthesis, 1)
        case UInt8(ascii: ")"): return (.closeParenthesis, 1)
        case UInt8(ascii: "["): return (.openBracket, 1)
        case UInt8(ascii: "]"): return (.closeBracket, 1)
        case UInt8(ascii: "{"): return (.openBrace, 1)
        case UInt8(ascii: "}"): return (.closeBrace, 1)
        case UInt8(ascii: ","): return (.comma, 1)
        case UInt8(ascii: "."): return second == first ? (.twoDots, 2) : (.dot, 1)
        case UInt8(ascii: ":"): return (.colon, 1)
        case UInt8(ascii: ";"): return (.semicolon, 1)
        case UInt8(ascii: "|"): return second == first ? (.twoBars, 2) : (.bar, 1)
        case UInt8(ascii: "&"): return (.ampersand, 1)
        case UInt8(ascii: "="): return second == UInt8(ascii: "~") ? (.matches, 2) : (.equal, 1)
        case UInt8(ascii: "<"):
            if second == UInt8(ascii: "=") { return (.lessOrEqual, 2) }
            return second == UInt8(ascii: ">") ? (.notEqual, 2) : (.less, 1)
        case UInt8(ascii: ">"): return second == UInt8(ascii: "=") ? (.greaterOrEqual, 2) : (.greater, 1)
        case UInt8(ascii: "+"): return second == UInt8(ascii: "=") ? (.plusEqual, 2) : (.plus, 1)
        case UInt8(ascii: "-"): return (.minus, 1)
        case UInt8(ascii: "*"): return (.star, 1)
        case UInt8(ascii: "/"): return (.slash, 1)
        case UInt8(ascii: "%"): return (.percent, 1)
        case UInt8(ascii: "^"): return (.caret, 1)
        case UInt8(ascii: "?"): return (.question, 1)
        case UInt8(ascii: "!"): return (.exclamation, 1)
        case UInt8(ascii: "$"): return (.dollar, 1)
        default: return nil
        }
    }

    /// Reads a number in decimal, hexadecimal (`0x`) or octal (`0o`) form.
    private mutating func number() throws(GraphError) -> Token {
        let start = index
        var kind = Token.Kind.integer
        if bytes[index] == UInt8(ascii: "0"), peek(1) | 0x20 == UInt8(ascii: "x") || peek(1) == UInt8(ascii: "o") {
            index += 2
            while isAtWordPart { index += 1 }
            return Token(kind: .integer, keyword: .none, start: start, end: index)
        }
        skipDigits()
        if peek() == UInt8(ascii: "."), Self.isDigit(peek(1)) {
            kind = .float
            index += 1
            skipDigits()
        }
        if peek() | 0x20 == UInt8(ascii: "e") {
            let sign = peek(1) == UInt8(ascii: "-") || peek(1) == UInt8(ascii: "+") ? 1 : 0
            if Self.isDigit(peek(1 + sign)) {
                kind = .float
                index += 1 + sign
                skipDigits()
            }
        }
        if kind == .float, peek() | 0x20 == UInt8(ascii: "f") || peek() | 0x20 == UInt8(ascii: "d") { index += 1 }
        if isAtWordPart {
            while isAtWordPart { index += 1 }
            let text = String(decoding: bytes[start..<index], as: UTF8.self)
            throw .syntax(
                "\(text) is no number; a name that begins with a digit is written in back-quotes", at: start, in: source
            )
        }
        return Token(kind: kind, keyword: .none, start: start, end: index)
    }

    /// An underscore may stand before a digit.
    private mutating func skipDigits() {
        while Self.isDigit(peek()) || peek() == UInt8(ascii: "_") && Self.isDigit(peek(1)) { index += 1 }
    }

    /// Whether one of U+2010 to U+2015 is part of an arrow here. Word processors put them in place of hyphens.
    private var isAtArrowDash: Bool {
        peek() == 0xE2 && peek(1) == 0x80 && (0x90...0x95).contains(peek(2))
            && (peek(3) == 0xE2 || "[(>-".utf8.contains(peek(3)))
    }

    private mutating func skipQuoted(_ quote: UInt8, hasEscapes: Bool, _ unclosed: String) throws(GraphError) {
        let start = index
        index += 1
        while index < bytes.count {
            let byte = bytes[index]
            index += 1
            if byte == quote {
                if hasEscapes || peek() != quote { return }
                index += 1
            } else if hasEscapes, byte == UInt8(ascii: "\\") {
                index += 1
            }
        }
        throw .syntax(unclosed, at: start, in: source)
    }
}
