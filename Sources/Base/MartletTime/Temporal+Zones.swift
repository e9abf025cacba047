package import GraphModel

// For who gets dates as numbers. What is beyond the range of dates comes out as a content that is not valid.
extension Temporal {
    /// An instant with a named zone; nil when the system does not know the zone.
    ///
    /// - Parameter seconds: since 1970 in UTC.
    package static func dateTime(seconds: Int64, nanoseconds: Int32, inZone name: String) -> Temporal? {
        guard let zone = try? Zone(name) else { return nil }
        guard instants.contains(seconds) else { return beyondRange }
        return zone.dateTime(seconds: seconds, nanoseconds: nanoseconds)
    }

    /// What the clocks of a named zone show; nil when the system does not know the zone.
    ///
    /// - Parameter localSeconds: since 1970-01-01T00:00 on such a clock.
    package static func dateTime(localSeconds: Int64, nanoseconds: Int32, inZone name: String) -> Temporal? {
        guard let zone = try? Zone(name) else { return nil }
        guard isWithinRange(localSeconds) else { return beyondRange }
        let (seconds, offset) = zone.instant(ofLocal: localSeconds)
        return .dateTime(seconds: seconds, nanoseconds: nanoseconds, offsetSeconds: offset, zone: zone.name)
    }

    private static func isWithinRange(_ seconds: Int64) -> Bool {
        Temporal.localDateTime(seconds: seconds, nanoseconds: 0).isValid
    }

    private static var beyondRange: Temporal {
        .dateTime(seconds: .max, nanoseconds: 0, offsetSeconds: 0, zone: nil)
    }
}
