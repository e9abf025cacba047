internal import GraphModel
internal import ProcedureAPI

/// An encoding of text, by its name in Java.
enum Charset: String, CaseIterable {
    case utf8 = "UTF-8"
    case utf16 = "UTF-16"
    case utf16BigEndian = "UTF-16BE"
    case utf16LittleEndian = "UTF-16LE"
    case utf32 = "UTF-32"
    case latin1 = "ISO-8859-1"
    case ascii = "US-ASCII"

    private static let byteOrderMark: UInt16 = 0xFEFF

    /// A character that the encoding lacks becomes a question mark.
    func forEachByte(of text: String, _ context: any ProcedureContext, _ body: (UInt8) throws(GraphError) -> Void)
        throws(GraphError)
    {
        func give(_ unit: UInt32, byteCount: Int) throws(GraphError) {
            for place in (0..<byteCount).reversed() { try body(UInt8(truncatingIfNeeded: unit >> (8 * place))) }
        }
        let questionMark = UInt32(UInt8(ascii: "?"))
        if self == .utf16, !text.isEmpty { try give(UInt32(Self.byteOrderMark), byteCount: 2) }
        for scalar in text.unicodeScalars {
            try context.step(1)
            switch self {
            case .utf8: for byte in scalar.utf8 { try body(byte) }
            case .utf16, .utf16BigEndian: for unit in scalar.utf16 { try give(UInt32(unit), byteCount: 2) }
            case .utf16LittleEndian: for unit in scalar.utf16 { try give(UInt32(unit.byteSwapped), byteCount: 2) }
            case .utf32: try give(scalar.value, byteCount: 4)
            case .latin1: try give(scalar.value <= 0xFF ? scalar.value : questionMark, byteCount: 1)
            case .ascii: try give(scalar.isASCII ? scalar.value : questionMark, byteCount: 1)
            }
        }
    }

    /// What is not in the encoding becomes U+FFFD. A last character that is cut off is left out.
    func text(of bytes: [UInt8]) -> String {
        switch self {
        case .utf8: return String(decoding: bytes, as: UTF8.self)
        case .ascii: return String(decoding: bytes, as: Unicode.ASCII.self)
        case .latin1: return String(decoding: bytes.lazy.map(UInt32.init), as: UTF32.self)
        case .utf32: return String(decoding: Self.bigEndianUnits(of: bytes) as [UInt32], as: UTF32.self)
        case .utf16, .utf16BigEndian, .utf16LittleEndian:
            var units: [UInt16] = Self.bigEndianUnits(of: bytes)
            let isMarkedLittleEndian = self == .utf16 && units.first == Self.byteOrderMark.byteSwapped
            if self == .utf16LittleEndian || isMarkedLittleEndian { units = units.map(\.byteSwapped) }
            let hasMark = self == .utf16 && units.first == Self.byteOrderMark
            return String(decoding: units.dropFirst(hasMark ? 1 : 0), as: UTF16.self)
        }
    }

    private static func bigEndianUnits<Unit: FixedWidthInteger>(of bytes: [UInt8]) -> [Unit] {
        let size = MemoryLayout<Unit>.size
        return stride(from: size, through: bytes.count, by: size).map { end in
            bytes[end - size..<end].reduce(0) { $0 << 8 | Unit($1) }
        }
    }
}
