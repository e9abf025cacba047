package import Coordination
package import GraphModel

/// What the members of a standby agree on. It is stored as a ``ClusterRegister``, so any coordinator can keep it.
/// `docs/internals/formats/standby-link.md` says which field holds what.
package struct StandbyRegister: Sendable, Equatable {
    /// Each leads to the next, and the last to the first. The numbers are stored.
    package enum Phase: UInt64, Sendable {
        case following
        /// A promotion has begun. Nothing more is taken from the primary, and the members exchange what they have.
        case levelling
        case promoted
        /// The cluster takes writes, and becomes a standby once the register of its default database says so.
        case steppingDown
    }

    /// Under this the coordinators keep it. No database has an id so high.
    package static let id: DatabaseID = DatabaseID(1 << 40)
    /// The entry that stands for the successor. No member of a standby may have this id.
    package static let successorID: MemberID = MemberID(.max)

    package private(set) var stored: ClusterRegister

    package init(_ stored: ClusterRegister) { self.stored = stored }

    /// nil for one of a later release.
    package var phase: Phase? { Phase(rawValue: stored.epoch.rawValue) }

    /// `.none` until the first member has joined.
    package var standbyID: StandbyID { StandbyID(stored.storeID.rawValue) }

    /// The member that follows the primary. The others follow it.
    package var leader: MemberID? {
        get { stored.master }
        set { stored.master = newValue }
    }

    /// The one that its promotion begins.
    package private(set) var timeline: Timeline? {
        get { Timeline(begunAt: stored.startPosition) }
        set { stored.startPosition = (newValue ?? .first).basePosition }
    }

    /// By id.
    package var members: [ClusterRegister.Member] { stored.members.filter { $0.id != Self.successorID } }

    package private(set) var succession: Succession? {
        get {
            guard let entry = stored.member(Self.successorID) else { return nil }
            let addresses = entry.backupAddress.split(separator: ",").map(String.init)
            var succession = Succession(to: StandbyID(entry.storeID.rawValue), at: addresses)
            succession.isGiven = entry.isSlaveOnly
            succession.timeline = Timeline(begunAt: entry.position)
            return succession
        }
        set {
            guard let newValue else { return stored.members.removeAll { $0.id == Self.successorID } }
            var entry = ClusterRegister.Member(
                id: Self.successorID, address: "", backupAddress: newValue.addresses.joined(separator: ","),
                isSlaveOnly: newValue.isGiven, storeID: StoreID(newValue.successor.rawValue))
            entry.position = (newValue.timeline ?? .first).basePosition
            stored.setMember(entry)
        }
    }

    // MARK: Changes

    mutating func advance(to next: Phase) {
        let expected: Phase? = phase == .steppingDown ? .following : Phase(rawValue: stored.epoch.rawValue + 1)
        invariant(next == expected, "no phase is left out")
        stored.epoch = Epoch(next.rawValue)
    }

    /// - Parameter drawn: the standby's id, unless it has one.
    mutating func set(_ member: ClusterRegister.Member, ofCluster name: String, drawn: StandbyID) {
        if standbyID == .none { stored.storeID = StoreID(drawn.rawValue) }
        stored.clusterName = name
        stored.setMember(member)
    }

    mutating func remove(_ id: MemberID) {
        stored.members.removeAll { $0.id == id }
        if leader == id { leader = nil }
    }

    /// Throws as ``SideChange/apply(to:isPromoted:timeline:)`` does.
    mutating func apply(_ change: SideChange) throws(GraphError) {
        var isPromoted = phase != .following
        var (succession, timeline) = (succession, timeline)
        try change.apply(to: &succession, isPromoted: &isPromoted, timeline: &timeline)
        (self.succession, self.timeline) = (succession, timeline)
        if isPromoted, phase == .following { advance(to: .levelling) }
    }

    /// What the master of a primary writes before the cluster steps down. Throws `.unavailable` if it has done so already.
    ///
    /// - Parameter members: those of the cluster.
    package func steppingDown(
        _ succession: Succession, as drawn: StandbyID, ofCluster name: String, _ members: [ClusterRegister.Member],
        leader: MemberID
    ) throws(GraphError) -> StandbyRegister {
        guard stored.revision == 0 || phase == .promoted || phase == .steppingDown else {
            throw GraphError(.unavailable, "the cluster is becoming a standby already: repeat the command")
        }
        var next = StandbyRegister(stored.emptied(forCluster: name))
        next.stored.epoch = Epoch(Phase.steppingDown.rawValue)
        for member in members {
            let listed = ClusterRegister.Member(
                id: member.id, address: member.address, httpAddress: member.httpAddress,
                backupAddress: member.backupAddress)
            next.set(listed, ofCluster: name, drawn: drawn)
        }
        next.leader = leader
        next.succession = succession
        return next
    }
}
