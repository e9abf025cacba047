internal import Coordination
package import GraphModel

/// What holds for a whole member, and so for each of its databases. The default database knows it, and the others are told.
package struct ServerConditions: Sendable, Equatable {
    /// What a database has to act on, even if it rests.
    package struct Membership: Sendable, Equatable {
        /// Of all members, with the drains that are held.
        package var profiles: [MemberID: MemberProfile] = [:]
        /// The members that may be master, in ascending order.
        package var electable: [MemberID] = []
        package var removed: [MemberID] = []

        package init() {}
    }

    package var membership: Membership = Membership()
    /// The members that have not been heard lately.
    package var absent: Set<MemberID> = []
    package var isReadOnly: Bool = false
    /// That of the default database.
    package var clusterVersion: UInt16 = 1
    /// Whether this member is in touch with the master of `system`. If not, the others may have closed a database because
    /// it is dropped. Its master must not take that for a failure, and go on alone.
    package var knowsCatalog: Bool = true
    /// Empty leaves them as they are.
    package var coordinators: [String] = []

    package init() {}

    /// The order in which members of the same priority should be master of a database.
    ///
    /// Consecutive databases begin with consecutive members. The rest of the order turns too, so the databases of a member
    /// that fails go to all others in equal parts.
    package func favourites(for database: DatabaseID) -> [MemberID] {
        var rest = membership.electable
        var digits = database.rawValue
        var order: [MemberID] = []
        while !rest.isEmpty {
            let (quotient, remainder) = digits.quotientAndRemainder(dividingBy: UInt64(rest.count))
            order.append(rest.remove(at: Int(remainder)))
            digits = quotient
        }
        return order
    }
}
