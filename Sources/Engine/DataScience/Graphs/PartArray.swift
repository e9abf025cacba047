internal import GraphAlgorithms

/// One array of a ``Part``, as it goes to another member. Rows go as the lists that they stand for.
enum PartArray {
    case buffer(BufferBytes)
    case sources(Rows)
    case targets(Rows)

    private static let indexByteCount: Int = MemoryLayout<NodeIndex>.stride

    static func both(_ ends: RelationshipSet.Ends) -> [PartArray] {
        switch ends {
        case .lists(let sources, let targets): [.buffer(sources.bytes), .buffer(targets.bytes)]
        case .rows(let rows): [.sources(rows), .targets(rows)]
        }
    }

    /// In bytes.
    var count: Int {
        switch self {
        case .buffer(let bytes): bytes.count
        case .sources(let rows), .targets(let rows): rows.entryCount * Self.indexByteCount
        }
    }

    func append(_ range: Range<Int>, to bytes: inout [UInt8]) {
        let size = Self.indexByteCount
        let entries = range.lowerBound / size..<(range.upperBound + size - 1) / size
        var nodes: [NodeIndex] = []
        switch self {
        case .buffer(let buffer): return buffer.append(range, to: &bytes)
        case .sources(let rows): rows.forEachEntry(in: entries) { source, _ in nodes.append(source) }
        case .targets(let rows): rows.forEachEntry(in: entries) { _, target in nodes.append(target) }
        }
        // Safety: the pointer does not leave the closure, and its slices are checked.
        nodes.withUnsafeBytes { bytes += $0.dropFirst(range.lowerBound % size).prefix(range.count) }
    }

    func write(_ bytes: ArraySlice<UInt8>, at offset: Int) {
        guard case .buffer(let buffer) = self else { preconditionFailure("a part that is received has only buffers") }
        buffer.write(bytes, at: offset)
    }
}
