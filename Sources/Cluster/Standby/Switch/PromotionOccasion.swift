package import GraphModel

/// Why a standby is promoted.
package enum PromotionOccasion: Sendable, CaseIterable {
    /// It leaves its primary as it is.
    case detaching
    /// It begins a ``Timeline``, and has the primary step down if that comes back.
    case disaster
    /// See ``Succession``.
    case succeeding
    case undoing

    /// What stands for it in a request over HTTP.
    package var key: String {
        switch self {
        case .detaching: "detach"
        case .disaster: "disaster"
        case .succeeding: "switch"
        case .undoing: "undo"
        }
    }

    /// The change that promotes a standby in this state. Throws if it must not be promoted.
    ///
    /// - Parameters:
    ///   - member: nil for a single server.
    ///   - timeline: that of its default store.
    package func change(of status: FollowerStatus, at member: MemberID?, in timeline: Timeline) throws(GraphError)
        -> SideChange
    {
        switch self {
        case .detaching: return .promote
        case .disaster:
            try Self.requireSilence(status, at: member)
            // Two histories in one timeline could not be told apart, and neither would fence the other.
            return .begin(max(timeline, status.succession?.timeline ?? .first).next)
        case .succeeding:
            try status.requireLeaveToSucceed()
            return .promote
        case .undoing: return .undo
        }
    }

    /// Throws unless the primary is known not to answer.
    private static func requireSilence(_ status: FollowerStatus, at member: MemberID?) throws(GraphError) {
        guard member == status.leader else {
            throw GraphError(
                .unavailable,
                "this standby is not promoted, because only its leader can tell whether the primary answers: try again once `martlet cluster status` names one that runs, and a majority of the coordinators"
            )
        }
        guard status.mayPrimaryAnswer else { return }
        throw GraphError(
            .invalidRequest,
            "this standby is not promoted, because its primary answers, or has not been tried yet. Use --switch, or stop what is left of the primary. For a rehearsal, use --detach"
        )
    }
}
