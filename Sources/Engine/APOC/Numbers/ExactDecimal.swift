internal import ProcedureAPI

/// A decimal number of any length, with the arithmetic of Java's `BigDecimal`: it keeps trailing zeros, so 1.50 + 1 is 2.50.
///
/// The algorithms are those of pencil and paper. Their time is quadratic, so a number has at most ``digitCountMaximum`` digits.
struct ExactDecimal {
    /// The least significant first, without leading zeros. Zero has none.
    private typealias Digits = [Int8]

    /// The most digits of an operand, written without an exponent.
    static let digitCountMaximum = 1000

    private var isNegative: Bool
    private var digits: Digits
    /// The number is `digits` divided by ten to this power.
    private var scale: Int

    var isZero: Bool { digits.isEmpty }

    /// Reads `-12.50` or `1e3`; nil for other texts, and for too long a number.
    init?(_ text: String) {
        let parts = text.lowercased().split(separator: "e", omittingEmptySubsequences: false)
        guard parts.count <= 2, let power = parts.count == 2 ? Int16(parts[1]) : 0 else { return nil }
        let hasSign = parts[0].first == "-" || parts[0].first == "+"
        let pieces = parts[0].dropFirst(hasSign ? 1 : 0).split(separator: ".", omittingEmptySubsequences: false)
        let written = Array(pieces.joined().utf8)
        guard pieces.count <= 2, !written.isEmpty, written.allSatisfy({ Unicode.Scalar($0).isDigit }) else {
            return nil
        }
        guard written.count + Int(power.magnitude) <= Self.digitCountMaximum else { return nil }
        let fractionCount = pieces.count == 2 ? pieces[1].utf8.count : 0
        self.init(
            parts[0].first == "-", written.reversed().map { Int8($0 - UInt8(ascii: "0")) },
            scale: fractionCount - Int(power))
    }

    private init(_ isNegative: Bool, _ digits: Digits, scale: Int) {
        self.digits = Self.trimmed(digits)
        self.isNegative = isNegative && !self.digits.isEmpty
        self.scale = scale
    }

    /// Without an exponent.
    var text: String {
        let padded = scale < 0 ? Self.shifted(digits, by: -scale) : digits
        let all = padded.reversed().map { String($0) }.joined().padded(to: max(scale, 0) + 1, with: "0")
        let fraction = scale > 0 ? "." + all.suffix(scale) : ""
        return (isNegative ? "-" : "") + String(all.dropLast(max(scale, 0))) + fraction
    }

    /// nil if that is too large.
    var wholePart: Int64? { Int64(text.prefix { $0 != "." }) }

    var negated: ExactDecimal { ExactDecimal(!isNegative, digits, scale: scale) }

    func adding(_ other: ExactDecimal) -> ExactDecimal {
        let scale = max(scale, other.scale)
        let own = Self.shifted(digits, by: scale - self.scale)
        let others = Self.shifted(other.digits, by: scale - other.scale)
        if isNegative == other.isNegative {
            return ExactDecimal(isNegative, Self.sum(own, others, factor: 1), scale: scale)
        }
        return Self.isLess(own, others)
            ? ExactDecimal(other.isNegative, Self.sum(others, own, factor: -1), scale: scale)
            : ExactDecimal(isNegative, Self.sum(own, others, factor: -1), scale: scale)
    }

    func multiplied(by other: ExactDecimal) -> ExactDecimal {
        var product: Digits = []
        for digit in other.digits.reversed() {
            product = Self.sum(Self.shifted(product, by: 1), digits, factor: Int(digit))
        }
        return ExactDecimal(isNegative != other.isNegative, product, scale: scale + other.scale)
    }

    /// The quotient by a number that is not zero. nil if it would have to be rounded, and that is not allowed.
    ///
    /// - Parameter precision: the number of significant digits; 0 for the exact quotient.
    func divided(by other: ExactDecimal, precision: Int, _ rounding: RoundingMode?) -> ExactDecimal? {
        // A quotient that ends has at most as many further digits as the divisor has factors 2 or 5: fewer than four a digit.
        let extraCount = precision == 0 ? 4 * other.digits.count : precision + other.digits.count + 1
        var quotient: Digits = []
        var remainder: Digits = []
        for digit in Self.shifted(digits, by: extraCount).reversed() {
            remainder = Self.trimmed([digit] + remainder)
            quotient.append(0)
            while !Self.isLess(remainder, other.digits) {
                remainder = Self.sum(remainder, other.digits, factor: -1)
                quotient[quotient.count - 1] += 1
            }
        }
        let preferredScale = scale - other.scale
        // A last digit that is not zero stands for the remainder, so that rounding sees it.
        let stickyDigit: Int8 = remainder.isEmpty ? 0 : 1
        var result = ExactDecimal(
            isNegative != other.isNegative, [stickyDigit] + quotient.reversed(), scale: preferredScale + extraCount + 1)
        if precision == 0, !remainder.isEmpty { return nil }
        while remainder.isEmpty, result.scale > preferredScale, result.digits.first ?? 0 == 0 {
            result = ExactDecimal(result.isNegative, Array(result.digits.dropFirst()), scale: result.scale - 1)
        }
        return result.rounded(to: precision, rounding)
    }

    /// nil if digits would be lost and there is no mode of rounding.
    ///
    /// - Parameter precision: the number of significant digits; 0 for all.
    func rounded(to precision: Int, _ rounding: RoundingMode?) -> ExactDecimal? {
        guard precision > 0, digits.count > precision else { return self }
        let dropped = Self.trimmed(digits.dropLast(precision))
        let droppedCount = digits.count - precision
        let kept = Array(digits.suffix(precision))
        var isAwayFromZero = false
        if !dropped.isEmpty {
            guard let rounding else { return nil }
            let half = Self.shifted([5], by: droppedCount - 1)
            let remainder: RoundingMode.Remainder =
                dropped == half ? .half : Self.isLess(dropped, half) ? .belowHalf : .aboveHalf
            isAwayFromZero = rounding.roundsAway(
                remainder, isNegative: isNegative, isLastKeptOdd: !kept[0].isMultiple(of: 2))
        }
        let result = ExactDecimal(
            isNegative, Self.sum(kept, [1], factor: isAwayFromZero ? 1 : 0), scale: scale - droppedCount)
        // 999 may have become 1000, which has a digit too many.
        return result.rounded(to: precision, rounding)
    }

    // MARK: Digits

    private static func trimmed(_ digits: Digits) -> Digits {
        Array(digits.prefix((digits.lastIndex { $0 != 0 } ?? -1) + 1))
    }

    private static func shifted(_ digits: Digits, by count: Int) -> Digits {
        digits.isEmpty ? [] : Digits(repeating: 0, count: count) + digits
    }

    private static func isLess(_ a: Digits, _ b: Digits) -> Bool {
        a.count != b.count ? a.count < b.count : a.reversed().lexicographicallyPrecedes(b.reversed())
    }

    /// `a + factor * b`, which must not be negative. The factor is from -1 to 9.
    private static func sum(_ a: Digits, _ b: Digits, factor: Int) -> Digits {
        var result: Digits = []
        var carry = 0
        for index in 0...max(a.count, b.count) {
            let column = carry + (index < a.count ? Int(a[index]) : 0) + factor * (index < b.count ? Int(b[index]) : 0)
            let digit = (column + 10) % 10
            result.append(Int8(digit))
            carry = (column - digit) / 10
        }
        return trimmed(result)
    }
}
