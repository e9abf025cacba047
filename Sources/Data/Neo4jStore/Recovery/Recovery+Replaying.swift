internal import FileSystem
internal import GraphModel

// A command carries whole records as they are after the change. So it does no harm where the files have the change already.
extension Recovery {
    private enum Change {
        /// A record in the layout of the file. It lacks the fields that an import does not read.
        case record(StoreFile, id: UInt64, [UInt8])
        case firstGraphProperty(UInt64)
    }

    mutating func replayLogs(_ place: StorePlace, _ records: Records) throws(GraphError) {
        if let log = try LogicalLog("nioneo_logical.log", place) {
            let transactions = try log.transactions(Self.command)
            try decoding(log.name) { () throws(MalformedBytes) in
                for change in transactions.joined().joined() {
                    switch change {
                    case .firstGraphProperty(let id): firstGraphProperty = id
                    case .record(let file, let id, let bytes):
                        // Transactions that rolled back have used ids, too, and left nothing in the log.
                        try records[file]?.replace(id, by: bytes, growth: UInt64(log.byteCount) + 1 << 22)
                    }
                }
            }
            transactionCount = transactions.count
        } else if !records.haveAllTrailers {
            throw Self.refusal(place, "its files were not closed, and it has no active log")
        }
        if let log = try LogicalLog("index/lucene.log", place) {
            for command in try log.transactions(IndexChanges.Command.init).joined() { indexChanges.apply(command) }
        }
    }

    private static func command(_ reader: inout BigEndianReader) throws(MalformedBytes) -> [Change] {
        let kind = try reader.byte()
        switch kind {
        case 1:
            let id: UInt64 = try reader.read()
            guard try reader.byte() == 1 else { return [.record(.nodes, id: id, [])] }
            try reader.skip(8)
            let property = try Pointer(&reader)
            return [.record(.nodes, id: id, [1 | property.high << 4, 0, 0, 0, 0] + property.low)]
        case 2: return try property(&reader)
        case 3: return [try relationship(&reader)]
        case 4, 5:
            let (id, isInUse) = try (UInt64(reader.read(UInt32.self)), reader.byte())
            let fields = try reader.raw(kind == 4 ? 4 : 8)
            return try [.record(kind == 4 ? .types : .keys, id: id, [isInUse] + fields)]
                + dynamicRecords(&reader, in: kind == 4 ? .typeNames : .keyNames)
        case 6: return [.firstGraphProperty(try reader.read())]
        default: throw reader.malformed("\(kind) is no kind of command")
        }
    }

    private static func relationship(_ reader: inout BigEndianReader) throws(MalformedBytes) -> Change {
        let id: UInt64 = try reader.read()
        guard try reader.byte() == 1 else { return .record(.relationships, id: id, []) }
        let (start, end, type) = try (Pointer(&reader), Pointer(&reader), reader.raw(4).suffix(2))
        try reader.skip(32)
        let property = try Pointer(&reader)
        var bytes = [1 | (start.high & 7) << 1 | property.high << 4] + start.low + end.low
        bytes += [end.high << 4, 0] + type
        bytes += repeatElement(0, count: 16)
        return .record(.relationships, id: id, bytes + property.low)
    }

    private static func property(_ reader: inout BigEndianReader) throws(MalformedBytes) -> [Change] {
        let (id, flags, next) = try (reader.read(UInt64.self), reader.byte(), Pointer(&reader))
        try reader.skip(16)
        var bytes = [next.high, 0, 0, 0, 0] + next.low
        var added: [Change] = []
        for _ in 0..<(try reader.byte()) {
            bytes += try reader.raw(Int(reader.byte()))
            added += try dynamicRecords(&reader)
        }
        return try dynamicRecords(&reader) + added + [.record(.properties, id: id, flags & 1 == 1 ? bytes : [])]
    }

    /// - Parameter file: nil where each record says whether it is of a string or an array.
    private static func dynamicRecords(
        _ reader: inout BigEndianReader, in file: StoreFile? = nil
    ) throws(MalformedBytes) -> [Change] {
        try (0..<reader.count()).map { _ throws(MalformedBytes) in
            let (id, type) = try (reader.read(UInt64.self), reader.read(UInt32.self))
            let file = file ?? (type == PropertyType.string.rawValue ? .strings : .arrays)
            guard try reader.byte() == 1 else { return .record(file, id: id, []) }
            let (length, next) = try (reader.read(UInt32.self), Pointer(&reader))
            let header = [0x10 | next.high] + withUnsafeBytes(of: length.bigEndian, Array.init).suffix(3) + next.low
            return .record(file, id: id, header + (try reader.raw(Int(length))))
        }
    }

    /// A pointer of a command, taken apart as records have it.
    private struct Pointer {
        let high: UInt8
        let low: [UInt8]

        init(_ reader: inout BigEndianReader) throws(MalformedBytes) {
            let bytes = Array(try reader.raw(8))
            (high, low) = (bytes[0] == 0xFF ? 0 : bytes[3] & 15, Array(bytes[4...]))
        }
    }
}
