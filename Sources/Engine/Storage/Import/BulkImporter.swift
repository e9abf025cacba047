public import FileSystem
public import GraphModel

/// Imports CSV files into a new store. It writes the store's segments directly, without transactions. The result is an
/// ordinary store whose last transaction is 1.
///
/// The import has three stages:
/// 1. Nodes. They get their ids in the order of their rows.
/// 2. Relationships, likewise. Their ends are found by the ids in the files.
/// 3. The adjacency of nodes, by an external sort.
///
/// What always holds:
/// - Memory stays below a limit. Data that does not fit goes to temporary files in the directory.
/// - A row that cannot be imported is reported with its file and line. Too many of them end the import.
/// - An import that fails leaves the directory empty.
/// - The content of the store depends on the files only, not on limits or threads.
public final class BulkImporter {
    /// One or more files with the same columns. The first row of the first file is the header. That file may also hold
    /// the header alone.
    public struct Input: Sendable {
        public let paths: [String]
        /// Labels that every node of these files gets, or the type of relationships whose row names none. Labels in the
        /// rows are added to these.
        public let names: [String]
        public init(paths: [String], names: [String] = []) {
            self.paths = paths
            self.names = names
        }
        public init(path: String, names: [String] = []) { self.init(paths: [path], names: names) }
    }

    public struct Options: Sendable {
        public var separator = UInt8(ascii: ",")
        /// Whether the user has chosen the separator. If not, another one is used when the header makes sense only with
        /// that. Any separator but a comma counts as chosen.
        public var separatorIsGiven = false
        /// How encodings, numbers and dates are written, where the files do not show it.
        public var format = ImportFormat()
        /// Separates the elements of an array, and the labels in a `:LABEL` column.
        public var arraySeparator = UInt8(ascii: ";")
        /// The character around fields that contain separators or line breaks. With nil, no character has this meaning.
        public var quote: UInt8? = UInt8(ascii: "\"")
        /// The import fails when there are more bad rows than this.
        public var badRowCountMaximum = 1000
        /// The import also fails when a larger share than this of an input's rows is bad (0 to 1). Then something is
        /// wrong with the whole file. Inputs with fewer than ten rows fail only when all rows are bad. Rows that
        /// repeat an id do not count here.
        public var badRowShareMaximum = 0.1
        /// With true, relationships without their nodes do not count toward that share either. With false, one ends the import.
        package var skipsMissingEnds: Bool?
        /// With false, a repeated id ends the import.
        package var skipsRepeatedIDs: Bool = true
        /// Whether a row with an empty `:ID` is a node, which no relationship can name.
        package var takesEmptyIDs: Bool = false
        /// How much memory the process may use for the import, in bytes; at least 128 MiB are sensible. The adjacency
        /// of a single range of nodes, or a single row, can need more than that by itself.
        public var memoryByteCountMaximum = 1 << 30
        /// The part of the memory for ids, nodes and adjacency, which grow with the graph. The rest, about 112 MiB, is
        /// for batches of rows and for segments that are being built.
        var heldByteCountMaximum: Int { max(memoryByteCountMaximum - (112 << 20), memoryByteCountMaximum / 4) }
        public var nodeRangeBits: UInt8 = 14
        public var relationshipRangeBits: UInt8 = 17
        var wishes: CSVDialect.Wishes {
            let byte = format.separator.map(DialectRewriter.byte(of:)) ?? separator
            let rewriter = (format.separator ?? (separator < 0x80 ? Unicode.Scalar(separator) : nil)).flatMap {
                DialectRewriter(separator: $0, quote: quote, hasBackslashEscapes: format.hasBackslashEscapes)
            }
            return CSVDialect.Wishes(
                separator: byte, separatorIsGiven: separatorIsGiven || byte != UInt8(ascii: ",") || rewriter != nil,
                quote: quote, skippedLineCount: format.skippedLineCount ?? 0,
                guessesHeader: format.skippedLineCount == nil, rewriter: rewriter, cleanup: format.cleanup)
        }
        public init() {}
    }

    public struct Progress: Sendable {
        public let stage: String
        /// The part of this stage that is done, 0 to 1.
        public let part: Double
        public let rowCount: Int
    }

    /// A row that the import left out.
    public struct BadRow: Sendable, CustomStringConvertible {
        public let path: String
        /// The line where the row begins. The first line of a file is 1.
        public let line: UInt64
        public let reason: String

        package init(path: String, line: UInt64, reason: String) {
            self.path = path
            self.line = line
            self.reason = reason
        }

        public var description: String { "\(path):\(line): \(reason)" }
    }

