package import GraphModel

extension Value {
    /// An instant as the tables of a server show it, such as `2027-01-02T08:15:30.250Z`.
    ///
    /// - Parameter milliseconds: since 1970.
    package static func instantText(milliseconds: Int64) -> Value {
        .string(temporal(at: milliseconds)?.description ?? "")
    }

    /// The same as a ZONED DATETIME.
    package static func instant(milliseconds: Int64) -> Value {
        temporal(at: milliseconds).map { .temporal($0) } ?? .null
    }

    private static func temporal(at milliseconds: Int64) -> TemporalValue? {
        let nanoseconds = Int32(milliseconds % 1000) * 1_000_000
        return TemporalValue(
            .dateTime(seconds: milliseconds / 1000, nanoseconds: nanoseconds, offsetSeconds: 0, zone: nil))
    }
}
