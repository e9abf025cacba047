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

/// What a checkpoint does for search indexes: each gets one more file, with the entities that have changed.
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
            if !ids.isEmpty,
                case let segment = try read.segment(of: ids, index.rule, over: run.stack(store.damage), check: {}),
                !segment.isEmpty
            {
                files.append(try SearchFile(writing: segment, index.rule, to: store))
                newFiles += files.suffix(1).map(\.file)
            }
            references.append(
                .init(
                    rule: index.rule.id,
                    chunks: files.enumerated().map {
                        .init(range: UInt64($0), name: $1.file.name, byteCount: UInt64($1.file.byteCount))
                    }))
        }
    }
}
