internal import GraphModel
internal import SearchIndex
internal import Synchronization

/// A search index as snapshots see it: the run of the base, and which entities have changed since.
///
/// Applying a commit only notes ids here. Their values are indexed by the next search or checkpoint.
final class SearchIndexView: Sendable {
    private typealias Change = (id: UInt64, transaction: UInt64, storedByteCount: Int)

    let rule: SchemaRule
    /// nil until it is populated.
    let run: SearchRun?
    /// In the order of the log.
    private let changes: Mutex<[Change]>
    /// The sum over the changes.
    private let storedByteCount: Atomic<Int>
    let recent = Mutex(RecentSegments())

    /// - Parameter older: a view whose changes after a transaction the run lacks.
    init(_ rule: SchemaRule, run: SearchRun?, continuing older: (view: SearchIndexView, after: UInt64)? = nil) {
        (self.rule, self.run) = (rule, run)
        let later = older.map { view, last in view.changes.withLock { $0.filter { $0.transaction > last } } } ?? []
        changes = Mutex(later)
        storedByteCount = Atomic(later.reduce(0) { $0 + $1.storedByteCount })
    }

    /// How many bytes the next checkpoint has to read from the base for this index, roughly.
    var backlogByteCount: Int { run == nil ? 0 : storedByteCount.load(ordering: .relaxed) }

    /// - Parameter storedByteCount: the size of the entity's values that must be indexed although they have not changed.
    func record(_ id: UInt64, _ transaction: UInt64, storedByteCount: Int) {
        changes.withLock { $0.append((id, transaction, storedByteCount)) }
        self.storedByteCount.add(storedByteCount, ordering: .relaxed)
    }

    /// Records all changes of another view as those of one transaction.
    func record(_ other: SearchIndexView, _ transaction: UInt64) {
        let added: [Change] = other.changes.withLock { $0.map { ($0.id, transaction, $0.storedByteCount) } }
        changes.withLock { $0 += added }
        storedByteCount.add(other.storedByteCount.load(ordering: .relaxed), ordering: .relaxed)
    }

    func changeCount(through transaction: UInt64) -> Int {
        changes.withLock { changes in changes.indices.lowerBound { changes[$0].transaction <= transaction } }
    }

    /// The entities of some changes, in order and each once.
    func changedIDs(_ range: Range<Int>) -> [UInt64] {
        changes.withLock { $0[range].map(\.id) }.sortedWithoutDuplicates()
    }
}

/// Segments that a search has built, with their share of the memory budget.
struct HeldSegments {
    /// The memory for building one of them.
    static let buildByteCount = 16 << 20

    let segments: [SearchSegment]
    let memory: MemoryReservation
}

/// Segments in memory for a growing sequence of changes, by the logarithmic method (Bentley and Saxe, 1980). Each covers over
/// twice as many changes as the next, so there are few, and a change is indexed logarithmically often.
struct RecentSegments: Sendable {
    private var levels: [(changes: Range<Int>, stack: SegmentStack, memory: MemoryReservation)] = []

    var changeCount: Int { levels.last?.changes.upperBound ?? 0 }

    /// The index after so many changes. It forgets later ones.
    mutating func stack(
        after count: Int, over base: SegmentStack, build: (Range<Int>, SegmentStack) throws(GraphError) -> HeldSegments
    ) throws(GraphError) -> SegmentStack {
        while changeCount > count { levels.removeLast() }
        if changeCount == count { return levels.last?.stack ?? base }
        while let last = levels.last, last.changes.count <= 2 * (count - changeCount) { levels.removeLast() }
        var stack = levels.last?.stack ?? base
        let held = try build(changeCount..<count, stack)
        for segment in held.segments { stack.push(segment) }
        levels.append((changeCount..<count, stack, held.memory))
        return stack
    }
}

/// The search indexes of a ``SchemaView``.
struct SearchIndexes: Sendable {
    /// Sorted by id.
    let all: [SearchIndexView]
    private let byToken: IDMap<[SearchIndexView]>
    /// See ``SchemaView/indexedKeys``.
    private let keys: UInt64

    init(_ schema: Schema, view: (SchemaRule) -> SearchIndexView) {
        all = schema.rules.filter(\.variant.isSearch).map(view)
        byToken = all.reduce(into: IDMap()) { map, index in
            for token in index.rule.tokens {
                map[SchemaToken(index.rule.entity, token).rawValue, default: []].append(index)
            }
        }
        keys = all.flatMap(\.rule.keys).reduce(0) { $0 | 1 &<< UInt64($1) }
    }

    subscript(id: SchemaRuleID) -> SearchIndexView? { all.place(of: id, by: \.rule.id).map { all[$0] } }

    /// Call it before the command is applied.
    func record(_ command: EntityCommand, in view: StoreView, _ transaction: UInt64) {
        let change = IndexedChange(command)
        guard change.concerns(indexedKeys: keys) else { return }
        view.forEachToken(of: command, change, at: transaction) { token in
            for index in byToken[SchemaToken(change.entity, token).rawValue] ?? []
            where change.concerns(change.entity, token, index.rule.keys) {
                let stored =
                    Self.bringsStoredValues(command, into: index.rule)
                    ? view.base.averageByteCount(around: change.id, change.entity) : 0
                index.record(change.id, transaction, storedByteCount: stored)
            }
        }
    }

    /// Whether an index must read values for a command that does not carry them.
    private static func bringsStoredValues(_ command: EntityCommand, into rule: SchemaRule) -> Bool {
        switch command {
        case .addLabel: true
        case .setNodeProperty, .setRelationshipProperty: rule.keys.count > 1
        default: false
        }
    }

    var backlogByteCount: Int { all.reduce(0) { $0 + $1.backlogByteCount } }

    /// The same indexes after a checkpoint.
    func rebased(on base: Base, _ schema: Schema) -> SearchIndexes {
        SearchIndexes(schema) { rule in
            let run = base.searchRuns[rule.id]
            if run == nil, let unpopulated = self[rule.id] { return unpopulated }
            return SearchIndexView(
                rule, run: run, continuing: self[rule.id].map { ($0, base.manifest.position.transactionID.rawValue) })
        }
    }
}

extension Base {
    /// The stored size of an entity, by the average of its range. It reads no page of the files.
    fileprivate func averageByteCount(around id: UInt64, _ entity: SchemaRule.EntityKind) -> Int {
        entity == .node
            ? Self.averageByteCount(range: id >> manifest.nodeRangeBits, of: nodeSegments)
            : Self.averageByteCount(range: id >> manifest.relationshipRangeBits, of: relationshipSegments)
    }

    private static func averageByteCount(range: UInt64, of segments: [(some Segment)?]) -> Int {
        guard range < segments.count, let newest = segments[Int(range)] else { return 0 }
        let byteCount = sequence(first: newest, next: \.below).reduce(0) { $0 + $1.file.byteCount }
        return byteCount / max(1, newest.file.slotCount)
    }
}
