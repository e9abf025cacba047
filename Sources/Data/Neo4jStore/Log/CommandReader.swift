internal import GraphModel

/// What a command of a log says.
enum LoggedItem {
    /// A record after the transaction, without the zeros at its end.
    case record(StoreFile, id: UInt64, [UInt8])
    /// That of a node or a relationship before it; empty if it was not in use.
    case formerRecord(StoreFile, id: UInt64, [UInt8])
    /// One property in a record that the transaction has changed. The property itself may be the same before and after.
    case property(PropertyRecord, of: Owner, isFormer: Bool)
    /// The fields of an index or a constraint that was made or changed, or dropped.
    case schemaRule([String: Value], isInUse: Bool)

    struct Owner: Hashable {
        let id: UInt64
        let isNode: Bool
    }
}

/// Turns the commands of a log of Neo4j 5.26 or 2026.08 into records as the files of a store have them.
///
/// A command has one record as it was before a transaction, or after it, or both. Its fields that
/// an import does not read, such as the chains of relationships, are left zero. Parts of long values that were given up stay as
/// they are, because nothing points to them any more.
struct CommandReader {
    typealias Take = (LoggedItem) throws(LogFault) -> Void

    private enum Images {
        case before, after, both
    }

    private enum Command {
        case entity(StoreFile, Images)
        case token(StoreFile, names: StoreFile)
        case schemaRule
        /// Groups of relationships, counts, degrees, and the version of the kernel.
        case unneeded(byteCount: Int)

        init?(kind: UInt8) {
            switch kind {
            case 1: self = .entity(.nodes, .both)
            case 2: self = .entity(.properties, .both)
            case 3: self = .entity(.relationships, .both)
            case 4: self = .token(.types, names: .typeNames)
            case 5: self = .token(.keys, names: .keyNames)
            case 8: self = .token(.labels, names: .labelNames)
            case 9: self = .unneeded(byteCount: 100)
            case 16: self = .unneeded(byteCount: 20)
            case 17: self = .unneeded(byteCount: 12)
            case 18: self = .schemaRule
            case 19: self = .unneeded(byteCount: 26)
            case 20: self = .unneeded(byteCount: 16)
            case 22: self = .entity(.nodes, .after)
            case 23: self = .entity(.nodes, .before)
            case 24: self = .entity(.properties, .after)
            case 25: self = .entity(.properties, .before)
            case 26: self = .entity(.relationships, .after)
            case 27: self = .entity(.relationships, .before)
            default: return nil
            }
        }
    }

    /// A pointer as records have it: 32 bits, and up to four more in another place.
    private struct Pointer {
        let low: UInt32
        let high: UInt8

        init(_ cursor: inout LogCursor, bitCount: Int = 36) throws(LogFault) {
            let value: UInt64 = try cursor.read()
            guard value == .max || value >> bitCount == 0 else { throw .malformed("\(value) is no number of a record") }
            low = UInt32(truncatingIfNeeded: value)
            high = value == .max ? 0 : UInt8(value >> 32)
        }

        var id: UInt64 { UInt64(high) << 32 | UInt64(low) }
        var isNull: Bool { high == 0 && low == .max }
    }

    /// Of the numbers of nodes and relationships.
    private static let entityBitCount: Int = 35
    private static let dynamicByteCountMaximum: Int = 8192
    private static let wordCountMaximum: Int = 4
    /// Those of records that take two places, which only the format high_limit has.
    private static let flagsOfSecondUnits: UInt8 = 0b1100
    private static let inUseFlag: UInt8 = 1
    /// Of a record of properties. With neither it belongs to an index or a constraint.
    private static let ofNodeFlag: UInt8 = 0x40
    private static let ofRelationshipFlag: UInt8 = 0x80

    /// What is being put together. They are kept for their capacity.
    private var record: [UInt8] = []
    private var part: [UInt8] = []

