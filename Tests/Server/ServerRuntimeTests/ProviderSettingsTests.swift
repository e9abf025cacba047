import GraphModel
import ServerRuntime
import Testing

@Suite struct ProviderSettingsTests {
    private static let oidc = "dbms.security.oidc.firm."
    private static let chosen = "dbms.security.authentication_providers=native,oidc-firm"
    private static let complete = [
        chosen, oidc + "audience=us", oidc + "well_known_discovery_uri=https://firm.invalid/d",
    ]

    private func load(_ lines: [String], _ environment: [String: String] = [:]) throws -> Configuration {
        let overrides = lines.map { line in
            (key: String(line.prefix { $0 != "=" }), value: String(line.drop { $0 != "=" }.dropFirst()))
        }
        return try Configuration(file: nil, environment: environment, overrides: overrides)
    }

    static let refused: [([String], String)] = [
        ([chosen], "firm.audience is missing"),
        ([chosen, oidc + "audience=us", oidc + "issuer=them"], "well_known_discovery_uri is missing"),
        (complete + [oidc + "jwks_uri=http://firm.invalid/keys"], "https://"),
        (complete + ["martlet.security.oidc.firm.algorithms=RS256,HS256"], "algorithms=RS256,HS256 is not valid"),
        (complete + [oidc + "get_groups_from_user_info=true"], "allowed: false"),
        (complete + [oidc + "params=client_id=us;client_secret=x"], "without a client_secret"),
        (complete + ["dbms.security.authorization_providers=oidc-firm"], "who has checked the login"),
        (complete + [oidc + "claims.groups=g", oidc + "group_to_role_mapping=a=reader"], "is not understood"),
        (complete + ["dbms.security.require_local_user=true"], "have no account"),
        (["dbms.security.authentication_providers=plugin-x"], "native, ldap and oidc-NAME"),
        (
            ["dbms.security.ldap.host=ldap://a/dc=org", "dbms.security.authentication_providers=LDAP"],
            "ldaps://host:port"
        ),
        (["martlet.security.role.own.max_transactions=0"], "1 to 1000000"),
    ]

    @Test(arguments: [
        ("MARTLET_DBMS_SECURITY_OIDC_MY_FIRM_AUTH_PARAMS", "a=b", "dbms.security.oidc.My-Firm.auth_params"),
        ("MARTLET_DBMS_SECURITY_OIDC_OTHER_AUTH_PARAMS", "a=b", "dbms.security.oidc.other.auth_params"),
        ("MARTLET_MARTLET_SECURITY_ROLE_PUBLIC_QUERY_MEMORY", "1M", "martlet.security.role.PUBLIC.query_memory"),
        ("MARTLET_MARTLET_DATABASE_SALES_CORES", "1", "martlet.database.sales.cores"),
    ])
    func aVariableSetsAKeyOfAFamily(variable: String, value: String, key: String) throws {
        let lines = Self.complete.map {
            $0.replacing("oidc.firm", with: "oidc.My-Firm").replacing("oidc-firm", with: "oidc-My-Firm")
        }
        #expect(try load(lines, [variable: value]).dump.contains("\(key)=\(value)  # environment"))
    }

    @Test(arguments: [
        "MARTLET_DBMS_SECURITY_OIDC_FIRM_GROUP_TO_ROLE_MAPPING",
        "MARTLET_DBMS_SECURITY_OIDC_FIRM_AUTHORIZATION_GROUP__TO__ROLE__MAPPING",
        "NEO4J_DBMS_SECURITY_OIDC_FIRM_AUTHORIZATION_GROUP__TO__ROLE__MAPPING",
        "NEO4J_dbms_security_oidc_firm_authorization_group_to_role_mapping",
    ])
    func aMisspeltMappingEndsTheStart(variable: String) throws {
        let lines = Self.complete + [Self.oidc + "claims.groups=groups"]
        let error = try #require(throws: GraphError.self) { try load(lines, [variable: "staff=reader"]) }
        #expect(error.message.contains("is not understood"))
    }

    @Test(arguments: refused)
    func whatCannotBeObeyedEndsTheStart(lines: [String], reason: String) throws {
        let error = try #require(throws: GraphError.self) { try load(lines) }
        #expect(error.code == .configuration && error.message.contains(reason), "\(error.message)")
    }

    @Test(arguments: [
        ([oidc + "audience=us"], "lacks oidc-firm"),
        ([oidc + "auth_flow=implicit"], "lacks oidc-firm"),
        (["dbms.security.ldap.host=ldaps://[::1]:636"], "lacks ldap"),
        (["dbms.security.ldap.host=firm.invalid", "dbms.security.authentication_providers=ldap"], "in plain text"),
    ])
    func whatIsUselessOrRiskyIsNamed(lines: [String], reason: String) throws {
        let warnings = try load(lines).warnings
        #expect(warnings.count == 1 && warnings[0].contains(reason), "\(warnings)")
    }

    @Test func keysOfFamiliesAreListedAndTheirChangesSeen() throws {
        let before = try load(Self.complete + ["martlet.security.role.a.b.query_timeout=1s"])
        let after = try load(
            Self.complete + ["martlet.security.oidc.firm.client_secret=planted", Self.oidc + "issuer=x"])
        #expect(after.warnings.isEmpty)
        #expect(after.dump.contains("firm.client_secret=…") && !after.dump.contains("planted"))
        #expect(
            after.changes(since: before).map(\.key) == [
                Self.oidc + "issuer", "martlet.security.role.a.b.query_timeout",
            ])
    }
}
