internal import FileSystem
internal import GraphModel

// Encoded values that stay where they are.
extension ValueCodec {
    /// Passes over a value.
    ///
    /// - Parameter validates: whether it also throws for all content that ``decode(_:)`` refuses.
    static func skip(_ reader: inout RawReader, validates: Bool, allowsList: Bool = true) throws(MalformedBytes) {
        let start = reader.offset
        let tag: UInt8 = try reader.read()
        switch tag {
        case falseTag, trueTag: break
        case integerTag, floatTag: try reader.skip(8)
        case stringTag: _ = try readText(&reader, validates: validates)
        case bytesTag: _ = try reader.readData()
        case listTag where allowsList:
            let count: UInt32 = try reader.read()
            for _ in 0..<count { try skip(&reader, validates: validates, allowsList: false) }
        default:
            try skipStructure(tag, &reader, allowsVector: allowsList)
            guard validates else { return }
            var copy = ByteReader(Array(reader.bytes(since: start)))
            do throws(MalformedBytes) { _ = try decode(&copy) } catch {
                throw MalformedBytes(offset: start + error.offset, detail: error.detail)
            }
        }
    }

    /// The UTF-8 of a string whose tag has been read.
    @inline(__always)
    static func readText(_ reader: inout RawReader, validates: Bool) throws(MalformedBytes) -> UnsafeRawBufferPointer {
        let start = reader.offset
        let text = try reader.readData()
        if validates, !text.isASCII, String(validating: text, as: UTF8.self) == nil {
            throw MalformedBytes(offset: start, detail: "a string is not valid UTF-8")
        }
        return text
    }

    private static func skipStructure(
        _ tag: UInt8, _ reader: inout RawReader, allowsVector: Bool
    ) throws(MalformedBytes) {
        let start = reader.offset
        if tag == pointTag {
            let number: UInt32 = try reader.read()
            guard let system = PointValue.System(rawValue: number) else {
                throw MalformedBytes(offset: start, detail: "\(number) is no SRID of a point")
            }
            return try reader.skip(8 * system.dimensionCount)
        }
        if tag == vectorTag, allowsVector {
            try reader.skip(1)
            _ = try reader.readData()
            return
        }
        guard tag >= firstTemporalTag, let sort = Temporal.Sort(rawValue: tag - firstTemporalTag) else {
            throw MalformedBytes(offset: start - 1, detail: "\(tag) is no tag of a stored value")
        }
        switch sort {
        case .date, .localTime: try reader.skip(8)
        case .time, .localDateTime: try reader.skip(8 + 4)
        case .duration: try reader.skip(3 * 8 + 4)
        case .dateTime:
            try reader.skip(8 + 4 + 4)
            _ = try reader.readData()
        }
    }

    /// The value of bytes that have been validated.
    static func value(of bytes: UnsafeRawBufferPointer) -> Value {
        do throws(MalformedBytes) {
            guard bytes.first == listTag else {
                var copy = ByteReader(Array(bytes))
                return try decode(&copy)
            }
            var reader = RawReader(bytes, from: 1)
            let count: UInt32 = try reader.read()
            var elements: [Value] = []
            elements.reserveCapacity(Int(count))
            for _ in 0..<count { elements.append(try PackedProperty(key: 0, &reader, validates: false).value) }
            return .list(elements)
        } catch {
            invariant(false, "a validated value cannot be decoded: \(error)")
            return .list([])
        }
    }
}
