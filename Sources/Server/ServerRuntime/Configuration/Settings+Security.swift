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
        "How long a member that hears no master still serves users with custom roles, whose privileges may have changed meanwhile",
        parse: Parse.duration)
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
}
