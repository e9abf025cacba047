import Coordination
import FileSystem
import GraphModel
import Replication
import Standby
import Storage
import TestSupport

/// What a process is beside its coordinator: a member of a primary, or of a standby.
protocol RegionServer: AnyObject {
    /// As the other end of a link sees it.
    var asSource: ModelMember { get }
    /// Its `/hastatus`.
    var view: SwitchMember { get }
    /// The addresses of the members that it lists there.
    var listed: [String] { get }
    /// nil while it cannot be read.
    func store(of database: DatabaseID) -> Store?
    func receive(_ frame: [UInt8])
    func linkDown(_ address: String)
    func connectionRefused(_ address: String)
    func take(_ supersession: Supersession)
    /// Calls `done` once, unless the process ends.
    func carryOut(_ request: SwitchRequest, done: @escaping (GraphError?) -> Void) throws(GraphError)
    /// After each event.
    func settle()
    func close()
}

/// One run of a server, from a start to a crash or a change of sides.
final class RegionProcess {
    private static let tickInterval: Milliseconds = 10
    private static let sourceInterval: Milliseconds = 25

    unowned let machine: RegionMachine
    let hasChangedSides: Bool
    private(set) var server: (any RegionServer)?
    private(set) var coordinator: CoordinatorEngine?
    private(set) var hasEnded = false
    private(set) var isPaused = false
    /// The connections to its backup service.
    var served: [RegionLink] = []
    private var backlog: [() -> Void] = []
    /// Clocks start anywhere.
    private let clockOffset: UInt64

    init(on machine: RegionMachine, hasChangedSides: Bool) {
        self.machine = machine
        self.hasChangedSides = hasChangedSides
        clockOffset = (1 << 40) + machine.world.random.below(1 << 40)
    }

    var world: RegionWorld { machine.world }
    var now: Instant { Instant(nanoseconds: clockOffset + world.now.nanoseconds) }

    func start() throws {
        try machine.makeDirectories()
        if machine.coordinators.contains(machine.coordinatorAddress) {
            var options = RaftCore.Options()
            options.host = machine.id
            options.startsWithOthers = hasChangedSides
            coordinator = try CoordinatorEngine(
                address: machine.coordinatorAddress, coordinators: machine.coordinators, path: "coordinator/state",
                fileSystem: machine.disk, options: options, seed: world.random.next(), now: now, note: { _, _ in },
                send: { [unowned machine] in machine.world.send($0, from: machine, to: $1) })
        }
        if machine.record == nil, !machine.configuredPrimary.isEmpty { try machine.write(try machine.newRecord()) }
        if let record = machine.record, !record.isPromoted {
            note("starts as a standby")
            server = try RegionStandby(record, in: self)
        } else {
            note("starts as a primary")
            server = try RegionMember(in: self)
        }
        every(Self.tickInterval) { [self] in
            if let coordinator, now >= coordinator.nextTickAt { coordinator.tick(now: now) }
        }
        every(Self.sourceInterval) { [self] in serveLinks() }
    }

    func end() {
        hasEnded = true
        // A server that ends itself is still at work.
        world.after(0) { [ended = server] in withExtendedLifetime(ended) {} }
        server = nil
        coordinator = nil
        served = []
        backlog = []
    }

    func note(_ line: String) { world.note("\(machine.name) \(line)") }

    /// For work that fails only by a fault of Martlet, since no disk does here.
    func attempt(_ work: () throws -> Void) {
        do { try work() } catch { world.report("\(machine.name): \(error)") }
    }

    // MARK: Events

    /// Now, or when the process goes on. Never after its end.
    func run(_ work: @escaping () -> Void) {
        if hasEnded { return }
        if isPaused { return backlog.append(work) }
        work()
        server?.settle()
        guard let write = coordinator?.beginWrite(now: now) else { return }
        later(world.draw(upTo: 2)) { [self] in
            attempt { try write.perform() }
            coordinator?.finish(write, now: now)
        }
    }

