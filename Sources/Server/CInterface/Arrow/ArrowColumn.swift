internal import CHeader
internal import GraphModel
internal import MartletTime

/// Reads the values of an array that somebody else has made. It is valid until that is released.
///
/// The interface gives no sizes of buffers, so those are trusted. All that can be checked is: the number of buffers and
/// children, offsets, indexes and UTF-8.
final class ArrowColumn {
    private let field: ArrowField
    private let array: ArrowArray
    let length: Int
    private let offset: Int
    private let validity: UnsafeRawPointer?
    /// The values of a fixed size, or the offsets or views of the others.
    private let words: UnsafeRawPointer?
    /// Or the values of a dictionary.
    private let children: [ArrowColumn]
    private let zone: Zone?
    /// For a list that stands for a vector.
    private let coordinateType: CoordinateType?

    private static let malformed: GraphError = GraphError(.argumentError, "the Arrow array does not fit its type")
    /// Products of it with the size of a value do not overflow.
    private static let lengthMaximum: Int64 = 1 << 40

    init(_ array: ArrowArray, _ field: ArrowField) throws(GraphError) {
        let lengths = 0...Self.lengthMaximum
        let bufferCount = field.type.bufferCountMinimum
        guard lengths.contains(array.length), lengths.contains(array.offset), array.n_buffers >= bufferCount,
            bufferCount == 0 || array.buffers != nil
        else { throw Self.malformed }
        self.field = field
        self.array = array
        length = Int(array.length)
        offset = Int(array.offset)
        validity = bufferCount > 0 && array.null_count != 0 ? array.buffers[0] : nil
        words = bufferCount > 1 ? array.buffers[1] : nil
        zone = try ArrowTime.zone(of: field.type)
        children = try Self.children(of: array, field.type)
        switch field.type {
        case .fixedList(let element, _): coordinateType = element.type.coordinateType
        case .list(let element, _) where field.meaning == .record(.vector): coordinateType = element.type.coordinateType
        default: coordinateType = nil
        }
    }

    private static func children(of array: ArrowArray, _ type: ArrowType) throws(GraphError) -> [ArrowColumn] {
        if case .dictionary(_, let values) = type {
            guard let dictionary = array.dictionary else { throw malformed }
            return [try ArrowColumn(dictionary.pointee, values)]
        }
        guard array.n_children == type.children.count else { throw malformed }
        return try type.children.enumerated().map { index, field throws(GraphError) in
            guard let child = array.children?[index] else { throw malformed }
            return try ArrowColumn(child.pointee, field)
        }
    }

    func datum(_ row: Int) throws(GraphError) -> Datum {
        guard row >= 0, row < length else { throw Self.malformed }
        let index = offset + row
        if let validity, !Self.bit(index, in: validity) { return .null }
        switch field.type {
        case .null: return .null
        case .boolean: return .boolean(Self.bit(index, in: try presentWords()))
        case .integer(let byteCount, let isSigned): return .integer(try integer(index, byteCount, isSigned))
        case .float(byteCount: 2): return .float(Double(try word(index) as Float16))
        case .float(byteCount: 4): return .float(Double(try word(index) as Float))
        case .float: return .float(try word(index))
        case .string(let offsets): return .string(try String(validatingText: try bytes(index, offsets)))
        case .binary(let offsets): return .bytes(BytesValue(Array(try bytes(index, offsets))))
        case .fixedBinary(let count):
            return .bytes(
                BytesValue(Array(UnsafeRawBufferPointer(start: try presentWords() + index * count, count: count))))
        case .date, .longDate, .time, .timestamp, .duration, .interval: return Datum(try temporal(index))
        case .list(_, let offsets): return try list(try range(index, offsets))
        case .fixedList(_, let count): return try list(index * count..<(index + 1) * count)
        case .structure: return try structure(index)
        case .map: return try children[0].map(try range(index, .small))
        case .dictionary(let type, _):
            guard case .integer(let byteCount, let isSigned) = type else { throw Self.malformed }
            return try children[0].datum(Int(try integer(index, byteCount, isSigned)))
        }
    }

    /// The value of a field of a struct, which is not null itself.
    @inline(__always)
    func datum(_ row: Int, field: Int) throws(GraphError) -> Datum { try children[field].datum(offset + row) }

    // MARK: Scalars

    private static func bit(_ index: Int, in bits: UnsafeRawPointer) -> Bool {
        bits.load(fromByteOffset: index >> 3, as: UInt8.self) >> UInt8(index & 7) & 1 == 1
    }

    private func presentWords() throws(GraphError) -> UnsafeRawPointer {
        guard let words else { throw Self.malformed }
        return words
    }

    private func word<Word: BitwiseCopyable>(_ index: Int) throws(GraphError) -> Word {
        try presentWords().loadUnaligned(fromByteOffset: index * MemoryLayout<Word>.stride, as: Word.self)
    }

