internal import FileSystem
package import GraphModel

/// Decides when a standby applies the entries that it has received. It is a value without a clock or I/O.
///
/// | the delay | an entry is due |
/// | --- | --- |
/// | runs | once the standby's clock is its length past the time at which the primary ordered the entry |
/// | is paused | never |
/// | is paused, with a target | if it is not beyond the target |
///
/// Each database applies its entries in order, up to the first one that is not due. So it always holds a prefix.
package struct Delay: Sendable, Equatable {
    package enum Command: Sendable, Equatable {
        case pause
        case resume
        /// This and the next two leave it paused.
        case applyReceived
        /// In ms since 1970.
        case applyUpToTime(Int64)
        case applyUpTo(TransactionID, in: DatabaseID)

        /// For the log: what the standby does from now on.
        package var effect: String {
            switch self {
            case .pause: "is paused"
            case .resume: "goes on with its delay"
            case .applyReceived: "applies all that it has received, and is paused then"
            case .applyUpToTime(let time): "applies up to \(timestampText(time)), and is paused then"
            case .applyUpTo(let transaction, let database):
                "applies database \(database.rawValue) up to \(transaction), and is paused then"
            }
        }
    }

    /// A database that clients can name, and that has a store.
    package struct Progress: Sendable {
        package let name: String
        package let applied: TransactionID
        /// When the primary ordered that, in ms since 1970; 0 if that is not known.
        package let appliedAt: Int64
        package let received: TransactionID

        package init(name: String, applied: TransactionID, appliedAt: Int64, received: TransactionID) {
            self.name = name
            self.applied = applied
            self.appliedAt = appliedAt
            self.received = received
        }
    }

    private enum Target: Sendable, Equatable {
        case time(Int64)
        case transactions([DatabaseID: TransactionID])
    }

    package let length: Milliseconds
    package private(set) var isPaused: Bool
    private var target: Target?

    package init(length: Milliseconds = 0, isPaused: Bool = false) {
        self.length = length
        self.isPaused = isPaused
    }

    /// - Parameters:
    ///   - orderedAt: by the clock of the primary's master.
    ///   - wallClock: the standby's own. Both are in ms since 1970.
    package func isDue(_ transaction: TransactionID, of database: DatabaseID, orderedAt: Int64, wallClock: Int64)
        -> Bool
    {
        invariant(isPaused || target == nil, "only a paused delay has a target")
        guard isPaused else { return length == 0 || orderedAt <= wallClock &- Int64(clamping: length.rawValue) }
        return switch target {
        case nil: false
        case .time(let time): orderedAt <= time
        case .transactions(let ends): transaction <= ends[database] ?? .zero
        }
    }

    // MARK: Commands

    /// Throws `.invalidRequest`, and changes nothing, for a target at which the standby would not end.
    ///
    /// - Parameter received: the last transaction of each database, also of those that are not in `served`.
    package mutating func obey(
        _ command: Command, served: [DatabaseID: Progress], received: [DatabaseID: TransactionID], wallClock: Int64
    ) throws(GraphError) {
        guard length > 0 else {
            throw GraphError(
                .invalidRequest, "this standby has no delay, and applies all that it gets: set ha.standby_delay")
        }
        switch command {
        case .pause, .resume: target = nil
        case .applyReceived: target = .transactions(received)
        case .applyUpToTime(let time):
            try Self.requireReachable(time, served, wallClock: wallClock)
            target = .time(time)
        case .applyUpTo(let transaction, let database):
            try Self.requireReachable(transaction, served[database])
            target = .transactions([database: transaction])
        }
        isPaused = command != .resume
    }

    private static func requireReachable(_ time: Int64, _ served: [DatabaseID: Progress], wallClock: Int64)
        throws(GraphError)
    {
        guard time <= wallClock else {
            throw GraphError(
                .invalidRequest,
                "\(timestampText(time)) is still to come, at \(timestampText(wallClock)): name an earlier time")
        }
        guard let beyond = served.values.filter({ $0.appliedAt > time }).min(by: { $0.name < $1.name }) else { return }
        throw GraphError(
            .invalidRequest,
            "\(beyond.name) has applied \(beyond.applied) of \(timestampText(beyond.appliedAt)), and cannot go back to \(timestampText(time)): restore a backup, or name a transaction of another database"
        )
    }

    private static func requireReachable(_ transaction: TransactionID, _ progress: Progress?) throws(GraphError) {
        guard let progress else {
            throw GraphError(.invalidRequest, "the standby has no store of this database: wait for its copy")
        }
        guard transaction >= progress.applied else {
            throw GraphError(
                .invalidRequest,
                "\(progress.name) has applied \(progress.applied), and cannot go back to \(transaction): restore a backup"
            )
        }
        guard transaction <= progress.received else {
            throw GraphError(
                .invalidRequest,
                "\(progress.name) has received nothing after \(progress.received), so not \(transaction): name an earlier one"
            )
        }
    }
}

/// The entries of one database that a standby has on its disk, and has not applied.
package struct WaitingEntries: Sendable, Equatable {
    /// The transaction before the first one.
    package let applied: TransactionID
    /// When the primary ordered the first one, in ms since 1970.
    package let firstOrderedAt: Int64
    /// Whether the first one is to be applied now.
    package let isDue: Bool

    package init(after applied: TransactionID, firstOrderedAt: Int64, isDue: Bool) {
        self.applied = applied
        self.firstOrderedAt = firstOrderedAt
        self.isDue = isDue
    }
}
