internal import FileSystem
package import GraphModel
package import Security
package import Storage
internal import Synchronization

/// The queries that run now, and the open transactions. They can be listed, and ended by name.
public final class RunningQueries: Sendable {
    public struct Entry: Sendable {
        /// The name in SHOW TRANSACTIONS, such as `query-12`.
        public let name: String
        public let text: String
        public let elapsedNanoseconds: UInt64
        public let isCancelled: Bool
        public let origin: QueryOrigin?
        /// Whether it is an open transaction between two statements.
        package var isIdle = false
        package var wait: LockWait?
        /// The estimated memory of the running query, and of an open transaction's changes.
        var queryByteCount = 0
        var changesByteCount = 0
    }

    private struct Running: Sendable {
        let number: UInt64
        let text: String
        let start: UInt64
        let control: ExecutionControl
        var snapshot: Snapshot?
        /// False while its statement waits for its run, its commit or its next try.
        var isActive = true
    }

    private final class Numbers: Sendable {
        private let last: Atomic<UInt64> = Atomic(0)

        func next() -> UInt64 { last.wrappingAdd(1, ordering: .relaxed).newValue }
    }

    private struct State {
        let numbers: Numbers
        /// There is one for each thread and each commit under way, so a search through them is short.
        var queries: ContiguousArray<Running> = []
        var transactions: [UInt64: Open] = [:]

        func index(of number: UInt64) -> Int? { queries.lastIndex { $0.number == number } }

        func nextNumber() -> UInt64 { numbers.next() }

        /// The number of the control's statement, unless that runs already: a query within it gets one of its own.
        mutating func claimNumber(for control: ExecutionControl) -> UInt64 {
            let number = control.statementNumber
            guard number != 0 else { return nextNumber() }
            guard let index = index(of: number) else { return number }
            if queries[index].isActive { return nextNumber() }
            remove(at: index)
            return number
        }

        mutating func remove(at index: Int) {
            queries.swapAt(index, queries.count - 1)
            queries.removeLast()
        }
    }
    private struct Open {
        weak var transaction: ListedTransaction?
    }
    private let numbers: Numbers
    private let state: BriefMutex<State>
    /// Those that took long.
    public let slow: SlowQueries

    public convenience init() { self.init(beside: nil) }

    /// The databases of a server share the names of queries, and the list of the slow ones.
    init(beside other: RunningQueries?) {
        numbers = other?.numbers ?? Numbers()
        slow = other?.slow ?? SlowQueries()
        state = BriefMutex(State(numbers: numbers))
    }

    /// Runs `body`, and lists the query while it runs.
    public func tracking<R, Failure: Error>(
        _ text: String, _ control: ExecutionControl, _ body: () throws(Failure) -> R
    ) throws(Failure) -> R { try tracking(text, control, reading: nil, body) }

    func tracking<R, Failure: Error>(
        _ text: String, _ control: ExecutionControl, reading snapshot: Snapshot?, _ body: () throws(Failure) -> R
    ) throws(Failure) -> R {
        let start = monotonicNanoseconds()
        let number = state.withLock { state in
            let number = state.claimNumber(for: control)
            state.queries.append(
                Running(number: number, text: text, start: start, control: control, snapshot: snapshot))
            return number
        }
        defer {
            state.withLock { state in
                guard let index = state.index(of: number) else { return }
                guard number == control.statementNumber else { return state.remove(at: index) }
                state.queries[index].isActive = false
                state.queries[index].snapshot = nil
            }
        }
        return try body()
    }

    /// Keeps a statement listed under one name, from its planning through each try at running it. So whoever has seen it
    /// can end it.
    ///
    /// - Returns: the input of ``endStatement(_:_:)``, which must follow.
    package func beginStatement(_ control: ExecutionControl) -> UInt64 {
        let number = nextNumber()
        control.statementNumber = number
        return number
    }

    package func endStatement(_ number: UInt64, _ control: ExecutionControl) {
        control.statementNumber = 0
        state.withLock { state in
            if let index = state.index(of: number), !state.queries[index].isActive { state.remove(at: index) }
        }
    }

