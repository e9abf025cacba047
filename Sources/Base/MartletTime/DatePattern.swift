package import GraphModel

/// A date format in Java's notation, such as `yyyy-MM-dd'T'HH:mm:ssXXX`, with English names.
package struct DatePattern {
    private enum Part {
        case literal(Character)
        case field(Character, width: Int)
    }

    private let pattern: String
    private var parts: [Part] = []

    private static let months = "January February March April May June July August September October November December"
        .split(separator: " ")
    private static let weekdays = "Monday Tuesday Wednesday Thursday Friday Saturday Sunday".split(separator: " ")

    package init(_ pattern: String) throws(GraphError) {
        self.pattern = pattern
        var (rest, isQuoted) = (pattern[...], false)
        while let first = rest.first {
            let count = rest.prefix { $0 == first }.count
            rest.removeFirst(count)
            if first == "'" {
                parts += repeatElement(.literal(first), count: count / 2)
                isQuoted = isQuoted != (count % 2 == 1)
            } else if isQuoted || !first.isASCII || !first.isLetter {
                parts += repeatElement(.literal(first), count: count)
            } else if "yuYMdDwEaHhmsSXxZzV".contains(first), count <= 9 {
                parts.append(.field(first == "u" ? "y" : first, width: count))
            } else {
                throw GraphError(
                    .argumentError,
                    "the date format \(pattern) has the unknown field \(first): put text in single quotes")
            }
        }
    }

    /// The words of a field that is no number, for the values from 1.
    private static func names(_ letter: Character, _ width: Int) -> [Substring]? {
        letter == "a" ? ["AM", "PM"] : letter == "E" ? weekdays : letter == "M" && width > 2 ? months : nil
    }

    private static func digits(_ number: Int64, _ width: Int) -> String {
        (number < 0 ? "-" : "") + String(repeating: "0", count: max(0, width - String(number.magnitude).count))
            + String(number.magnitude)
    }

    package func format(_ temporal: Temporal) throws(GraphError) -> String {
        var numbers: [Character: Int64] = [:]
        if let days = temporal.parts.days {
            let (year, month, day) = CalendarDate.date(days)
            numbers = [
                "y": year, "M": month, "d": day, "Y": Calendar.weekYear(days), "w": Calendar.week(days),
                "D": Calendar.ordinalDay(days), "E": Calendar.dayOfWeek(days),
            ]
        }
        if let (second, fraction) = temporal.parts.nanoseconds?.quotientAndRemainder(dividingBy: 1_000_000_000) {
            let hour = second / 3600
            (numbers["H"], numbers["h"], numbers["a"]) = (hour, (hour + 11) % 12 + 1, hour / 12 + 1)
            (numbers["m"], numbers["s"], numbers["S"]) = (second / 60 % 60, second % 60, fraction)
        }
        return try parts.map { part throws(GraphError) -> String in
            switch part {
            case .literal(let character): return String(character)
            case .field(let letter, let width):
                guard let number = numbers[letter] else { return try zone(of: temporal, letter, width) }
                if let names = Self.names(letter, width) {
                    return String(names[Int(number) - 1].prefix(width > 3 ? .max : 3))
                }
                if letter == "S" { return String(Self.digits(number, 9).prefix(width)) }
                return Self.digits(width == 2 && "yY".contains(letter) ? number % 100 : number, width)
            }
        }.joined()
    }

    private func zone(of temporal: Temporal, _ letter: Character, _ width: Int) throws(GraphError) -> String {
        let found: Int32? =
            switch temporal {
            case .time(_, let offset), .dateTime(_, _, let offset, _): offset
            default: nil
            }
        guard let offset = found, "XxZzV".contains(letter) else {
            throw GraphError(.argumentError, "\(temporal) has no field \(letter) for the format \(pattern)")
        }
        if "zV".contains(letter) { return temporal.zone?.name ?? Zone.text(offset: offset) }
        let text = offset == 0 && letter != "X" ? "+00:00" : Zone.text(offset: offset)
        if letter != "Z", width == 1, offset % 3600 == 0 { return String(text.prefix(3)) }
        return letter != "Z" && width > 2 ? text : text.filter { $0 != ":" }
    }

    /// Reads a date and time from the start of a text. Missing fields are those of 1970-01-01T00:00 in `zone`.
    package func parse(_ text: String, in zone: Zone) throws(GraphError) -> Temporal {
        var (rest, numbers, zone) = (text[...], [Character: Int64](), zone)
        var mismatch: GraphError {
            GraphError(.argumentError, "'\(text.prefix(60))' is no date of the format \(pattern)")
        }
        for (index, part) in parts.enumerated() {
            switch part {
            case .literal(let character): guard rest.popFirst() == character else { throw mismatch }
            case .field(let letter, _) where "XxZzV".contains(letter):
                let name = rest.prefix { $0.isLetter || $0.isNumber || "+-:/_".contains($0) }
                (zone, rest) = (try Zone(String(name)), rest[name.endIndex...])
            case .field(let letter, let width):
                // Only the width separates two numbers that touch.
                let limit =
                    if case .field(let next, _)? = parts.dropFirst(index + 1).first, "yMdDHhmsS".contains(next) {
                        width
                    } else { 9 }
                guard let number = Self.number(&rest, letter, width, limit: limit) else { throw mismatch }
                numbers[letter] = number
            }
        }
        let (year, minute, second) = (numbers["y"] ?? numbers["Y"] ?? 1970, numbers["m"] ?? 0, numbers["s"] ?? 0)
        let hour = numbers["h"].map { ($0 == 12 ? 0 : $0) + (numbers["a"] == 2 ? 12 : 0) } ?? numbers["H"] ?? 0
        let date =
            numbers["D"].map { Calendar.ordinal(year, $0) } ?? Calendar.date(year, numbers["M"] ?? 1, numbers["d"] ?? 1)
        guard let date, hour < 24, minute < 60, second < 60, numbers["w"] == nil else { throw mismatch }
        let seconds = (hour * 60 + minute) * 60 + second
        return zone.dateTime(LocalDateTime(days: date, nanoseconds: seconds * 1_000_000_000 + (numbers["S"] ?? 0)))
    }

    private static func number(_ rest: inout Substring, _ letter: Character, _ width: Int, limit: Int) -> Int64? {
        let names = names(letter, width)
        let word = names == nil ? rest.prefix(limit).prefix(while: \.isNumber) : rest.prefix(while: \.isLetter)
        rest = rest[word.endIndex...]
        if let names {
            return names.firstIndex { [$0.lowercased(), $0.prefix(3).lowercased()].contains(word.lowercased()) }.map {
                Int64($0 + 1)
            }
        }
        guard let number = Int64(word) else { return nil }
        if letter == "S" { return (word.count..<9).reduce(number) { number, _ in number * 10 } }
        // The rule of POSIX for years of two digits.
        return letter == "y" && width <= 2 && word.count == 2 ? number + (number < 69 ? 2000 : 1900) : number
    }
}
