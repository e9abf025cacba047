internal import FileSystem
internal import GraphModel
internal import MartletTime
internal import ProcedureAPI

/// `apoc.date.*`, whose times are numbers of a unit since 1970, and `apoc.temporal.*`.
enum DateFunctions {
    private static let unit = Parameter.string("unit", "ms")
    private static let defaultFormat = "yyyy-MM-dd HH:mm:ss"
    private static let format = Parameter.string("format", defaultFormat)
    private static let timezone = Parameter.string("timezone", "")

    static let all: [UserFunction] = [
        UserFunction("apoc.date.format", [.integer("time"), unit, format, timezone], .string, "A time as a string.") {
            _, arguments throws(GraphError) in
            .string(try simpleFormat(arguments, 2).text(of: instant(arguments, in: zone(arguments[3]))))
        },
        UserFunction(
            "apoc.date.parse", [.string("time"), unit, format, timezone], .integer, "The time that a string names."
        ) { _, arguments throws(GraphError) in
            let text = try arguments.string(0)
            if text.allSatisfy(\.isWhitespace) { return .null }
            let time = try simpleFormat(arguments, 2).parse(text, in: zone(arguments[3]))
            return .integer(Int64(clamping: try nanoseconds(of: time) / length(ofUnit: arguments, 1)))
        },
        UserFunction("apoc.date.toISO8601", [.integer("time"), unit], .string, "A time in the format of ISO 8601.") {
            _, arguments throws(GraphError) in
            .string(try DateFormat("yyyy-MM-dd'T'HH:mm:ss.SSSXXX").text(of: instant(arguments, in: .utc)))
        },
        UserFunction(
            "apoc.date.fromISO8601", [.string("time")], .integer,
            "The milliseconds of a time in the format of ISO 8601."
        ) { _, arguments throws(GraphError) in
            let time = try DateFormat("iso_instant").parse(arguments.string(0), in: .utc)
            return .integer(Int64(clamping: nanoseconds(of: time) / 1_000_000))
        },
        UserFunction(
            "apoc.date.convert", [.integer("time"), .string("unit"), .string("toUnit")], .integer,
            "A time in another unit."
        ) { _, arguments throws(GraphError) in
            .integer(Int64(clamping: try nanoseconds(arguments, 0) / length(ofUnit: arguments, 2)))
        },
        UserFunction(
            "apoc.date.add", [.integer("time"), .string("unit"), .integer("addValue"), .string("addUnit")], .integer,
            "The sum of two times, in the unit of the first."
        ) { _, arguments throws(GraphError) in
            // What is added is cut to whole units first.
            let added = try nanoseconds(arguments, 2) / length(ofUnit: arguments, 1)
            return .integer(Int64(clamping: Int128(try arguments.integer(0)) + added))
        },
        UserFunction(
            "apoc.date.convertFormat",
            [.string("temporal"), .string("currentFormat"), .string("convertTo", "yyyy-MM-dd")], .string,
            "A date in another format."
        ) { _, arguments throws(GraphError) in
            if arguments[0] == .string("") { return .null }
            let time = try DateFormat(arguments.string(1)).parse(arguments.string(0), in: .utc)
            return .string(try DateFormat(arguments.string(2)).text(of: time))
        },
        UserFunction(
            "apoc.date.field", [.integer("time"), .string("unit", "d"), .string("timezone", "UTC")], .integer,
            "A field of a time in milliseconds: ms, s, m, h, d for the day of the month, w for that of the week, month or year."
        ) { _, arguments throws(GraphError) in
            let pattern = try DatePattern(letter(ofField: arguments.string(1)), .simple(currentYear: 1970))
            let time = try instant(milliseconds: arguments.integer(0), in: zone(arguments[2]))
            return Int64(try pattern.format(time)).map(Value.integer) ?? .null
        },
        UserFunction(
            "apoc.date.fields", [.string("date"), .string("pattern", defaultFormat)], .map, traits: .takesNull,
            "The fields that a string names, such as `years` and `hours`."
        ) { _, arguments throws(GraphError) in
            if arguments[0].isNull { return .noOptions }
            return try fields(
                of: arguments.string(0), pattern: arguments[1].isNull ? defaultFormat : arguments.string(1))
        },
        UserFunction(
            "apoc.date.toYears", [.any("value"), format], .float,
            "Milliseconds as years of 365 days, or a date as 1970 plus such years."
        ) { _, arguments throws(GraphError) in
            let millisecondsPerYear = 365 * 86_400_000.0
            if let milliseconds = arguments[0].asDouble {
                return .float(milliseconds.rounded(.towardZero) / millisecondsPerYear)
            }
            let time = try simpleFormat(arguments, 1).parse(arguments.string(0), in: .utc)
            return .float(1970 + Double(nanoseconds(of: time) / 1_000_000) / millisecondsPerYear)
        },
        UserFunction("apoc.date.systemTimezone", [], .string, "The default zone, which is always UTC.") { _, _ in
            .string("UTC")
        },
        UserFunction("apoc.date.currentTimestamp", [], .integer, traits: .volatile, "The milliseconds of this moment.")
        { _, _ in .integer(wallClockMilliseconds()) },
        formatting(
            "format", [.any("temporal"), .string("format", "yyyy-MM-dd")], "A date, time or duration as a string."),
        formatting("formatDuration", [.any("input"), .string("format")], "A duration as a string."),
        UserFunction(
            "apoc.temporal.toZonedTemporal", [.string("time"), format, .string("timezone", "UTC")], .zonedDateTime,
            "The instant that a string names, in a zone."
        ) { _, arguments throws(GraphError) in
            let zone = try zone(arguments[2])
            let parsed = try simpleFormat(arguments, 1).parse(arguments.string(0), in: zone)
            guard case .dateTime(let seconds, let fraction, _, _) = parsed else { return try parsed.value() }
            return try zone.dateTime(seconds: seconds, nanoseconds: fraction).value()
        },
    ]

