internal import FileSystem
internal import GraphModel

/// What all merges of one checkpoint share.
struct MergeContext {
    /// The base with the frozen overlays.
    let view: StoreView
    let transaction: TransactionID
    /// All ids of nodes are below it.
    let nodeLimit: UInt64
    let policy: CompactionPolicy
    let allowsFormat3: Bool
    let space: DiskSpace
}

/// The changes to one range of nodes or relationships, from which a full file or a delta can be made.
protocol RangeMerge {
    associatedtype Stored: Segment

    static var kind: SegmentFile.Kind { get }

    /// - Parameter ids: those that the overlays have, ascending.
    init(_ ids: ArraySlice<UInt64>, firstID: UInt64, to old: Stored?, _ context: MergeContext)

    /// One more than the last slot with an entity.
    var slotCount: Int { get }

    /// Adds the sections of a new file. Returns how many bytes of `kept` it supersedes.
    ///
    /// - Parameters:
    ///   - kept: what the file will lie on; nil for a full file.
    ///   - merged: the layers above that, which the file replaces.
    func write(into assembler: inout SegmentAssembler, for target: SegmentTarget, kept: Stored?, merged: [Stored])
        throws(FileError) -> Int
}

extension RangeMerge {
    /// The next file of a range, nil if the range has become empty, and the files that stay below it.
    static func nextFile(
        _ ids: ArraySlice<UInt64>, firstID: UInt64, to old: Stored?, for target: SegmentTarget, _ context: MergeContext
    )
        throws(FileError) -> (kept: [SegmentFile], next: SegmentAssembler?)
    {
        let (layers, base) = (old?.layers ?? [], context.view.base)
        let (files, sizes) = (layers.map(\.file), layers.map(\.file.byteCount))
        do throws(GraphError) {
            if let old, !old.file.isVerified { try old.verify(.eagerSections, nodeLimit: base.manifest.nextNodeID) }
        } catch {
            base.damage.record(error)
        }
        return try base.damage.verifying(files, .eagerSections) { () throws(FileError) in
            let merge = Self(ids, firstID: firstID, to: old, context)
            let slotCount = merge.slotCount
            if slotCount == 0 { return ([], nil) }
            func make(keeping count: Int) throws(FileError) -> (file: SegmentAssembler, superseded: Int) {
                var assembler = SegmentAssembler(
                    kind: kind, firstID: firstID, slotCount: max(slotCount, count > 0 ? old?.file.slotCount ?? 0 : 0),
                    transactionID: context.transaction)
                let superseded = try merge.write(
                    into: &assembler, for: target, kept: layers[..<count].last, merged: Array(layers[count...]))
                if count > 0 { assembler.markAsDelta(superseding: superseded) }
                return (assembler, superseded)
            }
            var count = 0
            if let old, context.allowsFormat3, sizes.reduce(0, +) >= context.policy.rangeByteCountMinimum {
                let delta = try make(keeping: layers.count)
                count = context.policy.keptFileCount(
                    sizes: sizes, deltaSize: delta.file.byteCount,
                    garbage: addSaturating(old.garbageByteCount, delta.superseded), room: context.space.roomForMerge())
                if count == layers.count { return (files, delta.file) }
            }
            let next = try base.damage.verifying(Array(files[count...])) { () throws(FileError) in
                try make(keeping: count).file
            }
            return (Array(files[..<count]), next)
        }
    }
}

/// Which slots of a range have an entity after its changes.
struct Occupancy {
    /// Both ascending.
    private(set) var created: [Int] = []
    private(set) var deleted: [Int] = []

    var hasChanged: Bool { !created.isEmpty || !deleted.isEmpty }

    mutating func add(slot: Int, existed: Bool, exists: Bool) {
        if exists, !existed { created.append(slot) }
        if existed, !exists { deleted.append(slot) }
    }

    /// One more than the last slot with an entity.
    func slotCount(after old: (some Segment)?) -> Int {
        var (count, deleted) = (old?.file.slotCount ?? 0, deleted[...])
        while count > 0, old?.exists(count - 1) == false || deleted.last == count - 1 {
            count -= 1
            if deleted.last == count { deleted.removeLast() }
        }
        return max(count, (created.last ?? -1) + 1)
    }
}
