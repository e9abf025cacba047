internal import GraphModel

/// `collect` of lists or maps that the query writes out.
///
/// It keeps only their parts, and makes the lists or maps group by group at the end. So those of a group lie side by side
/// in memory, and reading or freeing them does not miss the cache for each.
final class CompositeCollector: Aggregator {
    private let composite: Composite
    private let frame: Frame
    /// For each group the parts of its rows, row after row.
    private var parts: ContiguousArray<ContiguousArray<Value>> = []
    private var heldByteCount = 0
    /// Roughly what a list or map takes in the end, in bytes, without the values of its parts.
    private let byteCountPerRow: Int

    init(_ composite: Composite, _ frame: Frame) {
        (self.composite, self.frame) = (composite, frame)
        var sample: [Value] = []
        composite.appendWholes(of: ArraySlice(repeating: .null, count: composite.parts.count), to: &sample)
        byteCountPerRow = sample[0].byteCount
    }

    override func grow(to count: Int) { parts += repeatElement([], count: count - parts.count) }

    override func accumulate(_ frame: Frame, _ groups: Groups, _ vectors: inout VectorEvaluator) throws(GraphError) {
        var byteCount = frame.batch.rowCount * byteCountPerRow
        let groups = groups ?? ContiguousArray(repeating: 0, count: frame.batch.rowCount)
        try parts.withUnsafeMutableBufferPointer { parts throws(GraphError) in
            try groups.withUnsafeBufferPointer { groups throws(GraphError) in
                _ = try composite.forEachPart(frame, &vectors) { row, value in
                    byteCount = addSaturating(byteCount, value.byteCount - MemoryLayout<Value>.stride)
                    parts[groups[row]].append(value)
                }
            }
        }
        try hold(byteCount)
    }

    private func hold(_ byteCount: Int) throws(GraphError) {
        heldByteCount = addSaturating(heldByteCount, byteCount)
        try frame.hold(byteCount)
    }

    override func absorb(_ other: Aggregator, _ groups: ContiguousArray<Int>, _ frame: Frame) throws(GraphError) {
        guard let other = other as? Self else { return }
        try hold(other.heldByteCount)
        for (group, more) in zip(groups, other.parts) { parts[group] += more }
    }

    override func appendResults(_ groups: Range<Int>, to values: inout ContiguousArray<Value>) throws(GraphError) {
        let count = composite.parts.count
        for group in groups {
            let own = exchange(&parts[group], with: [])
            var elements: [Value] = []
            elements.reserveCapacity(own.count / count)
            for start in stride(from: 0, to: own.count, by: 1024 * count) {
                let some = own[start...].prefix(1024 * count)
                try frame.step(some.count)
                composite.appendWholes(of: some, to: &elements)
            }
            values.append(try Frame.limitedInDepth(.list(elements)))
        }
    }

    override func reset() { (parts, heldByteCount) = ([], 0) }
}
