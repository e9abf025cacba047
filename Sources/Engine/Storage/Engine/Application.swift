internal import FileSystem
internal import GraphModel

/// Applies log entries to the newest overlay, and collects the state that will be published afterwards.
struct Application {
    private(set) var view: StoreView
    private var overlay: Overlay
    private var position: LogPosition
    private var counts: Counts
    private var tokens: TokenTable
    private var nextNodeID: UInt64
    private var nextRelationshipID: UInt64
    private var wallClock: Int64
    private(set) var requests: [RequestLedger.Entry] = []
    private(set) var tags: [(CommitTag, TransactionID)] = []
    private(set) var asksForComparison = false
    var gathered = GatheredAdditions()
    private var indexing: IndexMaintenance

    /// - Parameter view: the state's own, or one with empty layers over it.
    init(_ state: AppliedState, in view: StoreView) {
        self.view = view
        overlay = view.layers[0]
        position = state.position
        counts = state.counts
        tokens = state.tokens
        nextNodeID = state.nextNodeID
        nextRelationshipID = state.nextRelationshipID
        wallClock = state.wallClockMilliseconds
        indexing = IndexMaintenance(overlay)
    }

    func finish() -> AppliedState {
        AppliedState(
            view: view, position: position, counts: counts, tokens: tokens, nextNodeID: nextNodeID,
            nextRelationshipID: nextRelationshipID, wallClockMilliseconds: wallClock)
    }

    mutating func apply(_ record: LogRecord) throws(GraphError) {
        guard record.position.transactionID == position.transactionID.next else {
            throw GraphError(.corrupt, "\(record.position) cannot be applied after \(position)")
        }
        let entry: (header: LogEntryHeader, commands: CommandList)
        do throws(MalformedBytes) { entry = try record.validated() } catch {
            throw GraphError(.corrupt, "\(record.position): \(error)")
        }
        do throws(GraphError) { try apply(entry.commands, record.position.transactionID.rawValue) } catch {
            throw GraphError(.corrupt, "\(record.position): \(error.message)")
        }
        wallClock = entry.header.wallClockMilliseconds
        position = record.position
    }

    /// Applies an entry by the layers that were built for it. Returns false, and does nothing, when they no longer fit.
    mutating func splice(_ layers: PreparedLayers, of record: LogRecord) throws(GraphError) -> Bool {
        let transaction = record.position.transactionID
        guard transaction == position.transactionID.next, let spliced = layers.splice(onto: view, as: transaction)
        else {
            return false
        }
        view = spliced
        overlay = layers.overlay
        indexing = IndexMaintenance(overlay)
        counts.add(layers.countChanges)
        nextNodeID = max(nextNodeID, layers.nextNodeID)
        nextRelationshipID = max(nextRelationshipID, layers.nextRelationshipID)
        for command in layers.otherCommands { try apply(command, transaction.rawValue) }
        wallClock = LogEntryHeader.wallClockMilliseconds(ofEntry: record.bytes) ?? wallClock
        position = record.position
        return true
    }

    /// Applies only the commands on entities, as a part of the last transaction. See ``PreparedLayers``.
    mutating func applyInAdvance(_ commands: CommandList) throws(GraphError) {
        try apply(commands, position.transactionID.rawValue, onlyToEntities: true)
    }

    private mutating func apply(_ commands: CommandList, _ transaction: UInt64, onlyToEntities: Bool = false)
        throws(GraphError)
    {
        // The nodes that the overlay has may be among those that get values.
        overlay.nodes.reserve(commands.createdNodes.joined(with: commands.assignedNodes, less: overlay.nodes.count))
        overlay.relationships.reserve(commands.createdRelationships)
        indexing.begin(commands, transaction, in: view.schema)
        try commands.forEachBlock { block throws(GraphError) in
            if block.count > 4 { prefetch(block) }
            let view = view
            for command in block { try applyWithIndexes(command, transaction, in: view) }
        } other: { command throws(GraphError) in
            if !onlyToEntities { try apply(command, transaction) }
        }
        indexing.flush()
        gathered.put(transaction)
    }

