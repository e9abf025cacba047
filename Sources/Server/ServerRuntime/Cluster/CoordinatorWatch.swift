internal import Coordination
internal import Database
internal import FileSystem
internal import GraphModel
internal import NIOCore
internal import NIOPosix
internal import Replication
internal import Storage
internal import Synchronization

/// Whether the coordinators, or etcd, answer this member. A cluster does without them until its master dies, so that nothing
/// else shows that they are away.
final class CoordinatorWatch: Sendable {
    /// A member asks twice a second, and an election of the coordinators takes less than this.
    private static let patience: Milliseconds = 5000

    /// What keeps the register that names the master.
    enum Keeper {
        case coordinators, etcd

        var silence: String {
            switch self {
            case .coordinators: "no majority of the coordinators has answered"
            case .etcd: "etcd has not answered"
            }
        }
        var name: String {
            switch self {
            case .coordinators: "a majority of the coordinators"
            case .etcd: "etcd"
            }
        }
    }

    private struct State {
        var answeredAt = Instant.now
        /// The same by the wall clock, for people.
        var answeredAtTime = wallClockMilliseconds()
        var hasAnswered = false
        var isToldOf = false
        var roll: CoordinatorRoll
        var nextID = UInt64.random(in: .min ... .max)
        /// Takes the answers to each change of the coordinators that is under way, by the id of its requests.
        var changes: [UInt64: AsyncStream<RegisterReply.Outcome>.Continuation] = [:]
    }

    private let keeper: Keeper
    private let logger: Logger
    /// `ha.server`, where answers go.
    private let address: String
    private let network: any FrameNetwork
    private let state: Mutex<State>
    /// The first byte of an answer. Most frames are entries of the log, and need not be read for this.
    private let mark = ClusterFrame.registerReply(RegisterReply(id: 0, outcome: .redirect(nil))).encode().first

    /// - Parameters:
    ///   - coordinators: those to ask one by one; none for etcd.
    ///   - address: `ha.server`.
    init(
        _ keeper: Keeper, coordinators: [String], address: String, network: any FrameNetwork, _ logger: Logger
    ) {
        self.keeper = keeper
        self.address = address
        self.network = network
        self.logger = logger
        state = Mutex(State(roll: CoordinatorRoll(coordinators, now: .now)))
    }

    /// Takes notice of a frame for the member. Returns whether it is an answer to this watch, and not for the member.
    func received(_ frame: [UInt8]) -> Bool {
        guard frame.first == mark, case .registerReply(let reply)? = try? ClusterFrame(decoding: frame) else {
            return false
        }
        let isOwn = state.withLock { $0.roll.take(reply, now: .now) }
        // A coordinator without a leader knows of no majority.
        if case .redirect = reply.outcome { return isOwn }
        state.withLock { state in
            state.answeredAt = .now
            state.answeredAtTime = wallClockMilliseconds()
            state.hasAnswered = true
            if case .group(let addresses) = reply.outcome { state.roll.replace(addresses, now: .now) }
            state.changes[reply.id]?.yield(reply.outcome)
        }
        return isOwn
    }

    func linkDown(_ address: String) { state.withLock { $0.roll.disconnected(address) } }

    /// Adds or removes a coordinator, and returns the new group. Throws `.invalidRequest`, and after ten seconds
    /// `.unavailable` with what is in the way.
    func change(_ change: GroupChange) async throws(GraphError) -> [String] {
        guard keeper == .coordinators else {
            throw GraphError(.invalidRequest, "etcd coordinates: change it with etcdctl")
        }
        let known = coordinators.map(\.address)
        if case .remove(let address) = change, !known.contains(address) {
            throw GraphError(.invalidRequest, "\(address) is none of the coordinators \(known.joined(separator: ","))")
        }
        let request = RegisterRequest(id: .random(in: 1 ... .max), operation: .change(change))
        let frame = ClusterFrame.registerRequest(request, from: address).encode()
        let (answers, sink) = AsyncStream.makeStream(of: RegisterReply.Outcome.self)
        state.withLock { $0.changes[request.id] = sink }
        let loop = MultiThreadedEventLoopGroup.singleton.next()
        // The leader takes one step for each request, and a request may be lost.
        let asking = loop.scheduleRepeatedTask(initialDelay: .zero, delay: .milliseconds(100)) { [self] _ in
            for coordinator in coordinators { network.send(frame, to: coordinator.address) }
        }
        let deadline = loop.scheduleTask(in: .seconds(10)) { sink.finish() }
        defer {
            asking.cancel()
            deadline.cancel()
            state.withLock { $0.changes[request.id] = nil }
        }
        var reason = "no coordinator of this release leads"
        for await answer in answers {
            if case .group(let addresses) = answer { return addresses }
            if case .notYet(let latest) = answer { reason = latest }
        }
        throw GraphError(.unavailable, "the change is not complete: \(reason)")
    }

