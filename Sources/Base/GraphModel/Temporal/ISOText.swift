/// Reads dates, times, offsets and durations in every form of ISO 8601 that openCypher accepts. They may be extended or
/// basic. Dates may be given by month, week, quarter or day of the year, and parts on the right may be missing.
package struct ISOText {
    package var rest: ArraySlice<UInt8>
    /// Accepts only complete calendar dates and times in the extended format. In a file, `2024` is no date.
    private let isStrict: Bool

    package init(_ text: String) { (rest, isStrict) = (Array(text.utf8)[...], false) }
    init(strict utf8: ArraySlice<UInt8>) { (rest, isStrict) = (utf8, true) }

    package mutating func take(_ character: Unicode.Scalar) -> Bool {
        guard rest.first == UInt8(ascii: character) else { return false }
        rest.removeFirst()
        return true
    }

    /// The number of digits that come next.
    private var digitCount: Int { rest.prefix { $0 >= 48 && $0 <= 57 }.count }

    /// Reads exactly this many digits; nil when there are fewer.
    private mutating func digits(_ count: Int) -> Int64? {
        guard count <= min(19, rest.count) else { return nil }
        var number: UInt64 = 0
        for index in rest.startIndex..<rest.startIndex + count {
            let digit = rest[index] &- 48
            if digit > 9 { return nil }
            number = number * 10 + UInt64(digit)
        }
        rest.removeFirst(count)
        return Int64(exactly: number)
    }

    /// Reads a month, week, day, hour, minute or second. Where a separator ends it, one digit will do, as in Neo4j.
    private mutating func field(isExtended: Bool) -> Int64? {
        digits(isExtended && !isStrict && digitCount == 1 ? 1 : 2)
    }

    /// Reads a date, in days since 1970-01-01. nil when no date comes next, or the calendar does not have it.
    package mutating func date() -> Int64? {
        let isNegative = rest.first == UInt8(ascii: "-")
        let isSigned = take("-") || take("+")
        let count = isSigned ? digitCount : 4
        guard count <= 9, var year = digits(count), !isSigned || rest.isEmpty || rest.first == UInt8(ascii: "-") else {
            return nil
        }
        if isNegative { year = -year }
        let isExtended = take("-")
        if isStrict {
            guard count >= 4, isExtended, let month = digits(2), take("-"), let day = digits(2) else { return nil }
            return Calendar.date(year, month, day)
        }
        if take("W") {
            guard let week = field(isExtended: isExtended) else { return nil }
            var day: Int64 = 1
            if isExtended ? take("-") : digitCount > 0 {
                guard let number = digits(1) else { return nil }
                day = number
            }
            return Calendar.week(year, week, day)
        }
        if take("Q") {
            guard let quarter = digits(1) else { return nil }
            var day: Int64 = 1
            if isExtended ? take("-") : digitCount > 0 {
                guard let number = field(isExtended: isExtended) else { return nil }
                day = number
            }
            return Calendar.quarter(year, quarter, day)
        }
        switch digitCount {
        case 0: return isExtended ? nil : Calendar.date(year, 1, 1)
        case 1, 2:
            guard let month = field(isExtended: isExtended) else { return nil }
            if isExtended, take("-") {
                guard let day = field(isExtended: true) else { return nil }
                return Calendar.date(year, month, day)
            }
            return Calendar.date(year, month, 1)
        case 3: return digits(3).flatMap { Calendar.ordinal(year, $0) }
        case 4:
            guard !isExtended, let month = digits(2), let day = digits(2) else { return nil }
            return Calendar.date(year, month, day)
        default: return nil
        }
    }

    /// Reads a time, in nanoseconds since midnight. nil when no time comes next.
    package mutating func time() -> Int64? {
        guard let hours = field(isExtended: true), hours < 24 else { return nil }
        let isExtended = rest.first == UInt8(ascii: ":")
        if isStrict, !isExtended { return nil }
        guard isExtended ? take(":") : digitCount > 0 else { return hours * 3_600_000_000_000 }
        guard let minutes = field(isExtended: isExtended), minutes < 60 else { return nil }
        var nanoseconds = (hours * 3600 + minutes * 60) * 1_000_000_000
        guard isExtended ? take(":") : digitCount > 0 else { return nanoseconds }
        guard let seconds = field(isExtended: isExtended), seconds < 60 else { return nil }
        nanoseconds += seconds * 1_000_000_000
        if take(".") || take(",") {
            let count = digitCount
            guard (1...9).contains(count), var fraction = digits(count) else { return nil }
            for _ in count..<9 { fraction *= 10 }
            nanoseconds += fraction
        }
        return nanoseconds
    }

    /// Reads an offset, in seconds ahead of UTC. nil when no offset comes next, or it is more than 18 hours.
    package mutating func offset() -> Int32? {
        if take("Z") || !isStrict && take("z") { return 0 }
        let isNegative = rest.first == UInt8(ascii: "-")
        guard take("-") || take("+"), let hours = digits(2) else { return nil }
        var seconds = hours * 3600
        if take(":") || digitCount > 0 {
            guard let minutes = digits(2), minutes < 60 else { return nil }
            seconds += minutes * 60
            if take(":") || !isStrict && digitCount > 0 {
                guard let more = digits(2), more < 60 else { return nil }
                seconds += more
            }
        }
        guard seconds <= 18 * 3600 else { return nil }
        return Int32(isNegative ? -seconds : seconds)
    }

    /// Reads a zone's name in brackets, which must be the rest of the text.
    package mutating func bracketedName() -> String? {
        guard rest.last == UInt8(ascii: "]"), take("[") else { return nil }
        defer { rest = rest.suffix(0) }
        return String(decoding: rest.dropLast(), as: UTF8.self)
    }

    package mutating func localDateTime() -> LocalDateTime? {
        guard let days = date() else { return nil }
        guard take("T") || take("t") else { return isStrict ? nil : LocalDateTime(days: days, nanoseconds: 0) }
        return time().map { LocalDateTime(days: days, nanoseconds: $0) }
    }

    // MARK: Durations

    /// Reads a duration such as `P1Y2M3W4DT5H6M7.8S`, where every number may have a sign and a fraction, or
    /// `P2012-02-02T14:37:21.545`.
    package mutating func duration() -> Temporal? {
        let isNegative = rest.first == UInt8(ascii: "-")
        if isNegative || rest.first == UInt8(ascii: "+") { rest.removeFirst() }
        guard take("P") else { return nil }
        var parts = DurationParts()
        guard !isStrict && dateLikeDuration(&parts) || unitDuration(&parts) else { return nil }
        return parts.duration(isNegative ? -1 : 1)
    }

    /// `0001-02-03T04:05:06` or `00010203T040506`, the date alone, or `T04:05:06`.
    private mutating func dateLikeDuration(_ parts: inout DurationParts) -> Bool {
        var text = self
        var found = DurationParts()
        let hasDate = rest.first != UInt8(ascii: "T")
        if hasDate {
            guard let years = text.digits(4) else { return false }
            let isExtended = text.take("-")
            guard let months = text.digits(2), months <= 12, text.take("-") == isExtended else { return false }
            guard let days = text.digits(2), days <= 31 else { return false }
            found.months = Int128(years) * 12 + Int128(months)
            found.days = Int128(days)
        }
        if text.take("T") {
            // Digits alone have more likely lost their unit.
            guard hasDate || rest.contains(UInt8(ascii: ":")), let time = text.time() else { return false }
            found.nanoseconds = Int128(time)
        }
        guard text.rest.isEmpty else { return false }
        (rest, parts) = (text.rest, found)
        return true
    }

    private mutating func unitDuration(_ parts: inout DurationParts) -> Bool {
        var isTime = false
        var last = 0
        var isEmpty = true
        while let first = rest.first {
            if take("T") {
                if isTime || rest.isEmpty { return false }
                (isTime, last) = (true, 0)
                continue
            }
            let isMinus = first == UInt8(ascii: "-")
            if isMinus || first == UInt8(ascii: "+") { rest.removeFirst() }
            let count = digitCount
            guard count > 0, let whole = digits(count) else { return false }
            var fraction: Int64 = 0
            if take(".") || take(",") {
                // Digits after the ninth are ignored. For units longer than a second they would matter, but nobody
                // writes them.
                let count = digitCount
                guard count > 0 else { return false }
                if isStrict, count > 9 || rest.dropFirst(count).first != UInt8(ascii: "S") { return false }
                fraction = digits(min(count, 9)) ?? 0
                for _ in min(count, 9)..<9 { fraction *= 10 }
                rest = rest.dropFirst(count - min(count, 9))
            }
            guard let letter = rest.popFirst(), let (unit, place) = Self.unit(letter, isTime), place > last else {
                return false
            }
            last = place
            isEmpty = false
            parts.add(Int128(isMinus ? -whole : whole), billionths: isMinus ? -fraction : fraction, unit)
        }
        return !isEmpty
    }

    private static func unit(_ letter: UInt8, _ isTime: Bool) -> (DurationParts.Unit, place: Int)? {
        switch (isTime, Unicode.Scalar(letter)) {
        case (false, "Y"): (.years, 1)
        case (false, "M"): (.months, 2)
        case (false, "W"): (.weeks, 3)
        case (false, "D"): (.days, 4)
        case (true, "H"): (.hours, 1)
        case (true, "M"): (.minutes, 2)
        case (true, "S"): (.seconds, 3)
        default: nil
        }
    }
}

extension Temporal.Sort {
    package var name: String {
        switch self {
        case .date: "date"
        case .localTime: "local time"
        case .time: "time"
        case .localDateTime: "local date and time"
        case .dateTime: "date and time"
        case .duration: "duration"
        }
    }

    package var example: String {
        switch self {
        case .date: "2015-07-21"
        case .localTime: "21:40:32.142"
        case .time: "21:40:32.142+01:00"
        case .localDateTime: "2015-07-21T21:40:32.142"
        case .dateTime: "2015-07-21T21:40:32.142+02:00[Europe/Stockholm]"
        case .duration: "P14DT16H12M"
        }
    }
}
