package import GraphModel

/// A primary or its standby, as the command of a planned switch reaches it.
package protocol SwitchSide {
    /// All that the first one to answer knows of, itself included. Throws `.network` if none answers.
    func members() async throws(GraphError) -> [SwitchMember]
    /// After a throw it may have taken effect.
    func ask(_ member: SwitchMember, to request: SwitchRequest) async throws(GraphError)
    /// Ends read-only mode. Returns warnings.
    func endReadOnlyMode() async throws(GraphError) -> [String]
    /// Returns when a side that was promoted takes writes.
    func untilPrimary() async throws(GraphError)
}

/// The time of that command.
package protocol SwitchClock {
    var now: Instant { get }
    func pause(for time: Milliseconds) async
}

/// What the command asks of one member.
package enum SwitchRequest: Sendable, Equatable {
    /// It changes nothing, and fails if the member could not step down.
    case checkStepDown(Succession)
    /// For the master of a cluster. It succeeds once no transaction is under way in any database.
    case stopWrites
    /// For each member of a cluster. It succeeds once a loss of power cannot make the member forget these.
    case confirm(FinalPositions)
    case stepDown(Succession)
    case giveWay(to: StandbyID)
    case promote(PromotionOccasion)
}

/// The last transaction of each database, as the standby has it once the primary has stopped writing.
///
/// A member that steps down cuts its logs after what it knows to be committed. So each member first confirms that it has applied
/// exactly these. Then the standby lacks nothing, and an undo loses nothing, whichever members it has to do without.
package struct FinalPositions: Sendable, Equatable {
    package let byDatabase: [DatabaseID: TransactionID]

    package init(_ byDatabase: [DatabaseID: TransactionID]) { self.byDatabase = byDatabase }

    /// Throws `.unavailable` unless they are those of a member.
    ///
    /// - Parameter applied: for each database of which it has a store.
    package func require(_ applied: [DatabaseID: TransactionID]) throws(GraphError) {
        guard let (database, own) = applied.sorted(by: { $0.key < $1.key }).first(where: { byDatabase[$0] != $1 })
        else {
            return
        }
        let other = byDatabase[database]?.description ?? "no store"
        throw GraphError(
            .unavailable, "it has applied \(own) of database \(database.rawValue), and the standby has \(other)")
    }
}

/// What one server says of itself.
package struct SwitchMember: Sendable {
    /// At a standby.
    package struct Following: Sendable {
        /// `.none` at a member that has not read its coordinators.
        package var id: StandbyID = .none
        package var backupAddress: String?
        package var isLeader: Bool = false
        package var hasDelay: Bool = false
        package var lag: Milliseconds = 0
        /// At a former primary: see ``Succession``.
        package var successor: StandbyID = .none
        package var hasGivenWay: Bool = false
        /// The last transaction of each database that has a store.
        package var positions: [DatabaseID: TransactionID] = [:]

        package init() {}
    }

    /// For messages.
    package let name: String
    package let address: String
    /// If not, nothing below is known.
    package var answers: Bool = false
    package var isInCluster: Bool = false
    package var isMaster: Bool = false
    package var isReadOnly: Bool = false
    package var problem: String?
    /// nil at a primary.
    package var following: Following?

    package init(name: String, address: String) {
        self.name = name
        self.address = address
    }

    var isStandby: Bool { following != nil }
    var hasGivenWay: Bool { following?.hasGivenWay == true }
}