    var coordinators: [DatabaseStatus.Coordinator] { state.withLock { $0.roll.coordinators(now: .now) } }

    /// Asks every coordinator, and logs who has fallen silent.
    private func callRoll() {
        let (questions, news) = state.withLock { state in
            state.nextID &+= 1 << 16
            return (state.roll.ask(firstID: state.nextID), state.roll.news(now: .now))
        }
        for (request, coordinator) in questions {
            network.send(ClusterFrame.registerRequest(request, from: address).encode(), to: coordinator)
        }
        for (level, text) in news { logger.note(level, text) }
    }

    /// Since when they have not answered, in words; nil while they do.
    var silence: String? {
        let state = state.withLock { $0 }
        guard Instant.now.milliseconds(since: state.answeredAt) > Self.patience else { return nil }
        return "\(keeper.silence) since \(state.hasAnswered ? timestampText(state.answeredAtTime) : "the start")"
    }

    /// What is wrong, in a sentence; nil while they answer.
    func problem(hasMaster: Bool = true) -> String? {
        guard let silence else { return nil }
        guard state.withLock({ $0.hasAnswered }) else {
            return "\(silence): this member can neither join a cluster nor found one"
        }
        return "\(silence): \(hasMaster ? "a master that dies now has no successor" : "an election needs that")"
    }

    /// Logs when they fall silent and when they answer again. To be called about once a second.
    func tell() {
        let problem = problem()
        let isNews = state.withLock { state -> Bool in
            defer { state.isToldOf = problem != nil }
            return state.isToldOf != (problem != nil)
        }
        guard isNews else { return }
        if let problem { logger.warning("\(problem)") } else { logger.info("\(keeper.name) answers again") }
    }

    /// Looks after them until the task is cancelled.
    func start() -> RepeatedTask {
        MultiThreadedEventLoopGroup.singleton.next()
            .scheduleRepeatedTask(initialDelay: .zero, delay: .seconds(1)) { [self] _ in
                callRoll()
                tell()
            }
    }
}

/// A member whose status also says when the coordinators are away, and what the other members announce.
struct WatchedMember: MemberDecorator {
    let member: ClusterMember
    let coordinators: CoordinatorWatch
    let announcements: MemberAnnouncements

    var status: DatabaseStatus {
        var status = member.status
        let problems = [status.problem, coordinators.problem(hasMaster: status.masterID != nil)].compactMap { $0 }
        status.problem = problems.isEmpty ? nil : problems.joined(separator: "; ")
        status.coordinators = coordinators.coordinators
        announcements.complete(&status)
        return status
    }

    // MARK: As the member does it

    var reserve: IDReserve { member.reserve }
    func readableStore() throws(GraphError) -> Store { try member.readableStore() }
    func commit(_ request: CommitRequest) { member.commit(request) }
    func makeLockAuthority(whileBlocked: @escaping @Sendable (() -> Void) -> Void) -> (any LockAuthority)? {
        member.makeLockAuthority(whileBlocked: whileBlocked)
    }
    func reserveIDs(nodes: Int, relationships: Int, done: @escaping @Sendable (GraphError?) -> Void) {
        member.reserveIDs(nodes: nodes, relationships: relationships, done: done)
    }
    func waitUntilApplied(
        _ transactionID: TransactionID, timeout: Milliseconds, done: @escaping @Sendable (Bool) -> Void
    ) { member.waitUntilApplied(transactionID, timeout: timeout, done: done) }
    func waitForMaster(timeout: Milliseconds, done: @escaping @Sendable () -> Void) {
        member.waitForMaster(timeout: timeout, done: done)
    }
    func mayAcknowledge() -> Bool { member.mayAcknowledge() }
    func mayAcknowledge(_ transactionID: TransactionID) -> Bool { member.mayAcknowledge(transactionID) }
    func epoch(of transactionID: TransactionID) -> Epoch? { member.epoch(of: transactionID) }
    func requireLinearizable() throws(GraphError) { try member.requireLinearizable() }
    func close() async { await member.close() }
    func closeBlocking() { member.closeBlocking() }
}
