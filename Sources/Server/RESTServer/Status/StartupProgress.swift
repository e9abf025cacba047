internal import Database
internal import GraphModel
internal import Synchronization

/// Whether a server has caught up once since its start, so that the next member may be stopped.
///
/// It never goes back. Otherwise one slow database would take a member away from the clients of all others.
final class StartupProgress: Sendable {
    /// Under steady writes a slave is never without a lag.
    private static let lagMaximum: Milliseconds = 1000

    private let databases: DatabaseRegistry
    private let isStarting: @Sendable () -> Bool
    private let coordinatorCounts: @Sendable () -> Bool
    private let hasEnded: Atomic<Bool> = Atomic(false)

    init(
        _ databases: DatabaseRegistry, isStarting: @escaping @Sendable () -> Bool,
        coordinatorCounts: @escaping @Sendable () -> Bool
    ) {
        self.databases = databases
        self.isStarting = isStarting
        self.coordinatorCounts = coordinatorCounts
    }

    var hasCaughtUp: Bool {
        if hasEnded.load(ordering: .relaxed) { return true }
        let statuses = databases.all.map(\.status)
        guard !isStarting(), coordinatorCounts(), let ofDefault = statuses.first, Self.counts(ofDefault) else {
            return false
        }
        // A database without a master may need this very member, or may stay so whatever it does.
        guard statuses.allSatisfy({ $0.masterID == nil || Self.counts($0) }) else { return false }
        hasEnded.store(true, ordering: .relaxed)
        return true
    }

    private static func counts(_ status: DatabaseStatus) -> Bool {
        if status.isStandby { return status.isReadable && !status.isCutOff && status.lagOfLink <= lagMaximum }
        guard status.mode == .ha else { return true }
        guard let own = status.members.first(where: { $0.id == status.serverID }) else { return false }
        let follows = status.isReadable && status.role != .pending && status.lag <= lagMaximum
        return follows && (own.isInSyncSet || own.isSlaveOnly)
    }
}
