internal import GraphModel
internal import SearchIndex

/// Files that a population or a merge has written. No manifest names them before the next checkpoint.
struct BuiltSearchFiles {
    let rule: SchemaRuleID
    let files: [SearchFile]
    /// The files of the run that they replace. Meanwhile checkpoints have only appended to it.
    var replaced = 0..<0
    /// The changes up to this transaction are in them.
    var transaction: UInt64 = 0
}

/// What a checkpoint does for search indexes: each gets more files, with the entities that have changed.
struct SearchCheckpoint {
    private(set) var references: [Manifest.IndexRunReference] = []
    /// The files that the old base lacks.
    private(set) var newFiles: [SegmentFile] = []

    mutating func write(_ frozen: AppliedState, installing built: BuiltSearchFiles?, to store: Store) throws(GraphError)
    {
        newFiles = built?.files.map(\.file) ?? []
        for index in frozen.view.schema.search.all {
            let own = built?.rule == index.rule.id ? built : nil
            guard let run = index.run ?? own.map({ SearchRun($0.files) }) else { continue }
            var files = index.run?.files ?? []
            if let own { files.replaceSubrange(own.replaced, with: own.files) }
            let read = Transaction(reading: frozen)
            let ids = index.changedIDs(
                index.changeCount(through: own?.transaction ?? 0)..<index.changeCount(through: read.at))
            if !ids.isEmpty { files += try write(ids, index.rule, over: run, read, to: store) }
            references.append(
                .init(
                    rule: index.rule.id,
                    chunks: files.enumerated().map {
                        .init(range: UInt64($0), name: $1.file.name, byteCount: UInt64($1.file.byteCount))
                    }))
        }
    }

    /// Holds one segment of bounded size at a time, however much text the entities have.
    private mutating func write(
        _ ids: [UInt64], _ rule: SchemaRule, over run: SearchRun, _ read: Transaction, to store: Store
    ) throws(GraphError) -> [SearchFile] {
        let memory = MemoryReservation(.maintenance, in: store.memory)
        // A merge may run beside it, with the whole amount.
        let byteCountMaximum = max(1, store.searchBuildByteCount / 4)
        var files: [SearchFile] = []
        try read.forEachSegment(
            of: ids, rule, over: run.stack(store.damage), byteCountMaximum: byteCountMaximum,
            in: store.searchBuildSpace(for: byteCountMaximum), progress: { memory.force(to: $0) }
        ) { segment throws(GraphError) in
            let written = try SearchFile(writing: segment, rule, to: store)
            files.append(written)
            newFiles.append(written.file)
        }
        return files
    }
}
