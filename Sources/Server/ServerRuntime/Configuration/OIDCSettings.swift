internal import Authentication
internal import GraphModel
internal import HTTPClient
internal import Security
internal import Transport

/// The keys of an identity provider. Those that Neo4j has too have its names.
enum OIDCSettings {
    static let all: [SettingKey] = [
        discovery.key, issuer.key, keys.key, audiences.key, algorithms.key, authority.key, refreshInterval.key,
        nameClaim.key,
        groupsClaim.key, mapping.key, nameFromUserInfo.key, groupsFromUserInfo.key, displayName.key, flow.key,
        parameters.key,
        authorizationParameters.key, clientOptions.key, clientSecret.key, authorizationEndpoint.key, tokenEndpoint.key,
    ]

    private static let prefix: String = "dbms.security.oidc.<provider>."
    private static let ownPrefix: String = "martlet.security.oidc.<provider>."
    private static let pairsForm: String = "as in key=value;key=value, without a client_secret"

    private static func endpoint(_ name: String, _ meaning: String) -> OptionalSetting<String> {
        OptionalSetting(prefix + name, allowed: "an address with https://, or with http:// on loopback", meaning) {
            WebAddress(confidential: $0) == nil ? nil : $0
        }
    }

    private static func userInfo(_ name: String) -> Setting<Bool> {
        Setting(
            prefix + name, default: "false", allowed: "false",
            "Only the token is read: have the provider put the claim there"
        ) {
            Parse.boolean($0) == false ? false : nil
        }
    }

    static let discovery: OptionalSetting<String> = endpoint(
        "well_known_discovery_uri",
        "The discovery document of an identity provider, which names its issuer and endpoints")
    static let issuer: OptionalSetting<String> = OptionalSetting(
        prefix + "issuer", allowed: "a text", "What the claim iss must be; absent: as discovered", parse: Parse.text)
    static let keys: OptionalSetting<String> = endpoint("jwks_uri", "Its public keys; absent: as discovered")
    static let audiences: OptionalSetting<[String]> = OptionalSetting(
        prefix + "audience", allowed: "names separated by commas", "The claim aud must have one of these",
        parse: { Parse.names($0).flatMap { $0.isEmpty ? nil : $0 } })
    static let algorithms: Setting<[SignatureAlgorithm]> = Setting(
        ownPrefix + "algorithms", default: "RS256",
        allowed: "some of " + SignatureAlgorithm.allCases.map(\.rawValue).joined(separator: ", "),
        "How its tokens may be signed",
        parse: { text in
            let names = Parse.names(text) ?? []
            let algorithms = names.compactMap(SignatureAlgorithm.init)
            return algorithms.isEmpty || algorithms.count < names.count ? nil : algorithms
        })
    static let authority: OptionalSetting<String> = OptionalSetting(
        ownPrefix + "ca_file", allowed: "a path", "Authorities of its certificate, in PEM; absent: those of the system",
        parse: Parse.text)
    static let refreshInterval: Setting<Milliseconds> = Setting(
        ownPrefix + "keys_refresh_interval", default: "5m", allowed: "a duration above 0",
        "After how long a key that it has withdrawn is refused. New keys are fetched at once",
        parse: Parse.positiveDuration)
    static let nameClaim: Setting<String> = Setting(
        prefix + "claims.username", default: "sub", allowed: "the name of a claim", "The user's name", parse: Parse.text
    )
    static let groupsClaim: OptionalSetting<String> = OptionalSetting(
        prefix + "claims.groups", allowed: "the name of a claim, or a path such as realm_access.roles",
        "The user's groups; absent: none", parse: Parse.text)
    static let mapping: OptionalSetting<GroupMapping> = OptionalSetting(
        prefix + "authorization.group_to_role_mapping", allowed: "as in staff=reader; owners=editor,own",
        "The roles that groups give; absent: those of the same names", parse: { GroupMapping($0) })
    static let nameFromUserInfo: Setting<Bool> = userInfo("get_username_from_user_info")
    static let groupsFromUserInfo: Setting<Bool> = userInfo("get_groups_from_user_info")

