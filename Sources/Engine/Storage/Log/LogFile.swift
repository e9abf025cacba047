internal import FileSystem
internal import GraphModel

/// One file of the transaction log: a header of ``headerByteCount`` bytes, then the entries.
///
/// The header, little-endian: magic `MLOG`, `UInt16` format version, `UInt16` 0, `UInt64` store id, the position before
/// the first entry (`UInt64` epoch, transaction id, checksum), `UInt32` CRC-32C of all that, zeros.
struct LogFile {
    static let magic: [UInt8] = Array("MLOG".utf8)
    static let formatVersion: UInt16 = 1
    static let headerByteCount = 64

    let path: String
    let file: any File
    let storeID: StoreID
    /// The position before the first entry.
    let before: LogPosition
    /// The offset of each entry in the file. nil for an old file until one of its entries is needed.
    var offsets: [UInt64]?
    /// The offset for the next entry.
    var endOffset: UInt64
    var allocatedByteCount: UInt64

    /// The positions of the entries that would take long to read and verify again.
    var largeEntries: [TransactionID: LogPosition] = [:]

    var firstTransactionID: TransactionID { before.transactionID.next }

    mutating func note(_ position: LogPosition, byteCount: Int) {
        if byteCount > 256 << 10 { largeEntries[position.transactionID] = position }
    }

    static func name(firstTransaction: TransactionID) -> String {
        let digits = String(firstTransaction.rawValue)
        return "log." + String(repeating: "0", count: 20 - digits.count) + digits + ".mlog"
    }

    static func isLogName(_ name: String) -> Bool { name.hasPrefix("log.") && name.hasSuffix(".mlog") }

    /// Creates a log file. When it returns, the header and the file's name are on the disk.
    static func create(
        in directory: String, _ fileSystem: any FileSystem, storeID: StoreID, before: LogPosition
    ) throws(FileError) -> LogFile {
        let path = directory + "/" + name(firstTransaction: before.transactionID.next)
        let file = try fileSystem.open(path, .createEmpty)
        var writer = ByteWriter()
        writer.write(raw: magic)
        writer.write(formatVersion)
        writer.write(UInt16(0))
        writer.write(storeID.rawValue)
        writer.write(before.epoch.rawValue)
        writer.write(before.transactionID.rawValue)
        writer.write(before.checksum)
        writer.write(CRC32C.checksum(writer.bytes))
        writer.write(raw: [UInt8](repeating: 0, count: headerByteCount - writer.byteCount))
        try file.write(writer.bytes, at: 0)
        try file.sync()
        try fileSystem.syncDirectory(directory)
        return LogFile(
            path: path, file: file, storeID: storeID, before: before, offsets: [], endOffset: UInt64(headerByteCount),
            allocatedByteCount: UInt64(headerByteCount))
    }

    /// The result of opening an existing file.
    enum Opened {
        case file(LogFile)
        /// The file has no valid header and no entry: a crash came before the header was on the disk.
        case neverWritten
    }

    static func open(
        _ path: String, _ fileSystem: any FileSystem, mode: OpenMode = .readWrite
    ) throws(GraphError) -> Opened {
        do {
            let file = try fileSystem.open(path, mode)
            let size = try file.byteCount()
            var bytes = [UInt8](repeating: 0, count: headerByteCount)
            let count = try file.read(at: 0, into: &bytes)
            if count < headerByteCount || bytes.allSatisfy({ $0 == 0 }) {
                guard size <= UInt64(headerByteCount) else {
                    throw GraphError(.corrupt, "\(path): the header is empty, but entries follow it")
                }
                return .neverWritten
            }
            var reader = ByteReader(bytes)
            guard Array(try reader.readRaw(4)) == magic else {
                throw GraphError(.foreignStore, "\(path): not a Martlet transaction log")
            }
            let version: UInt16 = try reader.read()
            _ = try reader.read(UInt16.self)
            let storeID = StoreID(try reader.read())
            var position = ByteReader(try reader.readRaw(24))
            let crc: UInt32 = try reader.read()
            guard crc == CRC32C.checksum(Array(bytes[..<(4 + 4 + 8 + 24)])) else {
                if size <= UInt64(headerByteCount) { return .neverWritten }
                throw GraphError(.corrupt, "\(path): checksum of the header at offset 40 does not match")
            }
            guard version == formatVersion else {
                throw GraphError(.formatVersion, "\(path): expected log format \(formatVersion), found \(version)")
            }
            let before = LogPosition(
                epoch: Epoch(try position.readCounter()), transactionID: TransactionID(try position.readCounter()),
                checksum: try position.read())
            return .file(
                LogFile(
                    path: path, file: file, storeID: storeID, before: before, offsets: nil,
                    endOffset: UInt64(headerByteCount), allocatedByteCount: size))
        } catch let error as GraphError {
            throw error
        } catch let error as FileError {
            throw GraphError(error)
        } catch {
            throw GraphError(.corrupt, "\(path): \(error)")
        }
    }

    /// A damaged place, where a scan of the file had to stop.
    struct Damage {
        let offset: UInt64
        let expected: TransactionID
        let detail: String
        /// The highest commit point in valid entries behind the damage; nil when there are none.
        let laterCommitPoint: TransactionID?
        /// Whether a single flipped bit explains the damage. A crash during a write never leaves that.
        let isFlippedBit: Bool
    }

