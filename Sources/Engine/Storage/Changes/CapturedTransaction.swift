internal import FileSystem
internal import GraphModel

/// The changes of one log entry: the difference between the entities of its ``ChangeNote``, and the same after its commands.
///
/// Their order is part of the format, because positions count in it. A client can carry them out one by one: nodes lose
/// their relationships before they go, and keys are given up before new entities take them.
struct CapturedTransaction: Sendable {
    private typealias Key = Sequencer.EntityKey

    private struct Entity {
        /// For a relationship: its type.
        var labels: [TokenID]
        /// Sorted by key.
        var properties: [Property]
        var ends: (start: UInt64, end: UInt64)?
    }

    let end: ChangePosition
    private var note: ChangeNote
    private let commitMilliseconds: Int64
    private let tokens: TokenTable
    private var before: [Key: Entity] = [:]
    private var after: [Key: Entity] = [:]
    private var changed: [Key] = []
    private var meter: MemoryMeter

    // Both are at most what ``CommitCost`` counts, so the budget that admitted a transaction admits its reader.
    /// How often a command exists at once: in the entry, decoded, and in an entity.
    private static let copyCount: Int = 3
    private static let entityByteCount: Int = 160

    var count: Int { changed.count }

    /// nil for an entry without a note. Throws `.corrupt`, and `.memoryBudget` when there is no room for the entry now.
    init?(_ record: LogRecord, _ storeID: StoreID, _ state: AppliedState) throws(GraphError) {
        func read<Content>(_ decode: () throws(MalformedBytes) -> Content) throws(GraphError) -> Content {
            do { return try decode() } catch {
                throw GraphError(.corrupt, "the changes of \(record.position) cannot be read: \(error)")
            }
        }
        let (header, encoded) = try read { () throws(MalformedBytes) in try record.validated() }
        meter = MemoryMeter(.results, in: state.view.base.memory)
        var commands: [Command] = []
        var byteCount = 0
        for command in encoded.decoded {
            byteCount += Self.copyCount * command.approximateByteCount
            try meter.resize(to: byteCount)
            commands.append(command)
        }
        guard case .noteChanges(let bytes)? = commands.last else { return nil }
        note = try read { () throws(MalformedBytes) in try ChangeNote(decoding: bytes) }
        end = ChangePosition(storeID, behind: record.position)
        commitMilliseconds = header.wallClockMilliseconds
        tokens = state.tokens
        for command in note.before { Self.apply(command, to: &before) }
        note.before = []
        after = before
        for command in commands {
            Self.apply(command, to: &after)
            try meter.resize(to: byteCount + Self.entityByteCount * max(before.count, after.count))
        }
        changed = Set(before.keys).union(after.keys).compactMap { key in rank(of: key).map { (rank: $0, key: key) } }
            .sorted { ($0.rank, $0.key.id) < ($1.rank, $1.key.id) }.map(\.key)
    }

    private static func apply(_ command: Command, to entities: inout [Key: Entity]) {
        switch command {
        case .createNode(let id, let labels, let properties):
            entities[Key(id: id, isNode: true)] = Entity(
                labels: labels, properties: properties.sorted { $0.key < $1.key })
        case .createRelationship(let id, let type, let start, let end, let properties):
            entities[Key(id: id, isNode: false)] = Entity(
                labels: [type], properties: properties.sorted { $0.key < $1.key }, ends: (start, end))
        case .deleteNode(let id): entities[Key(id: id, isNode: true)] = nil
        case .deleteRelationship(let id): entities[Key(id: id, isNode: false)] = nil
        case .setNodeProperty(let id, let key, let value):
            entities[Key(id: id, isNode: true)]?.properties.set(key, value)
        case .setRelationshipProperty(let id, let key, let value):
            entities[Key(id: id, isNode: false)]?.properties.set(key, value)
        case .addLabel(let id, let label), .removeLabel(let id, let label):
            entities[Key(id: id, isNode: true)]?.labels.removeAll { $0 == label }
            if case .addLabel = command { entities[Key(id: id, isNode: true)]?.labels.append(label) }
        default: break
        }
    }

    /// Where an entity's change comes among the others; nil when it is as before.
    private func rank(of key: Key) -> Int? {
        guard let old = before[key] else { return key.isNode ? 4 : 5 }
        guard let new = after[key] else { return key.isNode ? 2 : 0 }
        if old.labels.sorted() == new.labels.sorted(), Self.differingKeys(old, new).isEmpty { return nil }
        return key.isNode ? 3 : 1
    }

    private static func differingKeys(_ old: Entity?, _ new: Entity?) -> [TokenID] {
        guard let old, let new else { return (old ?? new)?.properties.map(\.key) ?? [] }
        // By their bytes, because Cypher calls 1 and 1.0 equal.
        func bytes(_ value: Value?) -> [UInt8] {
            var writer = ByteWriter()
            if let value { ValueCodec.encode(value, into: &writer) }
            return writer.bytes
        }
        return old.properties.filter { bytes($0.value) != bytes(new.properties.value($0.key)) }.map(\.key)
            + new.properties.filter { old.properties.value($0.key) == nil }.map(\.key)
    }

    /// The change with a number below ``count``.
    subscript(index: Int) -> Change {
        let key = changed[index]
        let (old, new) = (before[key], after[key])
        let known = old == nil ? after : before
        let differing = Self.differingKeys(old, new)
        func image(_ entity: Entity?, beside other: Entity?) -> Change.Image? {
            guard let entity else { return nil }
            let other = note.mode == .diff ? other : nil
            return Change.Image(
                labels: entity.labels.filter { other?.labels.contains($0) != true }.map { label($0, of: key) },
                properties: values(other == nil ? entity.properties.map(\.key) : differing, of: entity))
        }
        var position = end
        position.sequence = UInt32(index)
        return Change(
            position: position, mode: note.mode, origin: note.origin, commitMilliseconds: commitMilliseconds,
            entity: identity(key, in: known),
            ends: known[key]?.ends.map {
                (identity(Key(id: $0, isNode: true), in: known), identity(Key(id: $1, isNode: true), in: known))
            },
            before: image(old, beside: new), after: image(new, beside: old), changedProperties: differing.map(name))
    }

    private func identity(_ key: Key, in entities: [Key: Entity]) -> Change.Identity {
        let entity = entities[key] ?? Entity(labels: [], properties: [])
        let rules = note.rules.filter { rule in
            rule.isOfNodes == key.isNode && entity.labels.contains(rule.token)
                && rule.keys.allSatisfy { entity.properties.value($0) != nil }
        }
        return Change.Identity(
            id: key.id, labels: entity.labels.map { label($0, of: key) },
            finalLabels: after[key]?.labels.map { label($0, of: key) } ?? [],
            keys: rules.map { (label($0.token, of: key), values($0.keys, of: entity)) })
    }

    private func values(_ keys: [TokenID], of entity: Entity) -> MapValue {
        MapValue(keys.map { (name($0), entity.properties.value($0) ?? .null) })
    }

    private func name(_ key: TokenID) -> String { tokens.name(.propertyKey, key) ?? "?\(key)" }

    private func label(_ token: TokenID, of key: Key) -> String {
        tokens.name(key.isNode ? .label : .relationshipType, token) ?? "?\(token)"
    }
}
