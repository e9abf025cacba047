internal import Cryptography
internal import FileSystem
internal import GraphModel
internal import Storage
internal import Tar

/// Backups as one stream on the standard output: a tar archive, encrypted or not. `docs/internals/formats/backup-offsite.md`.
///
/// Each is made and checked in a work directory first. An archive that ``finish()`` has not ended cannot be restored.
final class PipeBackup {
    static let heading = "martlet sealed 1 "
    /// The heading, the name of the key, a random name of this stream, and the line's end.
    static let headerByteCount = heading.utf8.count + 16 + 1 + 32 + 1

    private let options: BackupTool.Options
    private let envelope: Envelope
    private let fileSystem: POSIXFileSystem = POSIXFileSystem()
    private let scratch: ScratchDirectory?
    private let work: String
    private let lock: any FileLock
    private let streamName: String = Crypto.hexadecimal(Crypto.randomBytes(16))
    /// Less than a block.
    private var waiting: [UInt8] = []
    private var blockCount: Int = 0
    /// After a failure within a file, nothing more can be added.
    private var failure: GraphError?

    /// Writes the backup of one database.
    static func run(_ options: BackupTool.Options, _ report: (BackupTool.Event) -> Void) throws(GraphError)
        -> BackupTool.Summary
    {
        let pipe = try PipeBackup(options)
        defer { pipe.removeScratch() }
        let summary = try pipe.add(options, madeIn: "graph.db", prefix: "") { local throws(GraphError) in
            try BackupTool.run(local, report: report)
        }
        try pipe.finish()
        return summary
    }

    init(_ options: BackupTool.Options) throws(GraphError) {
        self.options = options
        envelope = try Envelope(keyPath: options.offsite.keyPath)
        guard !StandardStream.output.isTerminal else {
            throw GraphError(
                .configuration, "-to - writes an archive: lead the standard output into a file or a program")
        }
        guard options.keep == nil, options.kind == .full || options.offsite.workDirectory != nil else {
            throw GraphError(
                .configuration, "a pipe takes one whole backup: --keep cannot be, and -incremental needs --work-dir")
        }
        let scratch: ScratchDirectory?
        do throws(FileError) {
            scratch = options.offsite.workDirectory == nil ? try ScratchDirectory(for: "backup") : nil
        } catch {
            throw GraphError(
                .storageIO, "\(error). A backup into a pipe is first made on a disk: name a place with --work-dir")
        }
        let work = (scratch?.path ?? options.offsite.workDirectory ?? "") + "/backup-pipe"
        do throws(FileError) {
            try POSIXFileSystem().createDirectory(work)
            lock = try POSIXFileSystem().lock(work + "/lock")
        } catch {
            scratch?.remove()
            throw GraphError(error)
        }
        self.scratch = scratch
        self.work = work
        // A reader that has gone is an error to report, and the work directory has to be removed.
        ignoreBrokenPipes()
    }

    func removeScratch() { scratch?.remove() }

    /// Adds one of several databases, under the name that it has in an ``InstallationPlace``.
    func add(_ database: ServedDatabase, _ make: InstallationBackup.Make) throws(GraphError) -> BackupTool.Summary {
        var own = options
        own.database = database.id
        own.beginsWithFull = true
        return try add(own, madeIn: database.backupName, prefix: database.backupName + "/", make)
    }

    private func add(
        _ options: BackupTool.Options, madeIn name: String, prefix: String, _ make: InstallationBackup.Make
    ) throws(GraphError) -> BackupTool.Summary {
        if let failure { throw failure }
        var local = options
        local.directory = work + "/" + name
        local.offsite = OffsiteOptions()
        if options.kind == .full { try translatingErrors(of: fileSystem.removeTree(local.directory)) }
        var summary = try make(local)
        do throws(FileError) { try write(local.directory, prefix: prefix) } catch {
            failure = GraphError(error)
            throw GraphError(error)
        }
        // So that the temporary directory needs room only for the largest database.
        if scratch != nil { try translatingErrors(of: fileSystem.removeTree(local.directory)) }
        summary.directory = OffsiteOptions.pipe
        return summary
    }

    func finish() throws(GraphError) {
        if let failure { throw failure }
        try translatingErrors(of: append(TarHeader.end))
        try translatingErrors(of: sendBlock())
    }

    private func write(_ directory: String, prefix: String) throws(FileError) {
        // The manifest comes last, so that no server opens what tar has made of half an archive.
        let others = try fileSystem.list(directory).filter { Store.isContent($0) && $0 != Store.manifestName }
        for name in [BackupListing.fileName] + others + [Store.manifestName] {
            let file = try fileSystem.open(directory + "/" + name, .readOnly)
            let header = TarHeader(file: prefix + name, byteCount: try file.byteCount())
            try append(header.encode(modifiedAt: UInt64(wallClockMilliseconds() / 1000)))
            try file.forEachPart(append)
            try append(Array(repeating: 0, count: header.paddingByteCount))
        }
    }

    private func append(_ bytes: [UInt8]) throws(FileError) {
        waiting += bytes
        while waiting.count >= Envelope.blockByteCount { try sendBlock() }
    }

    private func sendBlock() throws(FileError) {
        if blockCount == 0, envelope.isEncrypting {
            try send(Array("\(Self.heading)\(envelope.keyName) \(streamName)\n".utf8))
        }
        try send(envelope.seal(block: waiting.prefix(Envelope.blockByteCount), blockCount, of: streamName))
        waiting.removeFirst(min(waiting.count, Envelope.blockByteCount))
        blockCount += 1
    }

    private func send(_ bytes: [UInt8]) throws(FileError) {
        guard StandardStream.output.write(bytes) else {
            throw FileError(.io, operation: "write", path: "the standard output", detail: "it takes no more")
        }
    }
}
