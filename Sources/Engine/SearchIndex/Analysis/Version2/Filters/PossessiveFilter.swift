/// Removes the `'s` of English possessives.
struct PossessiveFilter: TokenFilter {
    func apply(to word: inout Word) -> Bool {
        guard word.count >= 2, word.last == "s" || word.last == "S" else { return true }
        let mark = word[word.count - 2]
        if mark == "'" || mark == "’" || mark == "＇" { word.removeLast(2) }
        return true
    }
}