    private func integer(_ index: Int, _ byteCount: Int, _ isSigned: Bool) throws(GraphError) -> Int64 {
        switch byteCount {
        case 1: return isSigned ? Int64(try word(index) as Int8) : Int64(try word(index) as UInt8)
        case 2: return isSigned ? Int64(try word(index) as Int16) : Int64(try word(index) as UInt16)
        case 4: return isSigned ? Int64(try word(index) as Int32) : Int64(try word(index) as UInt32)
        default:
            let number: Int64 = try word(index)
            if isSigned || number >= 0 { return number }
            throw GraphError(
                .argumentError, "\(UInt64(bitPattern: number)) is beyond the integers: cast it to a string")
        }
    }

    private func temporal(_ index: Int) throws(GraphError) -> Temporal {
        let number: Int64
        switch field.type {
        case .interval:
            return ArrowTime.interval(
                months: try word(4 * index), days: try word(4 * index + 1), nanoseconds: try word(2 * index + 1))
        case .date: number = Int64(try word(index) as Int32)
        case .time(let unit) where !unit.hasLongTimes: number = Int64(try word(index) as Int32)
        default: number = try word(index)
        }
        guard let temporal = ArrowTime.temporal(of: number, as: field.type, in: zone) else {
            throw GraphError(.argumentError, "\(number) is beyond the range of a \(field.type.kindName)")
        }
        return temporal
    }

    // MARK: Strings

    private func range(_ index: Int, _ offsets: ArrowType.Offsets) throws(GraphError) -> Range<Int> {
        let byteCount = offsets == .large ? 8 : 4
        let start = try integer(index, byteCount, true)
        let end = try integer(index + 1, byteCount, true)
        guard start >= 0, start <= end, end - start <= Int32.max else { throw Self.malformed }
        return Int(start)..<Int(end)
    }

    private func bytes(_ index: Int, _ offsets: ArrowType.Offsets) throws(GraphError) -> UnsafeRawBufferPointer {
        if offsets == .views { return try viewedBytes(index) }
        return try bytes(try range(index, offsets), inBuffer: 2)
    }

    private func bytes(_ range: Range<Int>, inBuffer buffer: Int) throws(GraphError) -> UnsafeRawBufferPointer {
        if range.isEmpty { return UnsafeRawBufferPointer(start: nil, count: 0) }
        guard let start = array.buffers[buffer] else { throw Self.malformed }
        return UnsafeRawBufferPointer(start: start + range.lowerBound, count: range.count)
    }

    /// A view has four words of 32 bits: the length, and then either the bytes, or a prefix, a buffer and an offset.
    private func viewedBytes(_ index: Int) throws(GraphError) -> UnsafeRawBufferPointer {
        let inlineByteCountMaximum = 12
        let count = Int(try word(4 * index) as Int32)
        guard count >= 0 else { throw Self.malformed }
        if count <= inlineByteCountMaximum {
            return UnsafeRawBufferPointer(start: try presentWords() + 16 * index + 4, count: count)
        }
        let buffer = Int(try word(4 * index + 2) as Int32)
        let start = Int(try word(4 * index + 3) as Int32)
        // Validity and views come before the buffers of bytes, and their sizes after them.
        guard buffer >= 0, buffer < array.n_buffers - 3, start >= 0 else { throw Self.malformed }
        return try bytes(start..<start + count, inBuffer: 2 + buffer)
    }

    // MARK: Containers

    private func list(_ rows: Range<Int>) throws(GraphError) -> Datum {
        guard rows.isEmpty || rows.upperBound <= children[0].length else { throw Self.malformed }
        let elements = try rows.map { row throws(GraphError) in try children[0].datum(row) }
        // Numbers that no vector can hold are kept as a list.
        guard let coordinateType, VectorOptions.dimensionCounts.contains(elements.count),
            elements.allSatisfy(\.isFiniteNumber)
        else { return .list(elements) }
        return .vector(coordinateType, elements)
    }

    private func structure(_ index: Int) throws(GraphError) -> Datum {
        let values = try children.map { child throws(GraphError) in try child.datum(index) }
        switch field.meaning {
        case .variant: return values.first { !$0.isNull } ?? .null
        case .record(let type) where !type.isEntity && children.map(\.field.name) == type.fieldNames:
            return .record(type, values)
        default: return .map(zip(children, values).map { (key: $0.field.name, value: $1) })
        }
    }

    /// For the struct with the entries of all maps.
    private func map(_ rows: Range<Int>) throws(GraphError) -> Datum {
        guard rows.isEmpty || rows.upperBound <= length else { throw Self.malformed }
        let entries = try rows.map { row throws(GraphError) in
            guard let key = try datum(row, field: 0).asText else {
                throw GraphError(.typeError, "the key of a map must be a string")
            }
            return (key: key, value: try datum(row, field: 1))
        }
        try requireDistinct(entries.map(\.key), "a map has the key")
        return .map(entries)
    }
}

extension ArrowType {
    fileprivate var bufferCountMinimum: Int64 {
        switch self {
        case .null: 0
        case .structure, .fixedList: 1
        case .string, .binary: 3
        default: 2
        }
    }
}

extension Datum {
    fileprivate var isFiniteNumber: Bool {
        if case .float(let number) = self { number.isFinite } else { asInteger != nil }
    }
}
