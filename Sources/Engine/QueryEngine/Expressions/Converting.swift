internal import GraphModel

/// Conversions between kinds of values.
enum Converting {
    static func text(_ value: Value) -> String {
        guard case .point(let point) = value else { return value.scalarText }
        // As in Neo4j, also on the earth.
        let parts = zip(["x", "y", "z"], point.coordinates).map { "\($0): \($1.javaString)" }
        return "point({\(parts.joined(separator: ", ")), crs: '\(point.system.name)'})"
    }

    /// Writes a number as Java does: 1.0E10, where Swift writes 1e+10.
    static func text(_ number: Double) -> String { number.javaString }

    static func string(_ value: Value) throws(GraphError) -> Value {
        switch value {
        case .null, .string: return value
        case .integer, .float, .boolean, .temporal, .point: return .string(text(value))
        default:
            if let text = value.uuid { return .string(text) }
            if case .list(let list) = value, let type = list.coordinateType {
                let coordinates = list.elements.map(text).joined(separator: ", ")
                return .string("vector([\(coordinates)], \(list.elements.count), \(type.name))")
            }
            throw GraphError(
                .typeError, "toString() takes a string, number, boolean, date, time or point, not \(value.kindName)")
        }
    }

    static func boolean(_ value: Value) throws(GraphError) -> Value {
        switch value {
        case .null, .boolean: return value
        case .integer(let number): return .boolean(number != 0)
        case .string(let text):
            switch trim(text.text, start: true, end: true).lowercased() {
            case "true": return .boolean(true)
            case "false": return .boolean(false)
            default: return .null
            }
        default: throw GraphError(.typeError, "toBoolean() takes a string or an integer, not \(value.kindName)")
        }
    }

    static func integer(_ value: Value) throws(GraphError) -> Value {
        switch value {
        case .null, .integer: return value
        case .float(let number): return exact(number.rounded(.towardZero)).map { .integer($0) } ?? .null
        case .string(let text):
            let trimmed = unpadded(text.text)
            if let number = Int64(trimmed) { return .integer(number) }
            return integerPart(trimmed).map { .integer($0) } ?? .null
        case .boolean(let flag): return .integer(flag ? 1 : 0)
        default: throw GraphError(.typeError, "toInteger() takes a number or a string, not \(value.kindName)")
        }
    }

    static func float(_ value: Value) throws(GraphError) -> Value {
        switch value {
        case .null, .float: return value
        case .integer(let number): return .float(Double(number))
        case .string(let text):
            let trimmed = unpadded(text.text)
            return (number(trimmed) ?? nonFinite[trimmed]).map { .float($0) } ?? .null
        default: throw GraphError(.typeError, "toFloat() takes a number or a string, not \(value.kindName)")
        }
    }

    /// As `toString()` writes them, and as Neo4j reads them.
    private static let nonFinite: [String: Double] = [
        "NaN": .nan, "+NaN": .nan, "-NaN": .nan, "Infinity": .infinity, "+Infinity": .infinity, "-Infinity": -.infinity,
    ]

    /// Reads a decimal number. `Double` would also accept hexadecimal numbers and "nan".
    private static func number(_ text: String) -> Double? {
        guard !text.isEmpty, text.utf8.allSatisfy({ "+-.0123456789eE".utf8.contains($0) }) else { return nil }
        return Double(text)
    }

    /// The digits of a decimal number before its point. A `Double` would round them.
    private static func integerPart(_ text: String) -> Int64? {
        guard let rounded = number(text), rounded.magnitude <= 0x1p63 else { return nil }
        if rounded.magnitude < 1 { return 0 }
        let parts = text.utf8.split { $0 | 0x20 == UInt8(ascii: "e") }
        let exponent = parts.count > 1 ? Int(Substring(parts[1])) ?? 0 : 0
        let mantissa = parts[0].drop { $0 == UInt8(ascii: "-") || $0 == UInt8(ascii: "+") }
        let count = mantissa.prefix { $0 != UInt8(ascii: ".") }.count + exponent
        let digits = mantissa.filter { $0 != UInt8(ascii: ".") } + repeatElement(UInt8(ascii: "0"), count: 19)
        return Int64((rounded < 0 ? "-0" : "0") + String(decoding: digits.prefix(max(count, 0)), as: UTF8.self))
    }

    static func exact(_ number: Double) -> Int64? {
        number >= -0x1p63 && number < 0x1p63 ? Int64(number) : nil
    }

    /// A number's text without any white space around it. Spreadsheets pad numbers with spaces that do not break.
    private static func unpadded(_ text: String) -> String {
        let trimmed = trim(text, start: true, end: true)
        if trimmed.utf8.allSatisfy({ $0 < 128 }) { return trimmed }
        return trim(trimmed, start: true, end: true) { $0.properties.isWhitespace }
    }

    /// Cuts off what Java takes for white space.
    static func trim(_ text: String, start: Bool, end: Bool) -> String {
        var bytes = text.utf8[...]
        if start { bytes = bytes.drop(while: isBlank) }
        if end { while let last = bytes.last, isBlank(last) { bytes.removeLast() } }
        // Characters beyond ASCII at an end may be white space too.
        let isPlain = (!start || bytes.first.map { $0 < 128 } ?? true) && (!end || bytes.last.map { $0 < 128 } ?? true)
        return isPlain ? String(Substring(bytes)) : trim(text, start: start, end: end, isSpace)
    }

    /// Whether a byte is white space of ASCII, or one of its four separators.
    @inline(__always) static func isBlank(_ byte: UInt8) -> Bool { (28...32).contains(byte) || (9...13).contains(byte) }

    private static func isSpace(_ scalar: Unicode.Scalar) -> Bool {
        switch scalar {
        case "\u{0}"..."\u{7F}": isBlank(UInt8(scalar.value))
        // NEXT LINE, and the spaces that do not break.
        case "\u{85}", "\u{A0}", "\u{2007}", "\u{202F}": false
        default: scalar.properties.isWhitespace
        }
    }

    static func trim(_ text: String, start: Bool, end: Bool, _ isUnwanted: (Unicode.Scalar) -> Bool) -> String {
        var scalars = text.unicodeScalars[...]
        if start { scalars = scalars.drop(while: isUnwanted) }
        if end { while let last = scalars.last, isUnwanted(last) { scalars.removeLast() } }
        return String(Substring(scalars))
    }
}
