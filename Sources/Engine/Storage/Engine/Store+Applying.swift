internal import FileSystem
public import GraphModel
internal import Synchronization

extension Store {
    /// Makes the changes of log entries readable, in order, up to and including a transaction. Call it only for entries
    /// that are committed.
    ///
    /// The result depends only on the store and the entries, so it is the same on every member. Throws `.corrupt` when
    /// an entry does not fit this store. The store must stop then: a transaction is never applied in part.
    public func apply(upTo transactionID: TransactionID) throws(GraphError) {
        try applying.withLock { _ throws(GraphError) in
            let records = takeUnapplied(upTo: transactionID)
            if records.isEmpty { return }
            let before = state
            guard let overlay = before.view.layers.first else {
                throw GraphError(.general, "a store without an overlay")
            }
            var application = Application(before, overlay)
            for record in records {
                do throws(GraphError) { try application.apply(record, takeDecoded(record)) } catch {
                    // A damaged segment reads as if it were empty. So a damaged file is reported as the cause, not what
                    // followed from it.
                    try damage.requireNone()
                    throw error
                }
                guard application.asksForComparison else { continue }
                // The comparison needs the graph right after this entry, not after the whole batch.
                let here = publish(application)
                hooks.onGraphComparison?(MarkedGraph(here))
                application = Application(here, overlay)
            }
            let after = publish(application)
            if after.view.schema !== before.view.schema { schemaWatch.wake() }
            commitWatch.wake()
            measureOverlay()
        }
    }

    @discardableResult
    private func publish(_ application: Application) -> AppliedState {
        let after = application.finish()
        for (tag, transaction) in application.tags { commitTags.note(tag, in: transaction) }
        current.withLock { $0 = after }
        // After the new state is in force, so that a client that hears of its committed request can also read it.
        if !application.requests.isEmpty { requests.add(application.requests) }
        return after
    }

    private func takeDecoded(_ record: LogRecord) -> DecodedEntry? {
        lastDecoded.withLock { $0?.position == record.position ? $0.take() : nil }
    }

    private func takeUnapplied(upTo transactionID: TransactionID) -> [LogRecord] {
        unapplied.withLock { unapplied in
            var records: [LogRecord] = []
            while let record = unapplied.first, record.position.transactionID <= transactionID {
                records.append(record)
                unapplied.removeFirst()
                unappliedSize.subtract(record.bytes.count, ordering: .relaxed)
            }
            return records
        }
    }
}

/// What applying needs of a log entry.
struct DecodedEntry: Sendable {
    let position: LogPosition
    let wallClockMilliseconds: Int64
    let commands: [Command]
}

extension DecodedEntry {
    fileprivate init(_ record: LogRecord) throws(MalformedBytes) {
        let (header, commands) = try record.decoded()
        self.init(position: record.position, wallClockMilliseconds: header.wallClockMilliseconds, commands: commands)
    }
}

/// Applies log entries to the newest overlay, and collects the state that will be published afterwards.
struct Application {
    private(set) var view: StoreView
    private let overlay: Overlay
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
    /// The indexes that a command concerns, each with the entity's key before it.
    private var oldKeys: [(index: IndexView, bytes: Range<Int>)] = []
    private var keyBytes: [UInt8] = []

    init(_ state: AppliedState, _ overlay: Overlay) {
        view = state.view
        self.overlay = overlay
        position = state.position
        counts = state.counts
        tokens = state.tokens
        nextNodeID = state.nextNodeID
        nextRelationshipID = state.nextRelationshipID
        wallClock = state.wallClockMilliseconds
    }

    func finish() -> AppliedState {
        AppliedState(
            view: view, position: position, counts: counts, tokens: tokens, nextNodeID: nextNodeID,
            nextRelationshipID: nextRelationshipID, wallClockMilliseconds: wallClock)
    }

