internal import FileSystem
internal import GraphModel

/// Finds out whether a store was shut down cleanly, and replays the logs of Neo4j 1 where it was not.
struct Recovery {
    var firstGraphProperty: UInt64?
    /// nil for a clean store.
    var transactionCount: Int?
    var indexChanges = IndexChanges()

    private static let logPrefix = LogDirectory.logPrefix

    /// Where the log of Neo4j 5 or later has to be replayed from; nil for a clean store, and for an earlier one.
    ///
    /// - Throws: `.formatVersion` for a store that only its own Neo4j can recover or read while it runs.
    static func startOfReplay(_ place: StorePlace, _ format: StoreFormat, isRunning: Bool) throws(GraphError)
        -> Checkpoint?
    {
        guard format.release == .v5 else {
            guard isRunning else { return nil }
            throw GraphError(
                .formatVersion,
                "--while-running: \(place.directory) is older than Neo4j 5: stop it, or import with --from-bolt")
        }
        let logs = LogDirectory(of: place)
        if let checkpoint = try logs.lastCheckpoint(), let end = try logs.end() {
            let isClean = checkpoint.position.fileNumber == end.fileNumber && checkpoint.position >= end
            return isClean && !isRunning ? nil : checkpoint
        }
        let sign = try signOfCrash(logs, of: place, isLittleEndian: true)
        guard sign != nil || isRunning else { return nil }
        throw refusal(place, sign ?? "its checkpoints are not understood")
    }

    /// Throws `.formatVersion` for a store that only its own Neo4j can recover.
    mutating func run(_ place: StorePlace, _ records: Records) throws(GraphError) {
        let sign: String?
        switch records.format.release {
        case .v1: return try replayLogs(place, records)
        case .v2, .v21, .v22:
            let hasLog = try LogicalLog.activeName("nioneo_logical.log", place) != nil
            sign = records.haveAllTrailers && !hasLog ? nil : "its files were not closed"
        case .v23, .v31: sign = try Self.signOfCrashUpToVersion3(place)
        case .v4: sign = try Self.signOfCrash(LogDirectory(of: place), of: place, isLittleEndian: false)
        // See `startOfReplay`.
        case .v5: sign = nil
        }
        if let sign { throw Self.refusal(place, sign) }
    }

    static func refusal(_ place: StorePlace, _ sign: String) -> GraphError {
        GraphError(
            .formatVersion,
            "\(place.directory) may lack committed transactions, because \(sign): start it once with its own Neo4j and stop it, or import a dump"
        )
    }

    private static func signOfCrashUpToVersion3(_ place: StorePlace) throws(GraphError) -> String? {
        let idFiles = try place.list().filter { $0.hasSuffix(".id") }
        for name in idFiles where try place.open(name).bytes(at: 0, count: 1) == [1] { return "\(name) was not closed" }
        guard let number = try place.newest(logPrefix) else {
            return idFiles.isEmpty ? "it has neither .id files nor a log" : nil
        }
        let log = try place.open(logPrefix + "\(number)")
        let byteCount = try reading(log.byteCount())
        let endsInCheckpoint = try log.bytes(at: max(byteCount, 18) - 17, count: 1) == [7] && byteCount >= 18
        return endsInCheckpoint ? nil : "its log does not end in a checkpoint"
    }

    /// From 4.0 on the last checkpoint must point to the end of the newest log.
    private static func signOfCrash(_ logs: LogDirectory, of store: StorePlace, isLittleEndian: Bool)
        throws(GraphError) -> String?
    {
        guard let number = try logs.newestLogNumber() else {
            throw GraphError(
                .formatVersion,
                "\(store.directory) may lack committed transactions, because its log is missing: copy data/transactions/\(store.databaseName) as well, or import a dump"
            )
        }
        let log = try logs.place.open(logs.logName(number))
        let end = try log.endOfData()
        /// The position in the newest log that a checkpoint at an offset names.
        func position(_ file: any File, at offset: UInt64, type: UInt64) throws(GraphError) -> UInt64? {
            let entry = Record(bytes: try file.bytes(at: offset, count: 18)[...])
            func field(_ offset: Int) -> UInt64 { isLittleEndian ? entry.u64(offset).byteSwapped : entry.u64(offset) }
            return entry.bytes.count == 18 && entry[1] == type && field(2) == number ? field(10) : nil
        }
        var isClean = false
        if let newest = try logs.place.newest(LogDirectory.checkpointPrefix) {
            let file = try logs.place.open(LogDirectory.checkpointPrefix + "\(newest)")
            let (header, length): (UInt64, UInt64) = isLittleEndian ? (128, 232) : (64, 192)
            let used = try file.endOfData()
            let last = header + (max(used, header + 1) - header - 1) / length * length
            isClean = try position(file, at: last, type: isLittleEndian ? 9 : 8).map { $0 >= end } ?? false
        } else {
            // The entry has 22 bytes and names its own place. Its last bytes may be zeros.
            for offset in end - min(end, 22)..<end where try position(log, at: offset, type: 7) == offset {
                isClean = true
            }
        }
        return isClean ? nil : "its log continues after the last checkpoint"
    }
}
