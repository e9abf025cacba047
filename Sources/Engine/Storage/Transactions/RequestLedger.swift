internal import FileSystem
internal import GraphModel

/// Remembers which transaction carried out which request, for the latest requests. It is a part of a store's state:
/// members that have applied the same transactions have the same ledger.
struct RequestLedger: Sendable {
    struct Entry: Sendable, Equatable {
        let id: RequestID
        let transaction: TransactionID
    }

    /// The most requests that are remembered. Beyond that the oldest are forgotten.
    static let countMaximum = 65_536

    private(set) var entries = ReleasingQueue<Entry>()
    private var transactions: [RequestID: TransactionID] = [:]

    init(_ entries: [Entry]) { for entry in entries { add(entry) } }

    subscript(id: RequestID) -> TransactionID? { transactions[id] }

    mutating func add(_ entry: Entry) {
        entries.append(entry)
        transactions[entry.id] = entry.transaction
        guard entries.count > Self.countMaximum, let oldest = entries.removeFirst() else { return }
        if transactions[oldest.id] == oldest.transaction { transactions[oldest.id] = nil }
    }
}

/// The ledger of everything that a store has applied. The thread that applies entries changes it, and any thread may
/// look requests up.
final class AppliedRequests: Sendable {
    private let ledger: BriefMutex<RequestLedger>

    init(_ entries: [RequestLedger.Entry]) { ledger = BriefMutex(RequestLedger(entries)) }

    subscript(id: RequestID) -> TransactionID? { ledger.withLock { $0[id] } }
    var entries: [RequestLedger.Entry] { ledger.withLock { $0.entries.elements } }
    /// The transaction of the latest request. All requests up to it are in the ledger, or were.
    var latest: TransactionID { ledger.withLock { $0.entries.last?.transaction ?? .zero } }

    func add(_ entries: [RequestLedger.Entry]) { ledger.withLock { for entry in entries { $0.add(entry) } } }
}

/// Finds every request that is in the log, whether its transaction is applied yet or not. For the ``Sequencer``, which
/// must not order a request a second time.
struct OrderedRequests: Sendable {
    private var applied: AppliedRequests?
    private var ordered: [RequestID: TransactionID] = [:]
    /// When this many requests are in `ordered`, those that the store has applied meanwhile are dropped from it.
    private var shortenAt = Self.shortenAtMinimum
    private static let shortenAtMinimum = 1024

    init(_ applied: AppliedRequests) { self.applied = applied }

    subscript(id: RequestID) -> TransactionID? { ordered[id] ?? applied?[id] }

    mutating func record(_ id: RequestID, _ transaction: TransactionID) {
        guard CommitTag(id) == nil else { return }
        ordered[id] = transaction
        guard ordered.count >= shortenAt else { return }
        let latest = applied?.latest ?? .zero
        ordered = ordered.filter { $0.value > latest }
        shortenAt = max(Self.shortenAtMinimum, 2 * ordered.count)
    }

    /// Forgets all requests. Only for tests that break this rule on purpose.
    mutating func forget() {
        applied = nil
        ordered = [:]
    }
}