    /// - Parameter decoded: the same entry, if the caller has it in that form.
    mutating func apply(_ record: LogRecord, _ decoded: DecodedEntry?) throws(GraphError) {
        guard record.position.transactionID == position.transactionID.next else {
            throw GraphError(.corrupt, "\(record.position) cannot be applied after \(position)")
        }
        let transaction = record.position.transactionID.rawValue
        do {
            let entry = try decoded ?? DecodedEntry(record)
            let commands = entry.commands
            // The last stage looks 8 commands ahead.
            let needs = commands.count > 8 ? commands.map(Need.init) : []
            for (index, command) in commands.enumerated() {
                for stage in 0..<3 where index + 24 - 8 * stage < needs.count {
                    prefetch(needs[index + 24 - 8 * stage], stage: stage)
                }
                try applyWithIndexes(command, transaction)
            }
            gathered.put(transaction)
            wallClock = entry.wallClockMilliseconds
        } catch let error as MalformedBytes {
            throw GraphError(.corrupt, "\(record.position): \(error)")
        } catch let error as GraphError {
            throw GraphError(.corrupt, "\(record.position): \(error.message)")
        } catch {
            throw GraphError(.corrupt, "\(record.position): \(error)")
        }
        position = record.position
    }

    /// Applies a command, and updates the indexes of the entity that it changes.
    private mutating func applyWithIndexes(_ command: Command, _ transaction: UInt64) throws(GraphError) {
        if !view.schema.search.all.isEmpty { view.schema.search.record(command, in: view, transaction) }
        guard !view.schema.indexes.isEmpty, let change = IndexedChange(command),
            change.concerns(indexedKeys: view.schema.indexedKeys)
        else {
            return try apply(command, transaction)
        }
        oldKeys.removeAll(keepingCapacity: true)
        keyBytes.removeAll(keepingCapacity: true)
        view.forEachToken(of: command, change, at: transaction) { token in
            for index in view.schema.indexes(change.entity, token)
            where change.concerns(index.entity, index.token, index.keys) {
                let start = keyBytes.count
                if !change.isCreation { view.appendKey(of: change.id, in: index, at: transaction, to: &keyBytes) }
                oldKeys.append((index, start..<keyBytes.count))
            }
        }
        try apply(command, transaction)
        for (index, old) in oldKeys {
            let (layer, start) = (index.layers[0], keyBytes.count)
            let byteCount = layer.byteCount
            defer { overlay.indexByteCount += layer.byteCount - byteCount }
            if case .createNode(_, _, let properties) = command {
                let settled = properties.settled()
                index.appendKey(to: &keyBytes, property: settled.value)
            } else {
                view.appendKey(of: change.id, in: index, at: transaction, to: &keyBytes)
            }
            keyBytes.withUnsafeBytes { bytes in
                layer.move(
                    change.id, from: UnsafeRawBufferPointer(rebasing: bytes[old]),
                    to: UnsafeRawBufferPointer(rebasing: bytes[start...]), transaction: transaction)
            }
        }
    }

    private mutating func applySchema(_ command: Command, _ transaction: UInt64) throws(GraphError) {
        gathered.put(transaction)
        var schema = view.schema.schema
        try schema.apply(command)
        if schema.capture.isOn, !view.schema.schema.capture.isOn { schema.capture.start = TransactionID(transaction) }
        view = StoreView(base: view.base, layers: view.layers, schema: view.schema.changed(to: schema))
    }

    /// The entities whose memory a command reads. A command itself is costly to copy.
    private enum Need {
        case nothing
        case newNode(UInt64)
        case node(UInt64)
        case version(ofNode: UInt64)
        case newRelationship(UInt64, start: UInt64, end: UInt64)
        case relationship(UInt64)

        init(_ command: Command) {
            self =
                switch command {
                case .createRelationship(let id, _, let start, let end, _): .newRelationship(id, start: start, end: end)
                case .addToManualIndex(_, let node, _, _): .node(node)
                case .createNode(let node, _, _): .newNode(node)
                case .deleteRelationship(let id), .setRelationshipProperty(let id, _, _): .relationship(id)
                case .setNodeProperty(let node, _, _), .addLabel(let node, _), .removeLabel(let node, _),
                    .deleteNode(let node):
                    .version(ofNode: node)
                default: .nothing
                }
        }
    }

