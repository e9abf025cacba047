package import GraphModel

extension DatePattern {
    /// What has been read of a text so far.
    private struct Reading {
        var rest: Substring.UnicodeScalarView
        var zone: Zone
        /// Whether a number needs all the digits of its pattern, and a name its capital letters.
        var isStrict: Bool = false
        var numbers: [Field: Int64] = [:]
    }

    private static let digitCountMaximum = 9

    /// Reads a date and time from the start of a text. Missing fields are those of 1970-01-01T00:00 in `zone`.
    package func parse(_ text: String, in zone: Zone) throws(GraphError) -> Temporal {
        var reading = Reading(rest: text[...].unicodeScalars, zone: zone)
        guard try read(parts, into: &reading), let days = Self.days(reading.numbers),
            let nanoseconds = Self.nanoseconds(reading.numbers)
        else {
            throw GraphError(.argumentError, "'\(text.prefix(60))' is no date of the format \(pattern)")
        }
        return reading.zone.dateTime(LocalDateTime(days: days, nanoseconds: nanoseconds))
    }

    /// Reads a whole text as Java's `DateTimeFormatter` does. A part is nil unless its fields are complete; the zone is then UTC.
    ///
    /// A day beyond the end of its month is the last one, and 24:00 is the start of the next day.
    ///
    /// - Throws: `.syntaxError`, as Neo4j has it, for a text that does not fit.
    package func parseAll(_ text: String) throws(GraphError) -> (days: Int64?, nanoseconds: Int64?, zone: Zone) {
        let misfit = GraphError(.syntaxError, "'\(text.prefix(60))' does not fit the format \(pattern)")
        var reading = Reading(rest: text[...].unicodeScalars, zone: .utc, isStrict: true)
        guard try read(parts, into: &reading), reading.rest.isEmpty else { throw misfit }
        var numbers = reading.numbers
        func has(_ fields: Field...) -> Bool { fields.contains { numbers[$0] != nil } }
        let hasDayOfYear = has(.month) && has(.day) || has(.dayOfYear)
        let hasWeekDate = has(.weekYear) && has(.week) && has(.localWeekday, .weekdayName)
        let hasDate = has(.year) && hasDayOfYear || hasWeekDate
        let hasTime = has(.hourFrom0To23, .hourFrom1To24) || has(.hourFrom0To11, .hourFrom1To12) && has(.halfOfDay)
        let isEndOfDay = numbers[.hourFrom0To23] == 24
        if isEndOfDay { numbers[.hourFrom0To23] = 0 }
        while let day = numbers[.day], (29...31).contains(day), Self.days(numbers) == nil { numbers[.day] = day - 1 }
        guard let days = Self.days(numbers), let nanoseconds = Self.nanoseconds(numbers),
            !isEndOfDay || nanoseconds == 0
        else { throw misfit }
        if hasDate, let named = numbers[.weekdayName], named != Calendar.dayOfWeek(days) { throw misfit }
        return (hasDate ? days + (isEndOfDay ? 1 : 0) : nil, hasTime ? nanoseconds : nil, reading.zone)
    }

    /// Returns whether the text fits.
    private func read(_ parts: [Part], into reading: inout Reading) throws(GraphError) -> Bool {
        for (index, part) in parts.enumerated() {
            switch part {
            case .literal(let scalar): guard reading.rest.popFirst() == scalar else { return false }
            case .padding: reading.rest = reading.rest.drop { $0 == " " }
            case .optional(let inner):
                var attempt = reading
                if (try? read(inner, into: &attempt)) == true { reading = attempt }
            case .field(let field, _) where field.isOfZone:
                let name = reading.rest.prefix {
                    $0.properties.isAlphabetic || "0123456789+-:/_".unicodeScalars.contains($0)
                }
                reading.zone = try Zone(inDate: String(scalars: name))
                reading.rest = reading.rest[name.endIndex...]
            case .field(let field, let width):
                // Only the width separates two numbers that touch.
                let limit = Self.isNumber(parts.dropFirst(index + 1).first) ? width : Self.digitCountMaximum
                let before = reading.rest
                let number =
                    if let names = Self.names(field, width) {
                        Self.readName(among: names, from: &reading.rest)
                    } else {
                        readNumber(field, width, limit: limit, from: &reading.rest)
                    }
                guard let number else { return false }
                let written = String(scalars: before[..<reading.rest.startIndex])
                if reading.isStrict, !Self.isExact(written, as: field, width, number) { return false }
                reading.numbers[field] = number
            }
        }
        return true
    }

