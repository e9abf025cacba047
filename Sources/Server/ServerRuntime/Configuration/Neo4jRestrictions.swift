internal import GraphModel

/// Neo4j's keys that close something, and whose effect depends on other keys. They are judged once all sources are read.
///
/// A server that was closed must not come up open: each of them is obeyed, or ends the start.
struct Neo4jRestrictions {
    private static let readOnlyDatabases = "server.databases.read_only"
    private static let writableDatabases = "server.databases.writable"
    private static let httpEnabled = "server.http.enabled"
    private static let httpModules = "server.http_enabled_modules"
    private static let readsFiles = "dbms.security.allow_csv_import_from_file_urls"
    private static let procedures = "dbms.security.procedures.allowlist"
    static let authorizers = "dbms.security.authorization_providers"
    private static let requiresAccount = "dbms.security.require_local_user"
    private static let readOnlyShell = "remote_shell_read_only"
    private static let tlsPolicies = ["dbms.ssl.policy.bolt", "dbms.ssl.policy.https"]

    /// Whether a key is judged here.
    static func covers(_ key: String) -> Bool {
        let names = [readOnlyDatabases, writableDatabases, httpEnabled, httpModules, readsFiles, procedures]
        return (names + [authorizers, requiresAccount, readOnlyShell] + tlsPolicies.map { $0 + ".client_auth" })
            .contains(key) || TLSPolicy.covers(key)
    }

    private(set) var configuration: Configuration

    /// Throws `.configuration` for a restriction that cannot be put into force.
    init(applyingTo configuration: Configuration) throws(GraphError) {
        self.configuration = configuration
        applyReadOnlyDatabases()
        if try flag(Self.readsFiles) == false { self.configuration.entries[Settings.importDirectory.name] = nil }
        try requireHTTP()
        try requireKnownLogins()
        try requireAllProcedures()
        if try flag(Self.readOnlyShell) == true, !self.configuration.value(Settings.readOnly) {
            try refuse(
                Self.readOnlyShell,
                "the shell is a client like any other. Give its users the role reader, or set \(Settings.readOnly.name)=true"
            )
        }
    }

    private mutating func applyReadOnlyDatabases() {
        let name = configuration.value(Settings.databaseName)
        let isReadOnlyByDefault = configuration.entries[Settings.readOnly.name]?.otherKey != nil
        configuration.readOnlyDatabases = ReadOnlyDatabases(
            isTheRule: isReadOnlyByDefault && configuration.value(Settings.readOnly),
            named: Set(names(Self.readOnlyDatabases)), writable: Set(names(Self.writableDatabases)))
        if isReadOnlyByDefault, names(Self.writableDatabases).contains(name) {
            configuration.entries[Settings.readOnly.name] = nil
        }
        if names(Self.readOnlyDatabases).contains(name), let entry = configuration.neo4jEntries[Self.readOnlyDatabases]
        {
            configuration.entries[Settings.readOnly.name] = .init(text: "true", source: entry.source)
        }
    }

    /// HTTP is always served, whole, and HTTPS at the same address.
    private mutating func requireHTTP() throws(GraphError) {
        let host = configuration.value(Settings.webAddress)
        let remedy = "\(Neo4j5Keys.httpListenAddress)=127.0.0.1 keeps HTTP and HTTPS to this machine"
        if ["127.0.0.1", "::1", "localhost"].contains(host) {
            if try flag(Self.httpEnabled) == false { warn(Self.httpEnabled, "HTTP is served, to this machine only") }
            return warn(Self.httpModules, "all of HTTP is served, to this machine only")
        }
        if try flag(Self.httpEnabled) == false { try closePlainHTTP(otherwise: remedy) }
        if configuration.neo4jEntries[Self.httpModules] != nil,
            !names(Self.httpModules).contains("transactional_endpoints")
        {
            try refuse(Self.httpModules, "HTTP always takes statements. \(remedy)")
        }
        warn(Self.httpModules, "all of HTTP is served; \(Settings.securityRules.name) closes parts of it")
        guard configuration.value(Settings.secureEnabled),
            let secure = configuration.neo4jEntries[Neo4j5Keys.httpsListenAddress]
        else { return }
        if !["", "0.0.0.0", "::", host].contains(Neo4jValue.address(secure.text).host) {
            try refuse(Neo4j5Keys.httpsListenAddress, "HTTPS listens where HTTP does, at \(host). \(remedy)")
        }
    }

