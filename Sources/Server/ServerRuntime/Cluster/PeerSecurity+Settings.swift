internal import FileSystem
internal import GraphModel
internal import Storage
internal import Transport

extension PeerSecurity {
    /// As configured; nil where the processes do not prove who they are. Throws `.configuration` when a file is missing or not
    /// what it should be.
    static func configured(_ configuration: Configuration, _ logger: Logger) throws(GraphError) -> PeerSecurity? {
        let secretPath = configuration.path(Settings.secretFile)
        guard configuration.value(Settings.peerTLS) else {
            guard let secretPath else { return nil }
            return try PeerSecurity(secretPath: secretPath, onRenewal: logger.renewals("the processes of the cluster"))
        }
        if secretPath != nil {
            throw GraphError(
                .configuration,
                "\(Settings.peerTLS.name)=true and \(Settings.secretFile.name) exclude each other: certificates or a secret"
            )
        }
        return try byCertificates(configuration, logger)
    }

    fileprivate static func byCertificates(_ configuration: Configuration, _ logger: Logger) throws(GraphError)
        -> PeerSecurity
    {
        func path(_ setting: OptionalSetting<String>) throws(GraphError) -> String {
            try configuration.requiredPath(setting, because: "\(Settings.peerTLS.name)=true needs it")
        }
        return try PeerSecurity(
            authorityPath: try path(Settings.peerAuthority),
            identity: TLSIdentity(
                certificatePath: try path(Settings.peerCertificate), keyPath: try path(Settings.peerKey)),
            onRenewal: logger.renewals("the processes of the cluster"))
    }

    /// For a member of a cluster. Where clients have to log on nobody else may come in by its ports.
    static func ofMember(_ configuration: Configuration, _ logger: Logger) throws(GraphError) -> PeerSecurity? {
        if let security = try configured(configuration, logger) { return security }
        guard configuration.value(Settings.authEnabled) else { return nil }
        throw GraphError(
            .configuration,
            "\(Settings.authEnabled.name)=true: the processes of the cluster have to prove who they are, too; set \(Settings.secretFile.name) or \(Settings.peerTLS.name) on all of them"
        )
    }

    /// For the backup service of a server that stands alone. Where clients have to log on, backups need the secret that is in
    /// a file beside the store; the first start makes it.
    static func ofSingleServer(_ configuration: Configuration, _ logger: Logger) throws(GraphError) -> PeerSecurity? {
        if let security = try configured(configuration, logger) { return security }
        guard configuration.value(Settings.authEnabled), configuration.value(Settings.backupEnabled) else { return nil }
        let path = configuration.ownSecretPath
        let fileSystem = POSIXFileSystem()
        if !fileSystem.exists(path) {
            let digits = Array("0123456789abcdef")
            let secret = String((0..<64).compactMap { _ in digits.randomElement() })
            try translatingErrors(of: PrivateFile.write(Array((secret + "\n").utf8), path, fileSystem))
            logger.info("made a secret for backups", metadata: ["file": path])
        }
        return try PeerSecurity(secretPath: path)
    }
}

extension PeerFallback {
    static func configured(_ configuration: Configuration, _ logger: Logger) throws(GraphError) -> PeerFallback? {
        guard let way = configuration.value(Settings.peerFallback), let path = configuration.path(Settings.peerFallback)
        else { return nil }
        logger.warning("\(Settings.peerFallback.name)=\(way): remove it once all processes have changed over")
        return switch way {
        case "plain": PeerFallback(nil)
        case "certificates": PeerFallback(try PeerSecurity.byCertificates(configuration, logger).client)
        default: PeerFallback(try PeerSecurity(secretPath: path).client)
        }
    }
}
