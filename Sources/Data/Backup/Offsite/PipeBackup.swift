internal import Cryptography
internal import FileSystem
internal import GraphModel
internal import Storage
internal import Tar

/// A backup as one stream: a tar archive of its directory, encrypted or not. `docs/internals/formats/backup-offsite.md`.
enum PipeBackup {
    private static let heading = "martlet sealed 1 "
    /// The heading, the name of the key, a random name of this stream, and the line's end.
    private static let headerByteCount = heading.utf8.count + 16 + 1 + 32 + 1
    private static let inputName = "the standard input"

    /// Makes a backup in a work directory, and writes it to the standard output.
    static func run(_ options: BackupTool.Options, _ report: (BackupTool.Event) -> Void) throws(GraphError)
        -> BackupTool.Summary
    {
        let envelope = try Envelope(keyPath: options.offsite.keyPath)
        guard !StandardStream.output.isTerminal else {
            throw GraphError(
                .configuration, "-to - writes an archive: lead the standard output into a file or a program")
        }
        guard options.keep == nil, options.kind == .full || options.offsite.workDirectory != nil else {
            throw GraphError(
                .configuration, "a pipe takes one whole backup: --keep cannot be, and -incremental needs --work-dir")
        }
        let scratch =
            options.offsite.workDirectory == nil ? try translatingErrors(of: ScratchDirectory(for: "backup")) : nil
        defer { scratch?.remove() }
        let work = (scratch?.path ?? options.offsite.workDirectory ?? "") + "/backup-pipe"
        let fileSystem = POSIXFileSystem()
        try translatingErrors(of: fileSystem.createDirectory(work))
        let lock = try translatingErrors(of: fileSystem.lock(work + "/lock"))
        defer { withExtendedLifetime(lock) {} }
        var local = options
        (local.directory, local.offsite) = (work + "/graph.db", OffsiteOptions())
        if options.kind == .full { try translatingErrors(of: fileSystem.removeTree(local.directory)) }
        var summary = try BackupTool.run(local, report: report)
        // A reader that has gone is an error to report, and the work directory has to be removed.
        ignoreBrokenPipes()
        try translatingErrors(of: write(local.directory, envelope))
        summary.directory = OffsiteOptions.pipe
        return summary
    }

    private static func write(_ directory: String, _ envelope: Envelope) throws(FileError) {
        let fileSystem = POSIXFileSystem()
        let stream = Crypto.hexadecimal(Crypto.randomBytes(16))
        var (waiting, number) = ([UInt8](), 0)
        func send(_ bytes: [UInt8]) throws(FileError) {
            guard StandardStream.output.write(bytes) else {
                throw FileError(.io, operation: "write", path: "the standard output", detail: "it takes no more")
            }
        }
        func sendBlock() throws(FileError) {
            try send(envelope.seal(block: waiting.prefix(Envelope.blockByteCount), number, of: stream))
            waiting.removeFirst(min(waiting.count, Envelope.blockByteCount))
            number += 1
        }
        func add(_ bytes: [UInt8]) throws(FileError) {
            waiting += bytes
            while waiting.count >= Envelope.blockByteCount { try sendBlock() }
        }
        if envelope.isEncrypting { try send(Array("\(heading)\(envelope.keyName) \(stream)\n".utf8)) }
        // The manifest comes last, so that no server opens what tar has made of half an archive.
        let others = try fileSystem.list(directory).filter { Store.isContent($0) && $0 != Store.manifestName }
        for name in [BackupListing.fileName] + others + [Store.manifestName] {
            let file = try fileSystem.open(directory + "/" + name, .readOnly)
            let header = TarHeader(file: name, byteCount: try file.byteCount())
            try add(header.encode(modifiedAt: UInt64(wallClockMilliseconds() / 1000)))
            try file.forEachPart(add)
            try add(Array(repeating: 0, count: header.paddingByteCount))
        }
        try add(TarHeader.end)
        try sendBlock()
    }

    /// Unpacks the standard input into a new directory, and verifies it. Returns the length of the files.
    static func unpack(
        into directory: String, _ options: OffsiteOptions, _ fileSystem: any FileSystem,
        _ report: (BackupTool.Event) -> Void
    ) throws(GraphError) -> UInt64 {
        var archive = TarReader(try content(Envelope(keyPath: options.keyPath)))
        try translatingErrors(of: fileSystem.createDirectory(directory))
        var listing: BackupListing?
        var (done, meter) = (UInt64(0), RateMeter(now: monotonicNanoseconds()))
        while let header = try archive.nextFile() {
            guard let listing else {
                guard header.name == BackupListing.fileName else { break }
                var bytes: [UInt8] = []
                while bytes.count < 1 << 28, let piece = try archive.nextContent() { bytes += piece }
                listing = try BackupListing(decoding: bytes, path: "\(header.name) in \(inputName)")
                continue
            }
            guard Store.isContent(header.name), !header.name.contains("/") else {
                throw GraphError(
                    .corrupt, "\(inputName) has \(header.name.debugDescription), which is no file of a backup")
            }
            let total = listing.files.reduce(0) { $0 &+ $1.byteCount }
            let file = try translatingErrors(of: fileSystem.open(directory + "/" + header.name, .createEmpty))
            let start = done
            while let piece = try archive.nextContent() {
                try translatingErrors(of: file.write(Array(piece), at: done - start))
                done += UInt64(piece.count)
                report(.copying(meter.progress(received: done, files: total, now: monotonicNanoseconds())))
            }
            try translatingErrors(of: file.sync())
        }
        guard let listing else { throw GraphError(.corrupt, "\(inputName) is not what martlet backup -to - writes") }
        try listing.verify(directory, fileSystem)
        try translatingErrors(of: fileSystem.syncDirectory(directory))
        return done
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
        let isEncrypted = try input.peek(heading.utf8.count).elementsEqual(heading.utf8)
        let header = isEncrypted ? try input.read(headerByteCount).dropFirst(heading.utf8.count) : []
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
