/// A field of one to eight bytes that may be a number. Its digits are read all at once, because a loop would take a
/// wrong branch whenever the length changes.
///
/// - Source: the three multiplications are from Wojciech Muła, "Parsing decimal numbers - part 1: SWAR" (2014).
struct ShortNumber {
    /// The value of a digit in each byte, the last digit in the highest. Zeros fill the lower bytes.
    private let digits: UInt64
    private let byteCount: Int

    /// nil for a field of another length, and for one in the last bytes of its block.
    @inline(__always)
    init?(_ field: UnsafeBufferPointer<UInt8>, in block: UnsafeBufferPointer<UInt8>) {
        guard (1...8).contains(field.count), let start = field.baseAddress, let first = block.baseAddress,
            start - first <= block.count &- 8
        else { return nil }
        let word = UInt64(littleEndian: UnsafeRawPointer(start).loadUnaligned(as: UInt64.self))
        digits = (word ^ 0x3030_3030_3030_3030) &<< (64 &- 8 &* field.count)
        byteCount = field.count
    }

    /// The highest bit of each byte that is no digit. Such a byte may also mark the next one.
    @inline(__always)
    private var others: UInt64 { (digits &+ 0x7676_7676_7676_7676 | digits) & 0x8080_8080_8080_8080 }

    /// nil unless the field has only digits.
    @inline(__always)
    var integer: Int64? { others == 0 ? Self.value(of: digits) : nil }

    /// nil unless the field has only digits, with at most one point.
    @inline(__always)
    var decimal: Double? {
        if others == 0 { return Double(Self.value(of: digits)) }
        let point = others.trailingZeroBitCount & ~7
        guard others & (others &- 1) == 0, digits &>> point & 0xFF == 0x2E ^ 0x30, byteCount > 1 else { return nil }
        let fraction = (UInt64.max &<< point) << 8
        let whole = (digits & (1 &<< point &- 1)) << 8
        // The digit 1 in the place of the point is the power of ten to divide by.
        return Double(Self.value(of: digits & fraction | whole)) / Double(Self.value(of: 1 &<< point))
    }

    @inline(__always)
    private static func value(of digits: UInt64) -> Int64 {
        let pairs = (digits &* 10 &+ digits >> 8) & 0x00FF_00FF_00FF_00FF
        let fours = (pairs &* 100 &+ pairs >> 16) & 0x0000_FFFF_0000_FFFF
        return Int64(UInt32(truncatingIfNeeded: fours &* 10000 &+ fours >> 32))
    }
}
