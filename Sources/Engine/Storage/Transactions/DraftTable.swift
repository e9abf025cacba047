internal import GraphModel

/// A node or a relationship as a transaction has changed it.
protocol EntityDraft {
    var version: EntityVersion { get set }
}

extension EntityDraft {
    var exists: Bool { version.exists }

    /// The value of a property, null if it is not set; nil when the snapshot has to be asked.
    @inline(__always)
    func value(_ key: TokenID) -> Value? { version.value(key) }
}

/// The changes that a transaction has made to entities, by their ids.
struct DraftTable<Draft: EntityDraft> {
    private var drafts = IDMap<Draft>()
    private(set) var groups = IDGroups()
    /// A bit for each property that a draft may have changed. Keys that are 64 apart share theirs.
    private var changedKeys: UInt64 = 0

    /// The entities in which a property may differ from the snapshot; nil when there are none.
    func groups(changing key: TokenID) -> IDGroups? { mayHaveChanged(key) ? groups : nil }

    func mayHaveChanged(_ key: TokenID) -> Bool { changedKeys &>> key & 1 != 0 }

    var count: Int { drafts.count }

    /// In ascending order.
    var ids: [UInt64] {
        var ids = drafts.entries.map(\.id)
        ids.sortByRank()
        return ids
    }

    /// The place of a draft never changes.
    @inline(__always)
    func place(of id: UInt64) -> Int? { groups.mayHave(id) ? drafts.index(of: id) : nil }

    @inline(__always)
    subscript(_ id: UInt64) -> Draft? { place(of: id).map { drafts[at: $0] } }

    subscript(at place: Int) -> Draft { drafts[at: place] }

    /// Adds the draft of an entity that has none, and returns its place.
    @discardableResult
    mutating func add(_ id: UInt64, _ draft: Draft) -> Int {
        groups.insert(id)
        if !draft.version.isPartial { changedKeys = .max }
        return drafts.add(id, draft)
    }

    mutating func delete(at place: Int, in arena: inout Arena) {
        drafts[at: place].version = EntityVersion(exists: false, in: &arena)
        changedKeys = .max
    }

    /// Sets a property. Null removes it.
    mutating func set(_ property: PackedProperty, at place: Int, in arena: inout Arena) {
        changedKeys |= 1 &<< UInt64(property.key)
        drafts[at: place].version.set(property, in: &arena)
    }

    /// Whether the transaction has given a property this very value already. Many rows may set the same mark, and the log
    /// needs it only once. Tells that only of null, booleans, integers and strings.
    func has(_ value: Value, _ key: TokenID, at place: Int) -> Bool {
        drafts[at: place].version.cells.property(key)?.isSurelySame(as: value) ?? false
    }
}