    /// Reads one command, from its kind on.
    mutating func read(_ cursor: inout LogCursor, _ take: Take) throws(LogFault) {
        let kind = try cursor.byte()
        switch Command(kind: kind) {
        case nil: throw .unknown("a command of kind \(kind)")
        case .unneeded(let byteCount): cursor.skip(byteCount)
        case .entity(let file, let images):
            let id = try Pointer(&cursor, bitCount: file == .properties ? 36 : Self.entityBitCount).id
            if images != .after {
                try readEntity(of: file, &cursor, isFormer: true, take)
                if file != .properties { try take(.formerRecord(file, id: id, record)) }
            }
            if images == .before { return try take(.record(file, id: id, [])) }
            try readEntity(of: file, &cursor, isFormer: false, take)
            try take(.record(file, id: id, record))
        case .token(let file, let names):
            let id = try cursor.count(atMost: 1 << 24)
            try readToken(of: file, names: names, &cursor) { _ in }
            try readToken(of: file, names: names, &cursor, take)
            try take(.record(file, id: UInt64(id), record))
        case .schemaRule:
            let id = try Pointer(&cursor).id
            let hasFields = try cursor.byte() != 0
            try readSchemaRule(&cursor)
            try readSchemaRule(&cursor)
            try take(.record(.schema, id: id, record))
            // They repeat the rule's properties, which have commands of their own.
            try take(.schemaRule(hasFields ? try cursor.ruleFields() : [:], isInUse: !record.isEmpty))
        }
    }

    // MARK: Records

    /// Begins a new record, and returns its flags.
    private mutating func beginRecord(_ cursor: inout LogCursor) throws(LogFault) -> UInt8 {
        let flags = try cursor.byte()
        guard flags & Self.flagsOfSecondUnits == 0 else { throw .unknown("a record with the flags \(flags)") }
        record.removeAll(keepingCapacity: true)
        return flags
    }

    /// The same, and returns whether it is in use.
    private mutating func readFlags(_ cursor: inout LogCursor) throws(LogFault) -> Bool {
        try beginRecord(&cursor) & Self.inUseFlag != 0
    }

    /// - Parameter isFormer: whether it is the record before the transaction. Its long values are not handed out.
    private mutating func readEntity(of file: StoreFile, _ cursor: inout LogCursor, isFormer: Bool, _ take: Take)
        throws(LogFault)
    {
        func takePart(_ item: LoggedItem) throws(LogFault) { if !isFormer { try take(item) } }
        switch file {
        case .nodes: try readNode(&cursor, takePart)
        case .relationships: try readRelationship(&cursor)
        default: try readProperties(&cursor, isFormer: isFormer, take, takePart: takePart)
        }
    }

    private mutating func readNode(_ cursor: inout LogCursor, _ take: Take) throws(LogFault) {
        if try readFlags(&cursor) {
            // Whether it is dense, and its first relationship.
            cursor.skip(1 + 8)
            let firstProperty = try Pointer(&cursor)
            let labelField: UInt64 = try cursor.read()
            record.append(1 | firstProperty.high << 4)
            record.append(bigEndian: UInt32.zero)
            record.append(bigEndian: firstProperty.low)
            record.append(bigEndian: UInt32(labelField[0, 31]))
            record.append(UInt8(labelField[32, 39]))
        }
        try readDynamicRecords(of: .labelLists, &cursor, take)
    }

    private mutating func readRelationship(_ cursor: inout LogCursor) throws(LogFault) {
        // One that is not in use has only its type.
        guard try readFlags(&cursor) else { return cursor.skip(4) }
        let start = try Pointer(&cursor, bitCount: Self.entityBitCount)
        let end = try Pointer(&cursor, bitCount: Self.entityBitCount)
        let type = try cursor.count(atMost: Int(UInt16.max))
        let linkCount = 4
        cursor.skip(linkCount * 8)
        let firstProperty = try Pointer(&cursor)
        // Whether it is the first of its chains.
        cursor.skip(1)
        record.append(1 | start.high << 1 | firstProperty.high << 4)
        record.append(bigEndian: start.low)
        record.append(bigEndian: end.low)
        record.append(bigEndian: UInt32(end.high) << 28 | UInt32(type))
        record += repeatElement(0, count: linkCount * 4)
        record.append(bigEndian: firstProperty.low)
    }