    static let displayName: OptionalSetting<String> = OptionalSetting(
        prefix + "display_name", allowed: "a text", "What the web page calls it", parse: Parse.text)
    static let flow: Setting<String> = Setting(
        prefix + "auth_flow", default: "pkce", allowed: "pkce", "How the web page logs in",
        parse: { $0 == "pkce" ? $0 : nil })
    static let parameters: OptionalSetting<[String: String]> = OptionalSetting(
        prefix + "params", allowed: pairsForm,
        "What the web page sends to the authorization endpoint. With a client_id it offers this login; scope is openid unless it is named",
        parse: pairs)
    static let authorizationParameters: OptionalSetting<[String: String]> = OptionalSetting(
        prefix + "auth_params", allowed: pairsForm, "More of the same", parse: pairs)
    static let clientOptions: OptionalSetting<[String: String]> = OptionalSetting(
        prefix + "config", allowed: pairsForm,
        "With token_type_authentication=id_token, the page uses the ID token in place of the access token. Other keys have no effect",
        parse: { text in
            pairs(text).flatMap {
                ["id_token", "access_token", nil].contains($0["token_type_authentication"]) ? $0 : nil
            }
        })
    static let clientSecret: OptionalSetting<String> = OptionalSetting(
        ownPrefix + "client_secret", allowed: "a text",
        "What this server adds when it redeems the code of a login, if the provider wants one",
        isSecret: true, parse: Parse.text)
    static let authorizationEndpoint: OptionalSetting<String> = endpoint(
        "auth_endpoint", "Where the page sends people; absent: as discovered")
    static let tokenEndpoint: OptionalSetting<String> = endpoint(
        "token_endpoint", "Where codes are redeemed; absent: as discovered")

    private static func pairs(_ text: String) -> [String: String]? {
        var pairs: [String: String] = [:]
        for pair in text.split(separator: ";").map(\.trimmingSpaces) where !pair.isEmpty {
            let sides = pair.split(separator: "=", maxSplits: 1).map { String($0.trimmingSpaces) }
            // Anybody may read these.
            guard sides.count == 2, sides[0] != "client_secret" else { return nil }
            pairs[sides[0]] = sides[1]
        }
        return pairs
    }
}

extension IdentityProvider.Options {
    /// Throws `.configuration`.
    init(named name: String, _ configuration: Configuration) throws(GraphError) {
        let reason = configuration.naming("oidc-" + name)
        var claims = ClaimRules(
            audiences: try configuration.required(OIDCSettings.audiences.named(name), because: reason))
        claims.nameClaim = configuration.value(OIDCSettings.nameClaim.named(name))
        claims.groupsClaim = configuration.value(OIDCSettings.groupsClaim.named(name))
        claims.mapping = configuration.value(OIDCSettings.mapping.named(name))
        claims.usesAccounts = configuration.takesRolesFromAccounts("oidc-" + name)
        self.init(name: name, claims)

        endpoints.issuer = configuration.value(OIDCSettings.issuer.named(name))
        endpoints.keys = configuration.value(OIDCSettings.keys.named(name))
        endpoints.authorization = configuration.value(OIDCSettings.authorizationEndpoint.named(name))
        endpoints.token = configuration.value(OIDCSettings.tokenEndpoint.named(name))
        discoveryAddress = configuration.value(OIDCSettings.discovery.named(name))
        if endpoints.issuer == nil || endpoints.keys == nil {
            _ = try configuration.required(
                OIDCSettings.discovery.named(name), because: reason + ", and issuer or jwks_uri is not set")
        }
        algorithms = configuration.value(OIDCSettings.algorithms.named(name))
        refreshInterval = configuration.value(OIDCSettings.refreshInterval.named(name))
        displayName = configuration.value(OIDCSettings.displayName.named(name)) ?? name

        var parameters = configuration.value(OIDCSettings.parameters.named(name)) ?? [:]
        parameters.merge(configuration.value(OIDCSettings.authorizationParameters.named(name)) ?? [:]) { $1 }
        guard let clientID = parameters.removeValue(forKey: "client_id") else { return }
        var client = IdentityProvider.WebLogin(clientID: clientID)
        client.clientSecret = configuration.value(OIDCSettings.clientSecret.named(name))
        client.parameters = parameters
        let field = configuration.value(OIDCSettings.clientOptions.named(name))?["token_type_authentication"]
        client.tokenField = field ?? client.tokenField
        webClient = client
    }
}

extension WebAddress {
    /// nil unless nobody can read or change what goes there and back.
    init?(confidential text: String) {
        guard let address = try? WebAddress(text), address.isSecure || isLoopback(address.server.host) else {
            return nil
        }
        self = address
    }
}

func isLoopback(_ host: String) -> Bool {
    host == "localhost" || ["127.0.0.0/8", "::1"].contains { AddressRange($0)?.contains(host) == true }
}
