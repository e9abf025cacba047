internal import FileSystem
public import GraphModel
internal import Synchronization

/// Keeps track of the indexes that a store is populating. Its lock lets only one population run at a time.
final class Populations: Sendable {
    private let parts = Mutex<[SchemaRuleID: Double]>([:])
    let running = Mutex(())

    private let stopped = Atomic(false)

    /// Whether the store is closed. Populations must stop then.
    var isStopped: Bool { stopped.load(ordering: .relaxed) }

    /// Stops the running population, waits for its end, and lets no other begin.
    func stop() {
        stopped.store(true, ordering: .relaxed)
        running.withLock { _ in }
    }

    /// The part of an index that is populated, 0 to 1.
    subscript(_ id: SchemaRuleID) -> Double { parts.withLock { $0[id] ?? 0 } }
    func set(_ id: SchemaRuleID, _ part: Double) { parts.withLock { $0[id] = part } }
    func remove(_ id: SchemaRuleID) { parts.withLock { $0[id] = nil } }
}

extension Store {
    package func populatedShare(of index: SchemaRuleID) -> Double {
        state.view.schema.search[index]?.run?.currentShare ?? populations[index]
    }

    /// Whether an index exists, and cannot be read on this member yet.
    package func isUnpopulated(_ index: SchemaRuleID) -> Bool { state.view.schema.index(index)?.isComplete == false }

    /// False once the store is closed.
    package var populatesIndexes: Bool { !populations.isStopped }

    /// Whether an index on this member waits to be populated.
    public var isPopulationDue: Bool {
        let schema = state.view.schema
        return schema.hasPendingRules
            && (schema.indexes.contains { !$0.isComplete } || schema.search.all.contains { $0.run == nil })
    }

    /// Populates all new indexes, one after the other, on the calling thread. Call it on a background thread.
    ///
    /// It works on a snapshot, so commits and checkpoints go on. It needs no more memory than `populationByteCount`.
    /// Each index ends with a checkpoint that makes it readable.
    ///
    /// Every member populates its own indexes. Nothing about this is in the log, so after a crash the population begins
    /// again. It stops early, without an error, when `isCancelled` returns true or the store is closed.
    public func populateIndexes(isCancelled: () -> Bool = { false }) throws(GraphError) {
        try populations.running.withLock { _ throws(GraphError) in
            while !isCancelled(), !populations.isStopped {
                guard let index = state.view.schema.indexes.first(where: { !$0.isComplete }) else {
                    guard let search = state.view.schema.search.all.first(where: { $0.run == nil }) else { return }
                    try populate(search: search.rule, isCancelled)
                    continue
                }
                do throws(GraphError) {
                    guard let populated = try populate(index.rule, isCancelled) else { return }
                    try checkpoint(installing: populated)
                } catch {
                    populations.remove(index.rule.id)
                    if populations.isStopped { return }
                    throw error
                }
                populations.remove(index.rule.id)
            }
        }
    }

    private func populate(_ rule: SchemaRule, _ isCancelled: () -> Bool) throws(GraphError) -> PopulatedIndex? {
        let chunks: [(name: String, byteCount: UInt64)]
        do throws(FileError) {
            guard let written = try writeChunks(rule, isCancelled) else { return nil }
            chunks = written
        } catch {
            throw damage.error ?? GraphError(error)
        }
        var files: [SegmentFile] = []
        for chunk in chunks { files.append(try SegmentFile(directory: directory, name: chunk.name, fileSystem)) }
        return PopulatedIndex(
            rule: rule.id, run: try IndexRun(rule.id, files, damage: damage),
            chunks: chunks.enumerated().map { .init(range: UInt64($0), name: $1.name, byteCount: $1.byteCount) })
    }

    /// Reads the entities, sorts the entries and writes the chunks. Returns nil when it was cancelled.
    private func writeChunks(
        _ rule: SchemaRule, _ isCancelled: () -> Bool
    ) throws(FileError) -> [(name: String, byteCount: UInt64)]? {
        let read = beginRead()
        let byteCountMaximum = max(min(options.populationByteCount, memory.limit / 8), 1024)
        let reservation = MemoryReservation(.maintenance, in: memory)
        reservation.force(to: byteCountMaximum)
        defer { reservation.force(to: 0) }
        var sorter = EntrySorter(
            fileSystem, path: "\(directory)/index.\(rule.id.rawValue)", byteCountMaximum: byteCountMaximum)
        let isComplete = try damage.verifying(read.base.files(for: rule)) { () throws(FileError) in
            try collect(rule, read, &sorter, isCancelled)
        }
        guard isComplete else {
            try sorter.removeFiles()
            return nil
        }
        // A failed checkpoint may have put files with the usual name into force.
        let retryCount = uncertainManifests.load(ordering: .relaxed)
        var writer = IndexChunkWriter(
            self, rule.id, read.snapshotTransactionID,
            name: "p\(read.snapshotTransactionID.rawValue)" + (retryCount > 0 ? "r\(retryCount)" : ""))
        var count = 0
        try sorter.finish { key, id throws(FileError) in
            count += 1
            if count % 65_536 == 0, populations.isStopped {
                throw FileError(.other, operation: "populate", path: directory, detail: "the store was closed")
            }
            try writer.add(key, id)
        }
        populations.set(rule.id, 0.9)
        return try writer.finish()
    }

    /// Adds an entry to `sorter` for each entity that belongs in the index. Returns false when it was cancelled.
    private func collect(
        _ rule: SchemaRule, _ read: Transaction, _ sorter: inout EntrySorter, _ isCancelled: () -> Bool
    ) throws(FileError) -> Bool {
        let total =
            rule.entity == .node ? read.nodeCount(label: rule.token) : read.relationshipCount(type: rule.token)
        let index = IndexView(rule: rule, run: nil, layers: [])
        var done = 0
        var cursor: UInt64 = 0
        var ids: ContiguousArray<UInt64> = []
        var key: [UInt8] = []
        var more = total > 0
        while more {
            if isCancelled() || populations.isStopped { return false }
            populations.set(rule.id, 0.8 * Double(done) / Double(max(total, 1)))
            ids.removeAll(keepingCapacity: true)
            more = read.scan(rule, &cursor, limit: 4096, into: &ids)
            for id in ids {
                key.removeAll(keepingCapacity: true)
                read.appendKey(of: id, in: index, to: &key)
                if !key.isEmpty { try sorter.add(key, id) }
            }
            done += ids.count
        }
        return true
    }
}

extension Transaction {
    /// Scans the entities that a rule applies to; see ``scanNodes(label:cursor:limit:into:)``.
    func scan(
        _ rule: SchemaRule, _ cursor: inout UInt64, limit: Int, into ids: inout ContiguousArray<UInt64>
    ) -> Bool {
        switch rule.entity {
        case .node: scanNodes(label: rule.token, cursor: &cursor, limit: limit, into: &ids)
        case .relationship: scanRelationships(type: rule.token, cursor: &cursor, limit: limit, into: &ids)
        }
    }
}
