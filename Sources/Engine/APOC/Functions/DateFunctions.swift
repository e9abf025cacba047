internal import FileSystem
internal import GraphModel
internal import MartletTime
internal import ProcedureAPI

/// `apoc.date.*`, whose times are numbers of a unit since 1970, and `apoc.temporal.*`.
enum DateFunctions {
    private static let unit = Parameter.string("unit", "ms")
    private static let format = Parameter.string("format", "yyyy-MM-dd HH:mm:ss")
    private static let timezone = Parameter.string("timezone", "")

    static let all: [UserFunction] = [
        UserFunction("apoc.date.format", [.integer("time"), unit, format, timezone], .string, "A time as a string.") {
            _, arguments throws(GraphError) in try text(instant(arguments, in: zone(arguments[3])), arguments.string(2))
        },
        UserFunction(
            "apoc.date.parse", [.string("time"), unit, format, timezone], .integer, "The time that a string names."
        ) { _, arguments throws(GraphError) in
            arguments[0] == .string("")
                ? .null
                : try number(
                    nanoseconds(of: parse(arguments.string(0), arguments.string(2), in: zone(arguments[3]))),
                    in: arguments.string(1))
        },
        UserFunction("apoc.date.toISO8601", [.integer("time"), unit], .string, "A time in the format of ISO 8601.") {
            _, arguments throws(GraphError) in try text(instant(arguments, in: .utc), "yyyy-MM-dd'T'HH:mm:ss.SSSXXX")
        },
        UserFunction(
            "apoc.date.fromISO8601", [.string("time")], .integer,
            "The milliseconds of a time in the format of ISO 8601."
        ) { _, arguments throws(GraphError) in
            try number(nanoseconds(of: parse(arguments.string(0), "iso_instant", in: .utc)), in: "ms")
        },
        UserFunction(
            "apoc.date.convert", [.integer("time"), .string("unit"), .string("toUnit")], .integer,
            "A time in another unit."
        ) { _, arguments throws(GraphError) in try number(nanoseconds(arguments, 0), in: arguments.string(2)) },
        UserFunction(
            "apoc.date.add", [.integer("time"), .string("unit"), .integer("addValue"), .string("addUnit")], .integer,
            "The sum of two times, in the unit of the first."
        ) { _, arguments throws(GraphError) in
            try number(nanoseconds(arguments, 0) + nanoseconds(arguments, 2), in: arguments.string(1))
        },
        UserFunction(
            "apoc.date.convertFormat",
            [.string("temporal"), .string("currentFormat"), .string("convertTo", "yyyy-MM-dd")], .string,
            "A date in another format."
        ) { _, arguments throws(GraphError) in
            arguments[0] == .string("")
                ? .null : try text(parse(arguments.string(0), arguments.string(1), in: .utc), arguments.string(2))
        },
        UserFunction("apoc.date.currentTimestamp", [], .integer, traits: .volatile, "The milliseconds of this moment.")
        { _, _ in .integer(wallClockMilliseconds()) },
        UserFunction(
            "apoc.temporal.format", [.any("temporal"), .string("format", "yyyy-MM-dd")], .string,
            "A date or time as a string."
        ) { _, arguments throws(GraphError) in
            guard case .temporal(let temporal) = arguments[0] else {
                throw arguments.wrong(0, "a date or time", arguments[0])
            }
            return try text(temporal.content, arguments.string(1))
        },
        UserFunction(
            "apoc.temporal.toZonedTemporal", [.string("time"), format, .string("timezone", "UTC")], .zonedDateTime,
            "The date and time that a string names."
        ) { _, arguments throws(GraphError) in
            try parse(arguments.string(0), arguments.string(1), in: zone(arguments[2])).value()
        },
    ]

    private static let namedPatterns = [
        "date": "yyyy-MM-dd", "iso_date": "yyyy-MM-dd", "iso_local_date": "yyyy-MM-dd", "basic_date": "yyyyMMdd",
        "basic_iso_date": "yyyyMMdd", "date_time": "yyyy-MM-dd'T'HH:mm:ss.SSSZ",
        "date_hour_minute_second": "yyyy-MM-dd'T'HH:mm:ss", "hour_minute_second": "HH:mm:ss",
    ]

    private static func parse(_ text: String, _ format: String, in zone: Zone) throws(GraphError) -> Temporal {
        if format.lowercased().hasPrefix("iso_") { return try ISOText.parse(text, .dateTime, zone) }
        return try DatePattern(namedPatterns[format.lowercased()] ?? format).parse(text, in: zone)
    }

    private static func text(_ temporal: Temporal, _ format: String) throws(GraphError) -> Value {
        func formatted(_ pattern: String) throws(GraphError) -> String { try DatePattern(pattern).format(temporal) }
        let name = format.lowercased()
        guard name.hasPrefix("iso_"), namedPatterns[name] == nil else {
            return .string(try formatted(namedPatterns[name] ?? format))
        }
        if name == "iso_instant", case .dateTime(let seconds, let fraction, _, _) = temporal {
            return .string(Zone.utc.dateTime(seconds: seconds, nanoseconds: fraction).text(omitsZeroSeconds: false))
        }
        guard name.hasSuffix("time") else {
            throw GraphError(.argumentError, "the format \(format) is unknown for \(temporal): write a pattern")
        }
        var text = try formatted((name.contains("date") ? "yyyy-MM-dd'T'" : "") + "HH:mm:ss.SSSSSSSSS")
        while text.last == "0" { text.removeLast() }
        if text.last == "." { text.removeLast() }
        if temporal.zone != nil, !name.contains("local") { text += try formatted("XXX") }
        if let region = temporal.zone?.name, name == "iso_zoned_date_time" || name == "iso_date_time" {
            text += "[\(region)]"
        }
        return .string(text)
    }

    private static func zone(_ name: Value) throws(GraphError) -> Zone {
        name.scalarText.isEmpty ? .utc : try Zone(name.scalarText)
    }

    private static func length(of unit: String) throws(GraphError) -> Int128 {
        switch unit.lowercased() {
        case "ms", "milli", "millis", "milliseconds": return 1_000_000
        case "s", "second", "seconds": return 1_000_000_000
        case "m", "minute", "minutes": return 60_000_000_000
        case "h", "hour", "hours": return 3_600_000_000_000
        case "d", "day", "days": return DurationParts.nanosecondsPerDay
        default: throw GraphError(.argumentError, "'\(unit)' is no unit of time: there are ms, s, m, h and d")
        }
    }

    /// Of an argument and the unit behind it.
    private static func nanoseconds(_ arguments: Arguments, _ index: Int) throws(GraphError) -> Int128 {
        try Int128(arguments.integer(index)) * length(of: arguments.string(index + 1))
    }

    private static func nanoseconds(of temporal: Temporal) -> Int128 {
        guard case .dateTime(let seconds, let fraction, _, _) = temporal else {
            preconditionFailure("parse returns a zoned date and time")
        }
        return Int128(seconds) * 1_000_000_000 + Int128(fraction)
    }

    private static func number(_ nanoseconds: Int128, in unit: String) throws(GraphError) -> Value {
        .integer(Int64(clamping: nanoseconds / (try length(of: unit))))
    }

    private static func instant(_ arguments: Arguments, in zone: Zone) throws(GraphError) -> Temporal {
        guard let milliseconds = Int64(exactly: try nanoseconds(arguments, 0) / 1_000_000) else {
            throw Calendar.outOfRange
        }
        return zone.dateTime(
            seconds: milliseconds.flooredQuotient(1000),
            nanoseconds: Int32(milliseconds.flooredRemainder(1000)) * 1_000_000)
    }
}
