package import Coordination
package import GraphModel

// What operators decide for the whole cluster: read-only mode and held drains.
//
// The master writes a change into the register. Whoever becomes master later has read that, since its election is a later
// revision. The change is in force once the master has seen it there and, for read-only mode, has committed all that it had
// ordered before. From then on no client's transaction commits.
extension MemberCore {
    /// Goes by the modes of a register.
    mutating func adopt(_ modes: ClusterModes) {
        self.modes = modes
        placement.heldDrains = modes.heldDrains
    }

    func noteChanges(to next: ClusterModes, _ actions: inout [Action]) {
        if next.isReadOnly != modes.isReadOnly {
            actions.append(.note(next.isReadOnly ? "the cluster is read-only" : "the cluster takes writes again"))
        }
        for member in next.heldDrains.symmetricDifference(modes.heldDrains).sorted() {
            let state = next.heldDrains.contains(member) ? "is held" : "is no longer held"
            actions.append(.note("the drain of member \(member.rawValue) \(state)"))
        }
    }

    /// A slave that does not reach the coordinators would never learn that a mode has begun, or ended.
    func tellModes(to slave: MemberID, whoKnows revision: UInt64, _ actions: inout [Action]) {
        guard isMaster, let register, revision < modesRevision else { return }
        actions.append(.send(.register(register), to: slave))
    }

    /// The modes that the register should have, unless it has them.
    func wantedModes(_ master: MasterReplication, _ register: ClusterRegister) -> ClusterModes? {
        var wanted = register
        for change in master.modeChanges { wanted.modes.apply(change) }
        return wanted.modes == register.modes ? nil : wanted.modes
    }

    fileprivate var hasModeChanges: Bool {
        if case .master(let master) = role { return !master.modeChanges.isEmpty }
        return false
    }
}

extension MemberEngine {
    /// Only the master can. Done once ``modesInForce(now:)`` has the change.
    package func change(_ change: ClusterModes.Change, now: Instant) {
        core.withMaster { _, master in master.modeChanges.append(change) }
    }

    /// The modes that this member, as master, can vouch for; nil while it changes them, or has no lease.
    package func modesInForce(now: Instant) -> ClusterModes? {
        guard core.claimEnd(now: now) != nil, !core.hasModeChanges else { return nil }
        guard core.modes.isReadOnly else { return core.modes }
        return hasOrders ? nil : core.modes
    }

    package static let readOnlyRefusal = GraphError(
        .readOnly, "the cluster is read-only: nothing can be changed until `martlet cluster read-only --undo`")

    /// Earlier releases do not know that code. So it travels as `.unavailable`, behind the register that explains it.
    func refuseAsReadOnly(_ owner: CommitWaiters.Owner) {
        guard case .member(let member, _) = owner, let register = core.register else {
            return reply(owner, .failure(Self.readOnlyRefusal))
        }
        send(.register(register), to: member)
        reply(owner, .failure(GraphError(.unavailable, Self.readOnlyRefusal.message)))
    }
}
