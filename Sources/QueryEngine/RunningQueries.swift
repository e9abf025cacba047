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
        let number: UInt64
        let text: String
        let start: UInt64
        let control: ExecutionControl
    }

    private struct State {
        var last: UInt64 = 0
        /// There is about one for each thread, so a search through them is short.
        var queries: ContiguousArray<Running> = []
    }
    private let state = BriefMutex(State())
    /// Those that took long.
    public let slow = SlowQueries()

    public init() {}

    /// Runs `body`, and lists the query while it runs.
    public func tracking<R, Failure: Error>(
        _ text: String, _ control: ExecutionControl, _ body: () throws(Failure) -> R
    ) throws(Failure) -> R {
        let start = monotonicNanoseconds()
        let number = state.withLock { state in
            state.last += 1
            state.queries.append(Running(number: state.last, text: text, start: start, control: control))
            return state.last
        }
        defer {
            state.withLock { state in
                guard let index = state.queries.lastIndex(where: { $0.number == number }) else { return }
                state.queries.swapAt(index, state.queries.count - 1)
                state.queries.removeLast()
            }
        }
        return try body()
    }

    /// The running queries, the oldest first.
    public func list() -> [Entry] {
        let now = monotonicNanoseconds()
        return state.withLock { $0.queries }.sorted { $0.number < $1.number }.map { query in
            Entry(
                name: "query-\(query.number)", text: query.text, elapsedNanoseconds: now - min(now, query.start),
                isCancelled: query.control.isCancelled, origin: query.control.origin)
        }
    }

    /// Cancels a query. Returns false when no query of this name runs.
    public func terminate(_ name: String) -> Bool {
        guard let number = name.hasPrefix("query-") ? UInt64(name.dropFirst("query-".count)) : nil,
            let query = state.withLock({ $0.queries.first { $0.number == number } })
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
