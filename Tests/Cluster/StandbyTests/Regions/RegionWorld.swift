import Coordination
import FileSystem
import GraphModel
import Simulation
import Storage
import TestSupport

/// Two clusters in one thread, of which one begins as the standby of the other. A seed replays a run exactly.
///
/// Members, coordinators, followers, reconcilers, stores and the steps of a switch are the real ones. The threads, sockets and
/// disks around them are played here: ``RegionProcess`` for a server, ``RegionOperator`` for the commands.
final class RegionWorld {
    struct Shape {
        let seed: UInt64
        var memberCounts = [3, 3]
        /// Whether the second region numbers its members from 11, and not from 1.
        var hasDistinctIDs = false
        /// One way between the regions.
        var distance: Milliseconds = 50
        var faults: [RegionFault] = []
        var faultInterval: Milliseconds = 2000
        /// The longest time that a fault lasts.
        var outage: Milliseconds = 4000
        var brokenRule: BrokenRule?
        /// How many databases clients create. The third comes late, to meet switches and disasters.
        var createdCount = 3
        /// Of those that only some members hold; nil draws one for each.
        var topology: Allocation.Topology?
    }

    /// What the servers leave out on purpose, to prove that the simulator notices.
    enum BrokenRule: CaseIterable {
        /// A member confirms its positions, and a loss of power makes it forget them.
        case confirmsWithoutSync
        /// A superseded member cuts its logs, as in a planned switch.
        case cutsLogsAfterDisaster
        /// A superseded side does not remember by which timeline.
        case forgetsLaterTimeline
    }

    let shape: Shape
    let history = CommittedHistory()
    var random: SeededGenerator
    var network = VirtualNetwork()
    private(set) var regions: [[RegionMachine]] = []
    /// No message passes between the regions, however the other faults come and go.
    var isSevered = false
    var isCalm = false
    var hasClients = true
    private(set) var violation: String?
    private(set) var trace: [String] = []
    private(set) var counts: [String: Int] = [:]
    private var nanoseconds: UInt64 = 0
    private var events = EventQueue<() -> Void>()
    private var hosts: [Substring: RegionMachine] = [:]

    init(_ shape: Shape) throws {
        self.shape = shape
        random = SeededGenerator(seed: shape.seed)
        var index = 0
        for (region, count) in shape.memberCounts.enumerated() {
            let firstID: UInt32 = region == 1 && shape.hasDistinctIDs ? 11 : 1
            let ids = (0..<UInt32(count)).map { MemberID(firstID + $0) }
            regions.append(ids.enumerated().map { RegionMachine($1, index: index + $0, region: region, in: self) })
            index += count
        }
        for machine in machines { hosts[machine.name[...]] = machine }
        try restoreFirstRegion()
        for machine in machines { after(draw(upTo: 300)) { machine.start() } }
        beginClients()
        beginFaults()
    }

    /// Its members begin with the stores of an installation that has several databases, and no created one.
    private func restoreFirstRegion() throws {
        for (id, role) in [(DatabaseID.default, StoreRole.handedOver), (.system, .system)] {
            var options = RegionMachine.storeOptions
            options.storeID = StoreID(random.next() | 1)
            options.createsReferenceNode = id == .default
            let committer = try LocalCommitter(Store.open("store", fileSystem: CrashableFileSystem(), options: options))
            let transaction = committer.begin(nodes: 0, relationships: 0)
            try CatalogWriter(transaction).setRole(role)
            try committer.commitAndWait(transaction)
            violation = history.noteCommitted(in: committer.store, after: .zero, by: "the restore")
            for machine in regions[0] {
                try machine.makeDirectories()
                try committer.store.beginCopy().write(to: machine.layout.path(of: id), on: machine.disk)
            }
        }
    }

    var machines: [RegionMachine] { regions.flatMap(\.self) }

    func machine(at address: String) -> RegionMachine? { hosts[address.prefix { $0 != ":" }] }

    // MARK: Time

    var now: Instant { Instant(nanoseconds: nanoseconds) }
    var wallClock: Int64 { 1_800_000_000_000 + now.wallClock }

    func draw(upTo limit: Milliseconds) -> Milliseconds { Milliseconds(1 + random.below(limit.rawValue)) }
    func happens(oneIn count: UInt64) -> Bool { random.below(count) == 0 }

    func after(nanoseconds delay: UInt64, _ work: @escaping () -> Void) {
        events.schedule(work, at: nanoseconds + delay)
    }

    func after(_ delay: Milliseconds, _ work: @escaping () -> Void) {
        after(nanoseconds: delay.rawValue * 1_000_000, work)
    }

    /// Ends early at a violation, and once `isDone`, which is asked every few milliseconds. Returns whether that holds.
    @discardableResult
    func advance(_ time: Milliseconds, until isDone: () -> Bool = { false }) -> Bool {
        let end = (now + time).nanoseconds
        while nanoseconds < end, !isDone() {
            let next = violation == nil ? min(end, nanoseconds + 5_000_000) : end
            while violation == nil, let at = events.nextAt, at <= next, let entry = events.next() {
                nanoseconds = max(nanoseconds, at)
                entry.event()
            }
            nanoseconds = next
        }
        return isDone()
    }

    // MARK: The network

    func connects(_ one: RegionMachine, _ other: RegionMachine) -> Bool {
        let isBlocked = network.isBlocked(one.index, other.index) || network.isBlocked(other.index, one.index)
        return !isBlocked && !(isSevered && one.region != other.region)
    }

    func latency(_ one: RegionMachine, _ other: RegionMachine) -> Milliseconds {
        one.region == other.region ? 1 : shape.distance
    }

    /// Between the members and coordinators of one region.
    func send(_ frame: [UInt8], from source: RegionMachine, to address: String) {
        // Coordinators tell each entry of a register its news. That of a successor has no address.
        if address.isEmpty { return }
        guard let target = machine(at: address) else { return report("\(source.name) dials \(address)") }
        guard target.region == source.region else { return report("\(source.name) takes \(address) for its own") }
        for delay in network.delays(source.index, target.index, &random) {
            after(nanoseconds: delay) {
                if let process = target.process { return process.run { process.receive(frame, at: address) } }
                guard let sender = source.process else { return }
                sender.run { sender.server?.connectionRefused(address) }
            }
        }
    }

    // MARK: Findings

    func note(_ line: String) { trace.append("\(now.wallClock) \(line)") }

    func count(_ event: String) { counts[event, default: 0] += 1 }

    func report(_ problem: String?) {
        guard violation == nil, let problem else { return }
        violation = problem
        note("VIOLATION \(problem)")
    }
}
