internal import GraphModel

/// The changes of a write transaction: the commands in their order, and their effect, which the transaction's own reads
/// need. Each value is kept once, in its command; drafts refer to it there.
final class Writes {
    /// A node as the transaction has changed it.
    struct NodeDraft: EntityDraft {
        var version: EntityVersion
    }
    /// A relationship as the transaction has changed it.
    struct RelationshipDraft: EntityDraft {
        let record: RelationshipRecord
        var version: EntityVersion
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
    var commands = CommandBuffer()
    /// The rough size of the commands in bytes, as the limit of a transaction counts it.
    var byteCount = 0
    var newNames: [WriteSet.NewName] = []
    /// Those of the new names that are committed even if no command uses them.
    var declaredNames: [WriteSet.NewName] = []
    /// The new constraints that its commit does not wait for.
    var backgroundConstraints: [SchemaRuleID] = []
    /// The provisional numbers of new names, by kind and UTF-8 bytes of the name.
    private var newNumbers: [[[UInt8]: TokenID]] = [[:], [:], [:]]
    private var lately = RecentNames()
    /// Holds the versions of the drafts.
    private var arena = Arena(firstChunkByteCount: 512)
    private var labelSets = LabelSets()
    private var nodeDrafts = DraftTable<NodeDraft>()
    private var relationshipDrafts = DraftTable<RelationshipDraft>()
    private var draftEdges = DraftEdges()
    /// The commands that have created entities in bulk, by their numbers. Most of those entities are never read again, so
    /// they get their drafts when somebody asks for one of their kind. Until then nothing else has changed them.
    private(set) var undraftedNodes = 0..<0
    private var undraftedRelationships = 0..<0
    /// What their drafts would take.
    private var undraftedByteCount = 0
    /// The nodes at which the transaction has deleted relationships, with the number of their ends there.
    private(set) var nodesWithRemovals = IDMap<Int>()
    private(set) var deletedNodes: [UInt64] = []
    /// One more than the highest id of a new node; 0 when there is none.
    private(set) var createdNodesEnd: UInt64 = 0
    /// One more than the highest id of a new relationship; 0 when there is none.
    private(set) var createdRelationshipsEnd: UInt64 = 0
    private(set) var nodeCountChange = 0
    private(set) var relationshipCountChange = 0
    private(set) var labelChanges = IDMap<LabelChanges>()
    /// It has the type of every relationship that has changed.
    private(set) var typeCountChanges = IDMap<Int>()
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

    var draftByteCount: Int { arena.byteCount + labelSets.byteCount + undraftedByteCount }
    var changedNodeCount: Int { nodeDrafts.count + undraftedNodes.count }
    var changedRelationshipCount: Int { relationshipDrafts.count + undraftedRelationships.count }

    /// All labels and types that a changed entity has or has had, maybe more than once.
    func forEachToken(_ body: (SchemaToken) -> Void) {
        labelSets.forEachLabel { body(SchemaToken(.node, $0)) }
        for (label, _) in labelChanges.entries { body(SchemaToken(.node, TokenID(label))) }
        for (type, _) in typeCountChanges.entries { body(SchemaToken(.relationship, TokenID(type))) }
    }

    /// False only if the entries of an index are those of the snapshot.
    func mayChange(_ index: IndexView) -> Bool {
        index.entity == .relationship || labelChanges.contains(UInt64(index.token))
            || index.keys.contains(where: nodeDrafts.mayHaveChanged)
    }

    // MARK: Drafts

    var nodes: DraftTable<NodeDraft> {
        @inline(__always) _read {
            if !undraftedNodes.isEmpty { addDrafts(exchange(&undraftedNodes, with: 0..<0)) }
            yield nodeDrafts
        }
    }

    var relationships: DraftTable<RelationshipDraft> {
        @inline(__always) _read {
            completeRelationships()
            yield relationshipDrafts
        }
    }

    var edges: DraftEdges {
        @inline(__always) _read {
            completeRelationships()
            yield draftEdges
        }
    }

    @inline(__always)
    private func completeRelationships() {
        if !undraftedRelationships.isEmpty { addDrafts(exchange(&undraftedRelationships, with: 0..<0)) }
    }

    @inline(never)
    private func addDrafts(_ numbers: Range<Int>) {
        commands.forEachEntityCommand(numbers) { command in
            addDraft(after: command)
            undraftedByteCount -= EntityVersion.byteCount(capacity: command.propertySize.count)
        }
    }

