/// The part that a character plays for the ``ClassicTokenizer``, which knows Unicode 3.0.
enum ClassicClass {
    case letter, digit
    /// Of the Thai block, and neither letter nor digit.
    case thaiSign
    case chineseOrJapanese
    case other

    private static let unicodeVersion: Unicode.Version = (major: 3, minor: 0)

    init(_ scalar: Unicode.Scalar) {
        if scalar.isASCII {
            self = scalar.isASCIILetter ? .letter : scalar.isASCIIDigit ? .digit : .other
            return
        }
        switch scalar.value {
        case 0x3040...0x312F, 0x31F0...0x31FF, 0x3300...0x337F, 0x3400...0x4DBF, 0x4E00...0x9FFF, 0xF900...0xFAFF,
            0xFF65...0xFF9F:
            self = .chineseOrJapanese
        case 0xE00, 0xE31, 0xE34...0xE3F, 0xE47...0xE4F: self = .thaiSign
        // The general category of these has changed since.
        case 0x1885, 0x1886: self = .letter
        case 0x1369...0x1371: self = .digit
        case 0x2B9, 0x2BA, 0x2C6...0x2CF, 0x2EC, 0x374, 0xB83, 0x17D7, 0x17DC, 0x2132, 0x2183: self = .other
        case _ where !scalar.isAssigned(inUnicode: Self.unicodeVersion): self = .other
        default:
            self = scalar.isLetter ? .letter : scalar.properties.generalCategory == .decimalNumber ? .digit : .other
        }
    }
}
