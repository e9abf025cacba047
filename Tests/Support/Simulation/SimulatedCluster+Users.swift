import Coordination
import GraphModel
import Replication
import Security
import Storage
import Synchronization

extension Schedule {
    /// A random schedule in which users are dropped all the time, and links are cut for longer than users may be old.
    package static func revoking(_ seed: UInt64) -> Schedule {
        var schedule = Schedule.random(seed)
        schedule.usersAgeMaximum = 1500
        schedule.faults.formUnion([.partition, .oneWayPartition])
        // The bound is not promised with clocks that stand still, optimistic commits, or earlier releases.
        schedule.faults.remove(.suspension)
        schedule.commitMode = .quorum
        schedule.oldVersionCount = 0
        return schedule
    }
}

/// The members' watches, and what an administrator has been told.
struct SimulatedUsers {
    final class Acknowledgements: Sendable {
        let names = Mutex<[String]>([])
    }

    var watches: [Int: AccountWatch] = [:]
    var createdCount = 0
    let acknowledgements = Acknowledgements()
    var dropped: [(name: String, at: UInt64)] = []
    /// How often a member was seen with users that are too old, and with newer ones than its store has.
    var staleCount = 0
    var borrowedCount = 0
}

// Users that are dropped, and members that must know of it. The part of `AccountFeed` is played here.
extension SimulatedCluster {
    private static let password = PasswordHash(
        .standard, salt: [UInt8](repeating: 1, count: PasswordHash.saltByteCount),
        key: [UInt8](repeating: 2, count: PasswordHash.keyByteCount))

    func beginAccountWatch(at node: SimulatedNode) {
        guard let ageMaximum = schedule.usersAgeMaximum, let id = node.memberID, let address = node.memberAddress else {
            return
        }
        users.watches[node.index] = AccountWatch(of: id, at: address, ageMaximum: ageMaximum, nonce: random.next())
        schedule(.accountWatch(node: node.index, incarnation: node.incarnation), in: 1)
    }

    /// A turn of the watch's thread, at its time or for a frame.
    func runAccountWatch(at node: SimulatedNode, for frame: [UInt8]? = nil) {
        guard var watch = users.watches[node.index], let engine = node.engine else { return }
        if !node.isPaused {
            watch.observe(observation(of: engine, now: node.now), now: node.now)
            let answer = frame.flatMap { try? AccountFrame(decoding: $0) }.flatMap { watch.receive($0, now: node.now) }
            let addresses = engine.core.register?.members.map(\.address) ?? []
            let outgoing = [answer].compactMap(\.self) + watch.questions(for: addresses, now: node.now)
            for (frame, address) in outgoing where !schedule.dropsAccountFrames {
                send(frame.encode(), from: node.index, to: address)
            }
            users.watches[node.index] = watch
            violation = violation ?? checkRevocations(by: watch, at: node)
        }
        guard frame == nil else { return }
        let delay = node.realDelay(until: watch.nextQuestionAt(now: node.now))
        schedule(.accountWatch(node: node.index, incarnation: node.incarnation), in: max(delay, 10_000_000))
    }

    private func observation(of engine: MemberEngine, now: Instant) -> AccountWatch.Observation {
        var seen = AccountWatch.Observation()
        if let (accounts, applied) = engine.store?.accountsAndPosition {
            seen.own = .init(accounts, at: .init(isInSystem: false, applied.epoch, applied.transactionID))
        }
        if let end = engine.core.claimEnd(now: now), now < end, let epoch = engine.core.masterEpoch {
            seen.committed = .init(isInSystem: false, epoch, engine.readIndex.transactionID)
        }
        let master = engine.core.isMaster ? nil : engine.core.knownMaster(now: now)
        if let master, let heardAt = engine.core.lastHeardMasterAt {
            let epoch = engine.core.register?.epoch ?? .zero
            seen.master = .init(master, in: epoch, heardAt: heardAt, clusterVersion: engine.core.clusterVersion)
        }
        return seen
    }

    /// Invariant 18. It checks the age that the member believes, which is stricter than the limit.
    private func checkRevocations(by watch: AccountWatch, at node: SimulatedNode) -> String? {
        guard watch.isCurrent(now: node.now), let currentAt = watch.currentAt, let accounts = watch.latest?.accounts
        else {
            if watch.currentAt != nil { users.staleCount += 1 }
            return nil
        }
        if node.engine?.store.map({ $0.accounts != accounts }) == true { users.borrowedCount += 1 }
        let believedAge = node.now.nanoseconds - currentAt.nanoseconds
        let driftDivisor: UInt64 = 40
        let age = believedAge + believedAge / driftDivisor
        guard let (name, at) = users.dropped.first(where: { $0.at + age < now && accounts[$0.name] != nil }) else {
            return nil
        }
        return
            "18: member \(node.name) takes its users for \(believedAge / 1_000_000) ms old, and has \(name), who was dropped \((now - at) / 1_000_000) ms ago"
    }

    /// An administrator replaces the one user by another, at any member.
    func replaceUser() {
        schedule(.revocation, in: (50 + random.below(400)) * 1_000_000)
        let node = random.pick(members)
        guard !isCalm, !node.isPaused, !node.isBlocked, let engine = node.engine,
            let transaction = engine.store?.beginWrite(engine.reserve)
        else { return }
        let former = transaction.accounts.all.map(\.name)
        users.createdCount += 1
        let account = Account(
            stored: "user\(users.createdCount)", password: Self.password, passwordID: 0, mustChangePassword: false,
            isSuspended: false, roles: [], tokens: [])
        let change: (inout Accounts) -> Void = { $0 = Accounts([account]) }
        guard (try? transaction.changeAccounts(change)) != nil, let writeSet = try? transaction.finish() else { return }
        node.commit(writeSet) { [acknowledgements = users.acknowledgements] outcome in
            if case .success = outcome { acknowledgements.names.withLock { $0 += former } }
        }
        settle(node)
    }

    func collectRevocations() {
        guard schedule.usersAgeMaximum != nil else { return }
        users.dropped += users.acknowledgements.names.withLock { exchange(&$0, with: []) }.map { ($0, now) }
    }

    // MARK: For tests

    package var revocationCounts: (dropped: Int, stale: Int, borrowed: Int) {
        (users.dropped.count, users.staleCount, users.borrowedCount)
    }

    /// Those that would take a commit now.
    package var membersWithCurrentUsers: [Int] {
        members.filter { users.watches[$0.index]?.isCurrent(now: $0.now) == true }.map { $0.index + 1 }
    }
}
