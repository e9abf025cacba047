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

    /// nil for the first one, which no promotion has begun.
    init?(begunAt position: LogPosition) {
        self.init(of: position)
        if self == .first { return nil }
    }

    /// Before all entries of this timeline.
    var basePosition: LogPosition { LogPosition(epoch: baseEpoch, transactionID: .zero, checksum: 0) }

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
        store == storeID && Timeline(of: position) < timeline && !addresses.isEmpty
    }

    /// It leaves no way back.
    package var succession: Succession { Succession.irrevocable(at: addresses, by: timeline) }
}

/// What a side that was promoted after a disaster does when it reaches an address of its former primary.
package enum FencingStep: Sendable, Equatable {
    /// It calls again later.
    case wait
    case tell(Supersession)
    /// The former primary is a standby for good.
    case end

    /// - Parameters:
    ///   - profile: what the other end has said.
    ///   - timeline: the one that the promotion has begun.
    ///   - applied: how far the caller's default store is.
    ///   - addresses: those of the caller's backup services.
    package init(
        meeting profile: SourceProfile, by timeline: Timeline, of storeID: StoreID, at applied: LogPosition,
        addresses: [String]
    ) {
        let mayWriteAgain = profile.successor != .none && !profile.hasGivenWay
        if profile.storeID != storeID {
            self = .wait
        } else if profile.standbyID != .none, !mayWriteAgain {
            self = .end
        } else if Timeline(of: applied) < timeline || addresses.isEmpty {
            // The former primary is to follow this one, and copies what it finds here. A member that has just started knows
            // no addresses until it has read its coordinators.
            self = .wait
        } else {
            self = .tell(Supersession(of: storeID, by: timeline, at: addresses))
        }
    }
}
