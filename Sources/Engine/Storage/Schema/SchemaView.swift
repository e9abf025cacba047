internal import GraphModel

/// One index as a snapshot sees it: the run of the base, and layers with the changes since, the newest first.
final class IndexView: Sendable {
    let rule: SchemaRule
    /// Parts of the rule. They are copied here because every look-up or change needs them.
    let id: SchemaRuleID
    let entity: SchemaRule.EntityKind
    let token: TokenID
    let keys: [TokenID]
    let keyCount: Int
    let enforcesUniqueness: Bool
    /// nil while the index is being populated; the layers then have all changes since it was created. Also nil for a
    /// named index before its first checkpoint.
    let run: IndexRun?
    let layers: [IndexLayer]

    init(rule: SchemaRule, run: IndexRun?, layers: [IndexLayer]) {
        self.rule = rule
        id = rule.id
        entity = rule.entity
        token = rule.token
        keys = rule.keys
        keyCount = rule.keys.count
        enforcesUniqueness = rule.kind == .uniqueness && rule.isEnforced
        self.run = run
        self.layers = layers
    }

    /// Whether the index is populated and can be read.
    var isComplete: Bool { run != nil }

    /// The number of entries, roughly.
    var entryCount: Int { max(0, layers.reduce(run?.entryCount ?? 0) { $0 + $1.netCount }) }

    /// The number of entries in a snapshot; nil when later transactions have changed the index, or it is not populated.
    func exactEntryCount(at transaction: UInt64) -> Int? {
        layers.reduce(run?.entryCount) { count, layer in
            count.flatMap { count in layer.netCount(at: transaction).map { count + $0 } }
        }
    }

    /// Appends the key of an entity that has the label or type of the index. Appends nothing when it lacks a property.
    @inline(__always)
    func appendKey(to bytes: inout [UInt8], property: (TokenID) -> Value?) {
        let start = bytes.count
        for key in keys {
            guard let value = property(key), IndexKey.append(value, to: &bytes) else {
                return bytes.removeLast(bytes.count - start)
            }
        }
    }

    /// The same from a version that has all properties of its entity.
    @inline(__always)
    func appendKey(of version: EntityVersion, to bytes: inout [UInt8]) {
        appendKey(to: &bytes, packed: { version.cells.property($0) })
    }

    @inline(__always)
    func appendKey(to bytes: inout [UInt8], packed: (TokenID) -> PackedProperty?) {
        let start = bytes.count
        for key in keys {
            guard let property = packed(key), IndexKey.append(property, to: &bytes) else {
                return bytes.removeLast(bytes.count - start)
            }
        }
    }

    /// Whether all entries are in the run.
    var isMerged: Bool { layers.allSatisfy { $0.count == 0 } }

    /// The same index with an empty layer on top, for changes after a checkpoint has frozen the others.
    func withFreshLayer() -> IndexView { IndexView(rule: rule, run: run, layers: [IndexLayer()] + layers) }

    /// Whether a checkpoint has nothing to do for it.
    var isUnchanged: Bool { isComplete && layers.count == 1 && isMerged }
}

/// A label or a relationship type.
struct SchemaToken: Hashable {
    let entity: SchemaRule.EntityKind
    let token: TokenID

    init(_ entity: SchemaRule.EntityKind, _ token: TokenID) { (self.entity, self.token) = (entity, token) }

    var rawValue: UInt64 { UInt64(token) << 1 | (entity == .node ? 1 : 0) }
}

/// The schema together with its indexes, as a part of a ``StoreView``. Immutable; replaced as a whole.
final class SchemaView: Sendable {
    let schema: Schema
    /// One for each rule that has an index, sorted by id.
    let indexes: [IndexView]
    /// The entries of the named indexes, sorted by id.
    let manualIndexes: [IndexView]
    let search: SearchIndexes
    /// Whether any automatic index is on.
    let hasAutoIndexing: Bool
    /// Changes whenever an index becomes readable or is dropped.
    let readableIndexesVersion: UInt64
    /// A bit for each property key of an index. Keys that are 64 apart share theirs.
    let indexedKeys: UInt64
    /// Whether an index waits to be populated, or a constraint for its next state.
    let hasPendingRules: Bool
    let hasUniqueness: Bool
    /// Whether a uniqueness constraint is in force whose index this member has not populated yet.
    var hasUnpopulatedConstraint: Bool {
        hasPendingRules && indexes.contains { $0.enforcesUniqueness && !$0.isComplete }
    }
    private let hasNodeIndexes: Bool
    private let hasRelationshipIndexes: Bool
    /// By label or type, so that an operation pays only for the rules of its entities.
    private let indexesByToken: IDMap<[IndexView]>
    let existenceRules: [SchemaToken: [SchemaRule]]

    init(_ schema: Schema, _ indexes: [IndexView], manual: [IndexView], search: SearchIndexes) {
        self.search = search
        self.schema = schema
        self.indexes = indexes
        manualIndexes = manual
        hasAutoIndexing = schema.hasAutoIndexing
        indexesByToken = indexes.reduce(into: IDMap()) {
            $0[SchemaToken($1.entity, $1.token).rawValue, default: []].append($1)
        }
        existenceRules = Dictionary(grouping: schema.rules.filter { $0.kind == .existence && $0.isEnforced }) {
            SchemaToken($0.entity, $0.token)
        }
        hasNodeIndexes = indexes.contains { $0.entity == .node }
        hasRelationshipIndexes = indexes.contains { $0.entity == .relationship }
        hasUniqueness = indexes.contains(where: \.enforcesUniqueness)
        hasPendingRules =
            indexes.contains { !$0.isComplete } || search.all.contains { $0.run == nil }
            || schema.rules.contains { $0.kind != .index && $0.state != .online && $0.state != .failed }
        indexedKeys = indexes.lazy.flatMap(\.keys).reduce(0) { $0 | 1 &<< UInt64($1) }
        readableIndexesVersion = indexes.reduce(indexes.count == 0 ? 0 : 1) { version, index in
            index.isComplete ? (version &+ UInt64(index.id.rawValue)) &* 0x9E37_79B9_7F4A_7C15 : version
        }
    }

