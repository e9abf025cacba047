internal import FileSystem
internal import GraphModel
internal import S3
internal import Storage

/// Backups below one path of a bucket. `docs/internals/formats/backup-offsite.md`.
///
/// Each file is an object under a name that follows from its content, so generations share it. A generation exists once
/// its index does, which is written last.
struct Bucket: Sendable {
    static let formatKey = "format"
    static let filesPrefix = "files/"
    static let generationsPrefix = "generations/"
    private static let heading = "martlet bucket 2"
    /// Version 1 differs only in the keys of the log, and ``BucketLog`` reads both.
    private static let readableHeadings: Set<Substring> = ["martlet bucket 1", heading[...]]

    /// What one backup consists of.
    struct Generation: Sendable {
        let listing: BackupListing
        /// The object of each of the listing's files.
        let objects: [String]
        /// Whether it was made with `--keep`.
        let isOneOfSeveral: Bool
    }

    let client: S3Client
    let envelope: Envelope
    var url: String { client.url }

    /// Throws `.configuration` when the path holds something else, or was written with another key.
    init(_ url: String, _ options: OffsiteOptions) throws(GraphError) {
        var settings = S3Client.Options()
        (settings.endpoint, settings.region) = (options.endpoint, options.region)
        (settings.usesPathStyle, settings.patienceSeconds) = (options.usesPathStyle, options.patienceSeconds)
        client = try S3Client(url, settings)
        envelope = try Envelope(keyPath: options.keyPath)
        try checkFormat()
    }

    /// Whether the path has been written to.
    @discardableResult
    func checkFormat() throws(GraphError) -> Bool {
        guard try translatingErrors(of: client.list(Self.formatKey)).contains(where: { $0.name.isEmpty }) else {
            // Consoles make an empty object for a folder.
            let present = try translatingErrors(of: client.list("", limit: 1)).map(\.name)
            if present.contains(Self.formatKey) { return try checkFormat() }
            guard let stranger = present.first(where: { !$0.isEmpty && !$0.hasPrefix(BucketLease.prefix) }) else {
                return false
            }
            throw GraphError(
                .configuration, "\(url) holds something else than backups (\(stranger)): name a path of their own")
        }
        let lines = String(decoding: try translatingErrors(of: client.get(Self.formatKey)), as: UTF8.self).split(
            separator: "\n")
        guard lines.count == 2, Self.readableHeadings.contains(lines[0]) else {
            throw GraphError(.formatVersion, "\(url)/\(Self.formatKey): does not begin with \"\(Self.heading)\"")
        }
        try envelope.require(keyName: String(lines[1].trimmingPrefix("key ")), of: url)
        return true
    }

    func writeFormat() throws(FileError) {
        try client.put(Self.formatKey, Array("\(Self.heading)\nkey \(envelope.keyName)\n".utf8))
    }

    // MARK: Small objects

    func get(_ key: String) throws(FileError) -> [UInt8] { try envelope.open(client.get(key), as: key) }
    func put(_ key: String, _ bytes: [UInt8]) throws(FileError) { try client.put(key, envelope.seal(bytes, as: key)) }

    /// Oldest first.
    func generationNames() throws(FileError) -> [String] {
        try client.list(Self.generationsPrefix).map(\.name).filter(BackupGeneration.isName)
    }

    func generation(_ name: String) throws(FileError) -> Generation {
        let path = "\(url)/\(Self.generationsPrefix)\(name)"
        let parts = try get(Self.generationsPrefix + name).split(
            separator: 10, maxSplits: 2, omittingEmptySubsequences: false)
        guard parts.count == 3, let listing = try? BackupListing(decoding: Array(parts[2]), path: path),
            case let objects = String(decoding: parts[1], as: UTF8.self).split(separator: " ").map(String.init),
            objects.count == listing.files.count, listing.files.allSatisfy({ !$0.name.contains("/") })
        else { throw FileError(.io, operation: "read", path: path, detail: "the index of this generation is damaged") }
        return Generation(listing: listing, objects: objects, isOneOfSeveral: parts[0].elementsEqual("several".utf8))
    }

    /// Makes a generation exist, and reads its index back.
    func publish(_ generation: Generation, as name: String) throws(FileError) {
        let key = Self.generationsPrefix + name
        let head = "\(generation.isOneOfSeveral ? "several" : "single")\n\(generation.objects.joined(separator: " "))\n"
        let bytes = Array(head.utf8) + generation.listing.encode()
        try put(key, bytes)
        do throws(FileError) { if try get(key) == bytes { return } } catch  where error.kind == .io {}
        try client.remove(key)
        throw FileError(.other, operation: "put", path: "\(url)/\(key)", detail: "the store gives back other bytes")
    }
}
