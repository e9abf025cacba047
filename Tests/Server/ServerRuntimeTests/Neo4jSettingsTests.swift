import FileSystem
import GraphModel
import ServerRuntime
import TestSupport
import Testing

/// Neo4j's keys and values are obeyed, or end the start, or are named in the log.
@Suite struct Neo4jSettingsTests {
    /// - Parameter lines: separated by semicolons.
    private func load(
        _ lines: String, name: String = "martlet.properties", environment: [String: String] = [:]
    ) throws -> Configuration {
        try withTemporaryDirectory { directory in
            let path = directory + "/" + name
            try POSIXFileSystem().replace(path, with: Array(lines.replacing("; ", with: "\n").utf8))
            return try Configuration(file: path, environment: environment, overrides: [])
        }
    }

    private static let open = "server.default_listen_address=0.0.0.0"
    private static let timeout = "org.neo4j.server.webserver.limit.executiontime"

    @Test(arguments: [
        ("db.transaction.timeout=1m30s", "\(timeout)=90s"),
        ("dbms.transaction.timeout=1 H 1 ms", "\(timeout)=3600001ms"),
        ("db.transaction.timeout=500ns", "\(timeout)=1ms"),
        ("db.transaction.timeout=5s; db.transaction.timeout=0", "\(timeout)=0"),
        ("dbms.security.auth_lock_time=1m5s", "dbms.security.auth_lock_time=65s"),
        ("db.memory.transaction.max=1.5g", "martlet.query.memory=1610612736"),
        ("dbms.memory.transaction.global_max_size=64 MiB", "martlet.memory.budget=67108864"),
        ("db.tx_log.rotation.retention_policy=2 days 2G", "keep_logical_logs=2G size"),
        ("dbms.tx_log.rotation.retention_policy=keep_all", "keep_logical_logs=true"),
        ("db.tx_log.rotation.retention_policy=100k entries", "keep_logical_logs=100k txs"),
        ("dbms.read_only=true", "read_only=true"),
        ("server.databases.read_only=other, Neo4j", "read_only=true"),
        ("server.databases.read_only=other", "read_only=false"),
        ("server.databases.writable=neo4j; server.databases.default_to_read_only=true", "read_only=false"),
        ("server.databases.writable=neo4j; read_only=true", "read_only=true"),
        ("remote_shell_read_only=true; read_only=true", "read_only=true"),
        ("server.bolt.advertised_address=db.example.org", "server.bolt.advertised_address=db.example.org:7687"),
        ("dbms.connector.bolt.listen_address=[::1]", "server.bolt.listen_address=[::1]:7687"),
        ("dbms.connector.bolt.enabled=false", "server.bolt.enabled=false"),
        ("dbms.connector.bolt.tls_level=REQUIRED", "server.bolt.tls_level=REQUIRED"),
        ("server.http.advertised_address=db", "server.http.advertised_address=db:7474"),
        ("server.http.listen_address=127.0.0.2; \(open)", "org.neo4j.server.webserver.address=127.0.0.2"),
        ("server.https.listen_address=:1234", "org.neo4j.server.webserver.https.port=1234"),
        ("server.backup.enabled=false", "online_backup_enabled=false"),
        ("server.backup.listen_address=127.0.0.2:1", "online_backup_address=127.0.0.2"),
        ("dbms.default_database=Shop", "initial.dbms.default_database=Shop"),
        (
            "dbms.security.allow_csv_import_from_file_urls=false; server.directories.import=/x",
            "server.directories.import="
        ),
    ])
    func aKeyIsObeyed(lines: String, effect: String) throws {
        let configuration = try load(lines)
        #expect(configuration.dump.split(separator: "\n").contains { $0.hasPrefix(effect + "  #") })
        #expect(configuration.warnings.isEmpty)
    }

    @Test(arguments: [
        "db.transaction.timeout=soon", "db.transaction.timeout=1m30x", "db.transaction.timeout=1e400s",
        "db.memory.transaction.max=lots", "dbms.read_only=yes", "remote_shell_read_only=true",
        "server.http.enabled=false; \(open)", "server.http_enabled_modules=BROWSER; \(open)",
        "server.https.listen_address=127.0.0.1:7473; \(open)", "dbms.security.authentication_providers=ldap,native",
        "dbms.ssl.policy.bolt.client_auth=REQUIRE; dbms.ssl.policy.bolt.enabled=true",
        "dbms.security.procedures.allowlist=apoc.coll.*", "dbms.security.allow_csv_import_from_file_urls=no",
    ])
    func aProtectionThatIsNotInForceEndsTheStart(lines: String) throws {
        let error = try #require(throws: GraphError.self) { try load(lines) }
        #expect(error.code == .configuration)
        #expect(error.message.contains("line 1") && error.message.contains(lines.prefix { $0 != "=" }))
    }

    @Test(arguments: [
        ("db.checkpoint.interval.time=often", "martlet.checkpoint.interval"),
        ("db.lock.acquisition.timeout=0s", "martlet.lock.timeout stays"),
        ("logical_log=/disk/log", "martlet.transaction_log.directory"),
        ("neo_store=/disk/neostore", "martlet.transaction_log.directory"),
        ("dbms.security.procedures.allowlist=apoc.*,gds.*", "APOC and the graph algorithms are built in"),
        ("server.http.enabled=false", "this machine only"),
    ])
    func whatElseIsIgnoredSaysWhy(line: String, reason: String) throws {
        let warnings = try load(line).warnings
        #expect(warnings.count == 1 && warnings.allSatisfy { $0.contains(line) && $0.contains(reason) }, "\(warnings)")
    }

    @Test func aLaterSourceLiftsARestriction() throws {
        _ = try load("server.http.enabled=false; \(Self.open)", environment: ["NEO4J_server_http_enabled": "true"])
    }

    @Test func aMisspeltVariableIsNamed() throws {
        let environment = ["MARTLET_LOG_LEVL": "debug", "MARTLET_READONLY": "true", "MARTLET_PORT": "tcp://x"]
        let warnings = try load("", environment: environment).warnings
        #expect(warnings.map { $0.split(separator: " ").last } == ["MARTLET_LOG_LEVEL?", "MARTLET_READ_ONLY?"])
    }

    @Test func aFileInNeo4jsFormatAsksForPasswords() throws {
        #expect(try load("", name: "neo4j.conf").value(Settings.authEnabled))
        #expect(try load(Self.open).value(Settings.authEnabled))
        #expect(try !load("\(Self.open); martlet.log.level=info").value(Settings.authEnabled))
        #expect(try !load("dbms.security.auth_enabled=false", name: "neo4j.conf").value(Settings.authEnabled))
        #expect(try !load("org.neo4j.server.database.mode=HA", name: "neo4j.conf").value(Settings.authEnabled))
    }
}
