package import FileSystem
internal import GraphModel

/// The type of a property, or of the elements of an array. Raw values are those in the files.
package enum PropertyType: UInt64 {
    case boolean = 1
    case byte, short, character, int, long, float, double
    case string, array, shortString, shortArray, point, temporal

    /// The value of a number's bits, which may be fewer than the type has; nil for other types.
    func value(bits: UInt64) -> Value? {
        switch self {
        case .boolean: .boolean(bits & 1 == 1)
        case .byte: .integer(Int64(Int8(truncatingIfNeeded: bits)))
        case .short: .integer(Int64(Int16(truncatingIfNeeded: bits)))
        case .character: .string(String(decoding: [UInt16(truncatingIfNeeded: bits)], as: UTF16.self))
        case .int: .integer(Int64(Int32(truncatingIfNeeded: bits)))
        case .long: .integer(Int64(bitPattern: bits))
        case .float: .float(Double(Float(bitPattern: UInt32(truncatingIfNeeded: bits))))
        case .double: .float(Double(bitPattern: bits))
        case .string, .array, .shortString, .shortArray, .point, .temporal: nil
        }
    }

    /// An array of this type. One of bytes stays one, as it does over Bolt.
    func array(bits: [UInt64]) throws(MalformedBytes) -> Value {
        if self == .byte { return .bytes(BytesValue(bits.map { UInt8(truncatingIfNeeded: $0) })) }
        guard value(bits: 0) != nil else { throw MalformedBytes("an array cannot have elements of type \(rawValue)") }
        return .list(bits.compactMap(value(bits:)))
    }
}

/// The words of a property record from one property on.
struct PropertyWords {
    private let words: SIMD4<UInt64>
    private let start: Int
    private let availableCount: Int
    /// How many of them the property takes, as far as it has been read.
    private(set) var usedCount = 1

    init(_ record: PropertyRecord, from start: Int) {
        (words, self.start, availableCount) = (record.words, start, record.wordCount - start)
    }

    var first: UInt64 { words[start] }

    /// The next word of the property.
    mutating func next() throws(MalformedBytes) -> UInt64 {
        try use(bitCount: 64 * (usedCount + 1))
        return words[start + usedCount - 1]
    }

    private mutating func use(bitCount: Int) throws(MalformedBytes) {
        usedCount = (bitCount + 63) / 64
        guard usedCount <= availableCount else { throw MalformedBytes("a property reaches beyond the record") }
    }

    /// Bits of the words, which count as one number with the first word lowest.
    private func field(at position: Int, width: Int) -> UInt64 {
        let (index, shift) = (start + position / 64, position % 64)
        var bits = words[index] >> shift
        if shift + width > 64 { bits |= words[index + 1] << (64 - shift) }
        return bits[0, width - 1]
    }

    /// The type, and the bits of each element.
    mutating func shortArray() throws(MalformedBytes) -> (type: PropertyType, bits: [UInt64]) {
        let (count, width) = (Int(first[32, 37]), first[38, 43] == 0 ? 64 : Int(first[38, 43]))
        try use(bitCount: 44 + count * width)
        guard let type = PropertyType(rawValue: first[28, 31]) else { throw MalformedBytes("an array has no type") }
        return (type, (0..<count).map { field(at: 44 + $0 * width, width: width) })
    }

    mutating func shortString() throws(MalformedBytes) -> Value {
        let (encoding, count) = (Int(first[28, 32]), Int(first[33, 38]))
        guard encoding < Self.alphabets.count else {
            throw MalformedBytes("a string has the unknown encoding \(encoding)")
        }
        let alphabet = Self.alphabets[encoding]
        let width = alphabet.count.trailingZeroBitCount
        try use(bitCount: 39 + count * width)
        var isASCII = true
        // Room for one byte for each character, so that short texts need no allocation.
        let ascii = String(unsafeUninitializedCapacity: count) { buffer in
            for index in 0..<count {
                buffer[index] = alphabet[Int(field(at: 39 + index * width, width: width))]
                isASCII = isASCII && buffer[index] < 0x80
            }
            return isASCII ? count : 0
        }
        if isASCII { return .string(ascii) }
        let bytes = (0..<count).map { alphabet[Int(field(at: 39 + $0 * width, width: width))] }
        return .string(encoding == 0 ? try text(utf8: bytes) : String(decoding: bytes.map(UInt16.init), as: UTF16.self))
    }

    /// For each encoding the characters of Latin-1 that its codes stand for. Encoding 0 has bytes of UTF-8.
    private static let alphabets: [[UInt8]] = {
        let (upper, lower, digits) = ("ABCDEFGHIJKLMNOPQRSTUVWXYZ", "abcdefghijklmnopqrstuvwxyz", "0123456789")
        let alphanumeric = Array(" \(upper)01234_\(lower)56789".utf8)
        var european = Array(UInt8(0xC0)...0xFF) + alphanumeric
        (european[23], european[55]) = (UInt8(ascii: "."), UInt8(ascii: "-"))
        let all = Array(UInt8.min ... .max)
        func letters(_ text: String) -> [UInt8] { Array(text.utf8) }
        return [
            all, letters("\(digits) .-+,'"), letters("\(digits) -:/+,"), letters(" \(upper)_.-:/"),
            letters(" \(lower)_.-:/"), letters(",\(lower)_.-+@"),
            letters(" \(lower)?????\(digits)_.-:/+,'@|;*?&%#()$<>="),
            alphanumeric, letters(" \(upper)_.-:/;\(lower)+,'@|"), european, all, letters("\(digits)abcdef"),
            letters("\(digits)ABCDEF"),
        ]
    }()
}

extension BigEndianReader {
    /// An array of numbers in a dynamic store, up to the end: the type, and the bits of each element.
    package mutating func numbers() throws(MalformedBytes) -> (type: PropertyType, bits: [UInt64]) {
        let (number, lastBitCount, width) = try (byte(), Int(byte()), Int(byte()))
        guard let type = PropertyType(rawValue: UInt64(number)), width <= 64, lastBitCount <= 8 else {
            throw MalformedBytes("an array cannot have elements of type \(number) with \(width) bits")
        }
        var data = try rest()
        if width == 0 || data.isEmpty { return (type, []) }
        let count = width % 8 == 0 ? data.count * 8 / width : (8 * data.count - 8 + lastBitCount) / width
        var (held, heldCount): (UInt128, Int) = (0, 0)
        let bits = (0..<count).map { _ in
            while heldCount < width {
                held |= UInt128(data.popFirst() ?? 0) << heldCount
                heldCount += 8
            }
            defer { (held, heldCount) = (held >> width, heldCount - width) }
            return UInt64(truncatingIfNeeded: held)[0, width - 1]
        }
        return (type, bits)
    }
}
