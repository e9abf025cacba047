package import GraphModel

/// Counts the promotions after a disaster. Each begins a history that may lack the end of the one before.
///
/// It is the part of an epoch above a billion, which no number of elections reaches. So every log entry, copy and backup has it.
package struct Timeline: Sendable, Comparable, CustomStringConvertible {
    package static let first: Timeline = Timeline(0)
    private static let epochCount: UInt64 = 1_000_000_000

    package let rawValue: UInt32

    package init(_ rawValue: UInt32) { self.rawValue = rawValue }

    package init(of position: LogPosition) { rawValue = UInt32(clamping: position.epoch.rawValue / Self.epochCount) }

    package var next: Timeline { Timeline(min(rawValue, .max - 1) + 1) }

    /// The first master of this timeline has the one after it.
    package var baseEpoch: Epoch { Epoch(UInt64(rawValue) * Self.epochCount) }

    package var description: String { "timeline \(rawValue)" }

    package static func < (left: Timeline, right: Timeline) -> Bool { left.rawValue < right.rawValue }
}

/// What a standby that was promoted after a disaster tells its former primary, as soon as that answers.
package struct Supersession: Sendable, Equatable {
    /// That of the default database.
    package let storeID: StoreID
    package let timeline: Timeline
    /// Those of the new primary's backup services.
    package let addresses: [String]

    package init(of storeID: StoreID, by timeline: Timeline, at addresses: [String]) {
        self.storeID = storeID
        self.timeline = timeline
        self.addresses = addresses
    }

    /// Whether a server with this default store has to step down. One that has followed the new timeline has it, so a late
    /// message does not stop it when it is the primary again.
    package func concerns(_ store: StoreID, at position: LogPosition) -> Bool {
        store == storeID && Timeline(of: position) < timeline
    }

    /// It leaves no way back.
    package var succession: Succession { Succession.irrevocable(at: addresses) }
}
