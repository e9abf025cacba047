package import Coordination
package import GraphModel

/// What the members of a standby agree on. It is stored as a ``ClusterRegister``, so any coordinator can keep it.
package struct StandbyRegister: Sendable, Equatable {
    /// It only goes forward. The numbers are stored, as the epoch.
    package enum Phase: UInt64, Sendable {
        case following
        /// A promotion has begun. Nothing more is taken from the primary, and the members exchange what they have.
        case levelling
        case promoted
    }

    /// Under this the coordinators keep it. No database has an id so high.
    package static let id: DatabaseID = DatabaseID(1 << 40)

    private(set) var stored: ClusterRegister

    init(_ stored: ClusterRegister) { self.stored = stored }

    /// nil for one of a later release.
    package var phase: Phase? { Phase(rawValue: stored.epoch.rawValue) }

    /// The member that follows the primary. The others follow it.
    package var leader: MemberID? {
        get { stored.master }
        set { stored.master = newValue }
    }

    /// By id.
    package var members: [ClusterRegister.Member] { stored.members }

    mutating func advance(to next: Phase) {
        invariant(next.rawValue > stored.epoch.rawValue, "a promotion is never taken back")
        stored.epoch = Epoch(next.rawValue)
    }

    mutating func set(_ member: ClusterRegister.Member, ofCluster name: String) {
        stored.clusterName = name
        stored.setMember(member)
    }

    mutating func remove(_ id: MemberID) {
        stored.members.removeAll { $0.id == id }
        if leader == id { leader = nil }
    }
}
