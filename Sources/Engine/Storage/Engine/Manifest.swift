internal import FileSystem
internal import GraphModel
internal import Security

/// The content of a store's `manifest` file. It names the segment files that make up the base, and holds everything
/// else that a store consists of besides its log. Each checkpoint replaces the file as a whole by renaming, so after a
/// crash either the old or the new one is there.
///
/// Layout: magic `MMAN`, `UInt16` format version, the fields in the order below, `UInt32` CRC-32C of everything before
/// it.
struct Manifest: Sendable {
    static let fileName = "manifest"
    static let magic: [UInt8] = Array("MMAN".utf8)
    static let formatVersion: UInt16 = 12
    /// The oldest version that can still be read. Version 1 has no schema, version 2 no named indexes, version 3 no
    /// requests, version 4 no users, version 5 no capture of changes, version 6 no segments of format 3,
    /// version 7 no versions of analyzers, version 8 no catalog, version 9 no custom roles, version 10 no aliases
    /// and no dates in privileges, version 11 no migration and no hashes of Neo4j.
    static let oldestFormatVersion: UInt16 = 1

    /// The oldest version that can hold this manifest, so that older programs can read it for as long as possible.
    private var neededVersion: UInt16 {
        if schema.hasMigrationContent { return 12 }
        if schema.catalog.hasAliases || schema.accounts.roles.hasTemporalRules { return 11 }
        if !schema.accounts.roles.stored.isEmpty { return 10 }
        if schema.catalog.role != .standard { return 9 }
        if schema.hasAnalyzerVersions { return 8 }
        if hasFormat3 || schema.hasVariants { return 7 }
        if schema.capture != ChangeCapture() { return 6 }
        return schema.accounts.isEmpty ? (requests.isEmpty ? 3 : 4) : 5
    }

    /// All ids are below this. It is twice the 2^35 nodes and relationships that Neo4j 1.8 can store (appendix B of its
    /// manual).
    static let idLimit: UInt64 = 1 << 36

    /// Names one segment file.
    struct SegmentReference: Sendable, Equatable {
        /// The number of the range: its first id divided by the length of a range.
        let range: UInt64
        let name: String
        let byteCount: UInt64
        /// Known only to whoever wrote the file.
        var isFormat3 = false
    }

    var storeID: StoreID
    /// A node segment holds the properties, labels and adjacency of `1 << nodeRangeBits` ids.
    var nodeRangeBits: UInt8
    var relationshipRangeBits: UInt8
    /// The last transaction whose changes are in the segments.
    var position: LogPosition
    /// When the master made that transaction, in ms since 1970.
    var wallClockMilliseconds: Int64
    /// One more than the highest id ever used.
    var nextNodeID: UInt64
    var nextRelationshipID: UInt64
    /// The number of the next checkpoint. It is part of the names of its segments, so no name is used twice.
    var generation: UInt64
    var counts: Counts
    var tokens: TokenTable
    /// Ascending by range. The deltas of a range follow its full file, the oldest first.
    var nodeSegments: [SegmentReference]
    var relationshipSegments: [SegmentReference]
    var schema: Schema
    /// For each populated index, and for each named index, its chunks in the order of their keys. The `range` of a
    /// chunk is its number, from 0. Sorted by rule.
    var indexRuns: [IndexRunReference]
    /// The latest requests that were committed, in the order of the log.
    var requests: [RequestLedger.Entry] = []

    /// Whether it may name segments of format 3. That never ends.
    private(set) var hasFormat3 = false

    /// Call it after adding segments.
    mutating func noteFormats(hasVectors: Bool = false) {
        hasFormat3 = hasFormat3 || hasVectors || (nodeSegments + relationshipSegments).contains(where: \.isFormat3)
    }

    struct IndexRunReference: Sendable, Equatable {
        let rule: SchemaRuleID
        let chunks: [SegmentReference]
    }

    /// Every file that belongs to the base, in the order in which a store copy sends them.
    var allSegments: [SegmentReference] { nodeSegments + relationshipSegments + indexRuns.flatMap(\.chunks) }

