/// A universally unique identifier of version 4.
/// - Source: RFC 9562, version 4.
package func randomUUID() -> String {
    var generator = SystemRandomNumberGenerator()
    let high = generator.next() & 0xFFFF_FFFF_FFFF_0FFF | 0x4000
    let low = generator.next() & 0x3FFF_FFFF_FFFF_FFFF | 0x8000_0000_0000_0000
    return uuidText(high: high, low: low)
}

/// 32 hexadecimal digits in five groups.
func uuidText(high: UInt64, low: UInt64) -> String {
    func hex(_ number: UInt64) -> String {
        let digits = String(number, radix: 16)
        return String(repeating: "0", count: 16 - digits.utf8.count) + digits
    }
    let digits = Array((hex(high) + hex(low)).utf8)
    var text: [UInt8] = []
    for (index, digit) in digits.enumerated() {
        if [8, 12, 16, 20].contains(index) { text.append(UInt8(ascii: "-")) }
        text.append(digit)
    }
    return String(decoding: text, as: UTF8.self)
}
