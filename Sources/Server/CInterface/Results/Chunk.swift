internal import CHeader
internal import GraphModel
internal import Storage

/// Consecutive rows of a result, by columns. It does not change.
struct Chunk: Sendable {
    let rowCount: Int
    let columns: [ChunkColumn]
    /// Roughly.
    let byteCount: Int

    /// The values of all rows, row after row. Strings may point into this chunk.
    func values(in arena: CValueArena) -> UnsafePointer<martlet_value> {
        let values = arena.items(count: rowCount * columns.count)
        for (place, column) in columns.enumerated() {
            for row in 0..<rowCount { values[row * columns.count + place] = column.value(row, in: arena) }
        }
        return UnsafePointer(values)
    }
}

/// A column of a chunk. While it has only integers, only floats or only strings, beside nulls, it is in Arrow's layout,
/// and is exported without a copy. At the first other value it turns into an array of ``Datum``.
struct ChunkColumn: Sendable {
    enum Layout: Sendable { case nulls, integers, floats, strings, data }

    /// Offsets have 32 bits.
    private static let textByteCountMaximum: Int = Int(Int32.max)

    private(set) var layout: Layout = .nulls
    private(set) var count: Int = 0
    private var validity: Bitmap = Bitmap()
    /// The numbers, or the offsets of the strings.
    private let words: ArrowBuffer
    private let text: ArrowBuffer
    private var data: [Datum] = []

    init() {
        words = ArrowBuffer()
        text = ArrowBuffer()
    }

    /// - Parameters:
    ///   - model: the same column of the chunk before.
    ///   - isKept: whether the chunks stay together until the result is freed.
    init(like model: ChunkColumn, isKept: Bool) {
        words = ArrowBuffer(like: model.words, sharesPages: isKept)
        text = ArrowBuffer(like: model.text, sharesPages: isKept)
    }

    init(_ data: [Datum]) {
        self.init()
        layout = .data
        count = data.count
        self.data = data
    }

    // MARK: Building

    /// The words of a vector are in Arrow's layout already, with 0 for null.
    mutating func append(_ rows: Range<Int>, of vector: Vector, _ detacher: inout Detacher, in transaction: Transaction)
        throws(GraphError)
    {
        let cells = vector.cells.part(rows)
        switch vector.kind {
        case .integer where takes(.integers), .float where takes(.floats):
            words.append(bytes: UnsafeRawBufferPointer(UnsafeBufferPointer(start: cells.words, count: cells.count)))
        case .text where takes(.strings) && text.byteCount <= Self.textByteCountMaximum / 2:
            try appendTexts(cells, &detacher)
        default:
            for row in rows { try append(vector.value(row), &detacher, in: transaction) }
            return
        }
        if vector.hasNulls { for row in cells.rows where cells.isNull[row] { validity.clear(count + row) } }
        count += cells.count
    }

    /// Texts that follow each other in memory, as those of a scan do, are copied together.
    private mutating func appendTexts(_ cells: Vector.Cells, _ detacher: inout Detacher) throws(GraphError) {
        let byteCount = cells.rows.reduce(0) { $0 &+ cells.lengths[$1] }
        try detacher.count(byteCount)
        var end = text.byteCount
        var target = text.extend(by: byteCount)
        let offsets = words.extend(by: cells.count * MemoryLayout<Int32>.size).assumingMemoryBound(to: Int32.self)
        var run = UnsafeRawBufferPointer(start: nil, count: 0)
        func copyRun() {
            guard let start = run.baseAddress else { return }
            target.copyMemory(from: start, byteCount: run.count)
            target += run.count
        }
        for row in cells.rows {
            let next = cells.text(row)
            end &+= next.count
            offsets[row] = Int32(truncatingIfNeeded: end)
            if run.baseAddress?.advanced(by: run.count) == next.baseAddress {
                run = UnsafeRawBufferPointer(start: run.baseAddress, count: run.count &+ next.count)
            } else {
                copyRun()
                run = next
            }
        }
        copyRun()
    }

