public import BoltServer
public import Cypher
public import FileSystem
public import GraphModel
public import Replication
public import Storage

/// Every key that Martlet knows. Names and units follow the manual's configuration chapter, so that existing files work.
public enum Settings {
    public enum DatabaseMode: String, Sendable {
        case single = "SINGLE"
        case ha = "HA"
    }
    /// nil tells the language by how a query begins.
    public struct DialectChoice: Sendable, Equatable {
        public let dialect: Dialect?

        init?(_ text: String) {
            switch text.lowercased() {
            case "auto": dialect = nil
            case "1.5", "1.6", "1.7", "1.8": dialect = .cypher18
            case "9": dialect = .cypher9
            default: return nil
            }
        }
    }

    public enum Coordination: String, Sendable { case embedded, etcd }

    public enum CommitMode: String, Sendable { case quorum, optimistic }

    /// The manual's way to say how a slave updates the coordinators; only `none` means something here: slave-only.
    public enum UpdateMode: String, Sendable { case sync, async, none }

    public enum RequestLogFormat: String, Sendable { case common, combined }

    public enum LogLevel: String, Sendable { case debug, info, warning, error }

    public static let mode = Setting<DatabaseMode>(
        "org.neo4j.server.database.mode", default: "SINGLE", allowed: "SINGLE or HA",
        "Whether this server stands alone or is a member of a cluster",
        parse: { DatabaseMode(rawValue: $0.uppercased()) })
    public static let location = Setting<String>(
        "org.neo4j.server.database.location", default: "data/graph.db", allowed: "a path",
        "Store directory", parse: Parse.text)
    public static let webAddress = Setting<String>(
        "org.neo4j.server.webserver.address", default: "127.0.0.1", allowed: "an address of this machine",
        "Address that the HTTP server listens on", parse: Parse.text)
    public static let webAdvertisedAddress = OptionalSetting<String>(
        "server.http.advertised_address", allowed: "host:port",
        "Where tools reach this member for HTTP; absent: where it listens, with the host of ha.server for 0.0.0.0",
        parse: Parse.address)
    public static let webPort = Setting<Int>(
        "org.neo4j.server.webserver.port", default: "7474", allowed: "0 (chosen by the kernel) to 65535",
        "Port of the HTTP server", parse: Parse.integer(0...65535))
    public static let secureEnabled = Setting<Bool>(
        "org.neo4j.server.webserver.https.enabled", default: "true", allowed: "true or false",
        "Whether HTTPS is served beside HTTP", parse: Parse.boolean)
    public static let securePort = OptionalSetting<Int>(
        "org.neo4j.server.webserver.https.port", allowed: "0 (chosen by the kernel) to 65535",
        "Port of HTTPS; absent: 7473 if it is free, or chosen by the kernel where that of HTTP is",
        parse: Parse.integer(0...65535))
    public static let certificate = OptionalSetting<String>(
        "org.neo4j.server.webserver.https.cert.location", allowed: "a path",
        "Certificate for HTTPS in PEM, followed by its intermediate certificates; absent: ssl/snakeoil.cert beside the store directory. Made at the start where neither it nor its key is there, and beside the store directory also where only the key is",
        parse: Parse.text)
    public static let certificateKey = OptionalSetting<String>(
        "org.neo4j.server.webserver.https.key.location", allowed: "a path",
        "The private key of the certificate, in PEM without a passphrase; absent: ssl/snakeoil.key beside the store directory",
        parse: Parse.text)
    public static let boltEnabled = Setting<Bool>(
        "server.bolt.enabled", default: "true", allowed: "true or false",
        "Whether Neo4j's drivers are served, over Bolt", parse: Parse.boolean)
    public static let boltListenAddress = OptionalSetting<String>(
        "server.bolt.listen_address", allowed: "host:port, or :port; port 0 is chosen by the kernel",
        "Where Bolt listens; absent: port 7687 at the address of the HTTP server if it is free, or a port chosen by the kernel where that of HTTP is",
        parse: Parse.listenAddress)
    public static let boltAdvertisedAddress = OptionalSetting<String>(
        "server.bolt.advertised_address", allowed: "host:port, or :port",
        "Where clients reach this server for Bolt, when that is not where it listens", parse: Parse.listenAddress)
    public static let boltReceiveTimeout = Setting<Milliseconds>(
        "martlet.bolt.receive_timeout", default: "5s", allowed: "a duration",
        "How long drivers wait for a silent server, in whole seconds; a busy server sends keep-alive messages",
        parse: Parse.duration)
    public static let boltTLSLevel = Setting<BoltService.TLSLevel>(
        "server.bolt.tls_level", default: "OPTIONAL", allowed: "DISABLED, OPTIONAL or REQUIRED",
        "Whether clients of Bolt use TLS, with the certificate of HTTPS",
        parse: { BoltService.TLSLevel(rawValue: $0.uppercased()) })
    public static let tuningFile = OptionalSetting<String>(
        "org.neo4j.server.db.tuning.properties", allowed: "a path",
        "A second file with settings, the manual's neo4j.properties. It counts as if it stood in the place of this line",
        parse: Parse.text)
    public static let bodyLimit = Setting<UInt64>(
        "org.neo4j.server.webserver.limit.body", default: "64M", allowed: "bytes, or with k, M, G",
        "Longest request body that is accepted", parse: Parse.byteCount)
    public static let transactionTimeout = Setting<Milliseconds>(
        "org.neo4j.server.transaction.timeout", default: "60s", allowed: "a duration, a bare number is seconds",
        "Longest time between two requests of a transaction that a client holds open; then it is rolled back",
        parse: Parse.duration)
    public static let wadl = Setting<Bool>(
        "unsupported_wadl_generation_enabled", default: "false", allowed: "true or false",
        "Whether the REST API describes itself in WADL at /db/data/application.wadl", parse: Parse.boolean)
    public static let allowedOrigins = OptionalSetting<[String]>(
        "martlet.http.allowed_origins",
        allowed:
            "origins separated by commas, such as https://app.example.com:8443; null for pages without one; * for all",
        "Web pages of other servers that may send requests that change something, over HTTP and, where nobody logs in, over Bolt; absent: none may, but for pages of this machine over Bolt",
        parse: Parse.names)
    static let corsOrigins: OptionalSetting<[String]> = OptionalSetting(
        "martlet.http.cors_origins", allowed: "as martlet.http.allowed_origins",
        "Web pages of other servers that may read the answers of HTTP, by the headers of CORS. To post statements they must be in martlet.http.allowed_origins too; absent: none",
        parse: Parse.names)
    public static let consoleEngines = Setting<[String]>(
        "org.neo4j.server.manage.console_engines", default: "gremlin,shell",
        allowed: "gremlin, shell, both with a comma between, or nothing",
        "Consoles that /db/manage/server/console serves; shell is that for Cypher. The web page always has its query editor",
        parse: { text in
            let names = Parse.names(text) ?? []
            return names.allSatisfy { $0 == "gremlin" || $0 == "shell" } ? names : nil
        })
    public static let activityLocation = OptionalSetting<String>(
        "org.neo4j.server.webadmin.rrdb.location", allowed: "a path",
        "Directory for the history of the server's activity, which the web administration shows; absent: a file beside the store directory",
        parse: Parse.text)
    public static let drainDelay = Setting<Milliseconds>(
        "martlet.shutdown.drain", default: "0", allowed: "a duration",
        "Time at shutdown in which status says unavailable while requests are still taken, for load balancers to notice",
        parse: Parse.duration)
    public static let stopLimit = Setting<Milliseconds>(
        "martlet.shutdown.limit", default: "30s", allowed: "a duration",
        "How long a graceful shutdown waits for running requests", parse: Parse.duration)
    public static let logLevel = Setting<LogLevel>(
        "martlet.log.level", default: "info", allowed: "debug, info, warning or error",
        "Least severe events that are logged", parse: { LogLevel(rawValue: $0.lowercased()) })
    public static let logFile = OptionalSetting<String>(
        "martlet.log.file", allowed: "a path",
        "File that the log goes to; absent: standard output. Rotated files end in .1, .2 and so on",
        parse: Parse.text)
    public static let logFormat = Setting<LogOutput.Format>(
        "martlet.log.format", default: "text", allowed: "text or json",
        "Whether lines of the log are text or JSON objects",
        parse: { LogOutput.Format(rawValue: $0.lowercased()) })
    public static let logByteCount = Setting<UInt64>(
        "martlet.log.rotate_size", default: "10M", allowed: "bytes, or with k, M, G; 0 for any",
        "Size at which the log and the request log are rotated", parse: Parse.byteCount)
    public static let logPeriod = Setting<Milliseconds>(
        "martlet.log.rotate_interval", default: "0", allowed: "a duration; 0 is never",
        "Interval at which the log is rotated", parse: Parse.duration)
    public static let logFileCount = Setting<Int>(
        "martlet.log.keep", default: "10", allowed: "0 to 10000", "Earlier log files that are kept",
        parse: Parse.integer(0...10_000))
    public static let requestLogEnabled = Setting<Bool>(
        "org.neo4j.server.http.log.enabled", default: "false", allowed: "true or false",
        "Whether HTTP requests are logged, in the Common Log Format", parse: Parse.boolean)
    public static let requestLogFile = OptionalSetting<String>(
        "martlet.http.log.file", allowed: "a path",
        "File for these lines; absent: http.log in the directory log beside the store", parse: Parse.text)
    public static let requestLogFormat = Setting<RequestLogFormat>(
        "martlet.http.log.format", default: "common", allowed: "common or combined",
        "combined also has the referrer and the user agent",
        parse: { RequestLogFormat(rawValue: $0.lowercased()) })
    public static let requestLogPeriod = Setting<Milliseconds>(
        "martlet.http.log.rotate_interval", default: "1h", allowed: "a duration; 0 is never",
        "Interval at which the request log is rotated", parse: Parse.duration)
    public static let dumpsConfiguration = Setting<Bool>(
        "dump_configuration", default: "false", allowed: "true or false",
        "Whether the log has every setting at the start", parse: Parse.boolean)
    public static let queryThreads = Setting<Int>(
        "martlet.query.threads", default: "0", allowed: "0 (as many as cores) to 1024",
        "Threads that run queries", parse: Parse.integer(0...1024))
    public static let queryParallelism = Setting<Int>(
        "martlet.query.parallelism", default: "0", allowed: "0 (all query threads) to 1024",
        "Maximum number of threads that share one large query while they have nothing else to do",
        parse: Parse.integer(0...1024))
    public static let queryNiceness = Setting<Int>(
        "martlet.query.niceness", default: "8", allowed: "0 to 19",
        "How much threads that run queries let heartbeats, status and the log go first when processors are short (nice). No effect under `ulimit -d` or `-v`",
        parse: Parse.integer(0...19))
    public static let queryTimeout = Setting<Milliseconds>(
        "org.neo4j.server.webserver.limit.executiontime", default: "0", allowed: "a duration; 0 is no limit",
        "Longest time a query may run", parse: Parse.duration)
    public static let slowQueryThreshold = Setting<Milliseconds>(
        "martlet.query.log_threshold", default: "0", allowed: "a duration; 0 is none",
        "Queries that take so long are logged, with their plan", parse: Parse.duration)
    public static let slowQueryParameters = Setting<Bool>(
        "martlet.query.log_parameters", default: "false", allowed: "true or false",
        "Whether the log also has their parameters, which may be what nobody else should see", parse: Parse.boolean)
    public static let queryMemory = Setting<UInt64>(
        "martlet.query.memory", default: "1G", allowed: "bytes, or with k, M, G; 0 is no limit",
        "Memory that one query may hold for rows it has to gather; sorts and groupings spill at half of it",
        parse: Parse.byteCount)
    public static let dialect = Setting<DialectChoice>(
        "cypher_parser_version", default: "auto", allowed: "auto, 1.5, 1.6, 1.7, 1.8 or 9",
        "Language of queries without a CYPHER prefix at the manual's endpoints; auto tells by how they begin",
        parse: { DialectChoice($0) })

