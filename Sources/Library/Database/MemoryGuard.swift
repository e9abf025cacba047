package import FileSystem
package import GraphModel
package import QueryEngine

/// Ends work of clients where refusing new work is not enough. It does no I/O: a thread shows it the state again and again.
///
/// - Snapshots keep changes alive that a checkpoint has merged. When these fill their share, the oldest clients' end.
/// - The budget goes by estimates. When the process comes close to its real limit all the same, the budget admits nothing
///   large, and the largest query ends. What the allocator has put into the ``MemoryOverflow`` counts as memory.
///
/// Backups, store copies and index builds are no holders, so they never end.
package struct MemoryGuard {
    /// A query that was told to end has so long to free its memory before the next one is.
    private static let graceNanoseconds: UInt64 = 100_000_000
    /// A query that has run for a shorter time, and has reserved nothing, cannot be the cause.
    static let suspectNanoseconds: UInt64 = 20_000_000

    private static let overflowNotePauseNanoseconds: UInt64 = 1_000_000_000

    private let memory: MemoryBudget
    private var lastOverflowNote: (at: UInt64, allocationCount: Int)?
    private var lastEnding: (at: UInt64, byteCount: Int)?

    package init(_ memory: MemoryBudget) { self.memory = memory }

    /// Queries can take about 1 GB a second, so it looks more often once half of the limit is in use.
    ///
    /// - Parameter isContended: whether several databases share a budget that is nearly full.
    static func pauseNanoseconds(after reading: MemoryGauge.Reading?, isContended: Bool) -> UInt64 {
        isContended || reading.map { $0.byteCount > $0.limit / 2 } == true ? 10_000_000 : 100_000_000
    }

    package mutating func look(
        at reading: MemoryGauge.Reading?, now: UInt64, holders: () -> [MemoryHolder], note: (String) -> Void
    ) {
        if memory.byteCount(of: .oldSnapshots) > snapshotShare { endOldest(holders(), note) }
        guard let reading else { return }
        noteOverflow(reading.overflow, now: now, holders, note)
        memory.isExhausted = reading.roomByteCount < 0
        guard memory.isExhausted else { return }
        let byteCount = reading.totalByteCount
        if let lastEnding, now - lastEnding.at < Self.graceNanoseconds, byteCount <= lastEnding.byteCount { return }
        guard let largest = Self.largest(of: holders()) else { return }
        lastEnding = (now, byteCount)
        largest.end(memory.refuseWhileExhausted())
        note(
            "ends \(largest.name): the process has \(byteCount >> 20) of its \(reading.limit >> 20) MiB, of which the budget knows \(memory.byteCount >> 20)"
        )
    }

    /// The file is for memory that no estimate has counted, so each use of it deserves a look.
    private mutating func noteOverflow(
        _ overflow: MemoryOverflow.Usage, now: UInt64, _ holders: () -> [MemoryHolder], _ note: (String) -> Void
    ) {
        guard overflow.allocationCount > lastOverflowNote?.allocationCount ?? 0 else { return }
        if let lastOverflowNote, now - lastOverflowNote.at < Self.overflowNotePauseNanoseconds { return }
        lastOverflowNote = (now, overflow.allocationCount)
        let cause = Self.largest(of: holders()).map { "the largest request is \($0.name)" } ?? "no large request runs"
        note(
            "memory overflows to the disk, with \(overflow.usedByteCount >> 20) of the file's \(overflow.byteCount >> 20) MiB in use: \(cause)"
        )
    }

    private static func largest(of holders: [MemoryHolder]) -> MemoryHolder? {
        let suspects = holders.filter {
            $0.byteCount >= MemoryReservation.granule || $0.runningNanoseconds >= suspectNanoseconds
        }
        return suspects.max { ($0.byteCount, $0.runningNanoseconds) < ($1.byteCount, $1.runningNanoseconds) }
    }

    // MARK: Old snapshots

    private var snapshotShare: Int { memory.limit / 4 }

    /// Keeps the newest snapshots, as many as fit in the share. The very newest stays while the budget has room for it, or
    /// each large commit would end the queries that run beside it.
    private func endOldest(_ holders: [MemoryHolder], _ note: (String) -> Void) {
        var kept: Set<ObjectIdentifier> = []
        var keptByteCount = 0
        var endedNames: [String] = []
        for holder in holders.sorted(by: { $0.snapshotID > $1.snapshotID }) {
            let more = holder.retainedMemory.filter { !kept.contains(ObjectIdentifier($0)) }
            let byteCount = more.reduce(0) { $0 + $1.byteCount }
            if byteCount == 0 { continue }
            let isExcused = keptByteCount == 0 && memory.byteCount <= memory.limit
            if endedNames.isEmpty, keptByteCount + byteCount <= snapshotShare || isExcused {
                kept.formUnion(more.map(ObjectIdentifier.init))
                keptByteCount += byteCount
            } else {
                holder.end(tooOld)
                endedNames.append(holder.name)
            }
        }
        guard let oldest = endedNames.last else { return }
        note(
            "ends \(endedNames.count) with old snapshots, such as \(oldest): these keep over \(snapshotShare >> 20) MiB"
        )
    }

    private var tooOld: GraphError {
        GraphError(
            .memoryBudget,
            "the snapshot of this transaction is too old: old snapshots keep more than \(snapshotShare) bytes, a quarter of martlet.memory.budget. It is rolled back: run it again, end it sooner, or raise the budget"
        )
    }
}
