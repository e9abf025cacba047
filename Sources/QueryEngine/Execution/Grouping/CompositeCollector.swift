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
        let nulls = repeatElement(Value.null, count: composite.parts.count)
        byteCountPerRow = (try? composite.value(of: ArraySlice(nulls), frame))?.byteCount ?? 0
    }

    override func grow(to count: Int) { parts += repeatElement([], count: count - parts.count) }

    override func accumulate(_ frame: Frame, _ groups: Groups, _ vectors: inout VectorEvaluator) throws(GraphError) {
        var byteCount = frame.batch.rowCount * byteCountPerRow
        try parts.withUnsafeMutableBufferPointer { parts throws(GraphError) in
            try composite.forEachPart(frame, &vectors) { row, value in
                byteCount = addSaturating(byteCount, value.byteCount - MemoryLayout<Value>.stride)
                parts[groups?[row] ?? 0].append(value)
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
            var (own, elements) = (ContiguousArray<Value>(), [Value]())
            swap(&own, &parts[group])
            elements.reserveCapacity(own.count / count)
            for start in stride(from: 0, to: own.count, by: count) {
                try frame.step()
                elements.append(try composite.value(of: own[start..<start + count], frame))
            }
            values.append(try Frame.limitedInDepth(.list(elements)))
        }
    }

    override func reset() { (parts, heldByteCount) = ([], 0) }
}
