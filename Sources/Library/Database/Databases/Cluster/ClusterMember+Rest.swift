internal import FileSystem
internal import GraphModel
internal import Replication

// A member whose database may rest. See `MemberCore+Rest.swift`.
extension ClusterMember {
    /// The last snapshot, as it would be now.
    var current: MemberSnapshot {
        var current = snapshot.withLock { $0 }
        guard current.isResting else { return current }
        let options = configuration.replication
        shared?.restWatch.withLock {
            current.advance(by: $0, of: options.database, leaseTime: options.leaseTime, now: .now)
        }
        if current.isMaster, let shared, .now >= shared.catalogLeaseEnd, assignment.withLock({ $0 != nil }) {
            current.obstacle = .noQuorum
        }
        return current
    }

    /// Gives the request of a client to the member's thread. One for a database that rests may have to wait at the ``WakeGate``.
    ///
    /// - Parameter refuse: is called instead of the job if the member is overloaded, or has ended.
    func request(_ job: @escaping Job, orRefuse refuse: @escaping @Sendable (GraphError) -> Void) {
        guard let shared, snapshot.withLock({ $0.isResting }) else {
            if !enqueue(job) { refuse(Self.closed) }
            return
        }
        shared.wakeGate.enter(configuration.replication.database) { [self] refusal in
            if let refusal { return refuse(refusal) }
            if !enqueue(job) { refuse(Self.closed) }
        }
    }

    /// Whether it is master, and has given up its lease to rest.
    var lacksLeaseForRest: Bool { shared != nil && snapshot.withLock { $0.isMaster && ($0.isResting || $0.isWaking) } }

    /// Wakes the database, and calls `done` once a master has its lease again, or has waited for it in vain.
    func whenAwake(done: @escaping @Sendable () -> Void) {
        letClientWait(deadline: nil, until: { !$0.isResting && !$0.isWaking }, done: done)
    }

    func untilAwake() async {
        guard lacksLeaseForRest else { return }
        await withCheckedContinuation { continuation in whenAwake { continuation.resume() } }
    }
}
