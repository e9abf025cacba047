internal import Backup
internal import Database
internal import FileSystem
internal import GraphModel
internal import Standby
internal import Storage
internal import Transport

extension DatabaseFactories {
    /// A single server that follows a primary.
    static func standby(_ record: StandbyRecord, _ configuration: Configuration, _ logger: Logger)
        async throws(GraphError)
        -> DatabaseAssembly
    {
        let location = configuration.path(Settings.location)
        let addresses = configuration.value(Settings.standbyOf) ?? []
        let delay = configuration.value(Settings.standbyDelay)
        if record.isPaused, delay == 0 {
            throw GraphError(
                .configuration,
                "\(Settings.standbyDelay.name) is 0, and this standby is paused: it would apply all that waits. Set it again, and run `martlet cluster resume` first"
            )
        }
        let dialer = BackupDialer(security: try configuration.securityForPrimary(logger))
        let primary = PrimaryReference(addresses.map(\.description))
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
        var assembly = try await withBackups(home, configuration, logger)
        assembly.standby = (home, setup)
        assembly.untilServing = { await home.untilReadable() }
        return assembly
    }

    /// For a server that is no standby, before it opens its stores.
    static func completePromotion(_ configuration: Configuration, _ logger: Logger) throws(GraphError) {
        let location = configuration.path(Settings.location)
        guard try SideFile.read(beside: location)?.isPromoted == true else { return }
        if configuration.value(Settings.standbyOf) != nil {
            logger.warning("\(Settings.standbyOf.name) has no effect, because this server was promoted: remove it")
        }
        let remains = DelayRemains(beside: location, try configuration.storeFileSystem(), Store.Options(configuration))
        {
            logger.warning($0)
        }
        try remains.settle()
    }
}

extension Configuration {
    /// What the server is to start with as a standby; nil if it is none. Throws `.configuration` where the settings do not fit the
    /// side that is on the disk.
    func standbyRecord() throws(GraphError) -> StandbyRecord? {
        let layout = InstallationLayout(location: path(Settings.location))
        let key = Settings.standbyOf.name
        let recorded = try SideFile.read(beside: layout.location)
        let hasStore = Store.exists(layout.location)
        if recorded?.isPromoted == true, hasStore { return nil }
        guard value(Settings.standbyOf) != nil else {
            guard recorded?.isPromoted == false else { return nil }
            throw GraphError(
                .configuration,
                "\(key) is missing, and \(layout.location) is a standby's. Set it again, also if the primary is gone. To make this server a primary, then run: martlet cluster promote --detach"
            )
        }
        guard value(Settings.mode) == .single else {
            throw GraphError(.configuration, "\(key): a standby is a single server; set \(Settings.mode.name)=SINGLE")
        }
        if let recorded, !recorded.isPromoted { return recorded }
        var record = StandbyRecord()
        record.unproven = try layout.databasesWithStores()
        return record
    }

    /// For a database inside a program, which could not be promoted.
    func requireNoStandby() throws(GraphError) {
        guard try standbyRecord() != nil else { return }
        throw GraphError(
            .configuration,
            "\(Settings.standbyOf.name): only `martlet server` can be a standby: run that, and connect to it")
    }

    fileprivate var standbyName: String {
        let usual = "\(machineName?.prefix(90) ?? ""):\(value(Settings.webPort))"
        return value(Settings.standbyName)
            ?? (StandbyName.isValid(usual) ? usual : "standby:\(value(Settings.webPort))")
    }

    /// nil for plain text.
    fileprivate func securityForPrimary(_ logger: Logger) throws(GraphError) -> TLSClient? {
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

extension InstallationLayout {
    fileprivate func databasesWithStores() throws(GraphError) -> Set<DatabaseID> {
        let disk = POSIXFileSystem()
        let names = disk.exists(directory) ? try translatingErrors(of: disk.list(directory)) : []
        let created = names.compactMap { UInt32($0) }.map { DatabaseID(UInt64($0)) }
        return Set(([.default, .system] + created).filter { Store.exists(path(of: $0)) })
    }
}

/// Reaches a primary through the backup services of its members.
private struct BackupDialer: PrimaryDialer {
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
