internal import FileSystem
internal import GraphModel
internal import NIOCore
internal import Replication
internal import Transport

/// The address `ha.server` of a member, and its way to the coordinators or to etcd.
struct MemberNetwork: Sendable {
    let address: String
    let etcd: EtcdCoordinator?
    /// Where requests about registers go.
    let coordinators: [String]
    let security: PeerSecurity?
    let fallback: PeerFallback?
    let loop: MemberLoop
    let tcpOptions: TCPNetwork.Options
    let tcp: TCPNetwork
    let frames: ProcessNetwork
    let watch: CoordinatorWatch
    private let listened: HostPort
    private let coordinator: CoordinatorService?

    /// It does not listen yet.
    ///
    /// - Parameter coordinator: that of this process.
    init(_ configuration: Configuration, _ coordinator: CoordinatorService?, _ logger: Logger) async throws(GraphError)
    {
        let (address, hostPort) = try configuration.requiredAddress(Settings.haServer)
        if hostPort.port == 0 {
            logger.warning("\(Settings.haServer.name)=\(address): no other member can reach this one: name a port")
        }
        let clusterName = configuration.value(Settings.clusterName)
        let etcd =
            configuration.value(Settings.coordination) == .etcd
            ? try await EtcdCoordinator.make(configuration, clusterName: clusterName, logger) : nil
        coordinators =
            etcd == nil
            ? try configuration.required(Settings.coordinators, because: "it names all coordinators of the cluster")
            : [EtcdCoordinator.address]
        // Files that change are read, and told of, once in a process.
        if let coordinator {
            security = coordinator.security
        } else {
            security = try PeerSecurity.configured(configuration, logger)
        }
        fallback = try PeerFallback.configured(configuration, logger)
        self.address = address
        self.etcd = etcd
        self.coordinator = coordinator
        listened = configuration.listened(for: hostPort)
        loop = MemberLoop.take()
        tcpOptions = TCPNetwork.Options(identity: .exact(address), fallback: fallback)
        tcp = TCPNetwork(ownAddress: address, options: tcpOptions, security: security, group: loop.loop)
        frames = ProcessNetwork(tcp)
        if let coordinator { frames.setLocal(coordinator.address) { coordinator.receive($0) } }
        if let etcd { frames.setLocal(EtcdCoordinator.address) { etcd.receive($0) } }
        watch = CoordinatorWatch(
            etcd == nil ? .coordinators : .etcd, coordinators: etcd == nil ? coordinators : [], address: address,
            network: frames, logger)
    }

    /// - Parameters:
    ///   - receive: gets the frames from within this process.
    ///   - handlers: get all others.
    func listen(_ handlers: TCPNetwork.Handlers, local receive: @escaping @Sendable ([UInt8]) -> Void)
        async throws(GraphError)
    {
        coordinator?.network.setLocal(address, receive: receive)
        etcd?.setReceiver(receive)
        tcp.setHandlers(handlers)
        _ = try await tcp.listen(on: listened)
    }

    /// Its loop is to be given back afterwards, once nothing else uses it.
    func close() async {
        await etcd?.close()
        await tcp.close()
    }
}

extension CoordinatorService {
    /// Starts the one that a member hosts; nil if it hosts none.
    static func ofMember(
        _ configuration: Configuration, _ fileSystem: any FileSystem, _ logger: Logger,
        onFailure: @escaping @Sendable (GraphError) -> Void
    ) async throws(GraphError) -> CoordinatorService? {
        guard configuration.value(Settings.coordinator) != nil, configuration.value(Settings.coordination) != .etcd
        else { return nil }
        let host = configuration.value(Settings.serverID).flatMap { UInt32(exactly: $0) }.map { MemberID($0) }
        return try await start(configuration, host: host, fileSystem, logger: logger, onFailure: onFailure)
    }
}

extension Configuration {
    /// Where the other members send operators; empty while the port is not known.
    func advertisedHTTPAddress(host: String, port: Int) -> String {
        value(Settings.webAdvertisedAddress)
            ?? (port == 0 ? "" : announced(HostPort(host: host, port: port)).description)
    }
}
