internal import GraphModel

/// Inverts documents by a counting sort of their tokens.
final class TextBuilder: PartBuilder {
    private typealias Occurrence = (document: UInt32, position: UInt32)

    private let analyzer: TextAnalyzer
    /// For each field the numbers of its terms, in the order of their first use.
    private var numbers: [[[UInt8]: UInt32]]
    /// By the number of a term, how often it occurs.
    private var counts: [Int] = []
    private let tokens = Buffer<(term: UInt32, position: UInt32)>()
    private let ids = Buffer<UInt64>()
    private let lengths = Buffer<UInt32>()
    private var termByteCount = 0

    init(_ analyzer: TextAnalyzer, fieldCount: Int) {
        (self.analyzer, numbers) = (analyzer, Array(repeating: [:], count: fieldCount))
    }

    var byteCount: Int { 24 * tokens.count + 12 * lengths.count + 96 * counts.count + 2 * termByteCount }

    func add(_ id: UInt64, _ values: [Value]) -> Bool {
        var hasText = false
        for (field, value) in values.enumerated() {
            let first = tokens.count
            var position = 0
            func add(_ value: Value) {
                guard case .string(let string) = value else { return }
                hasText = true
                analyzer.forEachTerm(in: string.text, position: &position) {
                    tokens.append((number($0, field), UInt32(clamping: $1)))
                }
            }
            if case .list(let list) = value { list.elements.forEach(add) } else { add(value) }
            lengths.append(UInt32(tokens.count - first))
        }
        if hasText { ids.append(id) } else { lengths.count -= values.count }
        return hasText
    }

    private func number(_ term: [UInt8], _ field: Int) -> UInt32 {
        if let known = numbers[field][term] {
            counts[Int(known)] += 1
            return known
        }
        // A copy, because the analyzer's array has room for its longest term.
        numbers[field][term.map(\.self)] = UInt32(counts.count)
        counts.append(1)
        termByteCount += term.count
        return UInt32(counts.count - 1)
    }

    func finish() -> [SegmentPart] {
        guard ids.count > 0 else { return [] }
        let terms = numbers.map { $0.sorted { $0.key.lexicographicallyPrecedes($1.key) } }
        let occurrences = sortTokens(by: terms.joined().map(\.value))
        let (termStarts, termBytes, postings) = (
            Buffer<UInt32>([0]), Buffer<UInt8>(), PostingWriter(capacity: tokens.count)
        )
        var next = 0
        for (field, statistics) in TextPart.statistics(lengths.elements(), terms.count).enumerated() {
            let ranking = BM25(weight: 1, averageLength: statistics.averageLength)
            for (term, number) in terms[field] {
                termBytes.append(UInt8(field))
                termBytes.append(contentsOf: term)
                termStarts.append(UInt32(termBytes.count))
                let end = next + counts[Int(number)]
                while next < end {
                    let document = occurrences[next].document
                    let run = (next..<end).prefix { occurrences[$0].document == document }
                    postings.add(
                        document, run.lazy.map { occurrences[$0].position },
                        length: lengths[Int(document) * terms.count + field], ranking)
                    next = run.upperBound
                }
                postings.endTerm()
            }
        }
        return [TextPart([ids, lengths, termStarts, termBytes] + postings.sections, fieldCount: terms.count)]
    }

    private func sortTokens(by order: [UInt32]) -> Buffer<Occurrence> {
        var (places, total, next) = (counts, 0, 0)
        for number in order { (places[Int(number)], total) = (total, total + counts[Int(number)]) }
        let sorted = Buffer<Occurrence>(repeating: (0, 0), count: total)
        for (index, length) in lengths.all.enumerated() {
            let document = UInt32(index / numbers.count)
            for (term, position) in tokens.all[next..<next + Int(length)] {
                sorted[places[Int(term)]] = (document, position)
                places[Int(term)] += 1
            }
            next += Int(length)
        }
        return sorted
    }
}

/// Writes the last six sections of a ``TextPart``.
private struct PostingWriter {
    private let starts = Buffer<UInt32>([0])
    private let documents: Buffer<UInt32>
    private let impacts: Buffer<UInt16>
    private let bounds = Buffer<Float>()
    private let positionStarts = Buffer<UInt32>()
    private let positionBytes = Buffer<UInt8>()

    init(capacity: Int) { (documents, impacts) = (Buffer(capacity: capacity), Buffer(capacity: capacity)) }

    var sections: [any Section] { [starts, documents, impacts, bounds, positionStarts, positionBytes] }

    func add(_ document: UInt32, _ positions: some Collection<UInt32>, length: UInt32, _ ranking: BM25) {
        if documents.count % TextPart.blockSize == 0 {
            bounds.append(.infinity)
            positionStarts.append(UInt32(positionBytes.count))
        }
        let (frequency, norm) = (positions.count, BM25.norm(length: length))
        documents.append(document)
        impacts.append(UInt16(norm) << 8 | UInt16(min(frequency, 255)))
        bounds[bounds.count - 1] = min(bounds[bounds.count - 1], ranking.saturation(norm) / Float(frequency))
        if frequency >= 255 { write(UInt32(frequency)) }
        var last: UInt32 = 0
        for position in positions { write(position - exchange(&last, with: position)) }
    }

    func endTerm() { starts.append(UInt32(documents.count)) }

    private func write(_ number: UInt32) {
        positionBytes.append(UInt8(number & 127) | (number < 128 ? 0 : 128))
        if number >= 128 { write(number >> 7) }
    }
}
