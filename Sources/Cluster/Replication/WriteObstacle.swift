package import GraphModel

/// Why a write that is sent to a member now does not commit. The numbers travel in ``Vitals``.
package enum WriteObstacle: UInt8, CaseIterable, Sendable {
    // The master finds these, and tells its slaves.
    case readOnly = 1
    /// A mastership is ending or beginning. Writes wait for it.
    case masterChanges
    case noQuorum
    case noSecondZone
    /// Nothing has been committed for ``MemberCore/stallTime``, and the master waits for its own disk.
    case slowMasterDisk
    /// The same, and it waits for the acknowledgements of a quorum.
    case slowSlaves
    case largeTransaction
    /// The same, and a switchover does not come to its end.
    case longSwitchover

    // These concern one member.
    case noStore
    case noMaster
    case noVoters
    /// It hears the master, which does not hear it.
    case unheard
    case farBehind

    // The master finds these too, when no other member would do better.
    /// Only writes that add data are refused.
    case disksFull
    case checkpointsFail

    // These concern the disks of one member, while its master does better. Slaves tell their master of them.
    case ownDiskSlow
    case ownDiskFull
    case ownCheckpointsFail

    /// Whether the member is out of touch with a master that has its quorum. Then another member may do better.
    package var isLossOfTouch: Bool {
        switch self {
        case .masterChanges, .noQuorum, .noStore, .noMaster, .noVoters, .unheard, .farBehind: true
        case .ownDiskSlow, .ownDiskFull, .ownCheckpointsFail: true
        case .readOnly, .noSecondZone, .slowMasterDisk, .slowSlaves, .largeTransaction, .longSwitchover: false
        case .disksFull, .checkpointsFail: false
        }
    }

    /// What a write is refused with, for those that are about disks. After `.noMaster` a driver looks for another member.
    package var refusal: GraphError? {
        let elsewhere = "nothing was applied, use another member"
        return switch self {
        case .ownDiskSlow: GraphError(.noMaster, "this member's disk is much slower than the master's: \(elsewhere)")
        case .ownDiskFull: GraphError(.noMaster, "this member's disk is full: \(elsewhere)")
        case .ownCheckpointsFail: GraphError(.noMaster, "this member's checkpoints fail: \(elsewhere)")
        case .disksFull:
            GraphError(
                .diskFull,
                "the disks of most members are full, so this write was not applied. Delete data or enlarge them; writes resume by themselves"
            )
        case .checkpointsFail:
            GraphError(
                .overloaded,
                "the master's checkpoints fail, and its changes have reached their limit: nothing was applied. Its status names the cause"
            )
        default: nil
        }
    }
}