    /// Only where HTTPS is asked for by name: Neo4j serves none by default.
    private mutating func closePlainHTTP(otherwise remedy: String) throws(GraphError) {
        guard configuration.isSet(Settings.secureEnabled), configuration.value(Settings.secureEnabled),
            let entry = configuration.neo4jEntries[Self.httpEnabled]
        else {
            return try refuse(
                Self.httpEnabled,
                "HTTP is always served. With server.https.enabled=true it tells only the health; \(remedy)")
        }
        configuration.entries[Settings.requiresHTTPS.name] = .init(text: "true", source: entry.source)
        configuration.warnings.append(
            "\(entry.source): \(Self.httpEnabled)=false: plain HTTP stays open to this machine, and for health checks")
    }

    private func requireKnownLogins() throws(GraphError) {
        let providers = Set(configuration.value(Settings.providers).map { $0.lowercased() })
        // Accounts may give the roles in place of identity providers.
        let authorizers = Set(names(Self.authorizers))
        let replaced = providers.subtracting(authorizers)
        let usesAccounts =
            !replaced.isEmpty && replaced.allSatisfy { $0.hasPrefix("oidc-") }
            && authorizers == providers.subtracting(replaced).union(["native"])
        if !authorizers.isEmpty, authorizers != providers, !usesAccounts {
            try refuse(
                Self.authorizers,
                "a user's roles come from who has checked the login. Name the same as in \(Settings.providers.name), or native in place of an identity provider"
            )
        }
        if providers != ["native"], try flag(Self.requiresAccount) == true {
            try refuse(
                Self.requiresAccount,
                "users of other providers have no account. Give roles only to the groups that may come")
        }
        for policy in Self.tlsPolicies where names(policy + ".client_auth") == ["require"] {
            guard try flag(policy + ".enabled") == true, configuration.value(Settings.clientAuthority) == nil else {
                continue
            }
            try refuse(
                policy + ".client_auth", "name the authorities of the clients in \(Settings.clientAuthority.name)")
        }
    }

    /// A list that has no word on APOC is about other plugins, which are not here.
    private mutating func requireAllProcedures() throws(GraphError) {
        let patterns = names(Self.procedures)
        guard patterns.contains(where: { $0.hasPrefix("apoc.") }), !patterns.contains("apoc.*"), !patterns.contains("*")
        else { return warn(Self.procedures, "APOC and the graph algorithms are built in, and no plugins are loaded") }
        try refuse(Self.procedures, "all of APOC is built in. Allow apoc.*, and limit what users may do by their roles")
    }

    // MARK: Values

    /// The entries of a list, in lower case; empty where the key is absent.
    private func names(_ key: String) -> [String] {
        configuration.neo4jEntries[key].flatMap { Parse.names($0.text.lowercased()) } ?? []
    }

    /// nil where the key is absent.
    private func flag(_ key: String) throws(GraphError) -> Bool? {
        guard let entry = configuration.neo4jEntries[key] else { return nil }
        guard let flag = Parse.boolean(entry.text) else {
            throw GraphError(
                .configuration, "\(entry.source): \(key)=\(entry.text) is not valid; allowed: true or false")
        }
        return flag
    }

    private mutating func warn(_ key: String, _ reason: String) {
        guard let entry = configuration.neo4jEntries[key] else { return }
        configuration.warnings.append("\(entry.source): \(key)=\(entry.text) has no effect: \(reason)")
    }

    private func refuse(_ key: String, _ reason: String) throws(GraphError) {
        guard let entry = configuration.neo4jEntries[key] else { return }
        throw GraphError(.configuration, "\(entry.source): \(key)=\(entry.text) cannot be put into force: \(reason)")
    }
}
