import FileSystem
import GraphModel
import Replication
import Storage

// Faults in which something that was right at first becomes wrong: a byte on a disk, or the address behind a name.
extension SimulatedCluster {
    /// Clients store this string and never read it. So only checksums can tell that it has changed.
    static let payload = "payload that nobody reads"

    /// Flips a bit in a segment that its member has verified. It happens once in a run, where the cluster could also bear
    /// the loss of that disk.
    func rotABit(at node: SimulatedNode) {
        guard !nodes.contains(where: \.hasBitRot), mayWipe(node), let store = node.engine?.store,
            let directory = node.storeDirectory
        else { return }
        _ = store.beginRead().graphChecksum()
        for file in store.beginCopy().files.reversed() {
            let path = "\(directory)/\(file.name)"
            guard let place = (try? node.disk.readAll(path))?.firstRange(of: Self.payload.utf8) else { continue }
            trace("a bit of \(path) rots at node \(node.index)")
            node.hasBitRot = true
            return node.disk.corrupt(path, at: place.lowerBound, xor: 0x20)
        }
    }

    /// Two members restart at each other's address, and their names follow later.
    func swapAddresses(_ node: SimulatedNode) {
        let other = random.pick(members)
        guard network.staleNames.isEmpty, other !== node, let a = node.memberAddress, let b = other.memberAddress else {
            return
        }
        trace("nodes \(node.index) and \(other.index) swap their addresses")
        network.staleNames = [a: b, b: a]
        for restarted in [node, other] where restarted.isUp {
            crash(restarted)
            schedule(.start(node: restarted.index), in: (20 + random.below(200)) * 1_000_000)
        }
        schedule(.heal(.swappedAddresses, 0), in: (300 + random.below(schedule.outageMilliseconds)) * 1_000_000)
    }

    /// The address of the process that a frame reaches; nil when that hangs up. A connection that was accepted stays, also
    /// after the name has followed.
    func reached(from source: Int, dialling address: String) -> String? {
        if let crossed = network.crossedLinks[source]?[address] { return crossed }
        guard let actual = network.staleNames[address], addresses[address] != source else { return address }
        let identity: PeerIdentity = schedule.checksAddressees ? .exact(actual) : .anyBut([])
        guard identity.accepts(dialled: address) else {
            schedule(.linkDown(node: source, peerAddress: address), in: 300_000)
            return nil
        }
        network.crossedLinks[source, default: [:]][address] = actual
        return actual
    }

    package var bitRotCount: Int { nodes.count(where: \.hasBitRot) }
}
