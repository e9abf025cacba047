internal import FileSystem
internal import GraphModel
internal import Synchronization

/// Bounds the changes that no checkpoint has merged.
///
/// Above the limit the log stalls before each write, as long as a checkpoint runs. To the cluster that is a slow disk, so it
/// slows every writer, and a master whose slave is behind. A stall is short, or the member would leave the sync set. The
/// member's own writers also wait before they commit.
final class BackPressure: Sendable {
    private static let stallNanoseconds: UInt64 = 1_000_000_000

    private let limit: Int
    private let size = Atomic(0)
    private let searchBacklog = Atomic(0)
    private let checkpointing = Monitor(false)
    private let reservation: MemoryReservation

    init(checkpointByteCount: Int, _ memory: MemoryBudget) {
        limit = max(min(checkpointByteCount, .max / 3) * 3, 8 << 20)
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

    var isSaturated: Bool { backlogByteCount >= limit }

    var isCheckpointing: Bool {
        get { checkpointing.withLock { $0 } }
        set { checkpointing.change { $0 = newValue } }
    }

    func stall() {
        guard isSaturated else { return }
        _ = checkpointing.wait(untilNanoseconds: monotonicNanoseconds() + Self.stallNanoseconds) {
            $0 && isSaturated ? nil : true
        }
    }
}
