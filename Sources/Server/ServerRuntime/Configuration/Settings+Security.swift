internal import Authentication
public import GraphModel
package import Security

// Who may do what.
extension Settings {
    public static let authEnabled = Setting<Bool>(
        "dbms.security.auth_enabled", default: "false", allowed: "true or false; the same on all members of a cluster",
        "Whether clients have to log in as a user, over HTTP and Bolt. Otherwise whoever reaches a port may do everything. A new store of a single server in the container image, or with a neo4j.conf, has true",
        parse: Parse.boolean)
    public static let failedLoginMaximum = Setting<Int>(
        "dbms.security.auth_max_failed_attempts", default: "3", allowed: "0 to 1000; 0 is no limit",
        "Wrong passwords for a name from one address before the server refuses that name from there for a while",
        parse: Parse.integer(0...1000))
    public static let loginLockTime = Setting<Milliseconds>(
        "dbms.security.auth_lock_time", default: "5s", allowed: "a duration", "How long that lasts",
        parse: Parse.duration)
    static let passwordLength = Setting<Int>(
        "dbms.security.auth_minimum_password_length", default: "\(Account.passwordCharacterCountMinimum)",
        allowed: "1 to 256", "Least number of characters in a new password", parse: Parse.integer(1...256))
    public static let passwordCost = Setting<Int>(
        "martlet.security.password_cost", default: "\(PasswordHash.Cost.standard.rounds)", allowed: "10 to 17",
        "What it costs to compare a password, and so to guess it: each step doubles time and memory, 14 takes 16 MiB. Weaker hashes are replaced when their users log in",
        parse: Parse.integer(10...17))
    static let privilegesAgeMaximum: Setting<Milliseconds> = Setting(
        "martlet.security.privileges_max_age", default: "30s", allowed: "a duration; 0 is no limit",
        "How old a member's users and roles may be. Beyond that it takes no commit, and serves no user with a custom role",
        parse: Parse.duration)
    static let writesNeedEveryLabel: Setting<Bool> = Setting(
        "martlet.security.writes_need_every_label", default: "false",
        allowed: "true or false; the same on all members of a cluster",
        "Whether CREATE and DELETE of a node take the privilege for each of its labels, as in Neo4j. Otherwise one label is enough",
        parse: Parse.boolean)
    public static let secretFile = OptionalSetting<String>(
        "martlet.security.secret_file", allowed: "a path; the same content on all processes of a cluster",
        "A secret of 32 characters or more with which members, coordinators and backups prove that they belong together. They speak TLS then, and need no certificates",
        parse: Parse.text)
    package static let securityRules = OptionalSetting<[AccessRule]>(
        "org.neo4j.server.rest.security_rules",
        allowed:
            "rules separated by commas, as /db/manage/* admin from 10.0.0.0/8: a path in which * is any part, then a role or nobody, then from and addresses. Java classes do not run here: write what they allow as such rules",
        "Parts of the HTTP server that are closed to some. All rules for a path have to agree",
        parse: { text in
            let rules = text.split(separator: ",").map { AccessRule(String($0.trimmingSpaces)) }
            return rules.contains { $0 == nil } ? nil : rules.compactMap(\.self)
        })
    public static let importDirectory = OptionalSetting<String>(
        "server.directories.import", allowed: "a path",
        "Directory below which LOAD CSV reads files; absent: it reads none", parse: Parse.text)
    public static let csvSources = OptionalSetting<[String]>(
        "martlet.load_csv.sources", allowed: "host or host:port separated by commas",
        "HTTP and HTTPS servers that LOAD CSV may read from; absent: none", parse: Parse.names)
    public static let auditLog = OptionalSetting<String>(
        "martlet.security.audit_log", allowed: "a path",
        "Record of logins, refusals, and changes of users, schema and cluster, one JSON object a line; absent: a file beside the store directory that ends in .audit.jsonl, when clients have to log in",
        parse: Parse.text)
    public static let auditLogLength = Setting<UInt64>(
        "martlet.security.audit_log.size", default: "20M", allowed: "bytes, 64k or more, or with k, M, G",
        "Size at which the audit log is rotated",
        parse: { text in Parse.byteCount(text).flatMap { $0 >= 64 << 10 ? $0 : nil } })
    public static let auditLogCount = Setting<Int>(
        "martlet.security.audit_log.keep", default: "7", allowed: "0 to 1000",
        "Rotated audit logs that are kept", parse: Parse.integer(0...1000))
    static let auditedData: Setting<AuditLog.DataLevel> = Setting(
        "martlet.security.audit_log.data", default: "off", allowed: "off, writes or all",
        "Which statements and requests on data the audit log has too, without their parameters",
        parse: { AuditLog.DataLevel(rawValue: $0.lowercased()) })
    static let requiresHTTPS: Setting<Bool> = Setting(
        "martlet.security.require_https", default: "false", allowed: "true or false",
        "Whether plain HTTP serves other machines only with health checks and the files of the web page",
        parse: Parse.boolean)
    static let clientAuthority: OptionalSetting<String> = OptionalSetting(
        "martlet.security.client_ca_file", allowed: "a path",
        "Authorities in PEM, from one of which every client of HTTPS and Bolt must show a certificate. It implies martlet.security.require_https, and TLS for Bolt",
        parse: Parse.text)
    static let providers: Setting<[String]> = Setting(
        "dbms.security.authentication_providers", default: "native",
        allowed: "native, ldap and oidc-NAME, separated by commas",
        "Who knows the users: this database, a directory, identity providers. The name of an account here is never asked for elsewhere",
        parse: { text in
            let names = Parse.names(text)?.map { $0.hasPrefix("oidc-") ? $0 : $0.lowercased() } ?? []
            let areKnown = names.allSatisfy { $0 == "native" || $0 == "ldap" || $0.hasPrefix("oidc-") }
            return areKnown ? (names.isEmpty ? ["native"] : names) : nil
        })
}