    private mutating func readProperties(_ cursor: inout LogCursor, isFormer: Bool, _ take: Take, takePart: Take)
        throws(LogFault)
    {
        let flags = try beginRecord(&cursor)
        let isInUse = flags & Self.inUseFlag != 0
        let isOfGraph = flags & (Self.ofNodeFlag | Self.ofRelationshipFlag) != 0
        let next = try Pointer(&cursor)
        // The previous record.
        cursor.skip(8)
        let owner = LoggedItem.Owner(id: try cursor.read(), isNode: flags & Self.ofNodeFlag != 0)
        record.append(next.high)
        record.append(bigEndian: UInt32.zero)
        record.append(bigEndian: next.low)
        var wordCount = 0
        for _ in 0..<(try cursor.byte()) {
            let byteCount = Int(try cursor.byte())
            wordCount += byteCount / 8
            guard byteCount % 8 == 0, wordCount <= Self.wordCountMaximum else {
                throw .malformed("a property of \(byteCount) bytes does not fit its record")
            }
            var property = PropertyRecord(wordCount: byteCount / 8)
            for place in 0..<property.wordCount {
                property.words[place] = try cursor.read()
                record.append(bigEndian: property.words[place])
            }
            try readDynamicRecords(of: nil, &cursor, takePart)
            if isInUse, isOfGraph { try take(.property(property, of: owner, isFormer: isFormer)) }
        }
        try readDynamicRecords(of: nil, &cursor) { _ in }
        if !isInUse { record.removeAll(keepingCapacity: true) }
    }

    private mutating func readToken(of file: StoreFile, names: StoreFile, _ cursor: inout LogCursor, _ take: Take)
        throws(LogFault)
    {
        let isInUse = try readFlags(&cursor)
        record.append(isInUse ? 1 : 0)
        // A count that nobody uses.
        if file == .keys { record.append(bigEndian: try cursor.read(UInt32.self)) }
        let firstPartOfName: UInt32 = try cursor.read()
        record.append(bigEndian: firstPartOfName)
        try readDynamicRecords(of: names, &cursor, take)
    }

    private mutating func readSchemaRule(_ cursor: inout LogCursor) throws(LogFault) {
        guard try readFlags(&cursor) else { return }
        // Whether it is a constraint.
        cursor.skip(1)
        let firstProperty = try Pointer(&cursor)
        let inUseBit: UInt64 = 1 << 56
        let hasPropertiesBit: UInt64 = 1 << 57
        record.append(bigEndian: firstProperty.isNull ? inUseBit : inUseBit | hasPropertiesBit | firstProperty.id)
    }

    /// - Parameter file: nil where each record says whether it belongs to a string or to an array.
    private mutating func readDynamicRecords(of file: StoreFile?, _ cursor: inout LogCursor, _ take: Take)
        throws(LogFault)
    {
        for _ in 0..<(try cursor.count()) {
            let id = try Pointer(&cursor).id
            let type = PropertyType(rawValue: UInt64(try cursor.read(UInt32.self)))
            let flags = try cursor.byte()
            // That also ends a run through the zeros behind a transaction that was cut.
            guard id > 0 else { throw .malformed("a part of a long value has the number 0") }
            guard flags & 1 == 1 else { continue }
            guard let file = file ?? (type == .string ? .strings : type == .array ? .arrays : nil) else {
                throw .unknown("a long value that is neither a string nor an array")
            }
            let byteCount = try cursor.count(atMost: Self.dynamicByteCountMaximum)
            let next = try Pointer(&cursor)
            let isFirst = flags & 32 != 0
            let inUseBit: UInt32 = 1 << 28
            let continuesBit: UInt32 = isFirst ? 0 : 1 << 31
            part.removeAll(keepingCapacity: true)
            part.append(bigEndian: continuesBit | inUseBit | UInt32(next.high) << 24 | UInt32(byteCount))
            part.append(bigEndian: next.low)
            try cursor.append(byteCount, to: &part)
            try take(.record(file, id: id, part))
        }
    }
}

extension [UInt8] {
    fileprivate mutating func append(bigEndian number: some FixedWidthInteger) {
        Swift.withUnsafeBytes(of: number.bigEndian) { append(contentsOf: $0) }
    }
}
