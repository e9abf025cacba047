internal import FileSystem
internal import GraphModel

/// A copy of the record files of Neo4j 5 or later, brought up to date by their log. Neo4j may have crashed, or be running.
///
/// 1. The last checkpoint is read. The files have every transaction before it.
/// 2. The files are copied. A record that a later transaction has changed may have any of its states, or be torn.
/// 3. The end of the log is noted. Neo4j writes a transaction to the log before the files, so the copy has nothing beyond it.
/// 4. The records of all transactions between the two are written into the copy.
///
/// A command has a whole record. So step 4 overwrites each record that step 2 left in doubt, and in the end with its last state.
struct RecordCopy {
    private static let pieceByteCount: Int = 1 << 20
    /// A dynamic store begins with the length of its records.
    private static let headerByteCount: Int = 4
    private static let transactionsPerUpdate: Int = 4096
    /// Transactions that rolled back have used ids, too, and left nothing in the log. Without a bound, one command could make a
    /// file of terabytes.
    private static let gapMaximum: UInt64 = 1 << 26

    let place: StorePlace
    private(set) var replay: Neo4jStore.Replay

    /// - Parameters:
    ///   - checkpoint: the result of step 1.
    ///   - wanted: the other files stay without records.
    init(
        of original: StorePlace, _ format: StoreFormat, _ logs: LogDirectory, from checkpoint: Checkpoint,
        into directory: String, isRunning: Bool, only wanted: [StoreFile] = StoreFile.allCases,
        _ onProgress: Neo4jStore.OnProgress
    ) throws(GraphError) {
        // First, so that a log that cannot be read costs no copy.
        let log = try TransactionLog(logs, from: checkpoint, storeID: format.storeID)
        place = StorePlace(directory, takenFrom: original.directory)
        replay = Neo4jStore.Replay(wasRunning: isRunning)
        let files = try Self.copyFiles(wanted, of: original, into: directory, onProgress)
        let end = try logs.end() ?? checkpoint.position
        try apply(log, upTo: end, to: files, try Records(format, place), onProgress)
    }

    private static func copyFiles(
        _ wanted: [StoreFile], of original: StorePlace, into directory: String, _ onProgress: Neo4jStore.OnProgress
    ) throws(GraphError) -> [StoreFile: any File] {
        let fileSystem = POSIXFileSystem()
        try reading(fileSystem.createDirectory(directory))
        var totalByteCount: UInt64 = 1
        for kind in wanted { totalByteCount += try original.byteCount(of: kind.rawValue) }
        var copiedByteCount: UInt64 = 0
        var copies: [StoreFile: any File] = [:]
        for kind in StoreFile.allCases {
            let source = try original.open(kind.rawValue)
            let copy = try reading(fileSystem.open(directory + "/" + kind.rawValue, .createEmpty))
            guard wanted.contains(kind) else {
                let header = try source.bytes(at: 0, count: headerByteCount)
                try reading(copy.write(header, at: 0))
                continue
            }
            // What is added from now on is in the log.
            let byteCount = try reading(source.byteCount())
            for offset in stride(from: 0, to: byteCount, by: pieceByteCount) {
                let piece = try source.bytes(at: offset, count: min(pieceByteCount, Int(byteCount - offset)))
                try reading(copy.write(piece, at: offset))
                copiedByteCount += UInt64(piece.count)
                onProgress("copying", min(1, Double(copiedByteCount) / Double(totalByteCount)))
            }
            copies[kind] = copy
        }
        return copies
    }

    /// - Parameter layout: tells where records lie.
    private mutating func apply(
        _ log: TransactionLog, upTo end: LogPosition, to files: [StoreFile: any File], _ layout: Records,
        _ onProgress: Neo4jStore.OnProgress
    ) throws(GraphError) {
        var whole: [UInt8] = []
        var recordCounts: [StoreFile: UInt64] = [:]
        func write(_ item: LoggedItem) throws(LogFault) {
            guard case .record(let kind, let id, let record) = item, let file = files[kind] else { return }
            guard let shape = layout[kind], record.count <= shape.recordByteCount else {
                throw .malformed("a command does not fit record \(id) of \(kind.rawValue)")
            }
            let recordCount = recordCounts[kind] ?? shape.count
            guard id < recordCount + Self.gapMaximum else {
                throw .unknown("record \(id) of \(kind.rawValue), far behind the last of \(recordCount)")
            }
            recordCounts[kind] = max(recordCount, id + 1)
            whole.removeAll(keepingCapacity: true)
            whole += record
            whole += repeatElement(0, count: shape.recordByteCount - record.count)
            do throws(GraphError) { try reading(file.write(whole, at: shape.offset(of: id))) } catch {
                throw .failed(error)
            }
        }
        let firstFileNumber = Double(log.position.fileNumber)
        while log.position < end, try log.readNext(write) {
            replay.transactionCount += 1
            guard replay.transactionCount % Self.transactionsPerUpdate == 0 else { continue }
            let doneFileCount = Double(log.position.fileNumber) - firstFileNumber
            onProgress("replaying the log", min(1, doneFileCount / (Double(end.fileNumber) - firstFileNumber + 1)))
        }
        replay.last = log.last.map { (transactionID: $0.transactionID, time: $0.time) }
        if replay.wasRunning { replay.end = LogMark(log.position, after: try log.commitBefore()) }
    }
}
