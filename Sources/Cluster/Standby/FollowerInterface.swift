package import GraphModel

/// One database of a standby, as the ``Follower`` sees it. All up to its position is on the disk, and is applied or waits
/// for the ``Delay``.
package struct HeldDatabase: Sendable {
    /// For messages.
    package let name: String
    /// `.none` while it has no store.
    package var storeID: StoreID = .none
    package var position: LogPosition = .zero
    /// When the primary ordered the last transaction, in ms since 1970; 0 if that is not known.
    package var orderedAt: Int64 = 0
    package var isDamaged: Bool = false
    /// Whether its checkpoints have to catch up before it takes more.
    package var isBusy: Bool = false
    /// Why it can take no entries, such as a full disk.
    package var obstacle: String?
    /// nil if all is applied.
    package var waiting: WaitingEntries?
    /// Whether no copy may replace its store, because an operator has paused the standby.
    package var keepsStore: Bool = false
    /// Whether it is here only because its stop or its drop waits for the delay.
    package var isClosedAtPrimary: Bool = false

    package init(name: String) { self.name = name }

    var hasStore: Bool { storeID != .none }

    /// A copy is of the present, and would skip what waits. Only a damaged store cannot apply that.
    var mayBeReplaced: Bool { !hasStore || !keepsStore && (waiting == nil || isDamaged) }
}

/// A connection that a standby is to keep.
package struct Link: Sendable, Equatable {
    package let source: Int
    /// That of a backup service.
    package let address: String
    /// Otherwise it is to another member of the standby.
    package let isToPrimary: Bool
}

/// One thing that a standby is to do. A *source* is the number of a ``Link``.
package enum FollowerAction: Sendable, Equatable {
    case send(StandbyMessage, source: Int)
    /// Puts entries on the disk, and applies them unless there is a delay. Both are done before the next plan.
    case append([LogRecord], DatabaseID)
    /// Copies a store beside the present one, in the background. Its end is an event.
    case copy(DatabaseID, source: Int)
    /// Serves the copy from now on.
    case install(DatabaseID, keepsFormer: Bool)
    /// Writes ``StandbyRecord/unproven`` to the disk.
    case recordUnproven(Set<DatabaseID>)
    case note(NoteLevel, String)
}

