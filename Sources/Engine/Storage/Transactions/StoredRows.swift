package import GraphModel

/// The neighbours of consecutive nodes as they lie in a segment, in the order of an expansion.
///
/// They outlast their transaction, and keep the segment's files on the disk for as long.
package struct StoredRows: @unchecked Sendable {
    // Safety: both lead into files that `segment` keeps mapped for reading. The thread of a checkpoint or an import has
    // written them before they were mapped, and no thread writes there again, so readers need no lock.

    /// For each node where its row begins, from 0, and at the end the number of all neighbours.
    package let starts: UnsafeBufferPointer<UInt32>
    package let neighbours: UnsafeBufferPointer<UInt32>
    private let segment: NodeSegment

    /// The size of the files that it keeps.
    package var fileByteCount: Int { segment.files.reduce(0) { $0 + $1.byteCount } }

    /// nil unless one file has just what the transaction sees, with ids of 32 bits.
    ///
    /// - Parameter nodes: they must begin a segment.
    /// - Parameter type: nil for all.
    package init?(of nodes: Range<UInt64>, isIncoming: Bool, type: TokenID?, in transaction: Transaction) {
        let types = type.map { [$0] } ?? []
        guard transaction.hasStoredAdjacency(types),
            let (segment, slot) = transaction.base.node(nodes.lowerBound), slot == 0
        else { return nil }

        let adjacency = segment.adjacency(isIncoming: isIncoming).pointee
        guard type == nil || type == adjacency.onlyType,
            let (starts, neighbours) = adjacency.plainRows(ofFirst: nodes.count)
        else { return nil }

        let changed = transaction.changedTypes.among(types)
        if nodes.contains(where: { transaction.view.hasChangedRun($0, isIncoming: isIncoming, types: changed) }) {
            return nil
        }
        transaction.reads?.recordExpansion(nodes, isIncoming ? .incoming : .outgoing, types)
        self.starts = starts
        self.neighbours = neighbours
        self.segment = segment
    }
}
