/// The places at which a client may be refused. Tests leave out one after the other, to prove that each of them
/// is needed.
package enum AccessCheck: String, CaseIterable, Sendable {
    /// A request over HTTP, by its route.
    case route
    /// A job of a batch, by the route that it names.
    case job
    /// A statement, by the steps of its plan.
    case statement
    /// What a transaction has written, whatever wrote it.
    case changes
    /// Labels, types and property names that a transaction introduces.
    case names
    /// The same for each transaction of `CALL { … } IN TRANSACTIONS`.
    case namesOfPart
    /// A statement that a procedure runs.
    case innerStatement
    /// The commit of a transaction that was open: its user may have lost a role meanwhile.
    case commit
    /// What a client asks about another user.
    case otherUser
    /// The queries of other users.
    case otherQueries
    /// What a restricted user reads.
    case filter
    /// A Bolt message that begins or commits work: whether the login still holds.
    case message
    /// A Bolt message that takes more rows of a result.
    case rows

    package var isOfBolt: Bool { self == .message || self == .rows }
}
