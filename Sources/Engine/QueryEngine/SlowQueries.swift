public import Cypher
internal import FileSystem
public import GraphModel
internal import Security
internal import Synchronization

/// Remembers the latest queries that took long, and tells of each if somebody wants to hear of them.
public final class SlowQueries: Sendable {
    /// A query that has ended, or was ended.
    public struct Report: Sendable {
        public let text: String
        public let dialect: Dialect
        public let parameters: [String: Value]
        /// Time from its start, with what a slow client took.
        public let nanoseconds: UInt64
        public let origin: QueryOrigin?
    }

    /// What is remembered of a report. Its size is bounded, and it has no parameters.
    struct Entry: Sendable {
        let text: String
        let nanoseconds: UInt64
        /// In milliseconds since 1970.
        let end: Int64
        let user: String
        let clientAddress: String
        /// The account that may see it without being an operator; nil for none.
        fileprivate let owner: String?

        fileprivate init(_ report: Report) {
            let beginning = report.text.unicodeScalars.prefix(SlowQueries.scalarCountMaximum)
            text = String(beginning) + (beginning.endIndex < report.text.endIndex ? "…" : "")
            nanoseconds = report.nanoseconds
            end = wallClockMilliseconds()
            user = String((report.origin?.user ?? "").unicodeScalars.prefix(SlowQueries.scalarCountMaximum))
            clientAddress = report.origin?.clientAddress ?? ""
            owner = report.origin?.access.user
        }
    }

    private static let entryCountMaximum = 50
    private static let scalarCountMaximum = 2000
    /// From when a query is slow while nobody wants to hear of them, in nanoseconds.
    private static let defaultThreshold: UInt64 = 1_000_000_000

    // A function that is itself the state of a mutex is wrapped anew by every access.
    private struct Listener: Sendable {
        var hear: @Sendable (Report) -> Void = { _ in }
    }
    private let threshold = Atomic<UInt64>(defaultThreshold)
    private let listener = Mutex(Listener())
    /// The oldest first.
    private let entries = Mutex<[Entry]>([])

    /// - Parameters:
    ///   - threshold: how long a query takes that `hear` is told of, in nanoseconds; nil for none.
    ///   - hear: called on the query's thread, once it has ended.
    public func tell(afterNanoseconds threshold: UInt64?, _ hear: @escaping @Sendable (Report) -> Void) {
        listener.withLock { $0 = threshold == nil ? Listener() : Listener(hear: hear) }
        self.threshold.store(threshold ?? Self.defaultThreshold, ordering: .relaxed)
    }

    /// The latest ones that a client may see, the newest first: its own, or all for who manages the server.
    func latest(for access: Access) -> [Entry] {
        let seesAll = access.allows(.operate, at: .otherQueries)
        return entries.withLock { $0 }.filter { seesAll || $0.owner == access.user }.reversed()
    }

    /// - Parameter start: in nanoseconds of the monotonic clock.
    func end(_ start: UInt64, _ makeReport: (_ nanoseconds: UInt64) -> Report) {
        let nanoseconds = monotonicNanoseconds() - start
        guard nanoseconds >= threshold.load(ordering: .relaxed) else { return }
        let report = makeReport(nanoseconds)
        let entry = Entry(report)
        entries.withLock { entries in
            if entries.count == Self.entryCountMaximum { entries.removeFirst() }
            entries.append(entry)
        }
        listener.withLock { $0 }.hear(report)
    }
}
