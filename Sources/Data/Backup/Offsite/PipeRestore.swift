internal import Cryptography
internal import FileSystem
internal import GraphModel
internal import Storage
internal import Tar

/// Reads what a ``PipeBackup`` has written, from the standard input.
struct PipeRestore {
    private static let inputName: String = "the standard input"
    private static let listingByteCountMaximum: Int = 1 << 28

    private let fileSystem: any FileSystem
    private var archive: TarReader
    /// The next file; nil at the end.
    private var header: TarHeader?

    init(_ options: OffsiteOptions, _ fileSystem: any FileSystem) throws(GraphError) {
        self.fileSystem = fileSystem
        archive = TarReader(try Self.content(Envelope(keyPath: options.keyPath)))
        header = try archive.nextFile()
    }

    /// Unpacks the one database of the archive into a new directory, and verifies it.
    mutating func unpackOne(into directory: String, _ report: (BackupTool.Event) -> Void) throws(GraphError)
        -> BackupListing
    {
        let several = GraphError(.configuration, "\(Self.inputName) has several databases: say --all-databases")
        guard try nextBackupName() == ServedDatabase.default.backupName else { throw several }
        let listing = try unpackNext(into: directory, report)
        guard header == nil else { throw several }
        try listing.verify(directory, fileSystem)
        return listing
    }

    /// Unpacks the archive as an ``InstallationPlace``. The restore of each database verifies it.
    mutating func unpackAll(into place: String, _ report: (BackupTool.Event) -> Void) throws(GraphError) {
        repeat {
            let name = try nextBackupName()
            let directory = place + "/" + name
            if fileSystem.exists(directory) { throw GraphError(.corrupt, "\(Self.inputName) has \(name) twice") }
            report(.note("unpacking \(name)"))
            let listing = try unpackNext(into: directory, report)
            try translatingErrors(
                of: fileSystem.replace(directory + "/" + BackupListing.fileName, with: listing.encode()))
        } while header != nil
    }

    /// Each backup begins with its listing. One without a directory is that of the default database.
    private func nextBackupName() throws(GraphError) -> String {
        let parts = header?.name.split(separator: "/", omittingEmptySubsequences: false).map(String.init) ?? []
        if parts == [BackupListing.fileName] { return ServedDatabase.default.backupName }
        guard parts.count == 2, parts[1] == BackupListing.fileName, ServedDatabase.isBackupName(parts[0]) else {
            throw GraphError(.corrupt, "\(Self.inputName) is not what martlet backup -to - writes")
        }
        return parts[0]
    }

    private mutating func unpackNext(into directory: String, _ report: (BackupTool.Event) -> Void) throws(GraphError)
        -> BackupListing
    {
        let listingName = header?.name ?? ""
        let prefix = String(listingName.dropLast(BackupListing.fileName.count))
        var bytes: [UInt8] = []
        while bytes.count < Self.listingByteCountMaximum, let piece = try archive.nextContent() { bytes += piece }
        let listing = try BackupListing(decoding: bytes, path: "\(listingName) in \(Self.inputName)")
        try translatingErrors(of: fileSystem.createDirectory(directory))
        let total = listing.files.reduce(0) { $0 &+ $1.byteCount }
        var done: UInt64 = 0
        var meter = RateMeter(now: monotonicNanoseconds())
        header = try archive.nextFile()
        while let path = header?.name, path.hasPrefix(prefix) {
            let name = String(path.dropFirst(prefix.count))
            guard Store.isContent(name), !name.contains("/") else {
                throw GraphError(
                    .corrupt, "\(Self.inputName) has \(path.debugDescription), which is no file of a backup")
            }
            let file = try translatingErrors(of: fileSystem.open(directory + "/" + name, .createEmpty))
            let start = done
            while let piece = try archive.nextContent() {
                try translatingErrors(of: file.write(Array(piece), at: done - start))
                done += UInt64(piece.count)
                report(.copying(meter.progress(received: done, files: total, now: monotonicNanoseconds())))
            }
            try translatingErrors(of: file.sync())
            header = try archive.nextFile()
        }
        try translatingErrors(of: fileSystem.syncDirectory(directory))
        return listing
    }

    private static func content(_ envelope: Envelope) throws(GraphError) -> ByteStream {
        var input = ByteStream(inputName) { () throws(GraphError) in
            var bytes = [UInt8](repeating: 0, count: 1 << 20)
            let read = bytes.withUnsafeMutableBytes { buffer in
                Result { () throws(FileError) in try StreamedFile.standardInput.read(into: buffer) }
            }
            bytes.removeLast(bytes.count - (try translatingErrors(of: read.get())))
            return bytes.isEmpty ? nil : bytes
        }
        let isEncrypted = try input.peek(PipeBackup.heading.utf8.count).elementsEqual(PipeBackup.heading.utf8)
        let header =
            isEncrypted ? try input.read(PipeBackup.headerByteCount).dropFirst(PipeBackup.heading.utf8.count) : []
        try envelope.require(
            keyName: isEncrypted ? String(decoding: header.prefix(16), as: UTF8.self) : "none", of: inputName)
        guard isEncrypted else { return input }
        let stream = String(decoding: header.suffix(33).dropLast(), as: UTF8.self)
        var (number, isAtEnd) = (0, false)
        return ByteStream(inputName) { () throws(GraphError) in
            if isAtEnd { return nil }
            let block = try input.read(envelope.storedBlockByteCount)
            defer { (number, isAtEnd) = (number + 1, block.count < envelope.storedBlockByteCount) }
            do throws(FileError) { return try envelope.open(block: block[...], number, of: stream) } catch {
                throw GraphError(.corrupt, "\(inputName): \(error.detail)")
            }
        }
    }
}