    /// Of the statement that runs under a control.
    func text(of control: ExecutionControl) -> String? {
        state.withLock { $0.queries.last { $0.control === control }?.text }
    }

    static func name(_ number: UInt64) -> String { "query-\(number)" }

    func nextNumber() -> UInt64 { numbers.next() }

    func add(_ transaction: ListedTransaction) {
        state.withLock { $0.transactions[transaction.number] = Open(transaction: transaction) }
    }

    func remove(transaction number: UInt64) { state.withLock { $0.transactions[number] = nil } }

    package var isEmpty: Bool { state.withLock { $0.queries.isEmpty && $0.transactions.isEmpty } }

    /// The oldest first. A query of an open transaction is listed under the name of that.
    public func list() -> [Entry] {
        let now = monotonicNanoseconds()
        let state = state.withLock { $0 }
        var (queries, entries) = (state.queries, [UInt64: Entry]())
        for transaction in state.transactions.values.compactMap(\.transaction) {
            let (control, activity) = (transaction.control, transaction.activity())
            let running = queries.firstIndex { $0.control === control }.map { queries.remove(at: $0) }
            let text = running?.text ?? (control == nil ? "" : activity.statement)
            entries[transaction.number] = Entry(
                name: transaction.name, text: text, elapsedNanoseconds: now - min(now, transaction.start),
                isCancelled: transaction.isTerminated, origin: transaction.origin, isIdle: text.isEmpty,
                wait: activity.wait, queryByteCount: running?.control.reservedByteCount ?? 0,
                changesByteCount: activity.byteCount)
        }
        for query in queries {
            entries[query.number] = Entry(
                name: Self.name(query.number), text: query.text, elapsedNanoseconds: now - min(now, query.start),
                isCancelled: query.control.isCancelled, origin: query.control.origin,
                queryByteCount: query.control.reservedByteCount)
        }
        return entries.sorted { $0.key < $1.key }.map(\.value)
    }

    /// Cancels a query, or rolls a transaction back. Returns false when there is none of this name.
    public func terminate(_ name: String) -> Bool {
        guard let number = name.hasPrefix("query-") ? UInt64(name.dropFirst("query-".count)) : nil else { return false }
        let (query, open) = state.withLock { ($0.queries.first { $0.number == number }, $0.transactions[number]) }
        query?.control.cancel()
        open?.transaction?.terminate()
        return query != nil || open != nil
    }

    /// Cancels all queries, and rolls all transactions back.
    package func terminateAll(because reason: GraphError) {
        let state = state.withLock { $0 }
        for query in state.queries { query.control.cancel(because: reason) }
        for open in state.transactions.values { open.transaction?.terminate(because: reason) }
    }

    /// The queries and open transactions of clients that have not been told to end.
    package var memoryHolders: [MemoryHolder] {
        let now = monotonicNanoseconds()
        let state = state.withLock { $0 }
        let queries = state.queries.filter { $0.isActive && !$0.control.isCancelled }.map { query in
            MemoryHolder(
                name: Self.name(query.number), byteCount: query.control.reservedByteCount,
                runningNanoseconds: now - min(now, query.start), snapshot: query.snapshot
            ) { query.control.cancel(because: $0) }
        }
        let open = state.transactions.values.compactMap(\.transaction).filter { !$0.isTerminated }
        return queries
            + open.map { transaction in
                MemoryHolder(
                    name: transaction.name, byteCount: transaction.activity().byteCount, runningNanoseconds: 0,
                    snapshot: transaction.snapshot
                ) { transaction.terminate(because: $0) }
            }
    }

    // MARK: For clients

    /// The queries that a client may see or end: its own, and those of the users for whom it has the privilege.
    package func list(for access: Access, to action: Action = .showTransaction) -> [Entry] {
        list().filter { access.allows(action, ofTransactionOf: $0.origin?.access.user) }
    }

    /// Cancels a query that the client may end. Returns false when there is none of this name.
    package func terminate(_ name: String, by access: Access) -> Bool {
        list(for: access, to: .terminateTransaction).contains { $0.name == name } && terminate(name)
    }
}
