internal import GraphModel

/// Keys of Neo4j 5 that Martlet knows under another name, or has no use for. Those whose effect depends on other keys
/// are in ``Neo4jRestrictions``.
enum Neo4j5Keys {
    static let defaultListenAddress = "server.default_listen_address"
    static let httpListenAddress = "server.http.listen_address"
    static let httpsListenAddress = "server.https.listen_address"
    static let backupListenAddress = "server.backup.listen_address"
    static let dataDirectory = "server.directories.data"

    /// A setting of Martlet that stands for a key, and how the value gets there.
    private struct Counterpart {
        let setting: SettingKey
        let convert: @Sendable (String) -> String?
        /// Whether the key limits or closes something. Then a value that cannot be taken ends the start.
        var isProtection = false
        /// Whether 0 means something that the setting cannot say, such as no limit.
        var lacksZero = false
    }

    private static let counterparts: [String: Counterpart] = [
        "db.transaction.timeout": .init(
            setting: Settings.queryTimeout.key, convert: Neo4jValue.duration, isProtection: true),
        "db.lock.acquisition.timeout": .init(
            setting: Settings.lockTimeout.key, convert: Neo4jValue.duration, isProtection: true, lacksZero: true),
        "server.http.transaction_idle_timeout": .init(
            setting: Settings.transactionTimeout.key, convert: Neo4jValue.duration, isProtection: true, lacksZero: true),
        "db.transaction.bookmark_ready_timeout": .init(
            setting: Settings.bookmarkTimeout.key, convert: Neo4jValue.duration, lacksZero: true),
        "db.checkpoint.interval.time": .init(
            setting: Settings.checkpointInterval.key, convert: Neo4jValue.duration, lacksZero: true),
        "db.logs.query.threshold": .init(
            setting: Settings.slowQueryThreshold.key, convert: Neo4jValue.duration, lacksZero: true),
        "db.memory.transaction.max": .init(
            setting: Settings.queryMemory.key, convert: Neo4jValue.byteCount, isProtection: true),
        "db.memory.transaction.total.max": .init(
            setting: Settings.memoryBudget.key, convert: Neo4jValue.byteCount, isProtection: true, lacksZero: true),
        "dbms.memory.transaction.total.max": .init(
            setting: Settings.memoryBudget.key, convert: Neo4jValue.byteCount, isProtection: true, lacksZero: true),
        "db.tx_log.rotation.size": .init(
            setting: Settings.logRotation.key, convert: Neo4jValue.byteCount, lacksZero: true),
        "db.tx_log.rotation.retention_policy": .init(setting: Settings.logRetention.key, convert: Neo4jValue.retention),
        "db.logs.query.parameter_logging_enabled": .init(
            setting: Settings.slowQueryParameters.key, convert: Parse.text),
        "dbms.logs.http.enabled": .init(setting: Settings.requestLogEnabled.key, convert: Parse.text),
        "server.directories.logs": .init(setting: Settings.requestLogFile.key, convert: { $0 + "/http.log" }),
        "server.databases.default_to_read_only": .init(
            setting: Settings.readOnly.key, convert: Parse.text, isProtection: true),
        "server.https.enabled": .init(setting: Settings.secureEnabled.key, convert: Parse.text, isProtection: true),
        "server.backup.enabled": .init(setting: Settings.backupEnabled.key, convert: Parse.text, isProtection: true),
        defaultListenAddress: .init(
            setting: Settings.webAddress.key, convert: { Neo4jValue.address($0).host }, isProtection: true),
    ]

