/// A date and time without a zone, as a calendar and a clock on the wall show them.
package struct LocalDateTime: Sendable {
    /// Days since 1970-01-01.
    package var days: Int64
    /// Nanoseconds since midnight.
    package var nanoseconds: Int64

    package static let nanosecondsPerDay: Int64 = 86_400_000_000_000

    package init(days: Int64, nanoseconds: Int64) {
        self.days = days
        self.nanoseconds = nanoseconds
    }

    /// - Parameter seconds: within the range of a valid ``Temporal``.
    package init(seconds: Int64, nanoseconds: Int32) {
        days = seconds.flooredQuotient(86400)
        self.nanoseconds = (seconds - days * 86400) * 1_000_000_000 + Int64(nanoseconds)
    }

    /// Seconds since 1970-01-01T00:00 on the same clock.
    package var seconds: Int64 { days * 86400 + nanoseconds / 1_000_000_000 }
    package var nanosecondsOfSecond: Int32 { Int32(nanoseconds % 1_000_000_000) }

    package var temporal: Temporal { .localDateTime(seconds: seconds, nanoseconds: nanosecondsOfSecond) }
}
