/// Decides which files of a range a checkpoint merges with its changes: size-tiered compaction.
///
/// A file is rewritten only together with at least half as many newer bytes. So a byte is rewritten a logarithmic number
/// of times, and small changes never rewrite a large file. Garbage pays for its own removal in the same way.
package struct CompactionPolicy: Sendable {
    /// A smaller store keeps format 2, which earlier releases read.
    package var storeByteCountMinimum = 4 << 20
    /// A smaller range is always rewritten.
    package var rangeByteCountMinimum = 32 << 10
    /// A file is merged when it is at most so many times as large as all newer ones.
    package var sizeRatio = 2.0
    /// A larger file is rewritten only to remove garbage.
    package var mergedByteCountMaximum = 16 << 20
    /// The most files of a range, apart from the larger ones.
    package var fileCountMaximum = 5
    /// A range with a larger share of garbage is rewritten.
    package var garbageShareMaximum = 1.0 / 3
    /// A delta gets a whole column, which is read faster, if that costs at most so many bytes for each changed value.
    package var columnByteCountPerChange = 32
    /// The bytes of strings and lists, and of each direction's relationships, that are in memory while a file is built. The
    /// others wait on the disk.
    package var heldByteCountMaximum = ColumnSetBuilder.heldByteCountMaximum

    /// The memory for sorting a range's changed properties by key. More of them take several passes.
    var sortedByteCountMaximum: Int { min(heldByteCountMaximum, .max / 2) * 2 }

    package init() {}

    /// The same with fewer files for each range if there are many: Linux gives a process 65,530 mappings by default.
    func adapted(toRangeCount count: Int) -> Self {
        var policy = self
        policy.fileCountMaximum = max(1, min(fileCountMaximum, 24_000 / max(1, count)))
        return policy
    }

    /// How many of the oldest files stay.
    ///
    /// - Parameters:
    ///   - sizes: of the files, the oldest first.
    ///   - deltaSize: of a delta with only the new changes.
    ///   - garbage: the bytes that would be superseded with that delta.
    ///   - room: the disk space that a merge may take. One that needs more is put off.
    package func keptFileCount(sizes: [Int], deltaSize: Int, garbage: Int, room: Int = .max) -> Int {
        let wanted = wantedFileCount(sizes: sizes, deltaSize: deltaSize, garbage: garbage)
        let fitting = (wanted..<sizes.count).first { count in
            let byteCount = sizes[count...].reduce(deltaSize, +) - (count == 0 ? garbage : 0)
            let copyCount = byteCount > heldByteCountMaximum ? 2 : 1
            return byteCount <= room / copyCount
        }
        return fitting ?? sizes.count
    }

    private func wantedFileCount(sizes: [Int], deltaSize: Int, garbage: Int) -> Int {
        if Double(garbage) > Double(sizes.reduce(deltaSize, +)) * garbageShareMaximum { return 0 }
        var (kept, merged) = (sizes[...], deltaSize)
        while let size = kept.last, size <= mergedByteCountMaximum,
            Double(size) <= Double(merged) * sizeRatio
                || kept.count(where: { $0 <= mergedByteCountMaximum }) >= fileCountMaximum
        {
            merged += kept.removeLast()
        }
        return kept.count
    }
}
