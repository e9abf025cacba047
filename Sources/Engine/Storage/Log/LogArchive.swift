package import FileSystem
package import GraphModel

/// Committed log entries without a store, in files of the log's own format. There may be gaps between two files.
///
/// One process appends. Others may read meanwhile, and take an unfinished last entry for the end.
package struct LogArchive {
    package let directory: String
    private let fileSystem: any FileSystem
    private var writing: (file: LogFile, last: LogPosition)?
    /// The length at which a new file begins.
    package var rotationByteCount: UInt64 = 16 << 20

    package init(_ directory: String, _ fileSystem: any FileSystem) {
        self.directory = directory
        self.fileSystem = fileSystem
    }

    /// Oldest first.
    private func names() throws(GraphError) -> [String] {
        guard fileSystem.exists(directory) else { return [] }
        return try translatingErrors(of: fileSystem.list(directory)).filter(LogFile.isLogName)
    }

    private func open(_ name: String, _ mode: OpenMode = .readOnly) throws(GraphError) -> LogFile? {
        if case .file(let file) = try LogFile.open(directory + "/" + name, fileSystem, mode: mode) { file } else { nil }
    }

    // MARK: Writing

    /// The position that the next entry must follow; nil before the archive is resumed or begun.
    package var last: LogPosition? { writing?.last }

    /// Goes on behind the last whole entry, if there is a file.
    package mutating func resume() throws(GraphError) {
        for name in try names().reversed() {
            guard var file = try open(name, .readWrite) else {
                try translatingErrors(of: fileSystem.remove(directory + "/" + name))
                continue
            }
            let last = try file.scan { _, _ in }.last
            try translatingErrors(of: file.file.truncate(to: file.endOffset))
            try translatingErrors(of: file.file.sync())
            return writing = (file, last)
        }
    }

    /// Begins a new file. The position must not be before ``last``.
    package mutating func begin(after position: LogPosition, of storeID: StoreID) throws(GraphError) {
        writing = (
            try translatingErrors(of: LogFile.create(in: directory, fileSystem, storeID: storeID, before: position)),
            position
        )
    }

    /// Appends entries that follow ``last``, and returns when they are on the disk.
    package mutating func append(_ records: [LogRecord]) throws(GraphError) {
        guard var file = writing?.file, let last = records.last?.position else { return }
        let bytes = records.flatMap(\.bytes)
        try translatingErrors(of: file.file.write(bytes, at: file.endOffset))
        try translatingErrors(of: file.file.sync())
        file.endOffset += UInt64(bytes.count)
        writing = (file, last)
        if file.endOffset >= rotationByteCount { try begin(after: last, of: file.storeID) }
    }

    /// Removes the files that have nothing after a transaction, and then the oldest ones beyond a size. The newest two stay.
    /// Returns the size of the rest.
    package func prune(upTo needless: TransactionID, byteCountMaximum: UInt64) throws(GraphError) -> UInt64 {
        let names = try names()
        let sizes = try names.map { name throws(GraphError) in
            try translatingErrors(of: fileSystem.open(directory + "/" + name, .readOnly).byteCount())
        }
        var byteCount = sizes.reduce(0, +)
        for index in names.indices.dropLast(2) {
            guard byteCount > byteCountMaximum || names[index + 1] <= LogFile.name(firstTransaction: needless.next)
            else { break }
            try translatingErrors(of: fileSystem.remove(directory + "/" + names[index]))
            byteCount -= sizes[index]
        }
        return byteCount
    }

    /// Removes the files that have nothing after a transaction. The newest stays.
    package func removeFiles(upTo needless: TransactionID) throws(GraphError) {
        let names = try names()
        for (name, following) in zip(names, names.dropFirst()) {
            guard following <= LogFile.name(firstTransaction: needless.next) else { break }
            try translatingErrors(of: fileSystem.remove(directory + "/" + name))
        }
    }

    // MARK: Reading

    /// Gives the entries after a position, file by file, up to a transaction or the end. Throws `.logPruned` for a gap before
    /// that, and `.corrupt` for damage.
    package func read(
        after start: LogPosition, upTo end: TransactionID?, _ take: ([LogRecord]) throws(GraphError) -> Void
    ) throws(GraphError) {
        var last = start
        for name in try names(after: start) where last.transactionID != end {
            let records = try entries(in: name, after: last, upTo: end)
            last = records.last?.position ?? last
            if !records.isEmpty { try take(records) }
        }
        if let end, last.transactionID != end {
            throw GraphError(.logPruned, "\(directory) leads only up to \(last.transactionID), not to \(end)")
        }
    }

    /// The entries after a position, as far as one file has them. Throws as ``read(after:upTo:_:)`` does.
    package func firstEntries(after start: LogPosition) throws(GraphError) -> [LogRecord] {
        guard let name = try names(after: start).first else { return [] }
        return try entries(in: name, after: start, upTo: nil)
    }

    /// From the file on that should have the entry after a position.
    private func names(after start: LogPosition) throws(GraphError) -> ArraySlice<String> {
        let names = try names()
        let first = names.lastIndex { $0 <= LogFile.name(firstTransaction: start.transactionID.next) } ?? 0
        return names[first...]
    }

    private func entries(in name: String, after start: LogPosition, upTo end: TransactionID?) throws(GraphError)
        -> [LogRecord]
    {
        guard var file = try open(name) else { return [] }
        var last = start
        let gap = GraphError(.logPruned, "\(file.path) does not go on from \(last.transactionID): entries are missing")
        guard file.before.transactionID <= last.transactionID else { throw gap }
        var records: [LogRecord] = []
        let (_, damage) = try file.scan { header, bytes throws(GraphError) in
            guard header.position.transactionID > last.transactionID, last.transactionID != end else { return }
            guard header.previousChecksum == last.checksum else { throw gap }
            records.append(LogRecord(position: header.position, previousChecksum: last.checksum, bytes: Array(bytes)))
            last = header.position
        }
        if let damage, last.transactionID != end, damage.isFlippedBit || damage.laterCommitPoint != nil {
            throw GraphError(.corrupt, "\(file.path): \(damage.expected) is damaged: \(damage.detail)")
        }
        return records
    }

    /// The last transaction before the first one that the master ordered after a time, in ms since 1970. Throws
    /// `.logPruned` unless the archive has both.
    package func transaction(at time: Int64) throws(GraphError) -> TransactionID {
        guard let found = try search(for: time) else {
            throw GraphError(
                .logPruned,
                "\(directory) has no entry up to \(timestampText(time)): name a later time, or one generation")
        }
        if found.isFollowed { return found.id }
        throw GraphError(
            .logPruned,
            "\(directory) does not tell what followed \(found.id) of \(timestampText(found.time)): name that transaction, or an earlier time"
        )
    }

    /// The archive's last transaction up to a time, and whether it has the next one too; nil when it has none so early.
    package func search(for time: Int64) throws(GraphError) -> (id: TransactionID, time: Int64, isFollowed: Bool)? {
        var following: TransactionID?
        let names = try names()
        // Halves the files first, because opening one may mean a download.
        var (low, high) = (0, names.count)
        while low < high {
            let middle = (low + high) / 2
            if let file = try open(names[middle]), try file.firstEntryMilliseconds() ?? .min > time {
                high = middle
            } else {
                low = middle + 1
            }
        }
        for name in names.prefix(low + 1).reversed() {
            guard var file = try open(name), let first = try file.firstEntryMilliseconds() else { continue }
            if first > time {
                following = file.firstTransactionID
                continue
            }
            var (found, foundTime, isPassed) = (file.before.transactionID, first, false)
            _ = try file.scan { header, _ in
                isPassed = isPassed || header.wallClockMilliseconds > time
                if !isPassed { (found, foundTime) = (header.position.transactionID, header.wallClockMilliseconds) }
            }
            return (found, foundTime, isPassed || following == found.next)
        }
        return nil
    }
}
