internal import FileSystem
internal import GraphModel
internal import Storage
internal import Synchronization

/// Maintains a store in the background: makes checkpoints, merges search indexes, scrubs files, and ends waits for locks that took too long.
final class Checkpointer: Sendable {
    private let checkpointChore: Chore = Chore(.checkpoints)
    /// Another chore, because a checkpoint may take longer than a time limit.
    private let lockChore: Chore = Chore(.lockWaits)
    private let scrubChore: Chore = Chore(.scrubs)
    private let mergeChore: Chore = Chore(.searchMerges)
    private let spaceKeeper: SpaceKeeper = SpaceKeeper()
    private let checkpoints = BackgroundJob("checkpoints")
    private let merges = BackgroundJob("merges of search indexes")
    private let schedule = Mutex(CheckpointSchedule())
    private let scrub = Mutex((pass: Scrubber?.none, schedule: ScrubSchedule(now: monotonicNanoseconds() / 1_000_000)))
    /// 16 MB a second.
    private static let scrubNanosecondsPerByte: UInt64 = 62

    /// nil while the work in the background succeeds.
    var problem: String? { checkpoints.problem ?? merges.problem }

    /// - Parameters:
    ///   - note: gets lines for the operator.
    ///   - currentStore: gives the store to look after, nil while there is none.
    func start(note: @escaping @Sendable (String) -> Void, _ currentStore: @escaping @Sendable () -> Store?) {
        lockChore.start(on: currentStore, dozing: .withoutLockWaits, when: \.locks.hasWaits) { store in
            store.locks.expireWaits()
            return Chore.nextRound
        }
        checkpointChore.start(on: currentStore, dozing: .atRest, when: isCheckpointDue) { [self] in checkpoint($0, note)
        }
        mergeChore.start(on: currentStore, dozing: .atRest, when: isMergeDue) { [self] in mergeSearchIndexes($0, note) }
        scrubChore.start(on: currentStore, when: isScrubDue, scrubNext)
        spaceKeeper.start(note: note, currentStore)
    }

    // MARK: Checkpoints

    private func isCheckpointDue(_ store: Store) -> Bool {
        guard store.failure == nil, !store.options.isReadOnly else { return false }
        let isScheduled = schedule.withLock {
            $0.isDue(
                applied: store.applied.transactionID, checkpointed: store.checkpointed.transactionID,
                byteCount: store.backlogByteCount, readerLoss: store.readerLoss,
                interval: store.options.checkpointInterval,
                now: monotonicNanoseconds() / 1_000_000)
        }
        return isScheduled || store.isCheckpointDue || checkpoints.problem != nil
    }

    /// Returns the pause. A checkpoint that fails is tried again; the log still has everything.
    private func checkpoint(_ store: Store, _ note: (String) -> Void) -> UInt64 {
        // A server that stops does not wait for it.
        do throws(GraphError) { try store.checkpoint { [checkpointChore] in checkpointChore.isStopped } } catch {
            return checkpoints.failed(error, note)
        }
        if checkpointChore.isStopped { return Chore.nextRound }
        checkpoints.succeeded(note)
        // Freed overlays stay in the heap for the next ones, unless none is coming.
        if store.applied == store.checkpointed { returnFreeMemory() }
        guard store.isSaturated else { return Chore.nextRound }
        checkpointChore.pause(nanoseconds: 1_000_000)
        return 0
    }

    // MARK: Search indexes

    private func isMergeDue(_ store: Store) -> Bool {
        guard store.failure == nil, store.foundDamage == nil, !store.options.isReadOnly else { return false }
        return store.isSearchMergeDue || merges.problem != nil
    }

    private func mergeSearchIndexes(_ store: Store, _ note: (String) -> Void) -> UInt64 {
        let outdated = store.outdatedSearchIndexes
        for name in outdated where merges.problem == nil {
            note("rebuilds the full-text index \"\(name)\": it was built with another stemmer or Unicode version")
        }
        do throws(GraphError) { try store.mergeSearchIndexes { mergeChore.isStopped } } catch {
            return merges.failed(error, note)
        }
        merges.succeeded(note)
        for name in outdated where !store.outdatedSearchIndexes.contains(name) {
            note("has rebuilt the full-text index \"\(name)\"")
        }
        return Chore.nextRound
    }

    // MARK: Scrubbing

    private func isScrubDue(_ store: Store) -> Bool {
        let now = monotonicNanoseconds() / 1_000_000
        return scrub.withLock { $0.pass != nil || $0.schedule.isDue(interval: store.options.scrubInterval, now: now) }
    }

    /// Verifies one file, and returns the pause. A member replaces a store in which damage was found.
    private func scrubNext(_ store: Store) -> UInt64 {
        let byteCount: Int? = scrub.withLock { scrub in
            if scrub.pass == nil { scrub.pass = Scrubber(store) }
            if let byteCount = scrub.pass?.verifyNext() { return byteCount }
            scrub.pass = nil
            scrub.schedule.endPass(now: monotonicNanoseconds() / 1_000_000)
            return nil
        }
        guard let byteCount else { return Chore.nextRound }
        // It keeps the crew's only place meanwhile, so the rate holds for all stores together.
        scrubChore.pause(nanoseconds: UInt64(byteCount) * Self.scrubNanosecondsPerByte)
        return 0
    }

    func stop() {
        mergeChore.stop()
        checkpointChore.stop()
        lockChore.stop()
        scrubChore.stop()
        spaceKeeper.stop()
    }
}