    /// Applies a command, and updates the indexes of the entity that it changes.
    @inline(__always)
    private mutating func applyWithIndexes(_ command: EntityCommand, _ transaction: UInt64, in view: StoreView)
        throws(GraphError)
    {
        if !view.schema.search.all.isEmpty { view.schema.search.record(command, in: view, transaction) }
        if case .createNode(let id, _, _) = command {
            if let version = try apply(command, transaction) {
                indexing.addEntries(ofNewNode: id, version, in: view.schema)
            }
            return
        }
        let isIndexed = indexing.noteKeys(before: command, in: view)
        _ = try apply(command, transaction)
        if isIndexed { indexing.moveEntries(in: view) }
    }

    /// Starts loading the memory that some commands will need, stage by stage for all of them. The nodes at the ends of
    /// relationships are spread over the whole memory, and waiting for each would take most of the time.
    private func prefetch(_ block: UnsafeBufferPointer<EntityCommand>) {
        for stage in 0..<3 {
            for command in block { prefetch(command, stage: stage) }
        }
    }

    @inline(__always)
    private func prefetch(_ command: EntityCommand, stage: Int) {
        switch command {
        case .createRelationship(let id, _, let start, let end, _):
            if stage == 0 {
                overlay.relationships.prefetch(id)
                view.base.prefetchNode(start)
                view.base.prefetchNode(end)
            }
            overlay.prefetch(start, stage: stage)
            overlay.prefetch(end, stage: stage)
        case .createNode(let node, _, _): if stage == 0 { overlay.nodes.prefetch(node) }
        case .deleteRelationship(let id), .setRelationshipProperty(let id, _):
            if stage == 0 { overlay.relationships.prefetch(id) }
        case .setNodeProperty(let node, _), .addLabel(let node, _), .removeLabel(let node, _), .deleteNode(let node):
            if stage == 0 { view.base.prefetchNode(node) }
            overlay.prefetchVersion(node, stage: stage)
        }
    }

    // MARK: Entities

    /// Returns the version of a new node.
    private mutating func apply(_ command: EntityCommand, _ transaction: UInt64) throws(GraphError) -> EntityVersion? {
        switch command {
        case .createNode(let id, let labels, let properties):
            try requireBelowLimit(id)
            // An id that was never used cannot exist.
            guard id >= nextNodeID || !view.nodeExists(id, at: transaction) else {
                throw GraphError(.corrupt, "node \(id) exists already")
            }
            counts.nodes += 1
            for label in labels { counts.add(1, label: label) }
            nextNodeID = max(nextNodeID, id + 1)
            return overlay.createNode(id, transactionID: transaction, labels: labels, properties: properties)
        case .deleteNode(let id):
            try requireNode(id, transaction)
            dropManualEntries(.node, id, transaction)
            let labels = view.labels(ofNode: id, at: transaction)
            for label in labels { counts.add(-1, label: label) }
            counts.nodes -= 1
            overlay.deleteNode(id, transactionID: transaction, labels: labels)
        case .createRelationship(let id, let type, let start, let end, let properties):
            let record = RelationshipRecord(id: RelationshipID(id), type: type, start: NodeID(start), end: NodeID(end))
            try create(record, properties, transaction)
        case .deleteRelationship(let id):
            let record = try requireRelationship(id, transaction)
            dropManualEntries(.relationship, id, transaction)
            overlay.removeRelationship(record, transactionID: transaction, base: view.base)
            counts.relationships -= 1
            counts.add(-1, type: record.type)
        case .setNodeProperty(let id, let property):
            try requireNode(id, transaction)
            overlay.set(property, ofNode: id, transactionID: transaction, in: view)
        case .setRelationshipProperty(let id, let property):
            overlay.set(property, of: try requireRelationship(id, transaction), transactionID: transaction)
        case .addLabel(let id, let label): try changeLabel(label, ofNode: id, isAddition: true, transaction)
        case .removeLabel(let id, let label): try changeLabel(label, ofNode: id, isAddition: false, transaction)
        }
        return nil
    }

