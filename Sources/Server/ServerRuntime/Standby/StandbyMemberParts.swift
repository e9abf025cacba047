internal import Coordination
internal import Database
internal import FileSystem
internal import GraphModel
internal import NIOCore
internal import Replication
internal import Transport

/// What a member of a standby cluster has beyond a single standby: its coordinator, and its way to the others.
struct StandbyMemberParts: Sendable {
    let membership: StandbyMembership
    private let coordinator: CoordinatorService?
    private let network: MemberNetwork
    private let failure: FailureLatch
    private let rollCall: RepeatedTask

    /// After a throw nothing is left open.
    init(_ configuration: Configuration, _ logger: Logger) async throws(GraphError) {
        // Before anything listens.
        _ = try PeerSecurity.ofMember(configuration, logger)
        let failure = FailureLatch()
        let coordinator = try await CoordinatorService.ofMember(
            configuration, try configuration.storeFileSystem(), logger
        ) {
            logger.critical("this member cannot go on: \($0.message)")
            failure.set($0)
        }
        var opened: MemberNetwork?
        do throws(GraphError) {
            let network = try await MemberNetwork(configuration, coordinator, logger)
            opened = network
            membership = try await Self.join(by: network, configuration, logger)
            self.network = network
        } catch {
            await opened?.close()
            opened?.loop.giveBack()
            await coordinator?.close()
            throw error
        }
        self.coordinator = coordinator
        self.failure = failure
        rollCall = network.watch.start()
    }

    private static func join(by network: MemberNetwork, _ configuration: Configuration, _ logger: Logger)
        async throws(GraphError) -> StandbyMembership
    {
        let watch = network.watch
        let options = try ReplicationOptions(
            configuration, address: network.address, clusterName: configuration.value(Settings.clusterName))
        let dialer = BackupDialer(security: network.security?.client)
        let membership = StandbyMembership(options, coordinators: network.coordinators, network.frames, dialer) {
            status in
            status.coordinators = watch.coordinators
            guard let silence = watch.silence else { return }
            let problem = "\(silence): the standby can neither change its leader nor be promoted"
            status.problem = status.problem.map { "\($0); \(problem)" } ?? problem
        }
        let receive: @Sendable ([UInt8]) -> Void = { if !watch.received($0) { membership.receive($0) } }
        let handlers = TCPNetwork.Handlers(
            received: { frame, _ in receive(frame) }, linkDown: { watch.linkDown($0) }, connectionRefused: { _ in },
            refused: { logger.warning("\($0)") })
        try await network.listen(handlers, local: receive)
        return membership
    }

    /// Adds the backup service, by which the members follow each other. After a throw the caller closes all.
    func assembly(of home: StandbyDatabase, _ configuration: Configuration, _ logger: Logger) async throws(GraphError)
        -> DatabaseAssembly
    {
        let backup = try await BackupAssembly.ofMember(configuration, network.security, pipeline: home, logger)
        var assembly = DatabaseAssembly(home)
        assembly.backupAddress = backup.address
        assembly.offerForBackups = { backup.offer($0) }
        if let coordinator { assembly.coordinatorCounts = { coordinator.counts } }
        assembly.changeCoordinator = { address, isAdded throws(GraphError) in
            try await network.watch.change(isAdded ? .add(address) : .remove(address))
        }
        assembly.httpIsListening = { host, port in
            membership.announce(
                httpAddress: configuration.advertisedHTTPAddress(host: host, port: port), backupAddress: backup.address)
        }
        assembly.boltIsListening = { membership.announce(boltAddress: $0) }
        assembly.untilFailure = failure.wait
        assembly.beforeListenerCloses = { await backup.close() }
        assembly.afterClose = { await close() }
        return assembly
    }

    func close() async {
        rollCall.cancel()
        await network.close()
        network.loop.giveBack()
        await coordinator?.close()
    }
}
