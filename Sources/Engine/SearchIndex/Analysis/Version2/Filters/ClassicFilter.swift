/// Finishes the tokens of the ``ClassicTokenizer``.
///
/// It drops those beyond the ``TokenLimit``, and removes a possessive `'s`, the dots of an acronym, and the dot after a
/// host name.
struct ClassicFilter: TokenFilter {
    func apply(to word: inout Word) -> Bool {
        // Each character of such a token is one code unit.
        guard word.count <= TokenLimit.unitCount else { return false }
        guard word.last == "." else { return PossessiveFilter().apply(to: &word) }
        if isAcronym(word) { word.removeAll { $0 == "." } } else { word.removeLast() }
        return true
    }

    private func isAcronym(_ word: Word) -> Bool {
        word.indices.allSatisfy { $0.isMultiple(of: 2) ? ClassicClass(word[$0]) == .letter : word[$0] == "." }
    }
}