    func later(_ delay: Milliseconds, _ work: @escaping () -> Void) { world.after(delay) { [self] in run(work) } }

    func every(_ interval: Milliseconds, _ work: @escaping () -> Void) {
        later(interval) { [self] in
            work()
            every(interval, work)
        }
    }

    /// Asks for an outcome until there is one. After `patience` it is `.unavailable`.
    func wait(
        _ patience: Milliseconds, for outcome: @escaping () -> Result<Void, GraphError>?,
        then done: @escaping (GraphError?) -> Void
    ) {
        let deadline = now + patience
        func look() {
            switch outcome() {
            case .success: done(nil)
            case .failure(let error): done(error)
            case nil where now >= deadline: done(GraphError(.unavailable, "it is not confirmed"))
            case nil: later(Self.tickInterval, look)
            }
        }
        look()
    }

    func pause(for time: Milliseconds) {
        if isPaused { return }
        note("stands still for \(time)")
        isPaused = true
        world.after(time) { [self] in
            isPaused = false
            for work in exchange(&backlog, with: []) { run(work) }
        }
    }

    func receive(_ frame: [UInt8], at address: String) {
        guard address == machine.coordinatorAddress else { return server?.receive(frame) ?? () }
        if let decoded = try? DatabaseFrame(decoding: frame) { coordinator?.receive(decoded, now: now) }
    }

    func ask(_ request: RegisterRequest, about database: DatabaseID, at coordinators: [String]) {
        let frame = DatabaseFrame(.registerRequest(request, from: machine.address), for: database).encode()
        for coordinator in coordinators { world.send(frame, from: machine, to: coordinator) }
    }

    // MARK: Links

    private func serveLinks() {
        served.removeAll(where: \.isClosed)
        guard !served.isEmpty, let site = server?.asSource else { return }
        attempt { for link in served { try link.serve(site) } }
    }
}

/// A connection from a standby to a backup service. It keeps the order, stalls while the network is cut, and breaks after a while.
final class RegionLink {
    private typealias Queue = [(due: Instant, bytes: [UInt8])]

    private static let silenceMaximum: Milliseconds = 5000

    private let client: RegionProcess
    private let server: RegionProcess
    private var source = LinkSource()
    private var toClient: Queue = []
    private var toServer: Queue = []
    private var cutSince: Instant?
    private var isHungUp = false

    init(from client: RegionProcess, to server: RegionProcess) {
        self.client = client
        self.server = server
        source.windowByteCount = 16 << 10
        server.served.append(self)
    }

    private var world: RegionWorld { client.world }
    private var isCut: Bool { !world.connects(client.machine, server.machine) }

    /// As the server sees it.
    var isClosed: Bool { isHungUp || client.hasEnded && toServer.isEmpty }

    func hangUp() { isHungUp = true }

    func send(_ message: StandbyMessage) { toServer.append((arrival, message.encode())) }

    /// The client's end. nil once the connection has broken.
    func read() throws -> [SourceMessage]? {
        cutSince = isCut ? cutSince ?? world.now : nil
        if let cutSince { return world.now < cutSince + Self.silenceMaximum ? [] : nil }
        if server.hasEnded, toClient.isEmpty { return nil }
        return try takeArrived(&toClient).map { try SourceMessage(decoding: $0) }
    }

    func serve(_ site: ModelMember) throws {
        for bytes in takeArrived(&toServer) { _ = try source.receive(try StandbyMessage(decoding: bytes)) }
        for message in source.step(at: site) { toClient.append((arrival, message.encode())) }
    }

    private var arrival: Instant { world.now + world.latency(client.machine, server.machine) }

    private func takeArrived(_ queue: inout Queue) -> [[UInt8]] {
        let arrived = isCut ? [] : queue.prefix { $0.due <= world.now }.map(\.bytes)
        queue.removeFirst(arrived.count)
        return arrived
    }
}
