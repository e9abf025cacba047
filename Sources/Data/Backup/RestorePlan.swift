internal import FileSystem
public import GraphModel
internal import Storage

/// A state of the graph in the past.
public enum Moment: Sendable, Equatable {
    /// With this transaction, and no later one.
    case transaction(TransactionID)
    /// By the master's clock, in ms since 1970.
    case time(Int64)

    /// Reads the number of a transaction, or a time with its offset such as `2030-01-31T14:30:00Z`; nil for anything else.
    public init?(_ text: String) {
        if let number = UInt64(text) {
            self = .transaction(TransactionID(number))
            return
        }
        // A time without an offset might be meant in any zone.
        guard text.drop(while: { $0 != "T" }).contains(where: "Z+-".contains),
            case .dateTime(let seconds, let nanoseconds, _, _)? = Temporal(text, .dateTime), 0..<1 << 40 ~= seconds
        else { return nil }
        self = .time(seconds * 1000 + Int64(nanoseconds) / 1_000_000)
    }
}

/// The backup with which a restore begins, and how far the log beside it is replayed.
struct RestorePlan: Sendable {
    let backup: String
    /// Where the backup and the log are.
    let fileSystem: any FileSystem
    private let logDirectory: String
    /// nil for all that there is.
    private let end: TransactionID?
    /// The moment, if the log does not show a transaction on each side of it.
    private var unconfirmedTime: Int64?

    /// Throws `.configuration` when there is no backup, and `.logPruned` when none leads to the moment.
    ///
    /// - Parameter mayBeIdle: whether a time is accepted around which the log has no entries.
    init(
        _ source: String, to moment: Moment?, mayBeIdle: Bool = false, _ offsite: OffsiteOptions,
        _ local: any FileSystem
    ) throws(GraphError) {
        var path = source
        if OffsiteOptions.isBucket(source) {
            let last = lastPathComponent(of: source)
            let isGeneration = BackupGeneration.isName(last)
            let bucket = try Bucket(isGeneration ? parentDirectory(source) : source, offsite)
            (path, fileSystem) = (bucket.url + (isGeneration ? "/" + last : ""), BucketFileSystem(bucket))
        } else {
            try offsite.requireNoKey(for: source)
            fileSystem = local
        }
        logDirectory = path + "/" + BackupGeneration.logName
        guard let moment else {
            end = nil
            if Store.exists(path, fileSystem: fileSystem) {
                backup = path
            } else if fileSystem.exists(path), let latest = try BackupGeneration.list(path, fileSystem).last {
                backup = path + "/" + latest
            } else {
                throw GraphError(.configuration, "\(path) holds no backup")
            }
            return
        }
        let generations = try BackupGeneration.listings(path, fileSystem)
        guard let oldest = generations.first?.listing.position.transactionID else {
            throw GraphError(
                .configuration,
                "\(path) holds no generations: a point-in-time restore needs backups with --keep, and --follow")
        }
        let last: TransactionID
        switch moment {
        case .transaction(let id): last = id
        case .time(let time) where !mayBeIdle: last = try LogArchive(logDirectory, fileSystem).transaction(at: time)
        case .time(let time):
            let found = try LogArchive(logDirectory, fileSystem).search(for: time)
            if let found, found.isFollowed {
                last = found.id
            } else {
                let backedUp = generations.last { $0.listing.time <= time }?.listing.position.transactionID
                last = max(found?.id ?? oldest, backedUp ?? oldest)
                unconfirmedTime = time
            }
        }
        guard let chosen = generations.last(where: { $0.listing.position.transactionID <= last }) else {
            throw GraphError(.logPruned, "the oldest backup in \(path) has \(oldest), which is after \(last)")
        }
        (backup, end) = (chosen.path, last)
    }

    /// Applies the log to a copy of the backup.
    func replay(on store: Store, _ report: (BackupTool.Event) -> Void) throws(GraphError) {
        try LogArchive(logDirectory, fileSystem).read(after: store.applied, upTo: end) {
            records throws(GraphError) in
            try store.append(records)
            try store.applyAppended()
            report(
                .note(
                    "replayed the log up to \(store.applied.transactionID) of \(timestampText(store.appliedWallClockMilliseconds))"
                ))
        }
        guard let unconfirmedTime else { return }
        let last = "\(store.applied.transactionID) of \(timestampText(store.appliedWallClockMilliseconds))"
        guard store.appliedWallClockMilliseconds <= unconfirmedTime else {
            throw GraphError(.logPruned, "\(backup) has \(last), and no earlier state is known: name a later time")
        }
        report(.note("no transaction is known between \(last) and the moment"))
    }
}

extension Store {
    /// Writes and applies the entries of a store without a log thread, and makes a checkpoint if one is due.
    func applyAppended() throws(GraphError) {
        flush()
        if let failure { throw failure }
        try apply(upTo: last.transactionID)
        if isCheckpointDue { try checkpoint() }
    }
}
