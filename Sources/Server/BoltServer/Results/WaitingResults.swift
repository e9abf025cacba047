internal import GraphModel
internal import Synchronization

/// Results that wait until their clients ask for more. Each holds a thread, so there is a most of them: beyond it the one
/// that has waited longest is given up.
package final class WaitingResults: Sendable {
    private struct State {
        /// The one that has waited longest first.
        var pipes: [RecordPipe] = []
    }
    private let state = Mutex(State())
    private let countMaximum: Int

    package init(countMaximum: Int = 512) { self.countMaximum = countMaximum }

    func add(_ pipe: RecordPipe) {
        let longest = state.withLock { state in
            state.pipes.append(pipe)
            return state.pipes.count > countMaximum ? state.pipes.removeFirst() : nil
        }
        longest?.end(
            GraphError(
                .overloaded,
                "\(countMaximum) long results wait for their clients already, and this one has waited longest: read results to their end, or ask for less"
            ))
    }

    func remove(_ pipe: RecordPipe) { state.withLock { $0.pipes.removeAll { $0 === pipe } } }
}