    /// Notes that the last of the ``commands`` has created an entity, and leaves its draft for later.
    @inline(__always)
    func noteCreationInBulk(_ command: EntityCommand) {
        count(creation: command)
        undraftedByteCount += EntityVersion.byteCount(capacity: command.propertySize.count)
        if case .createNode = command {
            undraftedNodes = withLastCommand(undraftedNodes)
        } else {
            undraftedRelationships = withLastCommand(undraftedRelationships)
        }
    }

    @inline(__always)
    private func withLastCommand(_ undrafted: Range<Int>) -> Range<Int> {
        let last = commands.count - 1
        if undrafted.upperBound == last { return undrafted.lowerBound..<commands.count }
        addDrafts(undrafted)
        return last..<commands.count
    }

    /// Adds the draft of a stored node that has none, and returns its place.
    func addDraft(ofNode id: UInt64, in view: StoreView, at transaction: UInt64, capacity: Int = 1) -> Int {
        let labels = labelSets.set(ofNode: id, in: view, at: transaction)
        let version = EntityVersion(isPartial: true, labels: labels, capacity: capacity, in: &arena)
        return nodeDrafts.add(id, NodeDraft(version: version))
    }

    /// The same for a relationship.
    func addDraft(of record: RelationshipRecord) -> Int {
        let version = EntityVersion(isPartial: true, capacity: 1, in: &arena)
        if !typeCountChanges.contains(UInt64(record.type)) { typeCountChanges.set(UInt64(record.type), 0) }
        return relationshipDrafts.add(record.id.rawValue, RelationshipDraft(record: record, version: version))
    }

    /// Adds a command that creates an entity, with its draft.
    func create(_ command: Command) {
        guard let creation = commands.append(command) else { return invariant(false, "\(command) creates no entity") }
        // The edges of a node are in the order of their creation.
        if case .createRelationship = creation { completeRelationships() }
        count(creation: creation)
        addDraft(after: creation)
    }

    @inline(__always)
    private func count(creation: EntityCommand) {
        switch creation {
        case .createNode(let id, let labels, _):
            createdNodesEnd = max(createdNodesEnd, id + 1)
            nodeCountChange += 1
            for label in labels { recordChange(of: label, id, by: 1) }
        case .createRelationship(let id, let type, _, _, _):
            createdRelationshipsEnd = max(createdRelationshipsEnd, id + 1)
            relationshipCountChange += 1
            typeCountChanges[UInt64(type), default: 0] += 1
        default: invariant(false, "a command creates no entity")
        }
    }

    @inline(__always)
    private func addDraft(after creation: EntityCommand) {
        switch creation {
        case .createNode(let id, let labels, let properties):
            nodeDrafts.add(id, NodeDraft(version: version(labelSets.set(of: labels), properties)))
        case .createRelationship(let id, let type, let start, let end, let properties):
            let record = RelationshipRecord(id: RelationshipID(id), type: type, start: NodeID(start), end: NodeID(end))
            relationshipDrafts.add(id, RelationshipDraft(record: record, version: version(nil, properties)))
            draftEdges.add(.init(relationship: id, neighbour: end, type: type, isOutgoing: true), at: start)
            draftEdges.add(.init(relationship: id, neighbour: start, type: type, isOutgoing: false), at: end)
        default: invariant(false, "a command creates no entity")
        }
    }

    private func version(_ labels: Unmanaged<LabelSet>?, _ properties: EncodedProperties) -> EntityVersion {
        var version = EntityVersion(labels: labels, capacity: properties.count, in: &arena)
        for property in properties { version.set(property, in: &arena) }
        return version
    }

    /// Adds a command that changes or deletes an entity, and brings its draft up to date.
    ///
    /// - Parameter place: that of the draft.
    func change(_ command: Command, at place: Int) { changeDraft(after: commands.append(command), at: place) }

