internal import GraphModel
internal import MartletTime
internal import ProcedureAPI

// `format()` of Cypher 25.
extension Function {
    static let format = Function(
        UserFunction(
            "format", [.any("value"), .string("pattern", "")], .string,
            traits: .takesShortStrings,
            "A date, time or duration as a string: by the letters of Java's DateTimeFormatter, or else as in ISO 8601."
        ) { _, arguments throws(GraphError) in
            guard case .temporal(let temporal) = arguments[0] else {
                throw arguments.wrong(0, "a date, time or duration", arguments[0])
            }
            if arguments[1].isNull { return .null }
            let pattern = try arguments.string(1)
            if pattern.isEmpty { return .string(arguments[0].scalarText) }
            guard case .duration(let months, let days, let seconds, let nanoseconds) = temporal.content else {
                return .string(try DatePattern(pattern).format(temporal.content))
            }
            let time = Int128(seconds) * DurationPattern.nanosecondsPerSecond + Int128(nanoseconds)
            return .string(try DurationPattern(pattern).text(months: months, days: days, nanoseconds: time))
        }, .temporal)
}

/// Writes a duration in the units that a pattern has.
///
/// Months, days and seconds do not convert into each other. Within each of these groups the largest unit of the pattern takes
/// all that it can, and leaves the rest to the next: 100 minutes are `1:40` by `h:mm`, and `100` by `m`.
private struct DurationPattern {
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
    private static let fractionDigitCount = 9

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
                    .argumentError, "format(): a duration has no field `\(letter)`: put text in single quotes")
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
