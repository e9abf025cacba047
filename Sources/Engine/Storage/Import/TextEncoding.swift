/// The encoding of a text file.
public enum TextEncoding: Equatable, Sendable, CustomStringConvertible {
    case utf8
    case utf16(isBigEndian: Bool)
    /// An encoding with one byte for each character, as an index in `CodePage.all`.
    case codePage(Int)
    /// Any other encoding that the C library knows, under its name there.
    case system(String)

    /// Finds an encoding by name, for example `utf-8`, `utf-16`, `latin-1`, `windows-1250` or `cp1252`. nil when this
    /// program does not have it.
    public init?(_ name: String) {
        let name = name.lowercased().replacing("_", with: "-")
        switch name {
        case "utf-8", "utf8", "utf-8-sig", "us-ascii", "ascii": self = .utf8
        case "utf-16", "utf16", "utf-16le", "utf-16-le", "utf16le", "unicode", "ucs-2":
            self = .utf16(isBigEndian: false)
        case "utf-16be", "utf-16-be", "utf16be": self = .utf16(isBigEndian: true)
        default:
            guard let index = CodePage.all.firstIndex(where: { $0.name == name || $0.otherNames.contains(name) }),
                SystemDecoder(CodePage.all[index].name) != nil
            else {
                return nil
            }
            self = .codePage(index)
        }
    }

    /// Finds an encoding by any name that this program or the machine's C library knows, for example `gbk` or
    /// `shift_jis`. Only for names that the user gives, never for names from within a document.
    public init?(anyOf name: String) {
        if let known = TextEncoding(name) {
            self = known
            return
        }
        let isPlain = name.utf8.allSatisfy {
            (0x30...0x39).contains($0) || (0x41...0x5A).contains($0 & 0xDF) || $0 == 0x2D || $0 == 0x5F
        }
        guard isPlain, !name.isEmpty, SystemDecoder(name) != nil else { return nil }
        self = .system(name)
    }

    public var description: String {
        switch self {
        case .utf8: "utf-8"
        case .utf16(let isBigEndian): isBigEndian ? "utf-16be" : "utf-16"
        case .codePage(let index): CodePage.all[index].name
        case .system(let name): name
        }
    }

    /// The names of the common encodings, for messages.
    public static var names: [String] { ["utf-8", "utf-16", "latin-1"] + CodePage.all.map(\.name) }

    /// Works out the encoding from the beginning of a file: by its byte order mark or, for UTF-16, by the zeros in it.
    /// Returns it with the length of the mark; nil when the file shows nothing.
    package static func marked(_ bytes: ArraySlice<UInt8>) -> (encoding: TextEncoding, markByteCount: Int)? {
        if bytes.starts(with: [0xEF, 0xBB, 0xBF]) { return (.utf8, 3) }
        // The mark of UTF-32 begins with that of UTF-16, so it is tested first.
        if bytes.starts(with: [0xFF, 0xFE, 0, 0]) { return (.system("utf-32le"), 4) }
        if bytes.starts(with: [0, 0, 0xFE, 0xFF]) { return (.system("utf-32be"), 4) }
        if bytes.starts(with: [0xFF, 0xFE]) { return (.utf16(isBigEndian: false), 2) }
        if bytes.starts(with: [0xFE, 0xFF]) { return (.utf16(isBigEndian: true), 2) }
        // UTF-16 without a mark: in text with Latin letters every other byte is 0.
        let count = min(bytes.count, 400) & ~1
        if count < 4 { return nil }
        var zeros = (even: 0, odd: 0)
        for index in 0..<count where bytes[bytes.startIndex + index] == 0 {
            if index & 1 == 0 { zeros.even += 1 } else { zeros.odd += 1 }
        }
        if zeros.odd * 4 > count, zeros.even == 0 { return (.utf16(isBigEndian: false), 0) }
        if zeros.even * 4 > count, zeros.odd == 0 { return (.utf16(isBigEndian: true), 0) }
        return nil
    }

    /// Converts a whole text to UTF-8.
    package func decode(_ bytes: ArraySlice<UInt8>) -> [UInt8] {
        if case .utf8 = self { return Array(bytes) }
        var decoder = TextDecoder(self)
        var text: [UInt8] = []
        text.reserveCapacity(bytes.count)
        bytes.withUnsafeBufferPointer { decoder.decode($0, isAtEnd: true, into: &text) }
        return text
    }

