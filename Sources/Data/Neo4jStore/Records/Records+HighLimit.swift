internal import FileSystem
internal import GraphModel

// The format high_limit of Neo4j 3. A record has either fixed fields, or compressed ones that may go on in a second record.
extension Records {
    func highLimitNode(_ id: UInt64, _ record: Record) throws(GraphError) -> NodeRecord? {
        let flags = record[0]
        if flags[1, 2] == 0 {
            return NodeRecord(
                firstProperty: record.pointer(6, high: record[1][4, 7]), labelField: record[14] << 32 | record.u32(10))
        }
        return try compressed(id, record, in: nodes) { fields throws(MalformedBytes) in
            if flags[4, 4] == 1 { _ = try fields.reference() }
            let property = flags[5, 5] == 1 ? try fields.reference() : nil
            return NodeRecord(firstProperty: property, labelField: flags[6, 6] == 1 ? try fields.reference() : 0)
        }
    }

    func highLimitRelationship(_ id: UInt64, _ record: Record) throws(GraphError) -> RelationshipRecord? {
        let flags = record[0]
        if flags[1, 2] == 0 {
            let high = record[3]
            return RelationshipRecord(
                type: record.u16(1), start: high[0, 0] << 32 | record.u32(4), end: high[1, 1] << 32 | record.u32(8),
                firstProperty: record.pointer(28, high: high[6, 7]))
        }
        return try compressed(id, record, in: relationships) { fields throws(MalformedBytes) in
            var type = UInt64(try fields.read(UInt16.self))
            if format.release >= .v31 { type |= UInt64(try fields.byte()) << 16 }
            let property = flags[7, 7] == 1 ? try fields.reference() : nil
            return try RelationshipRecord(
                type: type, start: fields.reference(), end: fields.reference(), firstProperty: property)
        }
    }

    func highLimitProperty(_ id: UInt64, _ record: Record) throws(GraphError) -> PropertyRecord? {
        let flags = record[0]
        guard flags[0, 0] == 1 else { return nil }
        var result = PropertyRecord(wordCount: Int(flags[4, 7]))
        var fields = BigEndianReader(record.bytes.dropFirst())
        do throws(MalformedBytes) {
            guard result.wordCount <= 4 else { throw MalformedBytes("it cannot have \(result.wordCount) words") }
            if flags[2, 2] == 1 {
                result.next = record.pointer(9, high: record.u16(7)).flatMap { $0 == 0xFFFF_FFFF_FFFF ? nil : $0 }
                try fields.skip(15)
            } else {
                _ = try fields.reference()
                let next = id &+ (try fields.reference())
                result.next = next == .max ? nil : next
            }
            for index in 0..<result.wordCount { result.words[index] = try fields.read() }
        } catch {
            throw properties.damage(id, error.detail)
        }
        return result
    }

    /// nil for the second half of another record.
    private func compressed<R>(
        _ id: UInt64, _ record: Record, in file: RecordFile,
        _ decode: (inout BigEndianReader) throws(MalformedBytes) -> R
    ) throws(GraphError) -> R? {
        guard record[0][2, 2] == 1 else { return nil }
        func within<T>(_ work: () throws(MalformedBytes) -> T) throws(GraphError) -> T {
            do throws(MalformedBytes) { return try work() } catch { throw file.damage(id, error.detail) }
        }
        var fields = BigEndianReader(record.bytes.dropFirst())
        if record[0][1, 1] == 1 {
            let (second, rest) = try within { () throws(MalformedBytes) in try (fields.reference(), fields.rest()) }
            fields = BigEndianReader(Array(rest) + (try file.record(second).bytes.dropFirst()))
        }
        return try within { () throws(MalformedBytes) in try decode(&fields) }
    }
}

extension BigEndianReader {
    /// A compressed number of three to eight bytes; a negative one in two's complement.
    fileprivate mutating func reference() throws(MalformedBytes) -> UInt64 {
        let first = try byte()
        let extraCount = min((~first).leadingZeroBitCount, 5)
        let signBit = extraCount == 5 ? 2 : 6 - extraCount
        var value = UInt64(first) & (1 << signBit - 1)
        for _ in 0..<2 + extraCount { value = value << 8 | UInt64(try byte()) }
        return first >> signBit & 1 == 1 ? ~value : value
    }
}