    /// Starts loading the memory that a later command will need. The nodes at the ends of relationships are spread over
    /// the whole memory, and waiting for each would take most of the time.
    private func prefetch(_ need: Need, stage: Int) {
        func ask(_ node: UInt64) {
            if stage == 0 { view.base.prefetchNode(node) }
            overlay.prefetch(node, stage: stage)
        }
        switch need {
        case .newRelationship(let id, let start, let end):
            if stage == 0 { overlay.relationships.prefetch(id) }
            ask(start)
            ask(end)
        case .node(let node): ask(node)
        case .newNode(let node): if stage == 0 { overlay.nodes.prefetch(node) }
        case .relationship(let id): if stage == 0 { overlay.relationships.prefetch(id) }
        case .version(let node):
            if stage == 0 { view.base.prefetchNode(node) }
            overlay.prefetchVersion(node, stage: stage)
        case .nothing: break
        }
    }

    private mutating func apply(_ command: Command, _ transaction: UInt64) throws(GraphError) {
        switch command {
        case .createToken(let kind, let token, let name):
            guard tokens.add(kind, token, name) else {
                throw GraphError(.corrupt, "token \(token) \"\(name)\" is not the next of its kind")
            }
        case .createNode(let id, let labels, let properties):
            guard !view.nodeExists(id, at: transaction) else { throw GraphError(.corrupt, "node \(id) exists already") }
            overlay.createNode(
                id, transactionID: transaction, labels: labels.count > 1 ? labels.sorted() : labels,
                properties: properties.settled())
            counts.nodes += 1
            for label in labels { counts.add(1, label: label) }
            nextNodeID = max(nextNodeID, id + 1)
        case .deleteNode(let id):
            try requireNode(id, transaction)
            dropManualEntries(.node, id, transaction)
            let labels = view.labels(ofNode: id, at: transaction)
            for label in labels { counts.add(-1, label: label) }
            counts.nodes -= 1
            overlay.deleteNode(id, transactionID: transaction, labels: labels)
        case .createRelationship(let id, let type, let start, let end, let properties):
            try requireNode(start, transaction)
            try requireNode(end, transaction)
            // An id that was never used cannot exist.
            let isFresh = id >= nextRelationshipID
            guard isFresh || (view.relationship(id, at: transaction) == nil && overlay.relationship(id) == nil) else {
                throw GraphError(.corrupt, "relationship \(id) exists already")
            }
            overlay.addRelationship(
                RelationshipRecord(id: RelationshipID(id), type: type, start: NodeID(start), end: NodeID(end)),
                transactionID: transaction, properties: properties.settled())
            counts.relationships += 1
            counts.add(1, type: type)
            nextRelationshipID = max(nextRelationshipID, id + 1)
        case .deleteRelationship(let id):
            let record = try requireRelationship(id, transaction)
            dropManualEntries(.relationship, id, transaction)
            overlay.removeRelationship(record, transactionID: transaction, base: view.base)
            counts.relationships -= 1
            counts.add(-1, type: record.type)
        case .setNodeProperty(let id, let key, let value):
            try requireNode(id, transaction)
            overlay.setProperty(
                key, value, ofNode: id, transactionID: transaction, labels: view.labels(ofNode: id, at: transaction))
        case .setRelationshipProperty(let id, let key, let value):
            overlay.setProperty(key, value, of: try requireRelationship(id, transaction), transactionID: transaction)
        case .addLabel(let id, let label): try changeLabel(label, ofNode: id, isAddition: true, transaction)
        case .removeLabel(let id, let label): try changeLabel(label, ofNode: id, isAddition: false, transaction)
        case .createSchemaRule, .dropSchemaRule, .setSchemaRuleState, .createManualIndex, .dropManualIndex,
            .setAutoIndexing, .setAccount, .dropAccount, .setCaptureMode:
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
        }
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

    private func requireNode(_ id: UInt64, _ transaction: UInt64) throws(GraphError) {
        guard view.nodeExists(id, at: transaction) else { throw GraphError(.corrupt, "node \(id) does not exist") }
    }

    private func requireRelationship(_ id: UInt64, _ transaction: UInt64) throws(GraphError) -> RelationshipRecord {
        guard let record = view.relationship(id, at: transaction) else {
            throw GraphError(.corrupt, "relationship \(id) does not exist")
        }
        return record
    }
}