    /// The same for a command that is among the ``commands`` already.
    @inline(__always)
    func changeDraft(after command: EntityCommand?, at place: Int) {
        switch command {
        case .setNodeProperty(_, let property): nodeDrafts.set(property, at: place, in: &arena)
        case .setRelationshipProperty(_, let property): relationshipDrafts.set(property, at: place, in: &arena)
        case .addLabel(let id, let label):
            let version = nodes[at: place].version
            version.labelSet = labelSets.set(of: version.labels + [label])
            recordChange(of: label, id, by: 1)
        case .removeLabel(let id, let label):
            let version = nodes[at: place].version
            version.labelSet = labelSets.set(of: version.labels.filter { $0 != label })
            recordChange(of: label, id, by: -1)
        case .deleteNode(let id):
            for label in nodes[at: place].version.labels { recordChange(of: label, id, by: -1) }
            nodeDrafts.delete(at: place, in: &arena)
            deletedNodes.append(id)
            nodeCountChange -= 1
        case .deleteRelationship:
            let record = relationships[at: place].record
            relationshipDrafts.delete(at: place, in: &arena)
            nodesWithRemovals[record.start.rawValue, default: 0] += 1
            nodesWithRemovals[record.end.rawValue, default: 0] += 1
            relationshipCountChange -= 1
            typeCountChanges[UInt64(record.type), default: 0] -= 1
        case .createNode, .createRelationship, nil: invariant(false, "a command changes no draft")
        }
    }

    /// - Parameter difference: 1 when the node has got the label, -1 when it has lost it.
    private func recordChange(of label: TokenID, _ node: UInt64, by difference: Int) {
        labelChanges[UInt64(label), default: LabelChanges()].record(node, difference)
    }

    /// Goes through the commands on entities, from the one with a number on.
    @inline(__always)
    func forEachEntityCommand(since first: Int = 0, _ body: (EntityCommand) -> Void) {
        commands.forEachEntityCommand(first..<commands.count, body)
    }

    /// Whether a node is already locked for new relationships, because this transaction has changed it or its
    /// relationships before.
    func coversAttaching(_ node: UInt64) -> Bool {
        edges.contains(node) || nodes.place(of: node) != nil || nodesWithRemovals.contains(node)
    }

    /// Whether a node has relationships after these changes. It counts their ends, and reads none of them.
    func hasRelationships(at node: UInt64, over view: StoreView, at transaction: UInt64) -> Bool {
        let outgoingCount = view.degree(node, .outgoing, types: [], at: transaction)
        let incomingCount = view.degree(node, .incoming, types: [], at: transaction)
        return outgoingCount + incomingCount + edges.count(at: node) != nodesWithRemovals[node] ?? 0
    }

    // MARK: Names

    /// The number of a name. A name that is new to the store gets a provisional number.
    func number(_ kind: TokenKind, _ name: String, _ tokens: @autoclosure () -> TokenTable) -> TokenID {
        if let token = knownNumber(kind, name, tokens()) { return token }
        let token = TokenID(newNames.count) | Command.provisionalBit
        newNames.append(.init(kind: kind, name: name))
        newNumbers[Int(kind.rawValue)][Array(name.utf8)] = token
        return token
    }

    /// The number of a name that the store or the transaction has.
    func knownNumber(_ kind: TokenKind, _ name: String, _ tokens: @autoclosure () -> TokenTable) -> TokenID? {
        if let token = lately.find(kind, name) { return token }
        guard let token = tokens().token(kind, name) ?? newNumbers[Int(kind.rawValue)][Array(name.utf8)] else {
            return nil
        }
        lately.record(kind, name, token)
        return token
    }
}

/// Remembers the names that a transaction has looked up, with their numbers. A transaction that creates many
/// entities uses the same few names again and again, in the same order. So each search begins behind the name that was
/// found last.
private struct RecentNames {
    private var entries: [(kind: TokenKind, name: String, token: TokenID)] = []
    private var next = 0

    private static let countMaximum = 256
    /// A longer search costs more than hashing the name.
    private static let probeCountMaximum = 8

    mutating func find(_ kind: TokenKind, _ name: String) -> TokenID? {
        for _ in 0..<min(entries.count, Self.probeCountMaximum) {
            if next == entries.count { next = 0 }
            defer { next += 1 }
            if entries[next].kind == kind, codeUnitsEqual(entries[next].name, name) { return entries[next].token }
        }
        return nil
    }

    /// Remembers a name that ``find(_:_:)`` has not found.
    mutating func record(_ kind: TokenKind, _ name: String, _ token: TokenID) {
        if entries.isEmpty { entries.reserveCapacity(8) }
        if let known = entries.firstIndex(where: { $0.token == token && $0.kind == kind }) {
            next = known + 1
        } else if entries.count < Self.countMaximum {
            entries.append((kind, name, token))
        }
    }
}
