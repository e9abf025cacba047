package import GraphModel

/// What one member knows of whether all databases of its cluster go by read-only mode. The default database has the mode, and
/// the others learn it from their members.
package struct ReadOnlyConfirmation {
    private let ownID: MemberID
    private let presences: [MemberID: Presence]
    /// Those of the databases that are open here, beside the default one.
    package var masters: [MemberID] = []
    /// Whether a member that is not heard may be master of a database that is not open here, and still commit.
    package var mayHaveUnknownMaster: Bool = false

    /// - Parameter presences: of each member that has been heard within a lease, this one too.
    package init(at ownID: MemberID, _ presences: [MemberID: Presence]) {
        self.ownID = ownID
        self.presences = presences
    }

    /// With read-only mode, nothing that a master has ordered may be under way any more.
    package func confirms(isReadOnly: Bool) -> Bool {
        guard presences[ownID] != nil, presences.values.allSatisfy({ $0.isReadOnly == isReadOnly }) else {
            return false
        }
        guard isReadOnly else { return true }
        let hasOrders = presences.values.contains { $0.reports.values.contains(where: \.hasOrders) }
        let hasUnheardMaster = masters.contains { presences[$0] == nil }
        return !hasOrders && !hasUnheardMaster && !mayHaveUnknownMaster
    }
}
