internal import GraphModel
internal import ProcedureAPI

/// A pattern of Java's `DecimalFormat`, such as `#,##0.00;(#)` or `0.##E0`.
struct DecimalPattern {
    /// What stands around the digits.
    private struct Affixes {
        var prefix = ""
        var suffix = ""
    }

    static let standard = "#,##0.###"

    private var positive = Affixes()
    private var negative = Affixes()
    /// 2 for percent, 3 for per mille.
    private var scalePower = 0
    private var wholeCountMinimum = 0
    private var wholeCountMaximum = 0
    private var fractionCountMinimum = 0
    private var fractionCountMaximum = 0
    /// 0 for no groups.
    private var groupSize = 0
    /// Nil unless the notation is scientific.
    private var exponentCountMinimum: Int?

    /// Nil for a malformed pattern.
    init?(_ pattern: String) {
        var rest = pattern[...].unicodeScalars
        positive.prefix = readAffix(&rest)
        guard readDigits(&rest) else { return nil }
        positive.suffix = readAffix(&rest)
        negative = Affixes(prefix: "-" + positive.prefix, suffix: positive.suffix)
        guard let separator = rest.popFirst() else { return }
        guard separator == ";" else { return nil }
        if rest.isEmpty { return }
        // The pattern for negative numbers gives only what stands around the digits.
        negative.prefix = readAffix(&rest)
        rest = rest.drop { "#0,.E".unicodeScalars.contains($0) }
        negative.suffix = readAffix(&rest)
        guard rest.isEmpty else { return nil }
    }

    private mutating func readAffix(_ rest: inout Substring.UnicodeScalarView) -> String {
        var text = ""
        var isQuoted = false
        while let scalar = rest.first, isQuoted || !"#0,.;".unicodeScalars.contains(scalar) {
            rest.removeFirst()
            if scalar == "'" {
                if rest.first == "'" { text.unicodeScalars.append(rest.removeFirst()) } else { isQuoted.toggle() }
                continue
            }
            if !isQuoted, scalar == "%" { scalePower = 2 }
            if !isQuoted, scalar == "‰" { scalePower = 3 }
            text.unicodeScalars.append(scalar)
        }
        return text
    }

    /// Returns false when they are in a wrong order.
    private mutating func readDigits(_ rest: inout Substring.UnicodeScalarView) -> Bool {
        let whole = rest.prefix { $0 == "#" || $0 == "0" || $0 == "," }
        rest = rest[whole.endIndex...]
        if whole.drop(while: { $0 != "0" }).contains("#") || whole.last == "," { return false }
        wholeCountMinimum = whole.count { $0 == "0" }
        wholeCountMaximum = whole.count { $0 != "," }
        groupSize = whole.lastIndex(of: ",").map { whole[$0...].count - 1 } ?? 0
        if rest.first == "." {
            let fraction = rest.dropFirst().prefix { $0 == "#" || $0 == "0" }
            rest = rest[fraction.endIndex...]
            if fraction.drop(while: { $0 == "0" }).contains("0") { return false }
            fractionCountMinimum = fraction.count { $0 == "0" }
            fractionCountMaximum = fraction.count
            // Without any 0, Java takes the # next to the point for one.
            if wholeCountMinimum + fractionCountMinimum == 0 {
                if wholeCountMaximum > 0 {
                    wholeCountMinimum = 1
                } else {
                    fractionCountMinimum = min(1, fraction.count)
                }
            }
        }
        if rest.starts(with: "E0".unicodeScalars) {
            let zeros = rest.dropFirst().prefix { $0 == "0" }
            rest = rest[zeros.endIndex...]
            exponentCountMinimum = zeros.count
        }
        return true
    }

    func format(_ number: Int64, _ symbols: NumberSymbols) -> String {
        var digits = DecimalDigits(number)
        digits.shift(by: scalePower)
        return surrounded(text(digits, symbols), isNegative: number < 0)
    }

