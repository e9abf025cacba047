package import GraphModel

/// A date format in Java's notation, such as `yyyy-MM-dd'T'HH:mm:ssXXX`, in the locale `en_US`.
package struct DatePattern {
    /// Java has two notations. They differ in `u`, `S`, years of two digits, and square brackets.
    package enum Dialect {
        /// `DateTimeFormatter`
        case formatter
        /// `SimpleDateFormat`. It reads two digits as a year from 80 before the current one to 19 after it.
        case simple(currentYear: Int64)
    }

    enum Field {
        case era, year, weekYear, quarter, month, week, weekOfMonth, dayOfYear, day, weekdayInMonth
        /// Monday is 1.
        case weekday
        /// Sunday is 1.
        case localWeekday
        case weekdayName, halfOfDay, hourFrom0To23, hourFrom1To24, hourFrom0To11, hourFrom1To12, minute, second
        /// The first digits after the point.
        case fraction
        case millisecond, nanosecond
        /// `+01:00`, with `Z` for UTC.
        case isoOffset
        /// The same with `+00:00` for UTC.
        case numericOffset
        /// `+0100`
        case compactOffset
        /// `GMT+1`
        case localizedOffset
        case zoneName, zoneID
        /// A zone's name that is the same in summer and winter.
        case genericZoneName
        case modifiedJulianDay, millisecondOfDay, nanosecondOfDay
        /// `in the morning`
        case periodOfDay

        var isOfZone: Bool {
            [.isoOffset, .numericOffset, .compactOffset, .localizedOffset, .zoneName, .zoneID, .genericZoneName]
                .contains(self)
        }
    }

    enum Part {
        case literal(Unicode.Scalar)
        case field(Field, width: Int)
        /// What stands in square brackets. It is left out where it does not fit.
        case optional([Part])
        /// Spaces before the next part fill it to this width.
        case padding(width: Int)
    }

    let pattern: String
    let dialect: Dialect
    private(set) var parts: [Part] = []

    private static let widthMaximum = 9

    private static let commonFields: [Unicode.Scalar: Field] = [
        "G": .era, "y": .year, "u": .year, "Y": .weekYear, "Q": .quarter, "q": .quarter, "M": .month, "L": .month,
        "w": .week, "W": .weekOfMonth, "D": .dayOfYear, "d": .day, "F": .weekdayInMonth, "e": .localWeekday,
        "E": .weekdayName, "a": .halfOfDay, "H": .hourFrom0To23, "k": .hourFrom1To24, "K": .hourFrom0To11,
        "h": .hourFrom1To12, "m": .minute, "s": .second, "S": .fraction, "n": .nanosecond, "X": .isoOffset,
        "x": .numericOffset, "Z": .compactOffset, "z": .zoneName, "V": .zoneID,
    ]
    private static let fields = commonFields.merging([
        "c": .localWeekday, "g": .modifiedJulianDay, "A": .millisecondOfDay, "N": .nanosecondOfDay, "B": .periodOfDay,
        "O": .localizedOffset, "v": .genericZoneName,
    ]) { $1 }
    private static let simpleFields = commonFields.merging(["u": .weekday, "S": .millisecond]) { $1 }

    private static let months = [
        "January", "February", "March", "April", "May", "June", "July", "August", "September", "October", "November",
        "December",
    ]
    private static let weekdays = ["Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday"]

    /// - Throws: `.argumentError` for a letter that is no field, and for brackets within brackets.
    package init(_ pattern: String, _ dialect: Dialect = .formatter) throws(GraphError) {
        self.pattern = pattern
        self.dialect = dialect
        var rest = pattern.unicodeScalars[...]
        var isQuoted = false
        var optionalStart: Int?
        while let first = rest.first {
            let count = rest.prefix { $0 == first }.count
            rest.removeFirst(count)
            switch first {
            case "'":
                parts += repeatElement(.literal(first), count: count / 2)
                if !count.isMultiple(of: 2) { isQuoted.toggle() }
            case _ where isQuoted: parts += repeatElement(.literal(first), count: count)
            case "[" where !isSimple:
                guard count == 1, optionalStart == nil else { throw invalid("has brackets within brackets") }
                optionalStart = parts.count
            case "]" where !isSimple:
                guard count == 1, let start = optionalStart.take() else { throw invalid("has a ] without a [") }
                parts[start...] = [.optional(Array(parts[start...]))]
            case "p" where !isSimple: parts.append(.padding(width: count))
            case "a"..."z", "A"..."Z":
                guard let field = (isSimple ? Self.simpleFields : Self.fields)[first], count <= Self.widthMaximum else {
                    throw invalid("has the unknown field \(first)")
                }
                parts.append(.field(field, width: count))
            default: parts += repeatElement(.literal(first), count: count)
            }
        }
    }

    var isSimple: Bool { if case .simple = dialect { true } else { false } }

    private func invalid(_ problem: String) -> GraphError {
        GraphError(.argumentError, "the date format \(pattern) \(problem): put text in single quotes")
    }

    /// The words of a field that is no number, for the values from 1.
    static func names(_ field: Field, _ width: Int) -> [String]? {
        switch field {
        case .era: ["BC", "AD"]
        case .halfOfDay: ["AM", "PM"]
        case .periodOfDay: ["midnight", "noon", "in the morning", "in the afternoon", "in the evening", "at night"]
        case .weekdayName: weekdays
        case .localWeekday where width > 2: weekdays.suffix(1) + weekdays.dropLast()
        case .month where width > 2: months
        case .quarter where width == 3: ["Q1", "Q2", "Q3", "Q4"]
        case .quarter where width > 3: ["1st quarter", "2nd quarter", "3rd quarter", "4th quarter"]
        default: nil
        }
    }
}

/// Weeks as the United States count them: they begin on Sunday, and week 1 has the first of January.
enum LocalWeek {
    /// Sunday is 1.
    static func weekday(_ days: Int64) -> Int64 { Calendar.dayOfWeek(days) % 7 + 1 }

    private static func sunday(before days: Int64) -> Int64 { days - weekday(days) + 1 }

    /// A week belongs to the year of its Saturday.
    static func year(_ days: Int64) -> Int64 { Calendar.year(sunday(before: days) + 6) }

    /// The number of a day's week, where week 1 has the day `first`.
    static func number(_ days: Int64, from first: Int64) -> Int64 { (days - sunday(before: first)) / 7 + 1 }

    static func day(weekday: Int64, week: Int64, from first: Int64) -> Int64 {
        sunday(before: first) + (week - 1) * 7 + weekday - 1
    }
}
