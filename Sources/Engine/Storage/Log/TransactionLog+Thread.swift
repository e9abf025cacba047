internal import FileSystem
internal import GraphModel

// The log has a thread only while it is written to, so that an idle store has none.
extension TransactionLog {
    /// From now on a thread writes what is appended. Tests on a simulated disk do without it and call ``flush()``.
    package func useThread() {
        // Whoever opens a store has the normal priority, and whoever appends may not.
        _ = ThreadStarter.shared
        state.withLock { $0.usesThread = true }
    }

    /// Writes what is pending and ends the log's thread. From then on the log refuses every change.
    package func stop() {
        state.change { $0.isStopping = true }
        let caller = currentThreadNumber()
        _ = state.wait { !$0.hasThread || $0.threadNumber == caller ? true : nil }
    }

    /// For the one who has set ``State/hasThread``.
    func requestThread() {
        ThreadStarter.shared.start(name: "martlet-log") { [self] in
            while let batch = nextBatch(idleNanoseconds: options.idleNanoseconds) { write(batch) }
        } otherwise: { [self] in
            // One batch at a time, because other logs may wait for the same thread.
            guard let batch = nextBatch(idleNanoseconds: Self.borrowedIdleNanoseconds) else { return }
            write(batch)
            requestThread()
        }
    }

    private static let borrowedIdleNanoseconds: UInt64 = 1_000_000

    /// Waits for entries and takes them. After nil the caller is no longer the log's thread.
    private func nextBatch(idleNanoseconds: UInt64) -> [LogRecord]? {
        while true {
            let batch = state.wait(untilNanoseconds: monotonicNanoseconds() + idleNanoseconds) {
                state -> [LogRecord]? in
                state.threadNumber = currentThreadNumber()
                if state.isWriting { return nil }
                if state.pending.isEmpty { return state.isStopping || state.failure != nil ? [] : nil }
                return Self.takeBatch(&state)
            }
            if let batch, !batch.isEmpty { return batch }
            if resignIfIdle() { return nil }
        }
    }

    /// An entry may have come since the wait ended. And whoever writes on its own thread leaves later entries to this one.
    private func resignIfIdle() -> Bool {
        let resigns = state.withLock { state in
            guard state.pending.isEmpty, !state.isWriting else { return false }
            state.hasThread = false
            state.threadNumber = nil
            return true
        }
        if resigns { state.signal() }
        return resigns
    }
}
