internal import Glibc
internal import GraphModel
internal import ProcedureAPI

/// The magnitude of a finite number in decimal: `0.d₁d₂… × 10^exponent`.
struct DecimalDigits {
    /// From 0 to 9. Neither the first nor the last one is 0, so zero has none.
    private var digits: [UInt8]
    /// How many digits stand before the point. Negative when zeros follow the point.
    private(set) var exponent: Int

    /// Reads `123`, `1.5` and `1.5e-07`.
    private init(_ text: String) {
        let parts = text.parts(separatedBy: "e")
        let mantissa = parts[0].utf8
        let all = mantissa.filter { $0 != UInt8(ascii: ".") }.map { $0 - UInt8(ascii: "0") }
        let wholeCount = mantissa.prefix { $0 != UInt8(ascii: ".") }.count
        digits = Array(all.drop { $0 == 0 })
        exponent = wholeCount - (all.count - digits.count) + (parts.dropFirst().first.flatMap { Int($0) } ?? 0)
        normalize()
    }

    init(_ number: Int64) { self.init(String(number.magnitude)) }

    /// The fewest digits that tell the number from its neighbours: 2.675, although the float is a little less.
    init(shortest number: Double) { self.init(number.magnitude.description) }

    /// Every digit of the binary value.
    init(exact number: Double) {
        // A double has at most 767 significant decimal digits.
        let size = 800
        var buffer = [CChar](repeating: 0, count: size)
        let count = withVaList([number.magnitude]) { vsnprintf(&buffer, size, "%.770e", $0) }
        self.init(String(decoding: buffer.prefix(Int(count)).map(UInt8.init(bitPattern:)), as: UTF8.self))
    }

    var isZero: Bool { digits.isEmpty }

    /// How many digits after the point are needed.
    var fractionDigitCount: Int { max(0, digits.count - exponent) }

    /// Without leading zeros, and so empty below 1.
    var wholeDigits: String { text(of: 0..<max(0, exponent)) }

    func fractionDigits(count: Int) -> String { text(of: exponent..<exponent + count) }

    private func text(of positions: Range<Int>) -> String {
        let bytes = positions.map { UInt8(ascii: "0") + (digits.indices.contains($0) ? digits[$0] : 0) }
        return String(decoding: bytes, as: UTF8.self)
    }

    /// Multiplies by a power of ten.
    mutating func shift(by power: Int) { if !isZero { exponent += power } }

    /// - Parameter rounding: one of the modes that take the nearest number.
    mutating func round(toFractionDigits count: Int, _ rounding: RoundingMode) {
        let keptCount = exponent + count
        guard keptCount < digits.count else { return }
        guard keptCount >= 0 else { return self = DecimalDigits(0) }
        let remainder = RoundingMode.Remainder(
            firstDigit: Int(digits[keptCount]), hasMore: keptCount < digits.count - 1)
        digits.removeLast(digits.count - keptCount)
        let isOdd = !(digits.last ?? 0).isMultiple(of: 2)
        if rounding.roundsAway(remainder, isNegative: false, isLastKeptOdd: isOdd) { increment() }
        normalize()
    }

    /// Adds one in the place of the last digit.
    private mutating func increment() {
        while digits.last == 9 { digits.removeLast() }
        if let last = digits.popLast() {
            digits.append(last + 1)
        } else {
            digits = [1]
            exponent += 1
        }
    }

    private mutating func normalize() {
        while digits.last == 0 { digits.removeLast() }
        if isZero { exponent = 0 }
    }
}
