internal import Backup
internal import Database
internal import FileSystem
internal import GraphModel
internal import Standby
internal import Storage
internal import Transport

extension DatabaseFactories {
    /// A server that follows a primary, alone or as a member.
    static func standby(_ record: StandbyRecord, _ configuration: Configuration, _ logger: Logger)
        async throws(GraphError)
        -> DatabaseAssembly
    {
        let location = configuration.path(Settings.location)
        let addresses = record.addresses(configured: configuration.configuredPrimary)
        let delay = configuration.value(Settings.standbyDelay)
        if record.isPaused, delay == 0 {
            throw GraphError(
                .configuration,
                "\(Settings.standbyDelay.name) is 0, and this standby is paused: it would apply all that waits. Set it again, and run `martlet cluster resume` first"
            )
        }
        let dialer = BackupDialer(security: try configuration.securityForPrimary(logger))
        let primary = PrimaryReference(addresses)
        if addresses != configuration.configuredPrimary {
            logger.warning(
                "this server has stepped down: set \(Settings.standbyOf.name)=\(addresses.joined(separator: ",")), so that it stays a standby if it loses its files"
            )
        }
        if let succession = record.succession {
            try MemberRemains(beside: location, try configuration.storeFileSystem(), Store.Options(configuration))
                .settle(afterDisaster: succession.timeline != nil) { logger.warning($0) }
        }
        let home = try StandbyDatabase(
            at: location, try configuration.storeFileSystem(), Store.Options(configuration), of: primary
        ) {
            logger.warning($0)
        }
        let file: SideFile
        do throws(GraphError) { file = try SideFile(record, beside: location) } catch {
            await home.close()
            throw error
        }
        var setup = StandbyDatabases.Setup(name: configuration.standbyName, of: primary, dialer, file)
        setup.mayFollowLogins = configuration.value(Settings.authEnabled) || configuration.isSet(Settings.authEnabled)
        setup.delay = delay
        logger.info("this server is the standby \(setup.name) of \(primary.addresses.joined(separator: ", "))")
        var assembly: DatabaseAssembly
        if configuration.value(Settings.mode) == .single {
            assembly = try await withBackups(home, configuration, logger)
        } else {
            (assembly, setup.membership) = try await asMember(home, configuration, logger)
        }
        setup.backupAddress = assembly.backupAddress
        assembly.standby = (home, setup)
        assembly.untilServing = { await home.untilReadable() }
        return assembly
    }

    /// After a throw the database is closed.
    private static func asMember(_ home: StandbyDatabase, _ configuration: Configuration, _ logger: Logger)
        async throws(GraphError) -> (DatabaseAssembly, StandbyMembership?)
    {
        var opened: StandbyMemberParts?
        do throws(GraphError) {
            let parts = try await StandbyMemberParts(configuration, logger)
            opened = parts
            return (try await parts.assembly(of: home, configuration, logger), parts.membership)
        } catch {
            await opened?.close()
            await home.close()
            throw error
        }
    }

    /// For a server that is no standby, before it opens its stores.
    static func completePromotion(_ configuration: Configuration, _ logger: Logger) throws(GraphError) {
        let location = configuration.path(Settings.location)
        guard let record = try SideFile.read(beside: location), record.isPromoted else { return }
        if configuration.value(Settings.standbyOf) != nil, record.timeline == nil || record.isFormerPrimaryFenced {
            logger.warning("\(Settings.standbyOf.name) has no effect, because this server was promoted: remove it")
        }
        let remains = DelayRemains(beside: location, try configuration.storeFileSystem(), Store.Options(configuration))
        {
            logger.warning($0)
        }
        try remains.settle()
        guard let timeline = record.timeline, !record.isTimelineBegun, configuration.value(Settings.mode) == .single
        else {
            return
        }
        try TimelineStart(beside: location, try configuration.storeFileSystem(), Store.Options(configuration)).begin(
            timeline)
        try SideFile(record, beside: location).change { $0.isTimelineBegun = true }
    }
}

