/// Puts four nouns in the plural, because Snowball would give their two numbers different stems.
///
/// The stems are then those of Lucene's overrides: fiets, bromfiets, eier and kinder.
struct DutchPluralFilter: TokenFilter {
    private static let regularNouns = "fiets bromfiets".tableWords
    private static let irregularNouns = "ei kind".tableWords

    func apply(to word: inout Word) -> Bool {
        if Self.regularNouns.contains(word) {
            word.append(contentsOf: "en".unicodeScalars)
        } else if Self.irregularNouns.contains(word) {
            word.append(contentsOf: "eren".unicodeScalars)
        }
        return true
    }
}
