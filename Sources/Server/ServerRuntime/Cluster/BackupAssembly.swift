internal import Backup
internal import Coordination
internal import Database
internal import FileSystem
internal import GraphModel
internal import NIOPosix
internal import Replication
internal import Storage
internal import Transport

/// Store copies for a member that is new or too far behind: the same stream as a full backup.
struct BackupStoreCopier: StoreCopier {
    let clusterName: String
    let database: DatabaseID
    let security: TLSClient?
    let fallback: PeerFallback?
    let logger: Logger

    func copyStore(
        of member: ClusterRegister.Member, storeID: StoreID, into directory: String, progress: (UInt64) -> Void
    ) throws(GraphError) {
        do throws(GraphError) { try copy(member, storeID, directory, security, progress) } catch {
            guard let fallback else { throw error }
            try copy(member, storeID, directory, fallback.client, progress)
        }
    }

    private func copy(
        _ member: ClusterRegister.Member, _ storeID: StoreID, _ directory: String, _ security: TLSClient?,
        _ progress: (UInt64) -> Void
    ) throws(GraphError) {
        guard let source = HostPort(member.backupAddress) else {
            throw GraphError(.network, "member \(member.id.rawValue) has not said where it serves store copies")
        }
        let began = monotonicNanoseconds()
        var reported = began
        var received: UInt64 = 0
        var options = BackupClient.Options(clusterName: clusterName, storeID: storeID)
        options.security = security
        options.database = database
        // The member takes away little by little what is left of it.
        options.keepsUnfinished = true
        options.bringsChanges = member.protocolVersion >= LogContent.capturedChanges.protocolVersion
        try BackupClient.copyStoreBlocking(from: source, into: directory, options: options) { done, total in
            received = done
            progress(done)
            let now = monotonicNanoseconds()
            guard now - reported > 5_000_000_000 else { return }
            reported = now
            logger.info("store copy: \(done >> 20) of \(total >> 20) MiB")
        }
        let milliseconds = (monotonicNanoseconds() - began) / 1_000_000
        logger.info("store copy: \(received) bytes in \(milliseconds) ms from \(source)")
    }
}

extension BackupService.Member {
    init(_ status: DatabaseStatus) {
        let role: BackupRole =
            switch status.servingRole {
            case .master: .master
            case .slave: .slave
            case .pending: .pending
            }
        self.init(role: role, lagTransactions: status.lagTransactions, lag: status.lag)
    }
}

/// The backup service of a server, in either mode.
struct BackupAssembly: Sendable {
    private let service: BackupService
    /// Where other members reach it.
    let address: String

    /// Nil when `online_backup_enabled` is false.
    static func start(
        _ configuration: Configuration, clusterName: String?, security: PeerSecurity?, pipeline: any CommitPipeline,
        _ logger: Logger
    ) async throws(GraphError) -> BackupAssembly? {
        guard configuration.value(Settings.backupEnabled) else { return nil }
        var options = BackupService.Options()
        options.security = security?.server
        options.copyByteCountPerSecond = configuration.value(Settings.copyRate)
        let service = BackupService(
            clusterName: clusterName, options: options, group: MultiThreadedEventLoopGroup.singleton,
            store: { () throws(GraphError) -> Store in try pipeline.readableStore() },
            member: { BackupService.Member(pipeline.status) })
        let host = configuration.backupHost
        let wanted = HostPort(host: host, port: configuration.value(Settings.backupPort))
        do throws(GraphError) {
            let address: HostPort
            do throws(GraphError) { address = try await service.start(on: wanted) } catch {
                // Another server of this machine has the usual port. Who names one wants that one.
                guard !configuration.isSet(Settings.backupPort),
                    let other = try? await service.start(on: HostPort(host: host, port: 0))
                else { throw error }
                address = other
                logger.warning(
                    "port \(wanted.port) is taken: backups of this server are at port \(address.port) until it stops; name one with \(Settings.backupPort.name)"
                )
            }
            logger.info("backup service listens", metadata: ["address": "\(address)"])
            return BackupAssembly(service: service, address: configuration.announced(address).description)
        } catch {
            let keys = "\(configuration.keyOfBackupHost)=\(host), \(Settings.backupPort.name)=\(wanted.port)"
            throw GraphError(error.code, "\(keys): \(error.message)")
        }
    }

    /// A member cannot do without it.
    static func ofMember(
        _ configuration: Configuration, _ security: PeerSecurity?, pipeline: any CommitPipeline, _ logger: Logger
    ) async throws(GraphError) -> BackupAssembly {
        let name = configuration.value(Settings.clusterName)
        if let backup = try await start(
            configuration, clusterName: name, security: security, pipeline: pipeline, logger)
        {
            return backup
        }
        throw GraphError(
            .configuration,
            "\(Settings.backupEnabled.name)=false: a member of a cluster must serve store copies; set it to true")
    }

    func offer(_ databases: BackupService.Databases) { service.offer(databases) }

    func accept(_ relays: Relays) { service.relays = relays }

    func close() async { await service.close() }
}
