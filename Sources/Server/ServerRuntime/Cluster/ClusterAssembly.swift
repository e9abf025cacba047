internal import Coordination
public import Database
internal import FileSystem
package import GraphModel
internal import NIOCore
internal import RESTServer
internal import Replication
internal import Storage
internal import Transport

extension DatabaseFactories {
    /// A member of a cluster, with the coordinator and the backup service that its configuration asks for.
    public static let clustered: DatabaseFactory = { configuration, logger throws(GraphError) in
        // Before anything listens.
        _ = try PeerSecurity.ofMember(configuration, logger)
        let failure = FailureLatch()
        let onFailure: @Sendable (GraphError) -> Void = { error in
            logger.critical("this member cannot go on: \(error.message)")
            failure.set(error)
        }
        let disks = try MemberDisks(configuration)
        let coordinator = try await CoordinatorService.ofMember(
            configuration, disks.fileSystem, logger, onFailure: onFailure)
        let parts: ClusterParts
        do throws(GraphError) {
            parts = try await ClusterParts.start(configuration, coordinator, disks, logger, onFailure: onFailure)
        } catch {
            await coordinator?.close()
            throw error
        }
        var assembly = DatabaseAssembly(
            WatchedMember(
                member: parts.member, coordinators: parts.network.watch, announcements: parts.announcements),
            isClustered: true)
        assembly.control = parts.group
        assembly.cluster = (parts.group, onFailure)
        assembly.relays = parts.relays
        if let coordinator { assembly.coordinatorCounts = { coordinator.counts } }
        assembly.offerForBackups = { parts.backup.offer($0) }
        assembly.changeCoordinator = { address, isAdded throws(GraphError) in
            try await parts.network.watch.change(isAdded ? .add(address) : .remove(address))
        }
        assembly.httpIsListening = { host, port throws(GraphError) in
            try parts.group.start(
                httpAddress: configuration.advertisedHTTPAddress(host: host, port: port),
                backupAddress: parts.backup.address)
        }
        assembly.boltIsListening = { address in
            parts.announcements.announce(address, parts.member.status)
        }
        assembly.untilServing = {
            await parts.member.untilServing()
            parts.announcements.tell(parts.member.status)
        }
        assembly.untilFailure = failure.wait
        assembly.watchdog = parts.watchdog
        assembly.beforeListenerCloses = {
            await parts.group.handOver()
            disks.ballast.close()
        }
        assembly.afterClose = { [coordinator] in
            await parts.close()
            await coordinator?.close()
        }
        return assembly
    }
}

/// A take-over is for all databases. The rest means the default one, and the others follow it where that applies.
extension MemberGroup: ClusterControl {
    package func switchMaster(to member: MemberID?) async throws(GraphError) -> MemberID {
        try await home.switchMaster(to: member)
    }
    package func removeMember(_ member: MemberID) async throws(GraphError) { try await home.removeMember(member) }
    package func pullUpdates(timeout: Milliseconds) async throws(GraphError) {
        try await home.pullUpdates(timeout: timeout)
    }
    package func compareGraphs() async throws(GraphError) -> TransactionID { try await home.compareGraphs() }
    package func untilCompared(limit: Milliseconds) async { await home.untilCompared(limit: limit) }
    package func branchedStores() throws(GraphError) -> [BranchedStore] { try home.branchedStores() }
}

/// The files of a member and of its coordinator, as the watchdog sees them.
private struct MemberDisks: Sendable {
    let monitor: DiskMonitor = DiskMonitor()
    let ballast: Ballast
    let fileSystem: any FileSystem

    init(_ configuration: Configuration) throws(GraphError) {
        ballast = Ballast(at: configuration.path(Settings.location) + ".reserve", POSIXFileSystem())
        // Without these no promise can be given, and no master elected.
        let vitalSuffixes = [".member.new", ".member.acknowledged", ".member.applied", ".coordinator.new"]
        fileSystem = WatchedFileSystem(try configuration.storeFileSystem(), monitor, ballast) { path in
            vitalSuffixes.contains(where: path.hasSuffix)
        }
    }
}

