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
    /// The constraints that no entity has needed yet.
    private var otherRules: [KeyRule]
    /// Entities that are in the note, and whether with all properties.
    private var nodes: [UInt64: Bool] = [:]
    private var relationships: [UInt64: Bool] = [:]

    init(_ commands: [Command], over state: AppliedState) {
        self.state = state
        view = state.view
        at = state.position.transactionID.rawValue
        note = ChangeNote(mode: view.schema.schema.capture.mode)
        otherRules = view.schema.schema.rules.compactMap { rule in
            guard rule.kind == .uniqueness, rule.state == .online else { return nil }
            return KeyRule(isOfNodes: rule.entity == .node, token: rule.token, keys: rule.keys)
        }
        for command in commands { add(command) }
    }

    /// The command that holds the note.
    func command(_ origin: ChangeOrigin) -> Command {
        var note = note
        note.origin = origin
        return .noteChanges(note.encode()[...])
    }

    private mutating func add(_ command: Command) {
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
            // Whole, because the new label may make any property a key.
            if describe(node: id, isWhole: true) { rename(id) }
        case .setNodeProperty(let id, let key, _):
            guard describe(node: id, isWhole: isFull) else { break }
            if note.rules.contains(where: { $0.isOfNodes && $0.keys.contains(key) }) { rename(id) }
            guard !isFull, let old = view.property(key, ofNode: id, at: at) else { break }
            note.before.append(.setNodeProperty(id, key: key, value: old))
        case .setRelationshipProperty(let id, let key, _):
            guard describe(relationship: id, isWhole: isFull), !isFull,
                let old = view.property(key, ofRelationship: id, at: at)
            else { break }
            note.before.append(.setRelationshipProperty(id, key: key, value: old))
        default: return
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
        guard Self.mark(&nodes[id], isWhole: isWhole) else { return true }
        let labels = view.labels(ofNode: id, at: at)
        for label in labels { useRules(of: label, ofNodes: true) }
        let properties =
            isWhole
            ? view.properties(ofNode: id, at: at)
            : keys(of: labels, ofNodes: true) { view.property($0, ofNode: id, at: at) }
        note.before.append(.createNode(id, labels: labels, properties: properties))
        return true
    }

    /// The same for a relationship and its ends.
    private mutating func describe(relationship id: UInt64, isWhole: Bool) -> Bool {
        guard let record = view.relationship(id, at: at) else { return false }
        guard Self.mark(&relationships[id], isWhole: isWhole) else { return true }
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

    /// Marks an entity as described. False when the note says as much already.
    private static func mark(_ wasWhole: inout Bool?, isWhole: Bool) -> Bool {
        if let wasWhole, wasWhole || !isWhole { return false }
        wasWhole = isWhole
        return true
    }

    private mutating func useRules(of token: TokenID, ofNodes: Bool) {
        while let index = otherRules.firstIndex(where: { $0.token == token && $0.isOfNodes == ofNodes }) {
            note.rules.append(otherRules.remove(at: index))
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

extension WriteSet.Claim {
    /// The claim of a transaction that changes a node's labels or keys. No rule has the id 0.
    init(renaming node: UInt64) { self.init(rule: SchemaRuleID(0), keyHash: node) }
}
