internal import CMartlet
internal import GraphModel

/// Remembers for recently changed entities which transaction last changed or deleted them, or attached a relationship
/// to them. The ``Sequencer`` finds conflicts with it.
///
/// Most transactions go into a hash table with linear probing. A very large one keeps bitmaps of its own, which others
/// search. The sequencer remembers so few changes that there are only a few of those.
struct RecentChanges {
    struct Changes {
        var changed = TransactionID.zero
        var deleted = TransactionID.zero
        var attached = TransactionID.zero
        var newest: TransactionID { max(changed, deleted, attached) }

        @inline(__always)
        fileprivate mutating func note(_ kind: Kind, by transaction: TransactionID) {
            switch kind {
            case .changed: changed = max(changed, transaction)
            case .deleted: deleted = max(deleted, transaction)
            case .attached: attached = max(attached, transaction)
            }
        }
    }

    enum Kind: UInt64, CaseIterable {
        case changed, deleted, attached
    }

    private struct Entry {
        /// 0 for a free slot.
        var key: UInt64 = 0
        var changes = Changes()
    }

    /// The changes of one transaction: a word for each kind of change and each group of 64 ids.
    private struct Bitmaps {
        let transaction: TransactionID
        var words = IDMap<UInt64>()

        @inline(__always)
        static func key(_ entity: Sequencer.EntityKey, _ kind: Kind) -> UInt64 {
            kind.rawValue << 62 | (entity.isNode ? 1 << 61 : 0) | entity.id >> 6
        }

        func has(_ entity: Sequencer.EntityKey, _ kind: Kind) -> Bool {
            (words[Self.key(entity, kind)] ?? 0) &>> entity.id & 1 != 0
        }
    }

    private var entries = ContiguousArray(repeating: Entry(), count: 64)
    private var count = 0
    /// The oldest first.
    private var bitmaps: [Bitmaps] = []

    private static var bitmapChangeCountMinimum: Int { 1 << 15 }

    // MARK: Finding

    /// Raises `changes` to the last ones of an entity. Those up to the snapshot may be left out.
    func find(_ entity: Sequencer.EntityKey, after snapshot: TransactionID, into changes: inout Changes) {
        let hashed = entries[place(Self.key(entity))].changes
        changes.note(.changed, by: hashed.changed)
        changes.note(.deleted, by: hashed.deleted)
        changes.note(.attached, by: hashed.attached)
        for index in bitmaps.indices where bitmaps[index].transaction > snapshot {
            for kind in Kind.allCases where bitmaps[index].has(entity, kind) {
                changes.note(kind, by: bitmaps[index].transaction)
            }
        }
    }

    /// Starts loading the slots of the entities that some commands change.
    func prefetch(_ block: UnsafeBufferPointer<EntityCommand>) {
        entries.withUnsafeBufferPointer { entries in
            guard let base = entries.baseAddress else { return }
            for command in block {
                command.forEachChange { entity, _ in martlet_prefetch(base + firstPlace(Self.key(entity))) }
            }
        }
    }

    // MARK: Recording

    /// Returns the number of its changes, and whether one of them is a new relationship.
    mutating func record(_ writeSet: WriteSet, as transaction: TransactionID) -> (count: Int, attaches: Bool) {
        var recorded = recordInBitmaps(writeSet.commands, transaction) ?? recordInTable(writeSet.commands, transaction)
        for claim in writeSet.claims {
            guard let entity = claim.touchedEntity else { continue }
            record(entity, .changed, transaction)
            recorded.count += 1
        }
        return recorded
    }

    /// nil when the changes are too few.
    private mutating func recordInBitmaps(
        _ commands: CommandList, _ transaction: TransactionID
    ) -> (count: Int, attaches: Bool)? {
        guard commands.count - commands.createdNodes.count >= Self.bitmapChangeCountMinimum else { return nil }
        var own = Bitmaps(transaction: transaction)
        var filter = SharedChangeFilter()
        commands.forEachEntityCommand { command in
            filter.pass(command) { entity, kind in own.words[Bitmaps.key(entity, kind), default: 0] |= 1 &<< entity.id }
        }
        guard filter.count >= Self.bitmapChangeCountMinimum else { return nil }
        bitmaps.append(own)
        return (filter.count, filter.attaches)
    }

