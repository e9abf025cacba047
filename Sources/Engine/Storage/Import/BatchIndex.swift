internal import FileSystem
public import GraphModel

/// A named index that a ``BatchInserter`` fills.
public struct BatchIndex {
    let batch: BatchInserter
    let indexes: BatchIndexes
    let number: Int

    /// Adds a pair for an entity. The value is indexed by its text, or for numeric ranges if `isNumeric`.
    public func add(_ entity: EntityID, key: String, value: Value, isNumeric: Bool = false) throws(GraphError) {
        try batch.require(entity)
        guard entity.kind == indexes.all[number].entity else {
            throw GraphError(.argumentError, "index `\(indexes.all[number].name)` cannot hold \(entity)")
        }
        let value = isNumeric ? try IndexedValue(numeric: value) : IndexedValue(value)
        try batch.writing { () throws(GraphError) in try indexes.add(entity, to: number, key, value) }
    }

    /// The entities for which exactly this pair was added. The key must be one of the index's `cachedKeys`.
    public func get(_ key: String, _ value: Value) throws(GraphError) -> [EntityID] {
        guard let entries = indexes.caches[number][CodeUnitKey(key)] else {
            throw GraphError(.argumentError, "`\(key)` cannot be looked up during the batch: name it in cachedKeys")
        }
        return entries[CodeUnitKey(IndexedValue.text(value))] ?? []
    }
}

/// Collects the index entries of a batch, and commits them when the graph is stored.
final class BatchIndexes {
    fileprivate var all: [ManualIndex] = []
    /// By index, key and value.
    fileprivate var caches: [[CodeUnitKey: [CodeUnitKey: [EntityID]]]] = []
    var automaticKeys: [SchemaRule.EntityKind: [String]] = [:]
    private var entries: RecordSpool

    init(spoolPath: String) { entries = RecordSpool(spoolPath) }

    func create(
        _ name: String, _ kind: SchemaRule.EntityKind, _ configuration: [String: String], _ cachedKeys: [String]
    ) throws(GraphError) -> Int {
        if name == kind.autoIndexName || all.contains(where: { $0.entity == kind && codeUnitsEqual($0.name, name) }) {
            throw GraphError(.schemaRuleExists, "the \(kind.word) index `\(name)` exists: choose another name")
        }
        all.append(try ManualIndex(id: SchemaRuleID(1), name: name, entity: kind, configuration: configuration))
        caches.append(Dictionary(cachedKeys.map { (CodeUnitKey($0), [:]) }) { first, _ in first })
        return all.count - 1
    }

    fileprivate func add(_ entity: EntityID, to index: Int, _ key: String, _ value: IndexedValue) throws(GraphError) {
        if !caches[index].isEmpty {
            caches[index][CodeUnitKey(key)]?[CodeUnitKey(IndexedValue.text(value.stored)), default: []].append(entity)
        }
        entries.writer.write(UInt32(index))
        entries.writer.write(entity.number)
        entries.writer.write(string: key)
        ValueCodec.encode(value.stored, into: &entries.writer)
        try entries.endRecord()
    }

    func build(in directory: String) throws(GraphError) {
        if all.isEmpty, automaticKeys.isEmpty { return }
        var options = Store.Options()
        (options.usesLogThread, options.logRetention) = (false, .none)
        let store = try Store.open(directory, options: options)
        defer { store.close() }
        let committer = try LocalCommitter(store)
        var transaction = committer.begin(nodes: 0, relationships: 0)
        func commit(from changeCount: Int = 20_000) throws(GraphError) {
            if transaction.changeCount < changeCount { return }
            try committer.commitAndWait(transaction)
            if store.isCheckpointDue { try store.checkpoint() }
            transaction = committer.begin(nodes: 0, relationships: 0)
        }

        for index in all {
            try transaction.createManualIndex(index.entity, named: index.name, configuration: index.configuration)
        }
        try entries.forEach { reader in
            let index = all[Int(try reader.read(UInt32.self))]
            let (entity, key) = (index.entity.entity(try reader.read()), try reader.readString())
            guard let value = IndexedValue(stored: try ValueCodec.decode(&reader)) else { return }
            try transaction.add(entity, toIndex: index.name, key: key, value: value)
            try commit()
        }
        for (kind, keys) in automaticKeys {
            for key in keys { try transaction.startAutoIndexing(key, of: kind) }
            try transaction.setAutoIndexing(kind, isEnabled: true)
            for id in 0..<(kind == .node ? store.nodeCount : store.relationshipCount) {
                try transaction.addToAutoIndex(kind.entity(UInt64(id)))
                try commit()
            }
        }
        try commit(from: 1)
        try store.checkpoint()
    }
}
