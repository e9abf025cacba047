internal import FileSystem
package import GraphModel
internal import Synchronization

/// The commits of a member's clients that are committed for good, and not readable here yet.
///
/// A client is told once it can read its commit here. When that takes too long it is told all the same, and the member serves
/// no read until it has caught up. Any thread may do that, because the engine's may be what stands still.
package final class ConfirmedCommits: Sendable {
    struct Entry: Sendable {
        let transactionID: TransactionID
        /// That of the transaction, or a later one.
        let epoch: Epoch
        /// By the ``TimeoutClock``.
        let deadline: Instant
        let result: Result<TransactionID, GraphError>
        let completion: CommitWaiters.Completion
    }

    private let entries: BriefMutex<[Entry]> = BriefMutex([])
    private let count: Atomic<Int> = Atomic(0)
    /// The last transaction that a client was told of early.
    private let floor: BriefMutex<LogPosition> = BriefMutex(.zero)
    private let hasFloor: Atomic<Bool> = Atomic(false)

    package init() {}

    var isEmpty: Bool { count.load(ordering: .relaxed) == 0 }

    func add(_ entry: Entry) {
        entries.withLock { entries in
            entries.append(entry)
            count.store(entries.count, ordering: .relaxed)
        }
    }

    func tell(appliedThrough applied: TransactionID) {
        for entry in take(where: { $0.transactionID <= applied }) { entry.completion(entry.result) }
    }

    /// Tells those whose deadline has come, although they cannot read their commits.
    func tellEarly(dueAt time: Instant) {
        let due = take { $0.deadline <= time }
        for entry in due { raiseFloor(to: entry) }
        // A client that is told may read at once, so the floor must be there first.
        for entry in due { entry.completion(entry.result) }
    }

    package func tellAll() { tellEarly(dueAt: Instant(nanoseconds: .max)) }

    private func take(where isOver: (Entry) -> Bool) -> [Entry] {
        if isEmpty { return [] }
        return entries.withLock { entries in
            let taken = entries.filter(isOver)
            entries.removeAll(where: isOver)
            count.store(entries.count, ordering: .relaxed)
            return taken
        }
    }

    private func raiseFloor(to entry: Entry) {
        floor.withLock { floor in
            floor = max(floor, LogPosition(epoch: entry.epoch, transactionID: entry.transactionID, checksum: 0))
            hasFloor.store(true, ordering: .releasing)
        }
    }

    /// The commit that a client knows of and a reader would miss; nil if there is none. Takes no lock then.
    ///
    /// An entry of a later epoch comes after all that earlier ones have committed, and after all that is left of it.
    package func missedCommit(at applied: @autoclosure () -> LogPosition) -> TransactionID? {
        guard hasFloor.load(ordering: .acquiring) else { return nil }
        let applied = applied()
        return floor.withLock { floor in
            if applied.epoch <= floor.epoch, applied.transactionID < floor.transactionID { return floor.transactionID }
            hasFloor.store(false, ordering: .releasing)
            return nil
        }
    }
}
