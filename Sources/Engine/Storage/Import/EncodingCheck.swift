/// Checks whether text without a declared encoding is UTF-8. The reader passes one block after the other until the
/// answer is certain.
///
/// When the text is in an older encoding, the import fails before any row is imported. Single wrong bytes in a text
/// that is otherwise UTF-8 do not count: each makes its own row a bad one.
struct EncodingCheck: Sendable {
    /// Whether the answer is certain: the text is UTF-8, and further blocks need no check.
    private(set) var isSettled = false

    init(isSettled: Bool = false) { self.isSettled = isSettled }

    /// Checks the next block. Returns the index of the first character in another encoding; nil when the block has
    /// none.
    mutating func firstForeign(_ bytes: UnsafeBufferPointer<UInt8>) -> Int? {
        if isSettled { return nil }
        var index = 0
        // Skips the rest of a character that began in the block before.
        while index < min(3, bytes.count), bytes[index] & 0xC0 == 0x80 { index += 1 }
        var first: Int?
        var (right, wrong) = (0, 0)
        while right + wrong < 1000 {
            index = Self.firstAboveASCII(bytes, from: index)
            // A character this near to the end may go on in the next block.
            guard index + 4 <= bytes.count else { break }
            let length = Self.characterLength(bytes, index)
            if length > 0 {
                right += 1
                index += length
            } else {
                wrong += 1
                first = first ?? index
                index += 1
            }
        }
        if right > 0, right >= wrong {
            isSettled = true
            return nil
        }
        return first
    }

    /// Checks the last block of a file.
    mutating func firstForeign(lastOf bytes: UnsafeBufferPointer<UInt8>) -> Int? {
        // With three line breaks behind them, the last characters are far enough from the end to be checked.
        (Array(bytes) + [10, 10, 10]).withUnsafeBufferPointer { firstForeign($0) }
    }

    private static func firstAboveASCII(_ bytes: UnsafeBufferPointer<UInt8>, from start: Int) -> Int {
        guard let base = UnsafeRawBufferPointer(bytes).baseAddress else { return start }
        var index = start
        // Most files are ASCII from end to end. For them the check must cost next to nothing.
        while index + 32 <= bytes.count {
            let first = base.loadUnaligned(fromByteOffset: index, as: UInt64.self)
            let second = base.loadUnaligned(fromByteOffset: index + 8, as: UInt64.self)
            let third = base.loadUnaligned(fromByteOffset: index + 16, as: UInt64.self)
            let fourth = base.loadUnaligned(fromByteOffset: index + 24, as: UInt64.self)
            if (first | second | third | fourth) & 0x8080_8080_8080_8080 != 0 { break }
            index += 32
        }
        while index < bytes.count, bytes[index] < 0x80 { index += 1 }
        return index
    }

    /// The length of the UTF-8 character at `index`, 2 to 4 bytes; 0 when there is none. At least four bytes must
    /// follow `index`.
    private static func characterLength(_ bytes: UnsafeBufferPointer<UInt8>, _ index: Int) -> Int {
        let length: Int
        switch bytes[index] {
        case 0xC2...0xDF: length = 2
        case 0xE0...0xEF: length = 3
        case 0xF0...0xF4: length = 4
        default: return 0
        }
        for place in 1..<length where bytes[index + place] & 0xC0 != 0x80 { return 0 }
        return length
    }

    // MARK: Which encoding it is

    /// One-byte encodings that a file may have, each with the letters that are frequent in its languages.
    private static let candidates: [(name: String, letters: String)] = [
        ("windows-1252", "äöüßéèêàâáíóúñçãõåøæôîëïÄÖÜÅØÉ"), ("windows-1250", "ąćęłńóśźżčěřšžýůőűáéíúöüťňďŁŚŻČŘŠŽ"),
        ("windows-1251", "абвгдежзийклмнопрстуфхцчшщъыьэюяАБВГДЕЖЗИКЛМНОПРСТУФХЦЧШЭЮЯіїєґ"),
    ]