    public static let documentSources = OptionalSetting<[String]>(
        "martlet.gremlin.document_sources", allowed: "host or host:port separated by commas",
        "HTTP servers that a script's loadGraphML may load from; absent: it may load nothing", parse: Parse.names)

    public static let nodeAutoIndexing = OptionalSetting<Bool>(
        "node_auto_indexing", allowed: "true or false",
        "Switches the automatic index of nodes on or off at every start; absent: it stays as it is in the database, off in a new one",
        parse: Parse.boolean)
    public static let nodeKeys = OptionalSetting<[String]>(
        "node_keys_indexable", allowed: "property names separated by commas",
        "Properties that the automatic index of nodes follows, beside those that were added at run time",
        parse: Parse.names)
    public static let relationshipAutoIndexing = OptionalSetting<Bool>(
        "relationship_auto_indexing", allowed: "true or false",
        "The same as node_auto_indexing for relationships", parse: Parse.boolean)
    public static let relationshipKeys = OptionalSetting<[String]>(
        "relationship_keys_indexable", allowed: "property names separated by commas",
        "The same as node_keys_indexable for relationships", parse: Parse.names)

    public static let readOnly = Setting<Bool>(
        "read_only", default: "false", allowed: "true or false",
        "Whether every write is refused; alone, the store has to exist, in HA mode only this member's own clients are refused",
        parse: Parse.boolean)
    enum ReferenceNode: String { case auto, `true`, `false` }
    static let referenceNode = Setting<ReferenceNode>(
        "martlet.reference_node", default: "auto", allowed: "auto, true or false",
        "Whether a new store has node 0, as in Neo4j 1.8; with auto it is empty until an interface of 1.8 is used",
        parse: { ReferenceNode(rawValue: $0.lowercased()) })
    public static let lockTimeout = Setting<Milliseconds>(
        "martlet.lock.timeout", default: "20s", allowed: "a duration",
        "Longest time a transaction waits for one lock; deadlocks are found without it", parse: Parse.duration)
    public static let isolation = Setting<IsolationLevel>(
        "martlet.transaction.isolation", default: "snapshot", allowed: "read_committed, snapshot or serializable",
        "Isolation level of transactions that ask for none", parse: { IsolationLevel(rawValue: $0.lowercased()) })
    static let separateBatches = Setting<Bool>(
        "martlet.apoc.separate_batches", default: "false", allowed: "true or false",
        "Whether apoc.periodic.iterate and commit commit their batches even within an explicit transaction, as in Neo4j",
        parse: Parse.boolean)
    public static let transactionLimit = Setting<UInt64>(
        "martlet.transaction.limit", default: "512M", allowed: "bytes, or with k, M, G",
        "Longest write set of one transaction; its memory is a small multiple of that", parse: Parse.byteCount)
    public static let checkpointThreshold = Setting<UInt64>(
        "martlet.checkpoint.threshold", default: "64M", allowed: "bytes, or with k, M, G",
        "Recent changes held in memory before a checkpoint merges them into the store files; at most an eighth of the memory budget",
        parse: Parse.byteCount)
    public static let logRotation = Setting<UInt64>(
        "logical_log_rotation_threshold", default: "64M", allowed: "bytes, or with k, M, G",
        "Size at which the transaction log (write-ahead log) is rotated", parse: Parse.byteCount)
    public static let logRetention = Setting<LogRetention>(
        "keep_logical_logs", default: "512M size", allowed: LogRetention.allowed,
        "Transaction log kept for slaves and incremental backups beyond what recovery needs",
        parse: { LogRetention($0) })
    static let changeAge = Setting<Milliseconds>(
        "martlet.cdc.keep_time", default: "2d", allowed: "a duration",
        "How long captured changes stay in the log, even where keep_logical_logs would remove them",
        parse: Parse.duration)
    static let changeSize = Setting<UInt64>(
        "martlet.cdc.keep_size", default: "2G", allowed: "bytes, or with k, M, G",
        "Maximum size of the log that is kept for captured changes; beyond it the oldest go before their time",
        parse: Parse.byteCount)

