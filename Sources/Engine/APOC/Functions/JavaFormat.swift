internal import Glibc
internal import GraphModel
internal import ProcedureAPI

extension Value {
    /// As Java's `toString` writes it.
    var javaText: String {
        switch self {
        case .null: "null"
        case .list(let list): "[\(list.elements.map(\.javaText).joined(separator: ", "))]"
        case .map(let map): "{\(map.entries.map { "\($0)=\($1.javaText)" }.joined(separator: ", "))}"
        case .node(let id): "Node[\(id.rawValue)]"
        case .relationship(let id): "Relationship[\(id.rawValue)]"
        case .temporal(let temporal): temporal.description
        default: scalarText
        }
    }
}

extension String {
    func padded(to width: Int, with filler: Character, atEnd: Bool = false) -> String {
        let padding = String(repeating: filler, count: Swift.max(width, utf16.count) - utf16.count)
        return atEnd ? self + padding : padding + self
    }
}

extension Arguments {
    /// Java's `String.format` of an argument and the list behind it: `%s`, `%b`, `%d`, `%x`, `%f` and `%n`, with width and precision.
    func formatted(_ index: Int) throws(GraphError) -> String {
        var (rest, values, result) = (try string(index)[...], try list(index + 1)[...], "")
        while let character = rest.popFirst() {
            guard character == "%" else {
                result.append(character)
                continue
            }
            let options = rest.prefix { "-.0123456789".contains($0) }
            rest.removeFirst(options.count)
            let numbers = options.drop { $0 == "-" }.split(separator: ".", omittingEmptySubsequences: false).map {
                UInt8($0).map(Int.init)
            }
            let conversion = rest.popFirst() ?? " "
            guard let value = "%n".contains(conversion) ? .null : values.popFirst(),
                let text = Self.text(value, conversion, precision: numbers.count > 1 ? numbers[1] : nil)
            else {
                throw invalid("%\(options)\(conversion) is unknown, or has no value of its type")
            }
            let (width, sign) = (numbers[0] ?? 0, text.prefix { $0 == "-" })
            result +=
                options.first == "0"
                ? sign + String(text.dropFirst(sign.count)).padded(to: width - sign.count, with: "0")
                : text.padded(to: width, with: " ", atEnd: options.first == "-")
        }
        return result
    }

    private static func text(_ value: Value, _ conversion: Character, precision: Int?) -> String? {
        switch (conversion, value) {
        case ("%", _): return "%"
        case ("n", _): return "\n"
        case ("s", _), ("b", .boolean), ("d", .integer), ("d", .null):
            return String(value.javaText.prefix(precision ?? .max))
        case ("x", .integer(let number)): return String(UInt64(bitPattern: number), radix: 16)
        case ("f", .float(let number)):
            // Room for the 309 digits of the largest number and 255 places.
            var buffer = [CChar](repeating: 0, count: 600)
            let count = withVaList([Int32(precision ?? 6), number]) { vsnprintf(&buffer, 600, "%.*f", $0) }
            return String(decoding: buffer.prefix(Int(max(0, count))).map(UInt8.init(bitPattern:)), as: UTF8.self)
        default: return nil
        }
    }
}
