internal import FileSystem
internal import GraphModel
internal import QueryEngine
internal import Storage

extension Settings {
    static let memoryBudget = Setting<UInt64>(
        "martlet.memory.budget", default: "0",
        allowed: "bytes, or with k, M, G, at least 16M; 0 is half of what machine, cgroup and rlimit allow",
        "Memory that requests, queries, transactions, results, caches, unmerged changes and old snapshots share",
        parse: { Parse.byteCount($0).flatMap { $0 == 0 || $0 >= 16 << 20 ? $0 : nil } })
    static let memoryOverflow: OptionalSetting<UInt64> = OptionalSetting<UInt64>(
        "martlet.memory.overflow", allowed: "bytes, or with k, M, G, at least 16M; 0 is no file",
        "Disk space that stands in for memory close to the limit; absent: 1G, and at most a quarter of what the store's disk has spare",
        parse: { Parse.byteCount($0).flatMap { $0 == 0 || (16 << 20...1 << 44).contains($0) ? $0 : nil } })
    static let spillDirectory = OptionalSetting<String>(
        "martlet.spill.directory", allowed: "a path",
        "Directory for the rows of sorts and groupings that do not fit in memory; absent: that of the store",
        parse: Parse.text)
    static let spillLimit = Setting<UInt64>(
        "martlet.spill.limit", default: "32G", allowed: "bytes, or with k, M, G; 0 refuses such queries",
        "Disk space that the spilled rows of all queries may take", parse: Parse.byteCount)
    static let boltConnectionLimit = Setting<Int>(
        "martlet.bolt.max_connections", default: "0", allowed: "a number; 0 leaves it to martlet.max_connections",
        "Bolt connections that may be open; further ones are closed at once", parse: Parse.integer(0...Int.max))
    static let connectionLimit = Setting<Int>(
        "martlet.max_connections", default: "20000", allowed: "a number; 0 is no limit",
        "Connections that may be open at each port for clients; further ones are closed at once",
        parse: Parse.integer(0...Int.max))
    static let queueTimeout = Setting<Milliseconds>(
        "martlet.query.queue_timeout", default: "60s", allowed: "a duration; 0 is no limit",
        "Longest wait of a request for a query thread, or for a place among the 64 long queries", parse: Parse.duration)
    static let checkpointInterval = Setting<Milliseconds>(
        "martlet.checkpoint.interval", default: "15m",
        allowed: "a duration; 0 also turns off checkpoints for an idle server and for slowed readers",
        "Longest time between a change and its checkpoint", parse: Parse.duration)
    static let scrubInterval = Setting<Milliseconds>(
        "martlet.scrub.interval", default: "1d", allowed: "a duration; 0 is never",
        "Pause between two passes that compare the store files with their checksums, at 16 MB/s", parse: Parse.duration)
    static let diskReserve: OptionalSetting<UInt64> = OptionalSetting<UInt64>(
        "martlet.disk.reserve", allowed: "bytes, or with k, M, G; 0 refuses no write",
        "Disk space that is kept for checkpoints and deletions; absent: an eighth of the disk, and at most 256M",
        parse: { Parse.byteCount($0).flatMap { $0 <= 1 << 50 ? $0 : nil } })
    static let transactionLogDirectory = OptionalSetting<String>(
        "martlet.transaction_log.directory", allowed: "the path of a directory that exists",
        "Where new files of the transaction log go, for a disk of their own; absent: into the store", parse: Parse.text)
}

extension Configuration {
    var hasDefaultMemoryBudget: Bool { value(Settings.memoryBudget) == 0 }

    var memoryBudget: Int {
        if hasDefaultMemoryBudget { return MemoryBudget.defaultLimit(under: MemoryLimits.current) }
        return Int(clamping: value(Settings.memoryBudget))
    }

    /// nil when spilling is turned off.
    func openSpillDirectory() throws(GraphError) -> SpillDirectory? {
        guard value(Settings.spillLimit) > 0 else { return nil }
        let directory = path(Settings.spillDirectory)
        do throws(FileError) { if let directory { try POSIXFileSystem().createDirectory(directory) } } catch {
            throw GraphError(.configuration, "\(Settings.spillDirectory.name): \(error)")
        }
        return SpillDirectory(
            directory ?? path(Settings.location), byteCountMaximum: Int(clamping: value(Settings.spillLimit)))
    }

    func storeFileSystem() throws(GraphError) -> any FileSystem {
        guard let directory = path(Settings.transactionLogDirectory) else { return POSIXFileSystem() }
        do throws(FileError) { return try SeparateLogFileSystem(logDirectory: directory) } catch {
            throw GraphError(
                .configuration, "\(Settings.transactionLogDirectory.name): \(error). Mount its disk, or create it")
        }
    }
}
