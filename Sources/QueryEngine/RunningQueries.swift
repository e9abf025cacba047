internal import FileSystem
package import Security
internal import Synchronization

/// The queries that run now. They can be listed, and ended by name.
public final class RunningQueries: Sendable {
    public struct Entry: Sendable {
        /// The name in SHOW TRANSACTIONS, such as `query-12`.
        public let name: String
        public let text: String
        public let elapsedNanoseconds: UInt64
        public let isCancelled: Bool
        public let origin: QueryOrigin?
    }

    private struct Running: Sendable {
        let text: String
        let start: UInt64
        let control: ExecutionControl
    }

    private struct State {
        var last: UInt64 = 0
        var queries: [UInt64: Running] = [:]
    }
    private let state = BriefMutex(State())
    /// Those that took long.
    public let slow = SlowQueries()

    public init() {}

    /// Runs `body`, and lists the query while it runs.
    public func tracking<R, Failure: Error>(
        _ text: String, _ control: ExecutionControl, _ body: () throws(Failure) -> R
    ) throws(Failure) -> R {
        let query = Running(text: text, start: monotonicNanoseconds(), control: control)
        let number = state.withLock { state in
            state.last += 1
            state.queries[state.last] = query
            return state.last
        }
        defer { state.withLock { _ = $0.queries.removeValue(forKey: number) } }
        return try body()
    }

    /// The running queries, the oldest first.
    public func list() -> [Entry] {
        let now = monotonicNanoseconds()
        return state.withLock { $0.queries }.sorted { $0.key < $1.key }.map { number, query in
            Entry(
                name: "query-\(number)", text: query.text, elapsedNanoseconds: now - min(now, query.start),
                isCancelled: query.control.isCancelled, origin: query.control.origin)
        }
    }

    /// Cancels a query. Returns false when no query of this name runs.
    public func terminate(_ name: String) -> Bool {
        guard let number = name.hasPrefix("query-") ? UInt64(name.dropFirst("query-".count)) : nil,
            let query = state.withLock({ $0.queries[number] })
        else { return false }
        query.control.cancel()
        return true
    }

    // MARK: For clients

    /// The queries that a client may see: its own, or all for who manages the server.
    package func list(for access: Access) -> [Entry] {
        access.allows(.operate, at: .otherQueries) ? list() : list().filter { $0.origin?.access.user == access.user }
    }

    /// Cancels a query that the client may see. Returns false when there is none of this name.
    package func terminate(_ name: String, by access: Access) -> Bool {
        list(for: access).contains { $0.name == name } && terminate(name)
    }
}