    func encode() -> [UInt8] {
        var writer = ByteWriter()
        writer.write(raw: Self.magic)
        let version = neededVersion
        writer.write(version)
        writer.write(storeID.rawValue)
        writer.write(nodeRangeBits)
        writer.write(relationshipRangeBits)
        writer.write(position.epoch.rawValue)
        writer.write(position.transactionID.rawValue)
        writer.write(position.checksum)
        writer.write(wallClockMilliseconds)
        writer.write(nextNodeID)
        writer.write(nextRelationshipID)
        writer.write(generation)
        counts.encode(into: &writer)
        tokens.encode(into: &writer)
        func write(_ list: [SegmentReference]) {
            writer.write(UInt32(list.count))
            for reference in list {
                writer.write(reference.range)
                writer.write(string: reference.name)
                writer.write(reference.byteCount)
            }
        }
        write(nodeSegments)
        write(relationshipSegments)
        schema.encode(into: &writer)
        writer.write(UInt32(indexRuns.count))
        for run in indexRuns {
            writer.write(run.rule.rawValue)
            write(run.chunks)
        }
        if version >= 4 {
            writer.write(UInt32(requests.count))
            for request in requests {
                writer.write(request.transaction.rawValue)
                writer.write(string: request.id.text)
            }
        }
        if version >= 5 { schema.accounts.encode(into: &writer) }
        if version >= 6 {
            writer.write(schema.capture.mode.rawValue)
            writer.write(schema.capture.start.rawValue)
        }
        if version >= 9 { schema.catalog.encode(into: &writer) }
        if version >= 10 { schema.accounts.roles.encode(into: &writer) }
        if version >= 12 {
            writer.write(schema.migration != nil)
            schema.migration?.encode(into: &writer)
        }
        writer.write(CRC32C.checksum(writer.bytes))
        return writer.bytes
    }

    init(decoding bytes: [UInt8], path: String) throws(GraphError) {
        do {
            guard bytes.count >= 10, Array(bytes[..<4]) == Self.magic else {
                throw GraphError(.foreignStore, "\(path): not the manifest of a Martlet store")
            }
            var reader = ByteReader(bytes[4..<bytes.count - 4])
            let version: UInt16 = try reader.read()
            guard version >= Self.oldestFormatVersion, version <= Self.formatVersion else {
                throw GraphError(
                    .formatVersion, "\(path): expected store format \(Self.formatVersion), found \(version)")
            }
            var tail = ByteReader(bytes[(bytes.count - 4)...])
            guard try tail.read(UInt32.self) == CRC32C.checksum(Array(bytes[..<(bytes.count - 4)])) else {
                throw MalformedBytes(offset: bytes.count - 4, detail: "the checksum does not match")
            }
            hasFormat3 = version >= 7
            storeID = StoreID(try reader.read())
            nodeRangeBits = try reader.read()
            relationshipRangeBits = try reader.read()
            guard (4...NodeSegmentBuilder.rangeBitsMaximum).contains(nodeRangeBits),
                (4...30).contains(relationshipRangeBits)
            else {
                throw MalformedBytes(
                    offset: 14, detail: "ranges of 2^\(nodeRangeBits) and 2^\(relationshipRangeBits) ids")
            }
            position = LogPosition(
                epoch: Epoch(try reader.readCounter()), transactionID: TransactionID(try reader.readCounter()),
                checksum: try reader.read())
            wallClockMilliseconds = try reader.read()
            nextNodeID = try reader.read()
            nextRelationshipID = try reader.read()
            guard max(nextNodeID, nextRelationshipID) <= Self.idLimit else {
                throw MalformedBytes(
                    offset: 56,
                    detail: "ids up to \(max(nextNodeID, nextRelationshipID)) are more than a store can have")
            }
            generation = try reader.readCounter()
            counts = try Counts(&reader)
            tokens = try TokenTable(&reader)
            nodeSegments = try Self.references(&reader)
            relationshipSegments = try Self.references(&reader)
            schema = Schema()
            indexRuns = []
            if version >= 2 {
                schema = try Schema(&reader, hasManualIndexes: version >= 3)
                indexRuns = try Self.indexRuns(&reader, schema)
            }
            if version >= 4 { requests = try Self.requests(&reader, through: position.transactionID) }
            if version >= 5 { schema.accounts = try Accounts(&reader) }
            if version >= 6 {
                schema.capture = try ChangeCapture(mode: CaptureMode(&reader), start: TransactionID(reader.read()))
            }
            if version >= 9 { schema.catalog = try Catalog(&reader) }
            if version >= 10 { schema.accounts.roles = try CustomRoles(&reader) }
            if version >= 12, try reader.readBool() { schema.migration = try Migration(&reader) }
            for name in allSegments.map(\.name) where !Self.isSegmentName(name) {
                throw MalformedBytes(offset: 0, detail: "\"\(name)\" is no name of a segment")
            }
        } catch let error as GraphError {
            throw error
        } catch {
            throw GraphError(.corrupt, "\(path): \(error)")
        }
    }