    /// Reads and verifies all entries, and calls `visit` with each. Also sets ``offsets`` and ``endOffset``. Returns
    /// the last valid position, and the damage that ended the scan, if any.
    mutating func scan(
        repairs: Bool = false, visit: (LogEntryHeader, ArraySlice<UInt8>) throws(GraphError) -> Void
    ) throws(GraphError) -> (last: LogPosition, damage: Damage?) {
        var bytes: [UInt8]
        do throws(FileError) {
            var content = [UInt8](repeating: 0, count: Int(try file.byteCount()))
            let count = try file.read(at: 0, into: &content)
            content.removeLast(content.count - count)
            bytes = content
        } catch {
            throw GraphError(error)
        }
        var found: [UInt64] = []
        var last = before
        var offset = Self.headerByteCount
        var damage: Damage?
        while offset < bytes.count {
            let rest = bytes[offset...]
            if rest.prefix(4).allSatisfy({ $0 == 0 }) && rest.prefix(LogEntryHeader.byteCount).allSatisfy({ $0 == 0 }) {
                if let later = Self.laterCommitPoint(in: bytes, from: offset, after: last) {
                    damage = Damage(
                        offset: UInt64(offset), expected: last.transactionID.next, detail: "zeros in place of an entry",
                        laterCommitPoint: later, isFlippedBit: false)
                }
                break
            }
            do {
                let header = try LogEntryHeader.decode(rest)
                guard header.previousChecksum == last.checksum,
                    header.position.transactionID == last.transactionID.next,
                    header.position.epoch >= last.epoch
                else {
                    throw MalformedBytes(
                        offset: 0, detail: "\(header.position) does not follow \(last)")
                }
                try visit(header, rest.prefix(header.byteCount))
                found.append(UInt64(offset))
                note(header.position, byteCount: header.byteCount)
                last = header.position
                offset += header.byteCount
            } catch let error as GraphError {
                throw error
            } catch {
                if repairs, try restoreLastBit(ofEntryAt: offset, in: &bytes) { continue }
                damage = Damage(
                    offset: UInt64(offset), expected: last.transactionID.next, detail: "\(error)",
                    laterCommitPoint: Self.laterCommitPoint(in: bytes, from: offset + 1, after: last),
                    isFlippedBit: LogEntryHeader.isOneBitOff(rest))
                break
            }
        }
        offsets = found
        endOffset = UInt64(offset)
        return (last, damage)
    }

    /// A write that is torn a few bytes before its end may lose a single set bit. That looks like a flipped bit in an
    /// acknowledged entry. Restoring the bit is right in both cases. Returns whether there was such a bit.
    private func restoreLastBit(ofEntryAt offset: Int, in bytes: inout [UInt8]) throws(GraphError) -> Bool {
        guard LogEntryHeader.isOneBitOff(bytes[offset...]) else { return false }
        let length = bytes.withUnsafeBytes {
            UInt32(littleEndian: $0.loadUnaligned(fromByteOffset: offset, as: UInt32.self))
        }
        let zeros = bytes[offset...].prefix(Int(length)).indices.suffix(32).reversed().prefix { bytes[$0] == 0 }
        for place in zeros {
            for bit in 0..<8 {
                bytes[place] = 1 << bit
                if (try? LogEntryHeader.decode(bytes[offset...])) == nil { continue }
                try translatingErrors(of: file.write([bytes[place]], at: UInt64(place)))
                try translatingErrors(of: file.sync())
                return true
            }
            bytes[place] = 0
        }
        return false
    }

    /// Searches for valid entries behind a damaged place. Their commit point shows whether the damaged entry was
    /// committed.
    private static func laterCommitPoint(in bytes: [UInt8], from start: Int, after last: LogPosition) -> TransactionID?
    {
        var highest: TransactionID?
        bytes.withUnsafeBytes { raw in
            var offset = start
            while offset + LogEntryHeader.byteCount <= raw.count {
                // A preallocated file is mostly zeros, but the transaction id of an entry is never 0. So zeros can be
                // skipped quickly.
                let id = UInt64(littleEndian: raw.loadUnaligned(fromByteOffset: offset + 24, as: UInt64.self))
                if id == 0 {
                    offset += 1
                    while offset + LogEntryHeader.byteCount <= raw.count,
                        raw.loadUnaligned(fromByteOffset: offset + 24, as: UInt64.self) == 0
                    {
                        // Skips eight bytes at a time as long as the next eight are zeros too.
                        offset +=
                            offset + 8 + LogEntryHeader.byteCount <= raw.count
                                && raw.loadUnaligned(fromByteOffset: offset + 32, as: UInt64.self) == 0 ? 8 : 1
                    }
                    continue
                }
                if id > last.transactionID.rawValue, id < last.transactionID.rawValue + 100_000_000,
                    let header = try? LogEntryHeader.decode(bytes[offset...])
                {
                    highest = max(highest ?? .zero, header.commitPoint)
                    offset += header.byteCount
                } else {
                    offset += 1
                }
            }
        }
        return highest
    }
}
