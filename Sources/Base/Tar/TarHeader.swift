internal import GraphModel

/// The block before each entry of a tar archive (POSIX ustar).
package struct TarHeader: Equatable, Sendable {
    /// Headers have this length, and contents are filled up with zeros to a multiple of it.
    package static let byteCount = 512
    /// What follows the last entry.
    package static let end = [UInt8](repeating: 0, count: 2 * byteCount)

    /// Comes from outside: never make a path of it unchecked.
    package let name: String
    package let contentByteCount: UInt64
    /// False for directories, links and extended headers.
    package let isFile: Bool

    private static let size = 124..<136
    private static let checksum = 148..<156

    /// - Parameter name: at most 100 bytes, and before them a directory of at most 155.
    package init(file name: String, byteCount: UInt64) {
        (self.name, contentByteCount, isFile) = (name, byteCount, true)
    }

    /// The zeros behind the content.
    package var paddingByteCount: Int { Int((0 &- contentByteCount) % UInt64(Self.byteCount)) }

    /// - Parameter seconds: the time of the file, since 1970.
    package func encode(modifiedAt seconds: UInt64) -> [UInt8] {
        var block = [UInt8](repeating: 0, count: Self.byteCount)
        func put(_ bytes: some Sequence<UInt8>, at offset: Int) {
            for (index, byte) in bytes.enumerated() { block[offset + index] = byte }
        }
        func octal(_ number: UInt64, _ width: Int) -> [UInt8] {
            let digits = Array(String(number, radix: 8).utf8)
            guard digits.count <= width else {
                return [0x80, 0, 0, 0] + withUnsafeBytes(of: number.bigEndian, Array.init)
            }
            return Array(repeating: UInt8(ascii: "0"), count: width - digits.count) + digits
        }
        if name.utf8.count > 100, let slash = name.utf8.lastIndex(of: UInt8(ascii: "/")) {
            put(name.utf8[..<slash].prefix(155), at: 345)
            put(name.utf8[slash...].dropFirst().prefix(100), at: 0)
        } else {
            put(name.utf8.prefix(100), at: 0)
        }
        for (offset, number) in [(100, 0o640), (108, 0), (116, 0)] { put(octal(UInt64(number), 7), at: offset) }
        put(octal(contentByteCount, 11), at: Self.size.lowerBound)
        put(octal(seconds, 11), at: 136)
        put("0".utf8, at: 156)
        put("ustar\000".utf8, at: 257)
        put(octal(Self.sum(block), 6) + [0, 32], at: Self.checksum.lowerBound)
        return block
    }

    /// nil for the zeros that end an archive. Throws `.corrupt`.
    init?(decoding block: [UInt8], of archive: String) throws(GraphError) {
        if block.allSatisfy({ $0 == 0 }) { return nil }
        func text(_ range: Range<Int>) -> String { String(decoding: block[range].prefix { $0 != 0 }, as: UTF8.self) }
        func number(_ range: Range<Int>) -> UInt64? {
            // Sizes of 8 GiB and more are binary.
            if block[range.lowerBound] == 0x80 { return block[range].suffix(7).reduce(0) { $0 << 8 | UInt64($1) } }
            return UInt64(text(range).filter { $0 != " " }, radix: 8)
        }
        guard number(Self.checksum) == Self.sum(block), let size = number(Self.size) else {
            throw GraphError(.corrupt, "\(archive): the header of a file in it is damaged, or it is no tar archive")
        }
        let prefix = text(257..<263) == "ustar" ? text(345..<500) : ""
        name = (prefix.isEmpty ? "" : prefix + "/") + text(0..<100)
        contentByteCount = size
        isFile = block[156] == 0 || block[156] == UInt8(ascii: "0")
    }

    private static func sum(_ block: [UInt8]) -> UInt64 {
        block.indices.reduce(0) { $0 + UInt64(checksum.contains($1) ? 32 : block[$1]) }
    }
}
