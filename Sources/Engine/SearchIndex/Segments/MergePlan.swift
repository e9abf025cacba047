/// Neighbouring segments that should become one. Sizes then fall geometrically, so there are logarithmically many segments.
package struct MergePlan {
    /// Their positions in the stack.
    package let range: Range<Int>
    private let stack: SegmentStack

    /// nil when no merge is due.
    ///
    /// - Parameter byteCountMaximum: the memory for building a segment.
    package init?(_ stack: SegmentStack, byteCountMaximum: Int) {
        let isText = stack.parts.first?.part is TextPart
        // Text is analyzed again. A graph is reused, and each further one costs a search.
        let ratio = isText ? 2 : 8
        let parts = Dictionary(grouping: stack.parts, by: \.segment)
        let counts = stack.segments.indices.map { parts[$0, default: []].reduce(0) { $0 + $1.count } }
        let sizes = zip(stack.segments, counts).map { $0.buildByteCount / max(1, $0.entityCount) * $1 }
        for (first, segment) in stack.segments.enumerated() {
            var (end, size, newerCount) = (first + 1, sizes[first], 0)
            while end < sizes.count, size + sizes[end] <= byteCountMaximum {
                newerCount += counts[end] + stack.segments[end].tombstones.count
                (size, end) = (size + sizes[end], end + 1)
            }
            let isOutgrown = end > first + 1 && newerCount * ratio >= counts[first] + segment.tombstones.count
            let isSparse = counts[first] * 4 < segment.entityCount * 3
            if isOutgrown || isSparse || segment.parts.contains(where: { ($0 as? VectorPart)?.needsGraph ?? false }) {
                (range, self.stack) = (first..<end, stack)
                return
            }
        }
        return nil
    }

    /// Builds one segment anew from the values of its entities.
    package init(rebuilding segment: Int, of stack: SegmentStack) {
        range = segment..<segment + 1
        self.stack = stack
    }

    var parts: [LivePart] { stack.parts.filter { range.contains($0.segment) } }

    /// The entities of the new segment, in order.
    package var ids: [UInt64] {
        parts.flatMap { live in
            live.part.ids.indices.lazy.filter { !live.deleted.contains($0) }.map { live.part.ids[$0] }
        }.sorted()
    }

    /// The tombstones that still hide something in an older segment.
    package var tombstones: [UInt64] {
        let older = stack.segments[..<range.lowerBound]
        return Set(stack.segments[range].flatMap(\.tombstones)).filter { id in older.contains { $0.contains(id) } }
            .sorted()
    }
}