    @inline(__always)
    mutating func append(_ value: Value, _ detacher: inout Detacher, in transaction: Transaction)
        throws(GraphError)
    {
        switch value {
        case .integer(let number) where takes(.integers): words.append(number)
        case .float(let number) where takes(.floats): words.append(number)
        case .string(let string) where takes(.strings) && hasRoom(for: string):
            var content = string.text
            try detacher.count(content.utf8.count)
            content.withUTF8 { text.append(bytes: UnsafeRawBufferPointer($0)) }
            words.append(Int32(truncatingIfNeeded: text.byteCount))
        case .null where layout != .data: appendNull()
        default: appendDatum(try detacher.detach(value, in: transaction))
        }
        count += 1
    }

    /// Call it after the last value.
    mutating func finish() { _ = validity.validity(count: count) }

    @inline(__always)
    private mutating func takes(_ wanted: Layout) -> Bool {
        if layout == .nulls { begin(wanted) }
        return layout == wanted
    }

    @inline(__always)
    private func hasRoom(for string: StringValue) -> Bool {
        text.byteCount + string.text.utf8.count <= Self.textByteCountMaximum
    }

    /// Gives the nulls so far their places.
    private mutating func begin(_ first: Layout) {
        layout = first
        words.append(
            zeros: first == .strings ? (count + 1) * MemoryLayout<Int32>.size : count * MemoryLayout<Int64>.size)
    }

    private mutating func appendNull() {
        validity.clear(count)
        switch layout {
        case .integers, .floats: words.append(Int64(0))
        case .strings: words.append(Int32(text.byteCount))
        case .nulls, .data: break
        }
    }

    private mutating func appendDatum(_ datum: Datum) {
        if layout != .data { self = ChunkColumn((0..<count).map(self.datum)) }
        data.append(datum)
    }

    // MARK: Reading

    func datum(_ row: Int) -> Datum {
        guard validity.isSet(row) else { return .null }
        switch layout {
        case .nulls: return .null
        case .integers: return .integer(words.element(row, as: Int64.self))
        case .floats: return .float(words.element(row, as: Double.self))
        case .strings: return .string(String(decoding: bytes(row), as: UTF8.self))
        case .data: return data[row]
        }
    }

    fileprivate func value(_ row: Int, in arena: CValueArena) -> martlet_value {
        guard layout == .strings, validity.isSet(row), let start = bytes(row).baseAddress else {
            return arena.value(datum(row))
        }
        return martlet_value(MARTLET_STRING, count: bytes(row).count, at: start)
    }

    private func bytes(_ row: Int) -> UnsafeRawBufferPointer {
        let start = Int(words.element(row, as: Int32.self))
        let end = Int(words.element(row + 1, as: Int32.self))
        return UnsafeRawBufferPointer(start: text.start + start, count: end - start)
    }

    /// Tells a shape of all values.
    func show(to shape: Shape) {
        switch layout {
        case .nulls: break
        case .floats: shape.observe(.float(0))
        case .strings: shape.observe(.string(""))
        case .data: for datum in data { shape.observe(datum) }
        case .integers:
            let numbers = UnsafeBufferPointer(start: words.start.assumingMemoryBound(to: Int64.self), count: count)
            shape.observe(integer: Int64(clamping: numbers.reduce(0) { max($0, $1.magnitude) }))
        }
    }

    /// Its own buffers, if they are an array of this type.
    func array(of type: ArrowType) -> ArrowData? {
        var validity = validity
        var buffers: [ArrowBuffer?] = [validity.validity(count: count), words]
        switch (layout, type) {
        case (.integers, .integer(byteCount: 8, isSigned: true)), (.floats, .float(byteCount: 8)): break
        case (.strings, .string(.small)): buffers.append(text)
        default: return nil
        }
        return ArrowData(length: count, nullCount: validity.clearedCount, buffers: buffers)
    }
}
