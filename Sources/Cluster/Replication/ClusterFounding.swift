internal import Coordination
package import GraphModel

/// Who founds a cluster, and for whom that waits.
///
/// 1. Coordinators without a state begin only when all of them are there, and each says which member hosts it. So the
///    first register names every such member (``ClusterRegister/unannouncedHosts``).
/// 2. Each member announces its store and its position in the register.
/// 3. When all hosts have done so, the member with the highest position founds the cluster. If none has data, the one
///    with the lowest id does.
///
/// So a host's data is never passed over, however long its store takes to open, and even if it dies before step 2. Nobody
/// knows of the other members beforehand: they have only ``ReplicationOptions/foundingDelay`` to announce themselves.
struct ClusterFounding: Sendable {
    /// When this member first found itself in a register without a store.
    var since: Instant?
    /// The members of which the log last said that the founding waits for them.
    var toldAwaited: [MemberID] = []

    /// The member whose turn it is, among those that have announced themselves.
    static func founder(in register: ClusterRegister) -> ClusterRegister.Member? {
        let candidates = register.members.filter { !$0.isSlaveOnly }
        let withData = candidates.filter { $0.storeID != .none }
        return withData.max { ($0.position, $0.id) < ($1.position, $1.id) } ?? candidates.min { $0.id < $1.id }
    }

    /// The members without which nobody founds: hosts that have not announced themselves, or else a silent founder.
    static func awaited(in register: ClusterRegister, silent: Set<MemberID>) -> [MemberID] {
        guard register.storeID == .none else { return [] }
        guard register.unannouncedHosts.isEmpty else { return register.unannouncedHosts }
        guard let founder = founder(in: register), silent.contains(founder.id) else { return [] }
        return [founder.id]
    }

    /// The register after an operator has said that the members which do not answer are gone for good.
    static func register(_ register: ClusterRegister, without silent: Set<MemberID>) -> ClusterRegister {
        var next = register
        next.hosts = []
        next.members.removeAll { silent.contains($0.id) }
        return next
    }

    /// Why a member cannot join with its store, and what each side holds.
    static func refusal(of store: StoreID, endingAt end: LogPosition, by register: ClusterRegister) -> String {
        let own = "this member's store is \(store), and ends at \(end.transactionID)"
        let start = register.startPosition.transactionID
        let master = register.master?.rawValue ?? 0
        let cluster = "The cluster's is \(register.storeID), and was at \(start) when member \(master) became master"
        let remedy =
            "Compare the two with martlet check and a query. To keep the cluster's, move the store away to join; to keep this one, follow \"Restore\" in docs/operating/backup.md"
        return "\(own). \(cluster). \(remedy)"
    }
}

/// What the log and the status say while the founding of a cluster waits for members.
package struct FoundingWait: Sendable {
    /// Such as "member 2".
    package let members: String

    package init(for awaited: [MemberID]) {
        let ids = awaited.map { "\($0.rawValue)" }.joined(separator: ", ")
        members = awaited.count == 1 ? "member \(ids)" : "members \(ids)"
    }

    package var description: String {
        "the cluster is not founded yet: it waits for \(members), which may hold the data"
    }

    package var nextStep: String {
        "start \(members), or wait for a store that is being opened. If that data is gone for good: martlet cluster take-over, or where logins are required, a restart with ha.wait_for_founders=false"
    }
}
