import Coordination
import GraphModel
import Replication
import Storage
import TestSupport

// Processes that start, pause and end.
extension SimulatedCluster {
    func start(_ node: SimulatedNode) {
        guard !node.isUp, !node.isRetired else { return }
        do throws(GraphError) {
            try node.start()
            beginAccountWatch(at: node)
            trace("node \(node.index) starts, log ends at \(node.engine?.store?.last.description ?? "no store")")
        } catch {
            guard isExcused(error, of: node) else {
                violation = "node \(node.index) cannot start: \(error)"
                return
            }
            trace("node \(node.index) cannot start: \(error)")
            node.endProcess()
            return schedule(.start(node: node.index), in: 200_000_000)
        }
        settle(node)
    }

    func crash(_ node: SimulatedNode) {
        trace("node \(node.index) crashes")
        forget(node)
        let address = node.memberAddress
        node.crash()
        tellLinkDown(node, address)
    }

    /// The process of a node ends, and its machine goes on.
    func endProcess(_ node: SimulatedNode) {
        trace("the process of node \(node.index) ends")
        forget(node, keepsCache: !node.hasFailingDisk)
        node.endProcess()
        tellLinkDown(node, node.memberAddress)
    }

    /// - Parameter keepsCache: whether all that the process wrote is still there. Then what it had applied must be too.
    private func forget(_ node: SimulatedNode, keepsCache: Bool = false) {
        if !keepsCache { invariants.forget(node) }
        if let register = node.coordinator?.newest(of: schedule.database), register.revision > newestRegister.revision {
            newestRegister = register
        }
    }

    func wipe(_ node: SimulatedNode) {
        trace("node \(node.index) is wiped")
        invariants.forget(node, disk: true)
        let address = node.memberAddress
        node.wipe()
        tellLinkDown(node, address)
    }

    private func tellLinkDown(_ node: SimulatedNode, _ address: String?) {
        guard let address else { return }
        for other in nodes where other.index != node.index && !network.isBlocked(node.index, other.index) {
            schedule(.linkDown(node: other.index, peerAddress: address), in: 300_000 + random.below(2_000_000))
        }
    }

    func nodeFailed(_ node: SimulatedNode, _ error: GraphError) {
        if error.code == .foreignStore { refusals.append(error.message) }
        // Taken out by the operator, or refused because another process has its id: it is started again and again.
        if error.code == .foreignStore, schedule.faults.contains(.removal) || hasNamesake(node) {
            return schedule(.operatorRestarts(node: node.index, incarnation: node.incarnation), in: 1)
        }
        // A cluster that never saw an old member speaks the new version, and the old one has to be upgraded to join.
        if error.code == .foreignStore, node.isOld {
            node.isUpgraded = true
            return schedule(.operatorRestarts(node: node.index, incarnation: node.incarnation), in: 1)
        }
        if isExcused(error, of: node) {
            return schedule(.processEnds(node: node.index, incarnation: node.incarnation), in: 1)
        }
        // Other disks fail only with a crash; anything else is a bug of the protocol.
        violation = violation ?? "member \(node.memberID?.rawValue ?? 0) failed: \(error)"
    }

    /// - Parameter withClocks: its clocks stand still, too, as those of a virtual machine do.
    func pause(_ node: SimulatedNode, withClocks: Bool = false) {
        trace("node \(node.index) pauses\(withClocks ? " with its clocks" : "")")
        node.isPaused = true
        node.suspendedAt = withClocks ? node.now : nil
    }

    func resume(_ node: SimulatedNode) {
        guard node.isPaused else { return }
        trace("node \(node.index) resumes")
        node.isPaused = false
        if let instant = node.suspendedAt { node.setClockBack(to: instant) }
        node.suspendedAt = nil
        let backlog = node.backlog
        node.backlog = []
        for event in backlog { schedule(event, in: 1000) }
        if node.isUp { settle(node) }
    }
}
