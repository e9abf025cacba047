internal import Coordination
internal import FileSystem
package import GraphModel
internal import Replication
package import Standby
internal import Storage

// Step 1 of a planned switch in a cluster. The master writes the succession into the standby's register, where it has no effect
// yet. Then it sets a mode of the default database, which every member learns as it learns of read-only mode.
extension MemberGroup {
    private static let coordinatorPatience: Milliseconds = 10_000

    /// Only the master can, and only in read-only mode. Returns once the mode is recorded.
    package func stepDown(for succession: Succession) async throws(GraphError) {
        let snapshot = home.current
        if snapshot.modes.hasSteppedDown { return }
        guard snapshot.modesInForce?.isReadOnly == true else {
            throw GraphError(.unavailable, "only the master of a cluster that is read-only can have it step down")
        }
        try await onOwnThread { [self] in
            Result { () throws(GraphError) in try record(succession, snapshot.members) }
        }.get()
        do throws(GraphError) { try await home.change(.stepDown) } catch {
            // It may have ended as master because of that very mode.
            guard home.current.modes.hasSteppedDown else { throw error }
        }
    }

    /// The same for a cluster that a later timeline has superseded. Only the master does anything.
    package func stepDownAtOnce(for succession: Succession) async throws(GraphError) {
        guard home.current.isMaster, !hasSteppedDown else { return }
        try await home.change(.readOnly(true))
        try await stepDown(for: succession)
    }

    private func record(_ succession: Succession, _ members: [ClusterRegister.Member]) throws(GraphError) {
        let deadline = Instant.now + Self.coordinatorPatience
        let drawn = StandbyID.random()
        while let stored = registers.register(of: StandbyRegister.id, until: deadline) {
            let register = StandbyRegister(stored)
            if register.standbyID == drawn { return }
            let next = try register.steppingDown(
                succession, as: drawn, ofCluster: options.clusterName, members, leader: home.id)
            registers.propose(next.stored, of: StandbyRegister.id, until: deadline)
        }
        throw GraphError(.unavailable, "no majority of the coordinators answers: start them, and try again")
    }

    /// Calls the closure once, on a thread of its own, when this member has learnt that the cluster has stepped down.
    package func onStepDown(_ work: @escaping @Sendable () -> Void) {
        home.stepDownWatch.withLock {
            $0 = ClusterMember.StepDownWatch { _ = DedicatedThread(name: "martlet-switch", work) }
        }
    }

    package var hasSteppedDown: Bool { home.current.modes.hasSteppedDown }

    /// Blocks for a while. nil if the coordinators do not answer.
    package func recordedSuccession() -> Succession? {
        let stored = registers.register(of: StandbyRegister.id, until: .now + Self.coordinatorPatience)
        return stored.flatMap { StandbyRegister($0).succession }
    }
}

extension DatabaseRegistry {
    /// See ``SwitchRequest/confirm(_:)``.
    package func confirm(_ positions: FinalPositions) async throws(GraphError) {
        guard let group = ofMember?.group else {
            throw GraphError(.invalidRequest, "this server is no member of a cluster that takes writes")
        }
        let members = group.all.merging([.default: group.home]) { _, home in home }
        try positions.require(members.compactMapValues { try? $0.readableStore().applied.transactionID })
        try await onOwnThread {
            Result { () throws(GraphError) in for member in members.values { try member.upkeep.syncState() } }
        }.get()
    }
}

extension ClusterMember {
    struct StepDownWatch {
        /// Must not block.
        let tell: @Sendable () -> Void
    }
}
