internal import GraphModel

/// The memory that a write set takes from the end of its transaction until it is applied.
///
/// Once it is in the log, no member can refuse it, neither now nor in a recovery. So the member that has run the
/// transaction reserves all of it first. Members with the same budget then have room for the part that applying takes.
struct CommitCost {
    /// How often the commands exist at once: in the write set, in the log entry, in the log's or a link's buffer, and as
    /// values in the overlay.
    private static let copyCount = 4
    /// How often the store's names exist at once: for readers, for the sequencer, and in a manifest that is being written.
    private static let nameCopyCount = 3
    /// An entity's version and entry in the overlay, and what the sequencer remembers of it.
    private static let entityByteCount = 160
    /// A command that changes no entity is decoded.
    private static let decodedCommandByteCount = 256
    /// An entry in the layer of an index, without its key.
    private static let indexEntryByteCount = 96

    private var byteCount = 0
    private(set) var meter: MemoryMeter

    /// Throws `.memoryBudget` when there is no room.
    init(of writes: Writes, over state: AppliedState) throws(GraphError) {
        meter = MemoryMeter(.transactions, in: state.view.base.memory)
        byteCount = Self.copyCount * writes.commands.byteCount
        let schema = state.view.schema
        var lastLabel: (token: TokenID, indexCount: Int)?
        var previous: IndexedChange?
        var otherCount = writes.commands.count
        writes.forEachEntityCommand { command in
            let change = IndexedChange(command)
            byteCount += command.propertySize.count * MemoryLayout<PackedProperty>.stride
            if change.id != previous?.id || change.entity != previous?.entity { byteCount += Self.entityByteCount }
            if case .createNode(_, let labels, let properties) = command {
                for label in labels {
                    if label != lastLabel?.token { lastLabel = (label, schema.indexes(.node, label).count) }
                    byteCount += (lastLabel?.indexCount ?? 0) * (Self.indexEntryByteCount + properties.byteCount)
                }
            } else if schema.mayIndex(change) {
                addIndexEntries(of: command, change, state)
            }
            previous = change
            otherCount -= 1
        }
        byteCount += otherCount * Self.decodedCommandByteCount
        if !writes.newNames.isEmpty {
            // Names stay in memory for good, and each checkpoint copies them. So more are only taken while all of them fit.
            let added = writes.newNames.reduce(0) { $0 + NameList.byteCount(of: $1.name) }
            byteCount += Self.nameCopyCount * state.tokens.byteCount + Self.copyCount * added
        }
        try meter.resize(to: byteCount)
    }

    /// Adds the note for readers of changes.
    mutating func add(_ note: Command) throws(GraphError) {
        byteCount += Self.copyCount * note.approximateByteCount
        try meter.resize(to: byteCount)
    }

    /// A key has whole values. So a small command, such as a new label, can copy large stored ones into an index.
    private mutating func addIndexEntries(of command: EntityCommand, _ change: IndexedChange, _ state: AppliedState) {
        let view = state.view
        let snapshot = state.position.transactionID.rawValue
        view.forEachToken(of: command, change, at: snapshot) { token in
            for index in view.schema.indexes(change.entity, token)
            where change.concerns(index.entity, index.token, index.keys) {
                byteCount += Self.indexEntryByteCount + command.propertySize.byteCount
                if change.isCreation { continue }
                for key in index.keys {
                    let stored =
                        change.entity == .node
                        ? view.property(key, ofNode: change.id, at: snapshot)
                        : view.property(key, ofRelationship: change.id, at: snapshot)
                    // The entry that goes and the one that comes may both have it.
                    byteCount += 2 * (stored?.heapByteCount ?? 0)
                }
            }
        }
    }
}

extension Writes {
    /// Roughly the memory that they take while their transaction runs.
    var heldByteCount: Int {
        // Arrays and tables are between half full and full. A draft also has a lock, or that of a relationship two edges.
        let nodeByteCount = 120
        let relationshipByteCount = 280
        // An entry in an index that the transaction has read, and a claim of its key.
        let ownEntryByteCount = ownIndexes.count > 0 ? 200 : 0
        let commandByteCount = commands.byteCount + commands.unusedByteCount
        return commandByteCount + draftByteCount + changedNodeCount * (nodeByteCount + ownEntryByteCount)
            + changedRelationshipCount * (relationshipByteCount + ownEntryByteCount)
            + (indexLayers.isEmpty && fillings.isEmpty ? 0 : byteCount)
    }
}
