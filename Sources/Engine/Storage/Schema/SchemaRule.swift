public import GraphModel
internal import FileSystem

/// Identifies an index or a constraint. A store never uses a number twice.
public struct SchemaRuleID: Hashable, Comparable, Sendable, CustomStringConvertible {
    public let rawValue: UInt32
    public init(_ rawValue: UInt32) { self.rawValue = rawValue }
    public static func < (a: Self, b: Self) -> Bool { a.rawValue < b.rawValue }
    public var description: String { "rule \(rawValue)" }
}

/// An index or a constraint on the nodes with a label or the relationships of a type.
///
/// A new constraint passes through the states of ``State`` in their order. The master moves it on by a command in the
/// log, so its state is the same on every member. Whether an index is populated is different: each member does that by
/// itself.
public struct SchemaRule: Sendable, Equatable {
    public enum Kind: UInt8, Sendable, CaseIterable {
        /// Finds entities by the values of their properties.
        case index = 1
        /// No two entities have the same values for the properties. Such a constraint also has an index.
        case uniqueness
        /// Every entity has the properties. Cypher's property type constraints have this kind too.
        case existence
    }
    public enum EntityKind: UInt8, Sendable {
        case node = 0
        case relationship = 1
    }
    /// How far the creation of a rule has come. The same on every member.
    public enum State: UInt8, Sendable {
        /// The index of a uniqueness constraint is being built. Violations are still allowed.
        case populating = 1
        /// New violations are refused. Existing entities are being checked.
        case validating
        /// The rule is in force.
        case online
        /// Existing entities violate the constraint, so it is not in force. It can only be dropped or created again.
        case failed
    }

    public internal(set) var id: SchemaRuleID
    /// Unique among the rules of a store.
    public let name: String
    public let kind: Kind
    public let entity: EntityKind
    /// The label or the relationship type.
    public let token: TokenID
    /// The property keys in the order of the index: at least one, and all different.
    public let keys: [TokenID]
    public internal(set) var state: State
    /// Why the constraint failed, with the entities that violate it; empty in other states.
    public internal(set) var failure = ""
    package let variant: SchemaVariant
    /// Further labels or types of a search index.
    var otherTokens: [TokenID] = []

    package var tokens: [TokenID] { [token] + otherTokens }

    /// The most property keys that a rule can have.
    public static let keyCountMaximum = 16

    /// The name of the existence rule that makes a key of the uniqueness rule with this name.
    package static func partnerName(of name: String) -> String { "\(name)_exists" }

    /// Whether it has ordered entries.
    var hasIndex: Bool { kind != .existence && state != .failed && !variant.isSearch }
    /// Whether transactions that violate the rule are refused.
    var isEnforced: Bool { kind != .index && (state == .validating || state == .online) }
    var tokenKind: TokenKind { entity == .node ? .label : .relationshipType }

    init(
        id: SchemaRuleID, name: String, kind: Kind, entity: EntityKind, token: TokenID, keys: [TokenID], state: State,
        failure: String = "", variant: SchemaVariant = .plain
    ) {
        self.variant = variant
        self.id = id
        self.name = name
        self.kind = kind
        self.entity = entity
        self.token = token
        self.keys = keys
        self.state = state
        self.failure = failure
    }

    static func initialState(_ kind: Kind) -> State {
        switch kind {
        case .index: .online
        case .uniqueness: .populating
        case .existence: .validating
        }
    }

    /// Whether both rules are about the same properties of the same entities, so that one index would do for both.
    func covers(_ other: SchemaRule) -> Bool {
        entity == other.entity && token == other.token && otherTokens == other.otherTokens && keys == other.keys
            && (kind == .existence) == (other.kind == .existence) && variant.excludes(other.variant)
    }

    func mapTokens(_ map: (TokenKind, TokenID) -> TokenID) -> SchemaRule {
        var rule = SchemaRule(
            id: id, name: name, kind: kind, entity: entity, token: map(tokenKind, token),
            keys: keys.map { map(.propertyKey, $0) }, state: state, failure: failure, variant: variant)
        rule.otherTokens = otherTokens.map { map(tokenKind, $0) }
        return rule
    }

    // MARK: Bytes

