internal import GraphModel
internal import SearchIndex
internal import Synchronization

/// A search index as snapshots see it: the run of the base, and which entities have changed since.
///
/// Applying a commit only notes ids here. Their values are indexed by the next search or checkpoint.
final class SearchIndexView: Sendable {
    private typealias Change = (id: UInt64, transaction: UInt64)

    let rule: SchemaRule
    /// nil until it is populated.
    let run: SearchRun?
    /// In the order of the log.
    private let changes: Mutex<[Change]>
    let recent = Mutex(RecentSegments())

    /// - Parameter older: a view whose changes after a transaction the run lacks.
    init(_ rule: SchemaRule, run: SearchRun?, continuing older: (view: SearchIndexView, after: UInt64)? = nil) {
        (self.rule, self.run) = (rule, run)
        changes = Mutex(older.map { view, last in view.changes.withLock { $0.filter { $0.transaction > last } } } ?? [])
    }

    func record(_ id: UInt64, _ transaction: UInt64) { changes.withLock { $0.append((id, transaction)) } }

    func changeCount(through transaction: UInt64) -> Int {
        changes.withLock { changes in changes.indices.lowerBound { changes[$0].transaction <= transaction } }
    }

    /// The entities of some changes, in order and each once.
    func changedIDs(_ range: Range<Int>) -> [UInt64] {
        changes.withLock { $0[range].map(\.id) }.sortedWithoutDuplicates()
    }
}

/// Segments in memory for a growing sequence of changes, by the logarithmic method (Bentley and Saxe, 1980). Each covers over
/// twice as many changes as the next, so there are few, and a change is indexed logarithmically often.
struct RecentSegments: Sendable {
    private var levels: [(changes: Range<Int>, stack: SegmentStack, memory: MemoryReservation)] = []

    var changeCount: Int { levels.last?.changes.upperBound ?? 0 }

    /// The index after so many changes. It forgets later ones.
    mutating func stack(
        after count: Int, over base: SegmentStack, build: (Range<Int>, SegmentStack) throws(GraphError) -> SearchSegment
    ) throws(GraphError) -> SegmentStack {
        while changeCount > count { levels.removeLast() }
        if changeCount == count { return levels.last?.stack ?? base }
        while let last = levels.last, last.changes.count <= 2 * (count - changeCount) { levels.removeLast() }
        var stack = levels.last?.stack ?? base
        let (segment, memory) = (try build(changeCount..<count, stack), MemoryReservation(.caches))
        memory.force(to: segment.byteCount)
        stack.push(segment)
        levels.append((changeCount..<count, stack, memory))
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
    func record(_ command: Command, in view: StoreView, _ transaction: UInt64) {
        guard let change = IndexedChange(command), change.concerns(indexedKeys: keys) else { return }
        view.forEachToken(of: command, change, at: transaction) { token in
            for index in byToken[SchemaToken(change.entity, token).rawValue] ?? []
            where change.concerns(change.entity, token, index.rule.keys) {
                index.record(change.id, transaction)
            }
        }
    }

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
