internal import Database
internal import FileSystem
internal import GraphModel
internal import RESTServer
internal import Standby
internal import Storage
internal import Synchronization

/// Step 1 of a planned switch at one server of the primary: it starts again, as a standby of its successor.
final class StepDown: Sendable {
    private static let retryNanoseconds: UInt64 = 1_000_000_000

    private let configuration: Configuration
    private let logger: Logger
    private let database: Database
    /// nil for a server that stands alone.
    private let group: MemberGroup?
    /// nil inside a program.
    private let restart: (@Sendable () -> Void)?
    /// Set once the record is written, or the server stops.
    private let isOver: Mutex<Bool> = Mutex(false)

    init(
        _ database: Database, in group: MemberGroup?, restart: (@Sendable () -> Void)?, _ configuration: Configuration,
        _ logger: Logger
    ) {
        self.configuration = configuration
        self.logger = logger
        self.database = database
        self.group = group
        self.restart = restart
        group?.onStepDown { [weak self] in self?.followCluster() }
    }

    func close() { isOver.withLock { $0 = true } }

    func carryOut(_ request: StepDownRequest) async throws(GraphError) {
        guard !database.context.databases.isStandby else {
            throw GraphError(.invalidRequest, "this server is a standby already")
        }
        try await onOwnThread { [self] in Result { () throws(GraphError) in try check(request.succession) } }.get()
        if request.onlyChecks { return }
        if let group { return try await group.stepDown(for: request.succession) }
        try await onOwnThread { [self] in Result { () throws(GraphError) in try record(request.succession) } }.get()
    }

    // MARK: Checking

    /// Throws unless this server could follow the successor. Blocks.
    private func check(_ succession: Succession) throws(GraphError) {
        guard restart != nil else {
            throw GraphError(
                .invalidRequest, "this server runs inside a program, and only `martlet server` can be a standby")
        }
        try configuration.requireSettingsOfStandby()
        try database.context.databases.requireAllOnline()
        let dialer = BackupDialer(security: try configuration.securityForPrimary(logger))
        var problems: [String] = []
        for address in succession.addresses {
            do throws(GraphError) {
                if try dialer.profile(at: address).standbyID == succession.successor { return }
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
            record.succession = succession
            if group != nil {
                // The register decides. If the member is started alone, it must neither give way nor take its place back.
                record.succession = Succession(to: .none, at: succession.addresses)
                record.succession?.isGiven = true
            }
            record.supersededAddresses = configuration.configuredPrimary
            record.unproven = try layout.databasesWithStores()
            _ = try SideFile(record, beside: layout.location)
            isOver = true
            logger.warning("this server steps down for the standby at \(succession.addresses.joined(separator: ", "))")
            restart?()
        }
    }
}

extension BackupDialer {
    fileprivate func profile(at address: String) throws(GraphError) -> SourceProfile {
        let connection = try connect(to: address)
        defer { connection.close() }
        let payload = try connection.nextPayload()
        guard case .profile(let profile)? = try? SourceMessage(decoding: payload) else {
            throw GraphError(.network, "what it sends cannot be read")
        }
        return profile
    }
}
