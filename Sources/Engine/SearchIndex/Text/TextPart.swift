/// An inverted index with positions. A term is the number of its field in one byte, then UTF-8.
///
/// The postings of all terms form one array, which is divided into blocks. A block may span several terms.
final class TextPart: SegmentPart, @unchecked Sendable {
    // Safety: see the superclass.
    /// The ids, and those below in their order.
    static let sectionCount = 10
    static var blockSize: Int { 64 }

    /// For each document, the number of terms in each field.
    private let lengths: UnsafeBufferPointer<UInt32>
    private let termStarts: UnsafeBufferPointer<UInt32>
    private let termBytes: UnsafeBufferPointer<UInt8>
    private let postingStarts: UnsafeBufferPointer<UInt32>
    let documents: UnsafeBufferPointer<UInt32>
    /// The frequency up to 255 in the lower byte, the norm in the upper one.
    let impacts: UnsafeBufferPointer<UInt16>
    /// For each block the least saturation per frequency, at this part's average lengths.
    let blockBounds: UnsafeBufferPointer<Float>
    private let positionStarts: UnsafeBufferPointer<UInt32>
    /// Gaps as LEB128. A frequency of 255 or more comes before its positions.
    private let positionBytes: UnsafeBufferPointer<UInt8>
    let fields: [FieldStatistics]

    init(_ sections: [any Section], fieldCount: Int) {
        (lengths, termStarts, termBytes) = (sections[1].elements(), sections[2].elements(), sections[3].elements())
        (postingStarts, documents, impacts) = (sections[4].elements(), sections[5].elements(), sections[6].elements())
        (blockBounds, positionStarts, positionBytes) = (
            sections[7].elements(), sections[8].elements(), sections[9].elements()
        )
        fields = Self.statistics(lengths, fieldCount)
        super.init(sections)
    }

    static func statistics(_ lengths: UnsafeBufferPointer<UInt32>, _ fieldCount: Int) -> [FieldStatistics] {
        (0..<fieldCount).map {
            stride(from: $0, to: lengths.count, by: fieldCount).reduce(into: FieldStatistics()) {
                $0.add(length: lengths[$1])
            }
        }
    }

    /// The memory for building it again.
    var buildByteCount: Int {
        TextBuilder.byteCount(
            fields: lengths.count, terms: terms.count, termBytes: termBytes.count, postings: documents.count,
            gapBytes: positionBytes.count)
    }

    func length(_ document: Int, _ field: Int) -> UInt32 { lengths[document * fields.count + field] }

    var terms: Range<Int> { 0..<termStarts.count - 1 }

    func term(_ number: Int) -> UnsafeBufferPointer<UInt8> {
        .init(rebasing: termBytes[Int(termStarts[number])..<Int(termStarts[number + 1])])
    }

    func terms(withPrefix prefix: [UInt8]) -> Range<Int> {
        let first = terms.lowerBound { term($0).lexicographicallyPrecedes(prefix) }
        return first..<terms[first...].lowerBound { term($0).starts(with: prefix) }
    }

    /// Galloping search for the first term that does not precede the wanted one.
    func seek(term wanted: [UInt8], in numbers: Range<Int>) -> Int {
        var low = numbers.lowerBound
        var step = 1
        while low + step < numbers.upperBound, term(low + step - 1).lexicographicallyPrecedes(wanted) {
            low += step
            step *= 2
        }
        return (low..<min(low + step, numbers.upperBound)).lowerBound { term($0).lexicographicallyPrecedes(wanted) }
    }

    func postings(_ number: Int) -> Range<Int> { Int(postingStarts[number])..<Int(postingStarts[number + 1]) }

    func postings(of wanted: [UInt8]) -> Range<Int> {
        let number = terms.lowerBound { term($0).lexicographicallyPrecedes(wanted) }
        return terms.contains(number) && term(number).elementsEqual(wanted) ? postings(number) : 0..<0
    }

    /// Galloping search for the first posting with this document or a later one.
    @inline(__always)
    func seek(_ document: Int, in postings: Range<Int>) -> Int {
        var (low, step) = (postings.lowerBound, 1)
        while low &+ step < postings.upperBound, documents[low &+ step &- 1] < document {
            (low, step) = (low &+ step, step &* 2)
        }
        return (low..<min(low &+ step, postings.upperBound)).lowerBound { documents[$0] < document }
    }

    /// How many of some postings are for documents of a set.
    func count(_ postings: Range<Int>, in set: Bitset) -> Int {
        // A test of each posting costs less than a search for each member.
        if set.count >= postings.count { return documents[postings].reduce(0) { $0 + (set.contains(Int($1)) ? 1 : 0) } }
        var (next, count) = (postings.lowerBound, 0)
        while next < postings.upperBound, let document = set.first(from: Int(documents[next])) {
            if documents[next] == document { count += 1 }
            next = seek(document, in: next + 1..<postings.upperBound)
        }
        return count
    }

    /// Where the positions of a posting begin.
    struct PositionCursor {
        fileprivate var posting = -1
        fileprivate var offset = 0
    }

    func readPositions(_ posting: Int, _ cursor: inout PositionCursor, into positions: inout [Int]) {
        let block = posting / Self.blockSize
        if !(block * Self.blockSize...posting).contains(cursor.posting) {
            (cursor.posting, cursor.offset) = (block * Self.blockSize, Int(positionStarts[block]))
        }
        positions.removeAll(keepingCapacity: true)
        while cursor.posting <= posting {
            let short = Int(impacts[cursor.posting] & 255)
            for _ in 0..<(short < 255 ? short : min(readNumber(&cursor.offset), positionBytes.count)) {
                let gap = readNumber(&cursor.offset)
                if cursor.posting == posting { positions.append((positions.last ?? 0) &+ gap) }
            }
            cursor.posting += 1
        }
    }

    private func readNumber(_ offset: inout Int) -> Int {
        var (number, shift) = (UInt32(0), 0)
        while offset < positionBytes.count {
            number |= UInt32(positionBytes[offset] & 127) &<< shift
            (offset, shift) = (offset + 1, shift + 7)
            if positionBytes[offset - 1] < 128 { break }
        }
        return Int(number)
    }

    override var isSound: Bool {
        let blockCount = (documents.count + Self.blockSize - 1) / Self.blockSize
        guard super.isSound, lengths.count == count * fields.count, termStarts.areOffsets(upTo: termBytes.count),
            postingStarts.count == termStarts.count, postingStarts.areOffsets(upTo: documents.count),
            impacts.count == documents.count,
            blockBounds.count == blockCount, positionStarts.count == blockCount
        else { return false }
        return terms.allSatisfy {
            let own = documents[postings($0)]
            return zip(own, own.dropFirst()).allSatisfy(<) && own.last ?? .max < count
        }
    }

    override func fingerprints() -> [Int] {
        var (sums, cursor, positions) = ([Int](repeating: 0, count: count), PositionCursor(), [Int]())
        for number in terms {
            let hash = Array(term(number)).hashValue
            for posting in postings(number) {
                readPositions(posting, &cursor, into: &positions)
                sums[Int(documents[posting])] &+= (hash &+ Int(impacts[posting])) &* (positions.hashValue | 1)
            }
        }
        return sums
    }
}
