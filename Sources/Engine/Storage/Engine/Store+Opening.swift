public import FileSystem
public import GraphModel

extension Store {
    package static let lockName = "store_lock"
    /// The file that makes a directory a store.
    package static let manifestName = Manifest.fileName

    /// Whether a directory holds a store. Another process may have it open.
    public static func exists(_ directory: String, fileSystem: any FileSystem = POSIXFileSystem()) -> Bool {
        fileSystem.exists(directory + "/" + Manifest.fileName)
    }

    /// Opens a store directory and recovers it after a crash. Creates an empty store when the directory is empty or
    /// missing.
    ///
    /// Throws `.storeLocked` when another process has the store open, `.foreignStore` when the directory holds
    /// something else, `.formatVersion` when a newer program wrote it, and `.corrupt` with file and offset when it is
    /// damaged.
    public static func open(
        _ directory: String, fileSystem: any FileSystem = POSIXFileSystem(), options: Options = Options()
    ) throws(GraphError) -> Store {
        if options.isReadOnly && !exists(directory, fileSystem: fileSystem) {
            throw GraphError(.readOnly, "\(directory) holds no store, and with read_only=true none is created")
        }
        let (lock, bytes) = try lockDirectory(directory, fileSystem, options)
        let manifest = try Manifest(decoding: bytes, path: directory + "/" + Manifest.fileName)
        if options.storeID != .none && options.storeID != manifest.storeID {
            throw GraphError(
                .foreignStore, "\(directory): this is store \(manifest.storeID), not \(options.storeID)")
        }
        try removeLeftovers(directory, fileSystem, manifest)
        let memory = options.memory ?? MemoryBudget()
        let base = try Base.open(manifest, directory: directory, fileSystem, damage: StoreDamage(), memory: memory)
        let hooks = Hooks()
        var logOptions = TransactionLog.Options()
        logOptions.rotationByteCount = options.logRotationByteCount
        logOptions.preallocationByteCount = options.logPreallocationByteCount
        logOptions.syncs = options.syncsLog
        logOptions.retention = options.logRetention
        logOptions.idleNanoseconds = options.logIdleNanoseconds
        // Without slaves, only transactions that refresh their snapshots read the latest entries often, and they read few.
        // A server may have a thousand such logs.
        logOptions.tailByteCountMaximum = options.isClustered ? options.logTailByteCountMaximum : 64 << 10
        let space = DiskSpace(of: directory, fileSystem, reserveByteCount: options.reserveByteCount, memory)
        logOptions.space = space
        // The other members go on meanwhile. A store that stands alone has to tell its clients.
        logOptions.waitsForSpace = options.isClustered && options.usesLogThread
        let backPressure = BackPressure(
            checkpointByteCount: options.checkpointByteCount, memory, space, isClustered: options.isClustered)
        if options.usesLogThread { logOptions.beforeWrite = backPressure.stall(before:) }
        let (log, recovery) = try TransactionLog.open(
            directory: directory, fileSystem: fileSystem, storeID: manifest.storeID, checkpoint: manifest.position,
            options: logOptions, tailMayBeCut: options.isClustered,
            onDurable: { position in hooks.onDurable?(position) },
            onFailure: { failure in hooks.onFailure?(failure) })
        let store = Store(
            directory: directory, fileSystem: fileSystem, options: options, log: log, lock: lock,
            state: AppliedState(base), unapplied: recovery.records, recoveryNote: recovery.note, hooks: hooks,
            backPressure: backPressure)
        if options.appliesWholeLog {
            try store.apply(upTo: store.last.transactionID)
        } else if let record = recovery.records.last {
            // The entry holds the commit point that the master knew when it wrote the entry. Everything up to it is
            // committed.
            let header: LogEntryHeader
            do throws(MalformedBytes) { header = try LogEntryHeader.decode(record.bytes[...]) } catch {
                throw GraphError(.corrupt, "\(directory): \(record.position): \(error)")
            }
            try store.apply(upTo: header.commitPoint)
        }
        if options.usesLogThread { log.useThread() }
        return store
    }

