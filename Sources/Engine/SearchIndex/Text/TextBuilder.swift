internal import GraphModel

/// Inverts documents by a counting sort of their tokens. One document can have millions, so they stay compressed.
///
/// 1. Each token is kept as its term's number and the gap to that term's last position in the document. Each term counts
///    its postings and the bytes of its gaps.
/// 2. Sums of these counts, in the order of the terms, give each term its ranges in the result.
/// 3. A pass over the tokens fills the ranges. It keeps their order, so the documents and positions of a term ascend.
final class TextBuilder: PartBuilder {
    private struct Usage {
        var lastDocument = UInt32.max
        var lastPosition: UInt32 = 0
        /// Counts in step 1, and the next free places from step 2 on.
        var postingEnd: UInt32 = 0
        var gapEnd: UInt32 = 0
    }

    private let analyzer: TextAnalyzer
    private let fieldCount: Int
    private let space: BufferSpace?
    private let terms: TermTable
    /// By the number of a term.
    private let usages: Buffer<Usage>
    /// Pairs of LEB128.
    private var tokens: Buffer<UInt8>
    private let ids = Buffer<UInt64>()
    private let lengths = Buffer<UInt32>()
    private var postingCount = 0
    private var gapByteCount = 0

    init(_ analyzer: TextAnalyzer, fieldCount: Int, in space: BufferSpace?) {
        self.space = space
        terms = TermTable(in: space)
        usages = Buffer(in: space)
        tokens = Buffer(in: space)
        self.analyzer = analyzer
        self.fieldCount = fieldCount
    }

    var byteCount: Int {
        Self.byteCount(
            fields: lengths.count, terms: terms.count, termBytes: terms.termByteCount, postings: postingCount,
            gapBytes: gapByteCount)
    }

    /// The memory for building a part of such sizes. Growing buffers are half empty at worst.
    static func byteCount(fields: Int, terms: Int, termBytes: Int, postings: Int, gapBytes: Int) -> Int {
        let perField = 12
        let perTerm = 64
        let perTermByte = 3
        let perPosting = 10
        let perGapByte = 6
        return perField * fields + perTerm * terms + perTermByte * termBytes + perPosting * postings
            + perGapByte * gapBytes
    }

    func add(_ id: UInt64, _ values: [Value]) -> Bool {
        var hasText = false
        for (field, value) in values.enumerated() {
            var length: UInt32 = 0
            var position = 0
            func add(_ value: Value) {
                guard case .string(let string) = value else { return }
                hasText = true
                analyzer.forEachTerm(in: string.text, position: &position) {
                    addToken(terms.number(of: $0, inField: field), at: UInt32(clamping: $1))
                    length += 1
                }
            }
            if case .list(let list) = value { list.elements.forEach(add) } else { add(value) }
            lengths.append(length)
        }
        if hasText { ids.append(id) } else { lengths.count -= values.count }
        return hasText
    }

    private func addToken(_ term: UInt32, at position: UInt32) {
        if term == usages.count { usages.append(Usage()) }
        var usage = usages[Int(term)]
        let document = UInt32(ids.count)
        if usage.lastDocument != document {
            usage.lastDocument = document
            usage.lastPosition = 0
            usage.postingEnd += 1
            postingCount += 1
        }
        tokens.append(leb128: term)
        let gapStart = tokens.count
        tokens.append(leb128: position - usage.lastPosition)
        usage.lastPosition = position
        usage.gapEnd += UInt32(tokens.count - gapStart)
        gapByteCount += tokens.count - gapStart
        usages[Int(term)] = usage
    }

    func finish() -> [SegmentPart] {
        guard ids.count > 0 else { return [] }
        let order = terms.sortedNumbers()
        placeTerms(in: order)
        var writer = PostingWriter(sortTokens(), termCount: terms.count, in: space)
        let rankings = TextPart.statistics(lengths.elements(), fieldCount).map {
            BM25(weight: 1, averageLength: $0.averageLength)
        }
        let termBytes = Buffer<UInt8>(capacity: terms.termByteCount, in: space)
        let termStarts = Buffer<UInt32>(capacity: terms.count + 1, in: space)
        termStarts.append(0)
        defer { withExtendedLifetime(order) {} }
        for number in order.all {
            for byte in terms[number] { termBytes.append(byte) }
            termStarts.append(UInt32(termBytes.count))
            let field = Int(terms[number][0])
            writer.addTerm(endingAt: usages[Int(number)].postingEnd, rankings[field]) { document in
                lengths[document * fieldCount + field]
            }
        }
        return [TextPart([ids, lengths, termStarts, termBytes] + writer.sections, fieldCount: fieldCount)]
    }

    private func placeTerms(in order: Buffer<UInt32>) {
        var next = Usage()
        for number in order.all {
            let counted = exchange(&usages[Int(number)], with: next)
            next.postingEnd += counted.postingEnd
            next.gapEnd += counted.gapEnd
        }
        invariant(next.postingEnd == postingCount && next.gapEnd == gapByteCount, "the terms do not fill the result")
    }

    /// Frees the tokens.
    private func sortTokens() -> SortedPostings {
        let tokens = exchange(&self.tokens, with: Buffer())
        let sorted = SortedPostings(count: postingCount, gapByteCount: gapByteCount, in: space)
        var offset = 0
        for (index, length) in lengths.all.enumerated() {
            let document = UInt32(index / fieldCount)
            for _ in 0..<length {
                let term = Int(tokens.readLEB128(at: &offset))
                var usage = usages[term]
                if usage.lastDocument != document {
                    usage.lastDocument = document
                    sorted.documents[Int(usage.postingEnd)] = document
                    usage.postingEnd += 1
                }
                sorted.frequencies[Int(usage.postingEnd) - 1] += 1
                tokens.forEachByte(ofLEB128At: &offset) { byte in
                    sorted.gaps[Int(usage.gapEnd)] = byte
                    usage.gapEnd += 1
                }
                usages[term] = usage
            }
        }
        invariant(offset == tokens.count, "the lengths of the fields do not cover their tokens")
        return sorted
    }
}
