internal import Coordination
package import GraphModel
internal import Replication
internal import Synchronization

// Read-only mode and drains.
extension Database {
    /// By this server's setting, by the mode of its cluster, by its own access, or as a standby.
    package var isReadOnly: Bool {
        sharedOptions.all.isReadOnly || isClusterReadOnly || isAccessReadOnly || standby != nil
    }

    private var isClusterReadOnly: Bool { clusterMember?.isReadOnly ?? false }

    var refusalOfCluster: GraphError? { isClusterReadOnly ? MemberEngine.readOnlyRefusal : nil }

    /// Returns once the coordinators have recorded it, and no transaction of before can commit any more. Only the master can.
    package func setClusterReadOnly(_ isOn: Bool) async throws(GraphError) {
        try await requireMember().change(.readOnly(isOn))
        try await context.databases.ofMember?.group.confirmReadOnly(isOn)
    }

    /// Keeps a member drained through its restarts, or no longer. Only the master can.
    package func holdDrain(of id: MemberID, _ isHeld: Bool) async throws(GraphError) {
        let member = try requireMember()
        let members = status.members
        guard members.contains(where: { $0.id == id }) else {
            let known = members.map { "\($0.id.rawValue)" }.joined(separator: ", ")
            throw GraphError(.invalidRequest, "there is no member \(id.rawValue); there are \(known)")
        }
        if isHeld {
            try requireOthersToServe(without: id)
            let refusal = await withCheckedContinuation { continuation in
                member.askMaster(toDrain: id) { continuation.resume(returning: $0) }
            }
            if let refusal { throw refusal }
        }
        try await member.change(.holdDrain(of: id, isHeld))
    }

    /// Drains this member until its process ends.
    package func setDrained(_ isDrained: Bool) {
        context.databases.ofStandby?.membership?.setDrained(isDrained)
        guard let clusterMember else { return }
        var profile = clusterMember.configuration.replication.profile
        profile.isDrained = isDrained
        clusterMember.enqueue { [profile] engine, now in engine.setProfile(profile, now: now) }
    }

    /// Throws `.invalidRequest` if a drain of this member would leave clients without one. Blocks until the master has decided.
    package func requireLeaveToDrain() throws(GraphError) {
        guard let member = clusterMember else { return }
        try requireOthersToServe(without: member.id)
        if let refusal = waitForOutcome({ done in member.askMaster(toDrain: member.id, done: done) }) { throw refusal }
    }

    /// The same by this member's status, which also shows who serves no clients. One that is cut off cannot know, and agrees.
    private func requireOthersToServe(without id: MemberID) throws(GraphError) {
        let status = status
        guard status.masterID != nil, status.members.first(where: { $0.id == id })?.isDrained == false else { return }
        let serving = status.members.filter { $0.id != id && !$0.isDrained && $0.isReachable && $0.role != .pending }
        let needsSuccessor = id == status.masterID
        guard !serving.contains(where: { !needsSuccessor || !$0.isSlaveOnly }) else { return }
        let lack = serving.isEmpty ? "no other member serves" : "no other member that serves can be master"
        throw GraphError(
            .invalidRequest, "member \(id.rawValue) is not drained: \(lack). Start another one, or undo its drain")
    }

    private func requireMember() throws(GraphError) -> ClusterMember {
        if let clusterMember { return clusterMember }
        throw GraphError(.invalidRequest, "this server stands alone: it is no member of a cluster")
    }
}

extension ClusterMember {
    fileprivate func askMaster(toDrain member: MemberID, done: @escaping @Sendable (GraphError?) -> Void) {
        guard let wait = waits.begin(done, inStall: { _ in ClientWaits.refusal }) else { return }
        let accepted = enqueue { engine, now in engine.askMaster(toDrain: member, now: now) { wait.end($0) } }
        if !accepted { wait.end(Self.closed) }
    }

    func change(_ change: ClusterModes.Change) async throws(GraphError) {
        guard snapshot.withLock({ $0.isMaster }) else {
            throw GraphError(.noMaster, "this member is not the master: ask the master to change the cluster's mode")
        }
        @Sendable func isInForce(_ snapshot: MemberSnapshot) -> Bool {
            var changed = snapshot.modesInForce
            changed?.apply(change)
            return changed != nil && changed == snapshot.modesInForce
        }
        // A later snapshot may show new work under way, so the one that ends the wait decides.
        let wasInForce = Atomic(false)
        enqueue { engine, now in engine.change(change, now: now) }
        await wait(deadline: .now + configuration.replication.handoverTimeout * 2) { snapshot in
            wasInForce.store(isInForce(snapshot), ordering: .relaxed)
            return isInForce(snapshot) || !snapshot.isMaster
        }
        guard wasInForce.load(ordering: .relaxed) else {
            throw GraphError(
                .unavailable,
                "the change is not confirmed, and may still take effect: the master has changed or lacks its quorum, or the coordinators do not answer. Repeat it"
            )
        }
    }
}
