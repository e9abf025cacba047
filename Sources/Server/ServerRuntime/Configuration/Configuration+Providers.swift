internal import Authentication
internal import GraphModel
internal import Security

// Who knows the users, and what their roles may take.
extension Configuration {
    var usesDirectory: Bool { value(Settings.providers).contains("ldap") }

    var identityProviderNames: [String] {
        value(Settings.providers).filter { $0.hasPrefix("oidc-") }.map { String($0.trimmingPrefix("oidc-")) }
    }

    var roleLimits: RoleLimits {
        var byRole: [String: RoleLimit] = [:]
        for role in members(of: RoleSettings.all) {
            var limit = RoleLimit()
            limit.queryTimeout = value(RoleSettings.queryTimeout.named(role))
            limit.queryByteCount = value(RoleSettings.queryMemory.named(role))
            limit.graphByteCount = value(RoleSettings.graphMemory.named(role))
            limit.transactionByteCount = value(RoleSettings.transactionLimit.named(role))
            limit.transactionCount = value(RoleSettings.transactionCount.named(role))
            byRole[role] = limit
        }
        return RoleLimits(byRole)
    }

    var accessPolicy: AccessPolicy {
        var policy = AccessPolicy()
        policy.asksForLogin = value(Settings.authEnabled)
        policy.writesNeedEveryLabel = value(Settings.writesNeedEveryLabel)
        policy.limitedRoles = members(of: RoleSettings.all)
        if usesDirectory { policy.mappedRoles = value(LDAPSettings.mapping)?.allRoleNames ?? [] }
        for name in providersWithGroups {
            let mapping = value(OIDCSettings.mapping.named(name))
            policy.mappedRoles.formUnion(mapping?.allRoleNames ?? [])
            if mapping == nil { policy.mapsEveryName = true }
        }
        return policy
    }

    /// The identity providers whose groups give roles.
    private var providersWithGroups: [String] {
        identityProviderNames.filter {
            value(OIDCSettings.groupsClaim.named($0)) != nil && !takesRolesFromAccounts("oidc-" + $0)
        }
    }

    /// Whether Neo4j's key for the sources of roles leaves a provider out.
    func takesRolesFromAccounts(_ provider: String) -> Bool {
        let named = neo4jEntries[Neo4jRestrictions.authorizers].flatMap { Parse.names($0.text.lowercased()) } ?? []
        return !named.isEmpty && !named.contains(provider.lowercased())
    }

    /// Why the keys of a provider are needed, for messages.
    func naming(_ provider: String) -> String {
        "\(Settings.providers.name) names \(provider) (\(entries[Settings.providers.name]?.source ?? "default"))"
    }

    /// The provider that a key is for, as ``Settings/providers`` names it.
    static func provider(of key: String) -> String? {
        if LDAPSettings.all.contains(where: { $0.name == key }) { return "ldap" }
        return OIDCSettings.all.lazy.compactMap { $0.member(in: key) }.first.map { "oidc-" + $0 }
    }

    /// Throws `.configuration` for a provider whose keys are wrong or missing, and warns of keys that lack their provider.
    ///
    /// - Parameter variables: the names of those in the environment.
    mutating func checkProviders(variables: some Sequence<String>) throws(GraphError) {
        let used = value(Settings.providers)
        for (key, refusal) in refusedProviderKeys.sorted(by: { $0.key < $1.key }) {
            if Self.provider(of: key).map(used.contains) == true { throw refusal }
        }
        let configured = Set((Array(entries.keys) + refusedProviderKeys.keys).compactMap(Self.provider))
        for provider in configured.subtracting(used).sorted() {
            warnings.append("the keys of a provider have no effect: \(Settings.providers.name) lacks \(provider)")
        }
        for name in identityProviderNames { _ = try IdentityProvider.Options(named: name, self) }
        try checkMappingsOfTokens(variables: variables)
        guard usesDirectory else { return }
        let options = try Directory.Options(self)
        if options.groupFilter != nil || !isSet(LDAPSettings.groupAttributes) {
            let groups = (options.mapping?.groupNames ?? []) + [options.permittedGroup].compactMap(\.self)
            for group in groups where DistinguishedName(group) == nil {
                warnings.append(
                    "no user of the directory is in the group \"\(group)\": write its whole name, as in cn=staff,dc=org"
                )
            }
        }
        for host in options.hosts where !host.isSecure && !options.startsTLS && !isLoopback(host.name) {
            warnings.append(
                "passwords go to \(host.name) in plain text: use ldaps://, or set \(LDAPSettings.startsTLS.name)=true")
        }
    }

    /// Without a mapping, a group called `admin` gives that role. So one that was meant and is not understood ends the start.
    private mutating func checkMappingsOfTokens(variables: some Sequence<String>) throws(GraphError) {
        for name in identityProviderNames where !providersWithGroups.contains(name) {
            guard value(OIDCSettings.mapping.named(name)) != nil else { continue }
            let reason = takesRolesFromAccounts("oidc-" + name) ? "accounts give the roles" : "no claims.groups is set"
            warnings.append("\(OIDCSettings.mapping.named(name).name) has no effect: \(reason)")
        }
        guard let unmapped = providersWithGroups.first(where: { value(OIDCSettings.mapping.named($0)) == nil }) else {
            return
        }
        let sources = entries.values.map(\.source)
        let unread = variables.filter { variable in
            (variable.hasPrefix("MARTLET_") || variable.hasPrefix("NEO4J_"))
                && !sources.contains { $0.hasSuffix(variable) }
        }
        let meant = (neo4jEntries.keys + unread).filter {
            $0.lowercased().contains("oidc") && $0.lowercased().contains("map")
        }
        guard let key = meant.min() else { return }
        throw GraphError(
            .configuration,
            "\(key) is not understood, and without a mapping each group would give the role of its name, also admin: set \(OIDCSettings.mapping.named(unmapped).name)"
        )
    }

    /// Throws `.configuration` where a server would let everybody in, although its keys say who may come.
    func requireLoginsForProviders() throws(GraphError) {
        guard !value(Settings.authEnabled) else { return }
        let keys = entries.keys.filter { key in RoleSettings.all.contains { $0.member(in: key) != nil } }
        guard let key = value(Settings.providers) == ["native"] ? keys.min() : Settings.providers.name else { return }
        throw GraphError(
            .configuration, "\(key) is about users, and nobody logs in: set \(Settings.authEnabled.name)=true")
    }
}
