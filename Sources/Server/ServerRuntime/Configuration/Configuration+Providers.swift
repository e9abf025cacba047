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
            limit.transactionByteCount = value(RoleSettings.transactionLimit.named(role))
            limit.transactionCount = value(RoleSettings.transactionCount.named(role))
            byRole[role] = limit
        }
        return RoleLimits(byRole)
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
    mutating func checkProviders() throws(GraphError) {
        let used = value(Settings.providers)
        for (key, refusal) in refusedProviderKeys.sorted(by: { $0.key < $1.key }) {
            if Self.provider(of: key).map(used.contains) == true { throw refusal }
        }
        let configured = Set((Array(entries.keys) + refusedProviderKeys.keys).compactMap(Self.provider))
        for provider in configured.subtracting(used).sorted() {
            warnings.append("the keys of a provider have no effect: \(Settings.providers.name) lacks \(provider)")
        }
        for name in identityProviderNames { _ = try IdentityProvider.Options(named: name, self) }
        guard usesDirectory else { return }
        let options = try Directory.Options(self)
        for host in options.hosts where !host.isSecure && !options.startsTLS && !isLoopback(host.name) {
            warnings.append(
                "passwords go to \(host.name) in plain text: use ldaps://, or set \(LDAPSettings.startsTLS.name)=true")
        }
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
