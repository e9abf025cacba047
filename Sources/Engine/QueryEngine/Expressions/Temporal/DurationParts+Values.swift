internal import MartletTime
internal import GraphModel

extension DurationParts {
    private static let units: [String: Unit] = [
        "years": .years, "months": .months, "weeks": .weeks, "days": .days, "hours": .hours, "minutes": .minutes,
        "seconds": .seconds, "milliseconds": .milliseconds, "microseconds": .microseconds,
        "nanoseconds": .nanoseconds,
    ]

    /// Makes a duration from a map such as `{years: 1, days: 1.5}`.
    static func duration(_ map: MapValue) throws(GraphError) -> Value {
        var parts = DurationParts()
        guard !map.entries.isEmpty else {
            throw GraphError(.argumentError, "duration() takes a map with at least one unit, like {days: 1}")
        }
        for (key, value) in map.entries {
            let name = key.lowercased()
            var found = units[name]
            if name == "quarters" { found = .months }
            guard let unit = found else {
                throw GraphError(.argumentError, "a duration has no unit '\(key)'; it has years, months, weeks, days …")
            }
            let factor: Int64 = name == "quarters" ? 3 : 1
            switch value {
            case .null: return .null
            case .integer(let number): parts.add(Int128(number) * Int128(factor), unit)
            case .float(let number):
                guard parts.add(number * Double(factor), unit) else { throw tooLong("\(key): \(number)") }
            default:
                throw GraphError(
                    .typeError, "'\(key)' of a duration is a number, not a value of type \(value.kindName)")
            }
        }
        guard let result = parts.duration() else { throw tooLong("the duration") }
        return try result.value()
    }

    /// Multiplies or divides the parts of a duration with `scale`. Both are done there, because multiplying by 1 /
    /// divisor would lose digits.
    static func scaled(
        _ months: Int64, _ days: Int64, _ seconds: Int64, _ nanoseconds: Int32, _ scale: (Double) -> Double
    ) throws(GraphError) -> Value {
        var parts = DurationParts()
        let wholeSeconds = scale(Double(seconds))
        let whole = wholeSeconds.rounded(.towardZero)
        let below = ((wholeSeconds - whole) * 1e9 + scale(Double(nanoseconds))).rounded(.towardZero)
        guard parts.add(scale(Double(months)), .months), parts.add(scale(Double(days)), .days),
            parts.add(whole, .seconds), parts.add(below, .nanoseconds), let result = parts.duration()
        else {
            throw GraphError(.arithmeticError, "the product is longer than a duration can be, or not a number")
        }
        return try result.value()
    }
}
