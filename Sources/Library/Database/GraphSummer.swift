internal import FileSystem
internal import GraphModel
internal import Storage
internal import Synchronization

/// Works out what graphs come to, one at a time, on a thread that lets everything else go first.
final class GraphSummer: Sendable {
    private struct State {
        /// Waits for the one before; a newer one takes its place.
        var next: MarkedGraph?
        var isRunning = false
    }
    private let state = Monitor(State())
    private let isStopped = Atomic<Bool>(false)

    /// Hands over a graph; `done` is called with its checksum, unless it is stopped, the store is damaged, or a newer graph
    /// comes before this one has its turn.
    func sum(_ graph: MarkedGraph, done: @escaping @Sendable (LogPosition, GraphChecksum) -> Void) {
        let wasRunning = state.withLock { state in
            state.next = graph
            return exchange(&state.isRunning, with: true)
        }
        if wasRunning { return }
        ThreadStarter.shared.insist(name: "martlet-sums", niceness: 19) { [self] in
            while let graph = takeNext() {
                // Damage has been noted in the store, which answers for it.
                guard let checksum = (try? graph.checksum { isStopped.load(ordering: .relaxed) }) ?? nil else {
                    continue
                }
                done(graph.position, checksum)
            }
        }
    }

    /// nil when the thread has to end.
    private func takeNext() -> MarkedGraph? {
        defer { state.signal() }
        return state.withLock { state in
            if isStopped.load(ordering: .relaxed) { state.next = nil }
            state.isRunning = state.next != nil
            return state.next.take()
        }
    }

    func stop() {
        isStopped.store(true, ordering: .relaxed)
        _ = state.wait { $0.isRunning ? nil : true }
    }
}
