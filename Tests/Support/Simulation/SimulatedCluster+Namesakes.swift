import Coordination
import GraphModel
import Replication

// Machines that were given a copy of a member's configuration: two processes with one `ha.server_id`.
extension SimulatedCluster {
    var isAnyNamesakeThere: Bool { nodes.contains { $0.original != nil && !$0.isRetired } }

    /// Whether another process has, or had, the id of this one.
    func hasNamesake(_ node: SimulatedNode) -> Bool {
        node.original != nil || nodes.contains { $0.original == node.index }
    }

    /// A new machine with an address of its own and an empty disk.
    func addNamesake(of node: SimulatedNode) -> SimulatedNode {
        let namesake = SimulatedNode(
            index: nodes.count, memberID: node.memberID, hostsCoordinator: false, isSlaveOnly: node.isSlaveOnly,
            copying: node.index, cluster: self)
        trace("node \(namesake.index) has the configuration of node \(node.index)")
        nodes.append(namesake)
        if let address = namesake.memberAddress { addresses[address] = namesake.index }
        return namesake
    }

    /// The operator has found the mistake.
    func retire(_ namesake: SimulatedNode) {
        if namesake.isUp { crash(namesake) }
        namesake.isRetired = true
    }

    /// One that took the place of its member is a disk like any other by then: the others must have all that it has.
    func retireWhenSafe(_ namesake: SimulatedNode) {
        if namesake.isRetired { return }
        let identity = namesake.memberID.flatMap { knownRegister.member($0) }?.identity
        let state = namesake.stateOnDisk
        let holdsPlace = identity != nil && (identity == state?.identity || identity == state?.formerIdentity)
        guard !holdsPlace || mayWipe(namesake) else {
            return schedule(.heal(.namesake, namesake.index), in: 100_000_000)
        }
        retire(namesake)
    }

    /// The newest register that any coordinator has, or had before it crashed.
    var knownRegister: ClusterRegister {
        nodes.compactMap { $0.coordinator?.newest(of: schedule.database) }.reduce(newestRegister) {
            $0.revision < $1.revision ? $1 : $0
        }
    }

    /// Whether a member's files are those that the register knows.
    func isKnown(_ state: MemberHardState, of node: SimulatedNode, to register: ClusterRegister) -> Bool {
        guard let identity = node.memberID.flatMap({ register.member($0) })?.identity else { return true }
        return identity == state.identity || identity == state.formerIdentity
    }
}
