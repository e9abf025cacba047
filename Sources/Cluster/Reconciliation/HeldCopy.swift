internal import Coordination
internal import FileSystem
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

    /// What it goes by.
    struct Situation {
        let ownID: MemberID
        let hasWholeStore: Bool
        let syncSet: [MemberID]
        /// The members that are heard, and do not serve the database.
        let unready: Set<MemberID>
        /// Whether a query runs in it, or a transaction is open.
        let hasClients: Bool
        /// Within this time the other members learn that it takes no requests.
        let noticeTime: Milliseconds
    }

    /// - Parameter situation: is asked only for an allocated database.
    mutating func follow(_ allocation: Allocation?, now: Instant, _ situation: () -> Situation) {
        guard let allocation else { return self = HeldCopy() }
        let situation = situation()
        let isReplaced =
            !allocation.contains(situation.ownID) && allocation.primaries.allSatisfy(situation.syncSet.contains)
            && situation.unready.isDisjoint(with: allocation.members)
        vacatingSince = isReplaced ? vacatingSince ?? now : nil
        passesOn = isReplaced || !situation.hasWholeStore
        let isVacated = vacatingSince.map { since in
            let isIdle = now >= since + situation.noticeTime && !situation.hasClients
            return isIdle || now >= since + Self.vacatingTimeMaximum
        }
        assignment = Assignment(allocation, isVacated: isVacated ?? false)
    }
}