    private mutating func create(
        _ record: RelationshipRecord, _ properties: EncodedProperties, _ transaction: UInt64
    ) throws(GraphError) {
        let id = record.id.rawValue
        try requireBelowLimit(id)
        try requireNode(record.start.rawValue, transaction)
        try requireNode(record.end.rawValue, transaction)
        let isReused = id < nextRelationshipID && view.hasUsed(relationshipID: id)
        if isReused, !view.schema.schema.isMigrating || view.relationship(id, at: transaction) != nil {
            throw GraphError(.corrupt, "relationship \(id) exists already")
        }
        overlay.addRelationship(record, transactionID: transaction, properties: properties, isReused: isReused)
        counts.relationships += 1
        counts.add(1, type: record.type)
        nextRelationshipID = max(nextRelationshipID, id + 1)
    }

    private mutating func changeLabel(
        _ label: TokenID, ofNode id: UInt64, isAddition: Bool, _ transaction: UInt64
    ) throws(GraphError) {
        try requireNode(id, transaction)
        var labels = view.labels(ofNode: id, at: transaction)
        guard labels.contains(label) != isAddition else { return }
        if isAddition {
            labels.append(label)
            labels.sort()
        } else {
            labels.removeAll { $0 == label }
        }
        overlay.changeLabel(label, ofNode: id, to: labels, transactionID: transaction)
        counts.add(isAddition ? 1 : -1, label: label)
    }

    private func requireBelowLimit(_ id: UInt64) throws(GraphError) {
        guard id < Manifest.idLimit else { throw GraphError(.corrupt, "id \(id) is not below \(Manifest.idLimit)") }
    }

    private func requireNode(_ id: UInt64, _ transaction: UInt64) throws(GraphError) {
        guard view.nodeExists(id, at: transaction) else { throw GraphError(.corrupt, "node \(id) does not exist") }
    }

    private func requireRelationship(_ id: UInt64, _ transaction: UInt64) throws(GraphError) -> RelationshipRecord {
        guard let record = view.relationship(id, at: transaction) else {
            throw GraphError(.corrupt, "relationship \(id) does not exist")
        }
        return record
    }

    // MARK: Other commands

    private mutating func apply(_ command: Command, _ transaction: UInt64) throws(GraphError) {
        switch command {
        case .createToken(let kind, let token, let name):
            guard tokens.add(kind, token, name) else {
                throw GraphError(.corrupt, "token \(token) \"\(name)\" is not the next of its kind")
            }
        case .createSchemaRule, .dropSchemaRule, .setSchemaRuleState, .createManualIndex, .dropManualIndex,
            .setAutoIndexing, .setAccount, .dropAccount, .setCaptureMode, .setDatabase, .forgetDatabase, .setStoreRole,
            .setRole, .dropRole, .setMigration:
            try applySchema(command, transaction)
        case .addToManualIndex(let index, let id, let key, let value):
            try changeManualIndex(index, id, key, value, isAddition: true, transaction)
        case .removeFromManualIndex(let index, let id, let key, let value):
            try changeManualIndex(index, id, key, value, isAddition: false, transaction)
        case .compareGraphs: asksForComparison = true
        case .noteChanges: break
        case .noteRequest(let id):
            if let tag = CommitTag(id) { return tags.append((tag, TransactionID(transaction))) }
            requests.append(.init(id: id, transaction: TransactionID(transaction)))
        case .createNode, .deleteNode, .createRelationship, .deleteRelationship, .setNodeProperty,
            .setRelationshipProperty, .addLabel, .removeLabel:
            invariant(false, "a command on an entity was decoded")
        }
    }

    private mutating func applySchema(_ command: Command, _ transaction: UInt64) throws(GraphError) {
        indexing.flush()
        gathered.put(transaction)
        var schema = view.schema.schema
        try schema.apply(command)
        if schema.capture.isOn, !view.schema.schema.capture.isOn { schema.capture.start = TransactionID(transaction) }
        view = StoreView(base: view.base, layers: view.layers, schema: view.schema.changed(to: schema))
    }
}
