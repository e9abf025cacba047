/// Vectors of one length. A large part also has an HNSW graph, and mostly codes by which that is searched.
final class VectorPart: SegmentPart, @unchecked Sendable {
    // Safety: see the superclass.
    /// Ids, floats, quantizer, codes, and the three of ``HNSWGraph``.
    static let sectionCount = 7
    private static let graphCountMinimum = 2000

    let dimensionCount: Int
    let floats: Matrix
    let quantizer: ScalarQuantizer?
    let codes: Matrix
    let graph: HNSWGraph?

    override init(_ sections: [any Section]) {
        dimensionCount = sections[1].bytes.count / 4 / max(1, sections[0].bytes.count / 8)
        floats = Matrix(sections[1], stride: dimensionCount * 4, areCodes: false)
        quantizer = sections[2].bytes.isEmpty ? nil : ScalarQuantizer(parameters: sections[2].elements())
        codes = Matrix(sections[3], stride: ScalarQuantizer.codeByteCount(dimensionCount), areCodes: true)
        graph =
            sections[4].bytes.count == HNSWGraph.headerByteCount
            ? HNSWGraph(header: sections[4], upperStarts: sections[5], links: sections[6]) : nil
        super.init(sections)
    }

    var needsGraph: Bool { graph == nil && count >= Self.graphCountMinimum }

    override var isSound: Bool {
        guard super.isSound, dimensionCount > 0, graph?.isSound(count: count) ?? true else { return false }
        guard let quantizer else { return true }
        return quantizer.parameters.count == dimensionCount + 1
            && sections[3].bytes.count == count * ScalarQuantizer.codeByteCount(dimensionCount)
    }

    override func fingerprints() -> [Int] {
        (0..<UInt32(count)).map { ordinal in
            var hasher = Hasher()
            hasher.combine(bytes: UnsafeRawBufferPointer(start: floats[ordinal], count: dimensionCount * 4))
            return hasher.finalize()
        }
    }
}
