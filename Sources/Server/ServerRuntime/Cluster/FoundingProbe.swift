package import Coordination
internal import Database
internal import FileSystem
package import GraphModel
internal import NIOPosix
internal import Replication
internal import Synchronization
internal import Transport

/// Finds out whether a cluster has data, before this member takes part. Meanwhile it runs the member's coordinator alone.
package struct FoundingProbe {
    package enum Verdict: Equatable {
        case hasData, isEmpty
        case waits(for: String)
    }

    private static let interval: Duration = .milliseconds(100)
    private static let noticeInterval: Duration = .seconds(5)

    private let configuration: Configuration
    private let logger: Logger

    init(_ configuration: Configuration, _ logger: Logger) {
        self.configuration = configuration
        self.logger = logger
    }

    /// Data is known from a majority of the coordinators. That there is none takes all of them, and the word of each other host.
    ///
    /// - Parameter register: nil while the coordinators have no leader.
    package static func verdict(_ register: ClusterRegister?, silent: [String], own: MemberID) -> Verdict {
        if let register, register.storeID != .none || register.members.contains(where: { $0.storeID != .none }) {
            return .hasData
        }
        if let address = silent.first { return .waits(for: "the coordinator at \(address)") }
        guard let register else { return .waits(for: "a leader of the coordinators") }
        if let host = register.unannouncedHosts.first(where: { $0 != own }) {
            return .waits(for: "member \(host.rawValue)")
        }
        return .isEmpty
    }

    /// Waits for as long as that cannot be told.
    func findsNoData() async throws(GraphError) -> Bool {
        let id = try configuration.required(Settings.serverID, because: "it names this member")
        let own = MemberID(UInt32(clamping: id))
        let answers = Answers(configuration.value(Settings.coordinators) ?? [])
        let coordinator = try await CoordinatorService.start(configuration, host: own, logger: logger) { error in
            answers.fail(error)
        }
        // The coordinators answer over the same connection, and never dial this name.
        let name = "restore-of-member-\(id).invalid:1"
        let options = TCPNetwork.Options(
            identity: .exact(name), fallback: try? PeerFallback.configured(configuration, logger))
        let network = TCPNetwork(
            ownAddress: name, options: options, security: coordinator.security,
            group: MultiThreadedEventLoopGroup.singleton)
        network.setHandlers(.init(received: { frame, _ in answers.take(frame) }, linkDown: { _ in }))

        var verdict = Verdict.waits(for: "")
        var noticeAt = ContinuousClock.now + Self.noticeInterval
        while case .waits(let awaited) = verdict, answers.failure == nil, !Task.isCancelled {
            if ContinuousClock.now >= noticeAt {
                logger.warning("\(Settings.restoreSource.name): waits for \(awaited), to know that there is no data")
                noticeAt += Self.noticeInterval * 6
            }
            for (request, address) in answers.questions() {
                network.send(ClusterFrame.registerRequest(request, from: name).encode(), to: address)
            }
            try? await Task.sleep(for: Self.interval)
            verdict = answers.verdict(for: own)
        }
        await network.close()
        await coordinator.close()
        if let failure = answers.failure { throw failure }
        return verdict == .isEmpty
    }
}

/// What the coordinators have said.
private final class Answers: Sendable {
    private struct State {
        var roll: CoordinatorRoll
        var register: ClusterRegister?
        var failure: GraphError?
    }

    private let state: Mutex<State>

    init(_ coordinators: [String]) { state = Mutex(State(roll: CoordinatorRoll(coordinators, now: .now))) }

    var failure: GraphError? { state.withLock { $0.failure } }

    func fail(_ error: GraphError) { state.withLock { $0.failure = error } }

    /// The same ids each time, so that a late answer counts too.
    func questions() -> [(request: RegisterRequest, address: String)] { state.withLock { $0.roll.ask(firstID: 1) } }

    func take(_ frame: [UInt8]) {
        guard case .registerReply(let reply)? = try? ClusterFrame(decoding: frame) else { return }
        state.withLock { state in
            _ = state.roll.take(reply, now: .now)
            if case .value(let register) = reply.outcome { state.register = register }
        }
    }

    func verdict(for own: MemberID) -> FoundingProbe.Verdict {
        let (coordinators, register) = state.withLock { ($0.roll.coordinators(now: .now), $0.register) }
        return FoundingProbe.verdict(register, silent: coordinators.filter { !$0.answers }.map(\.address), own: own)
    }
}
