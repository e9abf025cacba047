public import FileSystem
public import GraphModel

/// The receiving side of a store copy: writes a store into a directory.
///
/// Call ``write(_:_:)`` with the segments, ``append(_:)`` with the log entries after them, then ``finish(expecting:)``.
/// The manifest is written last, so an unfinished copy never counts as a store. After an error call ``discard()``.
public final class StoreCopyTarget {
    private let directory: String
    private let fileSystem: any FileSystem
    private let manifestBytes: [UInt8]
    private let manifest: Manifest
    /// The length of each segment, in bytes.
    private let sizes: [String: UInt64]
    private var log: TransactionLog?
    private var current: (file: any File, name: String, offset: UInt64)?
    /// Up to here the disk has been told to begin writing the current file.
    private var begunByteCount: UInt64 = 0
    /// The segment before the current one: written completely, but not synced yet. It is synced when the next one is
    /// complete, so that the disk works while more data arrives.
    private var finished: (file: any File, name: String)?
    /// Segments that have been compared with their checksums. That is done right after their sync, while they are still
    /// in memory.
    private var verified: Set<String> = []
    private var received: [String: UInt64] = [:]
    /// Bytes of log entries that were appended but not written yet. They are collected, because a sync for each message
    /// would slow the copy down.
    private var unflushedByteCount = 0
    private static let flushByteCount = 8 << 20
    /// Bytes of a segment between two syncs. With a single sync at the end the disk would be busy for a minute or more.
    /// Other processes on the machine, and the sender, would have to wait for it.
    private static let syncByteCount: UInt64 = 32 << 20
    /// After this many bytes the disk is told to begin writing.
    private static let beginSyncByteCount: UInt64 = 4 << 20
    private let hasMadeDirectory: Bool
    private let keepsCached: Bool
    private var isFinished = false

    private let logOptions: TransactionLog.Options

    /// Begins a copy into a directory that must be empty or not exist.
    ///
    /// - Parameters:
    ///   - bytes: the manifest that the sender gave.
    ///   - isResumed: whether the directory may hold the rest of an interrupted copy. If so, call
    ///     ``adopt(_:fingerprints:)`` next.
    ///   - keepsCached: whether the copy will be read soon. If not, each segment leaves the cache once it is verified,
    ///     and other processes keep their memory.
    ///   - logPreallocationByteCount: the log's files grow by this many bytes at a time.
    public init(
        directory: String, fileSystem: any FileSystem = POSIXFileSystem(), manifest bytes: [UInt8],
        isResumed: Bool = false, keepsCached: Bool = true,
        logPreallocationByteCount: UInt64 = Store.Options().logPreallocationByteCount
    ) throws(GraphError) {
        var logOptions = TransactionLog.Options()
        logOptions.preallocationByteCount = logPreallocationByteCount
        self.logOptions = logOptions
        self.keepsCached = keepsCached
        self.directory = directory
        self.fileSystem = fileSystem
        manifestBytes = bytes
        manifest = try Manifest(decoding: bytes, path: "the received manifest")
        sizes = Dictionary(manifest.allSegments.map { ($0.name, $0.byteCount) }, uniquingKeysWith: max)
        hasMadeDirectory = !fileSystem.exists(directory)
        do throws(FileError) {
            try fileSystem.createDirectory(directory)
            let present = try fileSystem.list(directory)
            guard present.isEmpty || isResumed else {
                throw FileError(
                    .exists, operation: "copy a store to", path: directory,
                    detail: "the directory is not empty (\(present[0])); name an empty one")
            }
        } catch {
            throw GraphError(error)
        }
    }

    /// Keeps those segments of an interrupted copy that are the very files of this manifest, and removes everything
    /// else. Returns the segments that the sender can leave out.
    package func adopt(_ left: [LeftSegment], fingerprints: [String: UInt64]) throws(GraphError) -> [LeftSegment] {
        let adopted = left.filter { sizes[$0.name] == $0.byteCount && fingerprints[$0.name] == $0.fingerprint }
        for segment in adopted { received[segment.name] = segment.byteCount }
        do throws(FileError) {
            for name in try fileSystem.list(directory) where received[name] == nil {
                try fileSystem.remove(directory + "/" + name)
            }
        } catch {
            throw GraphError(error)
        }
        return adopted
    }

    public var storeID: StoreID { manifest.storeID }

    /// The position after which the log of a copy with captured changes begins. Set it before the first entry.
    package var logStart: LogPosition?

