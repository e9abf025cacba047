extension Word {
    /// The length in UTF-16 code units, which is how Lucene's stemmers measure a word.
    var utf16Count: Int { utf16Count(before: count) }

    /// The UTF-16 code units of the letters before an index.
    func utf16Count(before end: Int) -> Int {
        var units = 0
        for index in 0..<end { units += UTF16.width(self[index]) }
        return units
    }

    /// Whether the letters before `end` finish with `ending`.
    func has(_ ending: Word, before end: Int) -> Bool {
        let start = end - ending.count
        return start >= 0 && ending.indices.allSatisfy { self[start + $0] == ending[$0] }
    }

    /// Removes the last letter if it is this one.
    mutating func removeFinal(_ letter: Unicode.Scalar) {
        if last == letter { removeLast() }
    }
}

extension Unicode.Scalar {
    /// Whether this is one of a, e, i, o and u.
    var isPlainVowel: Bool { self == "a" || self == "e" || self == "i" || self == "o" || self == "u" }

    /// Whether this is in the Basic Multilingual Plane. Lucene's rules that read UTF-16 recognize nothing outside it.
    var isInBasicPlane: Bool { value <= 0xFFFF }

    /// Whether this is a letter of the Basic Multilingual Plane.
    var isBasicLetter: Bool {
        if isASCII { return ("a"..."z").contains(self) || ("A"..."Z").contains(self) }
        switch properties.generalCategory {
        case .lowercaseLetter, .uppercaseLetter, .titlecaseLetter, .modifierLetter, .otherLetter: return isInBasicPlane
        default: return false
        }
    }

    /// Whether this is the straight or the typographic apostrophe.
    var isApostrophe: Bool { self == "'" || self == "’" }
}

extension String {
    /// What stands between the spaces and line breaks of a table.
    var tableWords: [Word] { unicodeScalars.split { $0 == " " || $0 == "\n" }.map(Word.init) }
}
