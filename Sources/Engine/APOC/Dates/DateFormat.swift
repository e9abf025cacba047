internal import GraphModel
internal import MartletTime

/// A pattern, or the name of one: APOC knows those of Java, such as `iso_date`, and of Elasticsearch, such as `date_hour`.
struct DateFormat {
    private let written: String
    private let dialect: DatePattern.Dialect

    private static let namedPatterns: [String: String] = {
        var patterns = [
            "iso_date": "yyyy-MM-dd", "iso_local_date": "yyyy-MM-dd", "basic_iso_date": "yyyyMMdd",
            "iso_ordinal_date": "yyyy-DDD", "iso_offset_date": "yyyy-MM-ddXXX", "year": "yyyy", "year_month": "yyyy-MM",
            "year_month_day": "yyyy-MM-dd", "weekyear": "YYYY", "weekyear_week": "YYYY-'W'ww",
            "weekyear_week_day": "YYYY-'W'ww-e", "time": "HH:mm:ss.SSSZ", "time_no_millis": "HH:mm:ssZ",
            "t_time": "'T'HH:mm:ss.SSSZ", "t_time_no_millis": "'T'HH:mm:ssZ", "basic_time": "HHmmss.SSSZ",
            "basic_time_no_millis": "HHmmssZ", "basic_t_time": "'T'HHmmss.SSSZ", "basic_t_time_no_millis": "'T'HHmmssZ",
        ]
        let dates = [
            "date": "yyyy-MM-dd", "ordinal_date": "yyyy-DDD", "week_date": "YYYY-'W'ww-e", "basic_date": "yyyyMMdd",
            "basic_ordinal_date": "yyyyDDD", "basic_week_date": "YYYY'W'wwe",
        ]
        for (name, date) in dates {
            let time = name.hasPrefix("basic") ? "'T'HHmmss" : "'T'HH:mm:ss"
            patterns[name] = date
            patterns[name + "_time"] = date + time + ".SSSZ"
            patterns[name + "_time_no_millis"] = date + time + "Z"
        }
        let times = [
            "hour": "HH", "hour_minute": "HH:mm", "hour_minute_second": "HH:mm:ss",
            "hour_minute_second_fraction": "HH:mm:ss.SSS", "hour_minute_second_millis": "HH:mm:ss.SSS",
        ]
        for (name, time) in times {
            patterns[name] = time
            patterns["date_" + name] = "yyyy-MM-dd'T'" + time
        }
        return patterns
    }()

    private static let offsetPatterns: [String: String] = [
        "iso_date": "XXX", "iso_week_date": "XXX", "iso_ordinal_date": "XXX", "basic_iso_date": "XX",
    ]

    /// - Parameter dialect: of a pattern that is written out.
    init(_ written: String, _ dialect: DatePattern.Dialect = .formatter) {
        self.written = written
        self.dialect = dialect
    }

    private var name: String { written.lowercased() }

    func parse(_ text: String, in zone: Zone) throws(GraphError) -> Temporal {
        name.hasPrefix("iso_") ? try ISOText.parse(text, .dateTime, zone) : try pattern().parse(text, in: zone)
    }

    func text(of temporal: Temporal) throws(GraphError) -> String {
        if name == "rfc_1123_date_time" {
            let offset = try DatePattern("xx").format(temporal)
            return try DatePattern("EEE, d MMM yyyy HH:mm:ss ").format(temporal) + (offset == "+0000" ? "GMT" : offset)
        }
        let isISO = name.hasPrefix("iso_") && Self.namedPatterns[name] == nil
        if let duration = DurationFormat(temporal) {
            guard isISO else { return duration.text(Self.namedPatterns[name]?.filter { $0 != "Z" } ?? written) }
            let hasDate = name.contains("date") || name == "iso_instant"
            return duration.text(hasDate ? "yyyy-MM-dd'T'HH:mm:ssI" : "HH:mm:ssI")
        }
        return isISO ? try isoText(of: temporal) : try pattern().format(temporal)
    }

    /// Some named formats of dates end with the offset, if the value has one.
    func textWithOffset(of temporal: Temporal) throws(GraphError) -> String {
        guard let pattern = Self.offsetPatterns[name], temporal.zone != nil else { return try text(of: temporal) }
        return try text(of: temporal) + DatePattern(pattern).format(temporal)
    }

    private func pattern() throws(GraphError) -> DatePattern {
        if let named = Self.namedPatterns[name] { return try DatePattern(named) }
        return try DatePattern(written, dialect)
    }

    /// These formats have no trailing zeros in the fraction of a second, which no pattern can say.
    private func isoText(of temporal: Temporal) throws(GraphError) -> String {
        func formatted(_ pattern: String) throws(GraphError) -> String { try DatePattern(pattern).format(temporal) }
        if name == "iso_instant", case .dateTime(let seconds, let fraction, _, _) = temporal {
            return Zone.utc.dateTime(seconds: seconds, nanoseconds: fraction).text(omitsZeroSeconds: false)
        }
        if name == "iso_week_date", let days = temporal.parts.days {
            let week = String(Calendar.week(days)).padded(to: 2, with: "0")
            return "\(Calendar.weekYear(days))-W\(week)-\(Calendar.dayOfWeek(days))"
        }
        guard name.hasSuffix("time") else {
            throw GraphError(.argumentError, "the format \(written) is unknown for \(temporal): write a pattern")
        }
        var text = try formatted((name.contains("date") ? "yyyy-MM-dd'T'" : "") + "HH:mm:ss.SSSSSSSSS")
        while text.last == "0" { text.removeLast() }
        if text.last == "." { text.removeLast() }
        if temporal.zone != nil, !name.contains("local") { text += try formatted("XXX") }
        if let region = temporal.zone?.name, name == "iso_zoned_date_time" || name == "iso_date_time" {
            text += "[\(region)]"
        }
        return text
    }
}