    /// Two-byte encodings that a file may have, each with the ranges of bytes that frequent characters have.
    private static let pairs: [(name: String, leads: ClosedRange<UInt8>, trails: ClosedRange<UInt8>)] = [
        ("euc-kr", 0xB0...0xC8, 0xA1...0xFE), ("gbk", 0xB0...0xD7, 0xA1...0xFE),
        ("shift_jis", 0x82...0x9F, 0x40...0xFC),
    ]

    private static func score(_ bytes: ArraySlice<UInt8>, _ leads: ClosedRange<UInt8>, _ trails: ClosedRange<UInt8>)
        -> Int
    {
        var score = 0
        var lead: UInt8?
        for byte in bytes {
            if let first = lead {
                score += leads.contains(first) && trails.contains(byte) ? 5 : -5
                lead = nil
            } else if byte >= 0x80 {
                lead = byte
            }
        }
        return score
    }

    /// The error message for a file that is not UTF-8. It names the likeliest encoding, and shows how a word of the
    /// file reads in the others.
    static func message(_ path: String, line: UInt64, _ bytes: ArraySlice<UInt8>, _ index: Int) -> String {
        let sample = bytes[index...].prefix(4000)
        let word = Self.word(bytes, around: index)
        var readings: [(name: String, score: Int, word: String)] = []
        for (name, letters) in candidates {
            guard let encoding = TextEncoding(name) else { continue }
            let frequent = Set(letters.unicodeScalars)
            var score = 0
            // The kind of the character before: 0 no letter, 1 a letter of ASCII, 2 another letter.
            var last = 0
            for scalar in String(decoding: encoding.decode(sample), as: UTF8.self).unicodeScalars {
                let isLetter = scalar.properties.isAlphabetic
                if scalar.value >= 0x80 {
                    // Symbols within a word speak against an encoding. So does a Cyrillic letter beside a Latin one.
                    score += frequent.contains(scalar) ? 2 : isLetter ? -1 : last > 0 ? -4 : 0
                    if last == (name == "windows-1251" ? 1 : 2) { score -= 3 }
                } else if isLetter, last == 2, name == "windows-1251" {
                    score -= 3
                }
                last = !isLetter ? 0 : scalar.value < 0x80 ? 1 : 2
            }
            readings.append((name, score, String(decoding: encoding.decode(word), as: UTF8.self)))
        }
        for (name, leads, trails) in pairs {
            guard let encoding = TextEncoding(anyOf: name) else { continue }
            let reading = String(decoding: encoding.decode(word), as: UTF8.self)
            readings.append((name, score(sample, leads, trails), reading))
        }
        let best = readings.map { $0.score }.max() ?? 0
        let first = readings.first { $0.score == best } ?? (name: "windows-1252", score: 0, word: "")
        let others = readings.filter { $0.name != first.name && $0.word != first.word && $0.score > 0 }
            .map { "in \($0.name) \"\($0.word)\"" }.joined(separator: ", ")
        return
            "\(path):\(line): the text is not UTF-8; it looks like \(first.name), where the word here reads \"\(first.word)\"\(others.isEmpty ? "" : " (\(others))"): name the encoding, as in --encoding \(first.name)"
    }

    /// The word that contains the byte at `index`.
    private static func word(_ bytes: ArraySlice<UInt8>, around index: Int) -> ArraySlice<UInt8> {
        func isLetter(_ byte: UInt8) -> Bool {
            byte >= 0x80 || (0x41...0x5A).contains(byte & 0xDF)
        }
        var start = index
        while start > bytes.startIndex, index - start < 30, isLetter(bytes[start - 1]) { start -= 1 }
        var end = index + 1
        while end < bytes.endIndex, end - index < 30, isLetter(bytes[end]) { end += 1 }
        return bytes[start..<end]
    }
}
