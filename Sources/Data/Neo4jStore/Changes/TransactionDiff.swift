internal import FileSystem
internal import GraphModel

/// One thing that a transaction of Neo4j has done. All numbers of labels, types and keys have ``Names``.
package enum Neo4jChange {
    case createdNode(Neo4jStore.Entity)
    /// It has the properties that have changed, with null for a removed one, and all labels if these have.
    case changedNode(Neo4jStore.Entity, hasLabels: Bool)
    case deletedNode(UInt64)
    case createdRelationship(Neo4jStore.Entity)
    case changedRelationship(Neo4jStore.Entity)
    case deletedRelationship(UInt64)
    case createdRule(SchemaEntry)
    case droppedRule(SchemaEntry)
}

/// Works out what a transaction has done to the graph from its commands alone, without the record files.
///
/// 1. It collects the records of nodes and relationships before and after, the properties in all changed records before and
///    after by their owner, and the parts of long values.
/// 2. An entity was created or deleted if its record has come into use or gone out of it.
/// 3. A property was removed if its key is only among those before. It was set if it is only among those after, or has other
///    words there, or if the log has its long value.
///
/// That is complete, because an entity has each key once. A property that changes or moves does so in a changed record, and
/// the log has all of that record. A long value is never changed in place, and the log has all parts of a new one.
struct TransactionDiff {
    private typealias Owner = LoggedItem.Owner

    private struct Images {
        var before: [UInt8] = []
        var after: [UInt8] = []
    }

    private struct Properties {
        /// By their keys.
        var before: [Int: PropertyRecord] = [:]
        var after: [PropertyRecord] = []
    }

    private struct Part: Hashable {
        let file: StoreFile
        let id: UInt64
    }

    /// Tells the layout of records. Nothing is read from its files.
    private let layout: Records
    private let values: ValueReader
    private var nodes: [UInt64: Images] = [:]
    private var relationships: [UInt64: Images] = [:]
    private var properties: [Owner: Properties] = [:]
    private var parts: [Part: [UInt8]] = [:]
    private var tokens: [(file: StoreFile, number: Int, record: [UInt8])] = []
    private var rules: [(fields: [String: Value], isInUse: Bool)] = []

    init(_ layout: Records, _ values: ValueReader) {
        self.layout = layout
        self.values = values
    }

    /// Step 1.
    mutating func take(_ item: LoggedItem) {
        switch item {
        case .formerRecord(.nodes, let id, let record): nodes[id, default: Images()].before = record
        case .formerRecord(_, let id, let record): relationships[id, default: Images()].before = record
        case .record(.nodes, let id, let record): nodes[id, default: Images()].after = record
        case .record(.relationships, let id, let record): relationships[id, default: Images()].after = record
        case .record(.properties, _, _), .record(.schema, _, _): break
        case .record(let file, let id, let record) where [.labels, .types, .keys].contains(file):
            tokens.append((file, Int(id), record))
        case .record(let file, let id, let record): parts[Part(file: file, id: id)] = record
        case .property(let property, let owner, true):
            properties[owner, default: Properties()].before[property.key] = property
        case .property(let property, let owner, false): properties[owner, default: Properties()].after.append(property)
        case .schemaRule(let fields, let isInUse): rules.append((fields, isInUse))
        }
    }

    /// Steps 2 and 3. Nodes are created before their relationships, and deleted after them. Call it once.
    ///
    /// - Parameter names: gets those that the transaction has introduced.
    mutating func changes(_ names: inout Names) throws(MalformedBytes) -> [Neo4jChange] {
        for token in tokens { try learn(token.record, as: token.number, in: token.file, &names) }
        for owner in properties.keys {
            // The record of an entity stays as it is when its first record of properties does.
            if owner.isNode, nodes[owner.id] == nil { nodes[owner.id] = Images() }
            if !owner.isNode, relationships[owner.id] == nil { relationships[owner.id] = Images() }
        }
        var changes = try changesOfRules(names)
        var deletedNodes: [Neo4jChange] = []
        for (id, images) in nodes.sorted(by: { $0.key < $1.key }) {
            if !images.before.isEmpty, images.after.isEmpty {
                deletedNodes.append(.deletedNode(id))
            } else if let change = try change(ofNode: id, images, names) {
                changes.append(change)
            }
        }
        for (id, images) in relationships.sorted(by: { $0.key < $1.key }) {
            if let change = try change(ofRelationship: id, images, names) { changes.append(change) }
        }
        return changes + deletedNodes
    }

    private func changesOfRules(_ names: Names) throws(MalformedBytes) -> [Neo4jChange] {
        var changes: [Neo4jChange] = []
        // A transaction may give the name of a dropped rule to a new one.
        for rule in rules.filter({ !$0.isInUse }) + rules.filter(\.isInUse) {
            guard !rule.fields.isEmpty else {
                throw MalformedBytes("an index or a constraint comes without its fields")
            }
            guard let entry = try names.rule(withFields: rule.fields) else { continue }
            changes.append(rule.isInUse ? .createdRule(entry) : .droppedRule(entry))
        }
        return changes
    }

