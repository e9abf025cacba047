/// The words of Thai that the ``ThaiSegmenter`` knows.
///
/// They are stored sorted and front-coded, in ASCII. A word begins with one of `#` to `/`, which says that it shares 0
/// to 12 characters with the word before it. Its other characters follow: `0` to `~` without the backslash stand for
/// U+0E01 to U+0E4E. Line breaks mean nothing.
enum ThaiDictionary {
    private static let countCodes = UInt8(ascii: "#")...UInt8(ascii: "/")
    private static let letterCodes = UInt8(ascii: "0")...UInt8(ascii: "~")
    private static let firstLetter: UInt32 = 0xE01

    static let words: WordTrie = {
        var words: [Word] = []
        var word = Word()
        for code in [part1, part2].joined().utf8 {
            if countCodes.contains(code) {
                if !word.isEmpty { words.append(word) }
                word.removeLast(word.count - Int(code - countCodes.lowerBound))
            } else if let letter = letter(for: code) {
                word.append(letter)
            }
        }
        words.append(word)
        return WordTrie(sorted: words)
    }()

    private static func letter(for code: UInt8) -> Unicode.Scalar? {
        guard letterCodes.contains(code) else { return nil }
        let skippedCount: UInt8 = code > UInt8(ascii: "\\") ? 1 : 0
        return Unicode.Scalar(firstLetter + UInt32(code - letterCodes.lowerBound - skippedCount))
    }
}
