/// An encoding with one byte for each character. In all of them the first 128 are those of ASCII.
struct CodePage: Sendable {
    let name: String
    let otherNames: [String]
    /// Where the C library differs from the Unicode Consortium's table.
    var corrections: [UInt8: UInt32] = [:]

    /// The code point of each byte, from `iconv`; U+FFFD for bytes without one.
    var scalars: [UInt32] {
        let decoder = SystemDecoder(name)
        return (UInt8.min ... .max).map { byte in
            // Decoders for Hebrew and Vietnamese hold a letter back until they know that no accent follows.
            var utf8: [UInt8] = []
            [byte, 0x0A].withUnsafeBufferPointer { decoder?.decode($0, isAtEnd: true, into: &utf8) }
            return corrections[byte] ?? String(decoding: utf8, as: UTF8.self).unicodeScalars.first?.value ?? 0xFFFD
        }
    }

    static let all: [CodePage] = [
        CodePage(name: "windows-1250", otherNames: ["cp1250", "1250"]),
        CodePage(name: "windows-1251", otherNames: ["cp1251", "1251"]),
        CodePage(
            name: "windows-1252",
            // It contains all of ISO 8859-1 except control characters, and most files that claim to be ISO 8859-1 are
            // in fact windows-1252.
            otherNames: ["cp1252", "1252", "ansi", "iso-8859-1", "iso8859-1", "latin-1", "latin1", "l1"]),
        CodePage(name: "windows-1253", otherNames: ["cp1253"]),
        CodePage(name: "windows-1254", otherNames: ["cp1254"]),
        CodePage(name: "windows-1255", otherNames: ["cp1255"]),
        CodePage(name: "windows-1256", otherNames: ["cp1256"]),
        CodePage(name: "windows-1257", otherNames: ["cp1257"]),
        CodePage(name: "windows-1258", otherNames: ["cp1258"]),
        CodePage(name: "iso-8859-2", otherNames: ["latin-2", "latin2", "iso8859-2"]),
        CodePage(name: "iso-8859-5", otherNames: ["iso8859-5"]),
        CodePage(name: "iso-8859-7", otherNames: ["iso8859-7"]),
        CodePage(name: "iso-8859-9", otherNames: ["latin-5", "latin5", "iso8859-9"]),
        CodePage(name: "iso-8859-15", otherNames: ["latin-9", "latin9", "iso8859-15"]),
        CodePage(name: "koi8-r", otherNames: ["koi8r"]),
        CodePage(name: "cp437", otherNames: ["437", "ibm437"]),
        CodePage(name: "cp850", otherNames: ["850", "ibm850"]),
        CodePage(name: "cp852", otherNames: ["852", "ibm852"]),
        CodePage(name: "macintosh", otherNames: ["mac-roman", "macroman"], corrections: [0xC6: 0x2206, 0xF0: 0xF8FF]),
    ]
}
