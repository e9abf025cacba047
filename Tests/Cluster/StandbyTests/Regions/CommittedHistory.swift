import GraphModel
import Standby
import Storage
import Synchronization

/// What the primaries of a ``RegionWorld`` have committed, and what their clients have been told.
///
/// Checksums are chained. So a store whose last position is known holds a prefix of a committed history. And where two sides
/// write, or a switch leaves out a transaction, one timeline gets two entries under one number.
final class CommittedHistory: Sendable {
    struct Write: Sendable {
        let mark: Int64
        let store: StoreID
        /// That of its store when it was sent.
        let timeline: Timeline
    }

    private struct Place: Hashable {
        let store: StoreID
        let timeline: UInt32
        let transaction: TransactionID

        init(_ position: LogPosition, in store: Store) {
            self.store = store.storeID
            timeline = Timeline(of: position).rawValue
            transaction = position.transactionID
        }
    }

    private let entries = Mutex<[Place: (checksum: UInt64, member: String)]>([:])
    private let answers = Mutex<(acknowledged: [Write], refused: [Write])>(([], []))

    /// Takes what a member of a primary has made readable. Returns a contradiction.
    func noteCommitted(in store: Store, after known: TransactionID, by member: String) -> String? {
        entries.withLock { entries in
            var transaction = store.applied.transactionID
            while transaction > known, let position = Self.position(of: transaction, in: store) {
                let place = Place(position, in: store)
                if let first = entries[place] {
                    // The entries before it are the same too.
                    if first.checksum == position.checksum { return nil }
                    return
                        "\(member) has committed \(position) in store \(store.storeID), and \(first.member) another one"
                }
                entries[place] = (position.checksum, member)
                transaction = TransactionID(transaction.rawValue - 1)
            }
            return nil
        }
    }

    private static func position(of transaction: TransactionID, in store: Store) -> LogPosition? {
        transaction == store.applied.transactionID ? store.applied : store.knownPosition(of: transaction)
    }

    var lastTimeline: Timeline { Timeline(entries.withLock { $0.keys.map(\.timeline).max() } ?? 0) }

    /// Whether all that a store has applied was committed.
    func has(_ store: Store) -> Bool {
        let position = store.applied
        return position.transactionID == .zero
            || entries.withLock { $0[Place(position, in: store)]?.checksum == position.checksum }
    }

    // MARK: Clients

    var acknowledged: [Write] { answers.withLock { $0.acknowledged } }
    var refused: [Write] { answers.withLock { $0.refused } }

    func note(_ outcome: Result<TransactionID, GraphError>, of write: Write) {
        answers.withLock { answers in
            guard case .failure(let error) = outcome, error.committedTransaction == nil else {
                return answers.acknowledged.append(write)
            }
            if error.code != .outcomeUnknown { answers.refused.append(write) }
        }
    }
}
