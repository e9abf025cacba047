internal import FileSystem
internal import GraphModel

/// Reads the committed transactions from the log of Neo4j 5.26 or 2026.08, in their order. Neo4j may be writing it.
///
/// A transaction is a start entry, its commands, and a commit entry with its number and a checksum of all that. It lies in one file.
///
/// 1. Its entries are read up to the commit, and the checksum is compared.
/// 2. Only then are they read again, and their records handed out. So a reader gets a transaction whole or not at all.
/// 3. Where step 1 fails, the log ends, or it is damaged. It ends if only zeros lie behind what was read, and no commit entry is
///    among that: Neo4j was interrupted there, or is still writing. Anything else is an error, since commits may be lost.
/// 4. A file that has a successor is complete. Numbers of transactions have no gaps, also from one file to the next.
final class TransactionLog {
    /// The last entry of a transaction.
    struct Commit {
        let transactionID: UInt64
        /// Milliseconds since 1970.
        let time: Int64
        var checksum: UInt32 = 0
    }

    private enum EntryType: UInt8 {
        case start = 1
        case command = 3
        case commit = 5
    }

    /// The first byte of each entry.
    private enum EntryVersion: UInt8 {
        case release5_26 = 0x14
        case release2026_08 = 0x20

        /// The fields of a start entry before its length of further bytes.
        var startByteCount: Int { self == .release5_26 ? 28 : 32 }
    }

    private static let fileFormat: UInt64 = 9
    private static let storeIDOffset: Int = 24
    private static let commitByteCount: Int = 22
    private static let firstOffset: UInt64 = UInt64(LogDirectory.headerByteCount)

    private let directory: LogDirectory
    private let storeID: [UInt8]
    private let checkpointedID: UInt64
    private var fileNumber: UInt64
    private var cursor: LogCursor
    private var commands: CommandReader = CommandReader()
    /// The last transaction before the present file.
    private var idBeforeFile: UInt64
    /// nil before the first transaction.
    private(set) var last: Commit?

    /// Where the next transaction begins.
    var position: LogPosition { LogPosition(fileNumber: fileNumber, offset: cursor.offset) }

    /// - Parameter storeID: what the header of each file must have.
    init(_ directory: LogDirectory, from checkpoint: Checkpoint, storeID: [UInt8]) throws(GraphError) {
        let position = checkpoint.position
        checkpointedID = checkpoint.transactionID
        self.directory = directory
        self.storeID = storeID
        fileNumber = position.fileNumber
        let file = try Self.open(fileNumber, in: directory)
        guard let id = try Self.idBefore(file, number: fileNumber, storeID: storeID),
            (UInt64(LogDirectory.headerByteCount)...UInt64(Int64.max >> 1)).contains(position.offset)
        else { throw GraphError(.corrupt, "\(file.path) has no header, or no byte \(position.offset)") }
        idBeforeFile = id
        cursor = LogCursor(file, at: position.offset)
    }

    /// Goes on behind a transaction that was read before.
    ///
    /// - Throws: `.logPruned` if the log no longer has what follows it, and `.corrupt` if it has another transaction there.
    convenience init(_ directory: LogDirectory, behind mark: LogMark, storeID: [UInt8]) throws(GraphError) {
        var position = mark.position
        // Neo4j may have pruned the file that ended with this transaction.
        let isPruned = !directory.place.has(directory.logName(position.fileNumber))
        if isPruned { position = LogPosition(fileNumber: position.fileNumber + 1, offset: Self.firstOffset) }
        let pruned = GraphError(
            .logPruned,
            "Neo4j has pruned the log behind transaction \(mark.transactionID), \(directory.place.name(of: directory.logName(mark.position.fileNumber))) is missing: raise db.tx_log.rotation.retention_policy, and copy the graph anew with --begin-again"
        )
        guard directory.place.has(directory.logName(position.fileNumber)) else { throw pruned }
        try self.init(
            directory, from: Checkpoint(position: position, transactionID: mark.transactionID), storeID: storeID)
        let found = try? commitBefore()
        guard let found, found.transactionID == mark.transactionID, isPruned || found.checksum == mark.checksum else {
            if isPruned { throw pruned }
            throw GraphError(
                .corrupt,
                "\(cursor.file.path) no longer has transaction \(mark.transactionID) before byte \(position.offset). If Neo4j was restored or has lost commits, copy the graph anew with --begin-again"
            )
        }
        last = found
    }

