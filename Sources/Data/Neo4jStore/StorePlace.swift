internal import FileSystem
internal import GraphModel

/// The directory that holds a store's files.
struct StorePlace {
    let directory: String
    /// The dump or the store that the files were taken from; nil for a store's own directory.
    var origin: String?
    private var fileSystem: POSIXFileSystem { POSIXFileSystem() }

    init(_ directory: String, takenFrom origin: String? = nil) {
        self.directory = directory
        self.origin = origin
    }

    /// Finds a store in its own directory, in Neo4j's directory `data`, or in Neo4j's home. Throws `.configuration` when
    /// there is none, and `.formatVersion` for the block format.
    init(finding path: String, database: String?) throws(GraphError) {
        let names = database.map { [$0] } ?? ["neo4j", "graph.db"]
        let below = ["/", "/data/", "/databases/", "/data/databases/"].flatMap { parent in names.map { parent + $0 } }
        for directory in ([""] + below).map({ path + $0 }) {
            let place = StorePlace(directory)
            try place.requireRecordFormat(place.list())
            if place.has(StoreFile.metadataName) {
                self = place
                return
            }
        }
        throw GraphError(
            .configuration, "\(path) holds no store of Neo4j: name the directory with the file neostore, or a dump")
    }

    /// Throws `.formatVersion` when the files are those of the block format.
    func requireRecordFormat(_ names: [String]) throws(GraphError) {
        guard names.contains(where: { $0.hasPrefix("block.") && $0.hasSuffix(".db") }) else { return }
        throw GraphError(
            .formatVersion,
            "\(origin ?? directory) has the block format, which has no public description: \(StoreFormat.wayAroundClosedFormats)"
        )
    }

    /// From Neo4j 3 on it is that of the directory.
    var databaseName: String { String(absolutePath(directory).split(separator: "/").last { $0 != "." } ?? "") }

    /// What messages call a file.
    func name(of file: String) -> String { origin.map { "\(file) in \($0)" } ?? directory + "/" + file }

    func has(_ file: String) -> Bool { fileSystem.exists(directory + "/" + file) }

    /// Empty for a directory that is missing.
    func list(_ below: String = ".") throws(GraphError) -> [String] {
        has(below + "/") ? try reading(fileSystem.list(directory + "/" + below)) : []
    }

    func open(_ file: String) throws(GraphError) -> any File {
        guard has(file) else { throw GraphError(.corrupt, "\(name(of: file)) is missing") }
        return try reading(fileSystem.open(directory + "/" + file, .readOnly))
    }

    func byteCount(of file: String) throws(GraphError) -> UInt64 {
        let content = try open(file)
        return try reading(content.byteCount())
    }

    /// A file that is small by its nature. Throws `.corrupt` for a longer one.
    func read(_ file: String, byteCountMaximum: Int = 16 << 20) throws(GraphError) -> [UInt8] {
        let content = try open(file)
        let byteCount = try reading(content.byteCount())
        guard byteCount <= byteCountMaximum else {
            throw GraphError(.corrupt, "\(name(of: file)) has \(byteCount) bytes; at most \(byteCountMaximum) are read")
        }
        return try content.bytes(at: 0, count: Int(byteCount))
    }

    /// Decodes such a file.
    func decode<R>(_ file: String, _ body: (inout BigEndianReader) throws(MalformedBytes) -> R) throws(GraphError) -> R
    {
        var reader = BigEndianReader(try read(file))
        return try decoding(name(of: file)) { () throws(MalformedBytes) in try body(&reader) }
    }

    /// The numbers behind a prefix among the names in a directory.
    func numbers(behind prefix: String, in below: String = ".", radix: Int = 10) throws(GraphError) -> [UInt64] {
        try list(below).filter { $0.hasPrefix(prefix) }.compactMap { UInt64($0.dropFirst(prefix.count), radix: radix) }
    }

    /// The highest of them.
    func newest(_ prefix: String, in below: String = ".", radix: Int = 10) throws(GraphError) -> UInt64? {
        try numbers(behind: prefix, in: below, radix: radix).max()
    }

    /// Throws `.storeLocked` while a Neo4j has the store open.
    func requireUnlocked(_ format: StoreFormat) throws(GraphError) {
        let own = try list().filter { $0.hasSuffix("lock") || $0.hasPrefix(StoreFile.metadataName) }
        let options = format.release == .v5 ? "--while-running or --from-bolt" : "--from-bolt"
        for file in own + ["../store_lock"] where isRecordLocked(directory + "/" + file) {
            throw GraphError(
                .storeLocked, "a running Neo4j holds \(name(of: file)): stop it, or import from it with \(options)")
        }
    }
}