    private mutating func recordInTable(
        _ commands: CommandList, _ transaction: TransactionID
    ) -> (count: Int, attaches: Bool) {
        if commands.count == commands.createdNodes.count { return (0, false) }
        var filter = SharedChangeFilter()
        commands.forEachBlock { (block: UnsafeBufferPointer<EntityCommand>) in
            prefetch(block)
            for command in block { filter.pass(command) { record($0, $1, transaction) } }
        } other: { _ in
        }
        return (filter.count, filter.attaches)
    }

    private mutating func record(_ entity: Sequencer.EntityKey, _ kind: Kind, _ transaction: TransactionID) {
        if count * 4 >= entries.count * 3 { grow() }
        let key = Self.key(entity)
        let place = place(key)
        if entries[place].key == 0 {
            entries[place].key = key
            count += 1
        }
        entries[place].changes.note(kind, by: transaction)
    }

    /// Keeps the memory of the table.
    mutating func removeAll() {
        if count > 0 { entries.withUnsafeMutableBufferPointer { $0.update(repeating: Entry()) } }
        count = 0
        bitmaps = []
    }

    // MARK: The table

    @inline(__always)
    private static func key(_ entity: Sequencer.EntityKey) -> UInt64 { (entity.id << 1 | (entity.isNode ? 1 : 0)) &+ 1 }

    @inline(__always)
    private func firstPlace(_ key: UInt64) -> Int {
        let mixed = key &* 0x9E37_79B9_7F4A_7C15
        return Int(truncatingIfNeeded: mixed ^ mixed >> 32) & (entries.count - 1)
    }

    @inline(__always)
    private func place(_ key: UInt64) -> Int {
        let mask = entries.count - 1
        var place = firstPlace(key)
        while entries[place].key != key, entries[place].key != 0 { place = (place + 1) & mask }
        return place
    }

    private mutating func grow() {
        let old = exchange(&entries, with: [])
        entries.extend(with: Entry(), count: 2 * old.count)
        for entry in old where entry.key != 0 { entries[place(entry.key)] = entry }
    }
}

/// Leaves out the changes of entities that the same transaction has created: no other write set can have them yet.
private struct SharedChangeFilter {
    private var nodes = IDRanges()
    private var relationships = IDRanges()
    /// Of the changes that have passed.
    private(set) var count = 0
    private(set) var attaches = false

    @inline(__always)
    mutating func pass(_ command: EntityCommand, to body: (Sequencer.EntityKey, RecentChanges.Kind) -> Void) {
        if case .createNode(let id, _, _) = command { nodes.add(id) }
        if case .createRelationship(let id, _, _, _, _) = command { relationships.add(id) }
        command.forEachChange { entity, kind in
            let isOwn = entity.isNode ? nodes.contains(entity.id) : relationships.contains(entity.id)
            if isOwn, kind != .deleted { return }
            body(entity, kind)
            count += 1
            if kind == .attached { attaches = true }
        }
    }
}

extension EntityCommand {
    /// Calls `body` with each entity that was there before the command, and that it changes.
    @inline(__always)
    fileprivate func forEachChange(_ body: (Sequencer.EntityKey, RecentChanges.Kind) -> Void) {
        switch self {
        case .createNode: break
        case .createRelationship(_, _, let start, let end, _):
            body(.init(id: start, isNode: true), .attached)
            body(.init(id: end, isNode: true), .attached)
        case .setNodeProperty(let id, _), .addLabel(let id, _), .removeLabel(let id, _):
            body(.init(id: id, isNode: true), .changed)
        case .setRelationshipProperty(let id, _): body(.init(id: id, isNode: false), .changed)
        case .deleteNode(let id): body(.init(id: id, isNode: true), .deleted)
        case .deleteRelationship(let id): body(.init(id: id, isNode: false), .deleted)
        }
    }
}
