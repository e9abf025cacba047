internal import GraphModel

/// A node or a relationship as a transaction has changed it.
protocol EntityDraft {
    var properties: [Property] { get set }
    /// Whether ``properties`` are only the changes to those of the snapshot, with null for a removed one.
    var isPartial: Bool { get }
}

extension EntityDraft {
    /// The value of a property, null if it is not set; nil when the snapshot has to be asked.
    @inline(__always)
    func value(_ key: TokenID) -> Value? { properties.value(key, isPartial: isPartial) }
}

/// The changes that a transaction has made to entities, by their ids.
struct DraftTable<Draft: EntityDraft> {
    private var drafts = IDMap<Draft>()
    private(set) var groups = IDGroups()
    /// A bit for each property that a draft may have changed. Keys that are 64 apart share theirs.
    private var changedKeys: UInt64 = 0
    private var shared = SharedChange()

    /// The entities in which a property may differ from the snapshot; nil when there are none.
    func groups(changing key: TokenID) -> IDGroups? { changedKeys &>> key & 1 != 0 ? groups : nil }

    var count: Int { drafts.count }

    /// In ascending order.
    var ids: [UInt64] { drafts.entries.map(\.id).sorted() }

    /// The place of a draft never changes.
    @inline(__always)
    func place(of id: UInt64) -> Int? { groups.mayHave(id) ? drafts.index(of: id) : nil }

    subscript(_ id: UInt64) -> Draft? { place(of: id).map { drafts[at: $0] } }

    subscript(at place: Int) -> Draft {
        get { drafts[at: place] }
        _modify { yield &drafts[at: place] }
    }

    /// Reads a part of a draft without copying the rest; nil when the entity has no draft.
    @inline(__always)
    func read<Part>(_ id: UInt64, _ part: (borrowing Draft) -> Part?) -> Part? {
        guard let place = place(of: id) else { return nil }
        return drafts.entries.withUnsafeBufferPointer { part($0[place].element) }
    }

    /// Adds the draft of an entity that has none, and returns its place.
    @discardableResult
    mutating func add(_ id: UInt64, _ draft: consuming Draft) -> Int {
        groups.insert(id)
        if !draft.isPartial { changedKeys = .max }
        return drafts.add(id, draft)
    }

    mutating func replace(at place: Int, by draft: Draft) { (drafts[at: place], changedKeys) = (draft, .max) }

    /// Sets a property. Null removes it.
    mutating func set(_ key: TokenID, _ value: Value, at place: Int) {
        changedKeys |= 1 &<< UInt64(key)
        if drafts[at: place].isPartial { return shared.set(key, value, in: &drafts[at: place].properties) }
        drafts[at: place].properties.set(key, value.stored)
    }

    /// Whether the transaction has given a property this very value already. Many rows may set the same mark, and the log
    /// needs it only once. Tells that only of null, booleans, integers and strings.
    func has(_ value: Value, _ key: TokenID, at place: Int) -> Bool {
        drafts[at: place].properties.value(key)?.isSurelySame(as: value) ?? false
    }
}
