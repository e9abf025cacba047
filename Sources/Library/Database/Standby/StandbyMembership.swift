internal import Coordination
internal import FileSystem
internal import GraphModel
package import Replication
internal import Standby
internal import Synchronization

/// What makes a standby a member of a cluster: who it is, and its way to the coordinators.
package final class StandbyMembership: Sendable {
    private struct Changing {
        /// nil until the server listens.
        var own: ClusterRegister.Member?
        var receiver: Receiver?
        var boltAddress: String = ""
        var isDrained: Bool
    }

    private struct Receiver {
        let take: @Sendable (RegisterReply) -> Void
    }

    let options: ReplicationOptions
    let coordinators: [String]
    /// Reaches the other members.
    let dialer: any PrimaryDialer
    /// Adds what the server knows of the coordinators to a status.
    let complete: @Sendable (inout DatabaseStatus) -> Void
    private let network: any FrameNetwork
    private let changing: Mutex<Changing>

    package init(
        _ options: ReplicationOptions, coordinators: [String], _ network: any FrameNetwork, _ dialer: any PrimaryDialer,
        complete: @escaping @Sendable (inout DatabaseStatus) -> Void
    ) {
        self.options = options
        self.coordinators = coordinators
        self.network = network
        self.dialer = dialer
        self.complete = complete
        changing = Mutex(Changing(isDrained: options.profile.isDrained))
    }

    var own: ClusterRegister.Member? { changing.withLock { $0.own } }

    /// Where drivers are to be sent; empty while this member is drained, or stops.
    var boltAddress: String { changing.withLock { $0.isDrained ? "" : $0.boltAddress } }

    var isDrained: Bool { changing.withLock { $0.isDrained } }

    func setDrained(_ isDrained: Bool) { changing.withLock { $0.isDrained = isDrained } }

    package func announce(boltAddress: String) { changing.withLock { $0.boltAddress = boltAddress } }

    /// Has the member join.
    package func announce(httpAddress: String, backupAddress: String) {
        var own = options.member
        own.httpAddress = httpAddress
        own.backupAddress = backupAddress
        changing.withLock { $0.own = own }
    }

    /// Takes a frame that has come to `ha.server`. All but the coordinators' answers are dropped.
    package func receive(_ frame: [UInt8]) {
        guard let decoded = try? DatabaseFrame(decoding: frame), case .registerReply(let reply) = decoded.content else {
            return
        }
        let receiver = changing.withLock { $0.receiver }
        receiver?.take(RegisterReply(id: reply.id, outcome: reply.outcome, about: decoded.database))
    }

    func onReply(_ take: @escaping @Sendable (RegisterReply) -> Void) {
        changing.withLock { $0.receiver = Receiver(take: take) }
    }

    func send(_ request: RegisterRequest, about database: DatabaseID, to coordinator: String) {
        let frame = DatabaseFrame(.registerRequest(request, from: options.member.address), for: database)
        network.send(frame.encode(), to: coordinator)
    }
}
