internal import FileSystem
package import GraphModel

/// Where a member's users are, and how recent.
package enum UsersState: Sendable {
    /// There is only the default database, whose log orders them with the data.
    case inDefaultDatabase
    /// Up to this transaction, `system` has every change that was acknowledged before that moment.
    case inSystem(TransactionID, asOf: Instant)
    /// They are moving to `system`, or the member has not heard of them.
    case unknown
}

/// Holds entries back until the standby has the changes of privileges that preceded them.
///
/// Databases have no common order, so time has to give one:
///
/// 1. The member notes how far it has applied each database, and then the time.
/// 2. Once its users are current as of that time, their position covers every change that was acknowledged before any of
///    those entries was committed.
/// 3. Once the standby has reported that position of `system` from its disk, the entries are released.
///
/// `system` rarely changes, so the third step usually costs no round trip.
struct ReleaseGate {
    private struct Sample {
        var positions: [DatabaseID: TransactionID]
        let takenAt: Instant
        /// The transaction of `system` that must go first; nil until step 2.
        var prerequisite: TransactionID?
    }

    /// Beyond it the newest sample is replaced, so the oldest still get through.
    private static let sampleCountMaximum: Int = 64

    private var waiting: [Sample] = []
    private(set) var released: [DatabaseID: TransactionID] = [:]

    /// Step 1.
    ///
    /// - Parameter now: a moment after the positions were read.
    mutating func note(_ positions: [DatabaseID: TransactionID], now: Instant) {
        guard positions != waiting.last?.positions ?? released else { return }
        if waiting.count == Self.sampleCountMaximum { waiting.removeLast() }
        waiting.append(Sample(positions: positions, takenAt: now))
    }

    /// Steps 2 and 3.
    ///
    /// - Parameters:
    ///   - users: as they were seen after the last sample.
    ///   - standbyUsers: the standby's position in `system`; nil while it has no such store.
    mutating func advance(users: UsersState, standbyUsers: TransactionID?) {
        switch users {
        case .inDefaultDatabase:
            released = waiting.last?.positions ?? released
            waiting = []
        case .inSystem(let transaction, let asOf):
            for index in waiting.indices where waiting[index].prerequisite == nil && waiting[index].takenAt <= asOf {
                waiting[index].prerequisite = transaction
            }
        case .unknown: break
        }
        while let prerequisite = waiting.first?.prerequisite, let standbyUsers, prerequisite <= standbyUsers {
            released = waiting.removeFirst().positions
        }
        invariant(waiting.count <= Self.sampleCountMaximum, "the samples are bounded")
    }

    /// For a database whose store was replaced. The new one may have other entries under the same numbers.
    mutating func forget(_ database: DatabaseID) {
        released[database] = nil
        for index in waiting.indices { waiting[index].positions[database] = nil }
    }
}
