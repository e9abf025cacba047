internal import FileSystem
public import GraphModel
public import Storage

/// A new store in memory whose segments hold so little that a small graph has several. Ids are given from 0 on.
public func makeSmallStore(nodeRangeBits: UInt8 = 6) throws(GraphError) -> Store {
    var options = Store.Options()
    options.usesLogThread = false
    options.createsReferenceNode = false
    options.nodeRangeBits = nodeRangeBits
    options.compaction = .forTinyRanges
    options.relationshipRangeBits = nodeRangeBits + 2
    options.logPreallocationByteCount = 4096
    return try Store.open("store", fileSystem: CrashableFileSystem(), options: options)
}

extension CompactionPolicy {
    /// Gives even tiny ranges deltas, tiers, typed columns and spilled strings.
    package static var forTinyRanges: CompactionPolicy {
        var policy = CompactionPolicy()
        (policy.storeByteCountMinimum, policy.rangeByteCountMinimum) = (0, 0)
        (policy.sizeRatio, policy.fileCountMaximum, policy.columnByteCountPerChange) = (0.7, 4, 8)
        policy.heldByteCountMaximum = 200
        return policy
    }
}
