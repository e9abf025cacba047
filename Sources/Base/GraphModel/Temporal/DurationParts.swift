/// A duration while it is put together from numbers with fractions, in any unit. The fraction of a month becomes days,
/// and that of a day becomes time. A month counts with its average length.
package struct DurationParts {
    package enum Unit: Sendable {
        case years, months, weeks, days, hours, minutes, seconds, milliseconds, microseconds, nanoseconds
    }

    package var months: Int128 = 0
    package var days: Int128 = 0
    package var nanoseconds: Int128 = 0
    /// Nanoseconds that count as parts of days: fractions of months and days.
    private var nanosecondsOfDays: Int128 = 0

    package init() {}

    /// The average month has 30.436875 days.
    package static let nanosecondsPerMonth: Int128 = 2_629_746_000_000_000
    package static let nanosecondsPerDay: Int128 = 86_400_000_000_000

    private static func nanoseconds(_ unit: Unit) -> Int128 {
        switch unit {
        case .years, .months: nanosecondsPerMonth
        case .weeks, .days: nanosecondsPerDay
        case .hours: 3_600_000_000_000
        case .minutes: 60_000_000_000
        case .seconds: 1_000_000_000
        case .milliseconds: 1_000_000
        case .microseconds: 1000
        case .nanoseconds: 1
        }
    }

    /// - Parameter billionths: the fraction, in billionths of the unit. It has the same sign as `whole`.
    package mutating func add(_ whole: Int128, billionths: Int64 = 0, _ unit: Unit) {
        // A fraction of a year first becomes whole months, and one of a week whole days.
        if unit == .years || unit == .weeks {
            let factor: Int128 = unit == .years ? 12 : 7
            let fraction = Int128(billionths) * factor
            add(
                whole * factor + fraction / 1_000_000_000, billionths: Int64(fraction % 1_000_000_000),
                unit == .years ? .months : .days)
            return
        }
        add(whole, nanoseconds: Int128(billionths) * Self.nanoseconds(unit) / 1_000_000_000, unit)
    }

    /// Returns false when the number is not finite or does not fit in 64 bits. Then nothing is added.
    package mutating func add(_ number: Double, _ unit: Unit) -> Bool {
        switch unit {
        case .years: return add(number * 12, .months)
        case .weeks: return add(number * 7, .days)
        default: break
        }
        let whole = number.rounded(.towardZero)
        guard whole.magnitude < 0x1p63 else { return false }
        let rest = (number - whole) * Double(Self.nanoseconds(unit))
        add(Int128(whole), nanoseconds: Int128(rest.rounded()), unit)
        return true
    }

    private mutating func add(_ whole: Int128, nanoseconds rest: Int128, _ unit: Unit) {
        switch unit {
        case .years, .months:
            months += whole
            nanosecondsOfDays += rest
        case .weeks, .days:
            days += whole
            nanosecondsOfDays += rest
        default: nanoseconds += whole * Self.nanoseconds(unit) + rest
        }
    }

    /// The whole duration; nil when it is too long.
    package func duration(_ sign: Int128 = 1) -> Temporal? {
        let ofDays = days * Self.nanosecondsPerDay + nanosecondsOfDays
        let wholeDays = ofDays / Self.nanosecondsPerDay
        let rest = (nanoseconds + ofDays % Self.nanosecondsPerDay) * sign
        var (seconds, below) = rest.quotientAndRemainder(dividingBy: 1_000_000_000)
        if below < 0 { (seconds, below) = (seconds - 1, below + 1_000_000_000) }
        guard let months = Int64(exactly: months * sign), let days = Int64(exactly: wholeDays * sign),
            let seconds = Int64(exactly: seconds)
        else { return nil }
        let result = Temporal.duration(months: months, days: days, seconds: seconds, nanoseconds: Int32(below))
        return result.isValid ? result : nil
    }

    package static func tooLong(_ what: String) -> GraphError {
        GraphError(.argumentError, "\(what) is longer than a duration can be: its seconds do not fit a 64-bit integer")
    }
}
