internal import FileSystem
internal import GraphModel
internal import Synchronization

/// Bounds the changes that no checkpoint has merged.
///
/// Above the limit the log stalls before each write, as long as a checkpoint runs. To the cluster that is a slow disk, so it
/// slows every writer, and a master whose slave is behind. A stall is short, or the member would leave the sync set. The
/// member's own writers also wait before they commit.
///
/// One large transaction may exceed the limit by itself, and its checkpoint takes long. Meanwhile small commits go on, until
/// they have used up an allowance.
///
/// While checkpoints fail, a member's log stands still a little above the limit. Its master goes on without it.
///
/// The stores of a server share one budget. Together they get what one of them would get alone, in equal parts.
final class BackPressure: Sendable {
    private static let stallNanoseconds: UInt64 = 1_000_000_000

    private static let smallByteCountMaximum = 256 << 10

    private let limit: Int
    private let initialBudget: Int
    private let allowance: Int
    /// The backlog that a checkpoint has begun to merge.
    private let frozenBacklog = Atomic(0)
    private let size = Atomic(0)
    private let searchBacklog = Atomic(0)
    private let checkpointing = Monitor(false)
    private let reservation: MemoryReservation

    private let isClustered: Bool
    private let isClosed: Atomic<Bool> = Atomic(false)
    /// Of checkpoints in a row.
    private let failureCount: Atomic<Int> = Atomic(0)
    let space: DiskSpace

    init(checkpointByteCount: Int, _ memory: MemoryBudget, _ space: DiskSpace, isClustered: Bool) {
        self.space = space
        self.isClustered = isClustered
        limit = max(min(checkpointByteCount, .max / 3) * 3, 8 << 20)
        allowance = limit / 8
        initialBudget = memory.limit
        reservation = MemoryReservation(.unmergedChanges, in: memory)
    }

    /// Memory of the overlays. One thread at a time sets it.
    var byteCount: Int {
        get { size.load(ordering: .relaxed) }
        set {
            size.store(newValue, ordering: .relaxed)
            reservation.force(to: newValue)
        }
    }

    /// Stored values that the changes bring into search indexes. They take no memory yet, but are work for a checkpoint.
    var searchBacklogByteCount: Int {
        get { searchBacklog.load(ordering: .relaxed) }
        set { searchBacklog.store(newValue, ordering: .relaxed) }
    }

    /// All that the next checkpoint has to work through.
    var backlogByteCount: Int { byteCount + searchBacklogByteCount }

    var isSaturated: Bool { backlogByteCount >= limit || exceedsShare(ofEighths: 3) }

    /// Whether a checkpoint is due for the sake of the other stores.
    var crowdsOthers: Bool { exceedsShare(ofEighths: 1) }

    /// Whether several stores fill so many eighths of the budget, and this one has its equal part of those or more. At least
    /// one of them has.
    private func exceedsShare(ofEighths eighthCount: Int) -> Bool {
        let budget = reservation.budget
        let storeCount = budget.unmergedStoreCount
        // The threshold of a single store is at most an eighth of the budget, unless that has shrunk since it was opened.
        guard storeCount > 1 || storeCount == 1 && budget.limit < initialBudget else { return false }
        let sharedLimit = budget.limit / 8 * eighthCount
        let share = max(sharedLimit / storeCount, MemoryReservation.granule)
        return byteCount >= share && budget.byteCount(of: .unmergedChanges) >= sharedLimit
    }

    var holdsBackSmallCommits: Bool {
        isSaturated && backlogByteCount - frozenBacklog.load(ordering: .relaxed) >= allowance
    }

    /// Call it when a checkpoint has frozen all changes. One that follows a failure grants nothing more.
    func grantAllowance() {
        _ = frozenBacklog.compareExchange(expected: 0, desired: backlogByteCount, ordering: .relaxed)
    }

    /// Call it when the frozen changes are merged.
    func endAllowance() { frozenBacklog.store(0, ordering: .relaxed) }

    var isCheckpointing: Bool {
        get { checkpointing.withLock { $0 } }
        set { checkpointing.change { $0 = newValue } }
    }

    /// One failure may be an accident.
    var checkpointsFail: Bool { failureCount.load(ordering: .relaxed) >= 2 }

    func noteCheckpoint(hasFailed: Bool) {
        if hasFailed { failureCount.add(1, ordering: .relaxed) } else { failureCount.store(0, ordering: .relaxed) }
    }

    /// Ends a stall that waits for checkpoints to work again.
    func close() {
        isClosed.store(true, ordering: .relaxed)
        checkpointing.signal()
    }

    /// A master stops at the limit. The margin lets slaves in the same state take all that it has ordered, and a new epoch.
    private var holdsLog: Bool {
        isClustered && checkpointsFail && backlogByteCount >= limit + 2 * allowance
            && !isClosed.load(ordering: .relaxed)
    }

    /// - Parameter byteCount: of the entries that are about to be written.
    func stall(before byteCount: Int) {
        while holdsLog {
            _ = checkpointing.wait(untilNanoseconds: monotonicNanoseconds() + Self.stallNanoseconds) { _ in
                holdsLog ? nil : true
            }
        }
        guard byteCount <= Self.smallByteCountMaximum ? holdsBackSmallCommits : isSaturated else { return }
        _ = checkpointing.wait(untilNanoseconds: monotonicNanoseconds() + Self.stallNanoseconds) {
            $0 && isSaturated ? nil : true
        }
    }
}