    /// The transaction before the ``position``. At the beginning of a file only its number is known.
    func commitBefore() throws(GraphError) -> Commit {
        let end = cursor.offset
        if end == Self.firstOffset { return Commit(transactionID: idBeforeFile, time: 0) }
        defer { cursor.offset = end }
        cursor.offset = end - UInt64(Self.commitByteCount)
        do throws(LogFault) {
            guard try readEntryHeader().type == .commit else { throw .malformed("no commit precedes it") }
            return Commit(transactionID: try cursor.read(), time: try cursor.read(), checksum: try cursor.read())
        } catch { throw failure(error, from: end) }
    }

    /// Like ``readNext(_:)``, and quick enough to be asked again and again. It does not look for damage at the end of the newest
    /// file, which has up to 256 MiB of zeros.
    func poll(_ take: CommandReader.Take) throws(GraphError) -> Bool {
        let start = cursor.offset
        if let commit = try? check() { return try handOut(commit, from: start, take) }
        cursor.offset = start
        cursor.forgetWindow()
        if let commit = try? check() { return try handOut(commit, from: start, take) }
        cursor.offset = start
        let hasSuccessor = try directory.newestLogNumber().map { $0 > fileNumber } ?? false
        guard hasSuccessor else { return false }
        return try readNext(take)
    }

    /// Whether something that is no whole transaction begins at the ``position``.
    var hasRest: Bool { (try? cursor.file.bytes(at: cursor.offset, count: 1))?.first ?? 0 != 0 }

    /// Hands out the records of the next transaction. Returns false if there is none so far.
    ///
    /// - Throws: `.corrupt` for damage and for files that are gone, `.formatVersion` for what is not understood.
    func readNext(_ take: CommandReader.Take) throws(GraphError) -> Bool {
        while true {
            let start = cursor.offset
            if let commit = try? check() { return try handOut(commit, from: start, take) }
            // In this order, so that all that is judged below was written before it is read.
            let isComplete = try directory.newestLogNumber().map { $0 > fileNumber } ?? false
            let end = try cursor.file.endOfData()
            cursor.offset = start
            cursor.forgetWindow()
            if start < end {
                let commit: Commit
                do throws(LogFault) { commit = try check() } catch {
                    if isComplete { throw failure(error, from: start) }
                    try requireCut(error, from: start, to: end)
                    cursor.offset = start
                    return false
                }
                return try handOut(commit, from: start, take)
            }
            guard isComplete, try openNextFile() else { return false }
        }
    }

    // MARK: One transaction

    /// Step 1.
    private func check() throws(LogFault) -> Commit {
        let start = cursor.offset
        var commit = try readEntries { _ in }
        let end = cursor.offset
        cursor.offset = start
        let checksum = try cursor.checksum(upTo: end)
        guard try cursor.read(UInt32.self) == checksum else { throw .malformed("its checksum is wrong") }
        commit.checksum = checksum
        return commit
    }

    /// Step 2.
    private func handOut(_ commit: Commit, from start: UInt64, _ take: CommandReader.Take) throws(GraphError) -> Bool {
        let isFirstOfFile = start == LogDirectory.headerByteCount
        if let previous = isFirstOfFile ? idBeforeFile : last?.transactionID, commit.transactionID != previous &+ 1 {
            throw failure(.malformed("it has the number \(commit.transactionID), behind \(previous)"), from: start)
        }
        let end = cursor.offset
        cursor.offset = start
        do throws(LogFault) { _ = try readEntries(take) } catch { throw failure(error, from: start) }
        cursor.offset = end
        last = commit
        return true
    }

    /// Stops before the checksum.
    private func readEntries(_ take: CommandReader.Take) throws(LogFault) -> Commit {
        let first = try readEntryHeader()
        guard first.type == .start else { throw .malformed("it has no start") }
        cursor.skip(first.version.startByteCount)
        cursor.skip(try cursor.count())
        while true {
            switch try readEntryHeader().type {
            case .start: throw .malformed("it has no commit")
            case .command: try commands.read(&cursor, take)
            case .commit: return Commit(transactionID: try cursor.read(), time: try cursor.read())
            }
        }
    }

    private func readEntryHeader() throws(LogFault) -> (version: EntryVersion, type: EntryType) {
        let versionByte = try cursor.byte()
        guard let version = EntryVersion(rawValue: versionByte) else {
            throw versionByte == 0 ? .malformed("it has a gap") : .unknown("an entry of version \(versionByte)")
        }
        let typeByte = try cursor.byte()
        guard let type = EntryType(rawValue: typeByte) else { throw .unknown("an entry of type \(typeByte)") }
        return (version, type)
    }

    // MARK: The end of the log