    func encodeKind(into writer: inout ByteWriter) {
        switch variant {
        case .plain: writer.write(kind.rawValue)
        case .text: writer.write(UInt8(4))
        case .point: writer.write(UInt8(5))
        case .propertyType(let type):
            writer.write(UInt8(6))
            writer.write(type.rawValue)
        case .fullText, .vector:
            let version = variant.storedAnalyzerVersion
            writer.write(UInt8(version == nil ? 7 : 8))
            writer.write(string: variant.indexType)
            writer.write(UInt8(variant.config.count))
            for (key, value) in variant.config {
                writer.write(string: key)
                ValueCodec.encode(value, into: &writer)
            }
            if let version { writer.write(version.rawValue) }
        }
    }

    func encode(into writer: inout ByteWriter) {
        writer.write(id.rawValue)
        writer.write(string: name)
        encodeKind(into: &writer)
        writer.write(entity.rawValue)
        writer.write(token)
        writer.write(UInt32(keys.count))
        keys.forEach { writer.write($0) }
        writer.write(state.rawValue)
        writer.write(string: failure)
        guard variant.isSearch else { return }
        writer.write(UInt32(otherTokens.count))
        for token in otherTokens { writer.write(token) }
    }

    init(_ reader: inout ByteReader) throws(MalformedBytes) {
        func raw<T: RawRepresentable>(_ type: T.Type, _ what: String, _ reader: inout ByteReader) throws(MalformedBytes)
            -> T
        where T.RawValue == UInt8 {
            let number: UInt8 = try reader.read()
            guard let value = T(rawValue: number) else {
                throw MalformedBytes(offset: reader.offset - 1, detail: "\(number) is no \(what) of a schema rule")
            }
            return value
        }
        id = SchemaRuleID(try reader.read())
        name = try reader.readString()
        switch try reader.read(UInt8.self) {
        case 4: (kind, variant) = (.index, .text)
        case 5: (kind, variant) = (.index, .point)
        case 6: (kind, variant) = (.existence, .propertyType(PropertyType(rawValue: try reader.read())))
        case let number where number == 7 || number == 8:
            kind = .index
            variant = try SchemaVariant(search: &reader, hasAnalyzerVersion: number == 8)
        case let number:
            guard let plain = Kind(rawValue: number) else {
                throw MalformedBytes(offset: reader.offset - 1, detail: "\(number) is no kind of a schema rule")
            }
            (kind, variant) = (plain, .plain)
        }
        entity = try raw(EntityKind.self, "kind of entity", &reader)
        token = try reader.read()
        let count = try reader.readCount(minimumByteCountOfElement: 4)
        guard (1...variant.keyCountMaximum).contains(count) else {
            throw MalformedBytes(offset: reader.offset, detail: "a schema rule of \(count) property keys")
        }
        var keys: [TokenID] = []
        for _ in 0..<count { keys.append(try reader.read()) }
        self.keys = keys
        state = try raw(State.self, "state", &reader)
        failure = try reader.readString()
        guard variant.isSearch else { return }
        for _ in 0..<(try reader.readCount(minimumByteCountOfElement: 4)) { otherTokens.append(try reader.read()) }
    }
}

extension SchemaVariant {
    var keyCountMaximum: Int { isFullText ? 256 : SchemaRule.keyCountMaximum }

    /// nil for version 1, which is stored as 0.3.0 reads it.
    var storedAnalyzerVersion: AnalyzerVersion? {
        guard let version = fullTextOptions?.analyzerVersion, version != .one else { return nil }
        return version
    }

    fileprivate init(search reader: inout ByteReader, hasAnalyzerVersion: Bool) throws(MalformedBytes) {
        let type = try reader.readString()
        var config: [(key: String, value: Value)] = []
        for _ in 0..<(try reader.read(UInt8.self)) {
            config.append((try reader.readString(), try ValueCodec.decode(&reader)))
        }
        do throws(GraphError) { try self.init(indexType: type, config: config) } catch {
            throw MalformedBytes(offset: reader.offset, detail: error.message)
        }
        let number: UInt8 = hasAnalyzerVersion ? try reader.read() : AnalyzerVersion.one.rawValue
        guard let version = AnalyzerVersion(rawValue: number) else {
            throw MalformedBytes(offset: reader.offset - 1, detail: "\(number) is no version of the analyzers")
        }
        guard var options = fullTextOptions else { return }
        options.analyzerVersion = version
        self = .fullText(options)
    }
}
