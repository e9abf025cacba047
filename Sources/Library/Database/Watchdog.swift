package import FileSystem
package import GraphModel
internal import Replication
internal import Storage
internal import Synchronization

/// Keeps a member whose disk hangs from holding its clients. Its thread touches no file and no store's log.
///
/// 1. It tells the engines how long the slowest file operation has taken. A master hands over then, and a slave refuses writes.
/// 2. Where an engine's own thread stands still, it ends the waits of that database's clients, and has new writes refused.
/// 3. While the others have a master that works, the member is *fenced*: it refuses reads too, and fails its checks.
/// 4. After a limit it asks for the end of the process.
///
/// Without such a master no client would do better elsewhere, so reads go on.
package final class Watchdog: Sendable {
    /// A way to the other members that does not depend on the member's thread.
    package protocol Peers: Sendable {
        /// Asks them how they are. Does not wait.
        func ask()
        /// Whether one of them has just said that it is master, and commits.
        var haveWorkingMaster: Bool { get }
    }

    private struct State {
        var watches: [DatabaseID: StallWatch] = [:]
        var lookedAt: Instant = .now
        var fencedFor: Milliseconds = 0
        var isToldStalled: Bool = false
    }

    private static let probeNanoseconds: UInt64 = 1_000_000_000

    private let group: MemberGroup
    private let disk: DiskMonitor
    private let ballast: Ballast
    private let peers: any Peers
    private let state: Mutex<State> = Mutex(State())
    private let limit: Mutex<(time: Milliseconds, reached: @Sendable (String) -> Void)?> = Mutex(nil)
    private let thread: PeriodicThread = PeriodicThread(name: "martlet-watch", isUrgent: true)
    private let prober: PeriodicThread = PeriodicThread(name: "martlet-probe", isUrgent: true)

    package init(of group: MemberGroup, _ disk: DiskMonitor, _ ballast: Ballast, _ peers: any Peers) {
        self.group = group
        self.disk = disk
        self.ballast = ballast
        self.peers = peers
    }

    package func start() {
        thread.start { [self] in
            look()
            return StallWatch.interval.rawValue * 1_000_000
        }
        prober.start { [self] in
            ballast.refill()
            probe()
            return Self.probeNanoseconds
        }
    }

    /// Has `reached` called, with the cause, once the member has been fenced for so long.
    package func setLimit(_ time: Milliseconds, reached: @escaping @Sendable (String) -> Void) {
        limit.withLock { $0 = (time, reached) }
    }

    package func stop() {
        thread.stop()
        prober.stop()
    }

    /// Readers wait for the disk in page faults, which no monitor sees. A read that bypasses the cache hangs with them.
    private func probe() {
        let path = group.home.configuration.directory + "/" + Store.manifestName
        // A member may have no store. Errors of the disk are for those to report who need it.
        guard let file = try? group.home.fileSystem.open(path, .readOnly) else { return }
        file.releaseCache()
        var firstBytes = [UInt8](repeating: 0, count: 16)
        _ = try? file.read(at: 0, into: &firstBytes)
    }

    private func look() {
        var state = self.state.withLock { $0 }
        defer { self.state.withLock { [state] in $0 = state } }
        let now = Instant.now
        // After a longer time the whole process has stood still.
        let elapsed = min(now.milliseconds(since: state.lookedAt), Milliseconds(StallWatch.interval.rawValue * 2))
        state.lookedAt = now
        let hang = disk.look(afterNanoseconds: elapsed.rawValue * 1_000_000)
        let hangTime = Self.time(of: hang)
        let members = group.all.merging([.default: group.home]) { $1 }
        if state.watches.count > members.count { state.watches = state.watches.filter { members[$0.key] != nil } }
        for (id, member) in members {
            let isStalled = state.watches[id, default: StallWatch()].isStalled(
                in: member.roundUnderWay, diskHang: hangTime, after: elapsed, member.configuration.replication)
            member.setStalled(isStalled)
        }

        let isStalled = group.home.waits.isStalled
        let isSick = isStalled || hangTime >= DiskConditions.hangTimeMinimum
        // Early, so that the answers are there when they are needed.
        if isSick || state.watches[.default]?.isSuspect == true { peers.ask() }
        let cause = isSick ? hang?.description ?? "its thread has not run for seconds" : nil
        let isFenced = isSick && peers.haveWorkingMaster
        let logHang = DiskMonitor.ofLogFiles.look(afterNanoseconds: elapsed.rawValue * 1_000_000)
        let finding = WatchdogFinding(
            diskHang: hangTime, cause: cause, isFenced: isFenced,
            logProblem: Self.time(of: logHang) >= DiskConditions.hangTimeMinimum ? logHang?.description : nil)
        for member in members.values { member.findings.set(finding) }

        if isStalled != state.isToldStalled {
            group.home.note(.warning, cause.map { "stands still, and turns its clients away: \($0)" } ?? "goes on")
        }
        state.isToldStalled = isStalled
        // No restart makes room.
        state.fencedFor =
            isFenced && hang?.lacksSpace != true ? Milliseconds(state.fencedFor.rawValue + elapsed.rawValue) : 0
        if let cause, let limit = limit.withLock({ $0 }), state.fencedFor >= limit.time { limit.reached(cause) }
    }

    private static func time(of hang: DiskMonitor.Hang?) -> Milliseconds {
        Milliseconds((hang?.nanoseconds ?? 0) / 1_000_000)
    }
}

/// What the ``Watchdog`` has last found.
struct WatchdogFinding: Sendable {
    var diskHang: Milliseconds = 0
    /// Set while the member stands still, or its disk hangs.
    var cause: String?
    var isFenced: Bool = false
    /// Set while the lines of a log are not taken.
    var logProblem: String?
}

/// Hands the latest finding to the threads of a member. Every request asks whether it is fenced, so that takes no lock.
final class WatchdogFindings: Sendable {
    private let finding: BriefMutex<WatchdogFinding> = BriefMutex(WatchdogFinding())
    private let fenced: Atomic<Bool> = Atomic(false)
    private let hangMilliseconds: Atomic<UInt64> = Atomic(0)

    var latest: WatchdogFinding { finding.withLock { $0 } }
    var isFenced: Bool { fenced.load(ordering: .relaxed) }
    var diskHang: Milliseconds { Milliseconds(hangMilliseconds.load(ordering: .relaxed)) }

    func set(_ next: WatchdogFinding) {
        finding.withLock { $0 = next }
        fenced.store(next.isFenced, ordering: .relaxed)
        hangMilliseconds.store(next.diskHang.rawValue, ordering: .relaxed)
    }
}

extension ClusterMember {
    fileprivate func setStalled(_ isStalled: Bool) {
        guard isStalled else { return waits.resume() }
        waits.stall()
        // Nobody releases the locks of other members' transactions.
        openStore.withLock { $0 }?.locks.endWaits(with: ClientWaits.refusal)
    }
}
