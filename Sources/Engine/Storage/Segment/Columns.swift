internal import FileSystem
internal import GraphModel

/// The form in which a column stores its values.
enum ColumnKind: UInt8, Sendable {
    case boolean = 1
    /// The sign bit is inverted, so that the values have the same order as unsigned integers.
    case integer
    case float
    case string
    /// Byte arrays, lists and all other values, encoded by ``ValueCodec``.
    case encoded
    /// Strings that occur often. Each different string is stored once, and each slot has the number of its string.
    case repeatedString

    init(_ value: Value) {
        switch value {
        case .boolean: self = .boolean
        case .integer: self = .integer
        case .float: self = .float
        case .string: self = .string
        default: self = .encoded
        }
    }
}

/// The properties in a segment. There is a column for each property key and kind of value.
///
/// A column is dense when at least half of the slots have a value: then it has a bit and a value for every slot.
/// Otherwise it is sparse, and lists the slots that have a value, in ascending order, with their values.
struct ColumnSet {
    struct Column {
        // Safety: the pointers lead into a mapped segment that the owner of this value keeps.
        let key: TokenID
        let kind: ColumnKind
        let isDense: Bool
        let slotCount: Int
        /// In a dense column, a bit for each slot.
        let presence: UnsafePointer<UInt8>
        /// In a sparse column, the slots with a value.
        let slots: BlockIntegers
        /// The values. For strings and encoded values their offsets in `blob`, with the end of the last one. For
        /// repeated strings the numbers of the strings.
        let values: BlockIntegers
        /// For repeated strings the offset of each string in `blob`, with the end of the last one.
        let repeated: BlockIntegers
        let blob: UnsafeRawBufferPointer
        /// For repeated strings the code of the first one. A ``Base`` numbers those of all its columns of a key from 1 on.
        var firstCode = 0

        /// The index in `values` for a slot; nil when the slot has no value in this column.
        @inline(__always)
        func index(of slot: Int) -> Int? {
            if isDense { return presence[slot >> 3] & (1 << UInt8(slot & 7)) != 0 ? slot : nil }
            return slots.firstIndex(of: UInt64(slot), in: 0..<slots.count)
        }

        /// The bytes of a string.
        @inline(__always)
        func text(at index: Int) -> UnsafeRawBufferPointer {
            kind == .string ? slice(values, index) : slice(repeated, Int(truncatingIfNeeded: values[index]))
        }

        /// Whether every slot in a range has a value in this column.
        func hasAll(_ range: Range<Int>) -> Bool {
            guard isDense else { return range.allSatisfy { index(of: $0) != nil } }
            var slot = range.lowerBound
            while slot < range.upperBound {
                if slot & 7 == 0, slot + 64 <= range.upperBound {
                    if UnsafeRawPointer(presence + slot >> 3).loadUnaligned(as: UInt64.self) != .max { return false }
                    slot += 64
                } else if slot & 7 == 0, slot + 8 <= range.upperBound {
                    if presence[slot >> 3] != 0xFF { return false }
                    slot += 8
                } else {
                    if presence[slot >> 3] & (1 << UInt8(slot & 7)) == 0 { return false }
                    slot += 1
                }
            }
            return true
        }

        func value(at index: Int) -> Value {
            switch kind {
            case .boolean: return .boolean(values[index] != 0)
            case .integer: return .integer(Int64(bitPattern: values[index] ^ (1 << 63)))
            case .float: return .float(Double(bitPattern: values[index]))
            case .string, .repeatedString: return .string(String(decoding: text(at: index), as: UTF8.self))
            case .encoded:
                var reader = ByteReader(Array(slice(values, index)))
                // The checksum of the section is right, so only a fault of the program that wrote it can lead to an
                // error here.
                return (try? ValueCodec.decode(&reader)) ?? .list([])
            }
        }

        @inline(__always)
        func slice(_ starts: BlockIntegers, _ index: Int) -> UnsafeRawBufferPointer {
            let (start, end) = starts.pair(at: index)
            return UnsafeRawBufferPointer(
                start: blob.baseAddress?.advanced(by: Int(truncatingIfNeeded: start)),
                count: Int(truncatingIfNeeded: end &- start))
        }

        /// Whether all offsets stay within their sections.
        var isValid: Bool {
            guard slots.isValid, values.isValid, repeated.isValid else { return false }
            func climbs(_ values: BlockIntegers, to end: Int) -> Bool {
                var last: UInt64 = 0
                for index in 0..<values.count {
                    let value = values[index]
                    if value < last { return false }
                    last = value
                }
                return last <= UInt64(end)
            }
            if !isDense, !climbs(slots, to: max(slotCount - 1, 0)) { return false }
            switch kind {
            case .boolean, .integer, .float: return true
            case .string, .encoded: return climbs(values, to: blob.count)
            case .repeatedString:
                return climbs(repeated, to: blob.count)
                    && (0..<values.count).allSatisfy { values[$0] < UInt64(repeated.count - 1) }
            }
        }
    }

    static let directoryTag: UInt32 = 90
    static let firstColumnTag: UInt32 = 100
    static let sectionsPerColumn: UInt32 = 4

    let columns: [Column]

    /// Reads only the directory of the columns.
    init(_ file: SegmentFile) throws(GraphError) {
        let directory = try file.verifiedBytes(Self.directoryTag)
        do {
            var reader = ByteReader(directory)
            let count = try reader.readCount(minimumByteCountOfElement: 14)
            var columns: [Column] = []
            for index in 0..<count {
                let key: TokenID = try reader.read()
                let kindNumber: UInt8 = try reader.read()
                guard let kind = ColumnKind(rawValue: kindNumber) else {
                    throw MalformedBytes(offset: 0, detail: "\(kindNumber) is no kind of column")
                }
                let isDense = try reader.readBool()
                let entryCount = Int(try reader.read(UInt32.self))
                let repeatedCount = Int(try reader.read(UInt32.self))
                let tag = Self.firstColumnTag + UInt32(index) * Self.sectionsPerColumn
                guard !isDense || entryCount == file.slotCount else {
                    throw MalformedBytes(offset: 0, detail: "column \(index) has \(entryCount) values")
                }
                let presence = try file.pointer(
                    tag, width: 1, count: isDense ? (file.slotCount + 7) / 8 : file.section(tag).byteCount)
                let hasEnds = kind == .string || kind == .encoded
                columns.append(
                    Column(
                        key: key, kind: kind, isDense: isDense, slotCount: file.slotCount,
                        presence: presence.assumingMemoryBound(to: UInt8.self),
                        slots: isDense ? BlockIntegers() : try file.blocks(tag, count: entryCount),
                        values: try file.blocks(tag + 1, count: hasEnds ? entryCount + 1 : entryCount),
                        repeated: kind == .repeatedString
                            ? try file.blocks(tag + 2, count: repeatedCount + 1) : BlockIntegers(),
                        blob: file.bytes(of: try file.section(tag + 3))))
            }
            self.columns = columns
        } catch let error as GraphError {
            throw error
        } catch {
            throw GraphError(.corrupt, "\(file.path): column directory: \(error)")
        }
    }

    /// Whether all values lie within their sections.
    var isValid: Bool { columns.allSatisfy(\.isValid) }

    /// All properties of a slot, sorted by key.
    func properties(slot: Int) -> [Property] {
        var result: [Property] = []
        result.reserveCapacity(min(columns.count, 8))
        for column in columns {
            if let index = column.index(of: slot) {
                result.append(Property(key: column.key, value: column.value(at: index)))
            }
        }
        return result
    }
}
