internal import FileSystem
internal import GraphModel

/// Finds out whether a store was shut down cleanly, and replays the logs of Neo4j 1 where it was not.
struct Recovery {
    var firstGraphProperty: UInt64?
    /// nil for a clean store.
    var transactionCount: Int?
    var indexChanges = IndexChanges()

    private static let logPrefix = "neostore.transaction.db."

    /// Throws `.formatVersion` for a store that only its own Neo4j can recover.
    mutating func run(_ place: StorePlace, _ records: Records) throws(GraphError) {
        let sign: String?
        switch records.format.release {
        case .v1: return try replayLogs(place, records)
        case .v2, .v21, .v22:
            let hasLog = try LogicalLog.activeName("nioneo_logical.log", place) != nil
            sign = records.haveAllTrailers && !hasLog ? nil : "its files were not closed"
        case .v23, .v31: sign = try Self.signOfCrashUpToVersion3(place)
        case .v4, .v5: sign = try Self.signOfCrash(place, isLittleEndian: records.format.release == .v5)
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
    private static func signOfCrash(_ place: StorePlace, isLittleEndian: Bool) throws(GraphError) -> String? {
        let beside =
            "../../transactions/" + (absolutePath(place.directory).split(separator: "/").last { $0 != "." } ?? "")
        let directory = place.has(beside) ? beside : "."
        guard let number = try place.newest(logPrefix, in: directory) else {
            return "its log is neither there nor in \(beside)"
        }
        let log = try place.open("\(directory)/\(logPrefix)\(number)")
        let end = try endOfData(log)
        /// The position in the newest log that a checkpoint at an offset names.
        func position(_ file: any File, at offset: UInt64, type: UInt64) throws(GraphError) -> UInt64? {
            let entry = Record(bytes: try file.bytes(at: offset, count: 18)[...])
            func field(_ offset: Int) -> UInt64 { isLittleEndian ? entry.u64(offset).byteSwapped : entry.u64(offset) }
            return entry.bytes.count == 18 && entry[1] == type && field(2) == number ? field(10) : nil
        }
        var isClean = false
        if let newest = try place.newest("checkpoint.", in: directory) {
            let file = try place.open("\(directory)/checkpoint.\(newest)")
            let (header, length): (UInt64, UInt64) = isLittleEndian ? (128, 232) : (64, 192)
            let used = try endOfData(file)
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

    /// The offset behind the last byte that is not zero.
    private static func endOfData(_ file: any File) throws(GraphError) -> UInt64 {
        var end = try reading(file.byteCount())
        while end > 0 {
            let start = end - min(end, 1 << 20)
            let bytes = try file.bytes(at: start, count: Int(end - start))
            if let last = bytes.lastIndex(where: { $0 != 0 }) { return start + UInt64(last) + 1 }
            end = start
        }
        return 0
    }
}
