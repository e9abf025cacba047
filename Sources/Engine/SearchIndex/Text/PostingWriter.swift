/// The postings of all terms, by term and then by document.
struct SortedPostings {
    let documents: Buffer<UInt32>
    let frequencies: Buffer<UInt32>
    /// Between the positions of each posting, as LEB128.
    let gaps: Buffer<UInt8>

    init(count: Int, gapByteCount: Int, in space: BufferSpace?) {
        documents = Buffer(repeating: 0, count: count, in: space)
        frequencies = Buffer(repeating: 0, count: count, in: space)
        gaps = Buffer(repeating: 0, count: gapByteCount, in: space)
    }
}

/// Writes the last six sections of a ``TextPart``.
struct PostingWriter {
    private let postings: SortedPostings
    private var gapOffset = 0
    private let starts: Buffer<UInt32>
    private let impacts: Buffer<UInt16>
    private let bounds = Buffer<Float>()
    private let positionStarts = Buffer<UInt32>()
    private let positionBytes: Buffer<UInt8>

    /// From this on, a frequency stands before its positions.
    private static var longFrequency: UInt32 { 255 }

    init(_ postings: SortedPostings, termCount: Int, in space: BufferSpace?) {
        self.postings = postings
        starts = Buffer(capacity: termCount + 1, in: space)
        starts.append(0)
        impacts = Buffer(capacity: postings.documents.count, in: space)
        let frequencyByteCountMaximum = 2 * postings.gaps.count / Int(Self.longFrequency)
        positionBytes = Buffer(capacity: postings.gaps.count + frequencyByteCountMaximum, in: space)
    }

    var sections: [any Section] { [starts, postings.documents, impacts, bounds, positionStarts, positionBytes] }

    /// - Parameter length: of the term's field in a document.
    mutating func addTerm(endingAt end: UInt32, _ ranking: BM25, length: (Int) -> UInt32) {
        for posting in impacts.count..<Int(end) {
            if posting % TextPart.blockSize == 0 {
                bounds.append(.infinity)
                positionStarts.append(UInt32(positionBytes.count))
            }
            let frequency = postings.frequencies[posting]
            let norm = BM25.norm(length: length(Int(postings.documents[posting])))
            impacts.append(UInt16(norm) << 8 | UInt16(min(frequency, Self.longFrequency)))
            bounds[bounds.count - 1] = min(bounds[bounds.count - 1], ranking.saturation(norm) / Float(frequency))
            if frequency >= Self.longFrequency { positionBytes.append(leb128: frequency) }
            for _ in 0..<frequency { postings.gaps.forEachByte(ofLEB128At: &gapOffset, positionBytes.append) }
        }
        starts.append(end)
    }
}
