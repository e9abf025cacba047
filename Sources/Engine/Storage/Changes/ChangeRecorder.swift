internal import GraphModel

/// Reads from a transaction's snapshot what its commands replace, for its ``ChangeNote``.
///
/// The snapshot is still right at the commit, because the ``Sequencer`` refuses a transaction whose entities another one
/// has changed meanwhile. For the nodes at a relationship's ends it needs ``namedNodes`` and ``renamedNodes`` to do so.
struct ChangeRecorder {
    /// Nodes whose labels and keys must stay as the snapshot has them: the ends of relationships, and ``renamedNodes``.
    private(set) var namedNodes: [UInt64] = []
    /// Nodes whose labels or keys may change.
    private(set) var renamedNodes: [UInt64] = []
    private(set) var changesEntities = false

    private var note: ChangeNote
    private let state: AppliedState
    private let view: StoreView
    private let at: UInt64
    private var nodes = DescribedEntities()
    private var relationships = DescribedEntities()
    /// Counts the note while it grows. A small command can bring a large entity into it.
    private var meter: MemoryMeter
    private var byteCount = 0
    private var countedCommandCount = 0

    /// The note's commands exist decoded, and encoded in a buffer that grows by doubling.
    private static let copyCount = 3

    /// Throws `.memoryBudget` when there is no room for the note.
    init(_ writes: Writes, over state: AppliedState) throws(GraphError) {
        self.state = state
        view = state.view
        at = state.position.transactionID.rawValue
        note = ChangeNote(mode: view.schema.schema.capture.mode)
        meter = MemoryMeter(.transactions, in: view.base.memory)
        writes.forEachEntityCommand { command in
            guard meter.refusal == nil else { return }
            add(command)
            countNewCommands()
        }
        if let refusal = meter.refusal { throw refusal }
    }

    private mutating func countNewCommands() {
        for command in note.before[countedCommandCount...] { byteCount += command.approximateByteCount }
        countedCommandCount = note.before.count
        _ = meter.admits(Self.copyCount * byteCount)
    }

    /// The command that holds the note.
    func command(_ origin: ChangeOrigin) -> Command {
        var note = note
        note.origin = origin
        return .noteChanges(note.encode()[...])
    }

    private mutating func add(_ command: EntityCommand) {
        let isFull = note.mode == .full
        switch command {
        case .createNode(_, let labels, _): for label in labels { useRules(of: label, ofNodes: true) }
        case .createRelationship(_, let type, let start, let end, _):
            useRules(of: type, ofNodes: false)
            name(start)
            name(end)
        case .deleteNode(let id): _ = describe(node: id, isWhole: true)
        case .deleteRelationship(let id): _ = describe(relationship: id, isWhole: true)
        case .addLabel(let id, let label), .removeLabel(let id, let label):
            useRules(of: label, ofNodes: true)
            guard describe(node: id, isWhole: isFull) else { break }
            rename(id)
            if isFull { break }
            // A new label makes the properties of its constraints keys.
            for key in keys(of: [label], ofNodes: true, { view.property($0, ofNode: id, at: at) }) {
                note.before.append(.setNodeProperty(id, key: key.key, value: key.value))
            }
        case .setNodeProperty(let id, let property):
            let key = property.key
            guard describe(node: id, isWhole: isFull) else { break }
            if note.rules.contains(where: { $0.isOfNodes && $0.keys.contains(key) }) { rename(id) }
            guard !isFull, let old = view.property(key, ofNode: id, at: at) else { break }
            note.before.append(.setNodeProperty(id, key: key, value: old))
        case .setRelationshipProperty(let id, let property):
            let key = property.key
            guard describe(relationship: id, isWhole: isFull), !isFull,
                let old = view.property(key, ofRelationship: id, at: at)
            else { break }
            note.before.append(.setRelationshipProperty(id, key: key, value: old))
        }
        changesEntities = true
    }

    private mutating func name(_ node: UInt64) { if describe(node: node, isWhole: false) { namedNodes.append(node) } }

    private mutating func rename(_ node: UInt64) {
        namedNodes.append(node)
        renamedNodes.append(node)
    }

    /// Notes a node with its labels, and with its keys or all properties. False when the snapshot does not have it.
    private mutating func describe(node id: UInt64, isWhole: Bool) -> Bool {
        guard id < state.nextNodeID, view.nodeExists(id, at: at) else { return false }
        guard nodes.mark(id, isWhole: isWhole) else { return true }
        let labels = view.labels(ofNode: id, at: at)
        for label in labels { useRules(of: label, ofNodes: true) }
        let properties =
            isWhole
            ? view.properties(ofNode: id, at: at)
            : keys(of: labels, ofNodes: true) { view.property($0, ofNode: id, at: at) }
        // The old value of a property mostly follows.
        if note.before.isEmpty { note.before.reserveCapacity(4) }
        note.before.append(.createNode(id, labels: labels, properties: properties))
        return true
    }

    /// The same for a relationship and its ends.
    private mutating func describe(relationship id: UInt64, isWhole: Bool) -> Bool {
        guard let record = view.relationship(id, at: at) else { return false }
        guard relationships.mark(id, isWhole: isWhole) else { return true }
        let (start, end) = (record.start.rawValue, record.end.rawValue)
        useRules(of: record.type, ofNodes: false)
        name(start)
        name(end)
        let properties =
            isWhole
            ? view.properties(ofRelationship: id, at: at)
            : keys(of: [record.type], ofNodes: false) { view.property($0, ofRelationship: id, at: at) }
        note.before.append(.createRelationship(id, type: record.type, start: start, end: end, properties: properties))
        return true
    }

    /// Notes the uniqueness constraints of a label or type, unless the note has them.
    private mutating func useRules(of token: TokenID, ofNodes: Bool) {
        guard !note.rules.contains(where: { $0.token == token && $0.isOfNodes == ofNodes }) else { return }
        for rule in view.schema.indexes(ofNodes ? .node : .relationship, token).lazy.map(\.rule) {
            guard rule.kind == .uniqueness, rule.state == .online else { continue }
            note.rules.append(KeyRule(isOfNodes: ofNodes, token: token, keys: rule.keys))
        }
    }

    private func keys(of tokens: [TokenID], ofNodes: Bool, _ value: (TokenID) -> Value?) -> [Property] {
        var properties: [Property] = []
        for rule in note.rules where rule.isOfNodes == ofNodes && tokens.contains(rule.token) {
            for key in rule.keys { properties.set(key, value(key)) }
        }
        return properties
    }
}

/// The entities that a note has, each with whether it has all its properties. The first takes no allocation.
private struct DescribedEntities {
    private var firstID: UInt64?
    private var firstIsWhole: Bool?
    private var others: [UInt64: Bool] = [:]

    /// Marks an entity as described. False when the note says as much already.
    mutating func mark(_ id: UInt64, isWhole: Bool) -> Bool {
        func mark(_ wasWhole: inout Bool?) -> Bool {
            if let wasWhole, wasWhole || !isWhole { return false }
            wasWhole = isWhole
            return true
        }
        if firstID == nil { firstID = id }
        return firstID == id ? mark(&firstIsWhole) : mark(&others[id])
    }
}

extension WriteSet.Claim {
    /// The claim of a transaction that changes a node's labels or keys. No rule has the id 0.
    init(renaming node: UInt64) { self.init(rule: SchemaRuleID(0), keyHash: node) }
}
