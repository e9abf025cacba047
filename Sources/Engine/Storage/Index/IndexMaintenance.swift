internal import GraphModel

/// Keeps the indexes of the schema in step with the commands that are applied.
///
/// It takes an entity's keys before and after each command, and moves its entry where they differ. The keys come from the
/// entities, never from an index. So the moves of a long transaction can wait, and reach each index as a sorted run.
struct IndexMaintenance {
    private let overlay: Overlay
    private var transaction: UInt64 = 0
    private var sortsMoves = false
    /// The entity of the present command.
    private var id: UInt64 = 0
    /// The indexes that the command concerns, each with the entity's key before it.
    private var oldKeys: [(index: Unmanaged<IndexView>, bytes: Range<Int>)] = []
    private var keyBytes: [UInt8] = []
    /// By the ids of the rules.
    private var pending = IDMap<(layer: IndexLayer, entries: PendingEntries)>()

    /// The indexes of the last new node. The next one mostly has the same labels.
    private var ofNewNode: (labels: UnsafeMutableRawPointer?, indexes: [IndexView]) = (nil, [])

    /// Fewer commands gain nothing from sorting.
    private static var sortedCountMinimum: Int { 32 }
    private static var keptKeyByteCount: Int { 1024 }
    /// From so many new nodes on, counting them costs less than the growth of hash tables.
    private static var countedNodeCountMinimum: Int { 1 << 15 }

    /// - Parameter overlay: is told by how much the indexes grow.
    init(_ overlay: Overlay) { self.overlay = overlay }

    mutating func begin(_ commands: CommandList, _ transaction: UInt64, in schema: SchemaView) {
        self.transaction = transaction
        sortsMoves = commands.count >= Self.sortedCountMinimum
        guard commands.createdNodes.count >= Self.countedNodeCountMinimum, schema.hasUniqueness else { return }
        var nodeCounts = IDMap<Int>()
        commands.forEachEntityCommand { command in
            guard case .createNode(_, let labels, _) = command else { return }
            for label in labels { nodeCounts[UInt64(label), default: 0] += 1 }
        }
        for (label, count) in nodeCounts.entries {
            for index in schema.indexes(.node, TokenID(label)) where index.enforcesUniqueness {
                measuring(index.layers[0]) { $0.reserve(count) }
            }
        }
    }

    /// Adds the entries of a node that has just been created.
    mutating func addEntries(ofNewNode id: UInt64, _ version: EntityVersion, in schema: SchemaView) {
        if version.labelSet?.toOpaque() != ofNewNode.labels {
            ofNewNode = (version.labelSet?.toOpaque(), [])
            for label in version.labels { ofNewNode.indexes += schema.indexes(.node, label) }
        }
        self.id = id
        var bytes = exchange(&keyBytes, with: [])
        for number in ofNewNode.indexes.indices {
            let index = ofNewNode.indexes[number]
            // Emptying it for each key would cost more than the key.
            if bytes.count > Self.keptKeyByteCount { bytes.removeAll(keepingCapacity: true) }
            let start = bytes.count
            index.appendKey(of: version, to: &bytes)
            if bytes.count > start {
                bytes.withUnsafeBytes { set(true, UnsafeRawBufferPointer(rebasing: $0[start...]), in: index) }
            }
        }
        keyBytes = bytes
    }

    /// For any other command: returns whether it concerns an index. ``moveEntries(in:)`` must follow it then.
    @inline(__always)
    mutating func noteKeys(before command: EntityCommand, in view: StoreView) -> Bool {
        let change = IndexedChange(command)
        guard view.schema.mayIndex(change) else { return false }
        id = change.id
        oldKeys.removeAll(keepingCapacity: true)
        keyBytes.removeAll(keepingCapacity: true)
        view.forEachToken(of: command, change, at: transaction) { token in
            for index in view.schema.indexes(change.entity, token)
            where change.concerns(index.entity, index.token, index.keys) {
                let start = keyBytes.count
                if !change.isCreation { view.appendKey(of: change.id, in: index, at: transaction, to: &keyBytes) }
                // Safety: the view keeps the index, and no command on an entity replaces the view.
                oldKeys.append((.passUnretained(index), start..<keyBytes.count))
            }
        }
        return !oldKeys.isEmpty
    }

    mutating func moveEntries(in view: StoreView) {
        var bytes = exchange(&keyBytes, with: [])
        defer { keyBytes = bytes }
        for number in oldKeys.indices {
            let index = oldKeys[number].index.takeUnretainedValue()
            let start = bytes.count
            view.appendKey(of: id, in: index, at: transaction, to: &bytes)
            bytes.withUnsafeBytes { bytes in
                let old = UnsafeRawBufferPointer(rebasing: bytes[oldKeys[number].bytes])
                let new = UnsafeRawBufferPointer(rebasing: bytes[start...])
                if IndexKey.areEqual(old, new) { return }
                if !old.isEmpty { set(false, old, in: index) }
                if !new.isEmpty { set(true, new, in: index) }
            }
        }
    }

    private mutating func set(_ isPresent: Bool, _ key: UnsafeRawBufferPointer, in index: IndexView) {
        guard sortsMoves else {
            return measuring(index.layers[0]) { $0.set(isPresent, key, id: id, transaction: transaction) }
        }
        let rule = UInt64(index.id.rawValue)
        let place = pending.index(of: rule) ?? pending.add(rule, (index.layers[0], PendingEntries()))
        pending[at: place].entries.set(isPresent, key, id: id)
        if pending[at: place].entries.isFull { put(at: place) }
    }

    /// Carries out the moves that wait. Call it at the end of a transaction, and before the schema changes.
    mutating func flush() {
        ofNewNode = (nil, [])
        if pending.isEmpty { return }
        for place in 0..<pending.count { put(at: place) }
        pending = IDMap()
    }

    private mutating func put(at place: Int) {
        let layer = pending[at: place].layer
        let before = layer.byteCount
        pending[at: place].entries.put(into: layer, transaction: transaction)
        overlay.indexByteCount += layer.byteCount - before
    }

    @inline(__always)
    private func measuring(_ layer: IndexLayer, _ change: (IndexLayer) -> Void) {
        let before = layer.byteCount
        change(layer)
        overlay.indexByteCount += layer.byteCount - before
    }
}
