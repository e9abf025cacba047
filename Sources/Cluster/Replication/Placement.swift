internal import Coordination
package import GraphModel

/// The profiles of all members, as far as one has heard them.
package struct Placement: Sendable, Equatable {
    package var profiles: [MemberID: MemberProfile] = [:]
    /// Whether a commit needs two zones.
    package var needsTwoZones = false
    /// Drained by the register, whatever they say themselves.
    var heldDrains: Set<MemberID> = []
    /// The order among members of the same priority, the best first. Empty for the default database, where they are equal.
    var favourites: [MemberID] = []
    /// Whether all others are about to give up the database, or their vote in it.
    var prefersOnlyFavourites: Bool = false

    package init() {}

    package subscript(member: MemberID) -> MemberProfile {
        var profile = profiles[member] ?? MemberProfile()
        if heldDrains.contains(member) { profile.isDrained = true }
        return profile
    }

    /// The member with the highest one should be master. It is -1 for a drained one.
    func preference(of member: MemberID) -> Int {
        let profile = self[member]
        if profile.isDrained || prefersOnlyFavourites && !favourites.contains(member) { return -1 }
        let rank = favourites.firstIndex(of: member).map { favourites.count - $0 } ?? 0
        return Int(profile.priority) * (favourites.count + 1) + rank
    }

    /// Whether another member that may be master has a higher priority, or is the database's favourite before this one.
    func isOutranked(_ member: MemberID, among members: [ClusterRegister.Member]) -> Bool {
        members.contains { other in
            let isFavoured = !favourites.isEmpty && preference(of: other.id) > preference(of: member)
            return !other.isSlaveOnly && (self[other.id].priority > self[member].priority || isFavoured)
        }
    }

    func zones(of members: some Sequence<MemberID>) -> Set<String> {
        Set(members.map { self[$0].zone }).subtracting([""])
    }

    /// The last transaction that members in two zones have. One whose zone is unknown does not count.
    func reachedByTwoZones(_ acknowledged: (MemberID) -> TransactionID) -> TransactionID {
        let known = profiles.lazy.filter { !$1.zone.isEmpty }
        let leading = known.max { acknowledged($0.key) < acknowledged($1.key) }?.value.zone
        return known.reduce(.zero) { $1.value.zone == leading ? $0 : max($0, acknowledged($1.key)) }
    }

    /// A warning about the zones without which no write would be committed.
    ///
    /// - Parameter silent: members that are away already, with their coordinators.
    package func risk(syncSet: [MemberID], coordinators: [String], silent: Set<MemberID> = []) -> String? {
        let present = syncSet.filter { !silent.contains($0) }
        let risks = zones(of: present).sorted().compactMap { zone -> String? in
            let others = present.filter { self[$0].zone != zone }
            let lostCount = profiles.count { member, profile in
                (profile.zone == zone || silent.contains(member)) && coordinators.contains(profile.coordinator)
            }
            let cause: String
            if others.count < Quorum.election(syncSet.count) {
                cause = "\(syncSet.count - others.count) of the \(syncSet.count) members in the sync set would be gone"
            } else if lostCount > 0, coordinators.count - lostCount < Quorum.write(coordinators.count) {
                cause = "\(lostCount) of the \(coordinators.count) coordinators would be gone"
            } else if needsTwoZones, zones(of: others).count < 2 {
                cause = "commits need two zones"
            } else {
                return nil
            }
            return "the loss of zone \(zone) would stop writes: \(cause)"
        }
        return risks.isEmpty ? nil : risks.joined(separator: "; ")
    }
}
