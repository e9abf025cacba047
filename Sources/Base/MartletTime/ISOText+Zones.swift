package import GraphModel

extension ISOText {
    /// Reads the whole text as a value of one sort.
    ///
    /// - Parameter zone: used when the text has no offset.
    /// - Throws: `.argumentError` when the text has another form.
    package static func parse(_ text: String, _ sort: Temporal.Sort, _ zone: Zone = .utc) throws(GraphError) -> Temporal
    {
        var parser = ISOText(sort == .duration ? text.uppercased() : text)
        if sort == .time || sort == .localTime { _ = parser.take("T") }
        var result: Temporal?
        switch sort {
        case .date: result = parser.date().map { .date(days: $0) }
        case .localTime: result = parser.time().map { .localTime(nanoseconds: $0) }
        case .time:
            if let time = parser.time() {
                let offset = parser.rest.isEmpty ? zone.offset(at: 0) : parser.offset()
                result = offset.map { .time(nanoseconds: time, offsetSeconds: $0) }
            }
        case .localDateTime: result = parser.localDateTime()?.temporal
        case .dateTime: result = try parser.dateTime(text, zone)
        case .duration: result = parser.duration()
        }
        guard let result, parser.rest.isEmpty else {
            throw GraphError(.argumentError, "'\(text)' is no \(sort.name) of ISO 8601, like \(sort.example)")
        }
        return result
    }

    private mutating func dateTime(_ text: String, _ zone: Zone) throws(GraphError) -> Temporal? {
        guard let local = localDateTime() else { return nil }
        if rest.isEmpty { return zone.dateTime(local) }
        let isBracket = rest.first == UInt8(ascii: "[")
        let offset = isBracket ? nil : offset()
        if !isBracket, offset == nil { return nil }
        guard let name = bracketedName() else { return offset.map { Zone.offset($0).dateTime(local) } }
        let zone = try Zone(name)
        let result = zone.dateTime(local, preferring: offset)
        if let offset, case .dateTime(_, _, let found, _) = result, found != offset {
            throw GraphError(
                .argumentError,
                "'\(text)': clocks in \(name) are not at \(Zone.text(offset: offset)) then, but at "
                    + Zone.text(offset: found))
        }
        return result
    }
}
