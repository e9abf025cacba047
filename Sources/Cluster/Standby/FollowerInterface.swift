package import GraphModel

/// One database of a standby, as the ``Follower`` sees it. All that its log has is on the disk and applied.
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

    package init(name: String) { self.name = name }

    var hasStore: Bool { storeID != .none }
}

/// One thing that a standby is to do. A *source* is an index into the addresses of the primary.
package enum FollowerAction: Sendable, Equatable {
    case send(StandbyMessage, source: Int)
    /// Puts entries on the disk, and applies them. Both are done before the next plan.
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
    }

    package struct Database: Sendable {
        package let name: String
        package let state: State
        /// The address from which it comes.
        package let source: String?
        /// nil while it has no store.
        package let applied: TransactionID?
        /// What the primary is known to have committed beyond that.
        package let lagTransactions: UInt64
        package let lag: Age
        package let problem: String?
    }

    package var sources: [Source] = []
    package var databases: [DatabaseID: Database] = [:]
    /// That of a member that is heard, or was last.
    package var primary: SourceProfile?

    package init() {}

    package var lagTransactions: UInt64 { databases.values.reduce(0) { $0 &+ $1.lagTransactions } }

    /// That of the database that is furthest behind.
    package func lag(at now: Instant) -> Milliseconds { databases.values.map { $0.lag.value(at: now) }.max() ?? 0 }
}
