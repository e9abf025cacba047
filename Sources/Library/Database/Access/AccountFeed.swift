internal import Coordination
internal import FileSystem
package import GraphModel
internal import Replication
internal import Security
internal import Storage
internal import Synchronization

/// Runs the ``AccountWatch`` of a member on a thread of its own, and tells requests what it has found.
package final class AccountFeed: Sendable {
    struct Findings {
        var latest: AccountWatch.Copy?
        var currentAt: Instant?
        var ageMaximum: Milliseconds = 0

        var areCurrent: Bool { currentAt.map { .now < $0 + ageMaximum } ?? false }
    }

    private struct Inbox {
        var frames: [[UInt8]] = []
        var byteCount: Int = 0
        var isOpen: Bool = false
    }

    /// Further frames are dropped. The next questions make up for them.
    private static let inboxByteCountMaximum: Int = 1 << 20
    /// So long a member that has found its master is not ready without current users.
    private static let patience: Milliseconds = 3000

    private let home: ClusterMember
    private let network: any FrameNetwork
    private let inbox: Monitor<Inbox> = Monitor(Inbox())
    private let published: BriefMutex<Findings> = BriefMutex(Findings())
    private let patienceEnd: BriefMutex<Instant?> = BriefMutex(nil)
    private let thread: Mutex<DedicatedThread?> = Mutex(nil)

    init(of home: ClusterMember, _ network: any FrameNetwork) {
        self.home = home
        self.network = network
    }

    var findings: Findings { published.withLock { $0 } }

    /// From now on the databases commit nothing by users that are older than `ageMaximum`.
    package func start(for databases: DatabaseRegistry, ageMaximum: Milliseconds) {
        published.withLock { $0.ageMaximum = ageMaximum }
        inbox.withLock { $0.isOpen = true }
        databases.accountFeed = self
        let watch = AccountWatch(
            of: home.id, at: home.configuration.replication.member.address, ageMaximum: ageMaximum,
            nonce: .random(in: .min ... .max))
        thread.withLock { $0 = DedicatedThread(name: "martlet-users") { [self] in run(watch, databases) } }
    }

    package func stop() {
        inbox.change { $0 = Inbox() }
        thread.withLock { $0.take() }?.join()
    }

    func receive(_ frame: [UInt8]) {
        inbox.change { inbox in
            guard inbox.isOpen, inbox.byteCount < Self.inboxByteCountMaximum else { return }
            inbox.frames.append(frame)
            inbox.byteCount += frame.count
        }
    }

    /// Whether the first answer since the start is likely to be on its way.
    func awaitsFirstAnswer(hasMaster: Bool) -> Bool {
        guard hasMaster, findings.currentAt == nil else { return false }
        return patienceEnd.withLock { end in
            let fixed = end ?? .now + Self.patience
            end = fixed
            return .now < fixed
        }
    }

    // MARK: The thread

    private func run(_ first: AccountWatch, _ databases: DatabaseRegistry) {
        var watch = first
        var frames: [[UInt8]] = []
        while true {
            let now = Instant.now
            watch.observe(observation(databases), now: now)
            var outgoing = frames.compactMap { try? AccountFrame(decoding: $0) }.compactMap {
                watch.receive($0, now: .now)
            }
            outgoing += watch.questions(for: home.addressesOfOthers, now: .now)
            published.withLock { findings in
                findings.latest = watch.latest
                findings.currentAt = watch.currentAt
            }
            for (frame, address) in outgoing { network.send(frame.encode(), to: address) }
            guard let next = nextFrames(until: watch.nextQuestionAt(now: .now)) else { return }
            frames = next
        }
    }

    /// nil at the end.
    private func nextFrames(until deadline: Instant) -> [[UInt8]]? {
        _ = inbox.wait(untilNanoseconds: deadline.nanoseconds) { $0.frames.isEmpty && $0.isOpen ? nil : true }
        return inbox.withLock { $0.isOpen ? exchange(&$0, with: Inbox(isOpen: true)).frames : nil }
    }

    private func observation(_ databases: DatabaseRegistry) -> AccountWatch.Observation {
        var seen = AccountWatch.Observation()
        guard let database = try? databases.administering(), let member = database.clusterMember else { return seen }
        seen.own = try? databases.storedAccounts()
        // In this order, as for a linearizable read: the lease proves that nobody else had committed more.
        let readIndex = member.readIndex.transactionID
        let (claimEnd, epoch) = member.snapshot.withLock { ($0.claimEnd, $0.epoch) }
        if let claimEnd, .now < claimEnd {
            seen.committed = AccountWatch.Position(isInSystem: database.id == .system, epoch, readIndex)
        }
        let state = member.current
        if !state.isMaster, let master = state.master, let heardAt = state.heardMasterAt {
            seen.master = AccountWatch.Master(
                master, in: state.epoch, heardAt: heardAt, clusterVersion: state.clusterVersion)
        }
        return seen
    }
}
