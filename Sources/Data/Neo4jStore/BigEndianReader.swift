package import FileSystem
internal import GraphModel

/// Reads what Java wrote. It throws where the bytes do not fit, and reserves nothing for a length that lies.
package struct BigEndianReader {
    private var bytes: ByteReader
    /// Whether something needed more bytes than were left.
    private(set) var hasRunOut = false

    init(_ bytes: ArraySlice<UInt8>) { self.bytes = ByteReader(bytes) }
    package init(_ bytes: [UInt8]) { self.init(bytes[...]) }

    var isAtEnd: Bool { bytes.isAtEnd }
    var offset: Int { bytes.offset }

    func malformed(_ detail: String) -> MalformedBytes { MalformedBytes(offset: offset, detail: detail) }

    mutating func read<T: FixedWidthInteger>(_ type: T.Type = T.self) throws(MalformedBytes) -> T {
        _ = try fitting(T.bitWidth / 8)
        return try bytes.read(type).byteSwapped
    }

    mutating func byte() throws(MalformedBytes) -> UInt8 { try read() }
    mutating func raw(_ count: Int) throws(MalformedBytes) -> ArraySlice<UInt8> { try bytes.readRaw(fitting(count)) }
    mutating func skip(_ count: Int) throws(MalformedBytes) { _ = try raw(count) }
    mutating func rest() throws(MalformedBytes) -> ArraySlice<UInt8> { try raw(bytes.remainingByteCount) }

    /// A number of elements that follow, each of at least one byte.
    package mutating func count() throws(MalformedBytes) -> Int { try fitting(Int(read(Int32.self))) }

    /// The same in Lucene's form.
    mutating func variableCount() throws(MalformedBytes) -> Int { try fitting(Int(variable())) }

    private mutating func fitting(_ count: Int) throws(MalformedBytes) -> Int {
        guard (0...bytes.remainingByteCount).contains(count) else {
            hasRunOut = count > 0
            throw malformed("\(count) bytes or elements are needed, and \(bytes.remainingByteCount) bytes are left")
        }
        return count
    }

    /// Lucene's number in bytes of seven bits.
    package mutating func variable() throws(MalformedBytes) -> Int32 {
        var number: UInt32 = 0
        for shift in stride(from: 0, to: 35, by: 7) {
            let byte = try byte()
            number |= UInt32(byte & 0x7F) << shift
            if byte < 0x80 { return Int32(bitPattern: number) }
        }
        throw malformed("a number has more than five bytes")
    }

    mutating func utf8(_ count: Int) throws(MalformedBytes) -> String { try text(utf8: raw(count)) }

    mutating func utf16(_ count: Int) throws(MalformedBytes) -> String {
        var units: [UInt16] = []
        for _ in 0..<(try fitting(count)) { units.append(try read()) }
        return String(decoding: units, as: UTF16.self)
    }
}

func text(utf8 bytes: some Sequence<UInt8>) throws(MalformedBytes) -> String {
    guard let text = String(validating: bytes, as: UTF8.self) else {
        throw MalformedBytes("a string is not valid UTF-8")
    }
    return text
}

extension MalformedBytes {
    /// For damage within a record, which the caller names.
    init(_ detail: String) { self.init(offset: 0, detail: detail) }
}

extension UInt64 {
    /// The bits from `low` to `high`, both included; bit 0 is the lowest.
    @inline(__always)
    subscript(low: Int, high: Int) -> UInt64 { self &>> UInt64(low) & (.max &>> UInt64(63 - high + low)) }
}

/// Does one thing with the files of a store.
func reading<R>(_ work: @autoclosure () throws(FileError) -> R) throws(GraphError) -> R {
    do throws(FileError) { return try work() } catch { throw GraphError(.storageIO, error.description) }
}

/// Decodes a part of a file, and names the file where it is damaged.
func decoding<R>(_ path: String, _ work: () throws(MalformedBytes) -> R) throws(GraphError) -> R {
    do throws(MalformedBytes) { return try work() } catch { throw GraphError(.corrupt, "\(path): \(error)") }
}

extension File {
    /// Fewer bytes only where the file ends.
    func bytes(at offset: UInt64, count: Int) throws(GraphError) -> [UInt8] {
        var bytes = [UInt8](repeating: 0, count: count)
        bytes.removeLast(count - (try reading(read(at: offset, into: &bytes))))
        return bytes
    }
}
