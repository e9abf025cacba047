internal import Database
internal import FileSystem
internal import GraphModel
internal import QueryEngine

/// Carries the rows of a statement from its query thread to the caller. At its bound the query waits.
final class RowPipe: Sendable {
    private struct State {
        /// nil once the statement has ended: a result that the caller keeps must not keep a closed database in memory.
        var running: (control: ExecutionControl, database: Database)?
        var columns: [String]?
        var chunks: [Chunk] = []
        var hasSent: Bool = false
        var isAbandoned: Bool = false
        var outcome: Result<ChunkCollector, GraphError>?
    }

    enum Delivered {
        case chunk(Chunk)
        /// After the last chunk.
        case end(Result<ChunkCollector, GraphError>)
    }

    private static let chunkCountMaximum: Int = 2
    /// A query that waits looks at its control so often.
    private static let pauseNanoseconds: UInt64 = 50_000_000

    private let state: Monitor<State>

    init(_ control: ExecutionControl, in database: Database) {
        state = Monitor(State(running: (control, database)))
        control.takesVectors = true
    }

    // MARK: For the statement

    /// Whether the caller may have seen rows, so that the statement cannot run again.
    var hasSent: Bool { state.withLock { $0.hasSent } }

    func send(_ chunk: Chunk, columns: [String]) throws(GraphError) {
        while let (control, database) = state.withLock({ $0.chunks.count >= Self.chunkCountMaximum ? $0.running : nil })
        {
            database.whileBlocked {
                _ = state.wait(untilNanoseconds: monotonicNanoseconds() + Self.pauseNanoseconds) {
                    $0.chunks.count < Self.chunkCountMaximum || control.isCancelled ? true : nil
                }
            }
            try control.check()
        }
        state.change { state in
            state.columns = columns
            state.chunks.append(chunk)
            state.hasSent = true
        }
    }

    func finish(_ outcome: Result<ChunkCollector, GraphError>) {
        state.change { state in
            state.outcome = outcome
            state.running = nil
        }
    }

    // MARK: For the caller

    /// nil once the statement has ended.
    var control: ExecutionControl? { state.withLock { $0.running?.control } }

    func cancel(because reason: GraphError = .cancelled) {
        control?.cancel(because: reason)
        state.change { _ in }
    }

    /// Whether the caller has given up the rest of its rows. Only a statement that changes nothing sends any before its end.
    var isAbandoned: Bool { state.withLock { $0.isAbandoned } }

    func abandon() {
        let isRunning = state.withLock { state in
            if state.outcome == nil { state.isAbandoned = true }
            return state.outcome == nil
        }
        if isRunning { cancel() }
    }

    /// Waits for the first rows, and gives their columns; nil when the statement has ended without sending any.
    func firstColumns(_ cancellation: Cancellation) -> [String]? {
        cancellation.wait(on: state, cancel: { cancel() }) { $0.hasSent || $0.outcome != nil ? .some($0.columns) : nil }
    }

    func take(_ cancellation: Cancellation) -> Delivered {
        if cancellation.isRequested { cancel() }
        defer { state.signal() }
        return cancellation.wait(on: state, cancel: { cancel() }) { state in
            state.chunks.isEmpty ? state.outcome.map(Delivered.end) : .chunk(state.chunks.removeFirst())
        }
    }

    func waitForEnd() -> Result<ChunkCollector, GraphError>? { state.wait { $0.outcome } }
}
