internal import GraphModel

/// The time zone that a header names for values without an offset.
enum ImportZone: Equatable, Sendable {
    case offset(Int32)
    case named(String)

    /// Reads `Z`, `UTC`, `+01:00` or `Europe/Oslo`; nil when the text cannot be the name of a zone.
    init?(_ text: String) {
        if ["Z", "UTC", "GMT"].contains(text.uppercased()) {
            self = .offset(0)
        } else if case .time(_, let seconds)? = Temporal("00:00" + text, .time) {
            self = .offset(seconds)
        } else {
            let isName = text.utf8.allSatisfy {
                (0x41...0x5A).contains($0 & 0xDF) || (0x2B...0x39).contains($0) || $0 == 0x5F
            }
            guard isName, let first = text.utf8.first, first >= 0x41 else { return nil }
            self = .named(text)
        }
    }

    /// As Cypher names it.
    var text: String {
        switch self {
        case .named(let name): return name
        case .offset(let seconds):
            let fields = [seconds.magnitude / 3600, seconds.magnitude / 60 % 60, seconds.magnitude % 60]
            return (seconds < 0 ? "-" : "+") + fields.map { $0 < 10 ? "0\($0)" : "\($0)" }.joined(separator: ":")
        }
    }
}

extension Temporal.Sort {
    /// Whether texts of this kind begin with a date.
    var hasDate: Bool { self == .date || self == .localDateTime || self == .dateTime }
}

extension Temporal {
    /// Reads dates and times in forms that people and spreadsheets use, if they can mean only one thing or the user has
    /// named the format. Among them are: the year first with any separator, a space instead of `T`, an hour of one
    /// digit, and midnight behind a date.
    init?(
        imported text: [UInt8], _ sort: Sort, _ formats: [ImportDateFormat], _ rules: ImportValueRules,
        _ zone: ImportZone?
    ) {
        guard sort.hasDate else {
            var time = text[...]
            // A spreadsheet stores a time without a date as a fraction of day 0.
            if sort == .localTime, let format = rules.dateFormat, format.parts == [.serial],
                let (_, rest) = format.read(time),
                text.prefix(while: { (0x30...0x39).contains($0) }).allSatisfy({ $0 == 0x30 })
            {
                time = rest.isEmpty ? Array("00:00".utf8)[...] : rest
            }
            let text = Self.timeText(time)
            if let value = Temporal(utf8: text[...], sort) {
                self = value
            } else if sort == .time, case .offset(let seconds)? = zone,
                case .localTime(let nanoseconds)? = Temporal(utf8: text[...], .localTime)
            {
                self = .time(nanoseconds: nanoseconds, offsetSeconds: seconds)
            } else {
                return nil
            }
            return
        }
        for format in formats + ImportDateFormat.yearFirst {
            guard let (date, rest) = format.read(text[...]) else { continue }
            let time = Self.timeText(rest)
            let isMidnight = time.allSatisfy { "0:.Z+".utf8.contains($0) }
            switch sort {
            case .date:
                // Spreadsheets often add midnight to a date.
                guard isMidnight, let value = Temporal(utf8: date[...], .date) else { continue }
                self = value
            case .localDateTime:
                let whole = date + [UInt8(ascii: "T")] + (time.isEmpty ? Array("00:00".utf8) : time)
                guard let value = Temporal(utf8: whole[...], .localDateTime) else { continue }
                self = value
            default:
                let whole = date + [UInt8(ascii: "T")] + (time.isEmpty ? Array("00:00".utf8) : time)
                guard let value = Temporal(utf8: whole[...], .dateTime) ?? Self.instant(whole, zone, rules) else {
                    continue
                }
                self = value
            }
            return
        }
        // A file with a named format may also have values in the standard form.
        guard rules.dateFormat != nil, let value = Temporal(utf8: text[...], sort) else { return nil }
        self = value
    }

    /// Reads the other forms of ISO 8601, such as `20240229`, `2024-W09-4` and `P0.5D`.
    init?(asInCypher text: [UInt8], _ sort: Sort, _ rules: ImportValueRules, _ zone: ImportZone?) {
        // A spreadsheet's number of a day, such as 45351, would be January of the year 4535. A named format may not fit by mistake.
        let digitCount = text.prefix { (0x30...0x39).contains($0) }.count
        let beginsWithDate = digitCount == 8 || digitCount == 4 && text.dropFirst(4).first == UInt8(ascii: "-")
        guard let read = rules.readTemporal, !sort.hasDate || beginsWithDate, rules.dateFormat == nil else {
            return nil
        }
        let string = String(decoding: text, as: UTF8.self)
        guard let value = read(string, sort, zone?.text ?? "Z") else { return nil }
        if zone == nil, read(string, sort, "+01:00") != value { rules.noteAssumedUTC() }
        // The offset of a named zone depends on the day.
        if sort == .time, case .named? = zone { return nil }
        self = value
    }

    /// Converts a local time in the zone that the column's header names.
    private static func instant(_ text: [UInt8], _ zone: ImportZone?, _ rules: ImportValueRules) -> Temporal? {
        guard let zone, case .localDateTime(let seconds, let nanoseconds)? = Temporal(utf8: text[...], .localDateTime)
        else { return nil }
        switch zone {
        case .offset(let offset):
            return .dateTime(
                seconds: seconds - Int64(offset), nanoseconds: nanoseconds, offsetSeconds: offset, zone: nil)
        case .named(let name):
            guard let offset = rules.zoneOffset?(name, seconds) else { return nil }
            // A time that the clocks have skipped is moved on by as much as they were. It has the later offset, like the times
            // behind it, but that much earlier it was still the old one.
            let old = rules.zoneOffset?(name, seconds - 86400) ?? offset
            let isSkipped = old < offset && rules.zoneOffset?(name, seconds - Int64(offset - old)) == old
            return .dateTime(
                seconds: seconds - Int64(isSkipped ? old : offset), nanoseconds: nanoseconds, offsetSeconds: offset,
                zone: name)
        }
    }

    /// Normalises the time behind a date: two digits for the hour and no spaces. `9:05 +01:00` becomes `09:05+01:00`.
    private static func timeText(_ text: ArraySlice<UInt8>) -> [UInt8] {
        var rest = text
        if let first = rest.first, first | 0x20 == UInt8(ascii: "t") || first == UInt8(ascii: ",") {
            rest = rest.dropFirst()
        }
        var time = rest.filter { $0 != 0x20 }
        if time.count > 1, time[1] == UInt8(ascii: ":") { time.insert(UInt8(ascii: "0"), at: 0) }
        if let half = ["am": 0, "pm": 12][String(decoding: time.suffix(2), as: UTF8.self).lowercased()],
            let hour = Int(String(decoding: time.prefix(2), as: UTF8.self)), (1...12).contains(hour)
        {
            time = Array("\(100 + hour % 12 + half)".utf8.dropFirst()) + time.dropFirst(2).dropLast(2)
        }
        for name in ["UTC", "GMT"] where time.count > 3 && time.suffix(3).elementsEqual(name.utf8) {
            time.replaceSubrange((time.count - 3)..., with: [UInt8(ascii: "Z")])
        }
        return time
    }
}
