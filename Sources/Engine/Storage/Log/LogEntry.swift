package import FileSystem
package import GraphModel

/// What the header of an entry says about its place in the log.
struct EntryPlace {
    let epoch: Epoch
    let previous: LogPosition
    let wallClockMilliseconds: Int64
    let commitPoint: TransactionID
}

/// The header of a log entry. Its functions build and verify entries. All integers are little-endian.
///
/// | offset | field |
/// | --- | --- |
/// | 0 | `UInt32` length of the whole entry in bytes; 0 marks the end of a preallocated file |
/// | 4 | `UInt32` CRC-32C of everything from byte 8 to the end |
/// | 8 | `UInt16` format version, `UInt8` kind, `UInt8` 0 |
/// | 12 | `UInt32` number of commands |
/// | 16 | `UInt64` epoch |
/// | 24 | `UInt64` transaction id |
/// | 32 | `Int64` wall-clock time of the master, ms since 1970 |
/// | 40 | `UInt64` chained checksum before this entry |
/// | 48 | `UInt64` chained checksum up to and including this entry |
/// | 56 | `UInt64` commit point that the writer knew when it made the entry |
/// | 64 | commands |
package struct LogEntryHeader: Sendable, Equatable {
    package enum Kind: UInt8, Sendable {
        case transaction = 0
        /// The first entry of a new master. It has no commands. Once it is committed, all entries before it are too.
        case epochStart = 1
    }

    package static let byteCount = 64
    package static let formatVersion: UInt16 = 1
    /// The longest entry, in bytes. So a damaged length cannot make the reader reserve absurd amounts of memory.
    package static let maximumByteCount = 1 << 30

    package let byteCount: Int
    package let kind: Kind
    package let commandCount: Int
    package let wallClockMilliseconds: Int64
    package let position: LogPosition
    package let previousChecksum: UInt64
    package let commitPoint: TransactionID

    /// Works out the next chained checksum from the one before and the CRC of the new content (the last steps of
    /// SplitMix64).
    static func chain(_ previous: UInt64, _ crc: UInt32, _ transactionID: UInt64) -> UInt64 {
        var z = previous ^ (UInt64(crc) << 32 | UInt64(crc)) &+ transactionID &* 0x9E37_79B9_7F4A_7C15
        z = (z ^ (z >> 30)) &* 0xBF58_476D_1CE4_E5B9
        z = (z ^ (z >> 27)) &* 0x94D0_49BB_1331_11EB
        return z ^ (z >> 31)
    }

    /// Builds an entry that follows `previous` in the log.
    package static func encode(
        kind: Kind, epoch: Epoch, following previous: LogPosition, wallClockMilliseconds: Int64,
        commitPoint: TransactionID, commandCount: Int, commands: ArraySlice<UInt8>
    ) -> LogRecord {
        let place = EntryPlace(
            epoch: epoch, previous: previous, wallClockMilliseconds: wallClockMilliseconds, commitPoint: commitPoint)
        return encode(kind: kind, at: place, expectedByteCount: commands.count) { writer in
            writer.write(raw: commands)
            return commandCount
        }
    }

    /// The same without a copy of the commands.
    ///
    /// - Parameter writeCommands: returns their number.
    static func encode(
        kind: Kind, at place: EntryPlace, expectedByteCount: Int, writeCommands: (inout ByteWriter) -> Int
    ) -> LogRecord {
        var writer = ByteWriter(reservingByteCount: byteCount + expectedByteCount)
        writer.write(raw: repeatElement(0, count: byteCount))
        let commandCount = writeCommands(&writer)
        var entry = writer.takeBytes()
        entry.store(UInt32(entry.count), at: 0)
        entry.store(formatVersion, at: 8)
        entry.store(kind.rawValue, at: 10)
        entry.store(UInt32(commandCount), at: 12)
        return seal(&entry, at: place)
    }

    /// Gives an entry its place and its checksums. Its commands are not copied.
    static func seal(_ entry: inout [UInt8], at place: EntryPlace) -> LogRecord {
        let transactionID = place.previous.transactionID.next
        entry.store(place.epoch.rawValue, at: 16)
        entry.store(transactionID.rawValue, at: 24)
        entry.store(place.wallClockMilliseconds, at: 32)
        entry.store(place.previous.checksum, at: 40)
        entry.store(place.commitPoint.rawValue, at: 56)
        let checksum = chain(place.previous.checksum, contentCRC(entry[...]), transactionID.rawValue)
        entry.store(checksum, at: 48)
        let whole = entry.withUnsafeBytes { CRC32C.checksum(UnsafeRawBufferPointer(rebasing: $0[8...])) }
        entry.store(whole, at: 4)
        return LogRecord(
            position: LogPosition(epoch: place.epoch, transactionID: transactionID, checksum: checksum),
            previousChecksum: place.previous.checksum, bytes: entry)
    }

    /// The CRC of the content that the chained checksum covers: all but the length, the CRC and the chained checksum
    /// itself.
    private static func contentCRC(_ entry: ArraySlice<UInt8>) -> UInt32 {
        entry.withUnsafeBytes { bytes in
            let front = CRC32C.checksum(UnsafeRawBufferPointer(rebasing: bytes[8..<48]))
            return CRC32C.checksum(UnsafeRawBufferPointer(rebasing: bytes[56...]), continuing: front)
        }
    }

    /// Reads and verifies the entry at the beginning of `bytes`. Other entries may follow it there.
    package static func decode(_ bytes: ArraySlice<UInt8>) throws(MalformedBytes) -> LogEntryHeader {
        var reader = ByteReader(bytes)
        let length = Int(try reader.read(UInt32.self))
        guard length >= byteCount, length <= maximumByteCount else {
            throw MalformedBytes(offset: 0, detail: "an entry cannot be \(length) bytes long")
        }
        guard bytes.count >= length else {
            throw MalformedBytes(offset: 0, detail: "the entry says \(length) bytes, \(bytes.count) are there")
        }
        let entry = bytes[bytes.startIndex..<bytes.startIndex + length]
        let crc: UInt32 = try reader.read()
        let actual = entry.withUnsafeBytes { CRC32C.checksum(UnsafeRawBufferPointer(rebasing: $0[8...])) }
        guard crc == actual else {
            throw MalformedBytes(offset: 4, detail: "CRC-32C is \(hex(actual)), the entry says \(hex(crc))")
        }
        let version: UInt16 = try reader.read()
        guard version == formatVersion else {
            throw MalformedBytes(offset: 8, detail: "expected entry format \(formatVersion), found \(version)")
        }
        let kindNumber: UInt8 = try reader.read()
        guard let kind = Kind(rawValue: kindNumber) else {
            throw MalformedBytes(offset: 10, detail: "\(kindNumber) is no kind of entry")
        }
        _ = try reader.read(UInt8.self)
        let commandCount: UInt32 = try reader.read()
        let epoch = Epoch(try reader.readCounter())
        let transactionID = TransactionID(try reader.readCounter())
        let wallClock: Int64 = try reader.read()
        let previous: UInt64 = try reader.read()
        let checksum: UInt64 = try reader.read()
        let commitPoint = TransactionID(try reader.read())
        guard checksum == chain(previous, contentCRC(entry), transactionID.rawValue) else {
            throw MalformedBytes(
                offset: 48, detail: "the chained checksum of \(transactionID) does not fit its content")
        }
        return LogEntryHeader(
            byteCount: length, kind: kind, commandCount: Int(commandCount), wallClockMilliseconds: wallClock,
            position: LogPosition(epoch: epoch, transactionID: transactionID, checksum: checksum),
            previousChecksum: previous, commitPoint: commitPoint)
    }

    /// The time in the header of an entry, without verifying it; nil when there is no entry.
    static func wallClockMilliseconds(ofEntry bytes: [UInt8]) -> Int64? {
        guard bytes.count >= byteCount else { return nil }
        return bytes.withUnsafeBytes {
            $0.loadUnaligned(as: UInt32.self) == 0
                ? nil : Int64(littleEndian: $0.loadUnaligned(fromByteOffset: 32, as: Int64.self))
        }
    }

    /// Whether the entry at the beginning of `bytes` would be valid with a single bit flipped.
    ///
    /// A CRC is linear: a flipped bit changes it by a pattern that depends only on the number of bits behind it. With
    /// one more bit behind it, the pattern is one step further in the CRC's shift register. So the patterns of all bits
    /// are tried one after the other.
    static func isOneBitOff(_ bytes: ArraySlice<UInt8>) -> Bool {
        guard bytes.count >= byteCount else { return false }
        let (length, crc) = bytes.withUnsafeBytes {
            (
                UInt32(littleEndian: $0.loadUnaligned(as: UInt32.self)),
                UInt32(littleEndian: $0.loadUnaligned(fromByteOffset: 4, as: UInt32.self))
            )
        }
        func actual(_ length: UInt32) -> UInt32? {
            guard length >= byteCount, length <= maximumByteCount, Int(length) <= bytes.count else { return nil }
            return bytes.prefix(Int(length)).withUnsafeBytes {
                CRC32C.checksum(UnsafeRawBufferPointer(rebasing: $0[8...]))
            }
        }
        for bit in 0..<32 where actual(length ^ 1 << UInt32(bit)) == crc { return true }
        guard let actual = actual(length) else { return false }
        let difference = actual ^ crc
        if difference.nonzeroBitCount == 1 { return true }
        var pattern: UInt32 = 0x82F6_3B78
        for _ in 0..<(Int(length) - 8) * 8 {
            if pattern == difference { return true }
            pattern = pattern >> 1 ^ (pattern & 1 == 1 ? 0x82F6_3B78 : 0)
        }
        return false
    }

    private static func hex(_ value: UInt32) -> String { String(value, radix: 16) }
}

