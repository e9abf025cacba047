import MartletText
import Testing

@Suite struct NormalizerTests {
    static let cases: [(String, String, String)] = [
        ("NFKC", "\u{1E030}", "\u{430}"), ("NFC", "e\u{301}\0e\u{301}", "\u{E9}\0\u{E9}"), ("NFKD", "\u{FB01}", "fi"),
        ("NFD", "\u{1E0B}\u{323}", "d\u{323}\u{307}"), ("NFC", "\u{958}", "\u{915}\u{93C}"),
        ("NFC", "\u{1100}\u{1161}\u{11A8}", "\u{AC01}"), ("NFC", "\u{AC00}\u{11A7}", "\u{AC00}\u{11A7}"),
    ]

    @Test(arguments: cases)
    func normalForms(name: String, string: String, expected: String) throws {
        let form = try #require(Normalizer.Form(rawValue: name))
        #expect(Array(Normalizer.normalize(string, form).utf8) == Array(expected.utf8))
    }

    @Test func aLongRunOfMarksIsSorted() {
        let result = Normalizer.normalize(String(repeating: "\u{307}\u{323}", count: 200_000), .nfd)
        let expected = String(repeating: "\u{323}", count: 200_000) + String(repeating: "\u{307}", count: 200_000)
        let isEqual = result.utf8.elementsEqual(expected.utf8)
        #expect(isEqual)
    }
}