    /// The indexes of a base when a store is opened. Those that the base does not have must be populated.
    convenience init(_ base: Base) {
        let (schema, runs) = (base.manifest.schema, base.indexRuns)
        self.init(
            schema,
            schema.rules.filter(\.hasIndex).map { IndexView(rule: $0, run: runs[$0.id], layers: [IndexLayer()]) },
            manual: schema.manualIndexes.map { IndexView(rule: $0.rule, run: runs[$0.id], layers: [IndexLayer()]) },
            search: SearchIndexes(schema) { SearchIndexView($0, run: base.searchRuns[$0.id]) })
    }

    /// The entries of a named index; nil when it does not exist.
    func manualEntries(_ id: SchemaRuleID) -> IndexView? {
        manualIndexes.place(of: id, by: \.id).map { manualIndexes[$0] }
    }

    func index(_ id: SchemaRuleID) -> IndexView? {
        indexes.place(of: id, by: \.id).map { indexes[$0] }
    }

    /// The indexes of a label or type, sorted by id.
    func indexes(_ entity: SchemaRule.EntityKind, _ token: TokenID) -> [IndexView] {
        indexesByToken[SchemaToken(entity, token).rawValue] ?? []
    }

    /// False only if a change concerns none of the ``indexes``.
    @inline(__always)
    func mayIndex(_ change: IndexedChange) -> Bool {
        (change.entity == .node ? hasNodeIndexes : hasRelationshipIndexes) && change.concerns(indexedKeys: indexedKeys)
    }

    /// Memory of the changes to named indexes, in bytes. Overlays count those to other indexes.
    var manualOverlayByteCount: Int {
        manualIndexes.reduce(0) { sum, index in
            index.layers.reduce(sum) { $0 + ($1.count == 0 ? 0 : $1.byteCount) }
        }
    }

    /// The view after a change of the schema. Existing indexes stay as they are, new ones begin with an empty layer.
    func changed(to schema: Schema) -> SchemaView {
        SchemaView(
            schema,
            schema.rules.filter(\.hasIndex).map { rule in
                let known = index(rule.id)
                if let known, known.rule.state == rule.state { return known }
                return IndexView(rule: rule, run: known?.run, layers: known?.layers ?? [IndexLayer()])
            },
            manual: schema.manualIndexes.map { index in
                manualEntries(index.id) ?? IndexView(rule: index.rule, run: nil, layers: [IndexLayer()])
            }, search: SearchIndexes(schema) { search[$0.id] ?? SearchIndexView($0, run: nil) })
    }

    /// The view with an empty layer on top of each index that a checkpoint is going to merge. The layers take the
    /// changes from now on.
    func withFreshLayers(installing populated: SchemaRuleID?) -> SchemaView {
        SchemaView(
            schema,
            indexes.map { index in
                guard index.isComplete || index.id == populated, !index.isUnchanged else { return index }
                return index.withFreshLayer()
            }, manual: manualIndexes.map { $0.withFreshLayer() }, search: search)
    }

    /// A view whose changes of indexes reach no other one. Named indexes must not change in it.
    func withPrivateLayers() -> SchemaView {
        SchemaView(
            schema, indexes.map { $0.withFreshLayer() }, manual: [],
            search: SearchIndexes(schema) { SearchIndexView($0, run: nil) })
    }

    /// The view with more layers on top, by the ids of their rules.
    func adding(_ layers: IDMap<IndexLayer>) -> SchemaView {
        if layers.isEmpty { return self }
        let stacked = indexes.map { index in
            guard let layer = layers[UInt64(index.id.rawValue)] else { return index }
            return IndexView(rule: index.rule, run: index.run, layers: [layer] + index.layers)
        }
        return SchemaView(schema, stacked, manual: manualIndexes, search: search)
    }

    /// The view after a checkpoint: the new base's runs replace the layers that were merged. An index that is still
    /// being populated keeps all its layers.
    ///
    /// - Parameter fresh: what ``withFreshLayers(installing:)`` has made of `frozen`.
    func merged(_ frozen: SchemaView, continuedAs fresh: SchemaView, into base: Base) -> SchemaView {
        func merged(_ index: IndexView, _ below: IndexView?) -> IndexView {
            // An unchanged index was not frozen, so its layer may have later changes.
            guard let run = base.indexRuns[index.id], let below, fresh.index(index.id) !== below else { return index }
            let merged = below.layers.map(ObjectIdentifier.init)
            return IndexView(
                rule: index.rule, run: run, layers: index.layers.filter { !merged.contains(ObjectIdentifier($0)) })
        }
        return SchemaView(
            schema, indexes.map { merged($0, frozen.index($0.id)) },
            manual: manualIndexes.map { merged($0, frozen.manualEntries($0.id)) },
            search: search.rebased(on: base, schema))
    }
}
