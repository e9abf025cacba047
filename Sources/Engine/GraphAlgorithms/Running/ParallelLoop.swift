internal import FileSystem
internal import GraphModel
internal import Synchronization

/// One loop that the caller's thread shares with helpers.
///
/// 1. Each thread takes the next chunk until none is left.
/// 2. The caller closes the loop, and waits for the helpers that are inside.
///
/// A helper that comes later finds it closed. So the caller never waits for a thread that has not begun.
final class ParallelLoop: Sendable {
    /// `worker` is 0 for the caller, and counts up for the helpers.
    typealias Body = @Sendable (_ chunk: Range<Int>, _ worker: Int) -> Void

    private struct State {
        /// nil once the loop is closed.
        var body: Body?
        var enteredCount: Int = 0
        var insideCount: Int = 0
    }

    let chunkCount: Int
    private let count: Int
    private let chunkSize: Int
    private let progress: JobProgress
    private let nextChunk: Atomic<Int> = Atomic(0)
    private let state: Monitor<State>

    init(count: Int, chunkSize: Int, progress: JobProgress, _ body: @escaping Body) {
        self.count = count
        self.chunkSize = chunkSize
        self.progress = progress
        chunkCount = (count + chunkSize - 1) / chunkSize
        state = Monitor(State(body: body))
    }

    /// For the caller. It calls `check` before each of its chunks. No helper is inside when it returns or throws.
    func run(check: () throws(GraphError) -> Void) throws(GraphError) {
        guard let body = state.withLock({ $0.body }) else { preconditionFailure("a loop runs twice") }
        defer { close() }
        repeat { try check() } while work(body, as: 0)
    }

    func help() {
        let entry: (body: Body, worker: Int)? = state.withLock { state in
            guard let body = state.body else { return nil }
            state.enteredCount += 1
            state.insideCount += 1
            return (body, state.enteredCount)
        }
        guard let entry else { return }
        while work(entry.body, as: entry.worker) {}
        state.change { $0.insideCount -= 1 }
    }

    /// Returns false when no chunk is left.
    private func work(_ body: Body, as worker: Int) -> Bool {
        let number = nextChunk.add(1, ordering: .relaxed).oldValue
        guard number < chunkCount else { return false }
        let chunk = number * chunkSize..<min(count, (number + 1) * chunkSize)
        body(chunk, worker)
        progress.advance(by: chunk.count)
        return true
    }

    private func close() {
        nextChunk.store(chunkCount, ordering: .relaxed)
        state.withLock { $0.body = nil }
        _ = state.wait { $0.insideCount == 0 ? true : nil }
    }
}
