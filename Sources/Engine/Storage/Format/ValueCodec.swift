package import FileSystem
package import GraphModel

/// The encoding of values that can be stored: a tag, then the content. Log entries, write sets and columns of lists use
/// it.
///
/// | tag | content |
/// | --- | --- |
/// | 1, 2 | false, true |
/// | 3 | `Int64` |
/// | 4 | the bits of a `Double`, so that -0 and the payloads of NaN survive |
/// | 5 | `UInt32` length, UTF-8 |
/// | 6 | `UInt32` length, bytes |
/// | 7 | `UInt32` count, values |
/// | 8 | date: `Int64` days since 1970 |
/// | 9 | local time: `Int64` nanoseconds |
/// | 10 | time: `Int64` nanoseconds, `Int32` offset in seconds |
/// | 11 | local date-time: `Int64` seconds, `Int32` nanoseconds |
/// | 12 | date-time: `Int64` seconds UTC, `Int32` nanoseconds, `Int32` offset, zone as in 5, empty for none |
/// | 13 | duration: `Int64` months, days, seconds, `Int32` nanoseconds |
/// | 14 | point: `UInt32` SRID, two or three `Double` as in 4 |
/// | 15 | vector: the marker of its ``CoordinateType``, then packed coordinates as in 6 |
package enum ValueCodec {
    static let falseTag: UInt8 = 1
    static let trueTag: UInt8 = 2
    static let integerTag: UInt8 = 3
    static let floatTag: UInt8 = 4
    static let stringTag: UInt8 = 5
    static let bytesTag: UInt8 = 6
    static let listTag: UInt8 = 7
    static let firstTemporalTag: UInt8 = 8
    static let pointTag: UInt8 = 14
    static let vectorTag: UInt8 = 15

    package static func encode(_ value: Value, into writer: inout ByteWriter) {
        switch value {
        case .boolean(let flag): writer.write(flag ? trueTag : falseTag)
        case .integer(let number):
            writer.write(integerTag)
            writer.write(number)
        case .float(let number):
            writer.write(floatTag)
            writer.write(number.bitPattern)
        case .string(let string):
            writer.write(stringTag)
            writer.write(string: string.text)
        case .bytes(let bytes):
            writer.write(bytesTag)
            writer.write(data: bytes.bytes)
        case .temporal(let temporal): encode(temporal.content, into: &writer)
        case .point(let point):
            writer.write(pointTag)
            writer.write(point.system.rawValue)
            for number in point.coordinates { writer.write(number.bitPattern) }
        case .list(let list):
            if let type = list.coordinateType {
                writer.write(raw: [vectorTag, type.rawValue])
                return writer.write(data: type.pack(list.elements))
            }
            writer.write(listTag)
            writer.write(UInt32(list.elements.count))
            for element in list.elements { encode(element, into: &writer) }
        case .null, .map, .node, .relationship, .path:
            preconditionFailure("a \(value.kindName) reached the codec of stored values")
        }
    }

    private static func encode(_ temporal: Temporal, into writer: inout ByteWriter) {
        writer.write(firstTemporalTag + temporal.sort.rawValue)
        switch temporal {
        case .date(let days): writer.write(days)
        case .localTime(let nanoseconds): writer.write(nanoseconds)
        case .time(let nanoseconds, let offset):
            writer.write(nanoseconds)
            writer.write(offset)
        case .localDateTime(let seconds, let nanoseconds):
            writer.write(seconds)
            writer.write(nanoseconds)
        case .dateTime(let seconds, let nanoseconds, let offset, let zone):
            writer.write(seconds)
            writer.write(nanoseconds)
            writer.write(offset)
            writer.write(string: zone ?? "")
        case .duration(let months, let days, let seconds, let nanoseconds):
            writer.write(months)
            writer.write(days)
            writer.write(seconds)
            writer.write(nanoseconds)
        }
    }

    private static func decodeTemporal(_ sort: Temporal.Sort, _ reader: inout ByteReader) throws(MalformedBytes)
        -> Value
    {
        let start = reader.offset
        let content: Temporal
        switch sort {
        case .date: content = .date(days: try reader.read())
        case .localTime: content = .localTime(nanoseconds: try reader.read())
        case .time: content = .time(nanoseconds: try reader.read(), offsetSeconds: try reader.read())
        case .localDateTime: content = .localDateTime(seconds: try reader.read(), nanoseconds: try reader.read())
        case .dateTime:
            let seconds: Int64 = try reader.read()
            let nanoseconds: Int32 = try reader.read()
            let offset: Int32 = try reader.read()
            let zone = try reader.readString()
            content = .dateTime(
                seconds: seconds, nanoseconds: nanoseconds, offsetSeconds: offset, zone: zone.isEmpty ? nil : zone)
        case .duration:
            content = .duration(
                months: try reader.read(), days: try reader.read(), seconds: try reader.read(),
                nanoseconds: try reader.read())
        }
        guard let value = TemporalValue(content) else {
            throw MalformedBytes(offset: start, detail: "a part of the \(sort) is out of range")
        }
        return .temporal(value)
    }

    private static func decodePoint(_ reader: inout ByteReader) throws(MalformedBytes) -> Value {
        let start = reader.offset
        let number: UInt32 = try reader.read()
        guard let system = PointValue.System(rawValue: number) else {
            throw MalformedBytes(offset: start, detail: "\(number) is no SRID of a point")
        }
        var coordinates: [Double] = []
        for _ in 0..<system.dimensionCount { coordinates.append(Double(bitPattern: try reader.read())) }
        guard let point = PointValue(system, coordinates) else {
            throw MalformedBytes(offset: start, detail: "the coordinates of a point are out of range")
        }
        return .point(point)
    }

    package static func decode(_ reader: inout ByteReader) throws(MalformedBytes) -> Value {
        try decode(&reader, allowsList: true)
    }

    private static func decode(_ reader: inout ByteReader, allowsList: Bool) throws(MalformedBytes) -> Value {
        let tag: UInt8 = try reader.read()
        switch tag {
        case falseTag: return .boolean(false)
        case trueTag: return .boolean(true)
        case integerTag: return .integer(try reader.read())
        case floatTag: return .float(Double(bitPattern: try reader.read()))
        case stringTag: return .string(try reader.readString())
        case bytesTag: return .bytes(BytesValue(try reader.readData()))
        case listTag where allowsList:
            let count = try reader.readCount(minimumByteCountOfElement: 1)
            var elements: [Value] = []
            elements.reserveCapacity(count)
            for _ in 0..<count { elements.append(try decode(&reader, allowsList: false)) }
            return .list(elements)
        case pointTag: return try decodePoint(&reader)
        case vectorTag where allowsList:
            guard let vector = try CoordinateType(rawValue: reader.read())?.unpack(reader.readData()) else {
                throw MalformedBytes(offset: reader.offset, detail: "a vector has a wrong type, length or coordinate")
            }
            return vector
        default:
            if tag >= firstTemporalTag, let sort = Temporal.Sort(rawValue: tag - firstTemporalTag) {
                return try decodeTemporal(sort, &reader)
            }
            throw MalformedBytes(offset: reader.offset - 1, detail: "\(tag) is no tag of a stored value")
        }
    }
}
