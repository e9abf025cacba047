internal import FileSystem
package import GraphModel

/// The transactions of Neo4j 5.26 or 2026.08 as changes of its graph, one after the other. Neo4j may be running.
///
/// It keeps the names and one transaction in memory, and nothing on a disk.
package final class ChangeStream {
    package private(set) var names: Names
    /// The ``names`` are those of all transactions up to this one.
    private var namedID: UInt64

    private let place: StorePlace
    private let layout: Records
    private let values: ValueReader
    private var log: TransactionLog?
    /// Behind the last transaction that ``next(isThorough:)`` has given.
    package private(set) var mark: LogMark?

    /// - Parameters:
    ///   - database: which one, where `path` is Neo4j's home or its directory `data`.
    ///   - scratch: a directory for the files of names. The caller may remove it at once.
    /// - Throws: as ``Neo4jStore`` does.
    package init(_ path: String, database: String?, scratch: String, zonedTime: @escaping Neo4jStore.ZonedTime)
        throws(GraphError)
    {
        guard POSIXFileSystem().exists(path + "/") else { throw GraphError(.configuration, "\(path) is no directory") }
        place = try StorePlace(finding: path, database: database)
        let metadata = try place.read(StoreFile.metadataName)
        let format = try StoreFormat(metadata: metadata, path: place.name(of: StoreFile.metadataName))
        guard format.release == .v5, let checkpoint = try Recovery.startOfReplay(place, format, isRunning: true) else {
            throw GraphError(
                .formatVersion,
                "\(place.directory) is older than Neo4j 5, and cannot be followed: stop it and import with --into, or upgrade it"
            )
        }
        // A name never changes. So those at the end of the log serve every transaction before it.
        let copy = try RecordCopy(
            of: place, format, LogDirectory(of: place), from: checkpoint, into: scratch, isRunning: true,
            only: Names.files
        ) { _, _ in }
        layout = try Records(format, copy.place)
        values = ValueReader(layout, zonedTime: zonedTime)
        names = try Names(layout)
        namedID = copy.replay.end?.transactionID ?? 0
    }

    package var directory: String { place.directory }
    /// For people.
    package var formatName: String { layout.format.name }
    /// The same for all copies of this database, and for no other.
    package var storeID: String {
        layout.format.storeID.map { String($0 >> 4, radix: 16) + String($0 & 15, radix: 16) }.joined()
    }
    /// What the values that were read have lost.
    package var omissionsInValues: [Omission] { values.omissions }
    /// Whether a Neo4j has the database open, as far as the locks of its files show.
    package var isInUse: Bool { (try? place.requireUnlocked(layout.format)) == nil }

    /// Goes on behind a transaction. Throws `.logPruned`, and `.corrupt` if the log is no longer the one that had it.
    ///
    /// - Returns: false if the stream cannot, because it may lack the names of earlier transactions. Make a new one then.
    package func seek(behind wanted: LogMark) throws(GraphError) -> Bool {
        let found = try TransactionLog(LogDirectory(of: place), behind: wanted, storeID: layout.format.storeID)
        guard wanted.transactionID <= namedID else { return false }
        log = found
        mark = LogMark(found.position, after: try found.commitBefore())
        return true
    }

    /// The changes of the next transaction; nil if there is none so far. After an error, seek again.
    ///
    /// - Parameter isThorough: makes sure that the log has ended, and is not damaged. That may read its whole last file.
    package func next(isThorough: Bool = false) throws(GraphError) -> [Neo4jChange]? {
        guard let log else { return nil }
        var diff = TransactionDiff(layout, values)
        let hasRead = isThorough ? try log.readNext { diff.take($0) } : try log.poll { diff.take($0) }
        guard hasRead, let commit = log.last else { return nil }
        let changes: [Neo4jChange]
        do throws(MalformedBytes) { changes = try diff.changes(&names) } catch {
            throw GraphError(
                .formatVersion,
                "\(place.directory): transaction \(commit.transactionID) is not understood, for \(error.detail): stop Neo4j, and import with --into"
            )
        }
        mark = LogMark(log.position, after: commit)
        namedID = max(namedID, commit.transactionID)
        return changes
    }

    /// Whether the log goes on with something that is no whole transaction.
    package var hasRest: Bool { log?.hasRest ?? false }
}