    /// Names of Neo4j 3 and 4, which Neo4j 5 still obeys.
    private static let earlierNames = [
        "dbms.default_listen_address": defaultListenAddress,
        "dbms.connectors.default_listen_address": defaultListenAddress,
        "dbms.default_database": Settings.databaseName.name, "dbms.active_database": Settings.databaseName.name,
        "dbms.read_only": "server.databases.default_to_read_only",
        "dbms.transaction.timeout": "db.transaction.timeout",
        "dbms.transaction.bookmark_ready_timeout": "db.transaction.bookmark_ready_timeout",
        "dbms.lock.acquisition.timeout": "db.lock.acquisition.timeout",
        "dbms.rest.transaction.idle_timeout": "server.http.transaction_idle_timeout",
        "dbms.memory.transaction.max_size": "db.memory.transaction.max",
        "dbms.memory.transaction.database_max_size": "db.memory.transaction.total.max",
        "dbms.memory.transaction.global_max_size": "dbms.memory.transaction.total.max",
        "dbms.security.procedures.whitelist": "dbms.security.procedures.allowlist",
        "dbms.security.auth_provider": "dbms.security.authentication_providers",
        "dbms.http_enabled_modules": "server.http_enabled_modules",
    ]
    private static let earlierPrefixes = [
        "dbms.connector.": "server.", "dbms.directories.": "server.directories.", "dbms.backup.": "server.backup.",
        "dbms.databases.": "server.databases.", "dbms.tx_log.": "db.tx_log.", "dbms.checkpoint.": "db.checkpoint.",
        "dbms.logs.query.": "db.logs.query.",
    ]

    /// The name that a key has in Neo4j 5; any other key stays as it is.
    static func currentName(of key: String) -> String {
        if let name = earlierNames[key] { return name }
        guard let (earlier, current) = earlierPrefixes.first(where: { key.hasPrefix($0.key) }) else { return key }
        return current + key.dropFirst(earlier.count)
    }

    /// nil for a key that is not Neo4j's, and for a setting of Martlet whose value needs no conversion.
    static func meaning(_ key: String, _ text: String) -> KeyMeaning? {
        switch key {
        case httpListenAddress: return listening(at: text, host: Settings.webAddress.key, port: Settings.webPort.key)
        case httpsListenAddress: return listening(at: text, host: nil, port: Settings.securePort.key)
        case backupListenAddress:
            return listening(at: text, host: Settings.backupAddress.key, port: Settings.backupPort.key)
        case Settings.webAdvertisedAddress.name where text.hasPrefix(":"):
            return .ignored("it names no host; clients are told the address that they have used")
        default: return counterparts[key].map { meaning(of: text, for: $0) }
        }
    }

    /// A value of a setting whose name Martlet shares with Neo4j, in Martlet's form.
    static func converted(_ text: String, for setting: SettingKey) -> String {
        switch setting.name {
        case Settings.boltListenAddress.name, Settings.boltAdvertisedAddress.name:
            Neo4jValue.address(text, usualPort: 7687)
        case Settings.webAdvertisedAddress.name: Neo4jValue.address(text, usualPort: Settings.webPort.defaultValue)
        case Settings.loginLockTime.name: Neo4jValue.duration(text) ?? text
        default: text
        }
    }

    private static func meaning(of text: String, for counterpart: Counterpart) -> KeyMeaning {
        let setting = counterpart.setting
        guard !text.isEmpty else { return .ignored("it has no value") }
        let value = counterpart.convert(text)
        if counterpart.lacksZero, let value, Parse.duration(value) == 0 || Parse.byteCount(value) == 0 {
            return .ignored("0 has no counterpart, so \(setting.name) stays as it is")
        }
        if let value, setting.accepts(value) { return .settings([(setting.name, value)]) }
        let reason = "it stands for \(setting.name), which allows \(setting.allowed)"
        return counterpart.isProtection ? .refused(reason) : .ignored(reason)
    }

    private static func listening(at text: String, host: SettingKey?, port: SettingKey) -> KeyMeaning {
        let address = Neo4jValue.address(text)
        var settings: [(key: String, text: String)] = []
        if let host, !address.host.isEmpty { settings.append((host.name, address.host)) }
        if !address.port.isEmpty { settings.append((port.name, address.port)) }
        return .settings(settings)
    }

    /// Those of the Java machine, its page cache and its plugins.
    static func isWithoutMeaning(_ key: String) -> Bool {
        [
            "server.memory.", "dbms.memory.heap.", "dbms.memory.pagecache.", "server.jvm.", "dbms.jvm.",
            "dbms.security.procedures.unrestricted", "dbms.usage_report.", "server.directories.plugins",
            "server.logs.config",
            "server.logs.user.config", "server.logs.gc.", "server.config.strict_validation.", "dbms.kubernetes.",
            "server.bolt.connection_keep_alive", "internal.dbms.ssl.system.ignore_dot_files",
        ].contains(where: key.hasPrefix)
    }
}
