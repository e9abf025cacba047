internal import GraphModel

extension Value {
    /// An instant as the tables of a server show it, such as `2027-01-02T08:15:30.250Z`.
    ///
    /// - Parameter milliseconds: since 1970.
    static func instantText(milliseconds: Int64) -> Value {
        let nanoseconds = Int32(milliseconds % 1000) * 1_000_000
        let instant = TemporalValue(
            .dateTime(seconds: milliseconds / 1000, nanoseconds: nanoseconds, offsetSeconds: 0, zone: nil))
        return .string(instant?.description ?? "")
    }
}
