internal import GraphModel
internal import MartletTime

/// Writes and reads a duration in the units that a pattern has.
///
/// Months, days and seconds do not convert into each other. Within each of these groups the largest unit of the pattern takes
/// all that it can, and leaves the rest to the next: 100 minutes are `1:40` by `h:mm`, and `100` by `m`.
struct DurationPattern {
    private enum Group: Int { case months, days, nanoseconds }

    private struct Unit: Equatable {
        let group: Group
        /// In the unit of its group.
        let size: Int128
    }

    private enum Part {
        case text(String)
        case count(Unit, width: Int)
        case fraction(width: Int)
    }

    static let nanosecondsPerSecond: Int128 = 1_000_000_000
    private static let fractionDigitCount: Int = 9
    private static let countDigitCountMaximum: Int = 19

    private var parts: [Part] = []

    init(_ pattern: String) throws(GraphError) {
        // Every second piece is in quotes, and two quotes in a row stand for one.
        let pieces = pattern.parts(separatedBy: "'", omittingEmpty: false)
        for (index, piece) in pieces.enumerated() {
            if piece.isEmpty, index > 0, index < pieces.count - 1 {
                parts.append(.text("'"))
            } else if index.isMultiple(of: 2) {
                try addLetters(piece)
            } else {
                parts.append(.text(piece))
            }
        }
    }

    func text(months: Int64, days: Int64, nanoseconds: Int128) -> String {
        let totals = [Int128(months), Int128(days), nanoseconds]
        return parts.map { part in
            switch part {
            case .text(let text): return text
            case .count(let unit, let width):
                let count = remainder(of: totals[unit.group.rawValue], for: unit) / unit.size
                return (count < 0 ? "-" : "") + Self.digits(count.magnitude, width: width)
            case .fraction(let width):
                let fraction = (nanoseconds % Self.nanosecondsPerSecond).magnitude
                return String(Self.digits(fraction, width: Self.fractionDigitCount).prefix(width))
            }
        }.joined()
    }

    /// Each count may have a sign, and be of any size. A fraction has the sign of the count before it.
    func parse(_ text: String) throws(GraphError) -> Temporal {
        let misfit = GraphError(.syntaxError, "duration(): '\(text.prefix(60))' does not fit the pattern")
        var rest = text.utf8[...]
        var totals: [Int128] = [0, 0, 0]
        var sign: Int128 = 1
        for (index, part) in parts.enumerated() {
            // Only the width separates two numbers that touch.
            let touchesNumber =
                parts.dropFirst(index + 1).first.map { if case .text = $0 { false } else { true } } ?? false
            switch part {
            case .text(let literal):
                guard rest.starts(with: literal.utf8) else { throw misfit }
                rest = rest.dropFirst(literal.utf8.count)
            case .count(let unit, let width):
                sign = rest.first == UInt8(ascii: "-") ? -1 : 1
                if sign < 0 { rest = rest.dropFirst() }
                guard
                    let count = Int64(
                        Self.takeDigits(&rest, limit: touchesNumber ? width : Self.countDigitCountMaximum))
                else { throw misfit }
                totals[unit.group.rawValue] += sign * Int128(count) * unit.size
            case .fraction(let width):
                let digits = Self.takeDigits(&rest, limit: min(touchesNumber ? width : .max, Self.fractionDigitCount))
                let zeros = String(repeating: "0", count: Self.fractionDigitCount - digits.utf8.count)
                guard !digits.isEmpty, let fraction = Int128(digits + zeros) else { throw misfit }
                totals[Group.nanoseconds.rawValue] += sign * fraction
            }
        }
        var (seconds, fraction) = totals[Group.nanoseconds.rawValue].quotientAndRemainder(
            dividingBy: Self.nanosecondsPerSecond)
        if fraction < 0 { (seconds, fraction) = (seconds - 1, fraction + Self.nanosecondsPerSecond) }
        guard rest.isEmpty, let months = Int64(exactly: totals[Group.months.rawValue]),
            let days = Int64(exactly: totals[Group.days.rawValue]), let wholeSeconds = Int64(exactly: seconds)
        else { throw misfit }
        return .duration(months: months, days: days, seconds: wholeSeconds, nanoseconds: Int32(fraction))
    }

    private static func takeDigits(_ rest: inout Substring.UTF8View, limit: Int) -> String {
        let digits = rest.prefix(limit).prefix { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }
        rest = rest[digits.endIndex...]
        return String(decoding: digits, as: UTF8.self)
    }

    /// What the larger units of the pattern leave. Each unit divides those above it, so the nearest one decides.
    private func remainder(of total: Int128, for unit: Unit) -> Int128 {
        var nextLarger: Int128?
        for case .count(let other, _) in parts where other.group == unit.group && other.size > unit.size {
            nextLarger = min(nextLarger ?? other.size, other.size)
        }
        return nextLarger.map { total % $0 } ?? total
    }

    private mutating func addLetters(_ text: String) throws(GraphError) {
        var rest = text.unicodeScalars[...]
        while let letter = rest.first {
            let run = rest.prefix { $0 == letter }
            rest = rest[run.endIndex...]
            if let unit = Self.unit(letter) {
                parts.append(.count(unit, width: run.count))
            } else if letter == "S" || letter == "n" {
                parts.append(.fraction(width: run.count))
            } else if letter.isASCII, letter.properties.isAlphabetic {
                throw GraphError(
                    .argumentError, "a duration has no field `\(letter)`: put text in single quotes")
            } else {
                parts.append(.text(String(run)))
            }
        }
    }

    private static func unit(_ letter: Unicode.Scalar) -> Unit? {
        switch letter {
        case "y", "Y", "u": Unit(group: .months, size: 12)
        case "q", "Q": Unit(group: .months, size: 3)
        case "M", "L": Unit(group: .months, size: 1)
        case "w", "W": Unit(group: .days, size: 7)
        case "d", "D": Unit(group: .days, size: 1)
        case "h", "H", "k", "K": Unit(group: .nanoseconds, size: 3600 * nanosecondsPerSecond)
        case "m": Unit(group: .nanoseconds, size: 60 * nanosecondsPerSecond)
        case "s": Unit(group: .nanoseconds, size: nanosecondsPerSecond)
        case "A": Unit(group: .nanoseconds, size: nanosecondsPerSecond / 1000)
        case "N": Unit(group: .nanoseconds, size: 1)
        default: nil
        }
    }

    private static func digits(_ number: UInt128, width: Int) -> String {
        let text = String(number)
        return String(repeating: "0", count: max(0, width - text.count)) + text
    }
}