    /// Takes the directory for this process, and reads its manifest. Creates an empty store where there is nothing.
    private static func lockDirectory(
        _ directory: String, _ fileSystem: any FileSystem, _ options: Options
    ) throws(GraphError) -> (any FileLock, manifest: [UInt8]) {
        do throws(FileError) {
            try fileSystem.createDirectory(directory)
            let manifestPath = directory + "/" + Manifest.fileName
            let isNew = !fileSystem.exists(manifestPath)
            if isNew, let stranger = try firstStranger(directory, fileSystem) {
                throw FileError(
                    .other, operation: "create a store in", path: directory,
                    detail: "the directory is not empty (\(stranger)) and holds no Martlet store")
            }
            let lock = try fileSystem.lock(directory + "/" + lockName)
            if isNew { try create(directory, fileSystem, options) }
            return (lock, try fileSystem.readDurable(manifestPath))
        } catch {
            if error.kind == .locked {
                throw GraphError(
                    .storeLocked, "\(directory) is in use by another process: stop it, or name another directory")
            }
            throw error.kind == .other ? GraphError(.foreignStore, error.description) : GraphError(error)
        }
    }

    /// Whether a store may have a file with this name.
    package static func isOwn(_ name: String) -> Bool {
        name == Manifest.fileName || name == Manifest.fileName + ".new" || name == lockName || LogFile.isLogName(name)
            || name.hasSuffix(".seg")
    }

    private static func firstStranger(_ directory: String, _ fileSystem: any FileSystem) throws(FileError) -> String? {
        for name in try fileSystem.list(directory) {
            if !isOwn(name) { return name }
            // Creating a store writes only this segment before the manifest. Any other segment belongs to a store that
            // has lost its manifest.
            if name.hasSuffix(".seg") && name != Manifest.segmentName(.nodes, range: 0, generation: 0) { return name }
            if LogFile.isLogName(name) {
                // The same holds for a log with entries. No new store may take its place.
                let file = try fileSystem.open(directory + "/" + name, .readOnly)
                var bytes = [UInt8](repeating: 0, count: 4)
                if try file.read(at: UInt64(LogFile.headerByteCount), into: &bytes) == 4, bytes != [0, 0, 0, 0] {
                    return name
                }
            }
        }
        return nil
    }

    private static func removeLeftovers(
        _ directory: String, _ fileSystem: any FileSystem, _ manifest: Manifest
    ) throws(GraphError) {
        let named = Set(manifest.allSegments.map(\.name))
        do throws(FileError) {
            for name in try fileSystem.list(directory) {
                if name == Manifest.fileName + ".new" || (name.hasSuffix(".seg") && !named.contains(name)) {
                    try fileSystem.remove(directory + "/" + name)
                }
            }
        } catch {
            throw GraphError(error)
        }
    }

    private static func create(_ directory: String, _ fileSystem: any FileSystem, _ options: Options) throws(FileError)
    {
        for name in try fileSystem.list(directory) where name != lockName {
            try fileSystem.remove(directory + "/" + name)
        }
        var storeID = options.storeID
        while storeID == .none { storeID = StoreID(UInt64.random(in: .min ... .max)) }
        var manifest = Manifest(
            storeID: storeID, nodeRangeBits: options.nodeRangeBits,
            relationshipRangeBits: options.relationshipRangeBits, wallClockMilliseconds: 0)
        if options.defersReferenceNode {
            (manifest.schema, manifest.nextNodeID) = (.reservingReferenceNode, 1)
        } else if options.createsReferenceNode {
            let target = SegmentTarget(.nodes, range: 0, generation: 0, in: directory, fileSystem)
            var builder = NodeSegmentBuilder(firstID: 0, expectedCount: 1, for: target)
            builder.addEntity(labels: [], properties: [])
            builder.endNode()
            manifest.nodeSegments = [try builder.write(transactionID: .zero)]
            manifest.counts.nodes = 1
            manifest.nextNodeID = 1
        }
        _ = try LogFile.create(in: directory, fileSystem, storeID: storeID, before: .zero)
        try fileSystem.replace(directory + "/" + Manifest.fileName, with: manifest.encode())
    }
}
