package import GraphModel
internal import BoltClient

// The manual's shell takes JSON without its quotes and outer brackets.
extension StringProtocol {
    var trimmed: String {
        let rest = drop(while: \.isWhitespace)
        return rest.lastIndex { !$0.isWhitespace }.map { String(rest[...$0]) } ?? ""
    }
}

extension String {
    /// Splits outside of quotes and brackets; there is at least one part. A quote within a word is an apostrophe.
    func parts(between separator: String) -> [String] {
        var parts = [""]
        var rest = unicodeScalars[...]
        var depth = 0
        var quote: Unicode.Scalar?
        while let scalar = rest.first {
            if quote == nil, depth == 0, rest.starts(with: separator.unicodeScalars) {
                parts.append("")
                rest = rest.dropFirst(separator.unicodeScalars.count)
                continue
            }
            switch scalar {
            case quote: quote = nil
            case _ where quote != nil: break
            case "'", "\"": if parts.last?.last?.isLetter != true { quote = scalar }
            case "[", "{": depth += 1
            case "]", "}": depth = Swift.max(0, depth - 1)
            default: break
            }
            let count = scalar == "\\" ? 2 : 1
            parts[parts.count - 1].unicodeScalars += rest.prefix(count)
            rest = rest.dropFirst(count)
        }
        return parts
    }

    private func within(_ open: Unicode.Scalar, _ close: Unicode.Scalar) -> String? {
        let rest = unicodeScalars.dropFirst()
        return unicodeScalars.first == open && rest.last == close ? String(scalars: rest.dropLast()) : nil
    }

    /// Without quotes around it. Within them a backslash protects only the quote, so regular expressions stay as they are.
    var unquoted: String {
        for quote: Unicode.Scalar in ["\"", "'"] {
            guard let content = within(quote, quote) else { continue }
            return String(scalars: Array(content.unicodeScalars).replacing(["\\", quote], with: [quote]))
        }
        return self
    }

    /// The elements of `[a, b]`.
    var listed: [String] { (within("[", "]") ?? self).parts(between: ",").map(\.trimmed).filter { !$0.isEmpty } }

    /// The entries of `{a: b, c}`. Values keep their quotes.
    var pairs: [(key: String, text: String?)] {
        (within("{", "}") ?? self).parts(between: ",").filter { !$0.trimmed.isEmpty }.map { entry in
            let parts = entry.parts(between: ":")
            return (parts[0].trimmed.unquoted, parts.count > 1 ? parts.dropFirst().joined(separator: ":").trimmed : nil)
        }
    }

    /// The properties that a map names.
    package func properties() throws -> Value {
        var fields: [String: Value] = [:]
        for (key, text) in pairs {
            guard let text else {
                throw ClientError("\(key) has no value; write properties as {'name': 'Ada', 'age': 36}")
            }
            fields[key] = text.hasPrefix("[") ? .list(text.listed.map(\.scalar)) : text.scalar
        }
        return Value(fields: fields)
    }

    private var scalar: Value {
        if let number = Int64(self) { return .integer(number) }
        if let number = Double(self), number.isFinite { return .float(number) }
        if let flag = Bool(self) { return .boolean(flag) }
        return self == "null" ? .null : .string(unquoted)
    }

    /// The value of a type with Java's name, such as `int` or `double[]`.
    package func value(ofType type: String) throws -> Value {
        if type.hasSuffix("[]") {
            let elements = try listed.map { try $0.unquoted.value(ofType: String(type.dropLast(2))) }
            guard type.lowercased() == "byte[]" else { return .list(elements) }
            return .bytes(BytesValue(elements.map { UInt8(truncatingIfNeeded: $0.integer) }))
        }
        let value: Value? =
            switch type.lowercased() {
            case "string": .string(self)
            case "char", "character": utf16.count == 1 ? .string(self) : nil
            case "boolean": Bool(lowercased()).map(Value.boolean)
            case "byte": Int8(self).map { .integer(Int64($0)) }
            case "short": Int16(self).map { .integer(Int64($0)) }
            case "int", "integer": Int32(self).map { .integer(Int64($0)) }
            case "long": Int64(self).map(Value.integer)
            case "float", "double": Double(self).map(Value.float)
            default:
                throw ClientError("\(type) is none of String, char, boolean, byte, short, int, long, float, double")
            }
        guard let value else { throw ClientError("\(self) is no value of the type \(type)") }
        return value
    }

    /// The one case that begins with this text, in upper or lower case.
    func choice<Choice: CaseIterable>() throws -> Choice {
        let fitting = Choice.allCases.filter { "\($0)".hasPrefix(lowercased()) }
        if fitting.count == 1 { return fitting[0] }
        throw ClientError(
            "\(self) must be the beginning of one of \(Choice.allCases.map { "\($0)" }.joined(separator: ", "))")
    }

    func number() throws -> Int64 {
        guard let number = Int64(self), number >= 0 else { throw ClientError("\(self) must be a whole number from 0") }
        return number
    }
}
