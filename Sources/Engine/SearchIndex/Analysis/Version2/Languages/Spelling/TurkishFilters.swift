/// Cuts a token at its first apostrophe, which in Turkish parts a name from its suffixes.
struct TurkishApostropheFilter: TokenFilter {
    func apply(to word: inout Word) -> Bool {
        if let apostrophe = word.firstIndex(where: \.isApostrophe) { word.removeSubrange(apostrophe...) }
        return true
    }
}

/// Lower case in which I becomes the dotless ı, unless a combining dot is among its marks.
struct TurkishLowercaseFilter: TokenFilter {
    private static let dotAbove: Unicode.Scalar = "\u{307}"

    func apply(to word: inout Word) -> Bool {
        var keptCount = 0
        var capitalIndex: Int?
        for index in word.indices {
            let letter = word[index]
            if let capitalIndex, letter == Self.dotAbove {
                word[capitalIndex] = "i"
                continue
            }
            if letter == "I" {
                capitalIndex = keptCount
            } else if capitalIndex != nil, letter.properties.generalCategory != .nonspacingMark {
                capitalIndex = nil
            }
            word[keptCount] = letter == "I" ? "ı" : LowercaseFilter.lowercased(letter)
            keptCount += 1
        }
        word.removeSubrange(keptCount...)
        return true
    }
}
