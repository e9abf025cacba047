import GraphModel
package import Replication
import Storage
import TestSupport

/// Compares what members say with what happens: when nothing has been committed for 5 s, none may say that it takes writes.
/// A member that says so gets a write and one more second: the cluster may just have recovered, or its clients have been idle.
struct TruthChecker {
    private static let silenceNanoseconds: UInt64 = 5_000_000_000

    private var commitPoints: [Int: TransactionID] = [:]
    private var committedAt: UInt64
    private var claim: (node: Int, at: UInt64)?

    init(_ cluster: SimulatedCluster) { committedAt = cluster.now }

    /// Slow links add two round trips: a write goes to the master and on to a quorum, or waits for the steps of a switchover.
    private func graceNanoseconds(in cluster: SimulatedCluster) -> UInt64 {
        let roundTrip = 2 * (cluster.network.distances.values.max() ?? 0)
        return 1_000_000_000 + 2 * roundTrip
    }

    mutating func check(_ cluster: SimulatedCluster) -> String? {
        for node in cluster.members {
            guard let engine = node.engine, engine.core.isMaster, let applied = engine.store?.applied else { continue }
            let before = commitPoints.updateValue(applied.transactionID, forKey: node.index)
            if before != applied.transactionID { (committedAt, claim) = (cluster.now, nil) }
        }
        if let claim, cluster.now >= claim.at + graceNanoseconds(in: cluster) {
            return "12: member \(claim.node + 1) says that it takes writes, and nothing has been committed for 5 s"
        }
        guard claim == nil, cluster.isNewest, cluster.now >= committedAt + Self.silenceNanoseconds else { return nil }
        // The status of a member whose thread waits for its disk says just that.
        let claimant = cluster.members.first {
            !$0.isBlocked && $0.isUp && $0.engine?.core.obstacle(now: $0.now) == nil
        }
        claim = claimant.map { ($0.index, cluster.now) }
        claimant.map(cluster.probe)
        return nil
    }
}

extension SimulatedCluster {
    package func obstacle(at member: Int) -> WriteObstacle? {
        nodes[member - 1].engine.map { $0.core.obstacle(now: nodes[member - 1].now) } ?? .noStore
    }

    /// Strikes any machines, without regard for a quorum, and checks the status for 10 s. Returns the violated invariant.
    package func endureOutage() -> String? {
        becomeCalm()
        keepClientsAway(from: [])
        isSilent = true
        advance(milliseconds: 3000)
        trace("outage")
        for node in nodes where !node.isRetired {
            switch random.below(8) {
            case 0: if node.isUp { crash(node) }
            case 1, 2, 3: slowDisks(of: [node.index + 1], milliseconds: 60_000)
            case 4: for other in nodes.indices where other != node.index { network.block(node.index, other) }
            default: break
            }
        }
        var truth = TruthChecker(self)
        for _ in 0..<50 {
            for node in members { probe(node) }
            advance(milliseconds: 200)
            if let violation = violation ?? truth.check(self) { return violation }
        }
        return nil
    }

    /// A write that needs no ids, and for whose outcome nobody waits.
    fileprivate func probe(_ node: SimulatedNode) {
        guard !node.isBlocked, let engine = node.awakeEngine,
            let transaction = engine.store?.beginWrite(engine.reserve),
            (try? transaction.setProperty("probe", to: .integer(Int64(now)), ofNode: NodeID(0))) != nil,
            let writeSet = try? transaction.finish()
        else { return }
        engine.commit(writeSet, now: node.now) { _ in }
        settle(node)
    }
}