    private static func formatting(_ name: String, _ parameters: [Parameter], _ summary: String) -> UserFunction {
        UserFunction("apoc.temporal.\(name)", parameters, .string, summary) { _, arguments throws(GraphError) in
            guard case .temporal(let temporal) = arguments[0] else {
                throw arguments.wrong(0, "a date, time or duration", arguments[0])
            }
            return .string(try DateFormat(arguments.string(1)).textWithOffset(of: temporal.content))
        }
    }

    private static func fields(of text: String, pattern: String) throws(GraphError) -> Value {
        let time = try DatePattern(pattern).parse(text, in: .utc)
        // Every second piece is quoted text.
        let pieces = pattern.split(separator: "'", omittingEmptySubsequences: false)
        let letters = Set(pieces.enumerated().filter { $0.offset.isMultiple(of: 2) }.flatMap(\.element))
        func has(_ alternatives: String) -> Bool { !letters.isDisjoint(with: alternatives) }
        let isDate = has("yu") && (has("ML") && has("d") || has("D"))
        let hasHour = has("HkKh")
        let candidates: [(key: String, letter: String, isNamed: Bool)] = [
            ("years", "y", has("yu")), ("months", "M", isDate || has("ML")), ("days", "d", isDate || has("d")),
            ("weekdays", "u", isDate), ("hours", "H", hasHour), ("minutes", "m", hasHour || has("m")),
            ("seconds", "s", hasHour || has("s")),
        ]
        var entries: [MapEntry] = []
        for (key, letter, isNamed) in candidates where isNamed {
            let digits = try DatePattern(letter, .simple(currentYear: 1970)).format(time)
            entries.append((key, Int64(digits).map(Value.integer) ?? .null))
        }
        entries.append(("zoneid", .string(has("zV") ? try DatePattern("v").format(time) : "UTC")))
        return .map(MapValue(entries))
    }

    /// An argument in the notation of `SimpleDateFormat`. Null and the empty string mean the default.
    private static func simpleFormat(_ arguments: Arguments, _ index: Int) throws(GraphError) -> DateFormat {
        let pattern = arguments[index].isNull ? "" : try arguments.string(index)
        let currentYear = Calendar.year(wallClockMilliseconds() / 86_400_000)
        return DateFormat(pattern.isEmpty ? defaultFormat : pattern, .simple(currentYear: currentYear))
    }

    private static func zone(_ name: Value) throws(GraphError) -> Zone {
        name.scalarText.isEmpty ? .utc : try Zone(javaID: name.scalarText)
    }

    /// In the notation of `SimpleDateFormat`.
    private static func letter(ofField field: String) throws(GraphError) -> String {
        switch field.lowercased() {
        case "ms", "milli", "millis", "milliseconds": return "S"
        case "s", "second", "seconds": return "s"
        case "m", "minute", "minutes": return "m"
        case "h", "hour", "hours": return "H"
        case "d", "day", "days": return "d"
        case "w", "weekday", "weekdays": return "u"
        case "month", "months": return "M"
        case "year", "years": return "y"
        default:
            throw GraphError(
                .argumentError, "'\(field)' is no field of a time: there are ms, s, m, h, d, w, month and year")
        }
    }

    /// In nanoseconds. Null means milliseconds.
    private static func length(ofUnit arguments: Arguments, _ index: Int) throws(GraphError) -> Int128 {
        let unit = arguments[index].isNull ? "ms" : try arguments.string(index)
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
        try Int128(arguments.integer(index)) * length(ofUnit: arguments, index + 1)
    }

    private static func nanoseconds(of temporal: Temporal) -> Int128 {
        guard case .dateTime(let seconds, let fraction, _, _) = temporal else {
            preconditionFailure("parse returns a zoned date and time")
        }
        return Int128(seconds) * 1_000_000_000 + Int128(fraction)
    }

    private static func instant(_ arguments: Arguments, in zone: Zone) throws(GraphError) -> Temporal {
        guard let milliseconds = Int64(exactly: try nanoseconds(arguments, 0) / 1_000_000) else {
            throw Calendar.outOfRange
        }
        return instant(milliseconds: milliseconds, in: zone)
    }

    private static func instant(milliseconds: Int64, in zone: Zone) -> Temporal {
        zone.dateTime(
            seconds: milliseconds.flooredQuotient(1000),
            nanoseconds: Int32(milliseconds.flooredRemainder(1000)) * 1_000_000)
    }
}
