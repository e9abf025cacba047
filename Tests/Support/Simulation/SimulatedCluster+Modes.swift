import Coordination
import GraphModel
import Replication

/// What the operator has asked for, and has been told.
struct SimulatedOperator {
    /// Where the last word on read-only mode was "on", as long as no answer has come.
    var askedForReadOnly: (node: Int, incarnation: Int)?
    /// The end of the master's log when it confirmed read-only mode. Nothing later may be committed for a client.
    var frozenAt: TransactionID?
    var confirmationCount = 0
}

// Read-only mode and drains.
extension SimulatedCluster {
    package var readOnlyConfirmationCount: Int { operatorState.confirmationCount }

    func changeAMode() {
        guard let leader, case let node = nodes[leader - 1], !node.isPaused, !node.isBlocked else { return }
        let isOn = random.below(2) == 0
        if random.below(2) == 0 { return setReadOnly(isOn, at: leader) }
        holdDrain(of: random.pick(members).index + 1, isOn, at: leader)
    }

    package func setReadOnly(_ isOn: Bool, at master: Int) {
        let node = nodes[master - 1]
        operatorState.askedForReadOnly = isOn ? (node.index, node.incarnation) : nil
        if !isOn { operatorState.frozenAt = nil }
        ask(node, for: .readOnly(isOn))
    }

    package func holdDrain(of member: Int, _ isHeld: Bool, at master: Int) {
        ask(nodes[master - 1], for: .holdDrain(of: MemberID(UInt32(member)), isHeld))
    }

    package func isDrained(_ member: Int, as observer: Int) -> Bool {
        nodes[observer - 1].engine?.core.placement[MemberID(UInt32(member))].isDrained ?? false
    }

    private func ask(_ node: SimulatedNode, for change: ClusterModes.Change) {
        trace("the operator asks node \(node.index) for \(change)")
        node.awakeEngine?.change(change, now: node.now)
        settle(node)
    }

    /// Takes the master's confirmation, if there is one.
    func collectConfirmation(of node: SimulatedNode) {
        guard let asked = operatorState.askedForReadOnly, asked == (node.index, node.incarnation),
            let engine = node.engine, engine.modesInForce(now: node.now)?.isReadOnly == true
        else { return }
        operatorState.askedForReadOnly = nil
        // A former master that has not heard of it goes on with optimistic commits; one whose clock stood still vouches
        // for a register that is out of date.
        guard schedule.commitMode == .quorum, engine.core.masterEpoch != node.epochOfOldLease else { return }
        operatorState.frozenAt = operatorState.frozenAt ?? engine.store?.last.transactionID
        operatorState.confirmationCount += 1
    }

    func checkReadOnlyMode(_ committed: TransactionID) -> String? {
        guard let frozenAt = operatorState.frozenAt, committed > frozenAt else { return nil }
        return "10: \(committed) was committed, although the cluster has been read-only since \(frozenAt)"
    }

    /// Undoes all modes, again and again until a master confirms it.
    func endMaintenance(before limit: UInt64) {
        guard schedule.faults.contains(.maintenance) else { return }
        while violation == nil, now < limit {
            if let leader, case let node = nodes[leader - 1], !node.isBlocked {
                let modes = node.engine?.modesInForce(now: node.now)
                if modes?.isReadOnly == false, modes?.heldDrains.isEmpty == true { return }
                setReadOnly(false, at: leader)
                for member in members { holdDrain(of: member.index + 1, false, at: leader) }
            }
            advance(milliseconds: 200)
        }
    }
}