    func format(_ number: Double, _ symbols: NumberSymbols) -> String {
        if number.isNaN { return "NaN" }
        let scaled = number * (0..<scalePower).reduce(1) { factor, _ in factor * 10 }
        guard scaled.isFinite else { return surrounded("∞", isNegative: number < 0) }
        // The binary value decides how a tie is rounded, but adds no digits to the shortest form.
        let shortest = DecimalDigits(shortest: scaled)
        let isRounded = exponentCountMinimum != nil || shortest.fractionDigitCount > fractionCountMaximum
        let digits = isRounded ? DecimalDigits(exact: scaled) : shortest
        return surrounded(text(digits, symbols), isNegative: number.sign == .minus)
    }

    /// The number at the beginning of a text, as digits that `Double` can read; nil if there is none.
    func parse(_ text: String, _ symbols: NumberSymbols) -> String? {
        // The longer affixes come first: those of a negative number usually begin with the others.
        for (affixes, sign) in [(negative, "-"), (positive, "")] where text.hasPrefix(affixes.prefix) {
            var rest = text.dropFirst(affixes.prefix.count)
            let whole = rest.prefix { $0.isASCII && $0.isNumber || groupSize > 0 && String($0) == symbols.grouping }
            rest = rest[whole.endIndex...]
            var fraction = rest.prefix(0)
            if rest.hasPrefix(symbols.decimal) {
                fraction = rest.dropFirst().prefix { $0.isASCII && $0.isNumber }
                rest = rest[fraction.endIndex...]
            }
            var power = 0
            if rest.first == "E", case let digits = rest.dropFirst().prefix(while: { $0 == "-" || $0.isNumber }),
                let given = Int16(digits)
            {
                power = Int(given)
                rest = rest[digits.endIndex...]
            }
            let wholeDigits = whole.filter(\.isNumber)
            guard !(wholeDigits.isEmpty && fraction.isEmpty), rest.hasPrefix(affixes.suffix) else { continue }
            return "\(sign)0\(wholeDigits).\(fraction)0e\(power - scalePower)"
        }
        return nil
    }

    private func surrounded(_ digits: String, isNegative: Bool) -> String {
        let affixes = isNegative ? negative : positive
        return affixes.prefix + digits + affixes.suffix
    }

    private func text(_ number: DecimalDigits, _ symbols: NumberSymbols) -> String {
        var digits = number
        guard let exponentCountMinimum else {
            digits.round(toFractionDigits: fractionCountMaximum, .halfEven)
            return mantissa(digits, symbols, groupSize: groupSize)
        }
        // With optional whole digits, as in `##0.#E0`, the exponent is a multiple of their number.
        let isEngineering = wholeCountMaximum > max(1, wholeCountMinimum)
        let significantCount = max(1, wholeCountMaximum + fractionCountMaximum)
        digits.round(toFractionDigits: significantCount - digits.exponent, .halfEven)
        var power = digits.exponent - wholeCountMinimum
        if isEngineering {
            power = Int(Int64(digits.exponent - 1).flooredQuotient(Int64(wholeCountMaximum))) * wholeCountMaximum
        }
        if digits.isZero { power = 0 }
        digits.shift(by: -power)
        let exponent = (power < 0 ? "E-" : "E") + String(power.magnitude).padded(to: exponentCountMinimum, with: "0")
        return mantissa(digits, symbols, groupSize: 0) + exponent
    }

    private func mantissa(_ digits: DecimalDigits, _ symbols: NumberSymbols, groupSize: Int) -> String {
        let fraction = digits.fractionDigits(count: max(fractionCountMinimum, digits.fractionDigitCount))
        let whole = digits.wholeDigits.padded(to: max(wholeCountMinimum, fraction.isEmpty ? 1 : 0), with: "0")
        return symbols.text(whole: whole, fraction: fraction, groupSize: groupSize)
    }
}
