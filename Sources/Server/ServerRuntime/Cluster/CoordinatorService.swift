public import GraphModel
internal import Coordination
public import FileSystem
internal import NIOCore
internal import NIOPosix
internal import Replication
internal import Transport

/// A coordinator with its listener: inside a member, or alone as an arbiter (`martlet coordinator`).
public final class CoordinatorService: Sendable {
    /// The address by which the cluster knows it.
    public let address: String
    let network: ProcessNetwork
    /// Shared with the member in the same process.
    let security: PeerSecurity?
    private let tcp: TCPNetwork
    private let node: CoordinatorNode

    /// Opens the state file beside the store and listens at `ha.coordinator`.
    ///
    /// - Parameter host: the member in the same process.
    public static func start(
        _ configuration: Configuration, host: MemberID? = nil, logger: Logger,
        onFailure: @escaping @Sendable (GraphError) -> Void
    ) async throws(GraphError) -> CoordinatorService {
        try await start(configuration, host: host, POSIXFileSystem(), logger: logger, onFailure: onFailure)
    }

    static func start(
        _ configuration: Configuration, host: MemberID?, _ fileSystem: any FileSystem, logger: Logger,
        onFailure: @escaping @Sendable (GraphError) -> Void
    ) async throws(GraphError) -> CoordinatorService {
        if configuration.value(Settings.coordination) == .etcd {
            throw GraphError(
                .configuration,
                "\(Settings.coordination.name)=etcd: then etcd coordinates, and no coordinator of Martlet's own runs")
        }
        let (address, hostPort) = try configuration.requiredAddress(Settings.coordinator)
        let coordinators = try configuration.required(
            Settings.coordinators, because: "it names all coordinators of the cluster")
        guard coordinators.contains(address) else {
            throw GraphError(
                .configuration,
                "\(Settings.coordinator.name)=\(address) is not among \(Settings.coordinators.name)=\(coordinators.joined(separator: ","))"
            )
        }
        let security = try PeerSecurity.configured(configuration, logger)
        let tcp = TCPNetwork(
            ownAddress: address,
            options: .init(
                identity: .anyBut(Set(coordinators).subtracting([address])),
                fallback: try .configured(configuration, logger)),
            security: security, group: MultiThreadedEventLoopGroup.singleton)
        let network = ProcessNetwork(tcp)
        var options = RaftCore.Options()
        options.host = host
        options.startsWithOthers = configuration.hasChangedSides
        let node: CoordinatorNode
        do throws(GraphError) {
            node = try CoordinatorNode(
                address: address, coordinators: coordinators,
                statePath: configuration.path(Settings.location) + ".coordinator", fileSystem: fileSystem,
                options: options, network: network, note: { logger.note($0, $1) }, onFailure: onFailure)
        } catch {
            throw GraphError(error.code, "\(Settings.coordinator.name): \(error.message)")
        }
        tcp.setHandlers(
            .init(
                received: { frame, _ in node.receive(frame) }, linkDown: { _ in },
                refused: { logger.warning("\($0)") }))
        let service = CoordinatorService(address, network, security, tcp, node)
        do throws(GraphError) {
            _ = try await tcp.listen(on: configuration.listened(for: hostPort))
            // Members that ask there are sent to the leader's own address, and go on with that.
            if let port = configuration.value(Settings.coordinatorClientPort), port != hostPort.port {
                _ = try await tcp.listen(on: configuration.listened(for: HostPort(host: hostPort.host, port: port)))
            }
        } catch {
            await service.close()
            throw GraphError(.configuration, "\(Settings.coordinator.name): \(error.message)")
        }
        logger.info(
            "coordinator listens", metadata: ["address": "\(address)", "coordinators": "\(coordinators.count)"])
        return service
    }

    private init(
        _ address: String, _ network: ProcessNetwork, _ security: PeerSecurity?, _ tcp: TCPNetwork,
        _ node: CoordinatorNode
    ) {
        self.address = address
        self.network = network
        self.security = security
        self.tcp = tcp
        self.node = node
    }

    var counts: Bool { node.counts }

    /// Takes a frame from within the process.
    func receive(_ frame: [UInt8]) { node.receive(frame) }

    public func close() async {
        await tcp.close()
        node.close()
    }
}