    /// The lines of a short text file, such as a configuration. The file may end its lines with `\n`, `\r\n` or `\r`,
    /// and may be UTF-8, with or without a mark, or UTF-16. Empty lines are included, so that lines can be numbered.
    ///
    /// Swift's `split` would not do: it takes `\r\n` for a single character, which is not equal to `\n`.
    package static func lines(of file: [UInt8]) -> [String] {
        let text: [UInt8]
        if let (encoding, markByteCount) = marked(file[...]) {
            text = encoding.decode(file[markByteCount...])
        } else {
            text = file
        }
        var lines: [String] = []
        var start = 0
        for (index, byte) in text.enumerated() where byte == 0x0A || byte == 0x0D {
            let isSecond = byte == 0x0A && index > 0 && text[index - 1] == 0x0D
            if !isSecond { lines.append(String(decoding: text[start..<index], as: UTF8.self)) }
            start = index + 1
        }
        return lines + [String(decoding: text[start...], as: UTF8.self)]
    }
}

/// Converts text from another encoding to UTF-8, piece by piece. Bytes that are no character become U+FFFD.
struct TextDecoder {
    private let encoding: TextEncoding
    /// For a code page: the character of each byte.
    private let scalars: [UInt32]
    private let system: SystemDecoder?
    /// For UTF-16: the first byte of an incomplete unit, and the first unit of an incomplete pair.
    private var half: UInt8?
    private var surrogate: UInt16?

    init(_ encoding: TextEncoding) {
        self.encoding = encoding
        if case .codePage(let index) = encoding {
            scalars = CodePage.all[index].scalars
        } else {
            scalars = []
        }
        if case .system(let name) = encoding { system = SystemDecoder(name) } else { system = nil }
    }

    /// Decodes the next bytes and appends the text.
    mutating func decode(_ bytes: UnsafeBufferPointer<UInt8>, isAtEnd: Bool, into text: inout [UInt8]) {
        switch encoding {
        case .utf8: text.append(contentsOf: bytes)
        case .system: system?.decode(bytes, isAtEnd: isAtEnd, into: &text)
        case .codePage:
            for byte in bytes {
                if byte < 0x80 { text.append(byte) } else { Self.append(scalars[Int(byte)], to: &text) }
            }
        case .utf16(let isBigEndian):
            for byte in bytes {
                guard let first = half else {
                    half = byte
                    continue
                }
                half = nil
                let (high, low) = isBigEndian ? (first, byte) : (byte, first)
                take(UInt16(high) << 8 | UInt16(low), &text)
            }
            if isAtEnd, surrogate != nil || half != nil {
                (surrogate, half) = (nil, nil)
                Self.append(0xFFFD, to: &text)
            }
        }
    }

    private mutating func take(_ unit: UInt16, _ text: inout [UInt8]) {
        if let first = surrogate {
            surrogate = nil
            if unit & 0xFC00 == 0xDC00 {
                Self.append(0x10000 + (UInt32(first & 0x3FF) << 10 | UInt32(unit & 0x3FF)), to: &text)
                return
            }
            Self.append(0xFFFD, to: &text)
        }
        switch unit & 0xFC00 {
        case 0xD800: surrogate = unit
        case 0xDC00: Self.append(0xFFFD, to: &text)
        default: Self.append(UInt32(unit), to: &text)
        }
    }

    private static func append(_ scalar: UInt32, to text: inout [UInt8]) {
        switch scalar {
        case 0..<0x80: text.append(UInt8(scalar))
        case 0x80..<0x800:
            text.append(UInt8(0xC0 | scalar >> 6))
            text.append(UInt8(0x80 | scalar & 0x3F))
        case 0x800..<0x10000:
            text.append(UInt8(0xE0 | scalar >> 12))
            text.append(UInt8(0x80 | scalar >> 6 & 0x3F))
            text.append(UInt8(0x80 | scalar & 0x3F))
        default:
            text.append(UInt8(truncatingIfNeeded: 0xF0 | scalar >> 18))
            text.append(UInt8(0x80 | scalar >> 12 & 0x3F))
            text.append(UInt8(0x80 | scalar >> 6 & 0x3F))
            text.append(UInt8(0x80 | scalar & 0x3F))
        }
    }
}
