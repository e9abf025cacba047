package import GraphModel
internal import FileSystem

extension TransactionLog {
    /// The first transaction whose entry the log still has.
    package var firstAvailable: TransactionID { state.withLock { $0.files[0].firstTransactionID } }

    /// The position before the first entry.
    var start: LogPosition { state.withLock { $0.files[0].before } }

    /// The position before the oldest file that has entries after a transaction.
    func start(ofFileAfter transactionID: TransactionID) -> LogPosition {
        state.withLock { ($0.files.last { $0.before.transactionID <= transactionID } ?? $0.files[0]).before }
    }

    /// The position of a transaction. nil when its entry has been pruned or does not exist yet.
    package func position(of transactionID: TransactionID) throws(GraphError) -> LogPosition? {
        enum Place {
            case known(LogPosition?)
            case file(LogFile)
        }
        let place = state.withLock { state -> Place in
            if transactionID == state.last.transactionID { return .known(state.last) }
            if let first = state.tail.first, transactionID >= first.position.transactionID {
                guard transactionID <= state.last.transactionID else { return .known(nil) }
                let index = Int(transactionID.rawValue - first.position.transactionID.rawValue)
                return .known(state.tail[index]?.position)
            }
            guard
                let file = state.files.last(where: { $0.before.transactionID <= transactionID }),
                transactionID <= state.durable.transactionID
            else { return .known(nil) }
            return .file(file)
        }
        switch place {
        case .known(let position): return position
        case .file(let file): return try Self.position(in: try withOffsets(file), of: transactionID)
        }
    }

    /// The entries after a transaction: about `maximumByteCount` bytes of them, but at least one if there is one. nil
    /// when the log no longer reaches back that far. Reading files does not delay appends.
    package func records(after transactionID: TransactionID, maximumByteCount: Int) throws(GraphError) -> [LogRecord]? {
        enum Place {
            case known([LogRecord]?)
            case file(LogFile)
        }
        let wanted = transactionID.next
        let place = state.withLock { state -> Place in
            guard wanted >= state.files[0].firstTransactionID else { return .known(nil) }
            if let first = state.tail.first, wanted >= first.position.transactionID {
                var records: [LogRecord] = []
                var byteCount = 0
                var index = Int(wanted.rawValue - first.position.transactionID.rawValue)
                while records.isEmpty || byteCount < maximumByteCount, let record = state.tail[index] {
                    records.append(record)
                    byteCount += record.bytes.count
                    index += 1
                }
                return .known(records)
            }
            guard wanted <= state.durable.transactionID else { return .known([]) }
            guard let file = state.files.last(where: { $0.before.transactionID < wanted }) else { return .known(nil) }
            return .file(file)
        }
        switch place {
        case .known(let records): return records
        case .file(let file): return try Self.records(in: try withOffsets(file), from: wanted, maximumByteCount)
        }
    }

    private static func records(
        in file: LogFile, from wanted: TransactionID, _ maximumByteCount: Int
    ) throws(GraphError) -> [LogRecord] {
        var records: [LogRecord] = []
        var byteCount = 0
        let offsets = file.offsets ?? []
        var index = Int(wanted.rawValue - file.firstTransactionID.rawValue)
        while index < offsets.count, records.isEmpty || byteCount < maximumByteCount {
            let end = index + 1 < offsets.count ? offsets[index + 1] : file.endOffset
            records.append(try readRecord(file, from: offsets[index], to: end))
            byteCount += Int(end - offsets[index])
            index += 1
        }
        return records
    }

    /// The file with the offsets of its entries. For an old file they are worked out when they are first needed, and
    /// then kept. The file that is being written always has them.
    private func withOffsets(_ file: LogFile) throws(GraphError) -> LogFile {
        if file.offsets != nil { return file }
        var scanned = file
        try Self.loadOffsets(&scanned)
        state.withLock { [scanned] state in
            if let index = state.files.firstIndex(where: { $0.path == scanned.path }),
                state.files[index].offsets == nil,
                state.files[index].endOffset == file.endOffset
            {
                state.files[index] = scanned
            }
        }
        return scanned
    }

    /// Works out the offsets of a file's entries by scanning it. Does nothing when they are known.
    static func loadOffsets(_ file: inout LogFile) throws(GraphError) {
        guard file.offsets == nil else { return }
        let allocated = file.allocatedByteCount
        let (_, damage) = try file.scan { _, _ throws(GraphError) in }
        file.allocatedByteCount = allocated
        if let damage {
            throw GraphError(.corrupt, "\(file.path): damaged at offset \(damage.offset): \(damage.detail)")
        }
    }

    static func position(in file: LogFile, of transactionID: TransactionID) throws(GraphError) -> LogPosition? {
        if transactionID == file.before.transactionID { return file.before }
        guard let offsets = file.offsets, transactionID > file.before.transactionID else { return nil }
        let index = Int(transactionID.rawValue - file.firstTransactionID.rawValue)
        guard index < offsets.count else { return nil }
        let end = index + 1 < offsets.count ? offsets[index + 1] : file.endOffset
        if let known = file.largeEntries[transactionID] { return known }
        return try readRecord(file, from: offsets[index], to: end).position
    }

    private static func readRecord(_ file: LogFile, from start: UInt64, to end: UInt64) throws(GraphError) -> LogRecord
    {
        do {
            var bytes = [UInt8](repeating: 0, count: Int(end - start))
            let count = try file.file.read(at: start, into: &bytes)
            bytes.removeLast(bytes.count - count)
            return try LogRecord(verifying: bytes)
        } catch let error as FileError {
            throw GraphError(error)
        } catch {
            throw GraphError(.corrupt, "\(file.path): damaged at offset \(start): \(error)")
        }
    }
}
