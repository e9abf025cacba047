import GraphModel
import Replication

// The restore of a cluster by the manual, for scripts.
extension SimulatedCluster {
    /// Stops everything, and leaves nothing but the store of one member, as a backup that was restored there.
    package func restore(into member: Int) {
        for node in nodes where node.isUp { endProcess(node) }
        for node in nodes where node.index != member - 1 { wipe(node) }
        let restored = nodes[member - 1]
        restored.removeCoordinatorState()
        _ = try? restored.disk.remove("member")
        invariants.forget(restored, disk: true)
        invariants.forgetRegisters()
        newestRegister = .init()
    }

    /// Starts a member as far as its coordinator. Its store is not open before ``finishOpening(_:)``.
    package func startSlowly(_ member: Int) {
        let node = nodes[member - 1]
        node.isSlowToOpen = true
        start(node)
        node.isSlowToOpen = false
    }

    package func finishOpening(_ member: Int) throws {
        try nodes[member - 1].openDatabase()
        settle(nodes[member - 1])
    }

    /// Those for which a member says that the founding waits.
    package func awaitedFounders(as member: Int) -> [UInt32] {
        let node = nodes[member - 1]
        return node.engine?.core.awaitedFounders(now: node.now).map(\.rawValue) ?? []
    }
}
