internal import Authentication
internal import BoltServer
internal import Database
internal import GraphModel
internal import RESTServer
internal import Security
internal import Transport

extension Server {
    /// Serves Bolt beside HTTP, unless that is switched off; nil then. What was asked for by name and cannot be had is an
    /// error; where nothing was said, the server goes on without.
    ///
    /// - Parameters:
    ///   - security: the certificate of HTTPS; nil where there is none.
    ///   - authenticator: nil where nobody has to log on.
    func listenForBolt(
        _ database: Database, _ http: RESTService, _ security: TLSServer?, _ authenticator: Authenticator?,
        _ audit: AuditLog?, _ relays: Relays?
    ) async throws(GraphError) -> BoltService? {
        guard configuration.value(Settings.boltEnabled) else { return nil }
        var options = try boltOptions(security)
        options.authenticator = authenticator
        options.audit = audit
        options.relays = relays
        options.discover = { [weak http] host in http?.discoveryDocument(host: host) ?? [] }
        let service = BoltService(database, options: options)
        do throws(GraphError) { try await service.start() } catch {
            let key = Settings.boltListenAddress.name
            if configuration.value(Settings.boltListenAddress) != nil {
                throw GraphError(error.code, "\(key): \(error.message)")
            }
            logger.warning("no Bolt: \(error.message). The port is in \(key)")
            return nil
        }
        logger.info(
            "Bolt listens",
            metadata: ["address": "\(options.host):\(service.port)", "tls": "\(options.tlsLevel.rawValue)"])
        // Where routing tables name the address that a client has used, the members' own names may be of no use to it.
        let namesItself = options.routesAtServer ? configuration.value(Settings.boltAdvertisedAddress) != nil : true
        http.setBoltAddress(service.isAdvertised && namesItself ? service.address : ":\(service.port)")
        return service
    }

    private func boltOptions(_ security: TLSServer?) throws(GraphError) -> BoltService.Options {
        var options = BoltService.Options()
        let listening = Self.split(configuration.value(Settings.boltListenAddress))
        options.host = listening?.host ?? configuration.defaultListenAddress
        options.port = listening?.port ?? (configuration.value(Settings.webPort) == 0 ? 0 : options.port)
        if let address = Self.split(configuration.value(Settings.boltAdvertisedAddress)) {
            (options.advertisedHost, options.advertisedPort) = (address.host, address.port)
        }
        // A member that listens at all of its addresses names the one that the other members know.
        if options.advertisedHost == nil, ["0.0.0.0", "::"].contains(options.host),
            configuration.value(Settings.mode) == .ha, let own = configuration.value(Settings.haServer)
        {
            options.advertisedHost = HostPort(own)?.host
        }
        options.messageByteCountMaximum = Int(clamping: configuration.value(Settings.bodyLimit))
        options.security = security
        if configuration.value(Settings.compatibility) != .neo4j {
            let advice = CompatibilityAdvice(logger)
            options.noticeAgent = { advice.notice(userAgent: $0) }
        }
        options.allowedOrigins = WebOrigins(configuration.value(Settings.allowedOrigins) ?? [])
        options.routesAtServer = configuration.value(Settings.router) == .server
        options.routingLifetime = configuration.value(Settings.routingLifetime)
        let ownLimit = configuration.value(Settings.boltConnectionLimit)
        options.connectionCountMaximum = ownLimit > 0 ? ownLimit : configuration.value(Settings.connectionLimit)
        options.receiveTimeout = configuration.value(Settings.boltReceiveTimeout)
        options.tlsLevel = configuration.value(Settings.boltTLSLevel)
        if configuration.value(Settings.clientAuthority) != nil {
            guard options.tlsLevel == .required || !configuration.isSet(Settings.boltTLSLevel) else {
                throw GraphError(
                    .configuration,
                    "\(Settings.boltTLSLevel.name)=\(options.tlsLevel.rawValue) would be a way around \(Settings.clientAuthority.name): set it to REQUIRED"
                )
            }
            options.tlsLevel = .required
        }
        guard security == nil else { return options }
        if options.tlsLevel == .required {
            throw GraphError(
                .configuration,
                "\(Settings.boltTLSLevel.name)=REQUIRED: Bolt takes its certificate from HTTPS, which is not served")
        }
        options.tlsLevel = .disabled
        return options
    }

    /// `host:port`, or `:port`.
    private static func split(_ text: String?) -> (host: String?, port: Int)? {
        guard let text else { return nil }
        if text.hasPrefix(":") { return Int(text.dropFirst()).map { (nil, $0) } }
        return HostPort(text).map { ($0.host, $0.port) }
    }
}
