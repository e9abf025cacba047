internal import GraphModel
internal import Synchronization

/// The effect of one entry as an overlay and index layers of its own. Applying the entry then only puts them on top.
///
/// 1. The commands are applied as usual, but to empty layers over some state S of the store. No reader has these layers.
/// 2. Other entries are applied meanwhile, and checkpoints may replace the base.
/// 3. At the entry's turn its layers become the newest ones, and take all later changes too.
///
/// That gives the same graph as applying the commands at their turn. They read only the labels, keys and ends of the
/// entities that they change. S lies between the transaction's snapshot and its place, and the sequencer has made sure
/// that nobody changed those entities in that time. Which indexes exist is compared, and counts are kept as differences.
///
/// The versions carry the transaction id of S, since the entry has none yet. That shows them to nobody too early: an older
/// snapshot keeps its own view, without these layers.
final class PreparedLayers: Sendable {
    let overlay = Overlay()
    /// The commands that change no entity. They are applied at the entry's turn.
    let otherCommands: [Command]
    let countChanges: Counts
    let nextNodeID: UInt64
    let nextRelationshipID: UInt64
    private let builtAfter: TransactionID
    private let schema: Schema
    /// By the ids of the rules whose entries have changed.
    private let indexLayers: IDMap<IndexLayer>
    private let searchChanges: SearchIndexes
    /// Until the store counts them.
    private let reservation: MemoryReservation

    /// Each layer slows readers down until a checkpoint has merged it.
    private static var layerCountMaximum: Int { 8 }

    /// nil when the commands need their turn, or do not fit the state. The sequencer finds a conflict in the latter case.
    init?(_ commands: CommandList, over state: AppliedState) {
        // Transaction 0 marks relationships that an overlay has not created.
        guard state.position.transactionID > .zero, state.view.layers.count < Self.layerCountMaximum,
            !Self.needsItsTurn(commands, state.view.schema.schema)
        else { return nil }
        let view = StoreView(
            base: state.view.base, layers: [overlay] + state.view.layers, schema: state.view.schema.withPrivateLayers())
        var application = Application(state, in: view)
        guard (try? application.applyInAdvance(commands)) != nil else { return nil }
        let result = application.finish()
        var changes = result.counts
        changes.add(state.counts, times: -1)
        countChanges = changes
        nextNodeID = result.nextNodeID
        nextRelationshipID = result.nextRelationshipID
        otherCommands = Array(commands.otherCommands)
        builtAfter = state.position.transactionID
        schema = view.schema.schema
        indexLayers = view.schema.indexes.reduce(into: IDMap()) { layers, index in
            if index.layers[0].count > 0 { layers.set(UInt64(index.id.rawValue), index.layers[0]) }
        }
        searchChanges = view.schema.search
        reservation = MemoryReservation(.unmergedChanges, in: view.base.memory)
        reservation.force(to: overlay.byteCount)
    }

    /// Entries of named indexes change without a conflict. So what a deletion removes there is not known in advance.
    private static func needsItsTurn(_ commands: CommandList, _ schema: Schema) -> Bool {
        if commands.hasDeletions, schema.manualIndexes.contains(where: { $0.id != .referenceNodeReservation }) {
            return true
        }
        return commands.otherCommands.contains { command in
            switch command {
            case .createToken, .noteRequest, .noteChanges: false
            default: true
            }
        }
    }

    /// The view with these layers on top; nil when the schema has changed since they were built.
    func splice(onto view: StoreView, as transaction: TransactionID) -> StoreView? {
        invariant(builtAfter < transaction, "the layers of \(transaction) were built after \(builtAfter)")
        guard view.schema.schema == schema else { return nil }
        for changes in searchChanges.all { view.schema.search[changes.rule.id]?.record(changes, transaction.rawValue) }
        return StoreView(base: view.base, layers: [overlay] + view.layers, schema: view.schema.adding(indexLayers))
    }
}

/// The prepared layers of entries that have their place, until these are applied.
package final class WaitingLayers: Sendable {
    private let entries = Mutex<[(position: LogPosition, layers: PreparedLayers)]>([])
    private let spliced = Atomic(0)

    /// How many entries were applied by their layers.
    package var splicedCount: Int { spliced.load(ordering: .relaxed) }

    var isEmpty: Bool { entries.withLock { $0.isEmpty } }

    func add(_ layers: PreparedLayers, for position: LogPosition) { entries.withLock { $0.append((position, layers)) } }

    /// Also forgets those whose place another entry has taken.
    func take(for position: LogPosition) -> PreparedLayers? {
        entries.withLock { entries in
            defer { entries.removeAll { $0.position.transactionID <= position.transactionID } }
            return entries.first { $0.position == position }?.layers
        }
    }

    func noteSpliced() { spliced.add(1, ordering: .relaxed) }
}
