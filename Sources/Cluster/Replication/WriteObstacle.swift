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

    /// Whether the member is out of touch with a master that has its quorum. Then another member may do better.
    package var isLossOfTouch: Bool {
        switch self {
        case .masterChanges, .noQuorum, .noStore, .noMaster, .noVoters, .unheard, .farBehind: true
        case .readOnly, .noSecondZone, .slowMasterDisk, .slowSlaves, .largeTransaction, .longSwitchover: false
        }
    }
}
