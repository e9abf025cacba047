internal import GraphModel

/// The memory that a write set takes from the end of its transaction until it is applied.
///
/// Once it is in the log, no member can refuse it, neither now nor in a recovery. So the member that has run the
/// transaction reserves all of it first. Members with the same budget then have room for the part that applying takes.
struct CommitCost {
    /// How often the values exist at once: in the write set, decoded, in the log entry, and in the log's or a link's buffer.
    private static let copyCount = 4
    /// A decoded command, and its place in a version.
    private static let commandByteCount = 96
    /// An entity's version and entry in the overlay, and what the sequencer remembers of it.
    private static let entityByteCount = 160
    /// An entry in the layer of an index, without its key.
    private static let indexEntryByteCount = 96

    private var byteCount = 0
    private(set) var meter: MemoryMeter

    /// Throws `.memoryBudget` when there is no room.
    init(of commands: [Command], over state: AppliedState) throws(GraphError) {
        meter = MemoryMeter(.transactions, in: state.view.base.memory)
        var previous: IndexedChange?
        for command in commands {
            byteCount += Self.commandByteCount + Self.copyCount * command.approximateByteCount
            let change = IndexedChange(command)
            if change == nil || change?.id != previous?.id || change?.entity != previous?.entity {
                byteCount += Self.entityByteCount
            }
            if let change, !state.view.schema.indexes.isEmpty { addIndexEntries(of: command, change, state) }
            previous = change
        }
        try meter.resize(to: byteCount)
    }

    /// Adds the note for readers of changes.
    mutating func add(_ note: Command) throws(GraphError) {
        byteCount += Self.copyCount * note.approximateByteCount
        try meter.resize(to: byteCount)
    }

    /// A key has whole values. So a small command, such as a new label, can copy large stored ones into an index.
    private mutating func addIndexEntries(of command: Command, _ change: IndexedChange, _ state: AppliedState) {
        let view = state.view
        guard change.concerns(indexedKeys: view.schema.indexedKeys) else { return }
        let snapshot = state.position.transactionID.rawValue
        view.forEachToken(of: command, change, at: snapshot) { token in
            for index in view.schema.indexes(change.entity, token)
            where change.concerns(index.entity, index.token, index.keys) {
                byteCount += Self.indexEntryByteCount + command.approximateByteCount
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
        // Arrays and tables are between half full and full. A draft also has a lock.
        let commandByteCount = 2 * MemoryLayout<Command>.stride
        let draftByteCount = 180
        // An entry in an index that the transaction has read, and a claim of its key.
        let ownEntryByteCount = ownIndexes.count > 0 ? 200 : 0
        return byteCount + commands.count * commandByteCount
            + (nodes.count + relationships.count) * (draftByteCount + ownEntryByteCount)
    }
}
