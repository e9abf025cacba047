internal import FileSystem
package import GraphModel

/// A request, and the transaction that has carried it out.
package struct CommittedRequest: Sendable, Equatable {
    package let id: RequestID
    package let transaction: TransactionID
}

/// Remembers which transaction carried out which request, for the latest requests. It is a part of a store's state:
/// members that have applied the same transactions have the same ledger.
struct RequestLedger: Sendable {
    typealias Entry = CommittedRequest

    /// The most requests that are remembered. Beyond that the oldest are forgotten.
    static let countMaximum = 65_536

    private(set) var entries = ReleasingQueue<Entry>()
    private var byKey: [RequestID: Entry] = [:]

    init(_ entries: [Entry]) { for entry in entries { add(entry) } }

    /// The request with the same ``RequestID/key``.
    subscript(id: RequestID) -> Entry? { byKey[id.key] }

    mutating func add(_ entry: Entry) {
        entries.append(entry)
        byKey[entry.id.key] = entry
        guard entries.count > Self.countMaximum, let oldest = entries.removeFirst() else { return }
        if self[oldest.id] == oldest { byKey[oldest.id.key] = nil }
    }
}

/// The ledger of everything that a store has applied. The thread that applies entries changes it, and any thread may
/// look requests up.
package final class AppliedRequests: Sendable {
    private let ledger: BriefMutex<RequestLedger>

    init(_ entries: [RequestLedger.Entry]) { ledger = BriefMutex(RequestLedger(entries)) }

    subscript(id: RequestID) -> TransactionID? { first(like: id)?.transaction }
    /// The request with the same ``RequestID/key``.
    package func first(like id: RequestID) -> CommittedRequest? { ledger.withLock { $0[id] } }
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

    subscript(id: RequestID) -> TransactionID? { ordered[id.key] ?? applied?[id] }

    mutating func record(_ id: RequestID, _ transaction: TransactionID) {
        guard CommitTag(id) == nil else { return }
        ordered[id.key] = transaction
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