    public struct Statistics: Sendable {
        public internal(set) var nodeCount = 0
        public internal(set) var relationshipCount = 0
        public internal(set) var propertyCount = 0
        public internal(set) var badRowCount = 0
        /// Fields whose text stands for a missing value, such as `NULL`.
        public internal(set) var nullFieldCount = 0
        /// Messages for the user about files that were read in an unusual way, for example with another separator.
        public internal(set) var notes: [String] = []
        public internal(set) var storeByteCount: UInt64 = 0
        /// Bytes written to temporary files.
        public internal(set) var spilledByteCount: UInt64 = 0
        public internal(set) var storeID = StoreID.none
        /// The number of nodes with each label and of relationships of each type, in the order in which the names first
        /// occurred.
        public internal(set) var labels: [(name: String, nodeCount: Int)] = []
        public internal(set) var types: [(name: String, relationshipCount: Int)] = []
        public internal(set) var propertyKeyCount = 0
        public internal(set) var seconds = 0.0
        /// The most memory that the process used, in bytes. Mapped files count.
        public internal(set) var peakMemoryByteCount: UInt64 = 0

        public var rowCount: Int { nodeCount + relationshipCount }
        public var rowsPerSecond: Double { seconds > 0 ? Double(rowCount) / seconds : 0 }
    }

    let directory: String
    let fileSystem: any FileSystem
    let options: Options
    let onProgress: (Progress) -> Void
    let onBadRow: (BadRow) -> Void
    let rules: ImportValueRules
    /// The bad rows of the input that is being read.
    var tally = BadRowTally()
    /// The problems in the last input that had bad rows.
    var lastProblems = ""
    var statistics = Statistics()
    var tokens = TokenTable()
    var counts = Counts()
    var idSpaces: [CodeUnitKey: ImportIDMap] = [:]
    var rows: ImportedRows
    var labelSets: [[TokenID]] = []
    var labelSetNumbers: [[TokenID]: UInt32] = [:]
    var manifest: Manifest
    /// Ids that were left out, because the nodes keep those of another database.
    var skippedNodeIDCount = 0
    var nodeIDCount: Int { statistics.nodeCount + skippedNodeIDCount }
    /// The size of all files of this stage, and of those that are done, in bytes.
    var stageByteCount: UInt64 = 0
    var stageDoneByteCount: UInt64 = 0

    public init(
        into directory: String, fileSystem: any FileSystem = POSIXFileSystem(), options: Options = Options(),
        onProgress: @escaping (Progress) -> Void = { _ in }, onBadRow: @escaping (BadRow) -> Void = { _ in }
    ) {
        self.directory = directory
        self.fileSystem = fileSystem
        self.options = options
        self.onProgress = onProgress
        self.onBadRow = onBadRow
        rules = ImportValueRules(options.format)
        rows = ImportedRows(
            rangeLength: 1 << Int(options.nodeRangeBits), heldByteCountMaximum: options.heldByteCountMaximum / 4,
            file: SpillFile(directory + "/import-nodes.tmp", fileSystem))
        manifest = Manifest(
            storeID: StoreID(UInt64.random(in: 1 ... .max)), nodeRangeBits: options.nodeRangeBits,
            relationshipRangeBits: options.relationshipRangeBits, wallClockMilliseconds: wallClockMilliseconds())
    }

    /// Runs the import. The directory must be empty or missing. Throws `.argumentError` with file and line when the
    /// files cannot be imported.
    public func run(nodes: [Input], relationships: [Input]) throws(GraphError) -> Statistics {
        try run { () throws(GraphError) in
            try beginStage(nodes)
            for input in nodes { try importNodes(input) }
            // When every row was bad, an empty store would hide that.
            if statistics.nodeCount == 0 { try requireNoBadRows() }
        } addingRelationships: { stage throws(GraphError) in
            try beginStage(relationships)
            let earlier = statistics.badRowCount
            for input in relationships { try importRelationships(input, &stage) }
            if stage.count == 0, statistics.badRowCount > earlier { try requireNoBadRows() }
        }
    }