    public static let serverID = OptionalSetting<Int>(
        "ha.server_id", allowed: "an integer from 0 to 4294967295, unique in the cluster",
        "Identifies this member; required in HA mode", parse: Parse.integer(0...4_294_967_295))
    public static let haServer = OptionalSetting<String>(
        "ha.server", allowed: "host:port",
        "Where the other members reach this one for replication; required in HA mode", parse: Parse.address)
    public static let haListenAddress = OptionalSetting<String>(
        "ha.listen_address", allowed: "an address of this machine",
        "Where the ports of ha.server, ha.coordinator and backups listen; absent: at the hosts that these name",
        parse: Parse.text)
    public static let mayFound = Setting<Bool>(
        "ha.allow_init_cluster", default: "true", allowed: "true or false",
        "Whether this member may found a cluster. That falls to the member with the most data, else with the lowest id",
        parse: Parse.boolean)
    static let waitsForFounders: Setting<Bool> = Setting(
        "ha.wait_for_founders", default: "true", allowed: "true or false",
        "Whether the founding of a cluster waits for every member that hosts a coordinator. With false, the data of one that is late or lost is passed over",
        parse: Parse.boolean)
    public static let coordinators = OptionalSetting<[String]>(
        "ha.coordinators", allowed: "a comma-separated list of host:port",
        "All coordinators of the cluster, the voters, or the client addresses of etcd; required in HA mode",
        parse: Parse.addresses)
    public static let coordination = Setting<Coordination>(
        "ha.coordination", default: "embedded", allowed: "embedded or etcd",
        "Who keeps the register that names the master: Martlet's own coordinators, or an ensemble of etcd 3.4 or later",
        parse: { Coordination(rawValue: $0.lowercased()) })
    public static let etcdTLS = Setting<Bool>(
        "ha.etcd.tls", default: "false", allowed: "true or false", "Whether connections to etcd use TLS",
        parse: Parse.boolean)
    public static let etcdAuthority = OptionalSetting<String>(
        "ha.etcd.tls.ca", allowed: "a path",
        "CA certificates for etcd, in PEM; absent: those that the system trusts",
        parse: Parse.text)
    public static let etcdCertificate = OptionalSetting<String>(
        "ha.etcd.tls.certificate", allowed: "a path",
        "Certificate, in PEM, that is shown to an etcd with --client-cert-auth", parse: Parse.text)
    public static let etcdKey = OptionalSetting<String>(
        "ha.etcd.tls.key", allowed: "a path", "The private key of ha.etcd.tls.certificate",
        parse: Parse.text)
    public static let etcdUser = OptionalSetting<String>(
        "ha.etcd.user", allowed: "any text",
        "Name to log in to etcd with; absent: without a login", parse: Parse.text)
    public static let etcdPassword = OptionalSetting<String>(
        "ha.etcd.password", allowed: "any text", "Password of ha.etcd.user", isSecret: true,
        parse: Parse.text)
    public static let coordinator = OptionalSetting<String>(
        "ha.coordinator", allowed: "host:port, one of ha.coordinators; auto",
        "The coordinator that this process hosts; auto: the one with the host of ha.server, if there is one; absent: none",
        parse: { $0 == automatic ? $0 : Parse.address($0) })
    public static let coordinatorClientPort = OptionalSetting<Int>(
        "ha.coordinator.client_port", allowed: "0 to 65535",
        "Another port, at the host of ha.coordinator, where members reach this coordinator; the manual's clientPort",
        parse: Parse.integer(0...65535))
    public static let peerTLS = Setting<Bool>(
        "ha.tls", default: "false", allowed: "true or false; the same on all processes of a cluster",
        "Whether members, coordinators and backups use mutual TLS",
        parse: Parse.boolean)
    public static let peerAuthority = OptionalSetting<String>(
        "ha.tls.ca", allowed: "a path",
        "CA certificates of the cluster, in PEM; every certificate that they have signed is trusted",
        parse: Parse.text)
    public static let peerCertificate = OptionalSetting<String>(
        "ha.tls.certificate", allowed: "a path",
        "This process's certificate, in PEM, for the host of ha.server or ha.coordinator", parse: Parse.text)
    public static let peerKey = OptionalSetting<String>(
        "ha.tls.key", allowed: "a path", "The private key of ha.tls.certificate, in PEM",
        parse: Parse.text)
    public static let clusterName = Setting<String>(
        "ha.cluster_name", default: "martlet.ha", allowed: "any text",
        "Members of another cluster name are refused", parse: Parse.text)
    public static let commitMode = Setting<CommitMode>(
        "ha.commit_mode", default: "quorum", allowed: "quorum or optimistic",
        "When a write is acknowledged: once a quorum of the sync set has it on disk, or, as in the manual, once the master has and pushes to slaves were tried; the master's setting counts",
        parse: { CommitMode(rawValue: $0.lowercased()) })
    public static let pushFactor = Setting<Int>(
        "ha.tx_push_factor", default: "1", allowed: "0 to 1000",
        "With optimistic commits: how many slaves get a transaction before the client hears of it, if they answer in time",
        parse: Parse.integer(0...1000))
    public static let pushStrategy = Setting<PushStrategy>(
        "ha.tx_push_strategy", default: "fixed", allowed: "fixed or round_robin",
        "Which slaves: those with the highest ha.server_id, or all in turns",
        parse: { PushStrategy(rawValue: $0.lowercased()) })
    public static let pullInterval = Setting<Milliseconds>(
        "ha.pull_interval", default: "0",
        allowed: "a duration, 10ms or more; a bare number is seconds; 0 follows at once",
        "A slave whose acknowledgements do not count (optimistic commits, slave-only) asks for transactions so often",
        parse: { text in Parse.duration(text).flatMap { $0.rawValue == 0 || $0.rawValue >= 10 ? $0 : nil } })
    public static let branchedDataPolicy = Setting<BranchedDataPolicy>(
        "ha.branched_data_policy", default: "keep_all", allowed: "keep_all, keep_last, keep_none or shutdown",
        "What becomes of a store that has what the cluster has not, before it is replaced by a copy; shutdown stops the member instead",
        parse: { BranchedDataPolicy(rawValue: $0.lowercased()) })
    public static let comparisonInterval = Setting<Milliseconds>(
        "ha.checksum_interval", default: "1d", allowed: "a duration, 1s or more; a bare number is seconds; 0 is never",
        "Interval at which the master compares the graph checksums of all members",
        parse: { text in Parse.duration(text).flatMap { $0.rawValue == 0 || $0.rawValue >= 1000 ? $0 : nil } })
    public static let heartbeatInterval = Setting<Milliseconds>(
        "ha.heartbeat_interval", default: "100ms", allowed: "a duration, 10ms to 10s",
        "Time between two heartbeats of the master",
        parse: { text in Parse.duration(text).flatMap { (10...10_000).contains($0.rawValue) ? $0 : nil } })
    public static let leaseTime = Setting<Milliseconds>(
        "ha.master_timeout", default: "1000ms", allowed: "a duration, 100ms to 60s",
        "Lease of the master: an election begins after this silence",
        parse: { text in Parse.duration(text).flatMap { (100...60_000).contains($0.rawValue) ? $0 : nil } })
    public static let syncTimeout = Setting<Milliseconds>(
        "ha.sync_timeout", default: "5s", allowed: "a duration",
        "A member silent for so long leaves the sync set", parse: Parse.duration)
    public static let writeTimeout = Setting<Milliseconds>(
        "ha.write_timeout", default: "5s", allowed: "a duration, 500ms to 10m",
        "Longest wait of a write for its quorum, for the master's response, and for a mastership to begin, each",
        parse: { text in Parse.duration(text).flatMap { (500...600_000).contains($0.rawValue) ? $0 : nil } })
    public static let syncSetMinimum = Setting<Int>(
        "ha.sync_set_min", default: "1", allowed: "1 to 99",
        "The sync set never gets smaller than this: with 2, no write is acknowledged that one machine alone has",
        parse: Parse.integer(1...99))
    public static let updateMode = Setting<UpdateMode>(
        "ha.slave_coordinator_update_mode", default: "async", allowed: "sync, async or none",
        "The manual's setting: none is the same as ha.slave_only=true",
        parse: { UpdateMode(rawValue: $0.lowercased()) })
    public static let protocolVersion = Setting<Int>(
        "ha.protocol_version", default: "4",
        allowed: "\(ReplicationMessage.oldestProtocolVersion) to \(ReplicationMessage.protocolVersion)",
        "The newest version of the protocol that this member speaks; a lower one holds the cluster back from what cannot be undone. Without it, a cluster that is founded on empty stores has the newest, and any other at most the default. Delta checkpoints, type constraints, and TEXT, POINT, full-text and vector indexes need 5; analyzers like Lucene's, further databases and custom roles need 6; aliases need 7",
        parse: Parse.integer(Int(ReplicationMessage.oldestProtocolVersion)...Int(ReplicationMessage.protocolVersion)))
    public static let slaveOnly = Setting<Bool>(
        "ha.slave_only", default: "false", allowed: "true or false",
        "Whether this member is a read replica: never elected and never counted in a quorum", parse: Parse.boolean)
    public static let bookmarkTimeout = Setting<Milliseconds>(
        "ha.read_timeout", default: "20", allowed: "a duration; a bare number is seconds",
        "Longest time a read waits for its bookmark to become readable here", parse: Parse.duration)

