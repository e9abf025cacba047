/// Keys of the Neo4j 1.8 manual that Martlet knows under another name, or has no use for.
enum ManualKeys {
    /// What a key means in Martlet's own; nil for all other keys. Ignored, some of them would leave something open that was to
    /// be closed.
    private static func sameMeaning(_ key: String, _ text: String) -> [(key: String, text: String)]? {
        switch key {
        case "enable_online_backup":
            // `port=9999` switches backups on as well.
            guard text.hasPrefix("port=") else { return [(Settings.backupEnabled.name, text)] }
            let port = String(text.dropFirst("port=".count).trimmingSpaces)
            return [(Settings.backupEnabled.name, "true"), (Settings.backupPort.name, port)]
        case "backup_slave":
            return text == "false" ? [] : [(Settings.slaveOnly.name, text)]
        case "clientPort": return [(Settings.coordinatorClientPort.name, text)]
        case "logging.threshold_for_rotation": return [(Settings.logByteCount.name, text)]
        case "store_dir": return [(Settings.location.name, text)]
        case "ha.lock_read_timeout": return [(Settings.lockTimeout.name, text)]
        case "ha.zk_session_timeout":
            // The manual's number without a unit is milliseconds here.
            return [(Settings.syncTimeout.name, Int(text) == nil ? text : text + "ms")]
        default: return nil
        }
    }

    /// What a key of the manual means; nil for all other keys.
    static func meaning(_ key: String, _ text: String) -> KeyMeaning? {
        if let settings = sameMeaning(key, text) { return .settings(settings) }
        if let path = fixedPaths[key], !text.hasSuffix(path), !text.hasSuffix(path + "/") {
            return .ignored("the path is always \(path)/")
        }
        switch key {
        case "logical_log", "server.directories.transaction.logs.root":
            return .ignored("\(Settings.transactionLogDirectory.name) puts the log on a disk of its own")
        case "neo_store":
            return .ignored(
                "\(Settings.location.name) names the store, and \(Settings.transactionLogDirectory.name) a disk of its own for the log"
            )
        default: return nil
        }
    }

    /// Whether a key sizes or names something that Martlet does not have, so that nothing is lost without it.
    static func isWithoutMeaning(_ key: String) -> Bool {
        withoutMeaning.contains(key) || withoutMeaningByPrefix.contains { key.hasPrefix($0) }
            || key.hasPrefix("neostore.") && key.hasSuffix(".mapped_memory")
    }

    private static let fixedPaths = [
        "org.neo4j.server.webadmin.data.uri": "/db/data", "org.neo4j.server.webadmin.management.uri": "/db/manage",
    ]

    private static let withoutMeaningByPrefix = ["neo4j.ext.udc.", "wrapper.", "java.util.logging.", "gcr_cache_"]
    private static let withoutMeaning: Set<String> = [
        // Caches and blocks: records lie in mapped files, and the kernel decides what stays in memory.
        "array_block_size", "string_block_size", "cache_type", "node_cache_size", "relationship_cache_size",
        "node_cache_array_fraction", "relationship_cache_array_fraction", "use_memory_mapped_buffers",
        "relationship_grab_size", "lucene_searcher_cache_size", "lucene_writer_cache_size",
        // The Java machine, and the libraries of its day.
        "gc_monitor_threshold", "gc_monitor_wait_time", "load_kernel_extensions", "jmx.port", "forced_kernel_id",
        "tx_manager_impl", "grab_file_lock", "rebuild_idgenerators_fast",
        // Several connections to the master, and to ZooKeeper.
        "ha.max_concurrent_channels_per_slave", "ha.com_chunk_size", "ha.coordinator_fetch_info_timeout",
        // Every store of an earlier release opens as it is.
        "allow_store_upgrade",
        // Paths of the old web page.
        "org.neo4j.server.webadmin.data.uri", "org.neo4j.server.webadmin.management.uri",
        // The shell has no port of its own: it speaks Bolt.
        "enable_remote_shell", "remote_shell_enabled", "remote_shell_port", "remote_shell_name",
        // Its settings stand beside the others now: martlet.http.log.
        "org.neo4j.server.http.log.config",
        // ZooKeeper's, in coord.cfg.
        "tickTime", "initLimit", "syncLimit", "maxClientCnxns", "dataLogDir",
    ]
}