    /// Writes the next part of a segment. The parts of a segment must come in order, and the segments one after the
    /// other.
    public func write(_ name: String, _ bytes: [UInt8]) throws(GraphError) {
        guard Manifest.isSegmentName(name) else {
            throw GraphError(.corrupt, "a store copy contains no file \"\(name)\"")
        }
        if current?.name != name { try finishFile() }
        do throws(FileError) {
            if current == nil {
                current = (try fileSystem.open(directory + "/" + name, .createEmpty), name, 0)
                begunByteCount = 0
            }
            guard let (file, _, offset) = current else { return }
            try file.write(bytes, at: offset)
            let end = offset + UInt64(bytes.count)
            if offset / Self.syncByteCount != end / Self.syncByteCount {
                try file.sync()
                begunByteCount = end
            } else if end - begunByteCount >= Self.beginSyncByteCount {
                beginSync(file, end)
            }
            current = (file, name, end)
            received[name, default: 0] += UInt64(bytes.count)
        } catch {
            throw GraphError(error)
        }
    }

    private func finishFile() throws(GraphError) {
        guard let (file, name, end) = current else { return }
        current = nil
        beginSync(file, end)
        try syncFinished()
        finished = (file, name)
    }

    private func beginSync(_ file: any File, _ end: UInt64) {
        if end > begunByteCount { file.beginSync(from: begunByteCount, byteCount: end - begunByteCount) }
        begunByteCount = end
    }

    private func syncFinished() throws(GraphError) {
        guard let (file, name) = finished else { return }
        finished = nil
        try translatingErrors(of: file.sync())
        // An incomplete segment is reported by `finish`, which also verifies deltas.
        if received[name] == sizes[name],
            case let segment = try SegmentFile(directory: directory, name: name, fileSystem), !segment.isDelta
        {
            try Base.verify(segment, of: manifest)
            verified.insert(name)
            if !keepsCached { file.releaseCache() }
        }
        file.close()
    }

    /// Appends log entries. They must follow the segments without a gap.
    public func append(_ records: [LogRecord]) throws(GraphError) {
        let log = try openLog()
        var verified: [LogRecord] = []
        for record in records {
            do throws(MalformedBytes) { verified.append(try LogRecord(verifying: record.bytes)) } catch {
                throw GraphError(.corrupt, "a received log entry is damaged: \(error)")
            }
        }
        try log.append(verified)
        unflushedByteCount += verified.reduce(0) { $0 + $1.bytes.count }
        if unflushedByteCount >= Self.flushByteCount { try flush(log) }
    }

    private func flush(_ log: TransactionLog) throws(GraphError) {
        log.flush()
        unflushedByteCount = 0
        if let failure = log.failure { throw failure }
    }

    private func openLog() throws(GraphError) -> TransactionLog {
        if let log { return log }
        let log = try TransactionLog.create(
            directory: directory, fileSystem: fileSystem, storeID: manifest.storeID,
            after: logStart ?? manifest.position,
            options: logOptions, onDurable: { _ in }, onFailure: { _ in })
        self.log = log
        return log
    }

    /// Makes the copy a store, once every segment of the manifest is complete and verified. Returns the end of the
    /// copy's log.
    ///
    /// - Parameter expected: where the log must end. Throws `.corrupt` when it ends elsewhere.
    @discardableResult
    public func finish(expecting expected: LogPosition? = nil) throws(GraphError) -> LogPosition {
        let log = try openLog()
        try flush(log)
        if let expected, expected != log.last {
            throw GraphError(.corrupt, "the copy's log ends at \(log.last), expected was \(expected)")
        }
        try finishFile()
        try syncFinished()
        try translatingErrors(of: fileSystem.syncDirectory(directory))
        for reference in manifest.allSegments
        where received[reference.name] != reference.byteCount {
            throw GraphError(
                .corrupt,
                "the copy of \(reference.name) has \(received[reference.name] ?? 0) bytes, not \(reference.byteCount)")
        }
        try Base.open(manifest, directory: directory, fileSystem, damage: StoreDamage(), memory: MemoryBudget())
            .verifyNew(except: verified)
        try translatingErrors(of: fileSystem.replace(directory + "/" + Manifest.fileName, with: manifestBytes))
        isFinished = true
        return log.last
    }

    /// Removes everything that an unfinished copy has written, and the directory if the copy created it. The directory
    /// was empty at the beginning, so all log files in it belong to the copy. Does nothing after `finish`.
    public func discard() throws(GraphError) {
        if isFinished { return }
        log = nil
        current = nil
        finished = nil
        do throws(FileError) {
            for name in try fileSystem.list(directory)
            where received[name] != nil || LogFile.isLogName(name) || name == Manifest.fileName + ".new" {
                try fileSystem.remove(directory + "/" + name)
            }
            if hasMadeDirectory, try fileSystem.list(directory).isEmpty { try fileSystem.remove(directory) }
        } catch {
            throw GraphError(error)
        }
    }
}
