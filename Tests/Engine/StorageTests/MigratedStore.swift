import FileSystem
import GraphModel
import Storage
import TestSupport
import Testing

/// A small store in memory that takes the batches of a migration.
final class MigratedStore {
    private let disk = CrashableFileSystem()
    private var options = Store.Options()
    private var open: (store: Store, committer: LocalCommitter)

    var store: Store { open.store }
    var committer: LocalCommitter { open.committer }
    var migration: Migration? { Migration(of: store) }

    init(hasDeltas: Bool = false) throws {
        options.usesLogThread = false
        options.nodeRangeBits = 4
        options.relationshipRangeBits = 5
        options.logPreallocationByteCount = 1024
        if hasDeltas { options.compaction = .forTinyRanges }
        let store = try Store.open("store", fileSystem: disk, options: options)
        open = (store, try LocalCommitter(store))
    }

    func reopen() throws {
        store.close()
        let store = try Store.open("store", fileSystem: disk, options: options)
        open = (store, try LocalCommitter(store))
    }

    /// The batch that comes next.
    func bytes(_ changes: [MigrationChange], _ phase: Migration.Phase = .following) -> [UInt8] {
        var batch = MigrationBatch()
        for change in changes { batch.append(change) }
        var next = Migration(phase, source: "source")
        next.step = (migration?.step ?? 0) + 1
        return batch.bytes(expecting: migration, leaving: next)
    }

    /// A transaction with a batch; nil if that expects another state.
    func prepare(_ bytes: [UInt8]) throws -> Transaction? {
        let transaction = committer.begin(nodes: 0, relationships: 0)
        var writer = MigrationWriter(in: transaction)
        return try writer.apply(bytes) ? transaction : nil
    }

    func apply(_ changes: [MigrationChange], _ phase: Migration.Phase = .following) throws {
        try committer.commitAndWait(try #require(try prepare(bytes(changes, phase))))
    }
}
