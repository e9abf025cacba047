package import GraphModel

extension DatePattern {
    /// So many letters ask for a whole name, and for its first letter.
    private static let fullWidth: Int = 4
    private static let narrowWidth: Int = 5
    /// The Modified Julian Day of 1970-01-01.
    private static let julianDayOfEpoch: Int64 = 40_587

    /// - Throws: `.argumentError` when the value lacks a field of the pattern.
    package func format(_ temporal: Temporal) throws(GraphError) -> String {
        try format(parts, of: temporal)
    }

    private func format(_ parts: [Part], of temporal: Temporal) throws(GraphError) -> String {
        var text = ""
        var paddedWidth = 0
        for part in parts {
            let width = exchange(&paddedWidth, with: 0)
            if case .padding(let wanted) = part { paddedWidth = wanted }
            let written = try format(part, of: temporal)
            if width > 0 { text += String(repeating: " ", count: max(0, width - written.count)) }
            text += written
        }
        return text
    }

    private func format(_ part: Part, of temporal: Temporal) throws(GraphError) -> String {
        switch part {
        case .literal(let scalar): return String(scalar)
        case .optional(let inner): return (try? format(inner, of: temporal)) ?? ""
        case .padding: return ""
        case .field(let field, let width):
            guard let written = text(field, width, of: temporal) else {
                throw GraphError(.argumentError, "\(temporal) has no field \(field) for the format \(pattern)")
            }
            return written
        }
    }

    private func text(_ field: Field, _ width: Int, of temporal: Temporal) -> String? {
        if field.isOfZone { return zoneText(field, width, of: temporal) }
        let ofDate = temporal.parts.days.flatMap { Self.number(field, days: $0) }
        let ofTime = temporal.parts.nanoseconds.flatMap { Self.number(field, nanoseconds: $0) }
        guard let number = ofDate ?? ofTime else { return nil }
        if let names = Self.names(field, width) {
            let name = names[Int(number) - 1]
            if field == .periodOfDay { return name }
            if !isSimple, width == Self.narrowWidth { return String(name.prefix(1)) }
            if !isSimple, field == .era, width == Self.fullWidth {
                return number == 1 ? "Before Christ" : "Anno Domini"
            }
            return width > 3 ? name : String(name.prefix(3))
        }
        switch field {
        case .fraction: return String(Self.digits(number, 9).prefix(width))
        case .year, .weekYear: return Self.digits(width == 2 ? number % 100 : number, width)
        default: return Self.digits(number, width)
        }
    }

    private static func number(_ field: Field, days: Int64) -> Int64? {
        let date = CalendarDate.date(days)
        switch field {
        case .era: return date.year > 0 ? 2 : 1
        case .year: return date.year
        case .weekYear: return LocalWeek.year(days)
        case .quarter: return Calendar.quarter(days)
        case .month: return date.month
        case .week: return LocalWeek.number(days, from: CalendarDate.days(LocalWeek.year(days), 1, 1))
        case .weekOfMonth: return LocalWeek.number(days, from: days - date.day + 1)
        case .dayOfYear: return Calendar.ordinalDay(days)
        case .day: return date.day
        case .weekdayInMonth: return (date.day - 1) / 7 + 1
        case .weekday, .weekdayName: return Calendar.dayOfWeek(days)
        case .localWeekday: return LocalWeek.weekday(days)
        case .modifiedJulianDay: return days + julianDayOfEpoch
        default: return nil
        }
    }

    private static func number(_ field: Field, nanoseconds: Int64) -> Int64? {
        let (seconds, fraction) = nanoseconds.quotientAndRemainder(dividingBy: 1_000_000_000)
        let hour = seconds / 3600
        switch field {
        case .halfOfDay: return hour / 12 + 1
        case .hourFrom0To23: return hour
        case .hourFrom1To24: return (hour + 23) % 24 + 1
        case .hourFrom0To11: return hour % 12
        case .hourFrom1To12: return (hour + 11) % 12 + 1
        case .minute: return seconds / 60 % 60
        case .second: return seconds % 60
        case .fraction, .nanosecond: return fraction
        case .millisecond: return fraction / 1_000_000
        case .millisecondOfDay: return nanoseconds / 1_000_000
        case .nanosecondOfDay: return nanoseconds
        case .periodOfDay: return period(hour: hour, minute: seconds / 60 % 60)
        default: return nil
        }
    }

    /// The number of a period among its names.
    private static func period(hour: Int64, minute: Int64) -> Int64 {
        switch (hour, minute) {
        case (0, 0): 1
        case (12, 0): 2
        case (6..<12, _): 3
        case (12..<18, _): 4
        case (18..<21, _): 5
        default: 6
        }
    }

    private func zoneText(_ field: Field, _ width: Int, of temporal: Temporal) -> String? {
        let offset: Int32
        var abbreviation: String?
        switch temporal {
        case .time(_, let own): offset = own
        case .dateTime(let seconds, _, let own, let name):
            offset = own
            abbreviation = name.flatMap(TimeZoneRules.find)?.abbreviation(at: seconds)
        default: return nil
        }
        let numeric = offset == 0 ? "+00:00" : Zone.text(offset: offset)
        let compact = numeric.filter { $0 != ":" }
        let region = temporal.zone?.name
        let localized = offset == 0 ? "GMT" : "GMT" + numeric
        let english = abbreviation.flatMap { EnglishZoneName(abbreviation: $0, offsetSeconds: offset) }
        switch field {
        case .zoneName where width > 3 && region != nil: return english?.specific ?? region
        case .genericZoneName:
            return (width > 3 ? english?.generic : english?.shortGeneric) ?? region ?? Zone.text(offset: offset)
        case .localizedOffset where width == 1 && offset != 0:
            let minutes = offset % 3600 == 0 ? "" : numeric.dropFirst("+00".count)
            return "GMT\(numeric.prefix(1))\(offset.magnitude / 3600)\(minutes)"
        case .localizedOffset: return localized
        case .compactOffset where !isSimple && width == Self.fullWidth: return localized
        case .compactOffset where !isSimple && width == Self.narrowWidth: return offset == 0 ? "Z" : numeric
        case .zoneName where isSimple || region != nil: return abbreviation ?? (offset == 0 ? "UTC" : "GMT" + numeric)
        case .zoneName, .zoneID: return region ?? Zone.text(offset: offset)
        case .compactOffset: return compact
        case .isoOffset where offset == 0: return "Z"
        default:
            if width == 1, offset % 3600 == 0 { return String(numeric.prefix(3)) }
            return width == 3 || width == 5 ? numeric : compact
        }
    }

    private static func digits(_ number: Int64, _ width: Int) -> String {
        let magnitude = String(number.magnitude)
        return (number < 0 ? "-" : "") + String(repeating: "0", count: max(0, width - magnitude.count)) + magnitude
    }
}
