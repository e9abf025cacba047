internal import Database
internal import FileSystem
internal import GraphModel
internal import RESTServer
internal import Standby
internal import Storage
internal import Synchronization

/// Has one server of a primary start again as a standby: for a planned switch, or because a later timeline has superseded it.
/// It also keeps the watch for a former primary, so that only one of the two writes the server's record at a time.
final class StepDown: Sendable {
    private static let retryNanoseconds: UInt64 = 1_000_000_000

    private let configuration: Configuration
    private let logger: Logger
    private let database: Database
    /// nil for a server that stands alone.
    private let group: MemberGroup?
    private let standbys: StandbyService
    /// nil inside a program.
    private let restart: (@Sendable () -> Void)?
    /// Set once the record is written, or the server stops.
    private let isOver: Mutex<Bool> = Mutex(false)
    private let watch: Mutex<FormerPrimaryWatch?> = Mutex(nil)
    private let isBeingSuperseded: Atomic<Bool> = Atomic(false)
    private let lastFailure: Mutex<String?> = Mutex(nil)

    init(
        _ database: Database, in group: MemberGroup?, _ standbys: StandbyService, restart: (@Sendable () -> Void)?,
        _ configuration: Configuration,
        _ logger: Logger
    ) {
        self.configuration = configuration
        self.logger = logger
        self.database = database
        self.group = group
        self.standbys = standbys
        self.restart = restart
        standbys.onSupersession { [weak self] in self?.take($0) }
        group?.onStepDown { [weak self] in self?.followCluster() }
    }

    func close() {
        isOver.withLock { $0 = true }
        watch.withLock { $0.take() }?.close()
    }

    func carryOut(_ request: StepDownRequest) async throws(GraphError) {
        guard !database.context.databases.isStandby else {
            throw GraphError(.invalidRequest, "this server is a standby already")
        }
        try await onOwnThread { [self] in Result { () throws(GraphError) in try check(request.succession) } }.get()
        if request.onlyChecks { return }
        if let group { return try await group.stepDown(for: request.succession) }
        try await onOwnThread { [self] in Result { () throws(GraphError) in try record(request.succession) } }.get()
    }

    // MARK: After a disaster

    /// Looks for the former primary, if this server was promoted after a disaster and has not met it since.
    ///
    /// - Parameter ownAddress: that of a single server's backup service.
    func watchFormerPrimary(ownAddress: String?) {
        let location = configuration.path(Settings.location)
        guard let record = try? SideFile.read(beside: location), let timeline = record.timelineToTell,
            case let addresses = record.addresses(configured: configuration.configuredPrimary), !addresses.isEmpty
        else { return }
        do throws(GraphError) {
            let dialer = BackupDialer(security: try configuration.securityForPrimary(logger))
            let begun = FormerPrimaryWatch(
                for: addresses, by: timeline, dialer, database, ownAddress: ownAddress, logger
            ) {
                [weak self] in
                // Without the record it only looks again after a restart.
                self?.isOver.withLock { isOver in
                    if !isOver { try? SideFile(record, beside: location).change { $0.isFormerPrimaryFenced = true } }
                }
            }
            watch.withLock { $0 = begun }
        } catch {
            logger.warning("the former primary cannot be told to step down: \(error.message)")
        }
    }

    /// Does not block. The sender repeats it until this side is a standby.
    private func take(_ supersession: Supersession) {
        guard let store = try? database.pipeline.readableStore(),
            supersession.concerns(store.storeID, at: store.applied),
            !isBeingSuperseded.exchange(true, ordering: .relaxed)
        else { return }
        Task {
            do throws(GraphError) { try await giveWay(to: supersession) } catch {
                let isNew = lastFailure.withLock { exchange(&$0, with: error.message) != error.message }
                if isNew {
                    logger.error(
                        "a standby has been promoted in this server's place. This one is read-only, and cannot follow it: \(error.message)"
                    )
                }
            }
            isBeingSuperseded.store(false, ordering: .relaxed)
        }
    }

    private func giveWay(to supersession: Supersession) async throws(GraphError) {
        if let standby = database.context.databases.ofStandby {
            return try await standby.yield(to: supersession.timeline)
        }
        // That holds whatever fails below, and ends with a restart.
        database.change { $0.isReadOnly = true }
        guard restart != nil else { throw GraphError(.invalidRequest, "it runs inside a program") }
        // It would not start again. Nor is it to give up its side on the word of a stranger, unless plain text is accepted.
        _ = try configuration.securityForPrimary(logger)
        if let group { return try await group.stepDownAtOnce(for: supersession.succession) }
        try await onOwnThread { [self] in Result { () throws(GraphError) in try record(supersession.succession) } }
            .get()
    }

    // MARK: Checking

    /// Throws unless this server could follow the successor. Blocks.
    private func check(_ succession: Succession) throws(GraphError) {
        guard restart != nil else {
            throw GraphError(
                .invalidRequest, "this server runs inside a program, and only `martlet server` can be a standby")
        }
        try configuration.requireSettingsOfStandby()
        try database.context.databases.catalog.requireAllOnline()
        let dialer = BackupDialer(security: try configuration.securityForPrimary(logger))
        var problems: [String] = []
        for address in succession.addresses {
            do throws(GraphError) {
                let connection = try dialer.connect(to: address)
                defer { connection.close() }
                if try connection.firstProfile().standbyID == succession.successor { return }
                problems.append("\(address): it is another server")
            } catch {
                problems.append("\(address): \(error.message)")
            }
        }
        throw GraphError(
            .invalidRequest, "this server could not follow the standby. \(problems.joined(separator: "; "))")
    }

    // MARK: Changing sides

    private func followCluster() {
        guard restart != nil else {
            return logger.error(
                "the cluster has become a standby, which a program cannot be: run `martlet server` here")
        }
        while !isOver.withLock({ $0 }) {
            do throws(GraphError) {
                guard let succession = group?.recordedSuccession() else {
                    throw GraphError(.unavailable, "the coordinators do not name the successor")
                }
                try record(succession)
            } catch {
                logger.warning("the cluster has become a standby, and this member cannot yet: \(error.message)")
                pauseThread(nanoseconds: Self.retryNanoseconds)
            }
        }
    }

    /// The record on the disk decides: after a crash before it the server starts as a primary, and after it as a standby.
    private func record(_ succession: Succession) throws(GraphError) {
        let layout = InstallationLayout(location: configuration.path(Settings.location))
        try isOver.withLock { isOver throws(GraphError) in
            if isOver { return }
            var record = StandbyRecord(id: .random())
            record.stepDown(for: succession, isMember: group != nil, configured: configuration.configuredPrimary)
            record.unproven = Set(try layout.databasesWithStores(POSIXFileSystem()))
            _ = try SideFile(record, beside: layout.location)
            isOver = true
            // The one that was promoted has not been able to take its leave.
            if succession.followsDisaster { standbys.forgetAll() }
            logger.warning(
                "this server steps down, and follows the one at \(succession.addresses.joined(separator: ", "))")
            restart?()
        }
    }
}
