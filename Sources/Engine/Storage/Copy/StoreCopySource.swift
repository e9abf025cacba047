public import GraphModel
internal import Synchronization

/// The sending side of a store copy: reads a consistent copy out of a running store. Backups use it, and members that
/// are new or too far behind.
///
/// A copy consists of the segment files of one manifest, which never change, and of the log after them. Both are kept
/// while this object exists; commits and checkpoints go on. For an incremental backup there are no files, only the log
/// after a given transaction.
///
/// The receiver reads the files, then the log up to ``target`` or ``latest``, and writes the manifest last.
public final class StoreCopySource: Sendable {
    /// One file of the copy.
    public struct FileDescription: Sendable, Equatable {
        public let name: String
        public let byteCount: UInt64
    }

    public let storeID: StoreID
    /// The content of the manifest file, empty when the copy has no files. The receiver must write it last.
    public let manifest: [UInt8]
    public let files: [FileDescription]
    /// The last transaction that the segments contain. For a copy of the log alone, or with captured changes: the
    /// transaction after which the log begins.
    public let basePosition: LogPosition
    /// The last transaction that was applied when the copy began. The files with the log up to here are a consistent
    /// store.
    public let target: LogPosition
    private let base: Base
    private let segments: [String: SegmentFile]
    private let store: Store
    private let pin: UInt64
    private let verification = Mutex(PartwiseVerification())

    init(_ store: Store, bringsChanges: Bool = false) {
        self.store = store
        // Holds the log before it looks at the state. Otherwise a part that the state still needs could be pruned in
        // between.
        pin = store.log.pin(after: .zero)
        let state = store.state
        base = state.view.base
        storeID = base.manifest.storeID
        manifest = base.manifest.encode()
        files = base.manifest.allSegments.map {
            FileDescription(name: $0.name, byteCount: $0.byteCount)
        }
        segments = Dictionary(uniqueKeysWithValues: base.files.map { ($0.name, $0) })
        let start = store.log.start(ofFileAfter: min(state.capture.start, base.manifest.position.transactionID))
        basePosition = bringsChanges && state.capture.isOn ? start : base.manifest.position
        target = state.position
    }

    private init(logOf store: Store, _ state: AppliedState, after position: LogPosition, pin: UInt64) {
        self.store = store
        self.pin = pin
        base = state.view.base
        storeID = base.manifest.storeID
        manifest = []
        files = []
        segments = [:]
        basePosition = position
        target = state.position
    }

    /// Prepares a copy of the log after a transaction of this store's history.
    ///
    /// Throws `.logPruned` when the log no longer reaches back that far, `.unavailable` when this store has not applied
    /// that transaction yet, and `.foreignStore` when it has another transaction with that number.
    static func log(of store: Store, after position: LogPosition) throws(GraphError) -> StoreCopySource {
        let pin = store.log.pin(after: position.transactionID)
        do throws(GraphError) {
            let state = store.state
            guard position.transactionID <= state.position.transactionID else {
                throw GraphError(
                    .unavailable,
                    "this member has applied \(state.position.transactionID), \(position.transactionID) is in the backup"
                )
            }
            // The store may still know the transaction in memory when the files with the next ones are gone.
            guard store.firstAvailable <= position.transactionID.next,
                let own = try store.position(of: position.transactionID)
            else {
                throw GraphError(
                    .logPruned,
                    "the log begins with \(store.firstAvailable), what follows \(position.transactionID) is gone (keep_logical_logs): take a full backup"
                )
            }
            guard own == position else {
                throw GraphError(
                    .foreignStore,
                    "\(own) here is another transaction than \(position) in the backup: their histories have parted, take a full backup into another directory"
                )
            }
            return StoreCopySource(logOf: store, state, after: position, pin: pin)
        } catch {
            store.log.unpin(pin)
            throw error
        }
    }

    deinit { store.log.unpin(pin) }

    /// A number for each of ``files``, in the same order, that tells the file from others with the same name.
    public var fingerprints: [UInt64] { files.map { segments[$0.name]?.fingerprint ?? 0 } }

    public var byteCount: UInt64 { files.reduce(0) { $0 + $1.byteCount } }

    /// Returns a part of a file: `maximumByteCount` bytes, or fewer at its end. `file` is an index into ``files``.
    ///
    /// Throws `.corrupt` when the store is known to be damaged, and at the latest with the part that ends a damaged
    /// section of this file. So a copy never carries damage on unnoticed.
    ///
    /// - Complexity: reads the file once if its parts are asked for in order. Otherwise each call reads the whole file.
    public func read(_ file: Int, from offset: UInt64, maximumByteCount: Int) throws(GraphError) -> [UInt8] {
        try base.damage.requireNone()
        guard let segment = segments[files[file].name] else { return [] }
        let bytes = segment.bytes
        guard Int(offset) < bytes.count else { return [] }
        let part = Int(offset)..<min(bytes.count, Int(offset) + maximumByteCount)
        do throws(GraphError) {
            try segment.requireReadable(part)
            try verification.withLock { verification throws(GraphError) in try verification.take(part, of: segment) }
        } catch {
            base.damage.record(error)
            throw error
        }
        return Array(bytes[part])
    }

    /// The last transaction that is applied now. When the files are through, the receiver can fetch the log up to here,
    /// so that the copy is as new as its end, not as its beginning.
    public var latest: LogPosition { store.applied }

    /// The log entries after a transaction, up to ``target``; empty at the end.
    public func records(after transactionID: TransactionID, maximumByteCount: Int) throws(GraphError) -> [LogRecord] {
        try records(after: transactionID, through: target.transactionID, maximumByteCount: maximumByteCount)
    }

    /// The log entries after one transaction up to another, which must be applied; empty at the end.
    public func records(
        after transactionID: TransactionID, through end: TransactionID, maximumByteCount: Int
    ) throws(GraphError) -> [LogRecord] {
        guard transactionID < end else { return [] }
        guard let records = try store.records(after: transactionID, maximumByteCount: maximumByteCount) else {
            throw GraphError(.logPruned, "the log no longer holds what follows \(transactionID): take a full backup")
        }
        return records.filter { $0.position.transactionID <= end }
    }
}

extension Store {
    /// Begins a copy of the whole store, for a backup or for a member that is new or too far behind.
    public func beginCopy() -> StoreCopySource { StoreCopySource(self) }

    /// The same with the changes that the store has captured, so that their readers can go on at the new member.
    package func beginCopy(bringsChanges: Bool) -> StoreCopySource {
        StoreCopySource(self, bringsChanges: bringsChanges)
    }

    /// Begins a copy of the log after a transaction, for an incremental backup. Throws `.logPruned`, `.unavailable` or
    /// `.foreignStore` when this store cannot continue from there.
    public func beginLogCopy(after position: LogPosition) throws(GraphError) -> StoreCopySource {
        try StoreCopySource.log(of: self, after: position)
    }

    /// The number of copies that hold the log now.
    package var pinCount: Int { log.pinCount }
}
