internal import GraphModel
internal import Replication
internal import Storage

/// What a member does for its clients while its copy of an allocated database is made, or given up.
///
/// A copy that is not whole yet takes no requests. A surplus one serves until the members that replace it do. Then it takes no
/// new requests, lets those end that run, and tells its engine that it is vacated.
struct HeldCopy {
    /// Transactions that take longer are ended, with an error that lets drivers repeat them.
    private static let vacatingTimeMaximum: Milliseconds = 30_000

    private(set) var assignment: Assignment?
    /// Whether new requests go to other members.
    private(set) var passesOn: Bool = false
    private var vacatingSince: Instant?

    mutating func follow(_ allocation: Allocation?, of database: OpenDatabase, in cluster: ClusterState, now: Instant) {
        guard let allocation else { return self = HeldCopy() }
        // One that is not heard is not waited for.
        let isServedByOthers = allocation.members.allSatisfy { member in
            cluster.presences[member].map { $0.reports[database.identity.id]?.isServing == true } ?? true
        }
        let hasItsPrimaries = allocation.primaries.allSatisfy(database.syncSet.contains)
        let isReplaced = !allocation.contains(cluster.ownID) && hasItsPrimaries && isServedByOthers
        let hasWholeStore = database.hasStore && !database.isCopying && database.hasJoined
        vacatingSince = isReplaced ? vacatingSince ?? now : nil
        passesOn = isReplaced || !hasWholeStore
        let isVacated = vacatingSince.map { since in
            // Within a lease the other members learn that it takes no requests.
            let isIdle = now >= since + cluster.leaseTime && !database.hasClients
            return isIdle || now >= since + Self.vacatingTimeMaximum
        }
        assignment = Assignment(allocation, isVacated: isVacated ?? false)
    }
}
