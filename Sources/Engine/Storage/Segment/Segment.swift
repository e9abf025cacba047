internal import FileSystem
internal import GraphModel

/// A range of nodes or relationships: one full file, or a delta file on top of an older segment.
protocol Segment: AnyObject {
    /// The newest file.
    var file: SegmentFile { get }
    /// The range before that file; nil unless it is a delta.
    var below: Self? { get }
    /// The properties in all files.
    var columns: ColumnSet { get }
    /// Bytes in its files that newer ones have superseded, roughly.
    var garbageByteCount: Int { get }

    init(_ file: SegmentFile, below: Self?, damage: StoreDamage, memory: MemoryBudget) throws(GraphError)

    /// Whether a slot has an entity.
    func exists(_ slot: Int) -> Bool

    /// Whether the offsets in the newest file stay within it, and its node ids below `nodeLimit`.
    func isSound(nodeLimit: UInt64) -> Bool
}

extension Segment {
    /// Itself and the segments below it, the oldest first.
    var layers: [Self] { (below?.layers ?? []) + [self] }

    var files: [SegmentFile] { layers.map(\.file) }

    /// Verifies the newest file, and older ones if nobody has. So `file.isVerified` speaks for all.
    func verify(_ extent: SegmentFile.Extent, nodeLimit: UInt64) throws(GraphError) {
        if let below, !below.file.isVerified { try below.verify(.eagerSections, nodeLimit: nodeLimit) }
        try file.verify(extent) { isSound(nodeLimit: nodeLimit) }
    }

    /// Checks that a file fits on top of a segment, and returns the ``garbageByteCount`` of both.
    static func garbageByteCount(of file: SegmentFile, on below: (any Segment)?) throws(GraphError) -> Int {
        guard file.isDelta == (below != nil), file.slotCount >= below?.file.slotCount ?? 0 else {
            throw GraphError(.corrupt, "\(file.path): does not follow the file that the manifest names before it")
        }
        guard let below else { return 0 }
        var reader = ByteReader(try file.verifiedBytes(SegmentFile.supersededTag))
        guard let count = try? reader.readCounter() else {
            throw GraphError(.corrupt, "\(file.path): section \(SegmentFile.supersededTag) is no size")
        }
        return addSaturating(below.garbageByteCount, Int(count))
    }
}