    private static func isExact(_ written: String, as field: Field, _ width: Int, _ number: Int64) -> Bool {
        guard let names = names(field, width) else { return written.utf8.count >= width }
        return names[Int(number) - 1].hasPrefix(written)
    }

    private static func isNumber(_ part: Part?) -> Bool {
        guard case .field(let field, let width)? = part else { return false }
        return !field.isOfZone && names(field, width) == nil
    }

    /// Reads a name or its first three letters, and returns its number from 1.
    private static func readName(among names: [String], from rest: inout Substring.UnicodeScalarView) -> Int64? {
        for length in [Int.max, 3] {
            for (index, name) in names.enumerated() {
                let spelling = name.prefix(length).lowercased()
                guard String(scalars: rest.prefix(spelling.count)).lowercased() == spelling else { continue }
                rest = rest.dropFirst(spelling.count)
                return Int64(index + 1)
            }
        }
        return nil
    }

    private func readNumber(_ field: Field, _ width: Int, limit: Int, from rest: inout Substring.UnicodeScalarView)
        -> Int64?
    {
        let digits = String(scalars: rest.prefix(limit).prefix { ("0"..."9").contains($0) })
        rest = rest.dropFirst(digits.count)
        if field == .fraction {
            return digits.isEmpty ? nil : Int64(digits + String(repeating: "0", count: 9 - digits.count))
        }
        guard let number = Int64(digits) else { return nil }
        guard field == .year || field == .weekYear, width <= 2, digits.count == 2 else { return number }
        switch dialect {
        case .formatter: return width == 2 ? 2000 + number : number
        case .simple(let currentYear):
            let earliest = currentYear - 80
            return earliest + (number - earliest).flooredRemainder(100)
        }
    }

    /// Days since 1970; nil for a date that does not exist.
    private static func days(_ numbers: [Field: Int64]) -> Int64? {
        let yearOfEra = numbers[.year] ?? numbers[.weekYear] ?? 1970
        let year = numbers[.era] == 1 ? 1 - yearOfEra : yearOfEra
        if let day = numbers[.dayOfYear] { return Calendar.ordinal(year, day) }
        if numbers[.day] == nil, let week = numbers[.week] {
            let fromMonday = numbers[.weekday] ?? numbers[.weekdayName]
            let weekday = numbers[.localWeekday] ?? fromMonday.map { $0 % 7 + 1 } ?? 1
            guard (1...53).contains(week), (1...7).contains(weekday) else { return nil }
            return Calendar.date(year, 1, 1).map { LocalWeek.day(weekday: weekday, week: week, from: $0) }
        }
        // These would choose the day, and are not obeyed.
        if numbers[.day] == nil, numbers[.weekOfMonth] != nil || numbers[.weekdayInMonth] != nil { return nil }
        let month = numbers[.month] ?? numbers[.quarter].map { 3 * $0 - 2 } ?? 1
        return Calendar.date(year, month, numbers[.day] ?? 1)
    }

    /// Nanoseconds since midnight; nil for a time that does not exist.
    private static func nanoseconds(_ numbers: [Field: Int64]) -> Int64? {
        let hourOfHalf = numbers[.hourFrom1To12].map { $0 == 12 ? 0 : $0 } ?? numbers[.hourFrom0To11]
        let hourOfDay = numbers[.hourFrom1To24].map { $0 == 24 ? 0 : $0 } ?? numbers[.hourFrom0To23]
        let hour = hourOfHalf.map { $0 + (numbers[.halfOfDay] == 2 ? 12 : 0) } ?? hourOfDay ?? 0
        let minute = numbers[.minute] ?? 0
        let second = numbers[.second] ?? 0
        let millisecond = numbers[.millisecond] ?? 0
        guard hour < 24, minute < 60, second < 60 else { return nil }
        let fraction = numbers[.fraction] ?? numbers[.nanosecond] ?? millisecond * 1_000_000
        let nanoseconds = ((hour * 60 + minute) * 60 + second) * 1_000_000_000 + fraction
        return nanoseconds < DurationParts.nanosecondsPerDay ? nanoseconds : nil
    }
}