/// How a standby is doing.
package struct FollowerStatus: Sendable {
    package struct Source: Sendable {
        package let address: String
        /// Why nothing comes from it; nil while it is heard.
        package let problem: String?
    }

    package enum State: String, Sendable {
        case following
        case copying
        /// For a source, or for an operator.
        case waiting
        /// See ``HeldDatabase/isClosedAtPrimary``.
        case closed
    }

    package struct Database: Sendable {
        package let name: String
        package let state: State
        /// The address from which it comes.
        package let source: String?
        /// nil while it has no store.
        package let received: TransactionID?
        /// What the primary is known to have committed beyond that.
        package let lagTransactions: UInt64
        package let lag: Age
        package let waiting: WaitingEntries?
        package let problem: String?

        /// The last transaction that clients see.
        package var applied: TransactionID? { waiting?.applied ?? received }

        package var waitingCount: UInt64 { (received?.rawValue ?? 0) - (applied?.rawValue ?? 0) }

        /// How old the first transaction is that waits.
        package func waitingTime(wallClock: Int64) -> Milliseconds {
            waiting.map { Milliseconds(UInt64(clamping: wallClock &- $0.firstOrderedAt)) } ?? 0
        }
    }

    /// A round may have to apply a very large transaction.
    private static let roundTimeMaximum: Milliseconds = 15_000

    /// When it was made; nil before the first plan.
    var plannedAt: Instant?
    /// The members of the primary; empty at a member of a standby that is not its leader.
    package var sources: [Source] = []
    package var members: [MemberID: HeardMember] = [:]
    /// Whether it follows other members that are not the leader.
    var isWithoutLeader: Bool = false
    /// Whether some database can take no entries, for a cause on this machine.
    package var hasObstacle: Bool = false
    package var databases: [DatabaseID: Database] = [:]
    /// That of a member that is heard, or was last.
    package var primary: SourceProfile?
    package var delay: Delay = Delay()
    /// See ``StandbyRegister/leader``.
    package var leader: MemberID?
    /// `.none` at a member that has not read the register.
    package var id: StandbyID = .none
    /// For a former primary.
    package var succession: Succession?
    /// Only the leader of a cluster can rule that out.
    package var mayPrimaryAnswer: Bool = true
    /// What the members of the primary say that can be followed now.
    var primaryProfiles: [SourceProfile] = []

    package init() {}

    package var lagTransactions: UInt64 { databases.values.reduce(0) { $0 &+ $1.lagTransactions } }

    /// Whether its primary has stepped down for it, or it for a successor that is not promoted yet.
    package var isInSwitch: Bool {
        let isSuccessor = id != .none && primaryProfiles.contains { $0.successor == id }
        guard let succession else { return isSuccessor }
        let isSuccessorStandby =
            !succession.followsDisaster && primaryProfiles.contains { $0.standbyID == succession.successor }
        return isSuccessor || !succession.isGiven || isSuccessorStandby
    }

    /// Step 4 of a ``Succession``. Throws `.unavailable` unless the primary has given way to this standby, and has nothing more.
    func requireLeaveToSucceed() throws(GraphError) {
        guard id != .none, primaryProfiles.contains(where: { $0.successor == id && $0.hasGivenWay }) else {
            throw GraphError(.unavailable, "this server has not heard that the primary has given way to it")
        }
        guard let behind = databases.values.first(where: { $0.received == nil || $0.lagTransactions > 0 }) else {
            return
        }
        throw GraphError(.unavailable, "this server still lacks transactions of \(behind.name)")
    }

    /// Whether the thread that follows stands still, as it does while the disk hangs. Its links go on meanwhile.
    package func isStalled(at now: Instant) -> Bool { plannedAt.map { now >= $0 + Self.roundTimeMaximum } ?? false }

    /// What the standby tells those that follow it: see ``Offer/age``.
    ///
    /// Members without their leader may follow each other. They tell no age, so that none takes the other's for news.
    package func age(of id: DatabaseID, now: Instant) -> Milliseconds? {
        guard let database = databases[id], database.state == .following, database.problem == nil else { return nil }
        return isWithoutLeader ? nil : database.lag.value(at: now)
    }

    /// What the standby tells those that follow it: see ``Offer/committed``.
    ///
    /// In a switch the two sides follow each other. They tell only what they have, so that neither hears its own words again.
    package func committed(of id: DatabaseID) -> TransactionID {
        guard let database = databases[id], let received = database.received else { return .zero }
        return isInSwitch ? received : TransactionID(received.rawValue &+ database.lagTransactions)
    }

    /// Adds what the register of a standby cluster says, unless that is another cluster's.
    package mutating func take(_ group: StandbyGroup) {
        let register = group.obstacle == nil ? group.register : nil
        leader = register?.leader
        id = register?.standbyID ?? .none
        succession = register?.succession
    }

    /// Makes it the profile of this standby.
    package func complete(_ profile: inout SourceProfile, now: Instant) {
        // A standby's logs have what its primary writes.
        profile.protocolVersion = primary?.protocolVersion ?? profile.protocolVersion
        profile.boltAddress = primary?.boltAddress ?? ""
        profile.isStalled = isStalled(at: now)
        profile.standbyID = id
        profile.successor = succession?.successor ?? .none
        profile.hasGivenWay = succession?.isGiven ?? false
    }

    /// Of the databases that have a store.
    package var positions: [DatabaseID: TransactionID] { databases.compactMapValues(\.received) }

    package var waitingCount: UInt64 { databases.values.reduce(0) { $0 &+ $1.waitingCount } }

    /// Whether some entry that waits is due.
    package var isApplying: Bool { databases.values.contains { $0.waiting?.isDue == true } }

    /// That of the database that is furthest behind.
    package func lag(at now: Instant) -> Milliseconds { databases.values.map { $0.lag.value(at: now) }.max() ?? 0 }
}
