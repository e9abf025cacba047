internal import GraphModel
internal import Synchronization

/// The requests that wait at a standby for a transaction. Each has a timer of its own, so it also ends while the disk hangs.
final class BookmarkWaits: Sendable {
    private struct Wait {
        let transaction: TransactionID
        let done: @Sendable (Bool) -> Void
        let timer: Task<Void, Never>
    }

    private struct State {
        var byNumber: [UInt64: Wait] = [:]
        var lastNumber: UInt64 = 0
        var isClosed: Bool = false
    }

    private let state: Mutex<State> = Mutex(State())

    func add(_ transaction: TransactionID, timeout: Milliseconds, _ done: @escaping @Sendable (Bool) -> Void) {
        let isAdded = state.withLock { state in
            if state.isClosed { return false }
            state.lastNumber += 1
            let timer = Task { [self, number = state.lastNumber] in
                try? await Task.sleep(for: .milliseconds(timeout.rawValue))
                self.state.withLock { $0.byNumber.removeValue(forKey: number) }?.done(false)
            }
            state.byNumber[state.lastNumber] = Wait(transaction: transaction, done: done, timer: timer)
            return true
        }
        if !isAdded { done(false) }
    }

    /// Tells those whose transactions are readable.
    func end(upTo applied: TransactionID) { end(hasArrived: true) { $0.transaction <= applied } }

    func close() {
        state.withLock { $0.isClosed = true }
        end(hasArrived: false) { _ in true }
    }

    private func end(hasArrived: Bool, where isOver: (Wait) -> Bool) {
        let ended = state.withLock { state in
            let ended = state.byNumber.filter { isOver($0.value) }
            for number in ended.keys { state.byNumber[number] = nil }
            return ended.values
        }
        for wait in ended {
            wait.timer.cancel()
            wait.done(hasArrived)
        }
    }
}
