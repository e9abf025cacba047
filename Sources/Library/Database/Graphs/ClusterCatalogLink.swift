internal import Coordination
internal import DataScience
internal import FileSystem
internal import GraphModel

/// Joins the catalog of named graphs at one member with that of its master. The term is the master's epoch.
struct ClusterCatalogLink: CatalogLink {
    /// For an election that is under way.
    private static let masterPatience: Milliseconds = 5000
    private static let pauseNanoseconds: UInt64 = 20_000_000

    let member: ClusterMember
    let workers: DatabaseWorkers

    func ownTerm(_ control: any Interruptible) throws(GraphError) -> UInt64? {
        let deadline = Instant.now + Self.masterPatience
        repeat {
            if member.lacksLeaseForRest { member.enqueue { _, _ in } }
            if let term = leasedTerm { return term }
            if masterAddress != nil { return nil }
            try control.check()
            workers.whileBlocked { pauseThread(nanoseconds: Self.pauseNanoseconds) }
        } while .now < deadline
        throw Self.noMaster
    }

    func askMaster(_ request: [UInt8], _ control: any Interruptible) throws(GraphError) -> [UInt8] {
        guard let address = masterAddress else { throw Self.noMaster }
        var outcome: Result<[UInt8], GraphError> = .failure(Self.noMaster)
        workers.whileBlocked {
            outcome = Result { () throws(GraphError) in
                try member.calls.ask(request, at: address) { () throws(GraphError) in
                    try control.check()
                    if masterAddress != address { throw MasterCalls.unanswered("it is not heard any more") }
                }
            }
        }
        return try outcome.get()
    }

    /// Has the catalog answer the other members. A request takes a moment, so it gets a thread even if all are busy.
    func serve(_ catalog: @escaping @Sendable () -> GraphCatalog?) {
        member.calls.offer { request, reply in
            Task {
                await member.untilAwake()
                let answer = try? await workers.run(isUrgent: true) {
                    .success(leasedTerm.flatMap { catalog()?.answer(request, inTerm: $0) })
                }
                reply(answer.flatMap(\.self) ?? GraphCatalog.refusal(Self.noMaster))
            }
        }
    }

    /// The last one in which this member will never hold a lease again.
    var pastTerm: UInt64? {
        let (isMaster, epoch) = member.snapshot.withLock { ($0.isMaster, $0.epoch.rawValue) }
        return isMaster ? (epoch == 0 ? nil : epoch - 1) : epoch
    }

    private var leasedTerm: UInt64? {
        member.snapshot.withLock { snapshot in
            guard let leaseEnd = snapshot.leaseEnd, Instant.now < leaseEnd else { return nil }
            return snapshot.epoch.rawValue
        }
    }

    /// nil unless another member is known to be master.
    private var masterAddress: String? {
        let current = member.current
        guard let master = current.master, master != member.id else { return nil }
        return current.members.first { $0.id == master }?.address
    }

    private static let noMaster: GraphError = GraphError(
        .unavailable, "the master keeps the named graphs, and there is none now, or it is overloaded: try again")
}
