// Swift's `==` on strings is canonical equivalence: a composed "ü" equals a decomposed one. Neo4j compares code units,
// and so does this database. Compare text of users with the functions of this file only.

/// Whether two strings are the same sequence of code units.
public func codeUnitsEqual(_ a: String, _ b: String) -> Bool {
    if a.utf8.count != b.utf8.count { return false }
    // The same bits are the same short text, or refer to the same long one.
    if withUnsafeBytes(of: a, { x in withUnsafeBytes(of: b) { bytesEqual(x, $0) } }) { return true }
    let fast = a.utf8.withContiguousStorageIfAvailable { x in
        b.utf8.withContiguousStorageIfAvailable { y in
            bytesEqual(UnsafeRawBufferPointer(x), UnsafeRawBufferPointer(y))
        }
    }
    if let result = fast ?? nil { return result }
    return a.utf8.elementsEqual(b.utf8)
}

/// Text as the key of a dictionary or set. Two keys are equal when their code units are.
public struct CodeUnitKey: Hashable, Sendable {
    public let text: String

    public init(_ text: String) { self.text = text }

    public static func == (a: CodeUnitKey, b: CodeUnitKey) -> Bool { codeUnitsEqual(a.text, b.text) }

    public func hash(into hasher: inout Hasher) {
        var text = text
        text.withUTF8 { hasher.combine(bytes: UnsafeRawBufferPointer($0)) }
    }
}

/// Whether two blocks hold the same bytes. Compares eight bytes at a time.
package func bytesEqual(_ a: UnsafeRawBufferPointer, _ b: UnsafeRawBufferPointer) -> Bool {
    if a.count != b.count { return false }
    var offset = 0
    while offset + 8 <= a.count {
        if a.loadUnaligned(fromByteOffset: offset, as: UInt64.self)
            != b.loadUnaligned(fromByteOffset: offset, as: UInt64.self)
        {
            return false
        }
        offset += 8
    }
    while offset < a.count {
        if a[offset] != b[offset] { return false }
        offset += 1
    }
    return true
}

/// Orders two strings by their UTF-16 code units, without converting them: -1, 0 or 1.
///
/// UTF-8 byte order equals UTF-16 order except that U+E000…U+FFFF (lead bytes EE, EF) sort after the surrogates of the
/// supplementary planes (lead bytes F0…F4).
public func codeUnitOrder(_ a: String, _ b: String) -> Int {
    func compare(_ x: some Collection<UInt8>, _ y: some Collection<UInt8>) -> Int {
        var i = x.makeIterator()
        var j = y.makeIterator()
        while true {
            switch (i.next(), j.next()) {
            case (nil, nil): return 0
            case (nil, _): return -1
            case (_, nil): return 1
            case (let p?, let q?):
                if p == q { continue }
                if p >= 0xEE && q >= 0xEE && (p >= 0xF0) != (q >= 0xF0) { return p >= 0xF0 ? -1 : 1 }
                return p < q ? -1 : 1
            }
        }
    }
    let fast = a.utf8.withContiguousStorageIfAvailable { x in
        b.utf8.withContiguousStorageIfAvailable { y in compare(x, y) }
    }
    if let result = fast ?? nil { return result }
    return compare(a.utf8, b.utf8)
}

/// Orders two strings by their code points: -1, 0 or 1. The order of UTF-8 bytes is the same.
public func codePointOrder(_ a: String, _ b: String) -> Int {
    let fast = a.utf8.withContiguousStorageIfAvailable { x in
        b.utf8.withContiguousStorageIfAvailable { y in
            byteOrder(UnsafeRawBufferPointer(x), UnsafeRawBufferPointer(y))
        }
    }
    if let result = fast ?? nil { return result }
    if a.utf8.elementsEqual(b.utf8) { return 0 }
    return a.utf8.lexicographicallyPrecedes(b.utf8) ? -1 : 1
}

/// Orders two blocks by their bytes as unsigned numbers: -1, 0 or 1. Compares eight bytes at a time. A block that is
/// the beginning of the other comes first.
private func byteOrder(_ a: UnsafeRawBufferPointer, _ b: UnsafeRawBufferPointer) -> Int {
    let common = min(a.count, b.count)
    var offset = 0
    while offset + 8 <= common {
        let x = UInt64(bigEndian: a.loadUnaligned(fromByteOffset: offset, as: UInt64.self))
        let y = UInt64(bigEndian: b.loadUnaligned(fromByteOffset: offset, as: UInt64.self))
        if x != y { return x < y ? -1 : 1 }
        offset += 8
    }
    while offset < common {
        if a[offset] != b[offset] { return a[offset] < b[offset] ? -1 : 1 }
        offset += 1
    }
    return a.count < b.count ? -1 : (a.count == b.count ? 0 : 1)
}