    /// Step 3.
    ///
    /// - Parameter end: of the bytes that are not zero.
    private func requireCut(_ fault: LogFault, from start: UInt64, to end: UInt64) throws(GraphError) {
        let hasReachedEnd =
            switch fault {
            case .cut: true
            case .malformed, .unknown: cursor.offset > end
            case .failed: false
            }
        guard hasReachedEnd else { throw failure(fault, from: start) }
        // A damaged length leads to the end, too.
        if try hasCommitEntry(from: start, to: end) {
            throw failure(.malformed("it does not end at its commit"), from: start)
        }
    }

    /// Looks at every byte. Users' values may look like a commit entry, and then cause an error where none was due.
    private func hasCommitEntry(from start: UInt64, to end: UInt64) throws(GraphError) -> Bool {
        let pieceByteCount = 1 << 20
        // The years 2004 to 2248.
        let times: Range<UInt64> = 1 << 40..<1 << 43
        for offset in stride(from: start, to: end, by: pieceByteCount) {
            let byteCount = Int(min(end - offset, UInt64(pieceByteCount + Self.commitByteCount)))
            let piece = Record(bytes: try cursor.file.bytes(at: offset, count: byteCount)[...])
            for place in 0..<max(0, piece.bytes.count - Self.commitByteCount + 1) {
                guard piece[place + 1] == EntryType.commit.rawValue,
                    EntryVersion(rawValue: UInt8(piece[place])) != nil
                else { continue }
                // A file has fewer transactions than bytes.
                let isOfFile = piece.u64(place + 2).byteSwapped &- idBeforeFile <= end
                if isOfFile, times.contains(piece.u64(place + 10).byteSwapped) { return true }
            }
        }
        return false
    }

    private func failure(_ fault: LogFault, from start: UInt64) -> GraphError {
        let subject = "\(cursor.file.path): the transaction at byte \(start)"
        let remedy = "start the database once with its own Neo4j and stop it, or import a dump"
        switch fault {
        case .failed(let error): return error
        case .cut: return GraphError(.corrupt, "\(subject) is cut off, and commits may be lost: \(remedy)")
        case .malformed(let detail): return GraphError(.corrupt, "\(subject) is damaged, for \(detail): \(remedy)")
        case .unknown(let what): return Self.notUnderstood("\(subject) has \(what)")
        }
    }

    private static func notUnderstood(_ finding: String) -> GraphError {
        GraphError(
            .formatVersion,
            "\(finding), and only the logs of Neo4j Community 5.26 and 2026.08 are known: start the database once with its own Neo4j and stop it, or import a dump"
        )
    }

    // MARK: Files

    /// Step 4. Returns false while the header of the newest file is not written.
    private func openNextFile() throws(GraphError) -> Bool {
        let number = fileNumber + 1
        let isNewest = try directory.newestLogNumber() == number
        let file = try Self.open(number, in: directory)
        guard let id = try Self.idBefore(file, number: number, storeID: storeID) else {
            if isNewest { return false }
            throw GraphError(.corrupt, "\(file.path) has no header")
        }
        guard last.map({ $0.transactionID == id }) ?? (id <= checkpointedID) else {
            throw GraphError(.corrupt, "\(cursor.file.path) ends before transaction \(id): copy the whole file there")
        }
        fileNumber = number
        idBeforeFile = id
        cursor = LogCursor(file, at: UInt64(LogDirectory.headerByteCount))
        return true
    }

    private static func open(_ number: UInt64, in directory: LogDirectory) throws(GraphError) -> any File {
        let name = directory.logName(number)
        guard directory.place.has(name) else {
            throw GraphError(
                .corrupt,
                "\(directory.place.name(of: name)) is missing: copy it too. If Neo4j has pruned it, raise db.tx_log.rotation.retention_policy and begin again"
            )
        }
        return try directory.place.open(name)
    }

    /// Checks the header of a file, which is big-endian. Returns the last transaction before the file, or nil without a header.
    private static func idBefore(_ file: any File, number: UInt64, storeID: [UInt8]) throws(GraphError) -> UInt64? {
        let header = Record(bytes: try file.bytes(at: 0, count: LogDirectory.headerByteCount)[...])
        guard header.bytes.count == LogDirectory.headerByteCount, header.bytes.contains(where: { $0 != 0 }) else {
            return nil
        }
        guard header[0] == fileFormat else { throw notUnderstood("\(file.path) has the format \(header[0])") }
        guard header.u64(0)[0, 55] == number, header.bytes.dropFirst(storeIDOffset).starts(with: storeID) else {
            throw GraphError(.corrupt, "\(file.path) is not log \(number) of this store: copy the right one there")
        }
        return header.u64(8)
    }
}
