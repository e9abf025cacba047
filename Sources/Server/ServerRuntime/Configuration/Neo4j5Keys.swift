internal import GraphModel

/// Keys of Neo4j 5 that Martlet knows under another name, or has no use for.
enum Neo4j5Keys {
    private static let renamed = [
        "server.default_listen_address": Settings.webAddress.key, "server.https.enabled": Settings.secureEnabled.key,
        "db.transaction.timeout": Settings.queryTimeout.key, "db.lock.acquisition.timeout": Settings.lockTimeout.key,
        "db.transaction.bookmark_ready_timeout": Settings.bookmarkTimeout.key,
        "db.checkpoint.interval.time": Settings.checkpointInterval.key,
        "db.tx_log.rotation.size": Settings.logRotation.key,
        "db.tx_log.rotation.retention_policy": Settings.logRetention.key,
        "db.logs.query.threshold": Settings.slowQueryThreshold.key,
        "db.logs.query.parameter_logging_enabled": Settings.slowQueryParameters.key,
        "db.memory.transaction.max": Settings.queryMemory.key,
        "dbms.memory.transaction.total.max": Settings.memoryBudget.key,
        "dbms.logs.http.enabled": Settings.requestLogEnabled.key,
        "server.databases.default_to_read_only": Settings.readOnly.key,
        "dbms.databases.default_to_read_only": Settings.readOnly.key,
        "server.http.transaction_idle_timeout": Settings.transactionTimeout.key,
    ]

    /// nil also for a value that has no counterpart, such as 0 for no limit: earlier releases started with it.
    static func sameMeaning(_ key: String, _ text: String) -> [(key: String, text: String)]? {
        if key == "server.directories.logs" { return [(Settings.requestLogFile.name, text + "/http.log")] }
        let value = text.replacing(#/(\d[kKmMgG])i?B$/#) { $0.1 }
        guard let setting = renamed[key], setting.accepts(value), Parse.duration(value) != 0 else { return nil }
        return [(setting.name, value)]
    }

    /// Those of the Java machine, its page cache and its plugins.
    static func isWithoutMeaning(_ key: String) -> Bool {
        [
            "server.memory.", "dbms.memory.heap.", "dbms.memory.pagecache.", "server.jvm.",
            "dbms.security.procedures.unrestricted", "dbms.usage_report.",
        ].contains(where: key.hasPrefix)
    }
}
