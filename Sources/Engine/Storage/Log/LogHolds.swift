internal import FileSystem
package import GraphModel

/// How far the standbys of a server have come in each of its stores, which keep their logs from there on.
///
/// A store asks when it prunes, so a hold also covers one that is opened or replaced later. A hold lapses where it would keep
/// more than ``byteCountMaximum``, and while the disk is short of space. That standby then has to copy the store.
package final class LogHolds: Sendable {
    /// For each store, counted from the standby's position to the end of the log.
    package let byteCountMaximum: UInt64
    private let byDirectory: BriefMutex<[String: [TransactionID]]> = BriefMutex([:])

    package init(byteCountMaximum: UInt64) { self.byteCountMaximum = byteCountMaximum }

    /// - Parameter positions: by the directories of the stores, the last transaction that each standby has.
    package func replace(with positions: [String: [TransactionID]]) { byDirectory.withLock { $0 = positions } }

    /// The transaction after which a log must keep all entries; nil if no standby can use any.
    func earliest(in log: TransactionLog, of directory: String) -> TransactionID? {
        let positions = byDirectory.withLock { $0[InstallationLayout(location: directory).location] } ?? []
        let usable = positions.filter { log.firstAvailable <= $0.next && log.byteCount(after: $0) <= byteCountMaximum }
        return usable.min()
    }
}