extension LogRecord {
    /// Verifies an entry that came from another process, and wraps its bytes. Throws when they are damaged or too many.
    package init(verifying bytes: [UInt8]) throws(MalformedBytes) {
        let header = try LogEntryHeader.decode(bytes[...])
        guard header.byteCount == bytes.count else {
            throw MalformedBytes(offset: 0, detail: "\(bytes.count - header.byteCount) bytes after the entry")
        }
        self.init(position: header.position, previousChecksum: header.previousChecksum, bytes: bytes)
    }

    /// When the master ordered the entry, in ms since 1970. Verifies nothing, and is 0 for bytes that are too few.
    package var wallClockMilliseconds: Int64 {
        guard bytes.count >= LogEntryHeader.byteCount else { return 0 }
        return bytes.withUnsafeBytes { Int64(littleEndian: $0.loadUnaligned(fromByteOffset: 32, as: Int64.self)) }
    }

    /// Verifies the entry and decodes its commands.
    package func commands() throws(MalformedBytes) -> [Command] { Array(try validated().commands.decoded) }

    /// Verifies the entry, decodes its header, and validates its commands.
    func validated() throws(MalformedBytes) -> (header: LogEntryHeader, commands: CommandList) {
        let header = try LogEntryHeader.decode(bytes[...])
        let commands = try CommandList(in: bytes, from: LogEntryHeader.byteCount, count: header.commandCount)
        let end = commands.bytes.endIndex
        guard end == bytes.count else {
            throw MalformedBytes(offset: end, detail: "\(bytes.count - end) bytes after the last command")
        }
        return (header, commands)
    }
}

extension [UInt8] {
    fileprivate mutating func store<Number: FixedWidthInteger & BitwiseCopyable>(_ number: Number, at offset: Int) {
        precondition(offset + MemoryLayout<Number>.size <= count, "an entry is shorter than its header")
        withUnsafeMutableBytes { $0.storeBytes(of: number.littleEndian, toByteOffset: offset, as: Number.self) }
    }
}