extension Configuration {
    /// What the server is to start with as a standby; nil if it is none. Throws `.configuration` where the settings do not fit the
    /// side that is on the disk.
    func standbyRecord() throws(GraphError) -> StandbyRecord? {
        let layout = InstallationLayout(location: path(Settings.location))
        let key = Settings.standbyOf.name
        let recorded = try SideFile.read(beside: layout.location)
        let isMember = value(Settings.mode) == .ha
        // A member may have been promoted before it had a copy.
        if recorded?.isPromoted == true, isMember || Store.exists(layout.location) { return nil }
        let standing = recorded.flatMap { $0.isPromoted ? nil : $0 }
        guard !(standing?.addresses(configured: configuredPrimary) ?? configuredPrimary).isEmpty else {
            guard standing != nil else { return nil }
            throw GraphError(
                .configuration,
                "\(key) is missing, and \(layout.location) is a standby's. Set it again, also if the primary is gone. To make this server a primary, then run: martlet cluster promote"
            )
        }
        try requireSettingsOfStandby()
        if isMember, standing?.succession == nil { try requireNoMemberState(layout) }
        if let standing { return standing }
        var record = StandbyRecord(id: .random())
        record.unproven = Set(try layout.databasesWithStores(POSIXFileSystem()))
        return record
    }

    /// Those of `ha.standby_of`.
    var configuredPrimary: [String] { value(Settings.standbyOf)?.map(\.description) ?? [] }

    func requireSettingsOfStandby() throws(GraphError) {
        guard value(Settings.mode) == .ha else { return }
        if let id = value(Settings.serverID), id == StandbyRegister.successorID.rawValue {
            throw GraphError(
                .configuration, "\(Settings.serverID.name)=\(id) is reserved in a standby: take a lower one")
        }
        guard value(Settings.standbyDelay) == 0 else {
            throw GraphError(
                .configuration,
                "\(Settings.standbyDelay.name): only a standby that is a single server can have a delay. Remove it, or set \(Settings.mode.name)=SINGLE"
            )
        }
    }

    private func requireNoMemberState(_ layout: InstallationLayout) throws(GraphError) {
        // What it has promised there would count after a promotion, for another history.
        guard POSIXFileSystem().exists(layout.location + ".member") else { return }
        throw GraphError(
            .configuration,
            "\(Settings.standbyOf.name): \(layout.location) is that of a member of a cluster that takes writes. To make it a standby's, move it away with the files beside it"
        )
    }

    /// For a database inside a program, which could not be promoted.
    func requireNoStandby() throws(GraphError) {
        guard try standbyRecord() != nil else { return }
        throw GraphError(
            .configuration,
            "\(Settings.standbyOf.name): only `martlet server` can be a standby: run that, and connect to it")
    }

    fileprivate var standbyName: String {
        if let name = value(Settings.standbyName) { return name }
        // All members of a standby must have the same one.
        let ofCluster = value(Settings.coordinators)?.min() ?? value(Settings.clusterName)
        let ofServer = "\(machineName?.prefix(90) ?? ""):\(value(Settings.webPort))"
        let isMember = value(Settings.mode) == .ha
        let usual = isMember ? ofCluster : ofServer
        if StandbyName.isValid(usual), !usual.hasPrefix("_") { return usual }
        return isMember ? "standby" : "standby:\(value(Settings.webPort))"
    }

    /// nil for plain text.
    func securityForPrimary(_ logger: Logger) throws(GraphError) -> TLSClient? {
        let secretPath = path(Settings.standbySecretFile)
        if value(Settings.standbyPlainText) {
            guard secretPath != nil else { return nil }
            throw GraphError(
                .configuration,
                "\(Settings.standbyPlainText.name)=true and \(Settings.standbySecretFile.name) exclude each other")
        }
        if let secretPath {
            return try PeerSecurity(secretPath: secretPath, onRenewal: logger.renewals("the primary")).client
        }
        if let own = try PeerSecurity.configured(self, logger) { return own.client }
        throw GraphError(
            .configuration,
            "\(Settings.standbyOf.name): all data would cross the network in plain text. Name the primary's secret with \(Settings.standbySecretFile.name), or accept that with \(Settings.standbyPlainText.name)=true"
        )
    }
}

/// Reaches other servers through their backup services.
struct BackupDialer: PrimaryDialer {
    let security: TLSClient?

    func connect(to address: String) throws(GraphError) -> any LinkConnection {
        try StandbyConnection(to: Self.member(at: address), security: security)
    }

    func transfer(_ database: DatabaseID, from address: String, into directory: String) -> any StoreTransfer {
        StandbyCopy(of: database, from: Self.member(at: address), into: directory, security: security)
    }

    /// The setting has been checked.
    private static func member(at address: String) -> HostPort { HostPort(address) ?? HostPort(host: address, port: 0) }
}

extension StandbyConnection: LinkConnection {}
extension StandbyCopy: StoreTransfer {}
extension StandbyChannel: LinkChannel {}
