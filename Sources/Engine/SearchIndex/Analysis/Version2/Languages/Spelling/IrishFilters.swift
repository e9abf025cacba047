/// Drops the h, n or t that a hyphen parts from a word, as in t-uisce.
struct IrishPrefixFilter: TokenFilter {
    private static let prefixes = Word("hntHNT".unicodeScalars)

    func apply(to word: inout Word) -> Bool { !(word.count == 1 && Self.prefixes.contains(word[0])) }
}

/// Lower case in which an n or t before a capital vowel gains a hyphen: nAthair becomes n-athair.
struct IrishLowercaseFilter: TokenFilter {
    private static let capitalVowels = Word("AEIOUÁÉÍÓÚ".unicodeScalars)

    func apply(to word: inout Word) -> Bool {
        if word.count > 1, word[0] == "n" || word[0] == "t", Self.capitalVowels.contains(word[1]) {
            word.insert("-", at: 1)
        }
        for index in word.indices where word[index].isInBasicPlane {
            word[index] = LowercaseFilter.lowercased(word[index])
        }
        return true
    }
}