    func run(
        addingNodes: () throws(GraphError) -> Void,
        addingRelationships: (inout RelationshipStage) throws(GraphError) -> Void
    ) throws(GraphError) -> Statistics {
        let start = monotonicNanoseconds()
        do throws(FileError) {
            try fileSystem.createDirectory(directory)
            let present = try fileSystem.list(directory)
            guard present.isEmpty else {
                throw FileError(
                    .exists, operation: "import into", path: directory,
                    detail: "the directory is not empty (\(present[0])); name a new one")
            }
        } catch {
            throw GraphError(error)
        }
        do throws(GraphError) {
            try addingNodes()
            try writeStore(addingRelationships)
        } catch {
            removeEverything()
            throw error
        }
        statistics.notes += rules.notes
        statistics.storeID = manifest.storeID
        statistics.storeByteCount = (manifest.nodeSegments + manifest.relationshipSegments).reduce(0) {
            $0 + $1.byteCount
        }
        statistics.labels = (0..<tokens.count(.label)).map {
            (tokens.name(.label, TokenID($0)) ?? "", counts.nodes(label: TokenID($0)))
        }
        statistics.types = (0..<tokens.count(.relationshipType)).map {
            (tokens.name(.relationshipType, TokenID($0)) ?? "", counts.relationships(type: TokenID($0)))
        }
        statistics.propertyKeyCount = tokens.count(.propertyKey)
        statistics.seconds = Double(monotonicNanoseconds() - start) / 1e9
        statistics.peakMemoryByteCount = peakResidentByteCount()
        return statistics
    }

    private func writeStore(
        _ addingRelationships: (inout RelationshipStage) throws(GraphError) -> Void
    ) throws(GraphError) {
        try translatingErrors(of: rows.finish())
        var stage = try makeRelationshipStage()
        do throws(GraphError) {
            try addingRelationships(&stage)
            try finish(&stage)
        } catch {
            stage.writer.stop()
            throw error
        }
        idSpaces = [:]
        try writeNodeSegments(&stage.partitions)
        do throws(FileError) {
            statistics.spilledByteCount = rows.file.byteCount + stage.partitions.file.byteCount
            try rows.remove()
            try stage.partitions.remove()
            try fileSystem.syncDirectory(directory)
            manifest.counts = counts
            manifest.tokens = tokens
            manifest.nextNodeID = UInt64(nodeIDCount)
            manifest.nextRelationshipID = UInt64(stage.count)
            manifest.generation = 2
            manifest.position = LogPosition(
                epoch: .zero, transactionID: TransactionID(1),
                checksum: LogEntryHeader.chain(manifest.storeID.rawValue, UInt32(truncatingIfNeeded: counts.nodes), 1))
            _ = try LogFile.create(
                in: directory, fileSystem, storeID: manifest.storeID, before: manifest.position)
            try fileSystem.replace(directory + "/" + Manifest.fileName, with: manifest.encode())
        } catch {
            throw GraphError(error)
        }
    }

    private func requireNoBadRows() throws(GraphError) {
        if statistics.badRowCount == 0 { return }
        throw GraphError(.argumentError, "no row could be taken, and nothing was imported: \(lastProblems)")
    }

    /// The directory was empty at the beginning, so everything in it belongs to this import.
    private func removeEverything() {
        do throws(FileError) {
            for name in try fileSystem.list(directory) { try fileSystem.remove(directory + "/" + name) }
        } catch {
            onBadRow(BadRow(path: directory, line: 0, reason: "what the import left could not be removed: \(error)"))
        }
    }

    private func beginStage(_ inputs: [Input]) throws(GraphError) {
        stageDoneByteCount = 0
        do throws(FileError) {
            stageByteCount = try ImportSource.byteCount(inputs.flatMap(\.paths), fileSystem)
        } catch {
            throw GraphError(.argumentError, error.description)
        }
    }

    func report(_ stage: String, _ consumedByteCount: UInt64, _ rowCount: Int) {
        let part = stageByteCount == 0 ? 1 : Double(consumedByteCount) / Double(stageByteCount)
        onProgress(Progress(stage: stage, part: part, rowCount: rowCount))
    }

    /// The number of a name in the new store.
    package func token(_ kind: TokenKind, _ name: String) -> TokenID {
        if let token = tokens.token(kind, name) { return token }
        let token = TokenID(tokens.count(kind))
        _ = tokens.add(kind, token, name)
        return token
    }

    /// Records a bad row. Throws when there are too many of them.
    ///
    /// - Parameters:
    ///   - rowCount: more than one when an open quote made other rows part of this one.
    ///   - isSkipped: true for a fault that is no sign of a wrong format, false for one that the user does not tolerate.
    func bad(_ path: String, _ line: UInt64, _ what: String, rowCount: Int = 1, isSkipped: Bool? = nil)
        throws(GraphError)
    {
        statistics.badRowCount += rowCount
        let row = BadRow(path: path, line: line, reason: what)
        if isSkipped == false { throw GraphError(.argumentError, "\(row); nothing was imported") }
        if isSkipped == nil { tally.add(row, rowCount: rowCount) }
        onBadRow(row)
        if statistics.badRowCount > options.badRowCountMaximum {
            throw GraphError(
                .argumentError,
                "more than \(options.badRowCountMaximum) bad rows, the last at \(path):\(line): \(what)")
        }
    }
}