/// The limits of a role.
enum RoleSettings {
    static let all: [SettingKey] = [
        queryTimeout.key, queryMemory.key, graphMemory.key, transactionLimit.key, transactionCount.key,
    ]

    static let queryTimeout: OptionalSetting<Milliseconds> = OptionalSetting(
        "martlet.security.role.<role>.query_timeout", allowed: "a duration above 0",
        "Longest time that a query of the role's users may run", parse: Parse.positiveDuration)
    static let queryMemory: OptionalSetting<Int> = OptionalSetting(
        "martlet.security.role.<role>.query_memory", allowed: "bytes above 0, or with k, M, G",
        "As martlet.query.memory, for the role's users", parse: positiveByteCount)
    static let graphMemory: OptionalSetting<Int> = OptionalSetting(
        "martlet.security.role.<role>.graph_memory", allowed: "bytes above 0, or with k, M, G",
        "What the named graphs of each of its users may take in a database; absent, with query_memory: that, or half of the room for graphs if this is more",
        parse: positiveByteCount)
    static let transactionLimit: OptionalSetting<Int> = OptionalSetting(
        "martlet.security.role.<role>.transaction_limit", allowed: "bytes above 0, or with k, M, G",
        "As martlet.transaction.limit, for the statements of the role's users", parse: positiveByteCount)
    static let transactionCount: OptionalSetting<Int> = OptionalSetting(
        "martlet.security.role.<role>.max_transactions", allowed: "1 to 1000000",
        "Transactions that the role's users together may have at once on this server",
        parse: Parse.integer(1...1_000_000))

    private static func positiveByteCount(_ text: String) -> Int? {
        Parse.byteCount(text).flatMap { $0 > 0 ? Int(clamping: $0) : nil }
    }
}

extension Parse {
    /// Also in Neo4j's forms, such as `1m30s`.
    static func positiveDuration(_ text: String) -> Milliseconds? {
        (duration(text) ?? Neo4jValue.duration(text).flatMap(duration)).flatMap { $0.rawValue > 0 ? $0 : nil }
    }
}
