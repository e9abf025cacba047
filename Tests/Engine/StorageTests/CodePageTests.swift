import Storage
import Testing

@Suite struct CodePageTests {
    static let cases: [(String, [UInt8], String)] = [
        ("latin-1", [0x41, 0x80, 0x81, 0xE9], "A€\u{FFFD}é"), ("mac-roman", [0xC6, 0xF0, 0x80], "\u{2206}\u{F8FF}Ä"),
        ("cp1255", [0xE0, 0xC7, 0xE1], "\u{5D0}\u{5B7}\u{5D1}"), ("cp1258", [0xE2, 0xEC], "\u{E2}\u{301}"),
    ]

    @Test(arguments: cases)
    func eachByteIsOneCodePoint(name: String, bytes: [UInt8], expected: String) {
        #expect(TextEncoding(name)?.decode(bytes[...]) == Array(expected.utf8))
    }

    @Test func theSystemHasEveryListedEncoding() {
        #expect(TextEncoding.names.filter { TextEncoding($0) == nil } == [])
    }
}
