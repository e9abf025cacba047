package import GraphModel

/// With whom a member of a standby has links, and from whom it takes entries.
package struct SourceChoice: Sendable, Equatable {
    package enum Origin: Sendable, Equatable {
        case nobody
        case primary
        /// The preferred one alone while it is heard, and otherwise any.
        case members(preferring: MemberID?)
    }

    package var origin: Origin
    package var dialsPrimary: Bool
    /// Whether it is a former primary that may still take its place back. It keeps its stores, and its timeline: one that had
    /// followed into a later timeline could not be fenced by it.
    package var mayUndo: Bool = false
    /// The backup addresses of the other members.
    package var members: [MemberID: String] = [:]

    package init(_ origin: Origin) {
        self.origin = origin
        dialsPrimary = origin == .primary
    }
}

/// Another member of the same standby, which is heard.
package struct HeardMember: Sendable, Equatable {
    /// See ``SourceProfile/memberBoltAddress``.
    package let boltAddress: String
    package let offers: [DatabaseID: Offer]

    var positions: [DatabaseID: TransactionID] { offers.mapValues(\.applied) }

    /// Whether what the primary commits gets to it.
    var isCurrent: Bool { offers[.default]?.isFresh == true }
}
