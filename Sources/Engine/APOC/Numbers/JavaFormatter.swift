internal import GraphModel
internal import ProcedureAPI

/// Java's `String.format`, without the conversions for dates, hash codes and hexadecimal floats.
struct JavaFormatter {
    /// `%[position$][flags][width][.precision]conversion`
    private struct Specifier {
        /// From 1.
        var position: Int?
        var flags: Set<Unicode.Scalar> = []
        var width = 0
        var precision: Int?
        var conversion: Unicode.Scalar = " "

        /// Reads from behind the `%`. Nil when a number is too large.
        init?(_ rest: inout Substring.UnicodeScalarView) {
            let digits = rest.prefix(while: \.isDigit)
            if !digits.isEmpty, rest[digits.endIndex...].first == "$" {
                guard let number = Self.number(&rest) else { return nil }
                position = number
                rest.removeFirst()
            }
            while let flag = rest.first, "-#+ 0,(<".unicodeScalars.contains(flag) {
                flags.insert(rest.removeFirst())
            }
            guard let width = Self.number(&rest) else { return nil }
            self.width = width
            if rest.first == "." {
                rest.removeFirst()
                guard let number = Self.number(&rest) else { return nil }
                precision = number
            }
            conversion = rest.popFirst() ?? " "
        }

        /// 0 when there are no digits.
        private static func number(_ rest: inout Substring.UnicodeScalarView) -> Int? {
            let digits = rest.prefix(while: \.isDigit)
            rest = rest[digits.endIndex...]
            return digits.isEmpty ? 0 : UInt16(String(digits)).map(Int.init)
        }
    }

    private static let defaultPrecision = 6

    private let arguments: Arguments
    private let context: any ProcedureContext
    private let symbols: NumberSymbols

    /// - Parameter arguments: of the call that errors name.
    init(_ arguments: Arguments, _ context: any ProcedureContext, symbols: NumberSymbols = .english) {
        self.arguments = arguments
        self.context = context
        self.symbols = symbols
    }

    func format(_ template: String, _ values: [Value]) throws(GraphError) -> String {
        var rest = template[...].unicodeScalars
        var result = ""
        var nextIndex = 0
        var index = -1
        while let scalar = rest.popFirst() {
            guard scalar == "%" else {
                try context.step(1)
                result.unicodeScalars.append(scalar)
                continue
            }
            let start = rest
            var mismatch: GraphError {
                let written = String(start[..<rest.startIndex].prefix(20))
                return arguments.invalid("%\(written) is unknown, or has no value of its type")
            }
            guard let specifier = Specifier(&rest) else { throw mismatch }
            var text = specifier.conversion == "n" ? "\n" : "%"
            if specifier.conversion != "n", specifier.conversion != "%" {
                if let position = specifier.position {
                    index = position - 1
                } else if !specifier.flags.contains("<") {
                    index = nextIndex
                    nextIndex += 1
                }
                guard values.indices.contains(index), let converted = self.text(values[index], specifier) else {
                    throw mismatch
                }
                text = ("A"..."Z").contains(specifier.conversion) ? converted.uppercased() : converted
            }
            result += text.padded(to: specifier.width, with: " ", atEnd: specifier.flags.contains("-"))
            try context.step(text.utf8.count)
            try context.requireRoom(forValueOf: result.utf8.count)
        }
        return result
    }

    /// Nil when the conversion does not take the value.
    private func text(_ value: Value, _ specifier: Specifier) -> String? {
        func cut(_ text: String) -> String { String(scalars: text.unicodeScalars.prefix(specifier.precision ?? .max)) }
        switch (specifier.conversion, value) {
        case ("b", .boolean), ("B", .boolean), ("s", _), ("S", _): return cut(value.javaText)
        case ("b", _), ("B", _): return cut(value.isNull ? "false" : "true")
        case (_, .null): return "doxXeEfgG".unicodeScalars.contains(specifier.conversion) ? cut("null") : nil
        case ("d", .integer(let number)):
            let digits = symbols.text(whole: String(number.magnitude), fraction: "", groupSize: groupSize(specifier))
            return signed(digits, isNegative: number < 0, specifier)
        case ("x", .integer(let number)), ("X", .integer(let number)):
            return unsigned(number, radix: 16, prefix: "0x", specifier)
        case ("o", .integer(let number)): return unsigned(number, radix: 8, prefix: "0", specifier)
        case (_, .float(let number)) where "eEfgG".unicodeScalars.contains(specifier.conversion):
            if number.isNaN { return "NaN" }
            if number.isInfinite { return number < 0 ? "-Infinity" : "Infinity" }
            return signed(magnitude(of: number, specifier), isNegative: number.sign == .minus, specifier)
        default: return nil
        }
    }

    private func groupSize(_ specifier: Specifier) -> Int { specifier.flags.contains(",") ? 3 : 0 }

    /// Java rounds the shortest decimal form half up, where C rounds the binary value.
    private func magnitude(of number: Double, _ specifier: Specifier) -> String {
        var digits = DecimalDigits(shortest: number)
        let precision = specifier.precision ?? Self.defaultPrecision
        switch specifier.conversion {
        case "f": return fixed(digits, precision, groupSize: groupSize(specifier))
        case "e", "E": return scientific(digits, precision)
        default:
            let significantCount = max(1, precision)
            digits.round(toFractionDigits: significantCount - digits.exponent, .halfUp)
            let power = digits.isZero ? 0 : digits.exponent - 1
            guard (-4..<significantCount).contains(power) else { return scientific(digits, significantCount - 1) }
            return fixed(digits, significantCount - 1 - power, groupSize: groupSize(specifier))
        }
    }

    private func fixed(_ number: DecimalDigits, _ precision: Int, groupSize: Int) -> String {
        var digits = number
        digits.round(toFractionDigits: precision, .halfUp)
        let whole = digits.wholeDigits.padded(to: 1, with: "0")
        return symbols.text(whole: whole, fraction: digits.fractionDigits(count: precision), groupSize: groupSize)
    }

    private func scientific(_ number: DecimalDigits, _ precision: Int) -> String {
        var digits = number
        digits.round(toFractionDigits: precision + 1 - digits.exponent, .halfUp)
        let power = digits.isZero ? 0 : digits.exponent - 1
        digits.shift(by: -power)
        let exponent = (power < 0 ? "e-" : "e+") + String(power.magnitude).padded(to: 2, with: "0")
        return fixed(digits, precision, groupSize: 0) + exponent
    }

    private func signed(_ digits: String, isNegative: Bool, _ specifier: Specifier) -> String {
        let flags = specifier.flags
        let hasParentheses = isNegative && flags.contains("(")
        let plus = flags.contains("+") ? "+" : flags.contains(" ") ? " " : ""
        let sign = hasParentheses ? "(" : isNegative ? "-" : plus
        return zeroPadded(sign, digits + (hasParentheses ? ")" : ""), specifier)
    }

    private func unsigned(_ number: Int64, radix: Int, prefix: String, _ specifier: Specifier) -> String {
        zeroPadded(
            specifier.flags.contains("#") ? prefix : "", String(UInt64(bitPattern: number), radix: radix), specifier)
    }

    private func zeroPadded(_ prefix: String, _ digits: String, _ specifier: Specifier) -> String {
        prefix + digits.padded(to: specifier.flags.contains("0") ? specifier.width - prefix.count : 0, with: "0")
    }
}
