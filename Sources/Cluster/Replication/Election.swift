internal import GraphModel

/// One try to become, or make somebody else, the master of an epoch.
struct Election: Sendable {
    enum Phase: Sendable {
        /// Asks whether the others would agree; changes nothing anywhere.
        case preVote(agreed: Set<MemberID>)
        /// Collects promises and log positions.
        case prepare(positions: [MemberID: LogPosition])
        /// Waits for the coordinators' word.
        case decided
    }
    let epoch: Epoch
    /// The register's revision whose sync set is asked; a change of it voids the election.
    let revision: UInt64
    var phase: Phase
    /// Who has said anything, yes or no.
    var answered: Set<MemberID>
    /// When this phase began. With optimistic commits who has not answered a while later is taken for dead.
    var phaseSince: Instant
    /// Somebody still hears a master.
    var isContested = false
    var givesUpAt: Instant
    /// When those who have not promised yet are asked again.
    var asksAgainAt: Instant?

    /// Whether members have begun to write it down.
    var isUnderWay: Bool {
        if case .preVote = phase { false } else { true }
    }
}
