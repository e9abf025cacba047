public import Cypher
internal import FileSystem
public import GraphModel
internal import Synchronization

/// Tells of queries that took long, if somebody wants to hear of them.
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

    // A function that is itself the state of a mutex is wrapped anew by every access.
    private struct Listener: Sendable {
        var hear: @Sendable (Report) -> Void = { _ in }
    }
    private let threshold = Atomic<UInt64>(.max)
    private let listener = Mutex(Listener())

    /// - Parameters:
    ///   - threshold: how long a query takes that `hear` is told of, in nanoseconds; nil for none.
    ///   - hear: called on the query's thread, once it has ended.
    public func tell(afterNanoseconds threshold: UInt64?, _ hear: @escaping @Sendable (Report) -> Void) {
        listener.withLock { $0.hear = hear }
        self.threshold.store(threshold ?? .max, ordering: .relaxed)
    }

    /// When a query starts; 0 when nobody wants to hear of it.
    func start() -> UInt64 { threshold.load(ordering: .relaxed) == .max ? 0 : monotonicNanoseconds() }

    /// - Parameter start: from ``start()``.
    func end(_ start: UInt64, _ report: (_ nanoseconds: UInt64) -> Report) {
        guard start != 0 else { return }
        let nanoseconds = monotonicNanoseconds() - start
        guard nanoseconds >= threshold.load(ordering: .relaxed) else { return }
        listener.withLock { $0 }.hear(report(nanoseconds))
    }
}
