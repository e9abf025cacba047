package import GraphModel

/// The requests that came from other members lately, so that one which arrives twice is carried out once, and a commit whose
/// answer was lost gets it again. Ids of one process count up from a random start.
package struct RecentRequests {
    package enum Knowledge: Equatable {
        case new
        case underWay
        case answered(ReplicationMessage.CommitOutcome)
        /// It is so old that it may have come and been dropped from here.
        case forgotten
    }

    private struct Window {
        var known: [UInt64: Knowledge] = [:]
        /// The requests that are over, oldest first. One that is under way is never dropped.
        var ended: ArraySlice<UInt64> = []
        /// The highest id that was dropped, for each band. The ids of two processes lie in different ones.
        var highestDropped: [UInt64: UInt64] = [:]

        /// The member may still send this one and later ones again; nil if it does not tell.
        var oldestOpen: UInt64?

        static func band(of id: UInt64) -> UInt64 { id >> 40 }

        /// To drop a later id would make a large commit that is still on its way look forgotten.
        private var mayDropOldest: Bool {
            guard ended.count > rememberedCountMaximum, let oldest = ended.first else { return false }
            let isNeeded = oldestOpen.map { Self.band(of: oldest &- $0) == 0 } ?? false
            return !isNeeded || ended.count > keptCountMaximum
        }

        mutating func end(_ id: UInt64, as knowledge: Knowledge) {
            known[id] = knowledge
            ended.append(id)
            while mayDropOldest {
                let dropped = ended.removeFirst()
                known[dropped] = nil
                let band = Self.band(of: dropped)
                highestDropped[band] = max(highestDropped[band] ?? 0, dropped)
            }
            if ended.startIndex > 2 * max(ended.count, rememberedCountMaximum) { ended = ArraySlice(Array(ended)) }
        }
    }

    private var windows: [MemberID: Window] = [:]
    package static let rememberedCountMaximum = 4096

    /// Even for a member that still needs them.
    private static let keptCountMaximum: Int = 1 << 18

    package init() {}

    /// Nothing is forgotten from this id on, until the member names a later one.
    package mutating func keep(from id: UInt64, of member: MemberID) {
        windows[member, default: Window()].oldestOpen = id
    }

    /// Notes a request whose answer is not kept. Returns whether this is the first time.
    mutating func insert(_ id: UInt64, from member: MemberID) -> Bool {
        guard windows[member]?.known[id] == nil else { return false }
        windows[member, default: Window()].end(id, as: .forgotten)
        return true
    }

    /// The same for a commit, which ``answer(_:of:_:)`` ends.
    package mutating func begin(_ id: UInt64, from member: MemberID) -> Bool {
        guard windows[member]?.known[id] == nil else { return false }
        windows[member, default: Window()].known[id] = .underWay
        return true
    }

    package mutating func answer(_ id: UInt64, of member: MemberID, _ outcome: ReplicationMessage.CommitOutcome) {
        windows[member]?.end(id, as: .answered(outcome))
    }

    package func knowledge(of id: UInt64, from member: MemberID) -> Knowledge {
        guard let window = windows[member] else { return .new }
        if let known = window.known[id] { return known }
        return window.highestDropped[Window.band(of: id)].map { id <= $0 } ?? false ? .forgotten : .new
    }
}
