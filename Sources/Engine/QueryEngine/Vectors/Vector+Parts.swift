internal import Storage

// What queries read of `split(text, delimiter)`, without the list. These return false for an empty delimiter.
extension Vector {
    /// - Parameter index: a negative one counts from the end.
    func part(_ index: Int, of a: Vector, splitBy delimiter: UnsafeRawBufferPointer) -> Bool {
        guard a.kind == .text, !delimiter.isEmpty else { return false }
        let x = a.cells
        begin(.text, count: x.count)
        for row in x.rows {
            var parts = TextParts(x.text(row), delimiter)
            let place = index < 0 ? parts.count + index : index
            let part = parts.part(at: place)
            cells.set(row, part ?? x.text(row))
            if part == nil { setNull(row) }
        }
        takeNulls(of: a)
        return true
    }

    func countParts(of a: Vector, splitBy delimiter: UnsafeRawBufferPointer) -> Bool {
        guard a.kind == .text, !delimiter.isEmpty else { return false }
        let x = a.cells
        produce(.integer, x.count) { Int64(TextParts(x.text($0), delimiter).count) }
        takeNulls(of: a)
        return true
    }

    func find(_ part: UnsafeRawBufferPointer, in a: Vector, splitBy delimiter: UnsafeRawBufferPointer) -> Bool {
        guard a.kind == .text, !delimiter.isEmpty else { return false }
        let x = a.cells
        produce(truths: x.count) { row in TextParts(x.text(row), delimiter).contains { $0.hasSameBytes(as: part) } }
        takeNulls(of: a)
        return true
    }
}

/// The bytes between the delimiters of a text.
private struct TextParts: Sequence, IteratorProtocol {
    private let text, delimiter: UnsafeRawBufferPointer
    /// nil behind the last part.
    private var start: Int? = 0

    init(_ text: UnsafeRawBufferPointer, _ delimiter: UnsafeRawBufferPointer) {
        (self.text, self.delimiter) = (text, delimiter)
    }

    var count: Int { reduce(0) { count, _ in count + 1 } }

    mutating func next() -> UnsafeRawBufferPointer? {
        guard let first = start else { return nil }
        let end = text.offset(of: delimiter, from: first)
        start = end.map { $0 + delimiter.count }
        return UnsafeRawBufferPointer(rebasing: text[first..<(end ?? text.count)])
    }

    mutating func part(at index: Int) -> UnsafeRawBufferPointer? {
        guard index >= 0 else { return nil }
        for _ in 0..<index where next() == nil { return nil }
        return next()
    }
}
