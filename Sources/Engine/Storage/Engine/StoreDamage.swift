internal import FileSystem
internal import GraphModel
internal import Synchronization

/// Remembers the first damage that a reader found in the files of a store.
///
/// Segments are verified when they are first read, in functions that cannot throw. There a damaged segment reads as
/// empty. So before results leave the storage layer, ``requireNone()`` must be called: it throws when the results may
/// be incomplete.
final class StoreDamage: Sendable {
    private let isDamaged = Atomic<Bool>(false)
    private let first = Mutex<GraphError?>(nil)

    init() {}

    func record(_ error: GraphError) {
        first.withLock { if $0 == nil { $0 = error } }
        isDamaged.store(true, ordering: .releasing)
    }

    var error: GraphError? { isDamaged.load(ordering: .acquiring) ? first.withLock { $0 } : nil }

    /// Compares files with their checksums again, and records a fault. Throws also when one was known before.
    func verify(_ files: [SegmentFile], _ extent: SegmentFile.Extent = .whole) throws(GraphError) {
        try requireNone()
        do throws(GraphError) { for file in files { try file.verifyBytes(extent) } } catch {
            record(error)
            throw error
        }
    }

    /// Runs `copy`, which reads these files into new ones with new checksums. They are verified before, so that it follows
    /// no damaged offset, and afterwards, because a page may have been read from the disk in between.
    func verifying<R>(_ files: [SegmentFile], _ extent: SegmentFile.Extent = .whole, copy: () throws(FileError) -> R)
        throws(FileError) -> R
    {
        func check() throws(FileError) {
            do throws(GraphError) { try verify(files, extent) } catch {
                throw FileError(.other, operation: "copy", path: files.first?.path ?? "", detail: error.message)
            }
        }
        try check()
        let result = try copy()
        try check()
        return result
    }

    func requireNone() throws(GraphError) {
        if let error { throw error }
    }
}