    private mutating func learn(_ record: [UInt8], as number: Int, in file: StoreFile, _ names: inout Names)
        throws(MalformedBytes)
    {
        let token = Record(bytes: record[...])
        guard token[0] == 1, let first = token.pointer(record.count - 4, high: 0) else { return }
        let nameFile: StoreFile = file == .labels ? .labelNames : file == .types ? .typeNames : .keyNames
        guard let bytes = try longValue(in: nameFile, from: first) else { throw Self.lacking("a name") }
        names.set(try text(utf8: bytes), at: number, in: file)
    }

    // MARK: Entities

    private mutating func change(ofNode id: UInt64, _ images: Images, _ names: Names) throws(MalformedBytes)
        -> Neo4jChange?
    {
        var node = try entity(Owner(id: id, isNode: true), names)
        let before = labelField(images.before)
        let labels = try labelField(images.after).flatMap { after throws(MalformedBytes) in
            try self.labels(after, before: before)
        }
        node.tokens = labels ?? []
        if let unknown = node.tokens.first(where: { names.labels[$0] == nil }) {
            throw Self.lacking("label \(unknown)")
        }
        if before == nil, !images.after.isEmpty { return .createdNode(node) }
        return labels == nil && node.properties.isEmpty ? nil : .changedNode(node, hasLabels: labels != nil)
    }

    private func labelField(_ image: [UInt8]) -> LabelField? {
        image.isEmpty ? nil : (try? layout.node(0, Record(bytes: image[...]))).map { LabelField(bits: $0.labelField) }
    }

    /// nil if they have not changed.
    private mutating func labels(_ field: LabelField, before: LabelField?) throws(MalformedBytes) -> [Int]? {
        if let first = field.firstPart {
            if let list = try longValue(in: .labelLists, from: first) { return try LabelField.labels(decoding: list) }
            guard field == before else { throw Self.lacking("the labels of a node") }
        }
        if field == before { return nil }
        var numbers: [Int] = []
        field.appendLabels(to: &numbers)
        return numbers
    }

    private mutating func change(ofRelationship id: UInt64, _ images: Images, _ names: Names) throws(MalformedBytes)
        -> Neo4jChange?
    {
        if !images.before.isEmpty, images.after.isEmpty { return .deletedRelationship(id) }
        var relationship = try entity(Owner(id: id, isNode: false), names)
        guard images.before.isEmpty, !images.after.isEmpty,
            let record = try? layout.relationship(id, Record(bytes: images.after[...]))
        else { return relationship.properties.isEmpty ? nil : .changedRelationship(relationship) }
        guard names.types[Int(record.type)] != nil else { throw Self.lacking("relationship type \(record.type)") }
        relationship.tokens = [Int(record.type)]
        relationship.ends = (record.start, record.end)
        return .createdRelationship(relationship)
    }

    // MARK: Properties

    /// Step 3.
    private mutating func entity(_ owner: Owner, _ names: Names) throws(MalformedBytes) -> Neo4jStore.Entity {
        var entity = Neo4jStore.Entity(id: owner.id)
        guard var changed = properties.removeValue(forKey: owner) else { return entity }
        for property in changed.after {
            let before = changed.before.removeValue(forKey: property.key)
            if let value = try value(of: property, hasSameWords: before?.words == property.words) {
                entity.properties.append((property.key, value))
            }
        }
        for key in changed.before.keys.sorted() { entity.properties.append((key, .null)) }
        for (key, _) in entity.properties where names.propertyKeys[key] == nil {
            throw Self.lacking("property key \(key)")
        }
        return entity
    }

    /// nil if it has not changed. Null for a value that is left out.
    private mutating func value(of property: PropertyRecord, hasSameWords: Bool) throws(MalformedBytes) -> Value? {
        var words = PropertyWords(property, from: 0)
        guard property.wordCount > 0, let type = PropertyType(rawValue: words.first[24, 27]) else {
            throw MalformedBytes("a property has the unknown type \(words.first[24, 27])")
        }
        guard let file = type.fileOfLongValues else { return hasSameWords ? nil : try values.inline(type, &words) }
        if let bytes = try longValue(in: file, from: words.first[28, 63]) {
            return try values.value(type, decoding: bytes)
        }
        guard hasSameWords else { throw Self.lacking("a long value") }
        return nil
    }

    /// nil if the log lacks its first part. Each part is used once, which ends a chain that runs in a circle.
    private mutating func longValue(in kind: StoreFile, from first: UInt64) throws(MalformedBytes) -> [UInt8]? {
        guard let file = layout[kind], parts[Part(file: kind, id: first)] != nil else { return nil }
        var bytes: [UInt8] = []
        var next: UInt64? = first
        while let id = next {
            guard let record = parts.removeValue(forKey: Part(file: kind, id: id)),
                let part = try? layout.dynamic(id, Record(bytes: record[...]), in: file)
            else { throw Self.lacking("part \(id) of a long value") }
            bytes += part.data
            next = part.next
        }
        return bytes
    }

    private static func lacking(_ what: String) -> MalformedBytes {
        MalformedBytes("it needs \(what), which is missing")
    }
}

extension PropertyRecord {
    /// Of its first property.
    fileprivate var key: Int { Int(words[0][0, 23]) }
}