/// What a member consists of beside its coordinator.
private struct ClusterParts: Sendable {
    let member: ClusterMember
    let group: MemberGroup
    let network: MemberNetwork
    let backup: BackupAssembly
    let relays: Relays
    let announcements: MemberAnnouncements
    let lifeline: Lifeline
    let watchdog: Watchdog
    let tasks: [RepeatedTask]

    static func start(
        _ configuration: Configuration, _ coordinator: CoordinatorService?, _ disks: MemberDisks, _ logger: Logger,
        onFailure: @escaping @Sendable (GraphError) -> Void
    ) async throws(GraphError) -> ClusterParts {
        let network = try await MemberNetwork(configuration, coordinator, logger)
        let (security, fallback, watch) = (network.security, network.fallback, network.watch)
        let clusterName = configuration.value(Settings.clusterName)
        let fileSystem = disks.fileSystem
        let makeCopier: @Sendable (DatabaseID) -> any StoreCopier = { database in
            BackupStoreCopier(
                clusterName: clusterName, database: database, security: security?.client, fallback: fallback,
                logger: logger)
        }
        let member = try ClusterMember(
            memberConfiguration(configuration, network.address, network.coordinators, clusterName),
            fileSystem: fileSystem, network: network.frames, thread: network.loop, copier: makeCopier(.default),
            note: { logger.note($0, $1) }, onFailure: onFailure)
        let group = MemberGroup(home: member, fileSystem: fileSystem, network: network.frames, makeCopier: makeCopier)
        let announcements = MemberAnnouncements(of: member.id, network.frames)
        let receive: @Sendable ([UInt8]) -> Void = { frame in
            if group.received(frame) { return }
            if announcements.received(frame, { member.status }) { return }
            if watch.received(frame) { return }
            member.receive(frame)
        }
        let handlers = TCPNetwork.Handlers(
            received: { [weak tcp = network.tcp] frame, peer in
                guard frame == MemberAnnouncements.question else { return receive(frame) }
                tcp?.answer(announcements.announcement(member.status), to: peer)
            },
            linkDown: { peer in
                watch.linkDown(peer)
                group.linkDown(peer)
            },
            connectionRefused: { group.connectionRefused($0) },
            refused: { logger.warning("\($0)") })
        do throws(GraphError) {
            try await network.listen(handlers, local: receive)
            let backup = try await BackupAssembly.ofMember(configuration, security, pipeline: member, logger)
            let relays = Relays(ticket: group.relayTicket, security: security?.client, fallback: fallback) {
                group.relayAddress(of: $0)
            }
            backup.accept(relays)
            let lifeline = Lifeline(of: member, announcements, network.tcpOptions, security)
            let watchdog = Watchdog(of: group, disks.monitor, disks.ballast, lifeline)
            watchdog.start()
            return ClusterParts(
                member: member, group: group, network: network, backup: backup, relays: relays,
                announcements: announcements, lifeline: lifeline, watchdog: watchdog,
                tasks: [watch.start(), announcements.start { member.status }])
        } catch {
            await network.close()
            await member.close()
            network.loop.giveBack()
            throw error
        }
    }

    private static func memberConfiguration(
        _ configuration: Configuration, _ address: String, _ coordinators: [String], _ clusterName: String
    ) throws(GraphError) -> ClusterMember.Configuration {
        let options = try ReplicationOptions(configuration, address: address, clusterName: clusterName)
        return ClusterMember.Configuration(
            replication: options, coordinators: coordinators, directory: configuration.path(Settings.location),
            storeOptions: Store.Options(configuration))
    }

    func close() async {
        for task in tasks { task.cancel() }
        watchdog.stop()
        await lifeline.close()
        await backup.close()
        await network.close()
        // Nothing happens if its database has closed it.
        await member.close()
        network.loop.giveBack()
    }
}
