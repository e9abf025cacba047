extension Temporal {
    /// Reads the text that ``description`` writes, and some variants of it. Seconds may be missing; an offset may lack
    /// its colon or its minutes; a duration may have weeks and signs, and a fraction only in its seconds.
    ///
    /// nil for any other text. Also nil for a day that the calendar does not have, for a fraction of more than nine
    /// digits, and for a time zone without an offset: no zone is looked up.
    public init?(_ text: String, _ sort: Sort) { self.init(utf8: Array(text.utf8)[...], sort) }

    /// Reads the same text from UTF-8 bytes.
    public init?(utf8: ArraySlice<UInt8>, _ sort: Sort) {
        var parser = ISOText(strict: utf8)
        let result: Temporal? =
            switch sort {
            case .date: parser.date().map { .date(days: $0) }
            case .localTime: parser.time().map { .localTime(nanoseconds: $0) }
            case .time: parser.timeWithOffset()
            case .localDateTime: parser.localDateTime()?.temporal
            case .dateTime: parser.dateTimeWithOffset()
            case .duration: parser.duration()
            }
        guard let result, parser.rest.isEmpty, result.isValid else { return nil }
        self = result
    }
}

extension ISOText {
    fileprivate mutating func timeWithOffset() -> Temporal? {
        guard let nanoseconds = time(), let offset = offset() else { return nil }
        return .time(nanoseconds: nanoseconds, offsetSeconds: offset)
    }

    fileprivate mutating func dateTimeWithOffset() -> Temporal? {
        guard let local = localDateTime(), let offset = offset() else { return nil }
        return .dateTime(
            seconds: local.seconds - Int64(offset), nanoseconds: local.nanosecondsOfSecond, offsetSeconds: offset,
            zone: bracketedName())
    }
}
