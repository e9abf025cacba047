package import GraphModel

/// Makes a segment from the property values of entities, which must come in the order of their ids.
package final class SegmentBuilder {
    private let content: any PartBuilder
    private let space: BufferSpace?
    private let tombstones = Buffer<UInt64>()

    /// Throws `.argumentError` for an analyzer that does not exist.
    ///
    /// - Parameter space: bounds the memory for text. The segment must then stay on the builder's thread.
    package init(_ variant: SchemaVariant, fieldCount: Int, in space: BufferSpace? = nil) throws(GraphError) {
        self.space = variant.isFullText ? space : nil
        switch variant {
        case .vector(let options): content = VectorBuilder(options)
        case .fullText(let options):
            content = TextBuilder(try TextAnalyzer(options), fieldCount: fieldCount, in: space)
        default: preconditionFailure("\(variant) is no search index")
        }
    }

    /// The memory that the build needs, roughly.
    package var byteCount: Int { content.byteCount }

    /// The part of that which comes from the heap.
    package var heapByteCount: Int { min(byteCount, space?.heapByteCountMaximum ?? .max) }

    /// Takes a value for each field. Returns false when none can be indexed.
    package func add(_ id: UInt64, _ values: [Value]) -> Bool { content.add(id, values) }

    package func addTombstone(_ id: UInt64) { tombstones.append(id) }

    /// Takes linear time. Its vectors are scanned.
    package func finish() -> SearchSegment { SearchSegment(tombstones: tombstones, parts: content.finish()) }

    /// Also builds HNSW graphs, if there are enough vectors.
    ///
    /// - Parameters:
    ///   - merge: has graphs to begin with.
    ///   - progress: gets the share that is done, and throws to cancel.
    package func finishWithGraphs(reusing merge: MergePlan? = nil, progress: (Double) throws(GraphError) -> Void)
        throws(GraphError) -> SearchSegment
    {
        var parts = content.finish()
        for index in parts.indices {
            guard let flat = parts[index] as? VectorPart, flat.needsGraph, let vectors = content as? VectorBuilder
            else { continue }
            parts[index] = try HNSWBuilder(flat, vectors.options).build(reusing: merge?.parts ?? [], progress)
        }
        return SearchSegment(tombstones: tombstones, parts: parts)
    }
}

protocol PartBuilder: AnyObject {
    var byteCount: Int { get }
    func add(_ id: UInt64, _ values: [Value]) -> Bool
    func finish() -> [SegmentPart]
}

/// Throws to end long work.
package typealias CancellationCheck = () throws(GraphError) -> Void