    private static func references(_ reader: inout ByteReader) throws(MalformedBytes) -> [SegmentReference] {
        var references: [SegmentReference] = []
        for _ in 0..<(try reader.readCount(minimumByteCountOfElement: 20)) {
            references.append(
                SegmentReference(range: try reader.read(), name: try reader.readString(), byteCount: try reader.read()))
        }
        return references
    }

    private static func indexRuns(
        _ reader: inout ByteReader, _ schema: Schema
    ) throws(MalformedBytes) -> [IndexRunReference] {
        var runs: [IndexRunReference] = []
        for _ in 0..<(try reader.readCount(minimumByteCountOfElement: 8)) {
            let rule = SchemaRuleID(try reader.read())
            guard schema.rule(rule).map({ $0.hasIndex || $0.variant.isSearch }) ?? (schema.manualIndex(rule) != nil),
                runs.last.map({ $0.rule < rule }) ?? true
            else {
                throw MalformedBytes(offset: reader.offset, detail: "an index run of \(rule), which has none")
            }
            runs.append(IndexRunReference(rule: rule, chunks: try references(&reader)))
        }
        return runs
    }

    private static func requests(
        _ reader: inout ByteReader, through end: TransactionID
    ) throws(MalformedBytes) -> [RequestLedger.Entry] {
        var requests: [RequestLedger.Entry] = []
        for _ in 0..<(try reader.readCount(minimumByteCountOfElement: 13)) {
            let transaction = TransactionID(try reader.read())
            guard transaction > requests.last?.transaction ?? .zero, transaction <= end else {
                throw MalformedBytes(offset: reader.offset - 8, detail: "a request of \(transaction) out of order")
            }
            requests.append(.init(id: try RequestID(&reader), transaction: transaction))
        }
        return requests
    }

    init(storeID: StoreID, nodeRangeBits: UInt8, relationshipRangeBits: UInt8, wallClockMilliseconds: Int64) {
        self.storeID = storeID
        self.nodeRangeBits = nodeRangeBits
        self.relationshipRangeBits = relationshipRangeBits
        self.wallClockMilliseconds = wallClockMilliseconds
        position = .zero
        nextNodeID = 0
        nextRelationshipID = 0
        generation = 1
        counts = Counts()
        tokens = TokenTable()
        nodeSegments = []
        relationshipSegments = []
        schema = Schema()
        indexRuns = []
    }

    static func segmentName(_ kind: SegmentFile.Kind, range: UInt64, generation: UInt64) -> String {
        "\(kind == .nodes ? "nodes" : "relationships").\(range).\(generation).seg"
    }

    static func isSegmentName(_ name: String) -> Bool { name.hasSuffix(".seg") && !name.contains("/") }
}

extension Store {
    /// The versions of stores that this program opens; it writes the newest.
    package static var formatVersions: ClosedRange<UInt16> { Manifest.oldestFormatVersion...Manifest.formatVersion }
}
