/// Addresses of machines: one, or all that begin with the same bits, such as `10.0.0.0/8` or `fd00::/16`.
package struct AddressRange: Sendable, Equatable {
    /// 16 bytes. Addresses of version 4 stand behind the prefix that version 6 has for them.
    private let bytes: [UInt8]
    private let bitCount: Int

    private static let version4Prefix = [UInt8](repeating: 0, count: 10) + [255, 255]

    /// Returns nil for a text that is no address, and for a length that the address does not have.
    package init?(_ text: String) {
        let parts = text.split(separator: "/", omittingEmptySubsequences: false)
        guard parts.count <= 2, let bytes = Self.bytes(of: parts[0]) else { return nil }
        self.bytes = bytes
        guard parts.count == 2 else {
            bitCount = 128
            return
        }
        let isVersion4 = !parts[0].contains(":")
        guard let count = Int(parts[1]), (0...(isVersion4 ? 32 : 128)).contains(count) else { return nil }
        bitCount = isVersion4 ? 96 + count : count
    }

    /// Whether an address is one of these. False for a text that is no address.
    package func contains(_ address: String) -> Bool {
        guard let other = Self.bytes(of: address[...]) else { return false }
        let wholeByteCount = bitCount / 8
        guard bytes[..<wholeByteCount] == other[..<wholeByteCount] else { return false }
        let restCount = bitCount % 8
        return restCount == 0 || (bytes[wholeByteCount] ^ other[wholeByteCount]) >> UInt8(8 - restCount) == 0
    }

    private static func bytes(of text: Substring) -> [UInt8]? {
        guard text.contains(":") else { return version4(text).map { version4Prefix + $0 } }
        // The name of an interface may follow, as in fe80::1%eth0.
        return version6(text.prefix { $0 != "%" })
    }

    private static func version4(_ text: Substring) -> [UInt8]? {
        let parts = text.split(separator: ".", omittingEmptySubsequences: false)
        let bytes = parts.compactMap { $0.count <= 3 ? UInt8($0) : nil }
        return parts.count == 4 && bytes.count == 4 ? bytes : nil
    }

    private static func version6(_ text: Substring) -> [UInt8]? {
        // Two colons stand for as many zeros as are missing.
        guard let gap = text.firstRange(of: "::") else {
            return groups(text).flatMap { $0.count == 16 ? $0 : nil }
        }
        guard let before = groups(text[..<gap.lowerBound]), let after = groups(text[gap.upperBound...]),
            before.count + after.count <= 14
        else { return nil }
        return before + [UInt8](repeating: 0, count: 16 - before.count - after.count) + after
    }

    private static func groups(_ text: Substring) -> [UInt8]? {
        if text.isEmpty { return [] }
        var bytes: [UInt8] = []
        let parts = text.split(separator: ":", omittingEmptySubsequences: false)
        for (index, part) in parts.enumerated() {
            if part.contains("."), index == parts.count - 1, let last = version4(part) {
                bytes += last
            } else if part.count <= 4, let number = UInt16(part, radix: 16) {
                bytes += [UInt8(number >> 8), UInt8(number & 255)]
            } else {
                return nil
            }
        }
        return bytes
    }
}