    public static let agentCheckPort = OptionalSetting<Int>(
        "ha.agent_check_port", allowed: "0 (chosen by the kernel) to 65535",
        "Port for HAProxy's agent-check, at the address of the HTTP server; absent: none",
        parse: Parse.integer(0...65535))

    public static let backupEnabled = Setting<Bool>(
        "online_backup_enabled", default: "true", allowed: "true or false",
        "Whether backups and store copies are served; required true in HA mode", parse: Parse.boolean)
    public static let backupAddress = OptionalSetting<String>(
        "online_backup_address", allowed: "an address of this machine that the other members reach",
        "Address of the backup service; absent: the host of ha.server, or without a cluster the address of the HTTP server",
        parse: Parse.text)
    public static let backupPort = Setting<Int>(
        "online_backup_port", default: "6362", allowed: "0 (chosen by the kernel) to 65535",
        "Port of the backup service", parse: Parse.integer(0...65535))

    public static let copyRate = Setting<UInt64>(
        "ha.store_copy_rate", default: "64M", allowed: "bytes a second, 1M or more, or with k, M, G; 0 is no limit",
        "Throughput limit of all store copies and backups from this member, in bytes per second",
        parse: { text in Parse.byteCount(text).flatMap { $0 == 0 || $0 >= 1 << 20 ? $0 : nil } })
}
