internal import FileSystem
internal import GraphModel

/// A place in the transaction log of Neo4j 4 or later.
struct LogPosition: Comparable {
    var fileNumber: UInt64
    var offset: UInt64

    static func < (left: Self, right: Self) -> Bool {
        (left.fileNumber, left.offset) < (right.fileNumber, right.offset)
    }
}

/// Neo4j's word that the record files have all transactions before a position.
struct Checkpoint {
    let position: LogPosition
    /// No transaction before the position has a higher number.
    let transactionID: UInt64
}

/// The directory with the transaction log and the checkpoints of one database of Neo4j 4 or later.
struct LogDirectory {
    static let logPrefix: String = "neostore.transaction.db."
    static let checkpointPrefix: String = "checkpoint."
    /// Of logs and of files of checkpoints, from Neo4j 5 on.
    static let headerByteCount: Int = 128

    /// In Neo4j 5, and in 2026.08. The checksum at the end of a record tells which.
    private static let checkpointByteCounts: [Int] = [232, 486]
    private static let checkpointEntryType: UInt64 = 9

    let place: StorePlace

    /// Neo4j keeps it in `data/transactions`. A backup has the same files in the store's own directory.
    init(of store: StorePlace) {
        let beside = StorePlace(store.directory + "/../../transactions/" + store.databaseName)
        place = beside.has(".") ? beside : store
    }

    func logName(_ number: UInt64) -> String { Self.logPrefix + "\(number)" }

    func newestLogNumber() throws(GraphError) -> UInt64? { try place.newest(Self.logPrefix) }

    /// The position behind the last byte of the log that is not zero; nil without a log.
    func end() throws(GraphError) -> LogPosition? {
        guard let number = try newestLogNumber() else { return nil }
        return LogPosition(fileNumber: number, offset: try place.open(logName(number)).endOfData())
    }

    /// nil if no checkpoint of Neo4j 5 or later is found.
    ///
    /// A record that is torn or damaged ends its file. An earlier checkpoint is as true as a later one.
    func lastCheckpoint() throws(GraphError) -> Checkpoint? {
        for number in try place.numbers(behind: Self.checkpointPrefix).sorted(by: >) {
            let file = try place.open(Self.checkpointPrefix + "\(number)")
            var last: Checkpoint?
            var offset = UInt64(Self.headerByteCount)
            while let record = try Self.checkpoint(in: file, at: offset) {
                let position = LogPosition(fileNumber: record.u64(2).byteSwapped, offset: record.u64(10).byteSwapped)
                last = Checkpoint(position: position, transactionID: record.u64(106).byteSwapped)
                offset += UInt64(record.bytes.count)
            }
            if let last { return last }
        }
        return nil
    }

    private static func checkpoint(in file: any File, at offset: UInt64) throws(GraphError) -> Record? {
        for byteCount in checkpointByteCounts {
            let record = Record(bytes: try file.bytes(at: offset, count: byteCount)[...])
            guard record.bytes.count == byteCount, record[1] == checkpointEntryType else { return nil }
            let checksum = UInt32(record.u32(byteCount - 4)).byteSwapped
            if CRC32C.checksum(Array(record.bytes.dropLast(4))) == checksum { return record }
        }
        return nil
    }
}

extension File {
    /// The offset behind the last byte that is not zero. Neo4j fills its logs with zeros in advance.
    func endOfData() throws(GraphError) -> UInt64 {
        let pieceByteCount = 1 << 20
        let zeros = [UInt8](repeating: 0, count: pieceByteCount)
        var end = try reading(byteCount())
        while end > 0 {
            let start = end - min(end, UInt64(pieceByteCount))
            let piece = try bytes(at: start, count: Int(end - start))
            if piece != zeros, let last = piece.lastIndex(where: { $0 != 0 }) { return start + UInt64(last) + 1 }
            end = start
        }
        return 0
    }
}
