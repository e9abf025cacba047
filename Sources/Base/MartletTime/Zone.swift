package import GraphModel

/// A time zone: a fixed offset from UTC, or the rules of a named zone.
package enum Zone: Sendable {
    /// Seconds ahead of UTC, at most 18 hours in either direction.
    case offset(Int32)
    case named(TimeZoneRules)

    package static let utc = Zone.offset(0)

    /// Reads `Z`, `+01:00`, `-0230`, `+05`, `+02:05:59`, `UTC+2` or a zone's name. Throws `.argumentError` for other texts.
    package init(_ text: String) throws(GraphError) {
        var signed = text[...]
        if let prefix = ["UTC", "GMT", "UT"].first(where: { text.hasPrefix($0 + "+") || text.hasPrefix($0 + "-") }),
            TimeZoneRules.find(text) == nil
        {
            signed.removeFirst(prefix.count)
        }
        var parser = ISOText(signed.count == 2 ? "\(signed.prefix(1))0\(signed.suffix(1))" : String(signed))
        if let offset = parser.offset(), parser.rest.isEmpty {
            self = .offset(offset)
            return
        }
        let name = text.replacing(" ", with: "_")
        guard let rules = TimeZoneRules.find(name) ?? TimeZoneRules.findIgnoringCase(name) else {
            throw GraphError(
                .argumentError,
                "the time zone '\(text)' is neither an offset like +01:00, at most 18 hours, nor a name like Europe/Berlin"
            )
        }
        self = .named(rules)
    }

    /// The zone of a stored value. When the system does not know its name, only the offset is used.
    package init(offset: Int32, name: String?) {
        self = name.flatMap { TimeZoneRules.find($0) }.map { .named($0) } ?? .offset(offset)
    }

    package var name: String? {
        switch self {
        case .offset: nil
        case .named(let rules): rules.name
        }
    }

    package func offset(at seconds: Int64) -> Int32 {
        switch self {
        case .offset(let offset): offset
        case .named(let rules): rules.offset(at: seconds)
        }
    }

    /// The instant at which clocks show this many seconds since 1970.
    ///
    /// When clocks are put forward, they leave out some times. Such a time is moved on by the same amount. When clocks
    /// are put back, some times come twice. Then the instant with the preferred offset is taken, or else the first one.
    package func instant(ofLocal local: Int64, preferring preferred: Int32? = nil) -> (seconds: Int64, offset: Int32) {
        guard case .named(let rules) = self else {
            let offset = offset(at: 0)
            return (local - Int64(offset), offset)
        }
        let before = rules.offset(at: local - 86400)
        let after = rules.offset(at: local + 86400)
        let first = local - Int64(before)
        if before == after { return (first, before) }
        let second = local - Int64(after)
        let isFirst = rules.offset(at: first) == before
        let isSecond = rules.offset(at: second) == after
        if isSecond, !isFirst || preferred == after { return (second, after) }
        return (first, isFirst ? before : rules.offset(at: first))
    }

    /// A date and time in this zone.
    package func dateTime(_ local: LocalDateTime, preferring preferred: Int32? = nil) -> Temporal {
        let (seconds, offset) = instant(ofLocal: local.seconds, preferring: preferred)
        return .dateTime(
            seconds: seconds, nanoseconds: local.nanosecondsOfSecond, offsetSeconds: offset, zone: name)
    }

    /// The date and time in this zone at an instant.
    package func dateTime(seconds: Int64, nanoseconds: Int32) -> Temporal {
        .dateTime(seconds: seconds, nanoseconds: nanoseconds, offsetSeconds: offset(at: seconds), zone: name)
    }

    /// An offset as the component `timezone` shows it.
    package static func text(offset: Int32) -> String {
        if offset == 0 { return "Z" }
        func two(_ number: UInt32) -> String { number < 10 ? "0\(number)" : "\(number)" }
        let size = offset.magnitude
        return (offset < 0 ? "-" : "+") + two(size / 3600) + ":" + two(size / 60 % 60)
            + (size % 60 == 0 ? "" : ":" + two(size % 60))
    }
}

extension Temporal {
    /// The date as days since 1970-01-01, and the time as nanoseconds since midnight. nil for a part that the value
    /// does not have.
    package var parts: (days: Int64?, nanoseconds: Int64?) {
        switch self {
        case .date(let days): return (days, nil)
        case .localTime(let nanoseconds), .time(let nanoseconds, _): return (nil, nanoseconds)
        case .localDateTime(let seconds, let nanoseconds):
            let local = LocalDateTime(seconds: seconds, nanoseconds: nanoseconds)
            return (local.days, local.nanoseconds)
        case .dateTime(let seconds, let nanoseconds, let offset, _):
            let local = LocalDateTime(seconds: seconds + Int64(offset), nanoseconds: nanoseconds)
            return (local.days, local.nanoseconds)
        case .duration: return (nil, nil)
        }
    }

    /// The zone of a time, or of a date and time; nil for other values.
    package var zone: Zone? {
        switch self {
        case .time(_, let offset): .offset(offset)
        case .dateTime(_, _, let offset, let name): Zone(offset: offset, name: name)
        default: nil
        }
    }

    /// The same as a ``Value``.
    ///
    /// - Throws: `.argumentError` when it cannot be stored.
    package func value() throws(GraphError) -> Value {
        guard let value = TemporalValue(self) else {
            throw GraphError(
                .argumentError, "the result is not between the years -999999999 and 999999999, or a duration too long")
        }
        return .temporal(value)
    }
}
