internal import GraphModel

/// The format of dates that are not written like `2024-02-29`.
public struct ImportDateFormat: Sendable, Equatable {
    enum Part: Equatable, Sendable {
        case day, month, monthName, year, shortYear
        /// Exactly this byte. A space matches one or more spaces.
        case literal(UInt8)
        /// The number of the day in a spreadsheet, counted from the end of 1899. A fraction is the time of the day.
        case serial
    }
    let parts: [Part]

    /// - Parameter pattern: for example `DD/MM/YYYY`, `M/D/YY`, `DD.MM.YYYY` or `D MMM YYYY`, in any letter case, or
    ///   `%d/%m/%Y`. Or `serial`, for the numbers that spreadsheets use for days. The result is nil when the pattern
    ///   does not contain day, month and year once each.
    public init?(_ pattern: String) {
        if pattern.lowercased() == "serial" {
            self.parts = [.serial]
            return
        }
        var parts: [Part] = []
        var bytes = Array(pattern.utf8)[...]
        while let first = bytes.first {
            let isSign = first == UInt8(ascii: "%")
            if isSign { bytes.removeFirst() }
            guard let sign = bytes.first else { return nil }
            let letter = sign | 0x20
            let count = isSign ? 1 : bytes.prefix { $0 | 0x20 == letter }.count
            switch letter {
            case UInt8(ascii: "d") where count <= 2: parts.append(.day)
            case UInt8(ascii: "b") where isSign: parts.append(.monthName)
            case UInt8(ascii: "m") where count <= 4: parts.append(count > 2 ? .monthName : .month)
            case UInt8(ascii: "y") where count == 4 || (isSign && sign == UInt8(ascii: "Y")): parts.append(.year)
            case UInt8(ascii: "y") where count <= 2: parts.append(.shortYear)
            case UInt8(ascii: "a")...UInt8(ascii: "z"): return nil
            default:
                guard sign >= 0x20, sign < 0x7F, !isSign else { return nil }
                parts.append(.literal(sign))
                bytes.removeFirst()
                continue
            }
            bytes.removeFirst(count)
        }
        let kinds = parts.map { part -> String in
            switch part {
            case .day: "d"
            case .month, .monthName: "m"
            case .year, .shortYear: "y"
            case .literal, .serial: ""
            }
        }
        guard kinds.filter({ !$0.isEmpty }).sorted() == ["d", "m", "y"] else { return nil }
        self.parts = parts
    }

    private init(parts: [Part]) { self.parts = parts }

    /// Formats with the year first. They can mean only one date, so they need not be named.
    static let yearFirst: [ImportDateFormat] = ([0x2D, 0x2F, 0x2E] as [UInt8]).map { mark in
        ImportDateFormat(parts: [.year, .literal(mark), .month, .literal(mark), .day])
    }

    /// Formats that people and spreadsheets often use, as the option `--date-format` takes them.
    private static let known = [
        "DD/MM/YYYY", "MM/DD/YYYY", "DD.MM.YYYY", "DD-MM-YYYY", "MM-DD-YYYY", "DD MMM YYYY", "DD-MMM-YYYY",
        "MMM DD, YYYY", "DD/MM/YY", "MM/DD/YY", "DD.MM.YY", "DD-MMM-YY",
    ]

    /// Reads a date at the beginning of `text`. Returns it in ISO 8601 form with the text behind it; nil when there is
    /// no date in this format.
    func read(_ text: ArraySlice<UInt8>) -> (iso: [UInt8], rest: ArraySlice<UInt8>)? {
        var rest = text
        var (year, month, day) = (0, 0, 0)
        func number(_ range: ClosedRange<Int>) -> Int? {
            let digits = rest.prefix(range.upperBound).prefix { (0x30...0x39).contains($0) }
            guard digits.count >= range.lowerBound else { return nil }
            rest = rest.dropFirst(digits.count)
            return digits.reduce(0) { $0 * 10 + Int($1 - 0x30) }
        }
        for part in parts {
            switch part {
            case .day:
                guard let value = number(1...2) else { return nil }
                day = value
            case .month:
                guard let value = number(1...2) else { return nil }
                month = value
            case .monthName:
                let word = rest.prefix { (0x61...0x7A).contains($0 | 0x20) }
                guard let value = Self.month(word) else { return nil }
                month = value
                rest = rest.dropFirst(word.count)
                if rest.first == UInt8(ascii: ".") { rest = rest.dropFirst() }
            case .year:
                guard let value = number(4...4) else { return nil }
                year = value
            case .shortYear:
                guard let value = number(2...2) else { return nil }
                // The rule of POSIX: 69 to 99 belong to the 20th century.
                year = value < 69 ? 2000 + value : 1900 + value
            case .literal(let byte):
                guard rest.first == byte else { return nil }
                rest = rest.dropFirst()
                if byte == 0x20 { rest = rest.drop { $0 == 0x20 } }
            case .serial:
                guard let value = number(1...7) else { return nil }
                return Self.day(value, rest)
            }
        }
        // `12/03/20245` is no date, because another digit follows.
        if let next = rest.first, (0x30...0x39).contains(next) { return nil }
        return (Self.iso(year, month, day), rest)
    }

