internal import GraphModel

/// The changes of a write transaction: the commands in their order, and their effect, which the transaction's own reads
/// need.
struct Writes {
    /// A node as the transaction has changed it.
    struct NodeDraft: EntityDraft {
        var exists: Bool
        var labels: [TokenID]
        var properties: [Property]
        var isPartial = false
    }
    /// A relationship as the transaction has changed it.
    struct RelationshipDraft: EntityDraft {
        var record: RelationshipRecord
        var exists: Bool
        var properties: [Property]
        var isPartial = false
    }
    /// A new relationship as one of its two nodes sees it.
    struct DraftEdge {
        let relationship: UInt64
        let neighbour: UInt64
        let type: TokenID
        let isOutgoing: Bool
    }

    /// The nodes that have got or lost one label.
    struct LabelChanges {
        /// By how many the nodes with the label have become more.
        var count = 0
        var nodes = IDGroups()

        fileprivate mutating func record(_ node: UInt64, _ difference: Int) {
            count += difference
            nodes.insert(node)
        }
    }

    /// The epoch in which the ids of new entities were reserved.
    var idEpoch = Epoch.zero
    var hasIDs = false
    var commands: [Command] = []
    /// The rough size of the commands, in bytes.
    var byteCount = 0
    var newNames: [WriteSet.NewName] = []
    /// Those of the new names that are committed even if no command uses them.
    var declaredNames: [WriteSet.NewName] = []
    /// The provisional numbers of new names, by kind and UTF-8 bytes of the name.
    var newNumbers: [[[UInt8]: TokenID]] = [[:], [:], [:]]
    private var lately = RecentNames()
    var nodes = DraftTable<NodeDraft>()
    var relationships = DraftTable<RelationshipDraft>()
    /// New relationships, by each of their two nodes.
    var edges = IDMap<[DraftEdge]>()
    /// The nodes at which the transaction has deleted a relationship.
    var nodesWithRemovals = IDMap<Void>()
    var deletedNodes: [UInt64] = []
    private(set) var createdNodes: ContiguousArray<UInt64> = []
    /// One more than the highest id of a new node; 0 when there is none.
    private(set) var createdNodesEnd: UInt64 = 0
    /// One more than the highest id of a new relationship; 0 when there is none.
    private(set) var createdRelationshipsEnd: UInt64 = 0
    var nodeCountChange = 0
    var relationshipCountChange = 0
    private(set) var labelChanges = IDMap<LabelChanges>()
    var typeCountChanges = IDMap<Int>()
    /// The changes to each named index. Reads treat them as a layer above those of the snapshot.
    var indexLayers: [SchemaRuleID: IndexLayer] = [:]
    /// The same for the indexes of the schema that the transaction has read, by the ids of their rules.
    var ownIndexes = IDMap<OwnIndex>()
    /// The additions to each named index, and those to the index that was used last.
    var fillings: [SchemaRuleID: IndexFilling] = [:]
    var lastFilling: IndexFilling?
    /// The schema with this transaction's changes; nil when it has not changed the schema.
    var schema: Schema?
    /// The entities at which a write had no effect.
    var touched: Set<EntityID> = []
    /// Pairs that must stay unique in named indexes, and what `Transaction+Dependencies.swift` adds.
    var claims: [WriteSet.Claim] = []

    mutating func recordCreation(ofNode id: UInt64) {
        createdNodes.append(id)
        createdNodesEnd = max(createdNodesEnd, id + 1)
    }

    mutating func recordCreation(ofRelationship id: UInt64) {
        createdRelationshipsEnd = max(createdRelationshipsEnd, id + 1)
    }

    /// - Parameter difference: 1 when the node has got the label, -1 when it has lost it.
    mutating func recordChange(of label: TokenID, _ node: UInt64, by difference: Int) {
        labelChanges[UInt64(label), default: LabelChanges()].record(node, difference)
    }

    /// Whether a node is already locked for new relationships, because this transaction has changed it or its
    /// relationships before.
    func coversAttaching(_ node: UInt64) -> Bool {
        edges.contains(node) || nodes.place(of: node) != nil || nodesWithRemovals.contains(node)
    }

    /// The number of a name. A name that is new to the store gets a provisional number.
    mutating func number(_ kind: TokenKind, _ name: String, _ tokens: TokenTable) -> TokenID {
        if let token = knownNumber(kind, name, tokens) { return token }
        let token = TokenID(newNames.count) | Command.provisionalBit
        newNames.append(.init(kind: kind, name: name))
        newNumbers[Int(kind.rawValue)][Array(name.utf8)] = token
        return token
    }

    /// The number of a name that the store or the transaction has.
    mutating func knownNumber(_ kind: TokenKind, _ name: String, _ tokens: TokenTable) -> TokenID? {
        if let token = lately.find(kind, name) { return token }
        guard let token = tokens.token(kind, name) ?? newNumbers[Int(kind.rawValue)][Array(name.utf8)] else {
            return nil
        }
        lately.record(kind, name, token)
        return token
    }
}

/// Remembers the names that a transaction has looked up last, with their numbers. A transaction that creates many
/// entities uses the same few names again and again, in the same order. So each search begins behind the name that was
/// found last.
private struct RecentNames {
    private var entries: [(kind: TokenKind, name: String, token: TokenID)] = []
    private var next = 0

    private static let countMaximum = 32

    mutating func find(_ kind: TokenKind, _ name: String) -> TokenID? {
        for _ in entries.indices {
            if next == entries.count { next = 0 }
            defer { next += 1 }
            if entries[next].kind == kind, codeUnitsEqual(entries[next].name, name) { return entries[next].token }
        }
        return nil
    }

    /// Remembers a name that ``find(_:_:)`` has not found.
    mutating func record(_ kind: TokenKind, _ name: String, _ token: TokenID) {
        if entries.count < Self.countMaximum { return entries.append((kind, name, token)) }
        if next == entries.count { next = 0 }
        entries[next] = (kind, name, token)
        next += 1
    }
}
