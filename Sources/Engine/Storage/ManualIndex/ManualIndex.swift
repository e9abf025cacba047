internal import FileSystem
internal import GraphModel
internal import LuceneQuery

/// A named index, which clients fill by hand. It finds an entity by the (key, value) pairs that were added for it.
/// These are independent of the entity's properties.
public struct ManualIndex: Sendable, Equatable {
    /// Named indexes and the rules of the schema are numbered together.
    public let id: SchemaRuleID
    /// Unique among the named indexes for this kind of entity.
    public let name: String
    public let entity: SchemaRule.EntityKind
    /// The settings `provider` and `type`, and any others that were given; see chapter 14.10 of the manual.
    public let configuration: [String: String]
    let analyzer: Analyzer

    static let defaultConfiguration = ["provider": "lucene", "type": "exact"]
    /// The most settings that an index can have.
    static let settingCountMaximum = 64

    /// Throws `.argumentError` when the name is empty or a setting is wrong.
    init(
        id: SchemaRuleID, name: String, entity: SchemaRule.EntityKind, configuration: [String: String]
    ) throws(GraphError) {
        if name.isEmpty { throw GraphError(.argumentError, "the name of an index cannot be empty") }
        let complete = configuration.merging(Self.defaultConfiguration) { given, _ in given }
        guard complete.count <= Self.settingCountMaximum else {
            throw GraphError(.argumentError, "index `\(name)`: more than \(Self.settingCountMaximum) settings")
        }
        if let provider = complete["provider"], provider.lowercased() != "lucene" {
            throw GraphError(.argumentError, "index `\(name)`: provider is \"\(provider)\": there is only lucene")
        }
        let (analyzer, wrong) = Analyzer.configured(complete)
        guard let analyzer else { throw GraphError(.argumentError, "index `\(name)`: \(wrong)") }
        self.id = id
        self.name = name
        self.entity = entity
        self.configuration = complete
        self.analyzer = analyzer
    }

    /// Whether a client that gives this configuration means an index like this one. Settings that it leaves out do not
    /// count.
    func fits(_ given: [String: String]) -> Bool {
        given.allSatisfy { key, value in configuration[key].map { codeUnitsEqual($0, value) } ?? false }
    }

    /// This index in the form of a schema rule, so that the code for property indexes can work with it. The rule has no
    /// label and no properties.
    var rule: SchemaRule {
        SchemaRule(id: id, name: name, kind: .index, entity: entity, token: .max, keys: [], state: .online)
    }

    // MARK: Bytes

    func encode(into writer: inout ByteWriter) {
        writer.write(id.rawValue)
        writer.write(string: name)
        writer.write(entity.rawValue)
        writer.write(UInt32(configuration.count))
        for (key, value) in configuration.sorted(by: { codeUnitOrder($0.key, $1.key) < 0 }) {
            writer.write(string: key)
            writer.write(string: value)
        }
    }

    init(_ reader: inout ByteReader) throws(MalformedBytes) {
        let start = reader.offset
        let id = SchemaRuleID(try reader.read())
        let name = try reader.readString()
        let number: UInt8 = try reader.read()
        guard let entity = SchemaRule.EntityKind(rawValue: number) else {
            throw MalformedBytes(offset: reader.offset - 1, detail: "\(number) is no kind of entity of an index")
        }
        var configuration: [String: String] = [:]
        for _ in 0..<(try reader.readCount(minimumByteCountOfElement: 8)) {
            configuration[try reader.readString()] = try reader.readString()
        }
        do throws(GraphError) {
            try self.init(id: id, name: name, entity: entity, configuration: configuration)
        } catch {
            throw MalformedBytes(offset: start, detail: error.message)
        }
    }
}

/// The settings of an automatic index: whether it is on, and which properties it contains.
public struct AutoIndexing: Sendable, Equatable {
    public internal(set) var isEnabled = false
    /// The names of the properties, in the order in which they were added.
    public internal(set) var keys: [String] = []

    /// The most bytes that the names may take together. Every change of the settings writes all of them to the log.
    static let keysByteCountMaximum = 65_536

    func follows(_ key: String) -> Bool { keys.contains { codeUnitsEqual($0, key) } }

    func encode(into writer: inout ByteWriter) {
        writer.write(isEnabled)
        writer.write(UInt32(keys.count))
        for key in keys { writer.write(string: key) }
    }

    init() {}

    init(_ reader: inout ByteReader) throws(MalformedBytes) {
        isEnabled = try reader.readBool()
        for _ in 0..<(try reader.readCount(minimumByteCountOfElement: 4)) { keys.append(try reader.readString()) }
    }
}

extension SchemaRule.EntityKind {
    /// The name of the automatic index for this kind of entity.
    public var autoIndexName: String { self == .node ? "node_auto_index" : "relationship_auto_index" }
    /// The kind's name in messages.
    var word: String { self == .node ? "node" : "relationship" }
}
