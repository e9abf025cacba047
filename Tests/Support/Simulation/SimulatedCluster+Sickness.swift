import FileSystem
import GraphModel
import Replication
import Storage
import Synchronization

/// What befalls one member, and lasts.
package enum Sickness: CaseIterable, Sendable {
    case hungDisk, slowDisk, burstyDisk, fullDisk, frozen, blackhole, killed
}

/// A machine's disk at some moment, as a snapshot of a virtual machine has it.
package struct DiskSnapshot {
    fileprivate let disk: CrashableFileSystem
}

// Sick members, judged from the side of their clients. These stay where they wait, and avoid a member only when it says so.
extension SimulatedCluster {
    private static let lookMilliseconds: UInt64 = 100
    /// After so long without a byte a driver gives a connection up.
    private static let receiveTimeoutMilliseconds: UInt64 = 5000

    /// Returns the longest time in which one of the clients had no write acknowledged, in milliseconds.
    package func longestPause(under sickness: Sickness, of member: Int, milliseconds: UInt64 = 15_000) -> UInt64 {
        let node = nodes[member - 1]
        begin(sickness, at: node, milliseconds: milliseconds)
        var successes = clients.map { (count: $0.successCount, at: UInt64(0)) }
        var longest: UInt64 = 0
        for elapsed in stride(from: 0, to: milliseconds, by: Int(Self.lookMilliseconds)) {
            if sickness == .burstyDisk { stallInBursts([member], at: elapsed) }
            advance(milliseconds: Self.lookMilliseconds)
            let avoided = Set(members.filter { !$0.isConnected }.map(\.index))
            sick = avoided.count < members.count ? avoided : []
            for client in clients {
                let hasTimedOut = node.isPaused && elapsed >= Self.receiveTimeoutMilliseconds
                if hasTimedOut, client.pendingNode == node.index { finish(client, .unknown) }
                if client.successCount > successes[client.index].count {
                    successes[client.index] = (client.successCount, elapsed)
                }
                longest = max(longest, elapsed - successes[client.index].at)
            }
        }
        sick = []
        return longest
    }

    /// Call it every 100 ms. Each disk stalls for 2.7 s and works for 0.1 s, each in a phase of its own.
    package func stallInBursts(_ machines: [Int], at elapsed: UInt64) {
        for (place, machine) in machines.enumerated() where (elapsed + UInt64(place) * 900).isMultiple(of: 2800) {
            nodes[machine - 1].syncTiming.stalledUntil = now + 2_700_000_000
        }
    }

    private func begin(_ sickness: Sickness, at node: SimulatedNode, milliseconds: UInt64) {
        trace("node \(node.index) falls sick: \(sickness)")
        switch sickness {
        case .hungDisk: node.syncTiming.stalledUntil = now + milliseconds * 1_000_000
        case .slowDisk: slowDisks(of: [node.index + 1], milliseconds: 3000)
        case .burstyDisk: break
        case .fullDisk: setDisks(of: [node.index + 1], full: true)
        case .frozen: pause(node)
        case .blackhole: cut([node.index + 1], from: (1...nodes.count).filter { $0 != node.index + 1 })
        case .killed: crash(node)
        }
    }

    /// A full one has half of its reserve left.
    package func setDisks(of members: [Int], full isFull: Bool) {
        let byteCount = 8 << 20
        let volume = VolumeSpace(
            of: "store", availableByteCount: isFull ? byteCount / 16 : byteCount, byteCount: byteCount)
        for member in members { nodes[member - 1].engine?.store?.space.measure { [volume] } }
    }

    /// Writes that clients were told are committed, without the increments: they change a value and add none.
    package var createdCount: Int { clients.reduce(0) { $0 + $1.committedMarks.count } }

    // MARK: The watchdog

    /// A real one looks all the time. This one begins when the disk takes long enough to be seen.
    func wakeWatchdog(of node: SimulatedNode, forWaitOf nanoseconds: UInt64) {
        guard nanoseconds >= Self.lookMilliseconds * 1_000_000, !exchange(&node.isWatched, with: true) else { return }
        schedule(.watchdog(node: node.index, incarnation: node.incarnation), in: Self.lookMilliseconds * 1_000_000)
    }

    func lookAsWatchdog(at node: SimulatedNode) {
        node.isWatched = false
        guard let engine = node.engine else { return }
        let waitsSince = [node.isBlocked ? node.blockedSince : nil, node.isSyncScheduled ? node.syncsSince : nil]
        let since = waitsSince.compactMap(\.self).min()
        if since != nil { wakeWatchdog(of: node, forWaitOf: .max) }
        if node.isPaused { return }
        let hang = Milliseconds((now - (since ?? now)) / 1_000_000)
        engine.noteDiskHang(hang)
        let round = node.isBlocked ? node.blockedSince : nil
        if node.stallWatch.isStalled(in: round, diskHang: hang, after: StallWatch.interval, engine.options) {
            node.waits.stall()
        } else {
            node.waits.resume()
        }
        collectAnswers(of: node)
    }

    // MARK: Snapshots of machines

    package func snapshot(of member: Int) -> DiskSnapshot {
        DiskSnapshot(disk: nodes[member - 1].disk.crashClone(using: &random))
    }

    /// Stops a machine, puts a snapshot back, and starts it.
    package func reset(_ member: Int, to snapshot: DiskSnapshot) {
        let node = nodes[member - 1]
        trace("node \(node.index) is reset to a snapshot")
        crash(node)
        node.disk = snapshot.disk.crashClone(using: &random)
        invariants.forget(node, disk: true)
        start(node)
    }

    package func freeze(_ member: Int) { pause(nodes[member - 1]) }

    package func votes(_ member: Int) -> Bool { nodes[member - 1].engine?.core.hard.isComplete ?? false }

    // MARK: Drains

    /// The milliseconds until a wait with the usual limit of 20 s ends, in whichever way.
    package func wait(forBookmark transaction: UInt64, at member: Int) -> UInt64 {
        let (node, start, hasEnded) = (nodes[member - 1], now, Monitor(false))
        node.engine?.waitUntilApplied(TransactionID(transaction), deadline: node.now + 20_000) { _ in
            hasEnded.withLock { $0 = true }
        }
        for _ in 0..<250 where !hasEnded.withLock({ $0 }) { advance(milliseconds: 100) }
        return (now - start) / 1_000_000
    }

    /// All ask at the same moment, and those that may are drained. Returns these.
    package func drainAtOnce(_ members: [Int]) -> [Int] {
        let granted = GrantedDrains()
        for member in members {
            let node = nodes[member - 1]
            node.engine?.askMaster(toDrain: MemberID(UInt32(member)), now: node.now) { [resume = node.resume] refusal in
                guard refusal == nil else { return }
                granted.members.withLock { $0.append(member) }
                resume { engine, now in
                    var profile = engine.options.profile
                    profile.isDrained = true
                    engine.setProfile(profile, now: now)
                }
            }
            settle(node)
        }
        advance(milliseconds: 6000)
        return granted.members.withLock { $0 }
    }
}

private final class GrantedDrains: Sendable {
    let members = Mutex<[Int]>([])
}

extension SimulatedNode {
    /// What `/hastatus/connected` says.
    fileprivate var isConnected: Bool {
        guard let engine, !isPaused, !waits.isStalled else { return false }
        return engine.core.obstacle(now: now)?.isLossOfTouch != true
    }
}

extension SimulatedClient {
    fileprivate var successCount: Int { committedMarks.count + committedIncrements }
}
