internal import CMartlet
internal import GraphModel
internal import Synchronization

// Reads the changes of many nodes by group prefetching (Chen et al. 2004). A change is three cache misses away: the slot in the
// table, the node's entry, and a list or version. A group of nodes takes each of these steps together, so their waits overlap.
extension Overlay {
    private static var groupSize: Int { 32 }

    /// Calls `body` with the position and the changes of each node whose relationships of some types have changed.
    @inline(__always)
    func forEachChangedRun(
        among ids: UnsafeBufferPointer<UInt64>, isIncoming: Bool, types: TypeMask,
        _ body: (Int, borrowing NodeDelta) -> Void
    ) {
        guard changedTypes.value.meets(types) else { return }
        withUnsafeTemporaryAllocation(of: Int.self, capacity: Self.groupSize) { rows in
            var count = 0
            func visitGroup() {
                visit(UnsafeBufferPointer(rebasing: rows[..<count]), of: ids) { entry in
                    invariant(
                        entry.pointee.maskCoversLists(isIncoming: isIncoming), "a changed type is missing in the mask")
                    guard entry.pointee.hasChanged(types, isIncoming: isIncoming) else { return false }
                    entry.pointee.withDelta(isIncoming: isIncoming) { $0.prefetch() }
                    return true
                } read: { row, entry in
                    entry.pointee.withDelta(isIncoming: isIncoming) { body(row, $0) }
                }
                count = 0
            }
            @inline(__always) func add(_ row: Int) {
                rows.initializeElement(at: count, to: row)
                count += 1
                if count == Self.groupSize { visitGroup() }
            }
            if let range = ids.asRange {
                nodes.forEachPossible(in: range, add)
            } else {
                nodes.forEachPossible(among: ids, add)
            }
            if count > 0 { visitGroup() }
        }
    }

    /// Calls `body` with those of some positions whose nodes have a version in a snapshot, and with that version.
    @inline(__always)
    func forEachVersion(
        of ids: UnsafeBufferPointer<UInt64>, rows: UnsafeBufferPointer<Int>, at transaction: UInt64,
        _ body: (Int, EntityVersion) -> Void
    ) {
        if nodes.count == 0 { return }
        for first in stride(from: 0, to: rows.count, by: Self.groupSize) {
            let group = UnsafeBufferPointer(rebasing: rows[first..<min(first + Self.groupSize, rows.count)])
            visit(group, of: ids) { entry in
                let address = entry.pointee.newestVersion.load(ordering: .relaxed)
                guard let version = UnsafeRawPointer(bitPattern: address) else { return false }
                martlet_prefetch(version)
                martlet_prefetch(version + 64)
                return true
            } read: { row, entry in
                if let version = entry.pointee.version(at: transaction) { body(row, version) }
            }
        }
    }

    /// Takes one group through the steps.
    ///
    /// - Parameter prepare: starts loading what `read` needs of an entry; returns false when that is of no interest.
    @inline(__always)
    private func visit(
        _ rows: UnsafeBufferPointer<Int>, of ids: UnsafeBufferPointer<UInt64>,
        prepare: (UnsafeMutablePointer<NodeEntry>) -> Bool, read: (Int, UnsafeMutablePointer<NodeEntry>) -> Void
    ) {
        assert(rows.count <= Self.groupSize)
        withUnsafeTemporaryAllocation(of: UnsafeMutablePointer<NodeEntry>?.self, capacity: Self.groupSize) { entries in
            for row in rows { nodes.prefetch(ids[row]) }
            for place in rows.indices {
                let entry = nodes.lookUp(ids[rows[place]]).flatMap { UnsafeMutablePointer<NodeEntry>(bitPattern: $0) }
                if let entry { martlet_prefetch(entry) }
                entries.initializeElement(at: place, to: entry)
            }
            for place in rows.indices {
                if let entry = entries[place], !prepare(entry) { entries[place] = nil }
            }
            for place in rows.indices {
                if let entry = entries[place] { read(rows[place], entry) }
            }
        }
    }
}
