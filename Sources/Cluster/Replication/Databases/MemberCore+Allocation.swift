internal import Coordination
package import GraphModel
package import Storage

/// What a member knows of where the copies of its database should be.
package struct Assignment: Sendable, Equatable {
    /// As this member's catalog has it, which may be out of date.
    package var allocation: Allocation
    /// Whether this member has no clients of the database any more, and may leave if it is not allocated.
    package var isVacated: Bool

    package init(_ allocation: Allocation, isVacated: Bool = false) {
        self.allocation = allocation
        self.isVacated = isVacated
    }
}

// A database moves by the means that add and remove members of a cluster. The catalog only says where the copies should be.
//
// 1. A new holder announces itself in the register, copies the store, and joins the sync set if it is a primary.
// 2. A member that is not allocated any more is *surplus*. It goes on as before until all primaries are in the sync set, and
//    its own clients are done.
// 3. Then it announces itself as slave-only. So it hands over if it is master, and the master takes it out of the sync set.
// 4. It takes itself out of the register, and has *left*. Only then are its files removed.
// 5. The master takes out a surplus member that stays silent. That one has left when it next reads the register.
//
// Nothing committed is lost, however stale the members' catalogs are. A member leaves the sync set only when a quorum of the rest
// has all that is committed. It leaves the register by a compare-and-set on a value in whose sync set it is not. And one that
// has left never announces itself again with these files, so it never acknowledges anything more.
extension MemberCore {
    private var allocation: Allocation? { assignment?.allocation }

    /// The members that should be able to be master, in ascending order.
    var electable: [MemberID] { allocation?.primaries.sorted() ?? server.membership.electable }

    private var isSurplus: Bool { allocation?.contains(id) == false }

    /// Whether the database is as safe as it should be without any surplus member.
    private var hasItsPrimaries: Bool {
        guard let allocation, let register else { return false }
        return allocation.primaries.allSatisfy(register.syncSet.contains)
    }

    mutating func assign(_ assignment: Assignment?) {
        guard assignment != self.assignment else { return }
        self.assignment = assignment
        adopt(server)
    }

    /// What it says of itself in the register.
    var standsAsSlaveOnly: Bool {
        if options.member.isSlaveOnly { return true }
        guard let assignment, let register, !assignment.allocation.primaries.contains(id) else { return false }
        // It may have the only store, as after a restore.
        if register.storeID == .none { return store != .open }
        guard register.member(id)?.isSlaveOnly == false else { return true }
        return hasItsPrimaries && (!isSurplus || assignment.isVacated)
    }

    /// Whether the register has it in another role than it should. It must not rest before it has said so.
    var hasRoleToAnnounce: Bool {
        guard assignment != nil, let entry = register?.member(id) else { return false }
        return entry.isSlaveOnly != standsAsSlaveOnly
    }

    // MARK: The surplus member

    /// Takes the steps out of the register. Returns whether the member is on its way out, and so must not announce itself.
    mutating func leave(_ actions: inout [Action]) -> Bool {
        if hasLeft { return true }
        guard isSurplus, let register, register.storeID != .none else { return false }
        guard let entry = register.member(id) else {
            // A store that the register has never known may be ahead of the others.
            guard register.removed.contains(id) || store == .missing else { return false }
            invariant(!register.syncSet.contains(id), "member \(id.rawValue) is in the sync set, and not a member")
            hasLeft = hasItsPrimaries
            return true
        }
        guard assignment?.isVacated == true, mayLeave(register, as: entry), hasItsPrimaries else { return false }
        guard announcedRevision != register.revision else { return true }
        announcedRevision = register.revision
        var next = register
        next.remove(id)
        actions.append(.note("leaves the database to members \(electable.map(\.rawValue))"))
        actions.append(.compareAndSet(expected: register.revision, next))
        return true
    }

    // MARK: The master

    /// The members that could go now.
    var dispensableMembers: [MemberID] {
        guard let allocation, let register, hasItsPrimaries else { return [] }
        return register.members.map(\.id).filter { !allocation.contains($0) }
    }

    /// Called once per heartbeat. A member that is newly allocated looks surplus to a master whose catalog lags, but it answers.
    mutating func removeSilentSurplus(_ now: Instant, _ actions: inout [Action]) {
        let dispensable = mayNarrowSyncSet ? dispensableMembers : []
        dispensableSince = dispensableSince.filter { dispensable.contains($0.key) }
        for member in dispensable where member != id {
            let since = dispensableSince[member] ?? now
            dispensableSince[member] = since
            let heardAt = peerStatus[member]?.lastContact ?? since
            if now >= max(since, heardAt) + options.syncTimeout { removeMember(member, &actions) }
        }
    }

    /// Whether its database may have been dropped, stopped or made read-only without its knowledge. See ``CatalogLease``.
    func lacksCatalog(_ now: Instant) -> Bool {
        guard assignment != nil, needsCatalogLease, let catalogLeaseEnd else { return false }
        return now >= catalogLeaseEnd
    }
}

extension MemberEngine {
    /// - Parameter assignment: nil where every member holds the database.
    package func assign(_ assignment: Assignment?) { core.assign(assignment) }

    /// See ``CatalogLease``.
    package func noteCatalogLease(until end: Instant) { core.catalogLeaseEnd = end }
}
