internal import GraphModel
internal import MartletTime

/// Translates between dates, times and durations, and the numbers that stand for them in Arrow.
enum ArrowTime {
    private static let secondsPerDay: Int64 = 86400
    private static let nanosecondsPerSecond: Int64 = 1_000_000_000

    // MARK: To Arrow

    /// The number for a value in a column of this type; nil for another kind, or beyond the range. It rounds down.
    static func number(of temporal: Temporal, as type: ArrowType) -> Int64? {
        switch (temporal, type) {
        case (.date(let days), .date): Int32(exactly: days).map(Int64.init)
        case (.localTime(let nanoseconds), .time(let unit)): nanoseconds / unit.nanosecondCount
        case (.localDateTime(let seconds, let nanoseconds), .timestamp(let unit, nil)),
            (.dateTime(let seconds, let nanoseconds, _, _), .timestamp(let unit, .some)):
            count(of: unit, seconds: Int128(seconds), nanoseconds)
        case (.duration(0, let days, let seconds, let nanoseconds), .duration(let unit)):
            count(of: unit, seconds: Int128(days) * Int128(secondsPerDay) + Int128(seconds), nanoseconds)
        default: nil
        }
    }

    private static func count(of unit: TimeUnit, seconds: Int128, _ nanoseconds: Int32) -> Int64? {
        let perSecond = nanosecondsPerSecond / unit.nanosecondCount
        return Int64(exactly: seconds * Int128(perSecond) + Int128(Int64(nanoseconds) / unit.nanosecondCount))
    }

    /// The zone of a timestamp that shows this date and time.
    static func zoneName(offset: Int32, zone: String?) -> String {
        if let zone { return zone }
        // Arrow has no offsets with seconds.
        return offset == 0 || offset % 60 != 0 ? "UTC" : Zone.text(offset: offset)
    }

    // MARK: From Arrow

    /// Throws `.argumentError` for a name that the system does not know.
    static func zone(of type: ArrowType) throws(GraphError) -> Zone? {
        guard case .timestamp(_, let name?) = type else { return nil }
        return name == "UTC" ? Zone(offset: 0, name: nil) : try Zone(name)
    }

    /// The value for a number in a column of this type; nil for another type, or beyond the range.
    ///
    /// - Parameter zone: from ``zone(of:)``.
    static func temporal(of number: Int64, as type: ArrowType, in zone: Zone?) -> Temporal? {
        let temporal: Temporal
        switch type {
        case .date: temporal = .date(days: number)
        case .longDate: temporal = .date(days: floorDivide(number, by: 1000 * secondsPerDay).quotient)
        case .time(let unit):
            guard let nanoseconds = Int64(exactly: Int128(number) * Int128(unit.nanosecondCount)) else { return nil }
            temporal = .localTime(nanoseconds: nanoseconds)
        case .timestamp(let unit, _):
            let (seconds, nanoseconds) = split(number, unit)
            let local = Temporal.localDateTime(seconds: seconds, nanoseconds: nanoseconds)
            guard local.isValid else { return nil }
            temporal = zone?.dateTime(seconds: seconds, nanoseconds: nanoseconds) ?? local
        case .duration(let unit):
            // Days and the rest have the same sign, so minus an hour is not minus a day and 23 hours.
            let unitsPerDay = secondsPerDay * (nanosecondsPerSecond / unit.nanosecondCount)
            let (seconds, nanoseconds) = split(number % unitsPerDay, unit)
            temporal = .duration(months: 0, days: number / unitsPerDay, seconds: seconds, nanoseconds: nanoseconds)
        default: return nil
        }
        return temporal.isValid ? temporal : nil
    }

    static func interval(months: Int32, days: Int32, nanoseconds: Int64) -> Temporal {
        let (seconds, fraction) = split(nanoseconds, .nanosecond)
        return .duration(months: Int64(months), days: Int64(days), seconds: seconds, nanoseconds: fraction)
    }

    private static func split(_ count: Int64, _ unit: TimeUnit) -> (seconds: Int64, nanoseconds: Int32) {
        let (seconds, rest) = floorDivide(count, by: nanosecondsPerSecond / unit.nanosecondCount)
        return (seconds, Int32(rest * unit.nanosecondCount))
    }

    private static func floorDivide(_ number: Int64, by divisor: Int64) -> (quotient: Int64, remainder: Int64) {
        let (quotient, remainder) = number.quotientAndRemainder(dividingBy: divisor)
        return remainder < 0 ? (quotient - 1, remainder + divisor) : (quotient, remainder)
    }
}