    /// The valid date at the beginning of a text, in ISO 8601 form.
    func date(_ text: [UInt8]) -> [UInt8]? {
        read(text[...]).flatMap { Temporal(utf8: $0.iso[...], .date) == nil ? nil : $0.iso }
    }

    private static func month(_ word: ArraySlice<UInt8>) -> Int? {
        let names = [
            "january", "february", "march", "april", "may", "june", "july", "august", "september", "october",
            "november", "december",
        ]
        let name = String(decoding: word, as: UTF8.self).lowercased()
        guard name.utf8.count >= 3 else { return nil }
        return names.firstIndex { $0.hasPrefix(name) || name == "sept" && $0 == "september" }.map { $0 + 1 }
    }

    private static func digits(_ number: Int, _ count: Int) -> String {
        let text = String(number)
        return String(repeating: "0", count: max(0, count - text.count)) + text
    }

    private static func iso(_ year: Int, _ month: Int, _ day: Int) -> [UInt8] {
        Array("\(digits(year, 4))-\(digits(month, 2))-\(digits(day, 2))".utf8)
    }

    /// Converts a spreadsheet's day. If its number has a fraction, the returned text begins with it as a time: `.5`
    /// becomes `12:00:00.000`.
    private static func day(_ serial: Int, _ text: ArraySlice<UInt8>) -> (iso: [UInt8], rest: ArraySlice<UInt8>) {
        let fraction = text.dropFirst().prefix { (0x30...0x39).contains($0) }
        guard let mark = text.first, mark == 0x2E || mark == 0x2C, !fraction.isEmpty,
            let part = Double("0." + String(decoding: fraction, as: UTF8.self))
        else { return (iso(serial: serial), text) }
        // Spreadsheets often show only five digits of the fraction, which is exact to a second. Milliseconds need
        // eight.
        let unit = fraction.count < 8 ? 1000 : 1
        let milliseconds = Int((part * 86_400_000 / Double(unit)).rounded()) * unit
        // A time that is rounded up to 24:00 belongs to the next day.
        let (day, rest) = milliseconds == 86_400_000 ? (serial + 1, 0) : (serial, milliseconds)
        let seconds = rest / 1000
        let time =
            "\(digits(seconds / 3600, 2)):\(digits(seconds / 60 % 60, 2)):\(digits(seconds % 60, 2)).\(digits(rest % 1000, 3))"
        let behind: [UInt8] = Array(time.utf8) + Array(text.dropFirst(1 + fraction.count))
        return (iso(serial: day), behind[...])
    }

    /// Spreadsheets count a 29th of February 1900, as day 60, that never existed. So the numbers before it are one day
    /// off.
    private static func iso(serial: Int) -> [UInt8] {
        let days = Int64(serial) - 25569 + (serial < 60 ? 1 : 0)
        return Array(Temporal.date(days: days).description.utf8)
    }

    /// Advice for a user whose date has a format that must be named; nil when the text is no date.
    static func advice(_ text: [UInt8]) -> String? {
        let fitting = known.filter { pattern in
            guard let (iso, rest) = ImportDateFormat(pattern)?.read(text[...]), Temporal(utf8: iso[...], .date) != nil
            else { return false }
            return rest.isEmpty || rest.first == 0x20 || rest.first == UInt8(ascii: "T")
                || rest.first == UInt8(ascii: ",")
        }
        if let first = fitting.first {
            if fitting.count == 1 { return "say how dates are written, as in --date-format \"\(first)\"" }
            return
                "day or month may come first: say which, with \(fitting.map { "--date-format \"\($0)\"" }.joined(separator: " or "))"
        }
        let whole = text.prefix { (0x30...0x39).contains($0) }
        if whole.count == 5, text.count == 5 || text[5] == UInt8(ascii: "."),
            let serial = Int(String(decoding: whole, as: UTF8.self)), (10_000...80_000).contains(serial)
        {
            return
                "it is a spreadsheet's number for the day \(String(decoding: iso(serial: serial), as: UTF8.self)): save the column as dates, or say --date-format serial"
        }
        return nil
    }
}
