package import GraphModel

/// The profiles of all members, as far as one has heard them.
package struct Placement: Sendable, Equatable {
    package var profiles: [MemberID: MemberProfile] = [:]
    /// Whether a commit needs two zones.
    package var needsTwoZones = false

    package init() {}

    package subscript(member: MemberID) -> MemberProfile { profiles[member] ?? MemberProfile() }

    func zones(of members: some Sequence<MemberID>) -> Set<String> {
        Set(members.map { self[$0].zone }).subtracting([""])
    }

    /// The last transaction that members in two zones have. One whose zone is unknown does not count.
    func reachedByTwoZones(_ acknowledged: (MemberID) -> TransactionID) -> TransactionID {
        let known = profiles.lazy.filter { !$1.zone.isEmpty }
        let leading = known.max { acknowledged($0.key) < acknowledged($1.key) }?.value.zone
        return known.reduce(.zero) { $1.value.zone == leading ? $0 : max($0, acknowledged($1.key)) }
    }

    /// A warning about the first zone without which no write would be committed.
    package func risk(syncSet: [MemberID], coordinators: [String]) -> String? {
        for zone in zones(of: syncSet).sorted() {
            let others = syncSet.filter { self[$0].zone != zone }
            let hosted = profiles.values.count { $0.zone == zone && coordinators.contains($0.coordinator) }
            let cause: String? =
                if others.count < Quorum.election(syncSet.count) {
                    "it has \(syncSet.count - others.count) of the \(syncSet.count) members in the sync set"
                } else if hosted > 0, coordinators.count - hosted < Quorum.write(coordinators.count) {
                    "it has \(hosted) of the \(coordinators.count) coordinators"
                } else if needsTwoZones, zones(of: others).count < 2 { "commits need two zones" } else { nil }
            if let cause { return "the loss of zone \(zone) would stop writes: \(cause)" }
        }
        return nil
    }
}
