internal import FileSystem
internal import GraphModel
internal import Storage
internal import Synchronization

/// Maintains a store in the background: makes checkpoints, merges search indexes, scrubs files, and ends waits for locks that took too long.
final class Checkpointer: Sendable {
    private let thread = PeriodicThread(name: "martlet-chkpt")
    /// Another thread, because a checkpoint may take longer than a time limit.
    private let lockThread = PeriodicThread(name: "martlet-locks")
    private let scrubThread = PeriodicThread(name: "martlet-scrub")
    private let mergeThread = PeriodicThread(name: "martlet-search")
    private let isStopping = Atomic(false)
    private let checkpoints = BackgroundJob("checkpoints")
    private let merges = BackgroundJob("merges of search indexes")
    private let schedule = Mutex(CheckpointSchedule())
    private let scrub = Mutex((pass: Scrubber?.none, schedule: ScrubSchedule(now: monotonicNanoseconds() / 1_000_000)))
    private static let interval: UInt64 = 100_000_000
    private static let intervalAfterFailure: UInt64 = 5_000_000_000
    /// 16 MB a second.
    private static let scrubNanosecondsPerByte: UInt64 = 62

    /// nil while the work in the background succeeds.
    var problem: String? { checkpoints.problem ?? merges.problem }

    /// - Parameters:
    ///   - note: gets lines for the operator.
    ///   - currentStore: gives the store to look after, nil while there is none.
    func start(note: @escaping @Sendable (String) -> Void, _ currentStore: @escaping @Sendable () -> Store?) {
        lockThread.start {
            currentStore()?.locks.expireWaits()
            return Self.interval
        }
        thread.start { [self] in currentStore().map { checkpointIfDue($0, note) } ?? Self.interval }
        mergeThread.start { [self] in currentStore().map { mergeSearchIndexes($0, note) } ?? Self.interval }
        scrubThread.start { [self] in currentStore().flatMap(scrubNext) ?? 10 * Self.interval }
    }

    /// Returns the pause. A checkpoint that fails is tried again; the log still has everything.
    private func checkpointIfDue(_ store: Store, _ note: (String) -> Void) -> UInt64 {
        guard store.failure == nil, !store.options.isReadOnly else { return Self.interval }
        let isScheduled = schedule.withLock {
            $0.isDue(
                applied: store.applied.transactionID, checkpointed: store.checkpointed.transactionID,
                byteCount: store.backlogByteCount, readerLoss: store.readerLoss,
                interval: store.options.checkpointInterval,
                now: monotonicNanoseconds() / 1_000_000)
        }
        guard isScheduled || store.isCheckpointDue || checkpoints.problem != nil else { return Self.interval }
        do throws(GraphError) { try store.checkpoint() } catch { return checkpoints.failed(error, note) }
        checkpoints.succeeded(note)
        // Freed overlays stay in the heap for the next ones, unless none is coming.
        if store.applied == store.checkpointed { returnFreeMemory() }
        return store.isSaturated ? 1_000_000 : Self.interval
    }

    private func mergeSearchIndexes(_ store: Store, _ note: (String) -> Void) -> UInt64 {
        guard store.failure == nil, store.foundDamage == nil, !store.options.isReadOnly else {
            return Self.intervalAfterFailure
        }
        lowerThreadPriority()
        let outdated = store.outdatedSearchIndexes
        for name in outdated where merges.problem == nil {
            note("rebuilds the full-text index \"\(name)\": it was built with another stemmer or Unicode version")
        }
        do throws(GraphError) { try store.mergeSearchIndexes { isStopping.load(ordering: .relaxed) } } catch {
            return merges.failed(error, note)
        }
        merges.succeeded(note)
        for name in outdated where !store.outdatedSearchIndexes.contains(name) {
            note("has rebuilt the full-text index \"\(name)\"")
        }
        return 5 * Self.interval
    }

    /// Returns the pause; nil between passes. A member replaces a store in which damage was found.
    private func scrubNext(_ store: Store) -> UInt64? {
        scrub.withLock { scrub in
            let now = monotonicNanoseconds() / 1_000_000
            if scrub.pass == nil {
                guard scrub.schedule.isDue(interval: store.options.scrubInterval, now: now) else { return nil }
                scrub.pass = Scrubber(store)
            }
            if let byteCount = scrub.pass?.verifyNext() { return UInt64(byteCount) * Self.scrubNanosecondsPerByte }
            scrub.pass = nil
            scrub.schedule.endPass(now: now)
            return nil
        }
    }

    func stop() {
        isStopping.store(true, ordering: .relaxed)
        mergeThread.stop()
        thread.stop()
        lockThread.stop()
        scrubThread.stop()
    }
}
