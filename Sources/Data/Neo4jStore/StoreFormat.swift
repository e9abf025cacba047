package import GraphModel
internal import FileSystem

/// Which Neo4j has written a store, and how its records lie.
package struct StoreFormat {
    /// Only those that changed something that is read here.
    enum Release: Comparable { case v1, v2, v21, v22, v23, v31, v4, v5 }

    enum Layout {
        case standard
        /// Pages of 8192 bytes are filled up behind their last record.
        case aligned
        case highLimit
    }

    /// For people: `v0.A.0, Neo4j 1.5 to 1.9`.
    package let name: String
    let release: Release
    let layout: Layout
    /// From Neo4j 5 on, the bytes by which a log names its store: a version, the time of its creation, and a random number.
    let storeID: [UInt8]

    private static let storeIDByteCount: Int = 17
    private static let slotByteCount = 9
    private static let signOfVersion5: UInt64 = 0xCF1B_BCDC_B7A5_6463
    private static let known: [String: (releases: String, release: Release, layout: Layout)] = [
        "v0.A.0": ("1.5 to 1.9", .v1, .standard), "v0.A.1": ("2.0", .v2, .standard),
        "v0.A.3": ("2.1", .v21, .standard), "v0.A.5": ("2.2", .v22, .standard), "v0.A.6": ("2.3", .v23, .standard),
        "v0.A.7": ("3.0 or 3.1", .v23, .standard), "v0.A.8": ("3.2 or 3.3", .v31, .standard),
        "v0.A.9": ("3.4 or 3.5", .v31, .standard),
        "vE.H.0": ("3.0", .v23, .highLimit), "vE.H.0b": ("3.0", .v23, .highLimit), "vE.H.2": ("3.1", .v31, .highLimit),
        "vE.H.3": ("3.2 or 3.3", .v31, .highLimit), "vE.H.4": ("3.4 or 3.5", .v31, .highLimit),
        "SF4.0.0": ("4.0 to 4.2", .v4, .standard), "AF4.1.a": ("4.1 or 4.2", .v4, .aligned),
        "SF4.3.0": ("4.3 or 4.4", .v4, .standard), "AF4.3.0": ("4.3 or 4.4", .v4, .aligned),
        "record/standard/1.1": ("5 or later", .v5, .standard), "record/aligned/1.1": ("5 or later", .v5, .aligned),
        "record/standard/0.1": ("5 or later", .v5, .standard), "record/aligned/0.1": ("5 or later", .v5, .aligned),
    ]

    /// What to do about a format without a public description.
    static let wayAroundClosedFormats =
        "import from the running Neo4j with --from-bolt, or convert it with neo4j-admin database copy --to-format=aligned"

    /// Reads the file `neostore`. Throws `.formatVersion` with the way out.
    package init(metadata bytes: [UInt8], path: String) throws(GraphError) {
        if bytes.firstRange(of: Array("NeoStore v0.9".utf8)) != nil {
            throw GraphError(
                .formatVersion,
                "\(path) is older than Neo4j 1.5: open it once with Neo4j 1.8 and allow_store_upgrade=true")
        }
        let version = try decoding(path) { () throws(MalformedBytes) in try Self.version(bytes) }
        guard let known = Self.known[version] else {
            throw GraphError(
                .formatVersion,
                "\(path) has the format \(version.debugDescription), which cannot be read: \(Self.wayAroundClosedFormats)"
            )
        }
        (name, release, layout) = ("\(version), Neo4j \(known.releases)", known.release, known.layout)
        let identity = release == .v5 ? try? Self.identity(bytes) : nil
        storeID = Array(identity?.prefix(Self.storeIDByteCount) ?? [])
    }

    /// The value in a slot of `neostore`.
    static func slot(_ number: Int, _ bytes: [UInt8]) throws(MalformedBytes) -> UInt64 {
        var reader = BigEndianReader(bytes)
        try reader.skip(number * slotByteCount + 1)
        return try reader.read()
    }

    private static func version(_ bytes: [UInt8]) throws(MalformedBytes) -> String {
        let word = try slot(4, bytes)
        guard word == signOfVersion5 else {
            let letters = withUnsafeBytes(of: word.littleEndian, Array.init)
            return String(decoding: letters.dropFirst().prefix(Int(letters[0])), as: UTF8.self)
        }
        var reader = BigEndianReader(try identity(bytes))
        try reader.skip(storeIDByteCount)
        let engine = try reader.utf8(Int(reader.byte()))
        let family = try reader.utf8(Int(reader.byte()))
        return "\(engine)/\(family)/\(try reader.byte()).\(try reader.byte())"
    }

    /// From Neo4j 5 on: the ``storeID``, and then the format.
    private static func identity(_ bytes: [UInt8]) throws(MalformedBytes) -> [UInt8] {
        var identity: [UInt8] = []
        for number in 5...12 { identity += withUnsafeBytes(of: try slot(number, bytes).bigEndian, Array.init) }
        return identity
    }

    /// Whether a file that was closed ends in a text with its kind and version.
    var hasTrailers: Bool { release <= .v22 }
    var hasLabels: Bool { release >= .v2 }

    var nodeByteCount: Int { layout == .highLimit ? 16 : release == .v1 ? 9 : release == .v2 ? 14 : 15 }
    var relationshipByteCount: Int { layout == .highLimit ? 32 : release <= .v2 ? 33 : 34 }
    var propertyByteCount: Int { layout == .highLimit ? 48 : 41 }
    var dynamicHeaderByteCount: Int { layout == .highLimit ? 12 : 8 }
}

/// The files of a store that an import reads.
enum StoreFile: String, CaseIterable {
    case nodes = "neostore.nodestore.db"
    case labelLists = "neostore.nodestore.db.labels"
    case relationships = "neostore.relationshipstore.db"
    case properties = "neostore.propertystore.db"
    case strings = "neostore.propertystore.db.strings"
    case arrays = "neostore.propertystore.db.arrays"
    case keys = "neostore.propertystore.db.index"
    case keyNames = "neostore.propertystore.db.index.keys"
    case types = "neostore.relationshiptypestore.db"
    case typeNames = "neostore.relationshiptypestore.db.names"
    case labels = "neostore.labeltokenstore.db"
    case labelNames = "neostore.labeltokenstore.db.names"
    case schema = "neostore.schemastore.db"

    static let metadataName = "neostore"
    static let indexListName = "index.db"

    /// The first word of the text at its end.
    var trailerWord: String {
        switch self {
        case .nodes: "NodeStore"
        case .relationships: "RelationshipStore"
        case .properties: "PropertyStore"
        case .strings, .keyNames, .typeNames, .labelNames: "StringPropertyStore"
        case .arrays, .labelLists: "ArrayPropertyStore"
        case .keys: "PropertyIndexStore"
        case .types: "RelationshipTypeStore"
        case .labels: "LabelTokenStore"
        case .schema: "SchemaStore"
        }
    }

    func exists(in format: StoreFormat) -> Bool {
        format.hasLabels || ![.labelLists, .labels, .labelNames, .schema].contains(self)
    }

    /// nil for a dynamic store, which has the length in its first record.
    func recordByteCount(in format: StoreFormat) -> Int? {
        switch self {
        case .nodes: format.nodeByteCount
        case .relationships: format.relationshipByteCount
        case .properties: format.propertyByteCount
        case .keys: 9
        case .types, .labels: 5
        case .schema: format.release >= .v4 ? 8 : nil
        case .labelLists, .strings, .arrays, .keyNames, .typeNames, .labelNames: nil
        }
    }
}
