public import Coordination
public import FileSystem
public import GraphModel

/// A coordinator with its disk: carries out what ``RaftCore`` decides. Used by one thread at a time; the network is the
/// caller's, and so is the thread that writes the state file. So the simulator and the server drive the same code.
public final class CoordinatorEngine {
    /// A state that has to go to the disk. Any thread may carry that out.
    public struct Write: Sendable {
        fileprivate let state: RaftHardState
        fileprivate let path: String
        fileprivate let fileSystem: any FileSystem
        fileprivate let begunAt: Instant

        public func perform() throws(GraphError) {
            do throws(FileError) { try fileSystem.replace(path, with: state.encode()) } catch {
                throw GraphError(error)
            }
        }
    }

    public let address: String
    private let fileSystem: any FileSystem
    private let path: String
    private var core: RaftCore
    /// The newest state that no ``Write`` has. It replaces earlier ones, since each is whole.
    private var unwritten: RaftHardState?
    private var isWriting = false
    /// The latest compare-and-sets that were passed on to the leader, with the members that wait for them.
    private var relayed: [(id: UInt64, client: String)] = []
    private static let relayedCountMaximum = 1024
    private let send: (_ frame: [UInt8], _ address: String) -> Void
    private let note: (NoteLevel, String) -> Void

    /// Opens or creates the coordinator's state file. Throws `.corrupt` when it is damaged: a coordinator that forgot
    /// its vote must not take part.
    ///
    /// - Parameters:
    ///   - seed: random; a coordinator without a state file draws its nonce from it.
    ///   - note: gets one line per event that an operator should know.
    public init(
        address: String, coordinators: [String], path: String, fileSystem: any FileSystem,
        options: RaftCore.Options = RaftCore.Options(), seed: UInt64, now: Instant,
        note: @escaping (NoteLevel, String) -> Void = { _, _ in },
        send: @escaping (_ frame: [UInt8], _ address: String) -> Void
    ) throws(GraphError) {
        self.address = address
        self.path = path
        self.fileSystem = fileSystem
        self.send = send
        self.note = note
        var hard = RaftHardState()
        do {
            try fileSystem.createDirectory(parentDirectory(path))
            if fileSystem.exists(path) {
                hard = try RaftHardState(decoding: try fileSystem.readDurable(path))
            } else {
                var generator = SplitMix(seed: seed)
                if !options.countsWithoutState { hard = RaftHardState(newcomer: generator.next()) }
                try fileSystem.replace(path, with: hard.encode())
            }
        } catch let error as FileError {
            throw GraphError(error)
        } catch {
            throw GraphError(.corrupt, "\(path): \(error). Remove it only if the other coordinators are whole")
        }
        core = RaftCore(
            address: address, coordinators: coordinators, hardState: hard, options: options, seed: seed, now: now)
        if hard.nonce != 0 {
            note(
                .info,
                "this coordinator has no state: it counts once a leader has brought it up to date, or all of them are new"
            )
        }
    }

    public var nextTickAt: Instant { core.nextTickAt }
    public var isLeader: Bool { core.isLeader }
    /// Whether it has a vote, and leads or hears the leader.
    var counts: Bool { !core.isNewcomer && core.leader != nil }
    public var committed: ClusterRegister { core.committed }
    package func newest(of database: DatabaseID) -> ClusterRegister { core.newestEntry[database] }
    package var isNewcomer: Bool { core.isNewcomer }

    public func tick(now: Instant) { step(.tick, now) }

    /// The next write, unless one is under way. Ask after each event, and report it to ``finish(_:now:)``. After a write
    /// that has failed the coordinator must not go on.
    public func beginWrite(now: Instant) -> Write? {
        guard !isWriting, let state = unwritten.take() else { return nil }
        isWriting = true
        return Write(state: state, path: path, fileSystem: fileSystem, begunAt: now)
    }

    public func finish(_ write: Write, now: Instant) {
        invariant(isWriting, "a write of the coordinator's state has ended that was not under way")
        isWriting = false
        step(.persisted(write.state, after: now.milliseconds(since: write.begunAt)), now)
    }

    /// Takes a frame; what cannot be read or is not for a coordinator is dropped.
    public func receive(_ frame: ClusterFrame, now: Instant) { receive(DatabaseFrame(frame, for: .default), now: now) }

    package func receive(_ frame: DatabaseFrame, now: Instant) {
        switch frame.content {
        case .raft(let message, let sender): step(.received(message, from: sender), now)
        case .registerRequest(let request, let client):
            step(.request(request, from: client), now)
            relay(request, from: client)
        case .registerReply(let reply):
            guard let index = relayed.firstIndex(where: { $0.id == reply.id }) else { return }
            send(frame.encode(), relayed.remove(at: index).client)
        case .member: break
        }
    }

    /// A follower names the leader, and also passes a compare-and-set on: members that do not reach the leader could
    /// never elect. One that arrives twice takes effect once. No request goes round, since each step leads to a later term.
    private func relay(_ request: RegisterRequest, from client: String) {
        guard case .compareAndSet = request.operation, let leader = core.leaderAddress, leader != address else {
            return
        }
        if relayed.count == Self.relayedCountMaximum { relayed.removeFirst() }
        relayed.append((request.id, client))
        send(DatabaseFrame(.registerRequest(request, from: address), for: request.database).encode(), leader)
    }

    private func step(_ event: RaftCore.Event, _ now: Instant) {
        var actions: [RaftCore.Action] = []
        core.step(event, now: now, into: &actions)
        for action in actions {
            switch action {
            case .persist(let hard): unwritten = hard
            case .send(let message, let peer): send(ClusterFrame.raft(message, from: address).encode(), peer)
            case .reply(let reply, let client): send(DatabaseFrame(reply).encode(), client)
            case .note(let level, let line): note(level, line)
            case .committed(let register):
                let frame = ClusterFrame.registerReply(RegisterReply(id: 0, outcome: .changed(register))).encode()
                for member in register.members { send(frame, member.address) }
            }
        }
    }
}
