package import FileSystem
package import GraphModel
package import Storage

/// The entries that one database of a standby has received, and has not applied. They lie in log files beside its store.
///
/// It does not know what is applied, but is told the store's position. So a crash between the two loses and repeats nothing.
package struct DelayQueue {
    /// Follows the path of the store in the name of its directory.
    package static let suffix: String = ".delayed"
    /// A file is read whole, so this also bounds what a queue has in memory.
    private static let fileByteCount: UInt64 = 4 << 20
    /// Beyond the first entry that is not due, those of so many milliseconds stay in memory.
    private static let readAheadTime: Int64 = 10_000

    private let fileSystem: any FileSystem
    private let storeID: StoreID
    private var archive: LogArchive
    /// The next entries, as far as they have been read.
    private var front: ArraySlice<LogRecord> = []
    /// The last entry that is on the disk, here or in the store.
    private(set) var received: LogPosition
    /// When the primary ordered that, in ms since 1970; 0 if that is not known.
    private(set) var receivedOrderedAt: Int64
    /// nil for a database that does not have the users.
    package private(set) var newest: NewestAdministration?

    /// Takes up what an earlier run has left. Throws `.logPruned` or `.corrupt` if that does not continue the store.
    ///
    /// - Parameter newest: to continue with the entries. All of them are read for that.
    package init(beside store: Store, newest: NewestAdministration?) throws(GraphError) {
        fileSystem = store.fileSystem
        self.newest = newest
        storeID = store.storeID
        received = store.applied
        receivedOrderedAt = store.appliedWallClockMilliseconds
        archive = Self.archive(in: store.directory + Self.suffix, fileSystem)
        try archive.resume()
        guard let last = archive.last, last.transactionID > received.transactionID else { return }
        if newest == nil {
            _ = try archive.firstEntries(after: received)
        } else {
            try archive.read(after: received, upTo: last.transactionID) { records throws(GraphError) in
                try self.newest?.apply(records)
            }
        }
        received = last
        receivedOrderedAt = try archive.search(for: .max)?.time ?? receivedOrderedAt
    }

    private static func archive(in directory: String, _ fileSystem: any FileSystem) -> LogArchive {
        var archive = LogArchive(directory, fileSystem)
        archive.rotationByteCount = fileByteCount
        return archive
    }

    /// Returns when the entries are on the disk. After a throw ``received`` says whether they are.
    mutating func append(_ records: [LogRecord]) throws(GraphError) {
        guard let first = records.first else { return }
        guard first.previousChecksum == received.checksum else {
            throw GraphError(.unavailable, "\(first.position) does not follow \(received) in \(archive.directory)")
        }
        // A revocation counts even if the disk does not take it. An entry that does not fit is no damage of the queue.
        do throws(GraphError) { try newest?.apply(records) } catch { throw GraphError(.network, error.message) }
        if archive.last != received {
            // There are no files yet, or a copy has overtaken them.
            try removeFiles()
            try translatingErrors(of: fileSystem.createDirectory(archive.directory))
            try translatingErrors(of: fileSystem.syncDirectory(parentDirectory(archive.directory)))
            try archive.begin(after: received, of: storeID)
        }
        defer { received = archive.last ?? received }
        try archive.append(records)
        receivedOrderedAt = records.last?.wallClockMilliseconds ?? receivedOrderedAt
    }

    /// The next entries after the store's position: some that are due, or else the first one. Empty if none waits.
    mutating func next(after applied: LogPosition, isDue: (LogRecord) -> Bool) throws(GraphError)
        -> ArraySlice<LogRecord>
    {
        front = front.drop { $0.position.transactionID <= applied.transactionID }
        // A slice would keep all that was read.
        if front.isEmpty { front = [] }
        if front.isEmpty, applied != received { try readFront(after: applied, isDue: isDue) }
        invariant(front.first.map { $0.previousChecksum == applied.checksum } ?? true, "the queue continues the store")
        let due = front.prefix(while: isDue)
        return due.isEmpty ? front.prefix(1) : due
    }

    /// The entry after a position, if it has been read.
    func known(after position: LogPosition) -> LogRecord? {
        front.first { $0.position.transactionID > position.transactionID }
    }

    private mutating func readFront(after applied: LogPosition, isDue: (LogRecord) -> Bool) throws(GraphError) {
        try archive.removeFiles(upTo: applied.transactionID)
        // A write that has failed may have left entries beyond the end.
        let end = received.transactionID
        let records = try archive.firstEntries(after: applied).prefix { $0.position.transactionID <= end }
        guard !records.isEmpty else {
            throw GraphError(.corrupt, "\(archive.directory) lacks \(applied.transactionID.next)")
        }
        let due = records.prefix(while: isDue)
        let later = records.dropFirst(due.count)
        let start = later.first?.wallClockMilliseconds ?? 0
        let soon = later.prefix { $0.wallClockMilliseconds &- start <= Self.readAheadTime }
        front = ArraySlice(Array(due) + soon)
    }

    /// For a queue in which nothing waits.
    mutating func removeFiles() throws(GraphError) {
        let directory = archive.directory
        archive = Self.archive(in: directory, fileSystem)
        guard fileSystem.exists(directory) else { return }
        do throws(FileError) {
            for name in try fileSystem.list(directory) { try fileSystem.remove(directory + "/" + name) }
            try fileSystem.syncDirectory(directory)
            try fileSystem.remove(directory)
        } catch {
            throw GraphError(error)
        }
    }

    /// Renames the directory of a store's queue, and returns its new path. No server reads it there.
    package static func setAside(besideStoreAt path: String, as kind: String, _ fileSystem: any FileSystem)
        throws(GraphError)
        -> String
    {
        let aside = "\(path).\(kind)-\(wallClockMilliseconds())"
        try translatingErrors(of: fileSystem.rename(path + suffix, to: aside))
        try translatingErrors(of: fileSystem.syncDirectory(parentDirectory(path)))
        return aside
    }
}
