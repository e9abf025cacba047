internal import FileSystem

/// The value of the `Date` header, made once a second.
final class DateHeader: Sendable {
    private struct Cached {
        var second: Int64 = -1
        var text = ""
    }
    private let cached = BriefMutex(Cached())

    var text: String {
        let second = wallClockMilliseconds() / 1000
        return cached.withLock { cached in
            if cached.second != second { cached = Cached(second: second, text: Self.format(second)) }
            return cached.text
        }
    }

    /// `Sun, 06 Nov 1994 08:49:37 GMT`, from seconds since 1970.
    static func format(_ seconds: Int64) -> String {
        let weekday = ["Thu", "Fri", "Sat", "Sun", "Mon", "Tue", "Wed"][Int(seconds / 86_400 % 7)]
        return "\(weekday), \(day(seconds, " ")) \(clock(seconds)) GMT"
    }

    /// `06/Nov/1994:08:49:37 +0000`, as logs of web servers have it.
    static func logFormat(_ seconds: Int64) -> String { "\(day(seconds, "/")):\(clock(seconds)) +0000" }

    private static func day(_ seconds: Int64, _ separator: String) -> String {
        let (year, month, day) = civilDate(seconds / 86_400)
        let name = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"][month - 1]
        return [two(day), name, "\(year)"].joined(separator: separator)
    }

    private static func clock(_ seconds: Int64) -> String {
        let time = Int(seconds % 86_400)
        return "\(two(time / 3600)):\(two(time / 60 % 60)):\(two(time % 60))"
    }

    private static func two(_ number: Int) -> String { number < 10 ? "0\(number)" : "\(number)" }
}
